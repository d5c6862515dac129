//! Searches that the reader has kept, in this browser.

use leptos::prelude::*;
use serde::{Deserialize, Serialize};

use crate::address;
use crate::lang::t;
use crate::look::{keep, recall};
use crate::part::{Values, Work, dialog, form, icon, text};
use crate::session;

/// Under which name the reader's are kept: several people may use a browser, and one may act in several
/// accounts. Queries hold numbers, and applications that others do not have.
fn kept_as() -> String {
    let email = session::me().map(|me| me.email).unwrap_or_default();
    format!("yunling.searches {} {email}", session::account().unwrap_or_default())
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct Search {
    name: String,
    query: Vec<(String, String)>,
}

/// The kept searches, and the way to keep the one that the address holds.
pub fn view() -> AnyView {
    let place = kept_as();
    let kept = recall(&place).and_then(|kept| serde_json::from_str(&kept).ok()).unwrap_or_default();
    let (place, searches) = (StoredValue::new(place), RwSignal::new(kept));
    let change = move |change: &dyn Fn(&mut Vec<Search>)| {
        searches.update(change);
        let kept = serde_json::to_string(&*searches.read_untracked()).unwrap_or_default();
        keep(&place.read_value(), &kept);
    };
    let naming = RwSignal::new(false);
    let now =
        || address::query().into_iter().filter(|(name, _)| name != "page").collect::<Vec<_>>();
    let lines = move || {
        let all = searches.get().into_iter().map(|search| {
            let (here, name) = (search.query.clone(), search.name.clone());
            let is_here = move || (now() == here).then_some("true");
            let drop = move |_| change(&|all| all.retain(|one| one.name != name));
            view! {
                <li><a href=address::href(&address::with_query("/calls", &search.query)) aria-current=is_here>{icon("star")}{search.name}</a>
                <button type="button" class="quiet" aria-label=t("删除", "Delete") on:click=drop>{icon("cross")}</button></li>
            }
            .into_any()
        });
        all.collect_view()
    };
    let is_new = move || !now().is_empty() && searches.read().iter().all(|one| one.query != now());
    let add = move || {
        is_new().then(|| view! { <li><button type="button" class="quiet" on:click=move |_| naming.set(true)>{icon("plus")}{t("保存查询", "Save search")}</button></li> })
    };
    let ask = move || {
        let name = text("name", t("名称", "Name")).required().view(Some(Work::new()));
        form(Work::new(), name, t("保存", "Save"), move |values: Values| {
            let search = Search {
                name: values.text("name"),
                query: address::query_now()
                    .into_iter()
                    .filter(|(name, _)| name != "page")
                    .collect(),
            };
            change(&|all| {
                all.retain(|one| one.name != search.name);
                all.push(search.clone());
            });
            naming.set(false);
        })
    };
    view! { <ul class="searches">{lines}{add}</ul>{dialog(naming, t("保存查询", "Save search"), ask)} }.into_any()
}
