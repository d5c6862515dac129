//! Without a text-to-speech provider, a flow or queue cannot be saved with a `text`.

use serde_json::Value;

use super::plan::{Action, Problem, Step, Write};
use crate::App;
use crate::config::documents::Fields;
use crate::config::yaml::FieldPath;
use crate::media::speech;

/// Returns a problem for each created or changed document that needs the missing provider.
pub(super) fn check_changed_texts(app: &App, steps: &[Step]) -> Vec<Problem> {
    let changed =
        steps.iter().filter(|step| matches!(step.action, Action::Create | Action::Change));
    changed
        .filter_map(|step| {
            let Some(Write::Put(put)) = &step.write else { return None };
            let (field, problem) = check_texts(app, &put.row.fields)?;
            Some(Problem { at: put.origin.to_string(), field: Some(field), problem })
        })
        .collect()
}

/// Returns the field and the problem if a document has a `text` that cannot be spoken here.
pub(crate) fn check_texts(app: &App, fields: &Fields) -> Option<(String, String)> {
    let error = speech::require_provider(app, "type").err()?;
    Some((find_text_item(fields, &FieldPath::root())?.to_string(), error.detail.clone()))
}

fn find_text_item(fields: &Fields, at: &FieldPath) -> Option<FieldPath> {
    fields.iter().find_map(|(name, value)| match value {
        Value::Object(inner) => find_text_item(inner, &at.key(name)),
        Value::Array(items) => items.iter().enumerate().find_map(|(index, item)| {
            let at = at.key(name).index(index);
            if item["type"] == "text" {
                Some(at.key("type"))
            } else {
                find_text_item(item.as_object()?, &at)
            }
        }),
        _ => None,
    })
}
