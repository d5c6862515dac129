//! Tabs whose selection is stored in the URL.

use leptos::prelude::*;

use crate::router;

const PARAMETER: &str = "tab";

/// Renders a tab for each key and label, and `show` for the selected key. The first tab is the
/// default.
#[component]
pub fn Tabs(
    tabs: Vec<(&'static str, &'static str)>,
    /// The tabs edit one draft, so switching loses nothing and asks nothing.
    #[prop(optional)]
    shared_draft: bool,
    show: impl Fn(&str) -> AnyView + Send + Sync + 'static,
) -> impl IntoView {
    tab_list(tabs, shared_draft, Box::new(show))
}

fn tab_list(
    tabs: Vec<(&'static str, &'static str)>,
    shared_draft: bool,
    show: Box<dyn Fn(&str) -> AnyView + Send + Sync>,
) -> AnyView {
    let first = tabs.first().map_or("", |(key, _)| *key);
    let keys: Vec<_> = tabs.iter().map(|(key, _)| *key).collect();
    let selected_key = Memo::new(move |_| {
        let requested = router::query_param(PARAMETER);
        if keys.contains(&requested.as_str()) { requested } else { first.to_owned() }
    });
    let buttons = tabs.into_iter().map(|(key, label)| {
        let is_chosen = move || (*selected_key.read() == key).to_string();
        let choose = move |_| {
            if *selected_key.read_untracked() != key && (shared_draft || router::confirm_leave()) {
                let tab = if key == first { "" } else { key };
                router::set_query(&[(PARAMETER, tab), (super::pager::PAGE_PARAM, "")]);
            }
        };
        view! { <button type="button" role="tab" aria-selected=is_chosen on:click=choose>{label}</button> }.into_any()
    });
    view! {
        <div class="tabs" role="tablist">{buttons.collect_view()}</div>
        <div role="tabpanel">{move || show(&selected_key.read())}</div>
    }
    .into_any()
}
