//! Loads the state machine and prompts for an attempt's request.

use std::sync::Arc;

use serde::de::DeserializeOwned;
use yunling_app::centre::agents::flow_calls::{FlowSpec, has_flow};
use yunling_app::compliance::callee_caps::{self, CapCheck};
use yunling_app::compliance::caller_lists;
use yunling_app::config::snapshot::Application;
use yunling_app::conversations::status_callbacks::StatusTarget;
use yunling_app::media::review::ContentGate;
use yunling_app::media::speech::SynthesisedTexts;
use yunling_app::outbound::campaigns::prepare_call;
use yunling_app::outbound::campaigns::prepare_call::PreparedCall;
use yunling_app::requests::cache::request_of;
use yunling_app::requests::click_to_call_spec::{ClickToCallSpec, PromptNames};
use yunling_app::requests::control;
use yunling_app::requests::policy_check::PartySpec;
use yunling_app::{App, AppError, media};
use yunling_domain::billing::Shortfall;
use yunling_domain::campaign::{CampaignContents, Variables};
use yunling_domain::centre::caller_list::CallerList;
use yunling_domain::contents::{NoticeSpec, SPEECH_RULE};
use yunling_domain::conversation::{
    ClickToCallPrompts, Conversation, DialOptions, Ringback, click_to_call, notice,
};
use yunling_domain::error_code::{
    CONTENT_NOT_APPROVED, DATABASE_UNAVAILABLE, INTERNAL, OVERLOADED, SHUTTING_DOWN,
    SPEECH_UNAVAILABLE,
};
use yunling_domain::policy::Rule;
use yunling_domain::{Fault, policy};
use yunling_store::RequestKind;
use yunling_store::attempts::{DialPriority, NewAttempt};
use yunling_store::requests::{NewRequest, Request, RequestState};

use super::centre;
use super::playback::Prompts;
use crate::calls::dispatch::call_admission::DialGrant;
use crate::calls::runtime::CentreCall;

pub(crate) struct CallLogic {
    pub(super) machine: Conversation,
    pub(super) prompts: Prompts,
    /// The second leg, if there is one.
    pub(super) callee: Option<PartySpec>,
    /// Checked in the transaction that marks the first leg as invited.
    pub(super) cap: Option<CapCheck>,
    /// The destination of status callbacks.
    pub(super) status_target: Option<StatusTarget>,
    pub(super) is_masked: bool,
    pub(super) is_vip: bool,
    pub(super) user_data: Option<String>,
    pub(super) centre: Option<Box<CentreCall>>,
}

