//! Without a text-to-speech provider, a flow or queue cannot be saved with a `text`.

use super::plan::{Action, Problem, Step, Write};
use crate::App;
use crate::config::documents::Fields;
use crate::config::yaml::FieldPath;
use crate::media::speech;
use serde_json::Value;

/// The created and changed documents that need a provider which is not there.
pub(super) fn of_changes(app: &App, steps: &[Step]) -> Vec<Problem> {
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

/// The field and the problem, if a document has a `text` that cannot be spoken here.
pub(crate) fn check_texts(app: &App, fields: &Fields) -> Option<(String, String)> {
    let refusal = speech::require_provider(app, "type").err()?;
    Some((in_fields(fields, &FieldPath::root())?.to_string(), refusal.detail.clone()))
}

fn in_fields(fields: &Fields, at: &FieldPath) -> Option<FieldPath> {
    fields.iter().find_map(|(name, value)| match value {
        Value::Object(inner) => in_fields(inner, &at.key(name)),
        Value::Array(items) => items.iter().enumerate().find_map(|(index, item)| {
            let at = at.key(name).index(index);
            if item["type"] == "text" {
                Some(at.key("type"))
            } else {
                in_fields(item.as_object()?, &at)
            }
        }),
        _ => None,
    })
}
