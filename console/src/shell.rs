//! The layout around every page: navigation, search and the user's preferences.

use leptos::html;
use leptos::prelude::*;

use crate::api::types::Me;
use crate::components::{icon, nothing, skeleton, toast_list};
use crate::lang::{self, t};
use crate::pages::{self, NavEntry};
use crate::session::{self, AuthState};
use crate::theme::{self, Theme};
use crate::{labels, phone, router};

/// The root view. It re-renders when the language or the user changes.
pub fn view() -> AnyView {
    let language_changes = RwSignal::new(0);
    let auth_state = Memo::new(|_| session::auth_state());
    let is_welcome = Memo::new(|_| router::path() == "/welcome");
    let is_forgot_password = Memo::new(|_| router::path() == "/forgotten");
    let content = move || {
        language_changes.track();
        session::acting_account();
        if is_welcome.get() {
            return view! { {preferences(language_changes)}{pages::welcome()} }.into_any();
        }
        match auth_state.get() {
            AuthState::Restoring => {
                view! { <main class="auth-page">{skeleton()}</main> }.into_any()
            }
            AuthState::SignedOut if is_forgot_password.get() => {
                view! { {preferences(language_changes)}{pages::forgot_password()} }.into_any()
            }
            AuthState::SignedOut => {
                view! { {preferences(language_changes)}{pages::sign_in()} }.into_any()
            }
            AuthState::SignedIn(me) => signed_in_layout(&me, language_changes),
        }
    };
    view! { {content}{toast_list()} }.into_any()
}

fn signed_in_layout(me: &Me, language_changes: RwSignal<u32>) -> AnyView {
    let is_menu_open = RwSignal::new(false);
    let path = Memo::new(|_| router::path());
    Effect::new(move |previous_path: Option<String>| {
        let path = path.get();
        is_menu_open.set(false);
        if previous_path.is_some_and(|previous_path| previous_path != path) {
            // Focus the title so that screen readers announce the new page. If the title has not
            // loaded yet, focus the content rather than the navigation.
            request_animation_frame(|| {
                if !focus("h1") {
                    focus("#content");
                }
            });
        }
        path
    });
    let groups = pages::navigation().into_iter().map(|(name, entries)| {
        let entries = entries.into_iter().map(move |entry| nav_link(entry, path));
        view! { <section>{(!name.is_empty()).then(|| view! { <h2>{name}</h2> })}{entries.collect_view()}</section> }.into_any()
    });
    // The search finds only calls.
    let search_box = session::has_scope("calls:read").then(search);
    view! {
        <a class="skip" href="#content" on:click=|event| { event.prevent_default(); focus("#content"); }>{t("跳到内容", "Skip to content")}</a>
        <aside class:open=move || is_menu_open.get()>
            <header>
                <a class="mark" href=router::href("/")>{logo()}<strong>{t("云铃", "Yunling")}</strong></a>
                <button type="button" class="ghost menu" aria-expanded=move || is_menu_open.get().to_string()
                    aria-label=t("菜单", "Menu") on:click=move |_| is_menu_open.update(|open| *open = !*open)>{icon("menu")}</button>
            </header>
            <div class="side-content">
                {search_box}
                <nav aria-label=t("主导航", "Main")>{groups.collect_view()}</nav>
                <footer>
                    <a href=router::href(t("/docs?lang=zh", "/docs?lang=en")) target="_blank">{icon("docs")}{t("接口文档", "API reference")}</a>
                    {user_summary(me)}
                    {preferences(language_changes)}
                </footer>
            </div>
        </aside>
        <main id="content" tabindex="-1">{acting_account_banner()}{move || pages::render(&path.read())}{phone::dock()}</main>
    }
    .into_any()
}

fn nav_link(entry: NavEntry, path: Memo<String>) -> AnyView {
    let address = entry.path;
    let aria_current = move || {
        let path = path.read();
        let is_under_entry =
            path.strip_prefix(address).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        (if address == "/" { *path == "/" } else { is_under_entry }).then_some("page")
    };
    view! { <a href=router::href(address) aria-current=aria_current>{icon(entry.icon)}{entry.name}</a> }
        .into_any()
}

