//! The user's session. The access token is held only in memory and lasts minutes; it is renewed
//! with a cookie that scripts cannot read.

use std::cell::RefCell;
use std::sync::OnceLock;

use js_sys::Promise;
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::{JsFuture, future_to_promise};

use crate::api::Failure;
use crate::api::operations::{end_session, refresh_session, sign_in as request_sign_in};
use crate::api::types::{Credentials, Me, Role, SignedIn};
use crate::theme::{load_pref, save_pref};
use crate::time;

/// Set from sign-in until sign-out, so that a first visit does not request a session.
const HAS_SESSION_KEY: &str = "yunling.session";
/// The account that an operator or a parent account's user has switched to, stored per tab.
const ACTING_ACCOUNT_KEY: &str = "yunling.account";
/// That account's display name.
const ACTING_NAME_KEY: &str = "yunling.account-name";
/// The time zone of that account's call records.
const ACTING_ZONE_KEY: &str = "yunling.account-zone";
/// How long before its expiry a token is renewed.
const RENEW_MARGIN_MS: f64 = 30_000.0;

struct Token {
    header: String,
    expires_ms: f64,
}

thread_local! {
    static TOKEN: RefCell<Option<Token>> = const { RefCell::new(None) };
    static RENEWING: RefCell<Option<Promise>> = const { RefCell::new(None) };
}

static SESSION: OnceLock<Session> = OnceLock::new();

#[derive(Clone, Copy)]
struct Session {
    auth_state: RwSignal<AuthState>,
    acting_account: RwSignal<Option<String>>,
}

#[derive(Debug, Clone, PartialEq)]
pub enum AuthState {
    /// A session may exist, and the request for it is in flight.
    Restoring,
    SignedOut,
    SignedIn(Me),
}

/// Resumes this browser's session, if there is one. Called once.
pub fn init() {
    let acting_account =
        tab_storage().and_then(|storage| storage.get_item(ACTING_ACCOUNT_KEY).ok()?);
    let has_session = load_pref(HAS_SESSION_KEY).is_some_and(|flag| !flag.is_empty());
    let auth_state =
        RwSignal::new(if has_session { AuthState::Restoring } else { AuthState::SignedOut });
    let _ = SESSION.set(Session { auth_state, acting_account: RwSignal::new(acting_account) });
    if has_session {
        spawn_local(async { drop(renew_token().await) });
    }
}

/// Storage that lasts as long as the browser tab.
pub fn tab_storage() -> Option<web_sys::Storage> {
    window().session_storage().ok()?
}

/// The authentication state. Tracked: the calling view or effect re-runs when it changes.
pub fn auth_state() -> AuthState {
    SESSION.get().map_or(AuthState::SignedOut, |session| session.auth_state.get())
}

/// The signed-in user, tracked.
pub fn me() -> Option<Me> {
    match auth_state() {
        AuthState::SignedIn(me) => Some(me),
        AuthState::Restoring | AuthState::SignedOut => None,
    }
}

/// The account being viewed, tracked. An operator has none until they choose one.
pub fn account() -> Option<String> {
    acting_account().or_else(home_account)
}

/// The user's own account, tracked. Operators have none.
pub fn home_account() -> Option<String> {
    me()?.account.map(|account| account.sid)
}

/// Whether the user is a platform operator.
pub fn is_operator() -> bool {
    me().is_some_and(|me| me.role == Role::Operator)
}

/// Whether the user's role has a scope, such as `calls:read`.
pub fn has_scope(scope: &str) -> bool {
    me().is_some_and(|me| me.scopes.iter().any(|granted| granted == scope))
}

/// The account that the user has switched to, tracked.
pub fn acting_account() -> Option<String> {
    SESSION.get()?.acting_account.get()
}

/// The name of the account that the user has switched to; `""` if it has none.
pub fn acting_name() -> String {
    tab_storage().and_then(|storage| storage.get_item(ACTING_NAME_KEY).ok()?).unwrap_or_default()
}

