//! Accepts or rejects INVITEs from trunks and phones.

use std::sync::Arc;
use std::time::Duration;

use yunling_app::AppError;
use yunling_app::centre::agents::{self, AgentDial};
use yunling_app::config::documents::IdentityName;
use yunling_app::config::snapshot::{Account, ConfigSnapshot, InboundNumber, Trunk};
use yunling_app::ports::{AgentRef, Centre};
use yunling_domain::centre::acd::Assignment;
use yunling_domain::centre::feature_code::FeatureCode;
use yunling_domain::centre::{Agent, Destination, PhoneType, acd};
use yunling_domain::conversation::centre::{Command, Message, Origin};
use yunling_domain::numbers::from_trunk;
use yunling_domain::{AccountId, Number, error_code};
use yunling_switch_contract::{Incoming, PhoneId, Source};

use super::start::new_conversation_id;
use crate::calls::centre::start::CallStart;
use crate::calls::context::CallContext;
use crate::calls::dispatch::admission::Share;
use crate::calls::runtime::{CentreCall, Invite};

/// A SIP rejection status, or `TRYING`. A refused INVITE leaves no record.
type Status = u16;

const MAX_CALLER_CHARS: usize = 24;

/// The status of an INVITE that waits for a channel lease, or for its account to be loaded.
const TRYING: Status = 100;
const RETRY_INTERVAL: Duration = Duration::from_millis(5);
const MAX_WAIT: Duration = Duration::from_secs(3);

pub(super) fn receive(context: &Arc<CallContext>, incoming: Incoming) {
    let accepted = match &incoming.source {
        // A draining node still serves the agents that it has not handed over.
        Source::Phone(phone) if is_agent_awaiting_handover(context, phone) => {
            accept_from_phone(context, phone, incoming.clone())
        }
        _ if context.app.is_draining() => Err(503),
        Source::Trunks(trunks) => accept_from_trunk(context, trunks, incoming.clone()),
        Source::Phone(phone) => accept_from_phone(context, phone, incoming.clone()),
    };
    match accepted {
        Ok(()) => {}
        // The engine limits the number of INVITEs that await a decision.
        Err(TRYING) if incoming.at.elapsed() < MAX_WAIT => {
            let context = Arc::clone(context);
            tokio::spawn(async move {
                tokio::time::sleep(RETRY_INTERVAL).await;
                receive(&context, incoming);
            });
        }
        Err(code) => refuse(context, &incoming, if code == TRYING { 503 } else { code }),
    }
}

fn refuse(context: &CallContext, incoming: &Incoming, code: Status) {
    metrics::counter!("yunling_inbound_refused_total", "code" => code.to_string()).increment(1);
    context.engine.refuse(incoming.id, code);
}

fn is_agent_awaiting_handover(context: &CallContext, phone: &PhoneId) -> bool {
    let account = AccountId::new(Arc::clone(&phone.account));
    !context.centres.owns_acd(&account) && context.centres.serves_agent(&account, &phone.user)
}

/// Finds the inbound number that an INVITE from one of these trunks is addressed to.
pub(super) fn find_number<'a>(
    config: &'a ConfigSnapshot,
    trunks: &[Arc<str>],
    users: [&String; 2],
) -> Option<(&'a Arc<Trunk>, &'a Arc<Account>, &'a InboundNumber)> {
    users.into_iter().find_map(|user| {
        enabled_trunks(config, trunks).find_map(|trunk| {
            let (account, did) = config.inbound_number(&parse_number(user, trunk)?)?;
            did.trunks
                .as_ref()
                .is_none_or(|allowed| allowed.contains(&trunk.name))
                .then_some((trunk, account, did))
        })
    })
}

fn enabled_trunks<'a>(
    config: &'a ConfigSnapshot,
    trunks: &[Arc<str>],
) -> impl Iterator<Item = &'a Arc<Trunk>> {
    trunks.iter().filter_map(|name| config.trunk(name)).filter(|trunk| trunk.enabled)
}

