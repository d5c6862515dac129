//! What pages are made of. Each part is a function that gives a view; docs/development/console.md shows them at
//! work.

mod badge;
mod bars;
mod code;
mod copy;
mod dialog;
mod field;
mod icon;
mod listen;
mod listing;
mod load;
mod menu;
mod pager;
mod qr;
mod speak;
mod split;
mod table;
mod tabs;
mod toast;
mod unsaved;
mod work;

pub use badge::{Tone, badge};
pub use bars::{Bar, bars};
pub use code::{code, json};
pub use copy::{copy, id};
pub use dialog::{confirm, dialog};
pub use field::{Field, area, check, choice, file, moment, number, secret, text};
pub use icon::icon;
pub use listen::{listen, listen_then};
pub use listing::listing;
pub use load::{Load, load, trouble, waiting};
pub use menu::menu;
pub use pager::{cursor, filters, pager};
pub use qr::qr;
pub use speak::Speech;
pub use split::{Slice, split};
pub use table::{Column, column, column_with, facts, table};
pub use tabs::tabs;
pub use toast::{shown, toast, warn_of};
pub use unsaved::unsaved;
pub use work::{Values, Work, button, download, form, object_url, save};

use leptos::prelude::*;

use crate::lang::t;

/// The head of a page: what it is, in the window's title too, and what can be done here.
pub fn head(title: &str, about: &'static str, actions: AnyView) -> AnyView {
    document().set_title(&format!("{title} · {}", t("云铃", "Yunling")));
    let title = title.to_owned();
    view! {
        <header class="head">
            <div><h1 tabindex="-1">{title}</h1><p>{about}</p></div>
            <div class="actions">{actions}</div>
        </header>
    }
    .into_any()
}

/// Nothing where nothing is meant.
pub fn nothing() -> AnyView {
    ().into_any()
}

/// What stands where a list would, as long as there is nothing to list: why, and what to do next.
pub fn empty(title: &'static str, next: &'static str, action: AnyView) -> AnyView {
    view! { <div class="empty"><h2>{title}</h2><p>{next}</p>{action}</div> }.into_any()
}

/// A part of a page with a title.
pub fn section(title: &'static str, content: AnyView) -> AnyView {
    view! { <section class="part"><h2>{title}</h2>{content}</section> }.into_any()
}

/// A link that looks like a button; `icon` may be `""`.
pub fn link(to: &str, sign: &'static str, text: &'static str) -> AnyView {
    view! { <a class="button" href=crate::address::href(to)>{icon(sign)}{text}</a> }.into_any()
}

/// A key figure in a `figures` row. With `to`, it links to the details.
pub fn figure(
    to: Option<&'static str>,
    name: &'static str,
    value: String,
    note: AnyView,
) -> AnyView {
    let to = to.map(crate::address::href);
    view! { <a class="panel" href=to><h2>{name}</h2><strong class="num">{value}</strong><p class="num">{note}</p></a> }.into_any()
}
