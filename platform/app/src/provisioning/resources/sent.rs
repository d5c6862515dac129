//! A document that was sent, on its way to the same checks as a file's.

use super::{Area, Editor, ResourceView, family};
use crate::AppError;
use crate::config::documents::{DocumentFile, Resource, ResourceKind, read_sent};
use crate::config::stored::CONSOLE;
use crate::config::yaml::{FileError, FileErrors};
use serde_json::{Map, Value, json};
use yunling_domain::error_code::BAD_PARAMETER;

/// A document as it came.
#[derive(Debug, Clone)]
pub enum Sent {
    /// The document's fields.
    Json(Map<String, Value>),
    /// A file as `apply` takes it, with this one resource.
    Yaml(String),
}

impl Sent {
    /// The document as the one resource of a file that the console applies. `stored` is what has its
    /// name already.
    ///
    /// # Errors
    /// `BAD_PARAMETER` with the first field that is wrong; the detail names them all.
    pub(super) fn read(
        self,
        editor: &Editor,
        kind: ResourceKind,
        key: &str,
        stored: Option<&ResourceView>,
    ) -> Result<DocumentFile, AppError> {
        let account = editor.reader.account_of(kind, key);
        let file = match self {
            Self::Json(mut document) => {
                if editor.reader.area == Area::SubAccounts {
                    let own = Value::String(editor.reader.account.clone());
                    document.entry(family::PARENT).or_insert(own);
                }
                // Secrets are shown beside a document: one that does not speak of them leaves them.
                for name in stored.iter().flat_map(|stored| stored.secrets.keys()) {
                    document
                        .entry(name.as_str().to_owned())
                        .or_insert_with(|| json!({ "set": true }));
                }
                let (wrapped, inside) = wrap(kind, account, key, document);
                // YAML holds JSON, and its reader says the field of what is wrong.
                read_sent("document", &wrapped.to_string())
                    .map_err(|errors| refusal(&errors, Some(&inside)))?
            }
            Self::Yaml(text) => {
                read_sent("document.yaml", &text).map_err(|errors| refusal(&errors, None))?
            }
        };
        let resource = only(file, kind)?;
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

fn only(file: DocumentFile, kind: ResourceKind) -> Result<Resource, AppError> {
    let count = file.resources.len();
    match (file.resources.into_iter().next(), count) {
        (Some(resource), 1) => Ok(resource),
        _ => Err(AppError::new(BAD_PARAMETER).with_detail(format!(
            "expected a document with one {kind} and nothing else, found {count} resources"
        ))),
    }
}

/// The document as a file has it, and the path of its fields there.
fn wrap(
    kind: ResourceKind,
    account: &str,
    key: &str,
    document: Map<String, Value>,
) -> (Value, String) {
    let list = kind.list();
    match kind {
        ResourceKind::Trunk | ResourceKind::Route | ResourceKind::Account => {
            (json!({ list: [document] }), format!("{list}[0]"))
        }
        ResourceKind::Media => {
            let appid = key.split_once('/').map_or(key, |(appid, _)| appid);
            let application = json!({ "sid": appid, "existing": true, list: [document] });
            let account =
                json!({ "sid": account, "existing": true, "applications": [application] });
            let inside = format!("accounts[0].applications[0].{list}[0]");
            (json!({ "accounts": [account] }), inside)
        }
        _ => {
            let account = json!({ "sid": account, "existing": true, list: [document] });
            (json!({ "accounts": [account] }), format!("accounts[0].{list}[0]"))
        }
    }
}

/// Everything that is wrong, one a line. `inside` is where the document stands in a text that its
/// sender did not write: he is told the fields alone, and no places.
fn refusal(errors: &FileErrors, inside: Option<&str>) -> AppError {
    let field = |error: &FileError| {
        let field = inside.map_or(&*error.path, |at| error.path.strip_prefix(at).unwrap_or(""));
        field.trim_start_matches('.').to_owned()
    };
    let line = |error: &FileError| match (inside, field(error)) {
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