/// The reason why a conversation's task stops without an outcome.
pub(super) enum Aborted {
    /// The database is unavailable: the row goes back into the queue.
    Retry,
    /// Refused by the named rule.
    Refused(&'static str, Fault),
    /// A batch or campaign row that cannot be paid for: it waits.
    NoFunds(Shortfall),
    /// Another node has taken the conversation.
    TakenOver,
}

pub(super) async fn load(
    app: &App,
    row: &NewAttempt,
    grant: &DialGrant,
    speech: &SynthesisedTexts,
) -> Result<CallLogic, Aborted> {
    // A queue campaign's call is left to the node that has the agents.
    if row.info.is_some() && !app.centre().is_some_and(|centre| centre.accepts_calls(&row.account))
    {
        return Err(Aborted::Retry);
    }
    let config_version = app.config().version();
    let loaded = async {
        let request = request_of(app, row).await?;
        match request.kind {
            // These bypass the dispatcher.
            RequestKind::Inbound | RequestKind::Agent | RequestKind::Queue => {
                Err(AppError::new(INTERNAL))
            }
            RequestKind::ClickToCall => {
                let request = Request { accepted: request, state: RequestState::Accepted };
                click_to_call_logic(app, row, Arc::clone(&grant.application), &request)
                    .await
                    .map(Ok)
            }
            RequestKind::Flow => flow_logic(app, row, grant, request).await,
            RequestKind::Notice
            | RequestKind::Captcha
            | RequestKind::Batch
            | RequestKind::Campaign => notice_logic(app, row, grant, request, speech).await,
        }
    };
    match loaded.await {
        Ok(logic) => logic.map_err(|rule| Aborted::Refused(rule, Fault::Client)),
        Err(error) if error.code == CONTENT_NOT_APPROVED => {
            Err(Box::pin(withhold_unapproved(app, row, config_version)).await)
        }
        // The message was changed or unreadable when its texts were synthesised.
        Err(error) if error.code == SPEECH_UNAVAILABLE => {
            Err(if app.settings().speech.has_provider() || row.priority == DialPriority::Batch {
                Aborted::Retry
            } else {
                Aborted::Refused(SPEECH_RULE, Fault::Platform)
            })
        }
        Err(error) => {
            tracing::warn!(%error, "failed to start a conversation");
            if [DATABASE_UNAVAILABLE, OVERLOADED, SHUTTING_DOWN].contains(&error.code) {
                return Err(Aborted::Retry);
            }
            let rule = if row.priority == DialPriority::Interactive {
                "request_readable"
            } else {
                "contents_renderable"
            };
            Err(Aborted::Refused(rule, error.code.fault))
        }
    }
}

/// Refuses a single call. A batch or campaign pauses instead, and keeps its numbers.
async fn withhold_unapproved(app: &App, row: &NewAttempt, config_version: i64) -> Aborted {
    // Another node may have stored the approval a moment ago.
    if app.refresh_in_cluster().await.is_err() || app.config().version() != config_version {
        return Aborted::Retry;
    }
    if row.priority != DialPriority::Batch {
        return Aborted::Refused(Rule::ContentApproved.name(), Fault::Client);
    }
    control::pause_request(app, row, CONTENT_NOT_APPROVED.name).await;
    Aborted::Retry
}

/// Prepares a campaign's call, and checks its content. A row whose own values are refused is
/// skipped, because no approval could let it through.
async fn prepare_campaign_call(
    app: &App,
    row: &NewAttempt,
    application: &Application,
    request: NewRequest,
) -> Result<PreparedCall, AppError> {
    let gate = ContentGate::new(app, application);
    let message = gate.is_on().then(|| parse_spec::<CampaignContents>(&request)).transpose()?;
    let call = prepare_call::prepare_call(app, row, request.spec).await?;
    let Some(message) = message else { return Ok(call) };
    let is_allowed = match &call {
        PreparedCall::Skip(_) => true,
        PreparedCall::Flow { spec, .. } => {
            gate.check_flow(&spec.flow, &Variables::new())?;
            gate.check_flow(&spec.flow, &spec.variables).is_ok()
        }
        PreparedCall::Notice(NoticeSpec { contents, .. })
        | PreparedCall::Queue { greeting: contents, .. } => gate.allows_row(&message, contents)?,
    };
    Ok(if is_allowed { call } else { PreparedCall::Skip(Rule::ContentApproved.name()) })
}

pub(super) fn parse_spec<T: DeserializeOwned>(request: &NewRequest) -> Result<T, AppError> {
    T::deserialize(&request.spec).map_err(|error| {
        AppError::new(INTERNAL).with_detail(format!("invalid stored request: {error}"))
    })
}

/// Checks the do-not-call list and the caps again, because they may have changed while the row
/// waited.
async fn check_callee(
    app: &App,
    row: &NewAttempt,
    grant: &DialGrant,
    kind: RequestKind,
) -> Result<Result<Option<CapCheck>, &'static str>, AppError> {
    let config = app.config();
    let Some(account) = config.account(&row.account) else { return Ok(Ok(None)) };
    let callee = callee_caps::callee_details_at_tick(app, account, kind, &grant.to).await?;
    Ok(match policy::check_callee(callee) {
        Ok(_) => Ok(CapCheck::new(account, kind, &grant.to)),
        Err((_, rule)) => Err(rule.name()),
    })
}

async fn flow_logic(
    app: &App,
    row: &NewAttempt,
    grant: &DialGrant,
    request: NewRequest,
) -> Result<Result<CallLogic, &'static str>, AppError> {
    let cap = match check_callee(app, row, grant, request.kind).await? {
        Ok(cap) => cap,
        Err(rule) => return Ok(Err(rule)),
    };
    let (spec, user_data): (FlowSpec, _) = (parse_spec(&request)?, request.userdata.clone());
    if !has_flow(app, &row.account, &spec.flow) {
        return Ok(Err("contents_renderable"));
    }
    ContentGate::new(app, &grant.application).check_flow(&spec.flow, &spec.variables)?;
    let request = Request { accepted: request, state: RequestState::Accepted };
    let status_target = StatusTarget::for_request(app, &request, &row.conversation_id, false);
    let logic =
        Box::pin(centre::flow_logic(app, row, grant, spec, user_data, status_target)).await?;
    Ok(Ok(CallLogic { cap, ..logic }))
}