fn accept_from_trunk(
    context: &Arc<CallContext>,
    trunks: &[Arc<str>],
    incoming: Incoming,
) -> Result<(), Status> {
    let config = context.app.config();
    let found = find_number(&config, trunks, [&incoming.request_user, &incoming.to_user]);
    let Some((trunk, account, did)) = found else {
        let first = enabled_trunks(&config, trunks).next();
        tracing::info!(trunk = first.map(|trunk| &*trunk.name), number = ?incoming.request_user, "refused a call to an unknown inbound number");
        return Err(if first.is_none() { 403 } else { 404 });
    };
    if account.suspended {
        return Err(403);
    }
    let callers = [Some(&incoming.from_user), incoming.asserted_user.as_ref()];
    let is_loop = |caller: Number| context.centres.ringing_forwards.is_loop(&did.number, &caller);
    if callers.into_iter().flatten().filter_map(|user| parse_number(user, trunk)).any(is_loop) {
        tracing::warn!(account = %account.id, number = %did.number, "refused a forwarded call that was diverted back to its inbound number");
        metrics::counter!("yunling_forwarding_loops_total").increment(1);
        return Err(482);
    }
    if super::has_contact_centre(account) && !context.centres.owns_acd(&account.id) {
        return Err(if context.centres.remote_acd_owner(&account.id).is_some() {
            503
        } else {
            TRYING
        });
    }
    let call = CentreCall::new(&context.app, &account.id, &did.application).or(Err(404_u16))?;
    let accounts: Vec<_> = std::iter::once(account).chain(config.parent_of(&account.id)).collect();
    let admission = &context.admission;
    let permit = match admission.acquire(&accounts, trunk, Share::Full, context.app.clock().now()) {
        Ok(permit) => permit,
        Err(blocked) if !blocked.is_lease_pending => return Err(486),
        Err(_) if context.app.store().writer().is_available() => return Err(TRYING),
        // No channel can be leased during an outage, so only this node's count limits the calls.
        Err(_) => {
            let parent = config.parent_of(&account.id).map(|parent| &parent.id);
            admission.force_acquire(&account.id, parent, &trunk.name)
        }
    };
    let call = CentreCall {
        customer: caller_number(&incoming, trunk),
        caller_id: Some(did.number.clone()),
        caller_id_pool: did.caller_id_pool.clone(),
        is_masked: did.mask_numbers,
        invite: Some(Box::new(Invite { incoming, trunk: Some((Arc::clone(trunk), permit)) })),
        ..call
    };
    drop(
        CallStart::new(new_conversation_id(&context.app), Origin::Inbound(did.to.clone()), call)
            .spawn(context),
    );
    Ok(())
}

/// Parses a SIP user part. Carriers may omit their own area code, or the 0 before any area code.
fn parse_number(user: &str, trunk: &Trunk) -> Option<Number> {
    let prefix = if user.len() <= 8 { trunk.home_area.as_deref() } else { Some("0") };
    let domestic = || {
        Number::parse_dialable(&format!("{}{user}", prefix?))
            .ok()
            .filter(|number| !number.is_foreign())
    };
    from_trunk(user, &trunk.number_format).ok().or_else(domestic)
}

/// Returns the caller's number in national form. Other digit strings are returned unchanged;
/// anything else counts as withheld.
fn caller_number(incoming: &Incoming, trunk: &Trunk) -> String {
    let user = match trunk.identity {
        _ if incoming.is_private => return String::new(),
        IdentityName::None => None,
        IdentityName::PAssertedIdentity => incoming.asserted_user.as_ref(),
        IdentityName::RemotePartyId => incoming.remote_party_user.as_ref(),
    };
    let user = user.unwrap_or(&incoming.from_user);
    let is_digits =
        user.len() <= MAX_CALLER_CHARS && user.bytes().all(|byte| byte.is_ascii_digit());
    parse_number(user, trunk)
        .map(String::from)
        .or_else(|| is_digits.then(|| user.clone()))
        .unwrap_or_default()
}

