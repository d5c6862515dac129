//! The result of a test call.

use leptos::prelude::*;
use serde::de::DeserializeOwned;

use super::call_form::application_storage_key;
use crate::api::operations::act_on_conversation;
use crate::api::types::{CancelCall, ConversationAction, ConversationEnvelope, Envelope};
use crate::api::{Failure, Request};
use crate::components::{ActionButton, Mutation, Tone, badge, code, id_chip, toast};
use crate::lang::t;
use crate::pages::conversation::Timeline;
use crate::session;
use crate::theme::save_pref;

/// The most recent test call: its ID, its application and the equivalent curl command.
#[derive(Clone, Copy)]
pub struct LastCall {
    id: RwSignal<String>,
    application: RwSignal<String>,
    curl: RwSignal<String>,
}

impl LastCall {
    pub fn new() -> Self {
        let text = || RwSignal::new(String::new());
        Self { id: text(), application: text(), curl: text() }
    }

    /// Sends the request that places the call.
    pub fn place<T: DeserializeOwned + 'static>(
        self,
        mutation: Mutation,
        application: String,
        request: Request<T>,
        extract_id: fn(T) -> Result<String, Failure>,
    ) {
        let curl = request.to_curl();
        mutation.run(async move { extract_id(request.send().await?) }, move |id| {
            save_pref(&application_storage_key(), &application);
            // Set together, so that the previous call's timeline is not rendered again in between.
            self.application.set(application);
            self.curl.set(curl);
            self.id.set(id);
        });
    }
}

/// Returns the request ID from a notice or captcha response, or its error.
pub fn extract_request_id(envelope: Envelope) -> Result<String, Failure> {
    Failure::check_envelope(envelope).map(|envelope| envelope.requestid.unwrap_or_default())
}

pub fn extract_conversation_id(envelope: ConversationEnvelope) -> Result<String, Failure> {
    match envelope.status_code.as_str() {
        "00000" => Ok(envelope.conversation_sid.unwrap_or_default()),
        code => Err(Failure::from_call_error(
            code.to_owned(),
            &envelope.status_msg,
            envelope.error_detail,
        )),
    }
}

pub fn view(last_call: LastCall) -> AnyView {
    let (call_id, curl) = (last_call.id.get(), last_call.curl.get());
    let can_read_calls = session::has_scope("calls:read");
    if call_id.is_empty() {
        let note = if can_read_calls {
            t(
                "拨打后将依次显示请求、规则校验、振铃、接听、按键和回调。",
                "Place a call to see its timeline: request, policy check, ringing, answer, key presses and callbacks.",
            )
        } else {
            t("拨打后，可以在这里结束通话。", "After you call, you can end the call here.")
        };
        return view! { <div class="empty"><p>{note}</p></div> }.into_any();
    }
    let content = if can_read_calls {
        view! { <Timeline id=call_id.clone()/> }.into_any()
    } else {
        dialled_view(last_call.application.get(), call_id)
    };
    view! {
        {content}
        <details class="curl"><summary>{t("等效的 curl 命令", "Equivalent curl command")}</summary>{code(&curl)}</details>
    }
    .into_any()
}

/// The view for an agent, whose role cannot read the timeline: a confirmation and a hang-up button.
fn dialled_view(application: String, conversation: String) -> AnyView {
    let id_view = id_chip(&conversation);
    let on_click = move |mutation: Mutation| {
        let account = session::account().unwrap_or_default();
        let cancel = ConversationAction::CancelCall(CancelCall {});
        let request = act_on_conversation(&account, &application, &conversation, &cancel);
        mutation.run(async move { extract_conversation_id(request.send().await?) }, |_| {
            toast(t("通话已结束", "Call ended"));
        });
    };
    let end =
        view! { <ActionButton icon="cross" label=t("结束通话", "End call") on_click/> }.into_any();
    view! {
        <div class="panel dialled">
            <p>{badge(Tone::Good, t("已拨出", "Dialled"))}{id_view}</p>
            <p class="soft">{t(
                "先呼叫主叫，主叫接听后再呼叫被叫。",
                "The caller's phone rings first. When the caller answers, the callee is dialled.",
            )}</p>
            {end}
        </div>
    }
    .into_any()
}
