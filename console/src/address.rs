//! Where the reader is. The address bar holds all that a page shows by: its path, and its filters and
//! place in the query, so that an address can be kept, shared and gone back to.

use std::sync::OnceLock;

use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::HtmlAnchorElement;

static ADDRESS: OnceLock<Address> = OnceLock::new();

#[derive(Debug, Clone, Copy)]
struct Address {
    path: RwSignal<String>,
    query: RwSignal<Query>,
}

/// A query, in the order in which it is written.
pub type Query = Vec<(String, String)>;

/// The path that the server is published under, such as `/voice`, or empty. `start.js` finds it.
fn prefix() -> String {
    let html = document().document_element();
    html.and_then(|html| html.get_attribute("data-prefix")).unwrap_or_default()
}

/// What the browser needs for one of the server's paths. Every `href`, `src` and request uses this.
pub fn href(path: &str) -> String {
    prefix() + path
}

/// The server's URL, without a trailing slash.
pub fn base_url() -> String {
    window().location().origin().unwrap_or_default() + &prefix()
}

/// The inverse of [`href`].
fn unprefixed(path: &str) -> String {
    match path.strip_prefix(prefix().as_str()) {
        Some("") => "/".to_owned(),
        Some(rest) if rest.starts_with('/') => rest.to_owned(),
        _ => path.to_owned(),
    }
}

fn current_path() -> String {
    unprefixed(&window().location().pathname().unwrap_or_default())
}

/// Watches the address bar and the links of the page. Called once.
pub fn begin() {
    let address = Address { path: RwSignal::default(), query: RwSignal::default() };
    let _ = ADDRESS.set(address);
    read();
    window_event_listener(ev::popstate, move |_| {
        if may_leave() {
            return read();
        }
        // The browser has already moved: go back to the form's address.
        go(&with_query(&address.path.get_untracked(), &query_now()));
    });
    window_event_listener(ev::beforeunload, |leaving| {
        if has_unsaved() {
            leaving.prevent_default();
        }
    });
    window_event_listener(ev::click, |click| {
        let plain = click.button() == 0
            && !(click.ctrl_key() || click.meta_key() || click.shift_key() || click.alt_key());
        let link = click
            .target()
            .and_then(|target| target.dyn_into::<web_sys::Element>().ok())
            .and_then(|element| element.closest("a[href]").ok().flatten())
            .and_then(|link| link.dyn_into::<HtmlAnchorElement>().ok());
        if let Some(link) = link.filter(|link| plain && !click.default_prevented() && is_ours(link))
        {
            click.prevent_default();
            if may_leave() {
                go(&format!("{}{}", unprefixed(&link.pathname()), link.search()));
            }
        }
    });
}

fn has_unsaved() -> bool {
    document().query_selector(".unsaved").is_ok_and(|form| form.is_some())
}

/// Asks first if a form on the page has unsaved changes.
pub fn may_leave() -> bool {
    let question =
        crate::lang::t("有未保存的更改，确定离开吗？", "You have unsaved changes. Leave anyway?");
    !has_unsaved() || window().confirm_with_message(question).unwrap_or(true)
}

/// Whether a link leads to a page of the console, and not to a file, the documents or elsewhere.
fn is_ours(link: &HtmlAnchorElement) -> bool {
    let path = unprefixed(&link.pathname());
    link.origin() == window().location().origin().unwrap_or_default()
        && link.target().is_empty()
        && !link.has_attribute("download")
        && ![
            "/docs",
            "/dev/",
            "/api/",
            "/openapi.json",
            "/healthz",
            "/metrics",
            "/record/",
            "/export/",
        ]
        .iter()
        .any(|other| path.starts_with(other))
}

fn read() {
    let Some(address) = ADDRESS.get() else { return };
    let location = window().location();
    let path = current_path();
    let query = parse(&location.search().unwrap_or_default());
    if address.query.read_untracked() != query {
        address.query.set(query);
    }
    if address.path.read_untracked() != path {
        address.path.set(path);
        window().scroll_to_with_x_and_y(0.0, 0.0);
    }
}

/// The path, tracked.
pub fn path() -> String {
    ADDRESS.get().map(|address| address.path.get()).unwrap_or_default()
}

/// The whole query, tracked.
pub fn query() -> Query {
    ADDRESS.get().map(|address| address.query.get()).unwrap_or_default()
}

/// The whole query as it is now, untracked.
pub fn query_now() -> Query {
    ADDRESS.get().map(|address| address.query.get_untracked()).unwrap_or_default()
}

/// One value of the query, tracked; `""` where it has none.
pub fn asked(name: &str) -> String {
    let value =
        |query: &Query| query.iter().find(|(key, _)| key == name).map(|(_, value)| value.clone());
    ADDRESS.get().and_then(|address| address.query.with(value)).unwrap_or_default()
}

/// Opens another address of the console.
pub fn go(address: &str) {
    let address = href(address);
    let location = window().location();
    let here = [location.pathname(), location.search()].map(Result::unwrap_or_default).concat();
    // The same one twice would have "back" seem dead.
    if let Some(history) = window().history().ok().filter(|_| here != address) {
        let _ = history.push_state_with_url(&JsValue::NULL, "", Some(&address));
    }
    read();
}

/// Shows another address in this one's place: "back" passes it over.
pub fn replace(address: &str) {
    if let Ok(history) = window().history() {
        let _ = history.replace_state_with_url(&JsValue::NULL, "", Some(&href(address)));
    }
    read();
}

/// Changes values of the query in place; `""` takes one out. The browser's "back" undoes it.
pub fn ask(changes: &[(&str, &str)]) {
    let mut query = query_now();
    query.retain(|(name, _)| changes.iter().all(|(changed, _)| changed != name));
    let added = changes.iter().filter(|(_, value)| !value.is_empty());
    query.extend(added.map(|(name, value)| ((*name).to_owned(), (*value).to_owned())));
    go(&with_query(&current_path(), &query));
}

/// A path with a query behind it.
pub fn with_query(path: &str, query: &[(String, String)]) -> String {
    let pairs: Vec<String> =
        query.iter().map(|(name, value)| format!("{}={}", part(name), part(value))).collect();
    if pairs.is_empty() { path.to_owned() } else { format!("{path}?{}", pairs.join("&")) }
}

/// A text as it may stand in an address.
pub fn part(text: &str) -> String {
    js_sys::encode_uri_component(text).into()
}

/// The text of a part of an address.
pub fn plain(part: &str) -> String {
    js_sys::decode_uri_component(part).map_or_else(|_| part.to_owned(), String::from)
}

fn parse(search: &str) -> Query {
    let decode = |text: &str| plain(&text.replace('+', " "));
    let pairs = search.trim_start_matches('?').split('&').filter(|pair| !pair.is_empty());
    pairs
        .map(|pair| pair.split_once('=').unwrap_or((pair, "")))
        .map(|(name, value)| (decode(name), decode(value)))
        .collect()
}