/// The inner error is the rule that withholds the call.
async fn notice_logic(
    app: &App,
    row: &NewAttempt,
    grant: &DialGrant,
    request: NewRequest,
    speech: &SynthesisedTexts,
) -> Result<Result<CallLogic, &'static str>, AppError> {
    let (kind, mut cap) = (request.kind, None);
    let spec = if kind == RequestKind::Campaign {
        match prepare_campaign_call(app, row, &grant.application, request).await? {
            PreparedCall::Notice(spec) => spec,
            PreparedCall::Queue { greeting, .. } if !speech.covers(&greeting) => {
                return Err(AppError::new(SPEECH_UNAVAILABLE));
            }
            PreparedCall::Queue { queue, greeting, variables, user_data } => {
                let logic =
                    centre::campaign_logic(app, row, grant, queue, greeting, variables, user_data);
                return Box::pin(logic).await.map(Ok);
            }
            PreparedCall::Flow { spec, user_data } => {
                let logic = centre::flow_logic(app, row, grant, spec, user_data, None);
                return Box::pin(logic).await.map(Ok);
            }
            PreparedCall::Skip(rule) => return Ok(Err(rule)),
        }
    } else {
        match check_callee(app, row, grant, kind).await? {
            Ok(check) => cap = check,
            Err(rule) => return Ok(Err(rule)),
        }
        parse_spec(&request)?
    };
    let mut rendered = media::render(app, &grant.application, &spec, speech).await?;
    if kind == RequestKind::Captcha {
        media::render::prepend_code_intro(app, &spec, &mut rendered);
    }
    let calls = &app.settings().calls;
    let machine = Conversation::notice(notice::Plan {
        ring_ms: calls.ring_ms,
        no_reply_ms: calls.no_reply_ms,
        max_duration_ms: calls.max_duration_ms,
        key_window_ms: calls.key_window_ms,
        max_plays: calls.max_plays,
        ..notice::Plan::new(&spec, grant.trunks.len())
    });
    let prompts = Prompts::Rendered(rendered);
    Ok(Ok(CallLogic {
        machine,
        prompts,
        callee: None,
        cap,
        status_target: None,
        is_masked: false,
        is_vip: false,
        user_data: None,
        centre: None,
    }))
}

pub(super) async fn click_to_call_logic(
    app: &App,
    row: &NewAttempt,
    application: Arc<Application>,
    request: &Request,
) -> Result<CallLogic, AppError> {
    let spec: ClickToCallSpec = parse_spec(&request.accepted)?;
    // Only an agent's events show it, so other calls skip the lookup.
    let is_from_agent = app
        .config()
        .account(&row.account)
        .is_some_and(|account| account.agent_phones.agent_at(&row.to_number).is_some());
    let callee = &request.accepted.to_raw;
    let is_vip = is_from_agent
        && Box::pin(caller_lists::list_of(app, &row.account, callee, "")).await
            == Some(CallerList::Vip);
    let calls = &app.settings().calls;
    let options = DialOptions { trunks: 1, ring_ms: calls.ring_ms, no_reply_ms: calls.no_reply_ms };
    Ok(CallLogic {
        machine: Conversation::click_to_call(click_to_call::Plan {
            caller: options,
            callee: options,
            voices: describe_voices(&spec.voices, spec.ringback),
            record: spec.record,
            max_duration_s: spec.max_duration_s,
        }),
        prompts: Prompts::Named {
            application,
            names: spec.voices,
            last_minute: spec.last_minute_voice,
        },
        callee: Some(spec.callee),
        cap: None,
        status_target: StatusTarget::for_request(app, request, &row.conversation_id, spec.masked),
        is_masked: spec.masked,
        is_vip,
        user_data: request.accepted.userdata.clone(),
        centre: None,
    })
}

/// Describes to the state machine which prompts a call has.
pub(super) fn describe_voices(names: &PromptNames, ringback: Ringback) -> ClickToCallPrompts {
    ClickToCallPrompts {
        greets: names.greet.is_some(),
        ringback,
        caller_voice: names.caller.is_some(),
        callee_voice: names.callee.is_some(),
    }
}