fn accept_from_phone(
    context: &Arc<CallContext>,
    phone: &PhoneId,
    incoming: Incoming,
) -> Result<(), Status> {
    let (app, config) = (&context.app, context.app.config());
    let account = config.account(&AccountId::new(Arc::clone(&phone.account))).ok_or(403_u16)?;
    let view = context.centres.agent(&account.id, &phone.user).ok_or(403_u16)?;
    if !context.centres.serves_agent(&account.id, &phone.user) {
        return Err(TRYING);
    }
    let agent = agents::agent_ref(app, account, &view.agent, None).or(Err(403_u16))?;
    // A lamp key may name a colleague by their SIP user, `1002.<account sid>`.
    let dialled = incoming.request_user.trim_end_matches(&format!(".{}", account.id));
    let reasons = account.routing.offered_pause_reasons();
    let reasons: Vec<_> = reasons.iter().map(|reason| reason.name.to_string()).collect();
    if let Some(code) = FeatureCode::parse(dialled, &reasons) {
        let is_started = super::feature_codes::start(context, agent, code, incoming);
        return if is_started { Ok(()) } else { Err(486) };
    }
    if !app.store().writer().is_available() {
        return Err(503);
    }
    let to = super::operations::resolve_destination(app, &agent, &incoming.request_user)
        .map_err(|error| refusal_status(&error))?;
    let dial = if view.conversation.is_some() { AgentDial::InCall } else { AgentDial::DeskPhone };
    let task_context = Arc::clone(context);
    context.running.spawn(async move {
        let context = &task_context;
        let started = match agents::check_legs(&context.app, &agent, &to, dial).await {
            Ok(()) => start_from_phone(context, agent, view.agent, to, incoming.clone()),
            Err(error) => Err(refusal_status(&error)),
        };
        started.unwrap_or_else(|code| refuse(context, &incoming, code));
    });
    Ok(())
}

fn refusal_status(error: &AppError) -> Status {
    match error.code {
        code if code == error_code::BAD_NUMBER => 404,
        code if [error_code::INSUFFICIENT_FUNDS, error_code::SPENDING_LIMIT].contains(&code) => 402,
        code if [error_code::ALL_TRUNKS_DOWN, error_code::DATABASE_UNAVAILABLE].contains(&code) => {
            503
        }
        _ => 403,
    }
}

fn start_from_phone(
    context: &Arc<CallContext>,
    agent: AgentRef,
    settings: Arc<Agent>,
    to: Destination,
    incoming: Incoming,
) -> Result<(), Status> {
    let app = &context.app;
    let (incoming_id, invite) = (incoming.id, Some(Box::new(Invite { incoming, trunk: None })));
    let call = CentreCall::new(app, &agent.account, &agent.application).or(Err(403_u16))?;
    let id = new_conversation_id(app);
    let current = context.centres.with_state(&agent.account, |state, now| {
        let current = state.acd.agent(&agent.number)?.conversation;
        if current.is_none() {
            state.acd.request(&id, acd::AcdRequest::Occupy(Arc::clone(&agent.number)), now);
        }
        current
    });
    if let Some(current) = current {
        let context = Arc::clone(context);
        tokio::spawn(async move {
            let message = Message::Command(agent.number, Command::SecondLine(to));
            if context
                .conversations
                .send_agent_command(&agent.account, &current, message, invite)
                .await
                .is_err()
            {
                context.engine.refuse(incoming_id, 486);
            }
        });
    } else {
        let origin = Origin::Agent {
            assignment: Assignment { agent: settings, phone: PhoneType::Sip },
            to,
            is_dialled_from_phone: true,
        };
        drop(CallStart::new(id, origin, CentreCall { invite, ..call }).spawn(context));
    }
    Ok(())
}
