//! Conditions that several lists share.
use sea_orm::{
    ColumnTrait, Condition, DbBackend, Value,
    sea_query::{BinOper, Expr, ExprTrait, LikeExpr, SimpleExpr},
};
use yunling_domain::Micros;

use crate::TimeRange;

/// Rows after a cursor's instant and key in the order (instant, key) newest first: a comparison of
/// row values, which both databases answer from an index on the two.
pub(crate) fn after<C: ColumnTrait>(
    instant: C,
    at: Micros,
    key: C,
    id: impl Into<Value>,
) -> SimpleExpr {
    Expr::tuple([Expr::col(instant), Expr::col(key)])
        .lt(Expr::tuple([Expr::val(at.0), Expr::val(id)]))
}

/// Rows down to this instant and key in the same order, that row too.
pub(crate) fn down_to<C: ColumnTrait>(
    instant: C,
    at: Micros,
    key: C,
    id: impl Into<Value>,
) -> SimpleExpr {
    Expr::tuple([Expr::col(instant), Expr::col(key)])
        .gte(Expr::tuple([Expr::val(at.0), Expr::val(id)]))
}

/// A condition that no index answers, beside one that does: without statistics SQLite would take an
/// account's index, and with it every row of the account, for a better one than a conversation's.
pub(crate) fn besides<C: ColumnTrait>(column: C, text: &str) -> SimpleExpr {
    Expr::col(column).binary(BinOper::Custom("||"), "").eq(text)
}

/// An account's rows of these keys, found by the keys. Whoever asks for many at once must not leave the
/// choice to SQLite: with millions of rows it takes the account's index, and reads them all.
pub(crate) fn these<'k, C: ColumnTrait>(
    key: C,
    keys: impl IntoIterator<Item = &'k str>,
    column: C,
    account: &str,
) -> Condition {
    Condition::all().add(key.is_in(keys)).add(besides(column, account))
}

/// Rows whose column starts with this text. Both databases ignore the case of ASCII letters only.
pub(crate) fn starts_with(backend: DbBackend, column: impl ColumnTrait, text: &str) -> SimpleExpr {
    like(backend, column.as_str(), format!("{}%", literal(text)))
}

/// Rows whose column contains this text, by the same rule.
pub(crate) fn contains(backend: DbBackend, column: impl ColumnTrait, text: &str) -> SimpleExpr {
    like(backend, column.as_str(), format!("%{}%", literal(text)))
}

fn like(backend: DbBackend, column: &str, pattern: String) -> SimpleExpr {
    let collation = if backend == DbBackend::Postgres { " COLLATE \"C\"" } else { "" };
    Expr::cust(format!("lower(\"{column}\"{collation})")).like(LikeExpr::new(pattern).escape('!'))
}

/// A pattern that matches only this text, in lower case.
fn literal(text: &str) -> String {
    let lower = text.to_ascii_lowercase();
    let escaped = lower
        .chars()
        .flat_map(|c| matches!(c, '!' | '%' | '_').then_some('!').into_iter().chain([c]));
    escaped.collect()
}

/// Rows of a time range.
pub(crate) fn within<C: ColumnTrait>(instant: C, range: TimeRange) -> Condition {
    Condition::all()
        .add_option(range.from.map(|from| instant.gte(from.0)))
        .add_option(range.to.map(|to| instant.lt(to.0)))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use sea_orm::{ConnectionTrait, DbBackend, EntityTrait, QueryFilter, QueryTrait, Statement};

    use super::*;
    use crate::{Lane, OpenOptions, Store, entity::talk};

    /// As `ANALYZE` leaves it where one account has two and a half million rows.
    const STATISTICS: &str = "ANALYZE; DELETE FROM sqlite_stat1; INSERT INTO sqlite_stat1 VALUES \
        ('talk', 'talk_account_application_ended_at_conversation_id', '2500000 1001 1001 1 1'), \
        ('talk', 'sqlite_autoindex_talk_1', '2500000 1'); ANALYZE sqlite_schema";

    #[tokio::test]
    async fn rows_are_found_by_their_keys_however_many_the_account_has() {
        let folder = tempfile::tempdir().unwrap();
        let url = format!("sqlite://{}", folder.path().join("yunling.db").display());
        let store = Store::open(&url, OpenOptions::default()).await.unwrap();
        let plan = store.writer().write(Lane::Live, |tx| {
            Box::pin(async move {
                tx.execute_unprepared(STATISTICS).await?;
                let (key, account) = (talk::Column::ConversationId, talk::Column::Account);
                let found = these(key, vec!["CV"; 2_000], account, "a");
                let look = talk::Entity::find().filter(found).build(DbBackend::Sqlite);
                let explain = format!("EXPLAIN QUERY PLAN {}", look.sql);
                let values = look.values.unwrap();
                let look = Statement::from_sql_and_values(DbBackend::Sqlite, explain, values);
                Ok(tx.query_one_raw(look).await?.unwrap().try_get::<String>("", "detail")?)
            })
        });
        let plan = plan.await.unwrap();
        assert!(plan.contains("(conversation_id=?)"), "{plan}");
    }
}
