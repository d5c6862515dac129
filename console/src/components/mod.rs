//! Shared UI components. Each is a function that returns a view; docs/development/console.md has
//! examples.

mod badge;
mod bar_chart;
mod breakdown;
mod code;
mod copy;
mod dialog;
mod field;
mod icon;
mod listen;
mod listing;
mod load;
mod menu;
mod mutation;
mod pager;
mod qr;
mod speak;
mod table;
mod tabs;
mod toast;
mod unsaved;

pub use badge::{Tone, badge};
pub use bar_chart::{Bar, bar_chart};
pub use breakdown::{Slice, breakdown_bar};
pub use code::{code, json};
pub use copy::{copy, id_chip};
pub use dialog::{confirm, dialog};
pub use field::{Field, checkbox, choice, datetime, file, number, secret, text, textarea};
pub use icon::icon;
use leptos::prelude::*;
pub use listen::{listen, listen_then};
pub use listing::listing;
pub use load::{Load, error_view, load, skeleton};
pub use menu::menu;
pub use mutation::{
    FormValues, Mutation, button, download, form, object_url, revoke_object_url, save_file,
};
pub use pager::{cursor, filters, pager};
pub use qr::qr;
pub use speak::Speech;
pub use table::{Column, column, column_with, description_list, table};
pub use tabs::tabs;
pub use toast::{toast, toast_list, toast_warnings};
pub use unsaved::unsaved;

use crate::lang::t;

/// A page's title, subtitle and actions. Also sets the window title.
pub fn page_header(title: &str, subtitle: &'static str, actions: AnyView) -> AnyView {
    document().set_title(&format!("{title} · {}", t("云铃", "Yunling")));
    let title = title.to_owned();
    view! {
        <header class="head">
            <div><h1 tabindex="-1">{title}</h1><p>{subtitle}</p></div>
            <div class="actions">{actions}</div>
        </header>
    }
    .into_any()
}

/// An empty view.
pub fn nothing() -> AnyView {
    ().into_any()
}

/// The placeholder for an empty list, with a suggested next step.
pub fn empty_state(title: &'static str, advice: &'static str, action: AnyView) -> AnyView {
    view! { <div class="empty"><h2>{title}</h2><p>{advice}</p>{action}</div> }.into_any()
}

/// A titled section of a page.
pub fn section(title: &'static str, content: AnyView) -> AnyView {
    view! { <section class="part"><h2>{title}</h2>{content}</section> }.into_any()
}

/// A link styled as a button. `icon_name` may be `""`.
pub fn link(to: &str, icon_name: &'static str, text: &'static str) -> AnyView {
    view! { <a class="button" href=crate::router::href(to)>{icon(icon_name)}{text}</a> }.into_any()
}

/// A key metric, for a row with the CSS class `figures`. With `to`, it links to the details.
pub fn stat_card(
    to: Option<&'static str>,
    name: &'static str,
    value: String,
    note: AnyView,
) -> AnyView {
    let to = to.map(crate::router::href);
    view! { <a class="panel" href=to><h2>{name}</h2><strong class="num">{value}</strong><p class="num">{note}</p></a> }.into_any()
}
