//! Loads a snapshot's inputs from the database.

use std::collections::BTreeSet;

use yunling_store::StoreError;
use yunling_store::accounts::credentials;
use yunling_store::cluster::trunk_states;
use yunling_store::config::resources;

use super::build::{BuildInputs, build};
use super::centre::Revisions;
use super::reference_tables::ReferenceTables;
use super::{AllowedAddresses, ConfigSnapshot, Credential, CredentialKind};
use crate::App;
use crate::config::scope::Scope;
use crate::config::stored::StoredDoc;
use crate::secrets::TokenHash;

pub(crate) async fn stored_version(app: &App) -> Result<i64, StoreError> {
    resources::config_version(app.store().reader()).await
}

/// Returns every stored resource that this release understands, and the configuration version. The
/// version may be older than the rows, in which case the change is detected again later.
pub(crate) async fn current_rows(app: &App) -> Result<(i64, Vec<StoredDoc>), StoreError> {
    let (version, docs, _) = rows(app).await?;
    Ok((version, docs))
}

async fn rows(app: &App) -> Result<(i64, Vec<StoredDoc>, Revisions), StoreError> {
    let reader = app.store().reader();
    let version = resources::config_version(reader).await?;
    let rows = resources::load_all(reader).await?;
    let revisions = rows
        .iter()
        .map(|row| {
            (
                (row.kind.clone(), row.account_sid.clone(), row.key.clone()),
                (row.version, row.updated_at),
            )
        })
        .collect();
    let docs = rows.into_iter().filter_map(|row| {
        let columns = (row.kind.as_str(), row.account_sid, row.key);
        StoredDoc::from_columns(columns, row.doc, row.applied, &row.owner)
            .inspect_err(|error| tracing::error!(%error, "skipped a stored resource"))
            .ok()
    });
    Ok((version, docs.collect(), revisions))
}

/// Builds a fresh snapshot.
pub(crate) async fn read(app: &App) -> Result<ConfigSnapshot, StoreError> {
    let (version, docs, revisions) = rows(app).await?;
    let credentials = credentials::cross_tenant::load_valid(app.store().reader()).await?;
    let draining = trunk_states::list_draining(app.store().reader()).await?;
    let tables = Box::pin(ReferenceTables::read(app)).await?;
    let inputs = BuildInputs {
        version,
        draining,
        credentials: credentials.iter().filter_map(credential).collect(),
        keyring: app.keyring(),
        revisions,
        zone: app.settings().zone.0,
        queue_max_len: app.settings().calls.queue_max_len,
        speech_chars_per_min: app.settings().speech.chars_per_min,
        calendar: &tables.calendar,
    };
    let config = build(&docs, inputs);
    Ok(ConfigSnapshot { tables, ..config })
}

fn credential(row: &credentials::Credential) -> Option<(TokenHash, Credential)> {
    let Ok(hash) = <[u8; 32]>::try_from(row.hash.as_slice()) else {
        tracing::error!(credential = %row.id, "skipped a stored credential whose hash is not 32 bytes");
        return None;
    };
    let kind = match row.kind {
        credentials::CredentialKind::Token => CredentialKind::Token,
        credentials::CredentialKind::ApiKey => CredentialKind::ApiKey(scopes(row)),
    };
    let credential = Credential {
        id: row.id.as_str().into(),
        account: row.account.clone(),
        kind,
        allowed_addresses: AllowedAddresses::from_stored(&row.allowed_addresses),
    };
    Some((TokenHash::new(hash), credential))
}

/// Ignores unknown scopes, such as those of a newer release.
fn scopes(row: &credentials::Credential) -> BTreeSet<Scope> {
    let names = row.scopes.as_array().into_iter().flatten();
    names.filter_map(|name| name.as_str()?.parse().ok()).collect()
}
