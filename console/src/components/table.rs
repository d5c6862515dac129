//! Tables and description lists. On a phone, each table row becomes a small list.

use std::borrow::Cow;

use leptos::prelude::*;

use crate::lang::t;

/// A column's title and cell renderer.
pub struct Column<R: 'static> {
    pub title: Cow<'static, str>,
    /// `num` for numbers, `mono` for identifiers, otherwise `""`.
    pub class: &'static str,
    pub cell: Box<dyn Fn(&R) -> AnyView>,
}

pub fn column<R>(title: &'static str, class: &'static str, cell: fn(&R) -> AnyView) -> Column<R> {
    Column { title: title.into(), class, cell: Box::new(cell) }
}

/// A column whose cell renderer captures state, for example to reload the list.
pub fn column_with<R>(
    title: &'static str,
    class: &'static str,
    cell: impl Fn(&R) -> AnyView + 'static,
) -> Column<R> {
    Column { title: title.into(), class, cell: Box::new(cell) }
}

/// Renders a table. With `open`, each row links to the URL that it returns.
pub fn table<R>(rows: &[R], columns: &[Column<R>], open: Option<fn(&R) -> String>) -> AnyView {
    let headers: Vec<_> = columns.iter().map(|column| (&*column.title, column.class)).collect();
    let mut body = Vec::new();
    for row in rows {
        let mut cells = columns.iter().map(|column| (column.cell)(row));
        body.push(table_row(&headers, &mut cells, open.map(|open| open(row))));
    }
    table_frame(&headers, body)
}

/// A column's title and class.
type Header<'a> = (&'a str, &'static str);

fn table_row(
    headers: &[Header],
    cells: &mut dyn Iterator<Item = AnyView>,
    mut url: Option<String>,
) -> AnyView {
    let cells = headers.iter().zip(cells).map(|(&(title, class), cell)| {
        // CSS stretches the first cell's link across the row.
        let cell = match url.take() {
            Some(url) => {
                view! { <a class="row" href=crate::router::href(&url)>{cell}</a> }.into_any()
            }
            None => cell,
        };
        view! { <td class=class data-title=title.to_owned()>{cell}</td> }.into_any()
    });
    view! { <tr>{cells.collect_view()}</tr> }.into_any()
}

fn table_frame(headers: &[Header], rows: Vec<AnyView>) -> AnyView {
    let headers = headers.iter().map(|&(title, class)| {
        let fallback =
            title.is_empty().then(|| view! { <span class="sr-only">{t("操作", "Actions")}</span> });
        view! { <th class=class scope="col">{title.to_owned()}{fallback}</th> }.into_any()
    });
    // Focusable, so that a wide table can be scrolled with the keyboard.
    view! {
        <div class="table" tabindex="0"><table>
            <thead><tr>{headers.collect_view()}</tr></thead>
            <tbody>{rows}</tbody>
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
