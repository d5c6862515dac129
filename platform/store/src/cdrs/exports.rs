//! CDR exports, including ranges that are pushed again as callbacks. A worker claims a row, resumes
//! from its last checkpoint after any crash, and ends it.
//!
//! Long because every statement here shares one condition: who holds the export's lease, and until
//! when.
use std::str::FromStr;

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, PaginatorTrait, QueryFilter};
use serde_json::Value;
use strum::{EnumString, IntoStaticStr};
use yunling_domain::{AccountId, ApplicationId, Lang, Micros};

use crate::cdrs::CdrFilter;
use crate::db::backend;
use crate::entity::cdrs::cdr_export::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError};

/// Parses the stored name of an [`ExportState`] or an [`ExportFormat`].
pub(super) fn parse_name<T: FromStr>(text: &str, table: &'static str) -> Result<T, StoreError> {
    text.parse().map_err(|_| StoreError::Undecodable { table, detail: format!("{text:?}") })
}

/// The state of an export: waiting → running → ready → expired, or failed, or cancelled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum ExportState {
    Waiting,
    Running,
    /// The file can be downloaded. For a push, every callback is in the outbox.
    Ready,
    Failed,
    /// Cancelled by the tenant.
    Cancelled,
    /// The file was deleted after its retention period.
    Expired,
}

impl ExportState {
    /// Returns the name used in the database and the API.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// The output format of an export.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ExportFormat {
    /// CSV with one row per leg (RFC 4180).
    Csv,
    /// JSON Lines.
    #[strum(serialize = "jsonl")]
    Lines,
    /// XLSX.
    #[strum(serialize = "xlsx")]
    Workbook,
    /// XLSX with times as date cells.
    #[strum(serialize = "xlsx_dates")]
    DatedWorkbook,
    /// CSV in Chinese.
    CsvZh,
    /// CSV in English.
    CsvEn,
    /// XLSX in Chinese, with date cells.
    #[strum(serialize = "xlsx_zh")]
    WorkbookZh,
    /// XLSX in English, with date cells.
    #[strum(serialize = "xlsx_en")]
    WorkbookEn,
    /// XLSX in Chinese, with one row per conversation.
    #[strum(serialize = "xlsx_summary_zh")]
    SummaryZh,
    /// XLSX in English, with one row per conversation.
    #[strum(serialize = "xlsx_summary_en")]
    SummaryEn,
    /// No file: callbacks of up to 500 records each.
    Push,
}

impl ExportFormat {
    /// Returns the stored name.
    pub const fn as_str(self) -> &'static str {
        self.into_str()
    }

    /// Returns the format without its options.
    pub const fn base_format(self) -> BaseFormat {
        match self {
            Self::Csv | Self::CsvZh | Self::CsvEn => BaseFormat::Csv,
            Self::Lines => BaseFormat::Lines,
            Self::Workbook
            | Self::DatedWorkbook
            | Self::WorkbookZh
            | Self::WorkbookEn
            | Self::SummaryZh
            | Self::SummaryEn => BaseFormat::Workbook,
            Self::Push => BaseFormat::Push,
        }
    }

    /// Returns the language of a localised format.
    pub const fn language(self) -> Option<Lang> {
        match self {
            Self::CsvZh | Self::WorkbookZh | Self::SummaryZh => Some(Lang::Zh),
            Self::CsvEn | Self::WorkbookEn | Self::SummaryEn => Some(Lang::En),
            Self::Csv | Self::Lines | Self::Workbook | Self::DatedWorkbook | Self::Push => None,
        }
    }

    /// Whether times are date cells.
    pub const fn has_date_cells(self) -> bool {
        matches!(self, Self::DatedWorkbook | Self::WorkbookZh | Self::WorkbookEn)
            || self.is_per_conversation()
    }

    /// Whether a table has one row per conversation instead of one per leg.
    pub const fn is_per_conversation(self) -> bool {
        matches!(self, Self::SummaryZh | Self::SummaryEn)
    }

    /// Returns the name used in the API and in callbacks.
    pub const fn public_name(self) -> &'static str {
        match self.base_format() {
            BaseFormat::Csv => Self::Csv.as_str(),
            BaseFormat::Lines => Self::Lines.as_str(),
            BaseFormat::Workbook => Self::Workbook.as_str(),
            BaseFormat::Push => Self::Push.as_str(),
        }
    }
}

