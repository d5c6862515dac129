//! What came of a call that was asked for.

use leptos::prelude::*;
use serde::de::DeserializeOwned;

use crate::api::operations::act_on_conversation;
use crate::api::types::{CancelCall, ConversationAction, ConversationEnvelope, Envelope};
use crate::api::{Failure, Request};
use crate::lang::t;
use crate::look::keep;
use crate::page::conversation::story;
use crate::part::{Tone, Work, badge, button, code, id, toast};
use crate::session;

use super::wish::application_kept_as;

/// The call that was made last, for which application, and the request that made it.
#[derive(Clone, Copy)]
pub struct Made {
    id: RwSignal<String>,
    application: RwSignal<String>,
    curl: RwSignal<String>,
}

impl Made {
    pub fn new() -> Self {
        let text = || RwSignal::new(String::new());
        Self { id: text(), application: text(), curl: text() }
    }

    /// Makes a call by a request.
    pub fn by<T: DeserializeOwned + 'static>(
        self,
        work: Work,
        application: String,
        request: Request<T>,
        read: fn(T) -> Result<String, Failure>,
    ) {
        let curl = request.as_curl();
        work.run(async move { read(request.send().await?) }, move |id| {
            keep(&application_kept_as(), &application);
            // Together, so that the story of the call before is not told once more in between.
            self.application.set(application);
            self.curl.set(curl);
            self.id.set(id);
        });
    }
}

/// What was made, of the published surface's two envelopes.
pub fn of_voice(answer: Envelope) -> Result<String, Failure> {
    Failure::of_envelope(answer).map(|answer| answer.requestid.unwrap_or_default())
}

pub fn of_click(answer: ConversationEnvelope) -> Result<String, Failure> {
    match answer.status_code.as_str() {
        "00000" => Ok(answer.conversation_sid.unwrap_or_default()),
        code => Err(Failure::of_call(code.to_owned(), &answer.status_msg, answer.error_detail)),
    }
}

pub fn view(made: Made) -> AnyView {
    let (made_id, curl) = (made.id.get(), made.curl.get());
    let sees_calls = session::may("calls:read");
    if made_id.is_empty() {
        let note = if sees_calls {
            t(
                "拨打后将依次显示请求、规则校验、振铃、接听、按键和回调。",
                "Place a call to see its timeline: request, policy check, ringing, answer, key presses and callbacks.",
            )
        } else {
            t("拨打后，可以在这里结束通话。", "After you call, you can end the call here.")
        };
        return view! { <div class="empty"><p>{note}</p></div> }.into_any();
    }
    let shown = if sees_calls { story(&made_id) } else { dialled(made.application.get(), made_id) };
    view! {
        {shown}
        <details class="curl"><summary>{t("等效的 curl 命令", "Equivalent curl command")}</summary>{code(&curl)}</details>
    }
    .into_any()
}

/// What an agent has of a call: that it was made, and the way to end it. Its course is for roles that
/// read calls.
fn dialled(application: String, conversation: String) -> AnyView {
    let known = id(&conversation);
    let end = button("cross", t("结束通话", "End call"), move |work| {
        let account = session::account().unwrap_or_default();
        let cancel = ConversationAction::CancelCall(CancelCall {});
        let request = act_on_conversation(&account, &application, &conversation, &cancel);
        work.run(async move { of_click(request.send().await?) }, |_| {
            toast(t("通话已结束", "Call ended"));
        });
    });
    view! {
        <div class="panel dialled">
            <p>{badge(Tone::Good, t("已拨出", "Dialled"))}{known}</p>
            <p class="soft">{t(
                "先呼叫主叫，主叫接听后再呼叫被叫。",
                "The caller's phone rings first. When the caller answers, the callee is dialled.",
            )}</p>
            {end}
        </div>
    }
    .into_any()
}
