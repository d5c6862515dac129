//! A resource as the file that `apply` takes.

use super::ResourceView;
use crate::AppError;
use crate::config::documents::{ResourceKind, in_order};
use crate::config::stored::CONSOLE;
use serde_yaml::{Mapping, Value};
use yunling_domain::error_code::INTERNAL;

impl ResourceView {
    /// The file, with a comment that says who manages it. Applying it changes nothing; changed, it
    /// does what a PUT does.
    ///
    /// # Errors
    /// `INTERNAL`: this release cannot read the document; the log says why.
    pub fn to_yaml(&self) -> Result<String, AppError> {
        let failed = |error: String| {
            tracing::error!(kind = %self.kind, key = %self.key, error, "failed to read a stored resource");
            AppError::new(INTERNAL)
        };
        let mut document = in_order(self.kind, &self.document).map_err(failed)?;
        for (name, mark) in &self.secrets {
            let shown = [("set", Value::Bool(true)), ("fingerprint", mark.as_str().into())];
            document.insert(name.as_str().into(), mapping(shown).into());
        }
        let one = Value::Sequence(vec![document.into()]);
        let (list, one) = match (self.kind, self.key.split_once('/')) {
            (ResourceKind::Media, Some((appid, _))) => {
                let application = [
                    ("sid", appid.into()),
                    ("existing", Value::Bool(true)),
                    (self.kind.list(), one),
                ];
                let one = Value::Sequence(vec![mapping(application).into()]);
                (ResourceKind::Application.list(), one)
            }
            _ => (self.kind.list(), one),
        };
        let lists = match self.kind {
            ResourceKind::Trunk | ResourceKind::Route | ResourceKind::Account => (list, one),
            _ => {
                let account = [
                    ("sid", self.account.as_str().into()),
                    ("existing", Value::Bool(true)),
                    (list, one),
                ];
                (ResourceKind::Account.list(), Value::Sequence(vec![mapping(account).into()]))
            }
        };
        let file = mapping([("set", CONSOLE.into()), lists]);
        let text = serde_yaml::to_string(&file).map_err(|error| failed(error.to_string()))?;
        let Self { kind, version, owner, .. } = self;
        Ok(format!("# {kind}, version {version}, managed by {owner}\n{text}"))
    }
}

fn mapping<const N: usize>(fields: [(&str, Value); N]) -> Mapping {
    fields.into_iter().map(|(name, value)| (name.into(), value)).collect()
}
