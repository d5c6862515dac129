//! Sessions of signed-in users. Only keyed hashes of refresh tokens are stored.
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select,
};
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::entity::accounts::session::{ActiveModel, Column, Entity, Model};

const MAX_ENDED_PER_TRANSACTION: u64 = 500;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Session {
    pub id: String,
    /// Empty for platform operators.
    pub account: AccountId,
    pub email: String,
    /// The hash of the current refresh token.
    pub token_hash: String,
    /// The hash of the previous refresh token.
    pub previous_hash: Option<String>,
    pub created_at: Micros,
    /// When the current refresh token was issued.
    pub refreshed_at: Micros,
    pub expires_at: Micros,
    pub ended_at: Option<Micros>,
    /// The address that the user signed in from.
    pub address: String,
    pub user_agent: String,
}

impl Session {
    /// Whether the session has neither ended nor expired.
    pub fn is_live(&self, now: Micros) -> bool {
        self.ended_at.is_none() && now < self.expires_at
    }
}

impl From<Model> for Session {
    fn from(row: Model) -> Self {
        Self {
            id: row.id,
            account: AccountId::new(row.account),
            email: row.email,
            token_hash: row.token_hash,
            previous_hash: row.previous_hash,
            created_at: Micros(row.created_at),
            refreshed_at: Micros(row.refreshed_at),
            expires_at: Micros(row.expires_at),
            ended_at: row.ended_at.map(Micros),
            address: row.address,
            user_agent: row.user_agent,
        }
    }
}

/// Stores a session, and deletes all users' expired sessions.
pub async fn insert(tx: &impl ConnectionTrait, new: &Session) -> Result<(), StoreError> {
    Entity::delete_many().filter(Column::ExpiresAt.lt(new.created_at.0)).exec(tx).await?;
    let row = ActiveModel {
        id: Set(new.id.clone()),
        account: Set(new.account.to_string()),
        email: Set(new.email.clone()),
        token_hash: Set(new.token_hash.clone()),
        previous_hash: Set(new.previous_hash.clone()),
        created_at: Set(new.created_at.0),
        refreshed_at: Set(new.refreshed_at.0),
        expires_at: Set(new.expires_at.0),
        ended_at: Set(new.ended_at.map(|at| at.0)),
        address: Set(new.address.clone()),
        user_agent: Set(new.user_agent.clone()),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

/// Replaces the refresh token. Returns false if the session was rotated or ended concurrently.
pub async fn rotate(
    tx: &impl ConnectionTrait,
    session: &Session,
    next_hash: &str,
    now: Micros,
    expires_at: Micros,
) -> Result<bool, StoreError> {
    let changed = Entity::update_many()
        .col_expr(Column::PreviousHash, Expr::value(session.token_hash.clone()))
        .col_expr(Column::TokenHash, Expr::value(next_hash))
        .col_expr(Column::RefreshedAt, Expr::value(now.0))
        .col_expr(Column::ExpiresAt, Expr::value(expires_at.0))
        .filter(Column::Id.eq(session.id.as_str()))
        .filter(Column::Account.eq(session.account.as_str()))
        .filter(Column::TokenHash.eq(session.token_hash.as_str()))
        .filter(Column::EndedAt.is_null())
        .exec(tx)
        .await?;
    Ok(changed.rows_affected == 1)
}

/// Lists a user's live sessions, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    email: &str,
    now: Micros,
) -> Result<Vec<Session>, StoreError> {
    let rows = select_live(account, email, now).all(connection).await?;
    Ok(rows.into_iter().map(Session::from).collect())
}

fn select_live(account: &AccountId, email: &str, now: Micros) -> Select<Entity> {
    Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::Email.eq(email))
        .filter(Column::EndedAt.is_null())
        .filter(Column::ExpiresAt.gt(now.0))
        .order_by_desc(Column::CreatedAt)
        .order_by_asc(Column::Id)
}

/// Ends a user's session. Returns false if it does not exist or has already ended.
pub async fn end(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    email: &str,
    id: &str,
    now: Micros,
) -> Result<bool, StoreError> {
    let changed = Entity::update_many()
        .col_expr(Column::EndedAt, Expr::value(now.0))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::Email.eq(email))
        .filter(Column::Id.eq(id))
        .filter(Column::EndedAt.is_null())
        .exec(tx)
        .await?;
    Ok(changed.rows_affected == 1)
}

/// Ends all of a user's sessions but `except`. Returns the IDs of those ended.
pub async fn end_others(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    email: &str,
    except: Option<&str>,
    now: Micros,
) -> Result<Vec<String>, StoreError> {
    let mut ended = Vec::new();
    for session in list(tx, account, email, now).await? {
        if except != Some(session.id.as_str()) && end(tx, account, email, &session.id, now).await? {
            ended.push(session.id);
        }
    }
    Ok(ended)
}

/// Ends a user's oldest sessions, leaving at most `max_sessions`. Returns the IDs of those ended.
pub async fn end_oldest(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    email: &str,
    max_sessions: u64,
    now: Micros,
) -> Result<Vec<String>, StoreError> {
    // SQLite requires a limit with an offset. The next call ends any sessions beyond it.
    let excess =
        select_live(account, email, now).offset(max_sessions).limit(MAX_ENDED_PER_TRANSACTION);
    let mut ended = Vec::new();
    for session in excess.all(tx).await? {
        if end(tx, account, email, &session.id, now).await? {
            ended.push(session.id);
        }
    }
    Ok(ended)
}

/// Lookups made before the account is known.
pub mod cross_tenant {
    use sea_orm::EntityTrait;

    use super::{ConnectionTrait, Entity, Session, StoreError};

    /// Returns a session, even if it has ended.
    pub async fn get(
        connection: &impl ConnectionTrait,
        id: &str,
    ) -> Result<Option<Session>, StoreError> {
        let row = Entity::find_by_id(id.to_owned()).one(connection).await?;
        Ok(row.map(Session::from))
    }
}
