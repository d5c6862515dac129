//! Pagination and filters. Both are stored in the URL's query, so that links and the back button
//! restore a list.

use leptos::prelude::*;

use super::{Field, FormValues, icon};
use crate::lang::t;
use crate::{router, theme};

/// The query parameter that holds the cursor of each page visited so far.
pub(super) const PAGE_PARAM: &str = "page";
const SEPARATOR: char = '~';
const PAGE_ROWS: usize = 50;

/// The cursor of the current page, tracked; `""` for the first.
pub fn cursor() -> String {
    router::query_param(PAGE_PARAM).rsplit(SEPARATOR).next().unwrap_or_default().to_owned()
}

/// The current page and the next cursor of a list that the API returns whole. Tracked.
pub fn page_of<R>(rows: impl Iterator<Item = R>) -> (Vec<R>, Option<String>) {
    let mut rows: Vec<R> = rows.collect();
    // Deleting the last row of a page must not leave the user on an empty one.
    let last_page = rows.len().saturating_sub(1) / PAGE_ROWS * PAGE_ROWS;
    let start = cursor().parse().unwrap_or(0).min(last_page);
    let next = (start < last_page).then(|| (start + PAGE_ROWS).to_string());
    (rows.drain(start..).take(PAGE_ROWS).collect(), next)
}

/// The previous and next buttons.
pub fn pager(next: Option<String>) -> AnyView {
    // Untracked: otherwise the old rows would be re-rendered with the next page's number, and a
    // quick second click would skip a page.
    let cursors = untrack(|| router::query_param(PAGE_PARAM));
    let page_number = if cursors.is_empty() { 1 } else { cursors.split(SEPARATOR).count() + 1 };
    if page_number == 1 && next.is_none() {
        return ().into_any();
    }
    let previous =
        cursors.rsplit_once(SEPARATOR).map_or(String::new(), |(previous, _)| previous.to_owned());
    let next_cursors = next.as_ref().map(|next| {
        if cursors.is_empty() { next.clone() } else { format!("{cursors}{SEPARATOR}{next}") }
    });
    let at_end = next_cursors.is_none();
    view! {
        <nav class="pager" aria-label=t("翻页", "Pages")>
            <button type="button" disabled=page_number == 1 on:click=move |_| router::set_query(&[(PAGE_PARAM, &previous)])>
                {icon("left")}{t("上一页", "Previous")}
            </button>
            <span class="num" aria-live="polite">{t("第 ", "Page ")}{page_number}{t(" 页", "")}</span>
            <button type="button" disabled=at_end on:click=move |_| router::set_query(&[(PAGE_PARAM, next_cursors.as_deref().unwrap_or_default())])>
                {t("下一页", "Next")}{icon("right")}
            </button>
        </nav>
    }
    .into_any()
}

/// A row of filters, each bound to the query parameter of the same name.
#[component]
pub fn Filters(
    fields: Vec<Field>,
    /// Filters that are shown on demand, or when one of them is set.
    #[prop(optional)]
    more: Vec<Field>,
    /// Distinguishes several filter rows of one page for screen readers.
    #[prop(default = t("筛选", "Filters"))]
    label: &'static str,
) -> impl IntoView {
    let names =
        StoredValue::new(fields.iter().chain(&more).map(|field| field.name).collect::<Vec<_>>());
    let change = move |value_of: &dyn Fn(&str) -> String| {
        let names = names.get_value();
        let values: Vec<String> = names.iter().map(|name| value_of(name)).collect();
        let mut changes = vec![(PAGE_PARAM, "")];
        changes.extend(names.iter().copied().zip(values.iter().map(String::as_str)));
        router::set_query(&changes);
    };
    let apply = move |event: &web_sys::Event| {
        let values = FormValues::from_event(event);
        change(&|name| values.text(name));
    };
    let any_set =
        move || names.get_value().into_iter().any(|name| !router::query_param(name).is_empty());
    let clear = move || {
        any_set().then(|| {
            view! {
                <button type="button" class="ghost" on:click=move |_| change(&|_| String::new())>
                    {icon("cross")}{t("清除", "Clear")}
                </button>
            }
        })
    };
    let form = view! {
        <form class="filters" role="search" aria-label=label
            on:change=move |event| apply(&event)
            on:submit=move |event| {
                event.prevent_default();
                apply(&event);
            }
        >
            {bound_fields(fields)}
            {(!more.is_empty()).then(|| view! { <MoreFilters fields=more/> })}
            {clear}
            <button type="submit" class="sr-only" tabindex="-1">{t("筛选", "Filter")}</button>
        </form>
    };
    if !theme::is_narrow() {
        return form.into_any();
    }
    let is_open = any_set();
    view! { <details class="filter-panel" open=is_open><summary class="button">{icon("search")}{t("筛选", "Filter")}</summary>{form}</details> }
        .into_any()
}

#[component]
fn MoreFilters(fields: Vec<Field>) -> impl IntoView {
    let names: Vec<_> = fields.iter().map(|field| field.name).collect();
    let set_count = Memo::new(move |_| {
        names.iter().filter(|name| !router::query_param(name).is_empty()).count()
    });
    let is_open = RwSignal::new(false);
    Effect::new(move |_| {
        if set_count.get() > 0 {
            is_open.set(true);
        }
    });
    let count = move || (set_count.get() > 0).then(|| format!(" ({})", set_count.get()));
    view! {
        <button type="button" class="ghost" aria-expanded=move || is_open.get().to_string()
            on:click=move |_| is_open.update(|open| *open = !*open)>
            {t("更多筛选", "More filters")}{count}{icon("down")}
        </button>
        <div class="more-filters" hidden=move || !is_open.get()>{bound_fields(fields)}</div>
    }
}

fn bound_fields(fields: Vec<Field>) -> Vec<AnyView> {
    fields.into_iter().map(|field| field.bound_to_query().view(None)).collect()
}
