//! Inspects and prepares the PostgreSQL target of a restore. It uses plain SQL, because the schema
//! there may be from any release, or incomplete.
use sea_orm::{DbBackend, QueryTrait};
use sqlx::{ConnectOptions, Connection, PgConnection};
use yunling_domain::{Micros, NodeNumber};

use crate::StoreError;
use crate::db::{backup, postgres_url};

/// The job library's schema. Everything in it is Yunling's.
pub const JOB_SCHEMA: &str = "apalis";

/// Yunling's other tables. A restore touches nothing else in their schema.
#[rustfmt::skip]
pub const TABLES: &[&str] = &[
    "agent_period", "announcement_sample", "api_request", "attempt", "audit", "balance", "batch",
    "batch_number", "batch_result", "call", "call_count", "call_disposition", "call_note",
    "call_survey", "call_tally", "campaign", "campaign_call", "campaign_line", "campaign_number",
    "campaign_rejected", "cdr_export", "cdr_export_schedule", "click", "cluster_state",
    "commit_receipt", "content_decision", "conversation", "credential", "delivery",
    "delivery_attempt", "do_not_call", "endpoint", "flow_version", "id_mark", "idempotency",
    "inbound_call", "invitation", "job_failure", "job_figure", "job_run", "ledger_entry", "letter",
    "listed_caller", "media_blob", "meta", "node_lease", "number_dial", "pending_cdr", "queue_call",
    "queue_visit", "recording", "reference_table", "registration", "request", "resource",
    "revenue_tally", "revenue_total", "seaql_migrations", "session", "signing_key", "sip_trace",
    "talk", "trace_context", "trunk_state", "user_fact", "user_identity", "visit_share",
    "voicemail",
];

/// The SQL comment on each of [`TABLES`], which lets a restore recognise the tables of a later
/// release.
pub(crate) const TABLE_COMMENT: &str = "Managed by Yunling";

/// The existing contents of the target database.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TargetContents {
    /// Whether any of Yunling's tables exists.
    pub has_tables: bool,
    /// The numbers of the nodes with an unexpired lease.
    pub live_nodes: Vec<String>,
}

/// Checks a database for Yunling's tables and live nodes.
///
/// # Errors
/// [`StoreError::Configuration`], or a connection error.
pub async fn inspect(url: &str, now: Micros) -> Result<TargetContents, StoreError> {
    let mut connection = connect(url).await?;
    let result = read_contents(&mut connection, now).await;
    let closed = connection.close().await;
    let result = result.map_err(|error| StoreError::from_sqlx(&error))?;
    closed.map_err(|error| StoreError::from_sqlx(&error))?;
    Ok(result)
}

async fn read_contents(
    connection: &mut PgConnection,
    now: Micros,
) -> Result<TargetContents, sqlx::Error> {
    let tables: Vec<String> = sqlx::query_scalar(
        "SELECT table_name::text FROM information_schema.tables \
         WHERE table_schema = $1 OR (table_schema = current_schema() AND table_name = ANY($2))",
    )
    .bind(JOB_SCHEMA)
    .bind(TABLES)
    .fetch_all(&mut *connection)
    .await?;
    let live_nodes = if tables.iter().any(|table| table == "node_lease") {
        sqlx::query_scalar("SELECT node::text FROM node_lease WHERE until > $1 ORDER BY node")
            .bind(now.0)
            .fetch_all(connection)
            .await?
    } else {
        Vec::new()
    };
    Ok(TargetContents { has_tables: !tables.is_empty(), live_nodes })
}

/// Returns SQL that drops Yunling's objects. It fails if another object, such as a view, depends on
/// a table.
pub fn clear_sql() -> String {
    let tables = TABLES.join(",");
    format!(
        "DO $$ DECLARE ours text; BEGIN \
           SELECT string_agg(c.oid::regclass::text, ', ') INTO ours \
           FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace \
           WHERE c.relkind = 'r' AND n.nspname = current_schema() \
           AND (c.relname = ANY('{{{tables}}}') OR obj_description(c.oid, 'pg_class') = '{TABLE_COMMENT}'); \
           IF ours IS NOT NULL THEN EXECUTE 'DROP TABLE ' || ours; END IF; \
         END $$; \
         DROP SCHEMA IF EXISTS {JOB_SCHEMA} CASCADE;"
    )
}

/// Returns SQL to run after loading a dump. It deletes the node leases and, with `hold`, does the
/// same as [`backup::mark_queued_interrupted`]. Its last row is `held|N`.
pub fn post_restore_sql(hold: Option<(NodeNumber, Micros)>) -> String {
    let mark_sql = match hold {
        Some((node, taken_at)) => {
            let update =
                backup::mark_queued_interrupted_query(node, taken_at).build(DbBackend::Postgres);
            // An older backup has no such table.
            let delete_queue_calls_sql = "DO $$ BEGIN IF to_regclass('queue_call') IS NOT NULL \
                         THEN DELETE FROM queue_call; END IF; END $$";
            format!(
                "{delete_queue_calls_sql}; WITH held AS ({update} RETURNING 1) SELECT 'held', COUNT(*) FROM held"
            )
        }
        None => "SELECT 'held', 0".to_owned(),
    };
    format!("RESET search_path; DELETE FROM node_lease; {mark_sql};")
}

async fn connect(url: &str) -> Result<PgConnection, StoreError> {
    postgres_url::options(url)?.connect().await.map_err(|error| StoreError::from_sqlx(&error))
}
