//! Who is signed in. The access token is in memory only and lives for minutes; the next one comes by a
//! cookie that no script can read.

use std::cell::RefCell;
use std::sync::OnceLock;

use js_sys::Promise;
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::{JsFuture, future_to_promise};

use crate::api::Failure;
use crate::api::operations::{end_session, refresh_session, sign_in as ask_to_sign_in};
use crate::api::types::{Credentials, Me, Role, SignedIn};
use crate::look::{keep, recall};
use crate::time;

/// That somebody has signed in here and not out: a first visit asks for no session.
const KNOWN_AS: &str = "yunling.session";
/// The account that an operator or a parent acts in, as long as the tab is open.
const ACTING_AS: &str = "yunling.account";
/// What people call that account.
const ACTING_NAME: &str = "yunling.account-name";
/// The zone of that account's call records.
const ACTING_ZONE: &str = "yunling.account-zone";
/// A token is renewed so long before it runs out.
const EARLY_MS: f64 = 30_000.0;

struct Token {
    header: String,
    until_ms: f64,
}

thread_local! {
    static TOKEN: RefCell<Option<Token>> = const { RefCell::new(None) };
    static RENEWING: RefCell<Option<Promise>> = const { RefCell::new(None) };
}

static SESSION: OnceLock<Session> = OnceLock::new();

#[derive(Clone, Copy)]
struct Session {
    who: RwSignal<Who>,
    acting_in: RwSignal<Option<String>>,
}

/// What is known of the reader.
#[derive(Debug, Clone, PartialEq)]
pub enum Who {
    /// The browser may have a session: that is being asked.
    Unknown,
    /// Nobody is signed in.
    Nobody,
    /// Somebody is.
    Somebody(Me),
}

/// Goes on with the session of this browser, if it has one. Called once.
pub fn begin() {
    let acting_in = tab().and_then(|tab| tab.get_item(ACTING_AS).ok()?);
    let is_known = recall(KNOWN_AS).is_some_and(|known| !known.is_empty());
    let who = RwSignal::new(if is_known { Who::Unknown } else { Who::Nobody });
    let _ = SESSION.set(Session { who, acting_in: RwSignal::new(acting_in) });
    if is_known {
        spawn_local(async { drop(renewed().await) });
    }
}

/// Storage that lasts as long as the browser tab.
pub fn tab() -> Option<web_sys::Storage> {
    window().session_storage().ok()?
}

/// Who is signed in, tracked.
pub fn who() -> Who {
    SESSION.get().map_or(Who::Nobody, |session| session.who.get())
}

/// The signed-in user, tracked.
pub fn me() -> Option<Me> {
    match who() {
        Who::Somebody(me) => Some(me),
        Who::Unknown | Who::Nobody => None,
    }
}

/// The account whose things are shown, tracked; an operator has none before one is chosen.
pub fn account() -> Option<String> {
    acting_in().or_else(home)
}

/// The account that the reader is a user of, tracked; operators have none.
pub fn home() -> Option<String> {
    me()?.account.map(|account| account.sid)
}

/// Whether the reader runs the platform.
pub fn is_operator() -> bool {
    me().is_some_and(|me| me.role == Role::Operator)
}

/// Whether the reader's role has a scope, such as `calls:read`.
pub fn may(scope: &str) -> bool {
    me().is_some_and(|me| me.scopes.iter().any(|has| has == scope))
}

/// The account that was chosen to act in, tracked.
pub fn acting_in() -> Option<String> {
    SESSION.get()?.acting_in.get()
}

/// What people call that account; `""` where it has no name.
pub fn acting_name() -> String {
    tab().and_then(|tab| tab.get_item(ACTING_NAME).ok()?).unwrap_or_default()
}

