//! Loads a snapshot's inputs from the database.

use std::collections::BTreeSet;

use serde_json::json;
use yunling_store::StoreError;
use yunling_store::accounts::credentials;
use yunling_store::cluster::trunk_states;
use yunling_store::compliance::do_not_call;
use yunling_store::config::resources;

use super::build::{BuildInputs, build};
use super::centre::Revisions;
use super::reference_tables::ReferenceTables;
use super::tariffs::Tariffs;
use super::{AllowedAddresses, ConfigSnapshot, Credential, CredentialKind};
use crate::App;
use crate::config::documents::ResourceKind;
use crate::config::scope::Scope;
use crate::config::stored::{CONSOLE, StoredDoc};
use crate::secrets::TokenHash;

pub(crate) async fn stored_version(app: &App) -> Result<i64, StoreError> {
    resources::config_version(app.store().reader()).await
}

/// Returns every stored resource that this release understands, and the configuration version. The
/// version may be older than the rows, in which case the change is detected again later.
///
/// Tariffs are large, so they have only their names, which is enough to check references.
pub(crate) async fn current_rows(app: &App) -> Result<(i64, Vec<StoredDoc>), StoreError> {
    current_rows_with_tariffs(app, |_| false).await
}

/// Like [`current_rows`], with the whole documents of the tariffs whose names are wanted.
pub(crate) async fn current_rows_with_tariffs(
    app: &App,
    is_wanted: impl Fn(&str) -> bool,
) -> Result<(i64, Vec<StoredDoc>), StoreError> {
    let (version, mut docs, _) = rows(app).await?;
    let (reader, kind) = (app.store().reader(), ResourceKind::Tariff.as_str());
    for (name, _) in resources::revisions(reader, kind, "").await? {
        docs.extend(if is_wanted(&name) {
            resources::get(reader, kind, "", &name).await?.and_then(parse_row)
        } else {
            StoredDoc::from_columns((kind, String::new(), name), json!({}), None, CONSOLE).ok()
        });
    }
    Ok((version, docs))
}

/// Reads everything but the tariffs.
async fn rows(app: &App) -> Result<(i64, Vec<StoredDoc>, Revisions), StoreError> {
    let reader = app.store().reader();
    let version = resources::config_version(reader).await?;
    let rows = resources::load_all_except(reader, &[ResourceKind::Tariff.as_str()]).await?;
    let revisions = rows
        .iter()
        .map(|row| {
            (
                (row.kind.clone(), row.account_sid.clone(), row.key.clone()),
                (row.version, row.updated_at),
            )
        })
        .collect();
    Ok((version, rows.into_iter().filter_map(parse_row).collect(), revisions))
}

fn parse_row(row: resources::Resource) -> Option<StoredDoc> {
    let columns = (row.kind.as_str(), row.account_sid, row.key);
    StoredDoc::from_columns(columns, row.doc, row.applied, &row.owner)
        .inspect_err(|error| tracing::error!(%error, "skipped a stored resource"))
        .ok()
}

/// Builds a fresh snapshot.
pub(crate) async fn read(app: &App) -> Result<ConfigSnapshot, StoreError> {
    let (version, docs, revisions) = rows(app).await?;
    let credentials = credentials::cross_tenant::load_valid(app.store().reader()).await?;
    let draining = trunk_states::list_draining(app.store().reader()).await?;
    let tables = Box::pin(ReferenceTables::read(app)).await?;
    let tariffs = Box::pin(Tariffs::read(app)).await?;
    let has_platform_do_not_call = do_not_call::has_platform_entries(app.store().reader()).await?;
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
        tariffs: &tariffs,
    };
    let mut config = build(&docs, inputs);
    Box::pin(super::review::add(app, &mut config)).await?;
    Ok(ConfigSnapshot { tariffs, tables, has_platform_do_not_call, ..config })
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
