//! The URL, on top of leptos_router. A page's path, filters and pagination are all in it, so that
//! the page can be bookmarked, shared and reached with the back button.
//!
//! leptos_router's hooks need a component's context. These functions also work in event handlers
//! and after a request, and add the prompt about unsaved changes.

use std::sync::OnceLock;

use leptos::ev;
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_location, use_navigate};
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::HtmlAnchorElement;

static ROUTER: OnceLock<Router> = OnceLock::new();

/// Paths that the server handles itself.
const SERVER_PATHS: [&str; 8] =
    ["/docs", "/dev/", "/api/", "/openapi.json", "/healthz", "/metrics", "/record/", "/export/"];

struct Router {
    path: Memo<String>,
    query: Memo<Query>,
    replace: Callback<String>,
}

/// Query parameters, in URL order.
pub type Query = Vec<(String, String)>;

/// The path that the server is published under, such as `/voice`, or empty. `start.js` finds it.
pub fn prefix() -> String {
    let html = document().document_element();
    html.and_then(|html| html.get_attribute("data-prefix")).unwrap_or_default()
}

/// Adds the prefix to a server path. Every `href`, `src` and request uses this.
pub fn href(path: &str) -> String {
    prefix() + path
}

/// The server's URL, without a trailing slash.
pub fn base_url() -> String {
    window().location().origin().unwrap_or_default() + &prefix()
}

/// The inverse of [`href`].
fn strip_prefix(path: &str) -> String {
    match path.strip_prefix(prefix().as_str()) {
        Some("") => "/".to_owned(),
        Some(rest) if rest.starts_with('/') => rest.to_owned(),
        _ => path.to_owned(),
    }
}

fn current_path() -> String {
    strip_prefix(&window().location().pathname().unwrap_or_default())
}

/// Connects this module to the enclosing `<Router>`. Called once.
pub fn init() {
    let (location, navigate) = (use_location(), use_navigate());
    let path = Memo::new(move |_| strip_prefix(&location.pathname.read()));
    // leptos_router's own map decodes values twice, which would change a search for `100%25`.
    let query = Memo::new(move |_| parse(&location.search.read()));
    let replace = Callback::new(move |url: String| {
        let scroll = url.split('?').next() != Some(&path.get_untracked());
        let options =
            NavigateOptions { resolve: false, replace: true, scroll, ..Default::default() };
        navigate(&href(&url), options);
    });
    let _ = ROUTER.set(Router { path, query, replace });
}

/// Asks before a link, the back button or a reload discards changes. Called before `<Router>` adds
/// its own listeners, so that these run first.
pub fn guard_unsaved_changes() {
    window_event_listener(ev::popstate, |event| {
        if !confirm_leave() {
            // The browser has already navigated: return to the form's URL.
            event.stop_immediate_propagation();
            navigate(&with_query(&untrack(path), &query_untracked()));
        }
    });
    window_event_listener(ev::beforeunload, |event| {
        if has_unsaved() {
            event.prevent_default();
        }
    });
    window_event_listener(ev::click, |click| {
        let is_plain_click = click.button() == 0
            && !(click.ctrl_key() || click.meta_key() || click.shift_key() || click.alt_key());
        let link = click
            .target()
            .and_then(|target| target.dyn_into::<web_sys::Element>().ok())
            .and_then(|element| element.closest("a[href]").ok().flatten())
            .and_then(|link| link.dyn_into::<HtmlAnchorElement>().ok());
        let Some(link) = link.filter(|_| is_plain_click && !click.default_prevented()) else {
            return;
        };
        if !is_console_link(&link) {
            return link.set_rel(&format!("{} external", link.rel()));
        }
        click.prevent_default();
        if confirm_leave() {
            navigate(&format!("{}{}", strip_prefix(&link.pathname()), link.search()));
        }
    });
}

