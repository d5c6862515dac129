//! The standard list: a paginated table.

use leptos::prelude::*;

use super::{Column, Load, pager, table};

/// Renders the list. `rows` splits a page into its rows and the next cursor; `empty_view` is shown
/// if there are no rows.
pub fn listing<P, R: 'static>(
    load: Load<P>,
    rows: impl Fn(P) -> (Vec<R>, Option<String>) + Send + Sync + 'static,
    columns: impl Fn() -> Vec<Column<R>> + Send + Sync + 'static,
    open: Option<fn(&R) -> String>,
    empty_view: impl Fn() -> AnyView + Send + Sync + 'static,
) -> AnyView
where
    P: Clone + Send + Sync + 'static,
{
    load.show(move |page| {
        let (rows, next) = rows(page);
        if rows.is_empty() && next.is_none() {
            return empty_view();
        }
        view! { {table(&rows, &columns(), open)}{pager(next)} }.into_any()
    })
}
