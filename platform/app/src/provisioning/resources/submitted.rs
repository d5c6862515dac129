//! Parses a document submitted through the API, with the same checks as a file.

use serde_json::{Map, Value, json};
use yunling_domain::error_code::BAD_PARAMETER;

use super::{ResourceEditor, ResourceGroup, ResourceView, sub_accounts};
use crate::AppError;
use crate::config::documents::{DocumentFile, Resource, ResourceKind, read_submitted};
use crate::config::stored::CONSOLE;
use crate::config::yaml::{FileError, FileErrors};

#[derive(Debug, Clone)]
pub enum SubmittedDocument {
    /// The document's fields.
    Json(Map<String, Value>),
    /// A file in `apply`'s format that contains only this resource.
    Yaml(String),
}

impl SubmittedDocument {
    /// Parses the document as the only resource of a file applied by the console. `stored` is the
    /// existing resource with that key.
    ///
    /// # Errors
    /// `BAD_PARAMETER` for the first invalid field; the detail lists them all.
    pub(super) fn parse(
        self,
        editor: &ResourceEditor,
        kind: ResourceKind,
        key: &str,
        stored: Option<&ResourceView>,
    ) -> Result<DocumentFile, AppError> {
        let account = editor.reader.account_of(kind, key);
        let file = match self {
            Self::Json(mut document) => {
                if editor.reader.group == ResourceGroup::SubAccounts {
                    let parent_sid = Value::String(editor.reader.account.clone());
                    document.entry(sub_accounts::PARENT).or_insert(parent_sid);
                }
                // Secrets are shown separately from the document, so omitting one leaves it
                // unchanged.
                for name in stored.iter().flat_map(|stored| stored.secrets.keys()) {
                    document
                        .entry(name.as_str().to_owned())
                        .or_insert_with(|| json!({ "set": true }));
                }
                let (wrapped, path_prefix) = wrap(kind, account, key, document);
                // JSON is valid YAML, and the YAML reader reports which field is invalid.
                read_submitted("document", &wrapped.to_string())
                    .map_err(|errors| to_app_error(&errors, Some(&path_prefix)))?
            }
            Self::Yaml(text) => read_submitted("document.yaml", &text)
                .map_err(|errors| to_app_error(&errors, None))?,
        };
        let resource = single_resource(file, kind)?;
        if resource.account != account {
            let detail = format!(
                "expected a document of the account {account:?}, found one of {:?}",
                resource.account
            );
            return Err(AppError::new(BAD_PARAMETER).with_detail(detail));
        }
        if (resource.kind, resource.key.as_str()) != (kind, key) {
            return Err(AppError::new(BAD_PARAMETER).with_detail(format!(
                "expected the {kind} {key:?} named in the path, found the {} {:?}",
                resource.kind, resource.key
            )));
        }
        Ok(DocumentFile { set: CONSOLE.to_owned(), set_given: true, resources: vec![resource] })
    }
}

fn single_resource(file: DocumentFile, kind: ResourceKind) -> Result<Resource, AppError> {
    let count = file.resources.len();
    match (file.resources.into_iter().next(), count) {
        (Some(resource), 1) => Ok(resource),
        _ => Err(AppError::new(BAD_PARAMETER).with_detail(format!(
            "expected a document with one {kind} and nothing else, found {count} resources"
        ))),
    }
}

/// Wraps the document in a file's structure. Also returns the document's path in that file.
fn wrap(
    kind: ResourceKind,
    account: &str,
    key: &str,
    document: Map<String, Value>,
) -> (Value, String) {
    let list = kind.list_name();
    match kind {
        _ if kind.is_platform_wide() || kind == ResourceKind::Account => {
            (json!({ list: [document] }), format!("{list}[0]"))
        }
        ResourceKind::Media => {
            let appid = key.split_once('/').map_or(key, |(appid, _)| appid);
            let application = json!({ "sid": appid, "existing": true, list: [document] });
            let account =
                json!({ "sid": account, "existing": true, "applications": [application] });
            let path_prefix = format!("accounts[0].applications[0].{list}[0]");
            (json!({ "accounts": [account] }), path_prefix)
        }
        _ => {
            let account = json!({ "sid": account, "existing": true, list: [document] });
            (json!({ "accounts": [account] }), format!("accounts[0].{list}[0]"))
        }
    }
}

/// Lists all errors, one per line. `path_prefix` is the document's path in a generated wrapper; the
/// client did not write that text, so it gets field names without positions.
fn to_app_error(errors: &FileErrors, path_prefix: Option<&str>) -> AppError {
    let field = |error: &FileError| {
        let field =
            path_prefix.map_or(&*error.path, |at| error.path.strip_prefix(at).unwrap_or(""));
        field.trim_start_matches('.').to_owned()
    };
    let line = |error: &FileError| match (path_prefix, field(error)) {
        (None, _) => error.to_string(),
        (Some(_), field) if field.is_empty() => error.problem.clone(),
        (Some(_), field) => format!("{field}: {}", error.problem),
    };
    let detail = errors.iter().map(line).collect::<Vec<_>>().join("\n");
    match errors.iter().map(field).find(|field| !field.is_empty()) {
        Some(field) => AppError::field(BAD_PARAMETER, field, detail),
        None => AppError::new(BAD_PARAMETER).with_detail(detail),
    }
}
