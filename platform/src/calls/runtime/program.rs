//! Loads the program that a row's request asks for, with its prompts.

use std::sync::Arc;

use serde::de::DeserializeOwned;
use yunling_app::agents::flow_calls::{FlowSpec, has_flow};
use yunling_app::campaigns::brief::{self, Brief};
use yunling_app::compliance::callee_caps::{self, CapCheck};
use yunling_app::conversations::status_callbacks::Listener;
use yunling_app::media::speech::Speech;
use yunling_app::requests::cache::request_of;
use yunling_app::requests::click_spec::{ClickSpec, Side, VoiceNames};
use yunling_app::{App, AppError, media};
use yunling_domain::contents::SPEECH_RULE;
use yunling_domain::conversation::{
    Conversation, DialOptions, Ringback, Voices, click_to_call, notice,
};
use yunling_domain::error_code::{
    DATABASE_UNAVAILABLE, INTERNAL, OVERLOADED, SHUTTING_DOWN, SPEECH_UNAVAILABLE,
};
use yunling_domain::{Fault, policy};
use yunling_store::RequestKind;
use yunling_store::attempts::{AttemptLane, NewAttempt};
use yunling_store::requests::{NewRequest, Request, RequestState};

use super::centre;
use super::playback::Prompts;
use crate::calls::dispatch::gate::Passed;
use crate::calls::runtime::CentreCall;

pub(crate) struct Program {
    pub(super) machine: Conversation,
    pub(super) prompts: Prompts,
    /// The second leg, if there is one.
    pub(super) callee: Option<Side>,
    /// Checked in the transaction that marks the first leg as invited.
    pub(super) cap: Option<CapCheck>,
    /// Where status callbacks go.
    pub(super) listener: Option<Listener>,
    pub(super) is_masked: bool,
    pub(super) user_data: Option<String>,
    pub(super) centre: Option<Box<CentreCall>>,
}

/// Why a conversation's first leg was not dialled.
pub(super) enum NotStarted {
    /// The database is unavailable: the row goes back into the queue.
    Retry,
    /// By this rule.
    Refused(&'static str, Fault),
}

pub(super) async fn load(
    app: &App,
    row: &NewAttempt,
    passed: &Passed,
    speech: &Speech,
) -> Result<Program, NotStarted> {
    // A queue campaign's call is left to the node that has the agents.
    if row.info.is_some() && !app.centre().is_some_and(|centre| centre.runs(&row.account)) {
        return Err(NotStarted::Retry);
    }
    let loaded = async {
        let request = request_of(app, row).await?;
        match request.kind {
            // These bypass the dispatcher.
            RequestKind::Inbound | RequestKind::Agent | RequestKind::Queue => {
                Err(AppError::new(INTERNAL))
            }
            RequestKind::Click => {
                let request = Request { accepted: request, state: RequestState::Accepted };
                click_to_call(app, row, passed, &request).map(Ok)
            }
            RequestKind::Flow => flow(app, row, passed, request).await,
            RequestKind::Notice
            | RequestKind::Captcha
            | RequestKind::Batch
            | RequestKind::Campaign => notice(app, row, passed, request, speech).await,
        }
    };
    match loaded.await {
        Ok(program) => program.map_err(|rule| NotStarted::Refused(rule, Fault::Client)),
        // The message was changed or unreadable when its texts were synthesised.
        Err(error) if error.code == SPEECH_UNAVAILABLE => {
            Err(if app.settings().speech.has_provider() || row.lane == AttemptLane::Batch {
                NotStarted::Retry
            } else {
                NotStarted::Refused(SPEECH_RULE, Fault::Platform)
            })
        }
        Err(error) => {
            tracing::warn!(%error, "failed to start a conversation");
            if [DATABASE_UNAVAILABLE, OVERLOADED, SHUTTING_DOWN].contains(&error.code) {
                return Err(NotStarted::Retry);
            }
            let rule = if row.lane == AttemptLane::Talk {
                "request_readable"
            } else {
                "contents_renderable"
            };
            Err(NotStarted::Refused(rule, error.code.fault))
        }
    }
}

pub(super) fn spec<T: DeserializeOwned>(request: &NewRequest) -> Result<T, AppError> {
    T::deserialize(&request.spec).map_err(|error| {
        AppError::new(INTERNAL).with_detail(format!("invalid stored request: {error}"))
    })
}

/// The do-not-call list and the caps may have changed while the row waited.
async fn check_callee(
    app: &App,
    row: &NewAttempt,
    passed: &Passed,
    kind: RequestKind,
) -> Result<Result<Option<CapCheck>, &'static str>, AppError> {
    let directory = app.directory();
    let Some(account) = directory.account(&row.account) else { return Ok(Ok(None)) };
    let callee = callee_caps::gather(app, account, kind, &passed.to, app.clock().now()).await?;
    Ok(match policy::ask_of_callee(callee) {
        Ok(_) => Ok(CapCheck::of(account, kind, &passed.to)),
        Err((_, rule)) => Err(rule.name()),
    })
}

