//! A page's keys as a single parameter. With one parameter per key, each page would be a new
//! statement to parse and plan.

use sea_orm::sea_query::Expr;
use sea_orm::{DbBackend, Value};

use crate::db::backend;

/// Returns the SQL that follows a column to match any of `keys`, and the value of its one `?`.
pub(crate) fn is_among<'a>(
    backend: DbBackend,
    keys: impl Iterator<Item = &'a str>,
) -> (&'static str, Value) {
    let sql = match backend {
        DbBackend::Postgres => "= ANY (ARRAY(SELECT json_array_elements_text(CAST(? AS json))))",
        _ => "IN (SELECT value FROM json_each(?))",
    };
    let keys: Vec<&str> = keys.collect();
    (sql, serde_json::to_string(&keys).expect("strings serialise to JSON").into())
}

/// [`is_among`] as a condition for the ORM.
pub(crate) fn condition<'a>(
    backend: DbBackend,
    column: &str,
    keys: impl Iterator<Item = &'a str>,
) -> Expr {
    let (is_among, keys) = is_among(backend, keys);
    let sql = backend::statement(backend, &format!("{column} {is_among}"), Vec::new()).sql;
    Expr::cust_with_values(sql, [keys])
}
