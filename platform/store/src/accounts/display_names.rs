//! The current display names of the objects and actors that the logs refer to.

use std::collections::{BTreeSet, HashMap};

use sea_orm::sea_query::{Expr, Query, SelectStatement, SimpleExpr, UnionType};
use sea_orm::{ConnectionTrait, DbBackend, ExprTrait};
use yunling_domain::AccountId;

use super::credentials::CredentialKind;
use crate::StoreError;
use crate::db::compare;

/// [`actor_object`] in SQL.
pub(super) const ACTOR_OBJECT: &str = "replace(replace(who, 'credential ', 'api_key '), ' ', '/')";

/// Returns an actor as an object: `user a@b.cn` becomes `user/a@b.cn`.
pub(super) fn actor_object(actor: &str) -> String {
    actor.replace("credential ", "api_key ").replace(' ', "/")
}

/// Selects `account` and `object` from the named objects, which also have a `name`.
fn named_objects(account: Option<&AccountId>) -> SelectStatement {
    let source = |table: &'static str, [owner, object, name]: [&'static str; 3]| {
        Query::select()
            .expr_as(Expr::col(owner), "account")
            .expr_as(Expr::cust(object), "object")
            .expr_as(Expr::cust(name), "name")
            .from(table)
            .and_where_option(account.map(|account| Expr::col(owner).eq(account.as_str())))
            .to_owned()
    };
    let title = "coalesce(nullif(doc ->> 'title', ''), doc ->> 'name')";
    let mut all = source("resource", ["account_sid", "kind || '/' || \"key\"", title]);
    let mut keys = source("credential", ["account_sid", "'api_key/' || id", "label"]);
    keys.and_where(Expr::col("kind").eq(CredentialKind::ApiKey.as_str()));
    all.union(UnionType::All, keys);
    all.union(UnionType::All, source("campaign", ["account", "'campaign/' || request_id", "name"]));
    Query::select()
        .columns(["account", "object"])
        .from_subquery(all, "named")
        .and_where(Expr::col("name").ne(""))
        .to_owned()
}

/// Matches audit rows where the SQL expression `object` has a name that contains `text`.
pub(super) fn name_contains(
    backend: DbBackend,
    account: Option<&AccountId>,
    object: &'static str,
    text: &str,
) -> SimpleExpr {
    let mut named = named_objects(account);
    named.and_where(compare::expression_contains(backend, "name", text));
    Expr::tuple([Expr::col("account"), Expr::cust(object)]).in_subquery(named)
}

/// Returns names by account and object. Without `account`, it searches all accounts.
pub(super) async fn find(
    connection: &impl ConnectionTrait,
    account: Option<&AccountId>,
    objects: BTreeSet<String>,
) -> Result<HashMap<(String, String), String>, StoreError> {
    let mut select = named_objects(account);
    select.column("name").and_where(Expr::col("object").is_in(objects));
    let mut names = HashMap::new();
    for row in connection.query_all(&select).await? {
        let key = (row.try_get("", "account")?, row.try_get("", "object")?);
        names.insert(key, row.try_get("", "name")?);
    }
    Ok(names)
}

/// Returns the labels of API keys by ID, including revoked keys.
pub async fn of_api_keys(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    ids: &[&str],
) -> Result<HashMap<String, String>, StoreError> {
    let objects = ids.iter().map(|id| format!("api_key/{id}")).collect();
    let names = find(connection, Some(account), objects).await?.into_iter();
    Ok(names.map(|((_, object), name)| (object.replace("api_key/", ""), name)).collect())
}