/// Acts in another account from now on: an operator in any, a parent in its own sub-accounts. Instants
/// are shown in its zone, as its call records have them.
pub fn act_in(account: &str, name: &str, zone: &str) {
    if let Some(tab) = tab() {
        let _ = tab.set_item(ACTING_AS, account);
        let _ = tab.set_item(ACTING_NAME, name);
        let _ = tab.set_item(ACTING_ZONE, zone);
    }
    time::set_zone(Some(zone));
    if let Some(session) = SESSION.get() {
        session.acting_in.set(Some(account.to_owned()));
    }
}

/// Acts in no other account any more.
pub fn leave() {
    if let Some(tab) = tab() {
        let _ = tab.remove_item(ACTING_AS);
        let _ = tab.remove_item(ACTING_NAME);
        let _ = tab.remove_item(ACTING_ZONE);
    }
    if let Some(session) = SESSION.get() {
        if let Who::Somebody(me) = &*session.who.read_untracked() {
            time::set_zone(Some(&me.zone));
        }
        session.acting_in.set(None);
    }
}

/// Signs in.
///
/// # Errors
/// The API's refusal; `second_factor_required` and `choose_account` ask for more.
pub async fn sign_in(credentials: Credentials) -> Result<(), Failure> {
    enter(ask_to_sign_in(&credentials).send().await?);
    Ok(())
}

/// Takes over what a sign-in, a renewal or an accepted invitation has given.
pub fn enter(given: SignedIn) {
    let header = format!("Bearer {}", given.access_token);
    TOKEN.set(Some(Token { header, until_ms: time::ms(&given.expires_at) }));
    keep(KNOWN_AS, "yes");
    let elsewhere = tab().and_then(|tab| tab.get_item(ACTING_ZONE).ok()?);
    time::set_zone(Some(elsewhere.as_deref().unwrap_or(&given.me.zone)));
    if let Some(session) = SESSION.get() {
        // The second factor is what readers change while signed in, and its page asks for it. Known
        // here, it would have the next renewal draw everything anew, and empty a form that is being
        // filled in.
        let who = Who::Somebody(Me { second_factor: false, ..given.me });
        if *session.who.read_untracked() != who {
            session.who.set(who);
        }
    }
}

/// Signs out, here and at the server.
pub fn sign_out() {
    spawn_local(async {
        let _ = end_session("current").send().await;
        forget();
    });
}

fn forget() {
    TOKEN.set(None);
    keep(KNOWN_AS, "");
    leave();
    if let Some(session) = SESSION.get() {
        session.who.set(Who::Nobody);
    }
}

/// Has the next page load look for a session: somebody leaves to sign in at a provider's.
pub fn expect() {
    keep(KNOWN_AS, "yes");
}

/// The value of the `Authorization` header, good for the next seconds.
pub async fn credential() -> Option<String> {
    let known = TOKEN
        .with_borrow(|token| token.as_ref().map(|token| (token.header.clone(), token.until_ms)));
    match known {
        Some((_, until_ms)) if until_ms < time::now() + EARLY_MS => renewed().await,
        known => known.map(|(header, _)| header),
    }
}

/// A new credential in place of one that is not taken any more. Whoever asks meanwhile gets the same
/// one; where there is none any more, somebody has to sign in.
pub async fn renewed() -> Option<String> {
    let renewing = RENEWING.with_borrow_mut(|renewing| {
        renewing.get_or_insert_with(|| future_to_promise(renew())).clone()
    });
    let _ = JsFuture::from(renewing).await;
    TOKEN.with_borrow(|token| token.as_ref().map(|token| token.header.clone()))
}

async fn renew() -> Result<JsValue, JsValue> {
    match refresh_session().without_credential().send().await {
        Ok(given) => enter(given),
        Err(failure) if (400..500).contains(&failure.problem.status) => forget(),
        // The server is away. The old token may still hold, and the next request asks again.
        Err(_) => {
            if let Some(session) =
                SESSION.get().filter(|session| *session.who.read_untracked() == Who::Unknown)
            {
                session.who.set(Who::Nobody);
            }
        }
    }
    RENEWING.set(None);
    Ok(JsValue::NULL)
}
