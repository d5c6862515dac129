//! Exports a resource as a file for `apply`.

use serde_yaml::{Mapping, Value};
use yunling_domain::error_code::INTERNAL;

use super::ResourceView;
use crate::AppError;
use crate::config::documents::{ResourceKind, to_ordered_mapping};
use crate::config::stored::CONSOLE;

impl ResourceView {
    /// Returns the file, with a comment that names the resource's owner. Applying it unchanged does
    /// nothing; applying an edited copy acts like a PUT.
    ///
    /// # Errors
    /// `INTERNAL` if this release cannot read the document; the cause is logged.
    pub fn to_yaml(&self) -> Result<String, AppError> {
        let internal_error = |error: String| {
            tracing::error!(kind = %self.kind, key = %self.key, error, "failed to read a stored resource");
            AppError::new(INTERNAL)
        };
        let mut document = to_ordered_mapping(self.kind, &self.document).map_err(internal_error)?;
        for (name, fingerprint) in &self.secrets {
            let redacted =
                [("set", Value::Bool(true)), ("fingerprint", fingerprint.as_str().into())];
            document.insert(name.as_str().into(), mapping(redacted).into());
        }
        let text = to_file(self.kind, &self.account, &self.key, document)
            .map_err(|error| internal_error(error.to_string()))?;
        let Self { kind, version, owner, .. } = self;
        Ok(format!("# {kind}, version {version}, managed by {owner}\n{text}"))
    }
}

/// Returns the file that contains only `document`.
pub(crate) fn to_file(
    kind: ResourceKind,
    account: &str,
    key: &str,
    document: Mapping,
) -> Result<String, serde_yaml::Error> {
    let entries = Value::Sequence(vec![document.into()]);
    let (list, entries) = match (kind, key.split_once('/')) {
        (ResourceKind::Media, Some((appid, _))) => {
            let application = [
                ("sid", appid.into()),
                ("existing", Value::Bool(true)),
                (kind.list_name(), entries),
            ];
            let entries = Value::Sequence(vec![mapping(application).into()]);
            (ResourceKind::Application.list_name(), entries)
        }
        _ => (kind.list_name(), entries),
    };
    let lists = match kind {
        _ if kind.is_platform_wide() || kind == ResourceKind::Account => (list, entries),
        _ => {
            let account =
                [("sid", account.into()), ("existing", Value::Bool(true)), (list, entries)];
            (ResourceKind::Account.list_name(), Value::Sequence(vec![mapping(account).into()]))
        }
    };
    serde_yaml::to_string(&mapping([("set", CONSOLE.into()), lists]))
}

fn mapping<const N: usize>(fields: [(&str, Value); N]) -> Mapping {
    fields.into_iter().map(|(name, value)| (name.into(), value)).collect()
}