/// An [`ExportFormat`] without its options.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BaseFormat {
    Csv,
    Lines,
    Workbook,
    Push,
}

/// A requested export.
#[derive(Debug, Clone, PartialEq)]
pub struct NewExport {
    pub id: String,
    pub account: AccountId,
    /// The requester, as named in the audit log.
    pub actor: String,
    pub format: ExportFormat,
    pub filter: CdrFilter,
    /// Whether the requester may see masked numbers in full.
    pub sees_numbers: bool,
    /// Whether the requester may listen to recordings.
    pub sees_recordings: bool,
    /// The ID of the schedule that created the export.
    pub schedule: Option<String>,
    /// The application that receives a callback when the export ends.
    pub notify_application: Option<ApplicationId>,
    pub created_at: Micros,
    /// The earliest start time.
    pub due_at: Micros,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Progress {
    /// The number of records written.
    pub records: u64,
    pub bytes: u64,
    /// The start time of the last record written. Records are written newest first, so only older
    /// ones are left.
    pub reached_at: Option<Micros>,
    /// The file writer's resume state, opaque to the store.
    pub checkpoint: Option<Value>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Export {
    pub request: NewExport,
    pub state: ExportState,
    pub progress: Progress,
    /// The node whose disk has the file; `None` if the file is in the object store or the export
    /// has not started.
    pub node: Option<String>,
    pub finished_at: Option<Micros>,
    /// When the file is due for deletion.
    pub expires_at: Option<Micros>,
    /// Why the export failed.
    pub failure: Option<String>,
}

impl Export {
    /// Returns the state to report at `now`. A file past its expiry counts as expired, because the
    /// node that must delete it may be late or gone.
    pub fn state_at(&self, now: Micros) -> ExportState {
        let is_expired = self.expires_at.is_some_and(|at| at <= now);
        if self.state == ExportState::Ready && is_expired {
            ExportState::Expired
        } else {
            self.state
        }
    }
}

/// The worker that has an exclusive lease on an export.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeaseHolder {
    pub node: String,
    /// A name that is unique to this claim.
    pub name: String,
    /// The end of the lease.
    pub until: Micros,
}

impl TryFrom<Model> for Export {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        let filter = serde_json::from_value(row.filter).map_err(|error| {
            StoreError::Undecodable { table: "cdr_export", detail: error.to_string() }
        })?;
        Ok(Self {
            state: parse_name(&row.state, "cdr_export")?,
            progress: Progress {
                records: row.records.unsigned_abs(),
                bytes: row.octets.unsigned_abs(),
                reached_at: row.reached_at.map(Micros),
                checkpoint: row.checkpoint,
            },
            node: row.node,
            finished_at: row.finished_at.map(Micros),
            expires_at: row.expires_at.map(Micros),
            failure: row.failure,
            request: NewExport {
                format: parse_name(&row.format, "cdr_export")?,
                id: row.id,
                account: AccountId::new(row.account),
                actor: row.who,
                filter,
                sees_numbers: row.sees_numbers != 0,
                sees_recordings: row.sees_recordings != 0,
                schedule: row.schedule_id,
                notify_application: row.tells.map(ApplicationId::new),
                created_at: Micros(row.created_at),
                due_at: Micros(row.due_at),
            },
        })
    }
}

pub(crate) fn filter_to_json(filter: &CdrFilter) -> Result<Value, StoreError> {
    serde_json::to_value(filter)
        .map_err(|error| StoreError::Statement(format!("a filter is not valid JSON: {error}")))
}