fn has_unsaved() -> bool {
    document().query_selector(".unsaved").is_ok_and(|form| form.is_some())
}

/// Returns whether the user may leave the page, prompting first if a form has unsaved changes.
pub fn confirm_leave() -> bool {
    let prompt =
        crate::lang::t("有未保存的更改，确定离开吗？", "You have unsaved changes. Leave anyway?");
    !has_unsaved() || window().confirm_with_message(prompt).unwrap_or(true)
}

/// Whether a link opens a console page, rather than a file, the docs or another site.
fn is_console_link(link: &HtmlAnchorElement) -> bool {
    let path = strip_prefix(&link.pathname());
    link.origin() == window().location().origin().unwrap_or_default()
        && link.target().is_empty()
        && !link.has_attribute("download")
        && !SERVER_PATHS.iter().any(|other| path.starts_with(other))
}

/// The path. Tracked: the calling view or effect re-runs when it changes.
pub fn path() -> String {
    ROUTER.get().map(|router| router.path.get()).unwrap_or_default()
}

/// The whole query, tracked.
pub fn query() -> Query {
    ROUTER.get().map(|router| router.query.get()).unwrap_or_default()
}

/// The whole query, untracked.
pub fn query_untracked() -> Query {
    ROUTER.get().map(|router| router.query.get_untracked()).unwrap_or_default()
}

/// One query parameter, tracked; `""` if it is absent.
pub fn query_param(name: &str) -> String {
    let value =
        |query: &Query| query.iter().find(|(key, _)| key == name).map(|(_, value)| value.clone());
    ROUTER.get().and_then(|router| router.query.with(value)).unwrap_or_default()
}

/// Navigates to a console URL.
pub fn navigate(url: &str) {
    let (target, location) = (href(url), window().location());
    let current = [location.pathname(), location.search()].map(Result::unwrap_or_default).concat();
    // A duplicate history entry would make the back button appear to do nothing. leptos_router
    // checks this against its own copy of the history, which is wrong after the forward button.
    if let Some(history) = window().history().ok().filter(|_| current != target) {
        let _ = history.push_state_with_url(&JsValue::NULL, "", Some(&target));
    }
    replace(url);
}

/// Navigates by replacing the current history entry.
pub fn replace(url: &str) {
    if let Some(router) = ROUTER.get() {
        router.replace.run(url.to_owned());
    }
}

/// Sets query parameters and adds a history entry. `""` removes a parameter.
pub fn set_query(changes: &[(&str, &str)]) {
    let mut query = query_untracked();
    query.retain(|(name, _)| changes.iter().all(|(changed, _)| changed != name));
    let added = changes.iter().filter(|(_, value)| !value.is_empty());
    query.extend(added.map(|(name, value)| ((*name).to_owned(), (*value).to_owned())));
    navigate(&with_query(&current_path(), &query));
}

/// Appends a query to a path.
pub fn with_query(path: &str, query: &[(String, String)]) -> String {
    let pairs: Vec<String> = query
        .iter()
        .map(|(name, value)| format!("{}={}", encode_component(name), encode_component(value)))
        .collect();
    if pairs.is_empty() { path.to_owned() } else { format!("{path}?{}", pairs.join("&")) }
}

/// Percent-encodes a URL component.
pub fn encode_component(text: &str) -> String {
    js_sys::encode_uri_component(text).into()
}

/// Decodes a percent-encoded URL component.
pub fn decode_component(text: &str) -> String {
    js_sys::decode_uri_component(text).map_or_else(|_| text.to_owned(), String::from)
}

fn parse(search: &str) -> Query {
    let decode = |text: &str| decode_component(&text.replace('+', " "));
    let pairs = search.trim_start_matches('?').split('&').filter(|pair| !pair.is_empty());
    pairs
        .map(|pair| pair.split_once('=').unwrap_or((pair, "")))
        .map(|(name, value)| (decode(name), decode(value)))
        .collect()
}
