//! Schedules for recurring CDR exports.
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect,
};
use yunling_domain::{AccountId, ApplicationId, Micros};

use crate::StoreError;
use crate::cdrs::exports::{ExportFormat, NewExport};
use crate::cdrs::{CdrFilter, exports};
use crate::entity::cdrs::cdr_export_schedule::{ActiveModel, Column, Entity, Model};

/// A recurring export. Each run covers the calls that started since the previous run.
#[derive(Debug, Clone, PartialEq)]
pub struct ExportSchedule {
    pub id: String,
    pub account: AccountId,
    /// The creator, as named in the audit log.
    pub actor: String,
    /// A five-field cron expression.
    pub cron: String,
    /// The time zone of `cron`.
    pub zone: String,
    pub format: ExportFormat,
    /// Selects the CDRs. The schedule supplies the time range.
    pub filter: CdrFilter,
    /// Whether the creator may see masked numbers in full.
    pub sees_numbers: bool,
    /// Whether the creator may listen to recordings.
    pub sees_recordings: bool,
    pub created_at: Micros,
    /// Earlier runs cover the calls that started before this time.
    pub covered_to: Micros,
    /// The end of the range that the next run covers.
    pub next_at: Micros,
    /// The application that receives a callback when each export ends.
    pub notify_application: Option<ApplicationId>,
}

impl TryFrom<Model> for ExportSchedule {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        const TABLE: &str = "cdr_export_schedule";
        let filter = serde_json::from_value(row.filter)
            .map_err(|error| StoreError::Undecodable { table: TABLE, detail: error.to_string() })?;
        Ok(Self {
            format: exports::parse_name(&row.format, TABLE)?,
            id: row.id,
            account: AccountId::new(row.account),
            actor: row.who,
            cron: row.cron,
            zone: row.zone,
            filter,
            sees_numbers: row.sees_numbers != 0,
            sees_recordings: row.sees_recordings != 0,
            created_at: Micros(row.created_at),
            covered_to: Micros(row.covered_to),
            next_at: Micros(row.next_at),
            notify_application: row.tells.map(ApplicationId::new),
        })
    }
}

/// Stores a schedule.
///
/// # Errors
/// [`StoreError::Conflict`] if the ID exists.
pub async fn insert(tx: &impl ConnectionTrait, new: &ExportSchedule) -> Result<(), StoreError> {
    let row = ActiveModel {
        id: Set(new.id.clone()),
        account: Set(new.account.to_string()),
        who: Set(new.actor.clone()),
        cron: Set(new.cron.clone()),
        zone: Set(new.zone.clone()),
        format: Set(new.format.as_str().to_owned()),
        filter: Set(exports::filter_to_json(&new.filter)?),
        sees_numbers: Set(new.sees_numbers.into()),
        sees_recordings: Set(new.sees_recordings.into()),
        created_at: Set(new.created_at.0),
        covered_to: Set(new.covered_to.0),
        next_at: Set(new.next_at.0),
        tells: Set(new.notify_application.as_ref().map(ToString::to_string)),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

/// Lists the account's schedules, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<Vec<ExportSchedule>, StoreError> {
    let rows = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .order_by_desc(Column::CreatedAt)
        .order_by_desc(Column::Id)
        .all(connection)
        .await?;
    rows.into_iter().map(ExportSchedule::try_from).collect()
}

pub async fn count(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<u64, StoreError> {
    Ok(Entity::find().filter(Column::Account.eq(account.as_str())).count(connection).await?)
}

/// Deletes a schedule, but not its exports. Returns false if the account has no such schedule.
pub async fn delete(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &str,
) -> Result<bool, StoreError> {
    let deleted = Entity::delete_many()
        .filter(Column::Id.eq(id))
        .filter(Column::Account.eq(account.as_str()))
        .exec(tx)
        .await?;
    Ok(deleted.rows_affected == 1)
}

/// Cross-tenant operations for the export worker.
pub mod cross_tenant {
    use sea_orm::EntityTrait;

    use super::{
        Column, ColumnTrait, ConnectionTrait, Entity, ExportSchedule, Expr, Micros, NewExport,
        QueryFilter, QueryOrder, QuerySelect, StoreError, exports,
    };

    /// Returns up to `limit` schedules that are due.
    pub async fn due(
        connection: &impl ConnectionTrait,
        now: Micros,
        limit: u64,
    ) -> Result<Vec<ExportSchedule>, StoreError> {
        let rows = Entity::find()
            .filter(Column::NextAt.lte(now.0))
            .order_by_asc(Column::NextAt)
            .limit(limit)
            .all(connection)
            .await?;
        rows.into_iter().map(ExportSchedule::try_from).collect()
    }

    /// Deletes the schedules of deleted accounts. Returns the number deleted.
    pub async fn delete_orphaned(tx: &impl ConnectionTrait) -> Result<u64, StoreError> {
        let is_orphaned = "NOT EXISTS (SELECT 1 FROM resource AS r WHERE r.kind = 'account' \
                       AND r.account_sid = cdr_export_schedule.account)";
        let deleted = Entity::delete_many().filter(Expr::cust(is_orphaned)).exec(tx).await?;
        Ok(deleted.rows_affected)
    }

    /// Queues the export of the calls that started before `covered_to` and advances the schedule,
    /// in one transaction. Returns false, changing nothing, if the schedule was already advanced or
    /// deleted.
    pub async fn fire(
        tx: &impl ConnectionTrait,
        schedule: &ExportSchedule,
        export: &NewExport,
        covered_to: Micros,
        next_at: Micros,
    ) -> Result<bool, StoreError> {
        let advanced = Entity::update_many()
            .col_expr(Column::CoveredTo, Expr::value(covered_to.0))
            .col_expr(Column::NextAt, Expr::value(next_at.0))
            .filter(Column::Id.eq(schedule.id.as_str()))
            .filter(Column::NextAt.eq(schedule.next_at.0))
            .exec(tx)
            .await?;
        if advanced.rows_affected == 0 {
            return Ok(false);
        }
        exports::insert(tx, export).await?;
        Ok(true)
    }
}
