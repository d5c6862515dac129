//! The SIP messages of a conversation: from memory while it runs, from the database once it is over
//! and they were kept.

use crate::auth::{Granted, ReadCalls};
use crate::compliance::number_privacy;
use crate::config::settings::Keep;
use crate::{App, AppError};
use yunling_domain::ConversationId;
use yunling_domain::error_code::{NOT_FOUND, SIP_TRACE_NOT_KEPT};
use yunling_domain::sip_trace::{SipTrace, tenant};
use yunling_store::{conversations, sip_traces};

/// Who looks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Viewer {
    /// The platform's operator, who sees everything but credentials.
    Operator,
    /// The tenant, who is not told who the carrier is or where it can be reached.
    Tenant,
}

/// The trace, as this viewer sees it.
///
/// # Errors
/// `NOT_FOUND`: the account has no such conversation; `SIP_TRACE_NOT_KEPT`: it has, and its messages
/// were not kept; `SCOPE_MISSING` for a tenant's reader who may not see
/// its numbers.
pub async fn get_sip(
    app: &App,
    caller: &Granted<ReadCalls>,
    id: &ConversationId,
    viewer: Viewer,
) -> Result<SipTrace, AppError> {
    let (reader, account) = (app.store().reader(), caller.account());
    if viewer == Viewer::Tenant {
        number_privacy::refuse_if_masked(app, caller, id).await?;
    }
    app.forward_to_conversation(account, id).await?;
    // Memory first: a conversation that ends meanwhile is stored before it leaves it.
    let live = app.sip_traces().live(account, id);
    let runs = live.is_some();
    let trace = match live {
        Some(live) if !live.messages.is_empty() => Some(live),
        _ => sip_traces::get(reader, account, id).await?,
    };
    if let Some(trace) = trace {
        return Ok(match viewer {
            Viewer::Operator => trace,
            Viewer::Tenant => tenant::view(&trace),
        });
    }
    match conversations::get(reader, account, id).await? {
        Some(_) => Err(AppError::new(SIP_TRACE_NOT_KEPT).with_detail(why_not(app))),
        None if runs => Err(AppError::new(SIP_TRACE_NOT_KEPT)
            .with_detail("the conversation is active and has no SIP messages yet")),
        None if !app.sip_traces().rule().gathers() => Err(AppError::new(NOT_FOUND).with_detail(
            format!("conversation {id} was not found or has not ended, and {}", why_not(app)),
        )),
        None => Err(AppError::new(NOT_FOUND)
            .with_detail(format!("conversation {id} was not found or is active on another node"))),
    }
}

/// Whether the messages of a conversation that is over were kept.
///
/// # Errors
/// Those of a read.
pub async fn is_kept(
    app: &App,
    caller: &Granted<ReadCalls>,
    id: &ConversationId,
) -> Result<bool, AppError> {
    Ok(sip_traces::is_kept(app.store().reader(), caller.account(), id).await?)
}

fn why_not(app: &App) -> String {
    let rule = app.sip_traces().rule();
    let kept = match (rule.gathers(), rule.keep) {
        (false, _) => {
            return "this node does not capture SIP messages: sip_trace.ring_mib is 0".into();
        }
        (true, Keep::Failed) => "for failed calls",
        (true, Keep::All) => "for every dialled call",
        (true, Keep::None) => "for no calls",
    };
    format!(
        "no SIP trace was stored for this conversation: the node stores traces {kept} (sip_trace.keep) and {}% of other calls (sip_trace.sample_percent) for {} days (sip_trace.keep_days)",
        rule.sample_percent, rule.keep_days
    )
}