/// Stores an export request.
///
/// # Errors
/// [`StoreError::Conflict`] if the ID exists.
pub async fn insert(tx: &impl ConnectionTrait, new: &NewExport) -> Result<(), StoreError> {
    let row = ActiveModel {
        id: Set(new.id.clone()),
        account: Set(new.account.to_string()),
        who: Set(new.actor.clone()),
        format: Set(new.format.as_str().to_owned()),
        state: Set(ExportState::Waiting.as_str().to_owned()),
        filter: Set(filter_to_json(&new.filter)?),
        sees_numbers: Set(new.sees_numbers.into()),
        sees_recordings: Set(new.sees_recordings.into()),
        schedule_id: Set(new.schedule.clone()),
        tells: Set(new.notify_application.as_ref().map(ToString::to_string)),
        created_at: Set(new.created_at.0),
        due_at: Set(new.due_at.0),
        node: Set(None),
        holder: Set(None),
        lease_until: Set(None),
        checkpoint: Set(None),
        records: Set(0),
        octets: Set(0),
        reached_at: Set(None),
        finished_at: Set(None),
        expires_at: Set(None),
        failure: Set(None),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &str,
) -> Result<Option<Export>, StoreError> {
    let row =
        Entity::find_by_id(id).filter(Column::Account.eq(account.as_str())).one(connection).await?;
    row.map(Export::try_from).transpose()
}

/// Lists the account's exports, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    page: &PageRequest,
) -> Result<Page<Export>, StoreError> {
    let find = Entity::find().filter(Column::Account.eq(account.as_str()));
    let rows = page.select(find, Column::CreatedAt, Column::Id).all(connection).await?;
    let rows = rows.into_iter().map(Export::try_from).collect::<Result<Vec<_>, _>>()?;
    let key = |row: &Export| Cursor { at: row.request.created_at, id: row.request.id.clone() };
    Ok(Page::from_rows(rows, page, key))
}

pub async fn count_unfinished(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<u64, StoreError> {
    Ok(Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Expr::cust("finished_at IS NULL"))
        .count(connection)
        .await?)
}

/// Cancels an export. A worker that is writing it notices at its next checkpoint, and a finished
/// file is deleted soon. Returns false if there was nothing to cancel.
pub async fn cancel(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &str,
    now: Micros,
) -> Result<bool, StoreError> {
    let cancellable =
        [ExportState::Waiting, ExportState::Running, ExportState::Ready].map(ExportState::as_str);
    let changed = Entity::update_many()
        .col_expr(Column::State, Expr::value(ExportState::Cancelled.as_str()))
        .col_expr(Column::Holder, Expr::value(Option::<String>::None))
        .col_expr(Column::LeaseUntil, Expr::value(Option::<i64>::None))
        .col_expr(Column::FinishedAt, Expr::value(now.0))
        .col_expr(Column::ExpiresAt, Expr::value(now.0))
        .filter(Column::Id.eq(id))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::State.is_in(cancellable))
        .exec(tx)
        .await?;
    Ok(changed.rows_affected == 1)
}

/// Cross-tenant operations for the export worker.
pub mod cross_tenant {
    use sea_orm::{
        ColumnTrait, Condition, EntityTrait, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect,
    };

    use super::{
        AccountId, Column, ConnectionTrait, Entity, Export, ExportState, Expr, LeaseHolder, Micros,
        Progress, StoreError, backend,
    };

    pub async fn get(
        connection: &impl ConnectionTrait,
        id: &str,
    ) -> Result<Option<Export>, StoreError> {
        Entity::find_by_id(id).one(connection).await?.map(Export::try_from).transpose()
    }

