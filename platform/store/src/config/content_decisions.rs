//! The operator's decisions on tenants' content. They are not part of any configuration document,
//! so nothing that writes documents can change them.
use std::collections::HashMap;

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use yunling_domain::contents::review::ReviewStatus;
use yunling_domain::{AccountId, Micros};

use super::resources;
use crate::StoreError;
use crate::entity::accounts::content_decision::{ActiveModel, Column, Entity, Model};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Decision {
    pub status: ReviewStatus,
    pub reason: Option<String>,
    pub decided_by: String,
    pub decided_at: Micros,
}

/// An account's decisions, by content hash.
pub type Decisions = HashMap<String, Decision>;

fn to_entry(row: Model) -> (String, Decision) {
    let decision = Decision {
        status: row.status.parse().unwrap_or(ReviewStatus::Pending),
        reason: row.reason,
        decided_by: row.decided_by,
        decided_at: Micros(row.decided_at),
    };
    (row.hash, decision)
}

pub async fn load(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<Decisions, StoreError> {
    let rows = Entity::find().filter(Column::Account.eq(account.as_str())).all(connection).await?;
    Ok(rows.into_iter().map(to_entry).collect())
}

/// Replaces a decision and bumps `config_version`, so that every node loads it. Returns false,
/// changing nothing, if the status and reason are the same.
pub async fn set(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    hash: &str,
    decision: &Decision,
) -> Result<bool, StoreError> {
    resources::lock_config_version(tx).await?;
    let key = (account.to_string(), hash.to_owned());
    let stored = Entity::find_by_id(key.clone()).one(tx).await?.map(to_entry);
    let (status, reason) =
        stored.map_or((ReviewStatus::Pending, None), |(_, old)| (old.status, old.reason));
    if status == decision.status && reason == decision.reason {
        return Ok(false);
    }
    Entity::delete_by_id(key.clone()).exec(tx).await?;
    let row = ActiveModel {
        account: Set(key.0),
        hash: Set(key.1),
        status: Set(<&str>::from(decision.status).to_owned()),
        reason: Set(decision.reason.clone()),
        decided_by: Set(decision.decided_by.clone()),
        decided_at: Set(decision.decided_at.0),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    resources::bump_config_version(tx).await?;
    Ok(true)
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use super::{
        AccountId, ConnectionTrait, Decisions, Entity, EntityTrait, Expr, HashMap, QueryFilter,
        StoreError, to_entry,
    };

    pub async fn load_all(
        connection: &impl ConnectionTrait,
    ) -> Result<HashMap<AccountId, Decisions>, StoreError> {
        let mut all = HashMap::<_, Decisions>::new();
        for row in Entity::find().all(connection).await? {
            all.entry(AccountId::new(row.account.as_str())).or_default().extend([to_entry(row)]);
        }
        Ok(all)
    }

    /// Deletes the decisions of deleted accounts.
    pub async fn delete_orphaned(tx: &impl ConnectionTrait) -> Result<u64, StoreError> {
        let is_orphaned = "NOT EXISTS (SELECT 1 FROM resource AS r WHERE r.kind = 'account' \
                           AND r.account_sid = content_decision.account)";
        Ok(Entity::delete_many().filter(Expr::cust(is_orphaned)).exec(tx).await?.rows_affected)
    }
}
