//! Reads stored resources, as the API shows them.

use std::collections::BTreeMap;

use yunling_domain::Micros;
use yunling_domain::error_code::{INTERNAL, NOT_FOUND};
use yunling_store::config::resources;
use yunling_store::config::resources::Resource;
use yunling_store::{Page, PageRequest};

use super::{ResourceGroup, ResourceReader, sub_accounts};
use crate::config::documents::{Fields, ResourceKind, SecretName};
use crate::config::stored::StoredDoc;
use crate::secrets::Fingerprint;
use crate::{App, AppError};

/// A resource as the API shows it.
#[derive(Debug, Clone, PartialEq)]
pub struct ResourceView {
    pub kind: ResourceKind,
    /// Empty for platform resources.
    pub account: String,
    /// Unique among the account's resources of this kind.
    pub key: String,
    /// `console`, or `file:` followed by a file set's name.
    pub owner: String,
    /// Incremented by every change.
    pub version: i64,
    pub updated_at: Micros,
    /// The document, without its secrets.
    pub document: Fields,
    /// The fingerprints of its secrets. Empty for a user, because they could help to guess the
    /// password.
    pub secrets: BTreeMap<SecretName, Fingerprint>,
}

impl ResourceView {
    pub(super) fn from_row(row: Resource) -> Result<Self, AppError> {
        let (version, updated_at) = (row.version, row.updated_at);
        let doc = parse_stored(row)?;
        Ok(Self {
            kind: doc.kind,
            owner: doc.owner.to_string(),
            version,
            updated_at,
            secrets: if doc.kind == ResourceKind::User {
                BTreeMap::new()
            } else {
                doc.fingerprints()
            },
            account: doc.account,
            key: doc.key,
            document: doc.fields,
        })
    }
}

/// Parses a row's document, and logs one that this release cannot read.
pub(crate) fn parse_stored(row: Resource) -> Result<StoredDoc, AppError> {
    let columns = (row.kind.as_str(), row.account_sid, row.key);
    StoredDoc::from_columns(columns, row.doc, row.applied, &row.owner).map_err(|error| {
        tracing::error!(%error, "failed to read or update a stored resource");
        AppError::new(INTERNAL)
    })
}

/// Returns one resource.
///
/// # Errors
/// `NOT_FOUND`.
pub async fn get(
    app: &App,
    reader: &ResourceReader,
    kind: ResourceKind,
    key: &str,
) -> Result<ResourceView, AppError> {
    let row = reader.load_row(app, kind, key).await?;
    ResourceView::from_row(row.ok_or_else(|| reader.not_found(kind, key))?)
}

/// Returns a page of one kind of resource, ordered by key. Resources that this release cannot read
/// are skipped.
///
/// # Errors
/// `NOT_FOUND` for a kind outside the reader's area.
pub async fn list(
    app: &App,
    reader: &ResourceReader,
    kind: ResourceKind,
    page: &PageRequest,
) -> Result<Page<ResourceView>, AppError> {
    if !reader.group.contains(kind) {
        return Err(AppError::new(NOT_FOUND));
    }
    let connection = app.store().reader();
    let found = match kind {
        ResourceKind::Account if reader.group == ResourceGroup::SubAccounts => {
            return sub_accounts::list(app, reader, page).await;
        }
        ResourceKind::Account => {
            resources::page_of_all_accounts(connection, kind.as_str(), page).await?
        }
        _ => resources::page(connection, kind.as_str(), &reader.account, page).await?,
    };
    let rows = found.rows.into_iter().filter_map(|row| ResourceView::from_row(row).ok()).collect();
    Ok(Page { rows, next: found.next })
}
