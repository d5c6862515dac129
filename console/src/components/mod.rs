//! Shared components, and functions that format one value, such as a table cell.
//! docs/development/console.md has examples.
//!
//! A component that takes a closure boxes it and calls a plain function, so that its view is
//! compiled once.

mod badge;
mod bar_chart;
mod breakdown;
mod code;
mod copy;
mod dialog;
mod field;
mod icon;
mod layout;
mod listen;
mod listing;
mod load;
mod menu;
mod money;
mod mutation;
mod pager;
mod qr;
mod speak;
mod table;
mod tabs;
mod toast;
mod unsaved;

pub use badge::{Callout, Tone, badge};
pub use bar_chart::{Bar, bar_chart, bar_chart_in_columns};
pub use breakdown::{Slice, breakdown_bar};
pub use code::{code, json};
pub use copy::{copy, id_chip};
pub use dialog::{Confirm, Dialog};
pub use field::{
    Field, checkbox, choice, choice_from, choice_of, date, datetime, file, number, secret, text,
    textarea,
};
pub use icon::icon;
pub use layout::{ButtonLink, EmptyState, PageHeader, Section, StatCard};
use leptos::prelude::*;
pub use listen::{listen, listen_then};
pub use listing::Listing;
pub use load::{Load, error_view, load, skeleton};
pub use menu::Menu;
pub use money::{money, money_opt};
pub use mutation::{
    ActionButton, Download, Form, FormValues, Mutation, object_url, revoke_object_url, save_file,
};
pub use pager::{Filters, cursor, page_of, pager};
pub use qr::qr;
pub use speak::{Speech, spoken_words, words_view};
pub use table::{Column, column, column_with, description_list, table};
pub use tabs::Tabs;
pub use toast::{toast, toast_list, toast_warnings};
pub use unsaved::Unsaved;

/// An empty view.
pub fn nothing() -> AnyView {
    ().into_any()
}

fn render(children: Option<Children>) -> AnyView {
    children.map_or_else(nothing, |children| children())
}
