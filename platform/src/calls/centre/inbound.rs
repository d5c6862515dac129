//! Decides what an INVITE from a trunk or a phone becomes.

use std::sync::Arc;

use yunling_app::agents;
use yunling_app::config::directory::Trunk;
use yunling_app::config::documents::IdentityName;
use yunling_app::ports::Centre;
use yunling_domain::centre::acd::Assignment;
use yunling_domain::centre::{PhoneType, acd};
use yunling_domain::conversation::centre::{Command, Message, Origin};
use yunling_domain::numbers::from_trunk;
use yunling_domain::{AccountId, Number, error_code};
use yunling_switch_contract::{Incoming, PhoneId, Source};

use super::start::mint;
use crate::calls::centre::start::Start;
use crate::calls::context::CallContext;
use crate::calls::dispatch::admission::Share;
use crate::calls::runtime::{CentreCall, Invite};

/// A final SIP status. A refused INVITE leaves no record.
type Status = u16;

const MAX_CALLER_CHARS: usize = 24;

pub(super) fn receive(context: &Arc<CallContext>, incoming: Incoming) {
    let id = incoming.id;
    let accepted = match incoming.source.clone() {
        _ if context.app.is_draining() => Err(503),
        Source::Trunks(trunks) => of_trunk(context, &trunks, incoming),
        Source::Phone(phone) => of_phone(context, &phone, incoming),
    };
    if let Err(code) = accepted {
        metrics::counter!("yunling_inbound_refused_total", "code" => code.to_string()).increment(1);
        context.engine.refuse(id, code);
    }
}

fn of_trunk(
    context: &Arc<CallContext>,
    trunks: &[Arc<str>],
    incoming: Incoming,
) -> Result<(), Status> {
    let directory = context.app.directory();
    let trunks: Vec<_> = trunks
        .iter()
        .filter_map(|name| directory.trunk(name))
        .filter(|trunk| trunk.enabled)
        .collect();
    let found = [&incoming.request_user, &incoming.to_user].into_iter().find_map(|user| {
        trunks.iter().find_map(|trunk| {
            let (account, did) = directory.inbound_number(&number(user, trunk)?)?;
            did.trunks
                .as_ref()
                .is_none_or(|allowed| allowed.contains(&trunk.name))
                .then_some((*trunk, account, did))
        })
    });
    let Some((trunk, account, did)) = found else {
        tracing::info!(trunk = trunks.first().map(|trunk| &*trunk.name), number = ?incoming.request_user, "refused a call to an unknown inbound number");
        return Err(if trunks.is_empty() { 403 } else { 404 });
    };
    if account.suspended {
        return Err(403);
    }
    let call = CentreCall::new(&context.app, &account.id, &did.application).or(Err(404_u16))?;
    let accounts: Vec<_> = std::iter::once(account).chain(directory.above(&account.id)).collect();
    let permit = context
        .admission
        .take(&accounts, trunk, Share::Whole, context.app.clock().now())
        .or(Err(486_u16))?;
    let call = CentreCall {
        customer: caller(&incoming, trunk),
        caller_id: Some(did.number.clone()),
        caller_id_pool: did.caller_id_pool.clone(),
        is_masked: did.mask_numbers,
        invite: Some(Box::new(Invite { incoming, trunk: Some((Arc::clone(trunk), permit)) })),
        ..call
    };
    drop(Start::new(mint(&context.app), Origin::Inbound(did.to.clone()), call).spawn(context));
    Ok(())
}

/// Carriers may leave out their own area code, or the 0 before any.
fn number(user: &str, trunk: &Trunk) -> Option<Number> {
    let prefix = if user.len() <= 8 { trunk.home_area.as_deref() } else { Some("0") };
    let domestic = || {
        Number::parse_dialable(&format!("{}{user}", prefix?))
            .ok()
            .filter(|number| !number.is_foreign())
    };
    from_trunk(user, &trunk.number_format).ok().or_else(domestic)
}

/// The caller in national form. Other digits are kept as they are; anything else is withheld.
fn caller(incoming: &Incoming, trunk: &Trunk) -> String {
    let user = match trunk.identity {
        _ if incoming.is_private => return String::new(),
        IdentityName::None => None,
        IdentityName::PAssertedIdentity => incoming.asserted_user.as_ref(),
        IdentityName::RemotePartyId => incoming.remote_party_user.as_ref(),
    };
    let user = user.unwrap_or(&incoming.from_user);
    let is_digits =
        user.len() <= MAX_CALLER_CHARS && user.bytes().all(|byte| byte.is_ascii_digit());
    number(user, trunk)
        .map(String::from)
        .or_else(|| is_digits.then(|| user.clone()))
        .unwrap_or_default()
}

fn of_phone(context: &Arc<CallContext>, phone: &PhoneId, incoming: Incoming) -> Result<(), Status> {
    let (app, directory) = (&context.app, context.app.directory());
    let account = directory.account(&AccountId::new(Arc::clone(&phone.account))).ok_or(403_u16)?;
    let view = context.hub.agent(&account.id, &phone.user).ok_or(403_u16)?;
    let agent = agents::agent_ref(app, account, &view.agent, None).or(Err(403_u16))?;
    let to =
        super::operations::destination(app, &agent, &incoming.request_user).map_err(|error| {
            match error.code {
                code if code == error_code::BAD_NUMBER => 404_u16,
                code if code == error_code::ALL_TRUNKS_DOWN => 503,
                _ => 403,
            }
        })?;
    let (incoming_id, invite) = (incoming.id, Some(Box::new(Invite { incoming, trunk: None })));
    let call = CentreCall::new(app, &agent.account, &agent.application).or(Err(403_u16))?;
    let id = mint(app);
    let current = context.hub.with(&account.id, |state, now| {
        let current = state.acd.agent(&agent.number)?.conversation;
        if current.is_none() {
            state.acd.request(&id, acd::Request::Occupy(Arc::clone(&agent.number)), now);
        }
        current
    });
    if let Some(current) = current {
        let context = Arc::clone(context);
        tokio::spawn(async move {
            let message = Message::Command(agent.number, Command::SecondLine(to));
            if context
                .conversations
                .command(&agent.account, &current, message, invite)
                .await
                .is_err()
            {
                context.engine.refuse(incoming_id, 486);
            }
        });
    } else {
        let origin = Origin::Agent {
            assignment: Assignment { agent: view.agent, phone: PhoneType::Sip },
            to,
            is_keypad: true,
        };
        drop(Start::new(id, origin, CentreCall { invite, ..call }).spawn(context));
    }
    Ok(())
}
