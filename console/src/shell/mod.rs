//! The layout around every page: navigation, search and the user's preferences.

mod features;
mod navigation;
mod search;

pub use features::Features;
use leptos::prelude::*;
use navigation::Navigation;
pub use navigation::{Denial, check_access};
use search::SearchBox;
use yunling_console_pure::login;

use crate::api::types::Me;
use crate::components::{icon, skeleton, toast_list};
use crate::lang::{self, t};
use crate::pages::{ForgotPasswordPage, FundsNotice, Pages, SignInPage, WelcomePage};
use crate::session::{self, AuthState};
use crate::theme::{self, Theme};
use crate::{labels, names, phone, router};

/// The root view. It re-renders when the language or the user changes.
#[component]
pub fn Shell() -> impl IntoView {
    router::init();
    let language = Trigger::new();
    let auth_state = Memo::new(|_| session::auth_state());
    let is_welcome = Memo::new(|_| router::path() == "/welcome");
    let is_forgot_password = Memo::new(|_| router::path() == "/forgotten");
    let content = move || {
        language.track();
        session::acting_account();
        names::clear();
        if is_welcome.get() {
            return view! { <Preferences language/><WelcomePage/> }.into_any();
        }
        match auth_state.get() {
            AuthState::Restoring => {
                view! { <main class="auth-page">{skeleton()}</main> }.into_any()
            }
            AuthState::SignedOut if is_forgot_password.get() => {
                view! { <Preferences language/><ForgotPasswordPage/> }.into_any()
            }
            AuthState::SignedOut => view! { <Preferences language/><SignInPage/> }.into_any(),
            AuthState::SignedIn(me) => view! { <Layout me language/> }.into_any(),
        }
    };
    view! { {content}{toast_list()} }
}

#[component]
fn Layout(me: Me, language: Trigger) -> impl IntoView {
    Features::provide();
    let is_menu_open = RwSignal::new(false);
    Effect::new(move |previous_path: Option<String>| {
        let path = router::path();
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
    // The search finds only calls.
    let search_box = session::has_scope("calls:read").then(SearchBox);
    let api_reference = (!navigation::is_centre_staff()).then(|| {
        view! { <a href=router::href(t("/docs?lang=zh", "/docs?lang=en")) target="_blank">{icon("docs")}{t("接口文档", "API reference")}</a> }
    });
    view! {
        <a class="skip" href="#content" on:click=|event| { event.prevent_default(); focus("#content"); }>{t("跳到内容", "Skip to content")}</a>
        <aside class:open=move || is_menu_open.get()>
            <header>
                <a class="mark" href=router::href("/")><Logo/><strong>{t("云铃", "Yunling")}</strong></a>
                <button type="button" class="ghost menu" aria-expanded=move || is_menu_open.get().to_string()
                    aria-label=t("菜单", "Menu") on:click=move |_| is_menu_open.update(|open| *open = !*open)>{icon("menu")}</button>
            </header>
            <div class="side-content">
                {search_box}
                <Navigation/>
                <footer>
                    {api_reference}
                    <UserSummary me/>
                    <Preferences language/>
                </footer>
            </div>
        </aside>
        <main id="content" tabindex="-1"><ActingAccountBanner/><FundsNotice/><Pages/><phone::Dock/></main>
    }
}

/// Shows the account that the user has switched to, with a button to leave it.
#[component]
fn ActingAccountBanner() -> impl IntoView {
    let account = session::acting_account()?;
    let name = Some(session::acting_name()).filter(|name| !name.is_empty()).unwrap_or(account);
    let list = if session::is_operator() { "/accounts" } else { "/sub-accounts" };
    let leave = move |_| {
        if router::confirm_leave() {
            session::leave_account();
            router::navigate(list);
        }
    };
    Some(view! {
        <p class="elsewhere" role="status">
            {icon("account")}
            <span>{t("当前所在账号：", "Switched to account: ")}<strong>{name}</strong></span>
            <button type="button" on:click=leave>{icon("out")}{t("离开", "Exit")}</button>
        </p>
    })
}

/// The signed-in user's name, account and role.
#[component]
fn UserSummary(me: Me) -> impl IntoView {
    let name = me
        .name
        .clone()
        .filter(|name| !name.is_empty())
        .unwrap_or_else(|| login::label(&me.email, t("工号", "Agent")));
    // Operators have no account.
    let account = me.account.as_ref().map(|account| format!("{} · ", account.name));
    view! {
        <a class="reader" href=router::href("/me")>{icon("user")}<span>{name}</span></a>
        <small>{account}{labels::role(me.role)}</small>
    }
}

/// The language, theme and sign-out buttons.
#[component]
fn Preferences(language: Trigger) -> impl IntoView {
    let theme = move || match theme::current() {
        Theme::System => (icon("half"), t("外观：跟随系统", "Theme: system")),
        Theme::Light => (icon("sun"), t("外观：浅色", "Theme: light")),
        Theme::Dark => (icon("moon"), t("外观：深色", "Theme: dark")),
    };
    let toggle_language = move |_| {
        if router::confirm_leave() {
            lang::toggle();
            language.notify();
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
}

/// Focuses an element. Returns false if there is none.
fn focus(selector: &str) -> bool {
    use wasm_bindgen::JsCast as _;
    let found = document().query_selector(selector).ok().flatten();
    let element = found.and_then(|element| element.dyn_into::<web_sys::HtmlElement>().ok());
    element.is_some_and(|element| element.focus().is_ok())
}

/// The bell logo.
#[component]
fn Logo() -> impl IntoView {
    view! {
        <svg viewBox="0 0 24 24" aria-hidden="true">
            <path d="M5 17h14l-2-3V10a5 5 0 0 0-10 0v4zM10 20h4"/>
        </svg>
    }
}