    /// Claims the longest-due export of an account that has no export running on another node.
    ///
    /// An export on this node can be claimed at once: a node writes one export at a time, so the
    /// previous holder has died. An export on another node stays there while that node is alive and
    /// has the `workers` role, and is restarted otherwise. A push has no file, so any node resumes
    /// it once the lease expires.
    pub async fn claim(
        tx: &impl ConnectionTrait,
        holder: &LeaseHolder,
        now: Micros,
    ) -> Result<Option<Export>, StoreError> {
        let sql = "SELECT id FROM cdr_export WHERE finished_at IS NULL AND due_at <= ? \
             AND (node = ? OR (lease_until IS NULL OR lease_until <= ?) \
                  AND (node IS NULL OR format = 'push' OR NOT EXISTS \
                       (SELECT 1 FROM node_lease WHERE node_lease.node = cdr_export.node \
                        AND node_lease.until > ? \
                        AND COALESCE(node_lease.roles, 'workers') LIKE '%workers%'))) \
             AND NOT EXISTS (SELECT 1 FROM cdr_export AS held WHERE held.finished_at IS NULL \
                             AND held.account = cdr_export.account AND held.lease_until > ? \
                             AND held.node <> ?) \
             ORDER BY due_at, id LIMIT 1";
        let node = || holder.node.as_str().into();
        let values = vec![now.0.into(), node(), now.0.into(), now.0.into(), now.0.into(), node()];
        let backend = tx.get_database_backend();
        let found = tx.query_one_raw(backend::statement(backend, sql, values)).await?;
        let Some(row) = found else { return Ok(None) };
        let id: String = row.try_get("", "id")?;
        let sql = "UPDATE cdr_export SET state = ?, \
             records = CASE WHEN node = ? OR format = 'push' THEN records ELSE 0 END, \
             octets = CASE WHEN node = ? OR format = 'push' THEN octets ELSE 0 END, \
             checkpoint = CASE WHEN node = ? OR format = 'push' THEN checkpoint ELSE NULL END, \
             node = ?, holder = ?, lease_until = ? \
             WHERE id = ? AND finished_at IS NULL \
             AND (node = ? OR lease_until IS NULL OR lease_until <= ?)";
        let values = vec![
            ExportState::Running.as_str().into(),
            node(),
            node(),
            node(),
            node(),
            holder.name.as_str().into(),
            holder.until.0.into(),
            id.as_str().into(),
            node(),
            now.0.into(),
        ];
        let claimed = tx.execute_raw(backend::statement(backend, sql, values)).await?;
        if claimed.rows_affected() == 0 {
            return Ok(None);
        }
        get(tx, &id).await
    }

    /// Saves progress and renews the lease. Returns false if the export was cancelled or taken
    /// over.
    pub async fn save_progress(
        tx: &impl ConnectionTrait,
        id: &str,
        holder: &LeaseHolder,
        progress: &Progress,
    ) -> Result<bool, StoreError> {
        let changed = Entity::update_many()
            .col_expr(Column::Records, Expr::value(progress.records.cast_signed()))
            .col_expr(Column::Octets, Expr::value(progress.bytes.cast_signed()))
            .col_expr(Column::ReachedAt, Expr::value(progress.reached_at.map(|at| at.0)))
            .col_expr(Column::Checkpoint, Expr::value(progress.checkpoint.clone()))
            .col_expr(Column::LeaseUntil, Expr::value(holder.until.0))
            .filter(Column::Id.eq(id))
            .filter(Column::Holder.eq(holder.name.as_str()))
            .filter(Expr::cust("finished_at IS NULL"))
            .exec(tx)
            .await?;
        Ok(changed.rows_affected == 1)
    }

    /// Releases the lease and postpones the export until `due_at`.
    pub async fn release(
        tx: &impl ConnectionTrait,
        id: &str,
        holder: &LeaseHolder,
        due_at: Micros,
    ) -> Result<(), StoreError> {
        Entity::update_many()
            .col_expr(Column::Holder, Expr::value(Option::<String>::None))
            .col_expr(Column::LeaseUntil, Expr::value(Option::<i64>::None))
            .col_expr(Column::DueAt, Expr::value(due_at.0))
            .filter(Column::Id.eq(id))
            .filter(Column::Holder.eq(holder.name.as_str()))
            .exec(tx)
            .await?;
        Ok(())
    }

    #[derive(Debug, Clone, PartialEq, Eq)]
    pub struct ExportEnd {
        pub at: Micros,
        /// When the file is due for deletion.
        pub expires_at: Option<Micros>,
        /// Whether the file is in the object store instead of on a node's disk.
        pub in_object_store: bool,
        /// Why the export failed; `None` if it is ready.
        pub failure: Option<String>,
    }

    /// Marks an export as ready or failed. Returns false if `holder` has lost the lease.
    pub async fn end(
        tx: &impl ConnectionTrait,
        id: &str,
        holder: &LeaseHolder,
        end: &ExportEnd,
    ) -> Result<bool, StoreError> {
        let state = match end.failure {
            None => ExportState::Ready,
            Some(_) => ExportState::Failed,
        };
        let mut update = Entity::update_many();
        if end.in_object_store {
            update = update.col_expr(Column::Node, Expr::value(Option::<String>::None));
        }
        let changed = update
            .col_expr(Column::State, Expr::value(state.as_str()))
            .col_expr(Column::FinishedAt, Expr::value(end.at.0))
            .col_expr(Column::ExpiresAt, Expr::value(end.expires_at.map(|at| at.0)))
            .col_expr(Column::Failure, Expr::value(end.failure.clone()))
            .col_expr(Column::Holder, Expr::value(Option::<String>::None))
            .col_expr(Column::LeaseUntil, Expr::value(Option::<i64>::None))
            .filter(Column::Id.eq(id))
            .filter(Column::Holder.eq(holder.name.as_str()))
            .filter(Expr::cust("finished_at IS NULL"))
            .exec(tx)
            .await?;
        Ok(changed.rows_affected == 1)
    }

