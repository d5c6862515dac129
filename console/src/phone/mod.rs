//! The user's agent phone, which runs on PhoneKit (the browser SDK). It belongs to the browser tab,
//! not to a page, so a call survives navigation. The phone bar is only a view of it.

mod kit;

use std::sync::OnceLock;

use kit::invoke;
use leptos::prelude::*;
use leptos::task::spawn_local;
use serde_json::{Value, json};

use crate::api::Failure;
use crate::api::operations::mint_agent_token;
use crate::lang::t;
use crate::{router, session};

/// Set while this tab uses the phone, so that a reload reconnects on any page.
const IN_USE_KEY: &str = "yunling.phone";

static PHONE: OnceLock<Phone> = OnceLock::new();

#[derive(Debug, Clone, Default, PartialEq)]
pub enum Connection {
    #[default]
    Off,
    Connecting,
    /// With the agent's number.
    Connected(String),
    Failed(Box<Failure>),
}

#[derive(Clone, Copy, Default)]
pub struct Phone {
    pub connection: RwSignal<Connection>,
    /// The ID of the current or last call.
    pub conversation: RwSignal<Option<String>>,
    is_busy: RwSignal<bool>,
    is_wrapping_up: RwSignal<bool>,
    is_signed_in: StoredValue<bool>,
    phone_type: StoredValue<Value>,
    /// The language that PhoneKit was started in.
    lang: StoredValue<&'static str>,
}

pub fn phone() -> Phone {
    *PHONE.get_or_init(Phone::default)
}

/// Binds the phone to the console session. Called once, outside any page.
pub fn init() {
    let phone = phone();
    let is_signed_in = Memo::new(|_| session::me().is_some());
    Effect::new(move |_| {
        if !is_signed_in.get() {
            phone.disconnect();
        } else if session::tab_storage()
            .is_some_and(|storage| matches!(storage.get_item(IN_USE_KEY), Ok(Some(_))))
        {
            phone.connect();
        }
    });
}

impl Phone {
    /// Connects as the user's agent. An idle phone reconnects if the language has changed.
    pub fn connect(self) {
        spawn_local(self.open());
    }

    async fn open(self) {
        let lang = t("zh", "en");
        match self.connection.get_untracked() {
            Connection::Connecting => return,
            Connection::Connected(_)
                if self.lang.get_value() == lang || self.is_busy.get_untracked() =>
            {
                return;
            }
            _ => self.connection.set(Connection::Connecting),
        }
        self.lang.set_value(lang);
        let result = start(lang).await;
        set_in_use(result.is_ok());
        self.connection.set(
            result.map_or_else(|failure| Connection::Failed(failure.into()), Connection::Connected),
        );
        if untrack(session::me).is_none() {
            self.disconnect();
        }
    }

    /// Starts a call or a supervision from any page. A supervisor who is signed out is
    /// first signed in as paused, so that queues offer them nothing.
    pub async fn perform(self, operation: &str, params: Value) -> Result<Value, Failure> {
        self.open().await;
        if let Connection::Failed(failure) = self.connection.get_untracked() {
            return Err(*failure);
        }
        if !self.is_signed_in.get_value() {
            invoke("login", json!({ "phoneType": self.phone_type.get_value(), "workStatus": "2" }))
                .await?;
        }
        invoke(operation, params).await
    }

    fn disconnect(self) {
        if self.connection.get_untracked() == Connection::Off {
            return;
        }
        set_in_use(false);
        self.connection.set(Connection::Off);
        self.conversation.set(None);
        self.is_busy.set(false);
        self.is_wrapping_up.set(false);
        spawn_local(async { drop(invoke("destroy", json!({})).await) });
    }

    /// The user's agent number while connected, tracked.
    pub fn agent(self) -> Option<String> {
        match self.connection.get() {
            Connection::Connected(agent) => Some(agent),
            _ => None,
        }
    }
}

fn set_in_use(is_in_use: bool) {
    if let Some(storage) = session::tab_storage() {
        let _ = if is_in_use {
            storage.set_item(IN_USE_KEY, "yes")
        } else {
            storage.remove_item(IN_USE_KEY)
        };
    }
}

/// Loads and initialises PhoneKit as the user's agent. Returns the agent's number.
async fn start(lang: &str) -> Result<String, Failure> {
    let mut request = mint_agent_token();
    if let Some(home) = untrack(session::home_account) {
        request = request.in_account(&home);
    }
    let mut params = json!(request.send().await.map_err(explain)?);
    kit::load(handle_event).await.map_err(|_| Failure::unreachable())?;
    let agent = params["agentNo"].as_str().unwrap_or_default().to_owned();
    params["url"] = json!(router::base_url());
    params["lang"] = json!(lang);
    params["alerts"] = json!(true);
    params["shortcuts"] = json!(true);
    let state = invoke("init", params).await?;
    phone().is_signed_in.set_value(state["workStatus"] != "0");
    phone().phone_type.set_value(state["phoneType"].clone());
    phone().is_wrapping_up.set(state["pauseCause"] == "wrapup");
    Ok(agent)
}

fn explain(mut failure: Failure) -> Failure {
    if failure.problem.status == 404 {
        let (title, advice) = not_linked();
        (failure.problem.title, failure.problem.detail) =
            (title.to_owned(), Some(advice.to_owned()));
    }
    failure
}

/// The message for a user who has no agent: the cause and the remedy.
pub fn not_linked() -> (&'static str, &'static str) {
    (
        t("您还没有关联坐席", "You are not linked to an agent"),
        t(
            "请管理员在坐席的“关联用户”中选择您。",
            "Ask an admin to choose you as an agent's linked user.",
        ),
    )
}

fn handle_event(name: &str, event: Value) {
    let phone = phone();
    match name {
        "call" => {
            phone.is_busy.set(event["callState"] != "idle");
            phone.conversation.set(event["conversationSid"].as_str().map(str::to_owned));
        }
        "status" => {
            phone.is_wrapping_up.set(event["pauseCause"] == "wrapup");
            phone.is_signed_in.set_value(event["workStatus"] != "");
        }
        "supervise" => phone.is_busy.set(event["state"] != "ended"),
        // The token has expired during a long sleep.
        "conn" if event == "auth_fail" && untrack(|| phone.agent()).is_some() => {
            phone.connection.set(Connection::Off);
            phone.connect();
        }
        // A call that is still in progress is reported again.
        "warning" if event["name"] == "eventsLost" => phone.is_busy.set(false),
        _ => {}
    }
}

/// PhoneKit's toolbar.
#[component]
pub fn Bar() -> impl IntoView {
    view! { <iframe class="phone-bar" title=t("电话条", "Phone bar") src=router::href("/PhoneKit/template/template.html?theme=auto")></iframe> }
}

/// The phone bar on other pages, during a call and its wrap-up. It stays while a note is being
/// written, until the user returns to the page.
#[component]
pub fn Dock() -> impl IntoView {
    let phone = phone();
    let returned = Trigger::new();
    let listeners = ["click", "keyup"]
        .map(|name| window_event_listener_untyped(name, move |_| returned.notify()));
    on_cleanup(|| listeners.into_iter().for_each(WindowListenerHandle::remove));
    let is_shown = Memo::new(move |was_shown| {
        returned.track();
        let is_writing = was_shown == Some(&true) && kit::is_writing_note();
        (phone.is_busy.get() || phone.is_wrapping_up.get() || is_writing)
            && router::path() != "/desk"
    });
    move || is_shown.get().then(|| view! { <div class="phone-dock"><Bar/></div> })
}
