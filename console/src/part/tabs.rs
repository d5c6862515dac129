//! Several views of one thing, of which the address names one.

use leptos::prelude::*;

use crate::address;

const PARAMETER: &str = "tab";

/// Tabs: a key and a word each, and what `show` gives for the key. The first is there at first.
pub fn tabs(
    tabs: Vec<(&'static str, &'static str)>,
    show: impl Fn(&str) -> AnyView + Send + Sync + 'static,
) -> AnyView {
    let first = tabs.first().map_or("", |(key, _)| *key);
    let chosen = Memo::new(move |_| {
        let asked = address::asked(PARAMETER);
        if asked.is_empty() { first.to_owned() } else { asked }
    });
    let heads = tabs.into_iter().map(|(key, word)| {
        let is_chosen = move || (*chosen.read() == key).to_string();
        let choose = move |_| {
            if *chosen.read_untracked() != key && address::may_leave() {
                address::ask(&[(PARAMETER, if key == first { "" } else { key })]);
            }
        };
        view! { <button type="button" role="tab" aria-selected=is_chosen on:click=choose>{word}</button> }.into_any()
    });
    view! {
        <div class="tabs" role="tablist">{heads.collect_view()}</div>
        <div role="tabpanel">{move || show(&chosen.read())}</div>
    }
    .into_any()
}
