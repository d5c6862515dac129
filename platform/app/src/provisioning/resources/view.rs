use crate::AppError;
use crate::config::documents::Fields;
use crate::config::documents::{ResourceKind, SecretName};
use crate::config::stored::StoredDoc;
use crate::secrets::Fingerprint;
use std::collections::BTreeMap;
use yunling_domain::Micros;
use yunling_domain::error_code::INTERNAL;
use yunling_store::resources::Resource;

/// A resource as it is shown.
#[derive(Debug, Clone, PartialEq)]
pub struct ResourceView {
    /// What it is.
    pub kind: ResourceKind,
    /// Whose it is; empty for the platform's own.
    pub account: String,
    /// Its name among its account's resources of this kind.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the name of a file set.
    pub owner: String,
    /// One more with every change.
    pub version: i64,
    /// When it was changed last.
    pub updated_at: Micros,
    /// The document, without its secrets.
    pub document: Fields,
    /// The marks of its secrets; none of a user, whose password others could guess by them.
    pub secrets: BTreeMap<SecretName, Fingerprint>,
}

impl ResourceView {
    pub(super) fn of(row: Resource) -> Result<Self, AppError> {
        let (version, updated_at) = (row.version, row.updated_at);
        let doc = stored(row)?;
        Ok(Self {
            kind: doc.kind,
            owner: doc.owner.to_string(),
            version,
            updated_at,
            secrets: if doc.kind == ResourceKind::User { BTreeMap::new() } else { doc.marks() },
            account: doc.account,
            key: doc.key,
            document: doc.fields,
        })
    }
}

/// A row's document; one that this release cannot read is told in the log.
pub(crate) fn stored(row: Resource) -> Result<StoredDoc, AppError> {
    let columns = (row.kind.as_str(), row.account_sid, row.key);
    StoredDoc::from_columns(columns, row.doc, row.applied, &row.owner).map_err(|error| {
        tracing::error!(%error, "failed to read or update a stored resource");
        AppError::new(INTERNAL)
    })
}
