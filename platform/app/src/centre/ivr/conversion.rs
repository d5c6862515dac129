//! Converts a draft flow between a document and a file for `apply`, without saving it.

use serde::Deserialize;
use serde::de::IgnoredAny;
use yunling_domain::error_code::BAD_PARAMETER;

use crate::auth::ReadSettings;
use crate::config::documents::{Fields, FlowDoc, ResourceKind, fields, to_ordered_mapping};
use crate::config::yaml;
use crate::provisioning::resources::to_file;
use crate::{AppError, Granted};

/// Unlike `apply`'s reader, this accepts a flow whose steps are not yet linked.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(rename = "set")]
    _set: Option<IgnoredAny>,
    accounts: Vec<Account>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Account {
    #[serde(rename = "sid")]
    _sid: Option<IgnoredAny>,
    #[serde(rename = "existing")]
    _existing: Option<IgnoredAny>,
    flows: Vec<FlowDoc>,
}

/// Returns a draft in both formats, given exactly one of them.
pub fn convert(
    principal: &Granted<ReadSettings>,
    document: Option<Fields>,
    file: Option<String>,
) -> Result<(Fields, String), AppError> {
    let invalid = |problem: String| AppError::field(BAD_PARAMETER, "document", problem);
    let document = match (document, file) {
        (Some(document), None) => document,
        (None, Some(file)) => read(&file)?,
        _ => return Err(invalid("expected exactly one of document and yaml".to_owned())),
    };
    let kind = ResourceKind::Flow;
    // An incomplete draft has no typed form to take the order of its fields from.
    let file = to_ordered_mapping(kind, &document)
        .or_else(|_| serde_yaml::to_value(&document).and_then(serde_yaml::from_value))
        .and_then(|mapping| to_file(kind, principal.account().as_str(), "", mapping))
        .map_err(|error| invalid(error.to_string()))?;
    Ok((document, file))
}

fn read(text: &str) -> Result<Fields, AppError> {
    let invalid = |problem: String| AppError::field(BAD_PARAMETER, "yaml", problem);
    let (file, _) =
        yaml::parse::<File>("document.yaml", text).map_err(|error| invalid(error.to_string()))?;
    let flows: Vec<_> = file.accounts.iter().flat_map(|account| &account.flows).collect();
    let (kind, count) = (ResourceKind::Flow, flows.len());
    match flows.as_slice() {
        [flow] => Ok(fields(flow)),
        _ => Err(invalid(format!(
            "expected a document with one {kind} and nothing else, found {count} resources"
        ))),
    }
}