async fn flow(
    app: &App,
    row: &NewAttempt,
    passed: &Passed,
    request: NewRequest,
) -> Result<Result<Program, &'static str>, AppError> {
    let cap = match check_callee(app, row, passed, request.kind).await? {
        Ok(cap) => cap,
        Err(rule) => return Ok(Err(rule)),
    };
    let (spec, user_data): (FlowSpec, _) = (spec(&request)?, request.userdata.clone());
    if !has_flow(app, &row.account, &spec.flow) {
        return Ok(Err("contents_renderable"));
    }
    let request = Request { accepted: request, state: RequestState::Accepted };
    let listener = Listener::of(app, &request, &row.conversation_id, false);
    let program = centre::flow_program(app, row, passed, spec, user_data, listener)?;
    Ok(Ok(Program { cap, ..program }))
}

/// The inner error is the rule that withholds the call.
async fn notice(
    app: &App,
    row: &NewAttempt,
    passed: &Passed,
    request: NewRequest,
    speech: &Speech,
) -> Result<Result<Program, &'static str>, AppError> {
    let (kind, mut cap) = (request.kind, None);
    let spec = if kind == RequestKind::Campaign {
        match brief::run(app, row, request.spec).await? {
            Brief::Say(spec) => spec,
            Brief::Queue { greeting, .. } if !speech.covers(&greeting) => {
                return Err(AppError::new(SPEECH_UNAVAILABLE));
            }
            Brief::Queue { queue, greeting, variables, user_data } => {
                return centre::campaign_program(
                    app, row, passed, queue, greeting, variables, user_data,
                )
                .map(Ok);
            }
            Brief::Flow { spec, user_data } => {
                return centre::flow_program(app, row, passed, spec, user_data, None).map(Ok);
            }
            Brief::Withhold(rule) => return Ok(Err(rule)),
        }
    } else {
        match check_callee(app, row, passed, kind).await? {
            Ok(check) => cap = check,
            Err(rule) => return Ok(Err(rule)),
        }
        spec(&request)?
    };
    let mut rendered = media::render(app, &passed.application, &spec, speech).await?;
    if kind == RequestKind::Captcha {
        media::render::introduce_code(app, &spec, &mut rendered);
    }
    let calls = &app.settings().calls;
    let machine = Conversation::notice(notice::Plan {
        ring_ms: calls.ring_ms,
        no_reply_ms: calls.no_reply_ms,
        max_duration_ms: calls.max_duration_ms,
        key_window_ms: calls.key_window_ms,
        max_plays: calls.max_plays,
        ..notice::Plan::new(&spec, passed.trunks.len())
    });
    let prompts = Prompts::Rendered(rendered);
    Ok(Ok(Program {
        machine,
        prompts,
        callee: None,
        cap,
        listener: None,
        is_masked: false,
        user_data: None,
        centre: None,
    }))
}

fn click_to_call(
    app: &App,
    row: &NewAttempt,
    passed: &Passed,
    request: &Request,
) -> Result<Program, AppError> {
    let spec: ClickSpec = spec(&request.accepted)?;
    let calls = &app.settings().calls;
    let options = DialOptions { trunks: 1, ring_ms: calls.ring_ms, no_reply_ms: calls.no_reply_ms };
    Ok(Program {
        machine: Conversation::click_to_call(click_to_call::Plan {
            caller: options,
            callee: options,
            voices: voices(&spec.voices, spec.ringback),
            record: spec.record,
            max_duration_s: spec.max_duration_s,
        }),
        prompts: Prompts::Named {
            application: Arc::clone(&passed.application),
            names: spec.voices,
            last_minute: spec.last_minute_voice,
        },
        callee: Some(spec.callee),
        cap: None,
        listener: Listener::of(app, request, &row.conversation_id, spec.masked),
        is_masked: spec.masked,
        user_data: request.accepted.userdata.clone(),
        centre: None,
    })
}

/// Which prompts a call has, as the state machine needs to know.
pub(super) fn voices(names: &VoiceNames, ringback: Ringback) -> Voices {
    Voices {
        greets: names.greet.is_some(),
        ringback,
        caller_voice: names.caller.is_some(),
        callee_voice: names.callee.is_some(),
    }
}
