//! The standard list: a paginated table.

use leptos::prelude::*;

use super::{Column, Load, pager, table};

#[component]
pub fn Listing<P: Clone + Send + Sync + 'static, R: 'static>(
    data: Load<P>,
    /// Splits a page into its rows and the next cursor.
    rows: impl Fn(P) -> (Vec<R>, Option<String>) + Send + Sync + 'static,
    columns: impl Fn() -> Vec<Column<R>> + Send + Sync + 'static,
    /// The URL that a row links to.
    #[prop(optional)]
    open: Option<fn(&R) -> String>,
    /// Shown if there are no rows.
    children: ChildrenFn,
) -> impl IntoView {
    data.show(move |page| {
        let (rows, next) = rows(page);
        if rows.is_empty() && next.is_none() {
            return children();
        }
        view! { {table(&rows, &columns(), open)}{pager(next)} }.into_any()
    })
}
