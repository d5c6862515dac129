//! Tables of rows, and lists of facts. On a telephone each row becomes a small list of its own.

use leptos::prelude::*;

/// One column: its title and what of a row stands in it.
pub struct Column<R: 'static> {
    pub title: &'static str,
    /// `num` for figures, `mono` for identifiers, `""` else.
    pub class: &'static str,
    pub cell: Box<dyn Fn(&R) -> AnyView>,
}

/// A column.
pub fn column<R>(title: &'static str, class: &'static str, cell: fn(&R) -> AnyView) -> Column<R> {
    Column { title, class, cell: Box::new(cell) }
}

/// A column whose cells need more than their row: to load the list again, say.
pub fn column_with<R>(
    title: &'static str,
    class: &'static str,
    cell: impl Fn(&R) -> AnyView + 'static,
) -> Column<R> {
    Column { title, class, cell: Box::new(cell) }
}

/// A table. With `open`, a row leads to the address that it gives.
pub fn table<R>(rows: &[R], columns: &[Column<R>], open: Option<fn(&R) -> String>) -> AnyView {
    let heads = columns
        .iter()
        .map(|column| view! { <th class=column.class scope="col">{column.title}</th> }.into_any());
    let rows = rows.iter().map(|row| {
        let address = open.map(|open| crate::address::href(&open(row)));
        let cells = columns.iter().enumerate().map(|(at, column)| {
            let cell = (column.cell)(row);
            // The first cell's link spans the row, by its style.
            let cell = match address.clone().filter(|_| at == 0) {
                Some(address) => view! { <a class="row" href=address>{cell}</a> }.into_any(),
                None => cell,
            };
            view! { <td class=column.class data-title=column.title>{cell}</td> }.into_any()
        });
        view! { <tr>{cells.collect_view()}</tr> }.into_any()
    });
    view! {
        <div class="table"><table>
            <thead><tr>{heads.collect_view()}</tr></thead>
            <tbody>{rows.collect_view()}</tbody>
        </table></div>
    }
    .into_any()
}

/// Facts of one thing, each with its name.
pub fn facts(facts: Vec<(&'static str, AnyView)>) -> AnyView {
    let facts = facts
        .into_iter()
        .map(|(name, fact)| view! { <div><dt>{name}</dt><dd>{fact}</dd></div> }.into_any());
    view! { <dl class="facts">{facts.collect_view()}</dl> }.into_any()
}
