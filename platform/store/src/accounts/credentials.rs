//! Account tokens and API keys. Only keyed hashes are stored; the secret is shown once.
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, ExprTrait, PaginatorTrait, QueryFilter, QueryOrder,
    Select,
};
use serde_json::{Value, json};
use strum::{EnumString, IntoStaticStr};
use yunling_domain::{AccountId, Micros};

use crate::config::resources;
use crate::db::error::parse_stored;
use crate::entity::accounts::credential::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum CredentialKind {
    /// The account's token, which has full access to the public API.
    Token,
    /// An API key with scopes.
    ApiKey,
}

impl CredentialKind {
    /// Returns the name used in the database and the API.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

#[derive(Clone, PartialEq)]
pub struct Credential {
    pub id: String,
    pub account: AccountId,
    pub kind: CredentialKind,
    /// The keyed hash of the secret.
    pub hash: Vec<u8>,
    /// A name chosen by the tenant.
    pub label: String,
    pub scopes: Value,
    /// The address ranges that may use the credential; empty allows all.
    pub allowed_addresses: Vec<String>,
    pub created_at: Micros,
    pub revoked_at: Option<Micros>,
    /// The approximate time of last use.
    pub last_used_at: Option<Micros>,
}

impl std::fmt::Debug for Credential {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Credential")
            .field("id", &self.id)
            .field("account", &self.account)
            .field("kind", &self.kind)
            .finish_non_exhaustive()
    }
}

impl TryFrom<Model> for Credential {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        let kind = parse_stored(&row.kind, "credential", "kind")?;
        let addresses =
            row.allowed_addresses.map(serde_json::from_value::<Vec<String>>).transpose();
        let allowed_addresses = addresses.map_err(|error| StoreError::Undecodable {
            table: "credential",
            detail: format!("allowed_addresses: {error}"),
        })?;
        Ok(Self {
            id: row.id,
            account: AccountId::new(row.account_sid),
            kind,
            hash: row.hash,
            label: row.label,
            scopes: row.scopes,
            allowed_addresses: allowed_addresses.unwrap_or_default(),
            created_at: Micros(row.created_at),
            revoked_at: row.revoked_at.map(Micros),
            last_used_at: row.last_used_at.map(Micros),
        })
    }
}

/// Stores a credential and bumps `config_version`.
///
/// # Errors
/// [`StoreError::Conflict`] if the hash or the ID exists.
pub async fn insert(tx: &impl ConnectionTrait, new: &Credential) -> Result<(), StoreError> {
    let addresses = &new.allowed_addresses;
    let row = ActiveModel {
        id: Set(new.id.clone()),
        account_sid: Set(new.account.to_string()),
        kind: Set(new.kind.as_str().to_owned()),
        hash: Set(new.hash.clone()),
        label: Set(new.label.clone()),
        scopes: Set(new.scopes.clone()),
        allowed_addresses: Set((!addresses.is_empty()).then(|| json!(addresses))),
        created_at: Set(new.created_at.0),
        revoked_at: Set(new.revoked_at.map(|at| at.0)),
        last_used_at: Set(new.last_used_at.map(|at| at.0)),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    resources::bump_config_version(tx).await
}

/// Revokes a credential and bumps `config_version`. Revoking again leaves `revoked_at` unchanged.
///
/// # Errors
/// [`StoreError::NotFound`] if the account has no such credential.
pub async fn revoke(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &str,
    now: Micros,
) -> Result<(), StoreError> {
    let changed = Entity::update_many()
        .col_expr(Column::RevokedAt, Expr::col(Column::RevokedAt).if_null(now.0))
        .filter(Column::Id.eq(id))
        .filter(Column::AccountSid.eq(account.as_str()))
        .exec(tx)
        .await?;
    if changed.rows_affected == 0 {
        return Err(StoreError::NotFound("credential"));
    }
    resources::bump_config_version(tx).await
}

/// Revokes the account's tokens, but not its API keys, and bumps `config_version`.
pub async fn revoke_tokens(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    now: Micros,
) -> Result<(), StoreError> {
    Entity::update_many()
        .col_expr(Column::RevokedAt, Expr::value(now.0))
        .filter(Column::AccountSid.eq(account.as_str()))
        .filter(Column::Kind.eq(CredentialKind::Token.as_str()))
        .filter(Column::RevokedAt.is_null())
        .exec(tx)
        .await?;
    resources::bump_config_version(tx).await
}

/// Updates `last_used_at`. Callers do this at most about once a minute.
pub async fn touch(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &str,
    now: Micros,
) -> Result<(), StoreError> {
    Entity::update_many()
        .col_expr(Column::LastUsedAt, Expr::value(now.0))
        .filter(Column::Id.eq(id))
        .filter(Column::AccountSid.eq(account.as_str()))
        .exec(tx)
        .await?;
    Ok(())
}

/// Lists the account's credentials, including revoked ones, oldest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<Vec<Credential>, StoreError> {
    let rows = Entity::find()
        .filter(Column::AccountSid.eq(account.as_str()))
        .order_by_asc(Column::CreatedAt)
        .order_by_asc(Column::Id)
        .all(connection)
        .await?;
    rows.into_iter().map(Credential::try_from).collect()
}

