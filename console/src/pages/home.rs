//! The first page of each role.

use leptos::prelude::*;

use super::overview::OverviewPage;
use crate::api::operations::{list_accounts, list_trunks};
use crate::api::types::Role;
use crate::components::{load, skeleton};
use crate::{router, session};

#[component]
pub fn HomePage() -> impl IntoView {
    match session::me().map(|me| me.role) {
        Some(Role::Agent) => redirect("/desk"),
        Some(Role::Supervisor) => redirect("/today"),
        Some(Role::Operator) if session::account().is_none() => OperatorHome().into_any(),
        _ => OverviewPage().into_any(),
    }
}

/// Opens the setup checklist until there is a trunk and an account, then the platform's health.
#[component]
fn OperatorHome() -> impl IntoView {
    let (trunks, accounts) = (load(list_trunks), load(|| list_accounts().param("limit", "1")));
    move || {
        if !trunks.is_loaded() || !accounts.is_loaded() {
            return skeleton();
        }
        let is_new = trunks.get().is_some_and(|list| list.trunks.is_empty())
            || accounts.get().is_some_and(|list| list.resources.is_empty());
        redirect(if is_new { "/setup" } else { "/health" })
    }
}

fn redirect(to: &'static str) -> AnyView {
    Effect::new(move |_| router::replace(to));
    skeleton()
}
