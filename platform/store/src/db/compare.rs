//! SQL conditions shared by list queries.
use sea_orm::sea_query::{BinOper, Expr, ExprTrait, LikeExpr, SimpleExpr};
use sea_orm::{ColumnTrait, Condition, DbBackend, Value};
use yunling_domain::Micros;

use crate::TimeRange;

/// Matches the rows after a cursor in descending (time, key) order. Both databases serve this
/// row-value comparison from an index on the two columns.
pub(crate) fn after<C: ColumnTrait>(
    time_column: C,
    at: Micros,
    key_column: C,
    id: impl Into<Value>,
) -> SimpleExpr {
    Expr::tuple([Expr::col(time_column), Expr::col(key_column)])
        .lt(Expr::tuple([Expr::val(at.0), Expr::val(id)]))
}

/// The complement of [`after`]: matches the cursor's row and the newer ones.
pub(crate) fn at_or_before<C: ColumnTrait>(
    time_column: C,
    at: Micros,
    key_column: C,
    id: impl Into<Value>,
) -> SimpleExpr {
    Expr::tuple([Expr::col(time_column), Expr::col(key_column)])
        .gte(Expr::tuple([Expr::val(at.0), Expr::val(id)]))
}

/// Tests equality in a way that cannot use an index. Without statistics, SQLite would prefer the
/// account index to the conversation index, and read all of the account's rows.
pub(crate) fn eq_unindexed<C: ColumnTrait>(column: C, text: &str) -> SimpleExpr {
    Expr::col(column).binary(BinOper::Custom("||"), "").eq(text)
}

/// Matches an account's rows by key, and forces the key index. With many keys and millions of rows,
/// SQLite would otherwise choose the account index and read every row.
pub(crate) fn keys_in_account<'k, C: ColumnTrait>(
    key_column: C,
    keys: impl IntoIterator<Item = &'k str>,
    account_column: C,
    account: &str,
) -> Condition {
    Condition::all().add(key_column.is_in(keys)).add(eq_unindexed(account_column, account))
}

/// Matches rows whose column starts with `text`. Both databases ignore case for ASCII only.
pub(crate) fn starts_with(backend: DbBackend, column: impl ColumnTrait, text: &str) -> SimpleExpr {
    like(backend, &format!("\"{}\"", column.as_str()), format!("{}%", escape_like(text)))
}

/// Matches rows whose column contains `text`, ignoring ASCII case.
pub(crate) fn contains(backend: DbBackend, column: impl ColumnTrait, text: &str) -> SimpleExpr {
    expression_contains(backend, &format!("\"{}\"", column.as_str()), text)
}

/// Like [`contains`], for an SQL expression.
pub(crate) fn expression_contains(backend: DbBackend, sql: &str, text: &str) -> SimpleExpr {
    like(backend, sql, format!("%{}%", escape_like(text)))
}

fn like(backend: DbBackend, sql: &str, pattern: String) -> SimpleExpr {
    let collation = if backend == DbBackend::Postgres { " COLLATE \"C\"" } else { "" };
    Expr::cust(format!("lower(({sql}){collation})")).like(LikeExpr::new(pattern).escape('!'))
}

/// Lower-cases `text` and escapes it for a `LIKE` pattern.
fn escape_like(text: &str) -> String {
    let lower = text.to_ascii_lowercase();
    let escaped = lower
        .chars()
        .flat_map(|c| matches!(c, '!' | '%' | '_').then_some('!').into_iter().chain([c]));
    escaped.collect()
}

pub(crate) fn within<C: ColumnTrait>(time_column: C, range: TimeRange) -> Condition {
    Condition::all()
        .add_option(range.from.map(|from| time_column.gte(from.0)))
        .add_option(range.to.map(|to| time_column.lt(to.0)))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use sea_orm::{ConnectionTrait, DbBackend, EntityTrait, QueryFilter, QueryTrait, Statement};

    use super::*;
    use crate::entity::conversations::talk;
    use crate::{OpenOptions, Store, WritePriority};

    /// The statistics that `ANALYZE` produces when one account has 2.5 million rows.
    const STATISTICS: &str = "ANALYZE; DELETE FROM sqlite_stat1; INSERT INTO sqlite_stat1 VALUES \
        ('talk', 'talk_account_application_ended_at_conversation_id', '2500000 1001 1001 1 1'), \
        ('talk', 'sqlite_autoindex_talk_1', '2500000 1'); ANALYZE sqlite_schema";

    #[tokio::test]
    async fn rows_are_found_by_their_keys_however_many_the_account_has() {
        let dir = tempfile::tempdir().unwrap();
        let url = format!("sqlite://{}", dir.path().join("yunling.db").display());
        let store = Store::open(&url, OpenOptions::default()).await.unwrap();
        let plan = store.writer().write(WritePriority::Live, |tx| {
            Box::pin(async move {
                tx.execute_unprepared(STATISTICS).await?;
                let (key, account) = (talk::Column::ConversationId, talk::Column::Account);
                let condition = keys_in_account(key, vec!["CV"; 2_000], account, "a");
                let query = talk::Entity::find().filter(condition).build(DbBackend::Sqlite);
                let explain = format!("EXPLAIN QUERY PLAN {}", query.sql);
                let values = query.values.unwrap();
                let query = Statement::from_sql_and_values(DbBackend::Sqlite, explain, values);
                Ok(tx.query_one_raw(query).await?.unwrap().try_get::<String>("", "detail")?)
            })
        });
        let plan = plan.await.unwrap();
        assert!(plan.contains("(conversation_id=?)"), "{plan}");
    }
}
