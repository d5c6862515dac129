//! What stands around every page: the navigation, the search, the reader's own settings.

use leptos::html;
use leptos::prelude::*;

use crate::address;
use crate::api::types::Me;
use crate::lang::{self, t};
use crate::look::{self, Theme};
use crate::page::{self, Entry};
use crate::part::{icon, nothing, shown, waiting};
use crate::session::{self, Who};
use crate::{phone, words};

/// The whole console. A change of the language or of the reader draws it anew.
pub fn view() -> AnyView {
    let drawn = RwSignal::new(0);
    let who = Memo::new(|_| session::who());
    let is_invited = Memo::new(|_| address::path() == "/welcome");
    let has_forgotten = Memo::new(|_| address::path() == "/forgotten");
    let content = move || {
        drawn.track();
        session::acting_in();
        if is_invited.get() {
            return view! { {corner(drawn)}{page::welcome()} }.into_any();
        }
        match who.get() {
            Who::Unknown => view! { <main class="door">{waiting()}</main> }.into_any(),
            Who::Nobody if has_forgotten.get() => {
                view! { {corner(drawn)}{page::forgotten()} }.into_any()
            }
            Who::Nobody => view! { {corner(drawn)}{page::sign_in()} }.into_any(),
            Who::Somebody(me) => inside(&me, drawn),
        }
    };
    view! { {content}{shown()} }.into_any()
}

fn inside(me: &Me, drawn: RwSignal<u32>) -> AnyView {
    let menu = RwSignal::new(false);
    let path = Memo::new(|_| address::path());
    Effect::new(move |before: Option<String>| {
        let path = path.get();
        menu.set(false);
        if before.is_some_and(|before| before != path) {
            // Whoever does not see the page change hears its title. Some come with the page's answer:
            // there one begins at the page, and not at the navigation again.
            request_animation_frame(|| {
                if !focus("h1") {
                    focus("#content");
                }
            });
        }
        path
    });
    let groups = page::navigation().into_iter().map(|(name, entries)| {
        let entries = entries.into_iter().map(move |entry| line(entry, path));
        view! { <section>{(!name.is_empty()).then(|| view! { <h2>{name}</h2> })}{entries.collect_view()}</section> }.into_any()
    });
    // Who may read no calls would find none.
    let find = session::may("calls:read").then(search);
    view! {
        <a class="skip" href="#content" on:click=|event| { event.prevent_default(); focus("#content"); }>{t("跳到内容", "Skip to content")}</a>
        <aside class:open=move || menu.get()>
            <header>
                <a class="mark" href=address::href("/")>{mark()}<strong>{t("云铃", "Yunling")}</strong></a>
                <button type="button" class="quiet menu" aria-expanded=move || menu.get().to_string()
                    aria-label=t("菜单", "Menu") on:click=move |_| menu.update(|open| *open = !*open)>{icon("menu")}</button>
            </header>
            <div class="inside">
                {find}
                <nav aria-label=t("主导航", "Main")>{groups.collect_view()}</nav>
                <footer>
                    <a href=address::href(t("/docs?lang=zh", "/docs?lang=en")) target="_blank">{icon("docs")}{t("接口文档", "API reference")}</a>
                    {reader(me)}
                    {corner(drawn)}
                </footer>
            </div>
        </aside>
        <main id="content" tabindex="-1">{elsewhere()}{move || page::open(&path.read())}{phone::dock()}</main>
    }
    .into_any()
}

fn line(entry: Entry, path: Memo<String>) -> AnyView {
    let address = entry.address;
    let is_here = move || {
        let path = path.read();
        let below =
            path.strip_prefix(address).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        (if address == "/" { *path == "/" } else { below }).then_some("page")
    };
    view! { <a href=address::href(address) aria-current=is_here>{icon(entry.icon)}{entry.name}</a> }
        .into_any()
}

