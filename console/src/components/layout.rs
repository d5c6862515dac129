//! The building blocks of a page's layout.

use leptos::prelude::*;

use super::render;
use crate::lang::t;
use crate::router;

/// A page's title, with its actions as children. Also sets the window title.
#[component]
pub fn PageHeader(
    #[prop(into)] title: String,
    #[prop(optional)] subtitle: &'static str,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    document().set_title(&format!("{title} · {}", t("云铃", "Yunling")));
    view! {
        <header class="head">
            <div><h1 tabindex="-1">{title}</h1><p>{subtitle}</p></div>
            <div class="actions">{render(children)}</div>
        </header>
    }
}

#[component]
pub fn Section(#[prop(into)] title: String, children: Children) -> impl IntoView {
    view! { <section class="part"><h2>{title}</h2>{children()}</section> }
}

/// The placeholder for an empty list. Its children are the suggested next step.
#[component]
pub fn EmptyState(
    title: &'static str,
    #[prop(optional)] advice: &'static str,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    view! { <div class="empty"><h2>{title}</h2><p>{advice}</p>{render(children)}</div> }
}

/// A link styled as a button.
#[component]
pub fn ButtonLink(
    #[prop(into)] to: String,
    label: &'static str,
    #[prop(optional)] icon: &'static str,
    #[prop(optional)] primary: bool,
) -> impl IntoView {
    let class = if primary { "button main" } else { "button" };
    view! { <a class=class href=router::href(&to)>{super::icon(icon)}{label}</a> }
}

/// A key metric, for a row with the CSS class `figures`. Its children are a note below the value.
#[component]
pub fn StatCard(
    name: &'static str,
    #[prop(into)] value: String,
    /// The page with the details.
    #[prop(optional, into)]
    to: Option<String>,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    view! {
        <a class="panel" href=to.as_deref().map(router::href)>
            <h2>{name}</h2><strong class="num">{value}</strong><p class="num">{render(children)}</p>
        </a>
    }
}
