//! Statistics for SQLite's query planner, which otherwise scans tables that have a suitable index.
use sea_orm::{DatabaseConnection, DbBackend, FromQueryResult, Statement};

use crate::StoreError;

/// An index that was analysed with this many entries is not analysed again. The planner uses
/// proportions, which are stable by then. SQLite counts every entry regardless of `analysis_limit`,
/// and blocks writes meanwhile: two minutes at ten million calls.
const STABLE_INDEX_ENTRIES: i64 = 100_000;

/// Every call updates these tables by key. Analysed with a few rows, they would be scanned for each
/// update until the next analysis, however large they grow meanwhile.
const FAST_GROWING_TABLES: [&str; 3] = ["attempt", "delivery", "request"];
/// The size from which those tables are first analysed.
const MIN_ANALYSED_ROWS: u32 = 2_000;

#[derive(FromQueryResult)]
struct Index {
    name: String,
    tbl_name: String,
}

#[derive(FromQueryResult)]
struct Table {
    name: String,
}

/// Returns the statements that refresh the statistics, each to be run as a separate write. Empty if
/// the database maintains them itself.
pub(crate) async fn refresh_statements(
    reader: &DatabaseConnection,
) -> Result<Vec<String>, StoreError> {
    // PostgreSQL has autovacuum.
    if reader.get_database_backend() != DbBackend::Sqlite {
        return Ok(Vec::new());
    }
    let stat_table_sql = "SELECT name FROM sqlite_master WHERE name = 'sqlite_stat1'";
    if read::<Table>(reader, stat_table_sql).await?.is_empty() {
        return Ok(vec![with_analysis_limit("ANALYZE")]);
    }
    // A statistics row starts with the index's entry count.
    let small_indexes_sql = format!(
        "SELECT i.name, i.tbl_name FROM sqlite_master AS i \
         LEFT JOIN sqlite_stat1 AS s ON s.tbl = i.tbl_name AND s.idx = i.name \
         WHERE i.type = 'index' AND (s.stat IS NULL OR CAST(s.stat AS INTEGER) < {STABLE_INDEX_ENTRIES})"
    );
    let mut indexes = read::<Index>(reader, &small_indexes_sql).await?;
    let mut tables: Vec<&str> = indexes.iter().map(|index| index.tbl_name.as_str()).collect();
    tables.sort_unstable();
    tables.dedup();
    if tables.is_empty() {
        return Ok(Vec::new());
    }
    let ready_sql = tables.into_iter().map(select_if_ready).collect::<Vec<_>>().join(" UNION ALL ");
    let ready = read::<Table>(reader, &ready_sql).await?;
    indexes.retain(|index| ready.iter().any(|table| table.name == index.tbl_name));
    Ok(indexes
        .iter()
        .map(|index| with_analysis_limit(&format!("ANALYZE \"{}\"", index.name)))
        .collect())
}

/// Selects the table's name if it has enough rows, or statistics that would otherwise go stale.
fn select_if_ready(table: &str) -> String {
    let skipped = if FAST_GROWING_TABLES.contains(&table) { MIN_ANALYSED_ROWS - 1 } else { 0 };
    format!(
        "SELECT '{table}' AS name WHERE EXISTS (SELECT 1 FROM \"{table}\") \
         AND ((SELECT 1 FROM \"{table}\" LIMIT 1 OFFSET {skipped}) OR EXISTS (\
         SELECT 1 FROM sqlite_stat1 WHERE tbl = '{table}' AND CAST(stat AS INTEGER) > 0))"
    )
}

fn with_analysis_limit(analyze: &str) -> String {
    format!("PRAGMA analysis_limit = 1000; {analyze}")
}

async fn read<T: FromQueryResult>(
    reader: &DatabaseConnection,
    sql: &str,
) -> Result<Vec<T>, StoreError> {
    let statement = Statement::from_string(DbBackend::Sqlite, sql);
    Ok(T::find_by_statement(statement).all(reader).await?)
}
