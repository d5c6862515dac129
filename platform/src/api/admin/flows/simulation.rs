//! The simulator's request and response.

use std::collections::BTreeMap;

use poem_openapi::Object;
use serde_json::Value;
use yunling_app::centre::ivr::simulator::{Event, Input, Simulation};

use crate::api::admin::compliance::caller_lists::ListName;
use crate::api::language::localized;

/// A call to simulate. Give either `flow` or `document`.
#[derive(Debug, Object)]
#[oai(deny_unknown_fields)]
pub(super) struct FlowSimulationRequest {
    /// The name of a stored flow.
    pub(super) flow: Option<String>,
    /// A draft `FlowDocument`.
    pub(super) document: Option<Value>,
    /// The time of the call (RFC 3339). Default: now.
    pub(super) at: Option<String>,
    /// The caller's number. Default: withheld.
    pub(super) caller: Option<String>,
    /// The number that was dialled.
    pub(super) called: Option<String>,
    /// At most 200.
    pub(super) inputs: Option<Vec<FlowInput>>,
    /// Treats the caller as being on this list. Default: their real list, with the `numbers:read`
    /// scope.
    #[oai(rename = "callerList")]
    pub(super) caller_list: Option<ListName>,
}

/// What happens next. Give exactly one field.
#[derive(Debug, Object)]
#[oai(deny_unknown_fields)]
pub(super) struct FlowInput {
    /// Keys, pressed without waiting for prompts between them.
    keys: Option<String>,
    /// The caller presses nothing.
    timeout: Option<bool>,
    /// The reply to an `ask` step, or the handover of a `stream` step:
    /// `{"next": "step", "keep": {"name": "value"}}`.
    reply: Option<Value>,
    /// `error` for an `ask` or a stream; `no_answer` for a transfer; `full`, `late` or `nobody` for a
    /// queue.
    fail: Option<String>,
}

impl From<FlowInput> for Input {
    fn from(FlowInput { keys, timeout, reply, fail }: FlowInput) -> Self {
        Self { keys, timeout: timeout.unwrap_or_default(), reply, fail }
    }
}

/// Where a simulated call is, and how it got there.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct FlowSimulation {
    /// `keys`, `ask`, `stream`, `queue`, `transfer`, `voicemail` or `ended`.
    state: String,
    flow: String,
    step: String,
    /// The URL, queue, agent or number that the call waits for.
    target: Option<String>,
    variables: BTreeMap<String, String>,
    events: Vec<FlowEvent>,
}

/// An event of a simulated call.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct FlowEvent {
    /// `step`, `say`, `key`, `invalid_key`, `timeout`, `ask`, `ask_failed`, `stream`, `stream_failed`,
    /// `queue`, `queue_left`, `transfer`, `transfer_failed`, `voicemail`, `rate`, `warning` or
    /// `hang_up`.
    #[oai(rename = "type")]
    kind: String,
    flow: String,
    step: String,
    /// The key, target or cause.
    detail: Option<String>,
    say: Option<Vec<FlowSpeech>>,
}

/// An item that the caller hears, with its variables filled in.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct FlowSpeech {
    #[oai(rename = "type")]
    kind: String,
    content: String,
    lang: String,
}

impl From<Simulation> for FlowSimulation {
    fn from(call: Simulation) -> Self {
        Self {
            state: call.state.to_owned(),
            flow: call.flow.to_string(),
            step: call.step.to_string(),
            target: call.target,
            variables: call.variables,
            events: call.events.into_iter().map(Into::into).collect(),
        }
    }
}

impl From<Event> for FlowEvent {
    fn from(event: Event) -> Self {
        let speech = event.say.map(|prompt| {
            prompt
                .contents
                .iter()
                .map(|(content, lang)| FlowSpeech {
                    kind: content.kind().to_owned(),
                    content: content.text().to_owned(),
                    lang: lang.code().to_owned(),
                })
                .collect()
        });
        Self {
            kind: event.kind.to_owned(),
            flow: event.flow.to_string(),
            step: event.step.to_string(),
            // Other details are DTMF keys and names, which are not translated.
            detail: if event.kind == "ask_failed" {
                event.detail.map(localized)
            } else {
                event.detail
            },
            say: speech,
        }
    }
}