    /// Makes a failed or postponed export due now, unless it was cancelled.
    pub async fn reopen(
        tx: &impl ConnectionTrait,
        id: &str,
        now: Micros,
    ) -> Result<(), StoreError> {
        // A failed export has no file, so any node may restart it.
        let sql = "UPDATE cdr_export SET \
             node = CASE WHEN state = 'failed' AND format <> 'push' THEN NULL ELSE node END, \
             state = 'waiting', due_at = ?, finished_at = NULL, expires_at = NULL, failure = NULL \
             WHERE id = ? AND holder IS NULL AND state IN ('waiting', 'running', 'failed')";
        let values = vec![now.0.into(), id.into()];
        tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
        Ok(())
    }

    /// Returns the number of due, unclaimed exports and the earliest of their due times.
    pub async fn backlog(
        connection: &impl ConnectionTrait,
        now: Micros,
    ) -> Result<(u64, Option<Micros>), StoreError> {
        let due = Entity::find()
            .filter(Expr::cust("finished_at IS NULL"))
            .filter(Column::DueAt.lte(now.0))
            .filter(Column::Holder.is_null());
        let first = due.clone().order_by_asc(Column::DueAt).one(connection).await?;
        Ok((due.count(connection).await?, first.map(|row| Micros(row.due_at))))
    }

    /// Returns up to `limit` exports whose files, on this node or in the object store, have
    /// expired.
    pub async fn expired(
        connection: &impl ConnectionTrait,
        node: &str,
        now: Micros,
        limit: u64,
    ) -> Result<Vec<Export>, StoreError> {
        let rows = Entity::find()
            .filter(Column::ExpiresAt.lte(now.0))
            .filter(Condition::any().add(Column::Node.eq(node)).add(Column::Node.is_null()))
            .order_by_asc(Column::ExpiresAt)
            .limit(limit)
            .all(connection)
            .await?;
        rows.into_iter().map(Export::try_from).collect()
    }

    /// Records that an export's file was deleted. A cancelled or failed export does not change
    /// state.
    pub async fn mark_expired(tx: &impl ConnectionTrait, id: &str) -> Result<(), StoreError> {
        let sql = "UPDATE cdr_export SET expires_at = NULL, \
                   state = CASE WHEN state = 'ready' THEN 'expired' ELSE state END WHERE id = ?";
        let statement = backend::statement(tx.get_database_backend(), sql, vec![id.into()]);
        tx.execute_raw(statement).await?;
        Ok(())
    }

    /// Deletes up to `limit` exports that finished before `before` and have no file, in one account
    /// or in all. Returns the number deleted.
    pub async fn purge(
        tx: &impl ConnectionTrait,
        account: Option<&AccountId>,
        before: Micros,
        limit: u64,
    ) -> Result<u64, StoreError> {
        let account_filter = account.map(|account| Column::Account.eq(account.as_str()));
        // The node with the file never came back to delete it, or has stopped running workers.
        let is_abandoned =
            Condition::all().add(Column::Node.is_not_null()).add(Column::ExpiresAt.lt(before.0));
        let old_ids: Vec<String> = Entity::find()
            .select_only()
            .column(Column::Id)
            .filter(
                Condition::all().add(Column::FinishedAt.lt(before.0)).add_option(account_filter),
            )
            .filter(Condition::any().add(Column::ExpiresAt.is_null()).add(is_abandoned))
            .limit(limit)
            .into_tuple()
            .all(tx)
            .await?;
        let deleted = Entity::delete_many().filter(Column::Id.is_in(old_ids)).exec(tx).await?;
        Ok(deleted.rows_affected)
    }
}