/// Shows the account that the user has switched to, with a button to leave it.
fn acting_account_banner() -> AnyView {
    let Some(account) = session::acting_account() else { return nothing() };
    let name = session::acting_name();
    let list = if session::is_operator() { "/accounts" } else { "/sub-accounts" };
    let leave = move |_| {
        if router::confirm_leave() {
            session::leave_account();
            router::navigate(list);
        }
    };
    view! {
        <p class="elsewhere" role="status">
            {icon("account")}
            <span>{t("当前所在账号：", "Switched to account: ")}<strong>{name}</strong>" "<code>{account}</code></span>
            <button type="button" on:click=leave>{icon("out")}{t("离开", "Exit")}</button>
        </p>
    }
    .into_any()
}

/// The signed-in user's name, account and role.
fn user_summary(me: &Me) -> AnyView {
    let name = me.name.clone().filter(|name| !name.is_empty()).unwrap_or_else(|| me.email.clone());
    // Operators have no account.
    let account = me.account.as_ref().map(|account| format!("{} · ", account.name));
    view! {
        <a class="reader" href=router::href("/me")>{icon("user")}<span>{name}</span></a>
        <small>{account}{labels::role(me.role)}</small>
    }
    .into_any()
}

/// The language, theme and sign-out buttons.
fn preferences(language_changes: RwSignal<u32>) -> AnyView {
    let theme = move || match theme::current() {
        Theme::System => (icon("half"), t("外观：跟随系统", "Theme: system")),
        Theme::Light => (icon("sun"), t("外观：浅色", "Theme: light")),
        Theme::Dark => (icon("moon"), t("外观：深色", "Theme: dark")),
    };
    let toggle_language = move |_| {
        if router::confirm_leave() {
            lang::toggle();
            language_changes.update(|count| *count += 1);
        }
    };
    let sign_out = (session::auth_state() != AuthState::SignedOut).then(|| {
        view! { <button type="button" class="ghost" on:click=|_| session::sign_out()>{icon("out")}{t("退出", "Sign out")}</button> }
    });
    view! {
        <div class="corner">
            <button type="button" class="ghost" lang=t("en", "zh-CN") on:click=toggle_language>{t("English", "中文")}</button>
            <button type="button" class="ghost" title=move || theme().1 aria-label=move || theme().1 on:click=|_| theme::cycle()>{move || theme().0}</button>
            {sign_out}
        </div>
    }
    .into_any()
}

/// The search box for IDs, phone numbers and user data. The `/` key focuses it.
fn search() -> AnyView {
    let field = NodeRef::<html::Input>::new();
    let listener = window_event_listener(leptos::ev::keydown, move |event| {
        let typing = document().active_element().is_some_and(|element| {
            ["INPUT", "TEXTAREA", "SELECT"].contains(&element.tag_name().as_str())
        });
        if event.key() == "/"
            && !typing
            && let Some(field) = field.get_untracked()
        {
            event.prevent_default();
            let _ = field.focus();
        }
    });
    on_cleanup(move || listener.remove());
    let on_submit = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        let search_text = field.get_untracked().map(|field| field.value()).unwrap_or_default();
        let search_text = search_text.trim();
        if !router::confirm_leave() {
            return;
        }
        if ["CV", "CA", "RQ"].iter().any(|kind| search_text.starts_with(kind)) {
            router::navigate(&format!("/conversations/{}", router::encode_component(search_text)));
        } else if !search_text.is_empty() {
            let filter =
                if yunling_console_pure::is_phone_number(search_text) { "to" } else { "userData" };
            router::navigate(&format!("/calls?{filter}={}", router::encode_component(search_text)));
        }
    };
    view! {
        <form class="search-box" role="search" on:submit=on_submit>
            {icon("search")}
            <input node_ref=field type="search" name="find" autocomplete="off" spellcheck="false"
                placeholder=t("号码、尾号、用户数据或 ID", "Number, user data or ID")
                aria-label=t("搜索号码、用户数据、通话或请求", "Search by phone number, user data, call ID or request ID")/>
            <kbd aria-hidden="true">"/"</kbd>
        </form>
    }
    .into_any()
}

/// Focuses an element. Returns false if there is none.
fn focus(selector: &str) -> bool {
    use wasm_bindgen::JsCast as _;
    let found = document().query_selector(selector).ok().flatten();
    let element = found.and_then(|element| element.dyn_into::<web_sys::HtmlElement>().ok());
    element.is_some_and(|element| element.focus().is_ok())
}

/// The bell logo.
fn logo() -> AnyView {
    view! {
        <svg viewBox="0 0 24 24" aria-hidden="true">
            <path d="M5 17h14l-2-3V10a5 5 0 0 0-10 0v4zM10 20h4"/>
        </svg>
    }
    .into_any()
}
