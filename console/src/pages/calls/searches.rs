//! The user's saved searches, stored in the browser.

use leptos::prelude::*;
use serde::{Deserialize, Serialize};

use crate::components::{Dialog, Form, FormValues, Mutation, icon, text};
use crate::lang::t;
use crate::theme::{load_pref, save_pref};
use crate::{router, session};

/// The key is per user and account: people may share a browser or switch accounts, and queries
/// contain phone numbers and account-specific applications.
fn storage_key() -> String {
    let email = session::me().map(|me| me.email).unwrap_or_default();
    format!("yunling.searches {} {email}", session::account().unwrap_or_default())
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct Search {
    name: String,
    query: Vec<(String, String)>,
}

/// The saved searches, and a button that saves the current one.
#[component]
pub fn SavedSearches() -> impl IntoView {
    let key = storage_key();
    let stored =
        load_pref(&key).and_then(|stored| serde_json::from_str(&stored).ok()).unwrap_or_default();
    let (key, searches) = (StoredValue::new(key), RwSignal::new(stored));
    let change = move |change: &dyn Fn(&mut Vec<Search>)| {
        searches.update(change);
        let stored = serde_json::to_string(&*searches.read_untracked()).unwrap_or_default();
        save_pref(&key.read_value(), &stored);
    };
    let is_naming = RwSignal::new(false);
    let current_query =
        || router::query().into_iter().filter(|(name, _)| name != "page").collect::<Vec<_>>();
    let lines = move || {
        let all = searches.get().into_iter().map(|search| {
            let (saved_query, name) = (search.query.clone(), search.name.clone());
            let aria_current = move || (current_query() == saved_query).then_some("true");
            let delete = move |_| change(&|all| all.retain(|saved| saved.name != name));
            view! {
                <li><a href=router::href(&router::with_query("/calls", &search.query)) aria-current=aria_current>{icon("star")}{search.name}</a>
                <button type="button" class="ghost" aria-label=t("删除", "Delete") on:click=delete>{icon("cross")}</button></li>
            }
            .into_any()
        });
        all.collect_view()
    };
    let is_new = move || {
        !current_query().is_empty()
            && searches.read().iter().all(|saved| saved.query != current_query())
    };
    let add = move || {
        is_new().then(|| view! { <li><button type="button" class="ghost" on:click=move |_| is_naming.set(true)>{icon("plus")}{t("保存查询", "Save search")}</button></li> })
    };
    let name_form = move || {
        let name = text("name", t("名称", "Name")).required().view(Some(Mutation::new()));
        let on_submit = move |values: FormValues| {
            let search = Search {
                name: values.text("name"),
                query: router::query_untracked()
                    .into_iter()
                    .filter(|(name, _)| name != "page")
                    .collect(),
            };
            change(&|all| {
                all.retain(|saved| saved.name != search.name);
                all.push(search.clone());
            });
            is_naming.set(false);
        };
        view! { <Form mutation=Mutation::new() submit=t("保存", "Save") on_submit>{name}</Form> }
    };
    view! { <ul class="searches">{lines}{add}</ul><Dialog open=is_naming title=t("保存查询", "Save search")>{name_form()}</Dialog> }
}
