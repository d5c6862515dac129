//! Tables and description lists. On a phone, each table row becomes a small list.

use leptos::prelude::*;

/// A column's title and cell renderer.
pub struct Column<R: 'static> {
    pub title: &'static str,
    /// `num` for numbers, `mono` for identifiers, otherwise `""`.
    pub class: &'static str,
    pub cell: Box<dyn Fn(&R) -> AnyView>,
}

pub fn column<R>(title: &'static str, class: &'static str, cell: fn(&R) -> AnyView) -> Column<R> {
    Column { title, class, cell: Box::new(cell) }
}

/// A column whose cell renderer captures state, for example to reload the list.
pub fn column_with<R>(
    title: &'static str,
    class: &'static str,
    cell: impl Fn(&R) -> AnyView + 'static,
) -> Column<R> {
    Column { title, class, cell: Box::new(cell) }
}

/// Renders a table. With `open`, each row links to the URL that it returns.
pub fn table<R>(rows: &[R], columns: &[Column<R>], open: Option<fn(&R) -> String>) -> AnyView {
    let headers = columns
        .iter()
        .map(|column| view! { <th class=column.class scope="col">{column.title}</th> }.into_any());
    let rows = rows.iter().map(|row| {
        let address = open.map(|open| crate::router::href(&open(row)));
        let cells = columns.iter().enumerate().map(|(at, column)| {
            let cell = (column.cell)(row);
            // CSS stretches the first cell's link across the row.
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
            <thead><tr>{headers.collect_view()}</tr></thead>
            <tbody>{rows.collect_view()}</tbody>
        </table></div>
    }
    .into_any()
}

/// Renders a description list of labelled values.
pub fn description_list(items: Vec<(&'static str, AnyView)>) -> AnyView {
    let items = items
        .into_iter()
        .map(|(name, value)| view! { <div><dt>{name}</dt><dd>{value}</dd></div> }.into_any());
    view! { <dl class="facts">{items.collect_view()}</dl> }.into_any()
}