/// Says in which account the reader works while it is not the own one, with the way back out.
fn elsewhere() -> AnyView {
    let Some(account) = session::acting_in() else { return nothing() };
    let name = session::acting_name();
    let list = if session::is_operator() { "/accounts" } else { "/sub-accounts" };
    let leave = move |_| {
        if address::may_leave() {
            session::leave();
            address::go(list);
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

/// Who is signed in, and as what.
fn reader(me: &Me) -> AnyView {
    let name = me.name.clone().filter(|name| !name.is_empty()).unwrap_or_else(|| me.email.clone());
    // Operators have none.
    let account = me.account.as_ref().map(|account| format!("{} · ", account.name));
    view! {
        <a class="reader" href=address::href("/me")>{icon("user")}<span>{name}</span></a>
        <small>{account}{words::role(me.role)}</small>
    }
    .into_any()
}

/// Language, theme, the way out.
fn corner(drawn: RwSignal<u32>) -> AnyView {
    let theme = move || match look::theme() {
        Theme::System => (icon("half"), t("外观：跟随系统", "Theme: system")),
        Theme::Light => (icon("sun"), t("外观：浅色", "Theme: light")),
        Theme::Dark => (icon("moon"), t("外观：深色", "Theme: dark")),
    };
    let language = move |_| {
        if address::may_leave() {
            lang::switch();
            drawn.update(|times| *times += 1);
        }
    };
    let out = (session::who() != Who::Nobody).then(|| {
        view! { <button type="button" class="quiet" on:click=|_| session::sign_out()>{icon("out")}{t("退出", "Sign out")}</button> }
    });
    view! {
        <div class="corner">
            <button type="button" class="quiet" lang=t("en", "zh-CN") on:click=language>{t("English", "中文")}</button>
            <button type="button" class="quiet" title=move || theme().1 aria-label=move || theme().1 on:click=|_| look::switch()>{move || theme().0}</button>
            {out}
        </div>
    }
    .into_any()
}

/// One field for everything that has an identifier or a number. `/` goes there.
fn search() -> AnyView {
    let field = NodeRef::<html::Input>::new();
    let listening = window_event_listener(leptos::ev::keydown, move |press| {
        let typing = document().active_element().is_some_and(|element| {
            ["INPUT", "TEXTAREA", "SELECT"].contains(&element.tag_name().as_str())
        });
        if press.key() == "/"
            && !typing
            && let Some(field) = field.get_untracked()
        {
            press.prevent_default();
            let _ = field.focus();
        }
    });
    on_cleanup(move || listening.remove());
    let find = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        let wanted = field.get_untracked().map(|field| field.value()).unwrap_or_default();
        let wanted = wanted.trim();
        if !address::may_leave() {
            return;
        }
        if ["CV", "CA", "RQ"].iter().any(|kind| wanted.starts_with(kind)) {
            address::go(&format!("/conversations/{}", address::part(wanted)));
        } else if !wanted.is_empty() {
            let filter =
                if yunling_console_pure::is_phone_number(wanted) { "to" } else { "userData" };
            address::go(&format!("/calls?{filter}={}", address::part(wanted)));
        }
    };
    view! {
        <form class="find" role="search" on:submit=find>
            {icon("search")}
            <input node_ref=field type="search" name="find" autocomplete="off" spellcheck="false"
                placeholder=t("号码、尾号、用户数据或 ID", "Number, user data or ID")
                aria-label=t("搜索号码、用户数据、通话或请求", "Search by phone number, user data, call ID or request ID")/>
            <kbd aria-hidden="true">"/"</kbd>
        </form>
    }
    .into_any()
}

/// Tells whether there is such an element.
fn focus(selector: &str) -> bool {
    use wasm_bindgen::JsCast as _;
    let found = document().query_selector(selector).ok().flatten();
    let element = found.and_then(|element| element.dyn_into::<web_sys::HtmlElement>().ok());
    element.is_some_and(|element| element.focus().is_ok())
}

/// A bell whose sound goes out.
fn mark() -> AnyView {
    view! {
        <svg viewBox="0 0 24 24" aria-hidden="true">
            <path d="M5 17h14l-2-3V10a5 5 0 0 0-10 0v4zM10 20h4"/>
        </svg>
    }
    .into_any()
}