fn select_keys(account: &AccountId) -> Select<Entity> {
    Entity::find()
        .filter(Column::AccountSid.eq(account.as_str()))
        .filter(Column::Kind.eq(CredentialKind::ApiKey.as_str()))
}

/// Whether the account has an API key with this ID, revoked or not.
pub async fn has_key(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &str,
) -> Result<bool, StoreError> {
    Ok(select_keys(account).filter(Column::Id.eq(id)).count(connection).await? > 0)
}

/// Counts the account's unrevoked API keys.
pub async fn count_valid_keys(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<u64, StoreError> {
    Ok(select_keys(account).filter(Column::RevokedAt.is_null()).count(connection).await?)
}

/// Lists the account's API keys, including revoked ones, newest first.
pub async fn list_keys(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    page: &PageRequest,
) -> Result<Page<Credential>, StoreError> {
    let find = select_keys(account);
    let rows = page.select(find, Column::CreatedAt, Column::Id).all(connection).await?;
    let keys = rows.into_iter().map(Credential::try_from).collect::<Result<Vec<_>, _>>()?;
    let cursor = |key: &Credential| Cursor { at: key.created_at, id: key.id.clone() };
    Ok(Page::from_rows(keys, page, cursor))
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use sea_orm::{ColumnTrait, EntityTrait, FromQueryResult, QueryFilter};

    use super::{AccountId, Column, ConnectionTrait, Credential, Entity, Micros, StoreError};
    use crate::db::backend;

    #[derive(FromQueryResult)]
    struct DeletedAccountRow {
        account_sid: String,
    }

    /// Loads all unrevoked credentials, from which the configuration snapshot is built.
    pub async fn load_valid(
        connection: &impl ConnectionTrait,
    ) -> Result<Vec<Credential>, StoreError> {
        let rows = Entity::find().filter(Column::RevokedAt.is_null()).all(connection).await?;
        rows.into_iter().map(Credential::try_from).collect()
    }

    /// Returns the accounts deleted at or before `before`, identified by the revoked credentials
    /// that they leave behind. An account whose document this release cannot parse does not count
    /// as deleted.
    pub async fn deleted_accounts(
        connection: &impl ConnectionTrait,
        before: Micros,
    ) -> Result<Vec<AccountId>, StoreError> {
        let sql = "SELECT c.account_sid AS account_sid FROM credential AS c \
                   WHERE NOT EXISTS (SELECT 1 FROM resource AS r \
                                     WHERE r.kind = 'account' AND r.account_sid = c.account_sid) \
                   GROUP BY c.account_sid HAVING MAX(COALESCE(c.revoked_at, ?)) <= ?";
        let values = vec![i64::MAX.into(), before.0.into()];
        let statement = backend::statement(connection.get_database_backend(), sql, values);
        let rows = DeletedAccountRow::find_by_statement(statement).all(connection).await?;
        Ok(rows.into_iter().map(|row| AccountId::new(row.account_sid)).collect())
    }
}