/// Switches to another account: any for an operator, a sub-account for a parent. Times are then
/// shown in its zone, as in its call records.
pub fn switch_account(account: &str, name: &str, zone: &str) {
    if let Some(storage) = tab_storage() {
        let _ = storage.set_item(ACTING_ACCOUNT_KEY, account);
        let _ = storage.set_item(ACTING_NAME_KEY, name);
        let _ = storage.set_item(ACTING_ZONE_KEY, zone);
    }
    time::set_zone(Some(zone));
    if let Some(session) = SESSION.get() {
        session.acting_account.set(Some(account.to_owned()));
    }
}

/// Leaves the account that the user has switched to.
pub fn leave_account() {
    if let Some(storage) = tab_storage() {
        let _ = storage.remove_item(ACTING_ACCOUNT_KEY);
        let _ = storage.remove_item(ACTING_NAME_KEY);
        let _ = storage.remove_item(ACTING_ZONE_KEY);
    }
    if let Some(session) = SESSION.get() {
        if let AuthState::SignedIn(me) = &*session.auth_state.read_untracked() {
            time::set_zone(Some(&me.zone));
        }
        session.acting_account.set(None);
    }
}

/// Signs in.
///
/// # Errors
/// The API's error. `second_factor_required` and `choose_account` mean that more input is needed.
pub async fn sign_in(credentials: Credentials) -> Result<(), Failure> {
    establish(request_sign_in(&credentials).send().await?);
    Ok(())
}

/// Stores the session from a sign-in, a renewal or an accepted invitation.
pub fn establish(signed_in: SignedIn) {
    let header = format!("Bearer {}", signed_in.access_token);
    TOKEN.set(Some(Token { header, expires_ms: time::parse_ms(&signed_in.expires_at) }));
    save_pref(HAS_SESSION_KEY, "yes");
    let acting_zone = tab_storage().and_then(|storage| storage.get_item(ACTING_ZONE_KEY).ok()?);
    time::set_zone(Some(acting_zone.as_deref().unwrap_or(&signed_in.me.zone)));
    if let Some(session) = SESSION.get() {
        // Ignore `second_factor`, which users change while signed in and which its page loads
        // itself. Otherwise the next renewal would re-render everything and clear any open form.
        let auth_state = AuthState::SignedIn(Me { second_factor: false, ..signed_in.me });
        if *session.auth_state.read_untracked() != auth_state {
            session.auth_state.set(auth_state);
        }
    }
}

/// Signs out on the server and locally.
pub fn sign_out() {
    spawn_local(async {
        let _ = end_session("current").send().await;
        clear();
    });
}

fn clear() {
    TOKEN.set(None);
    save_pref(HAS_SESSION_KEY, "");
    leave_account();
    if let Some(session) = SESSION.get() {
        session.auth_state.set(AuthState::SignedOut);
    }
}

/// Makes the next page load request a session. Called before redirecting to a sign-in provider.
pub fn expect_session() {
    save_pref(HAS_SESSION_KEY, "yes");
}

/// Returns the `Authorization` header value, renewing the token if it is about to expire.
pub async fn authorization() -> Option<String> {
    let cached = TOKEN
        .with_borrow(|token| token.as_ref().map(|token| (token.header.clone(), token.expires_ms)));
    match cached {
        Some((_, expires_ms)) if expires_ms < time::now() + RENEW_MARGIN_MS => renew_token().await,
        cached => cached.map(|(header, _)| header),
    }
}

/// Renews the token and returns the new header value. Concurrent callers share one renewal. `None`
/// means that the user must sign in.
pub async fn renew_token() -> Option<String> {
    let renewing = RENEWING.with_borrow_mut(|renewing| {
        renewing.get_or_insert_with(|| future_to_promise(refresh())).clone()
    });
    let _ = JsFuture::from(renewing).await;
    TOKEN.with_borrow(|token| token.as_ref().map(|token| token.header.clone()))
}

async fn refresh() -> Result<JsValue, JsValue> {
    match refresh_session().without_credential().send().await {
        Ok(signed_in) => establish(signed_in),
        Err(failure) if (400..500).contains(&failure.problem.status) => clear(),
        // The server is unavailable. The old token may still be valid, and the next request
        // retries.
        Err(_) => {
            if let Some(session) = SESSION
                .get()
                .filter(|session| *session.auth_state.read_untracked() == AuthState::Restoring)
            {
                session.auth_state.set(AuthState::SignedOut);
            }
        }
    }
    RENEWING.set(None);
    Ok(JsValue::NULL)
}
