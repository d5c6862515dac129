//! Reads a conversation's SIP messages: from memory while it is live, and from the database after
//! it ends, if they were stored.

use yunling_domain::ConversationId;
use yunling_domain::error_code::{NOT_FOUND, SIP_TRACE_NOT_STORED};
use yunling_domain::sip_trace::{SipTrace, tenant};
use yunling_store::conversations;
use yunling_store::conversations::sip_traces;

use crate::auth::{Granted, ReadCalls};
use crate::compliance::number_privacy;
use crate::config::settings::KeepPolicy;
use crate::{App, AppError};

/// The role of the trace's reader.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Viewer {
    /// The platform operator, who sees everything except credentials.
    Operator,
    /// The tenant, from whom the carrier's identity and address are hidden.
    Tenant,
}

/// Returns the trace, redacted for this viewer.
///
/// # Errors
/// `NOT_FOUND` if the account has no such conversation; `SIP_TRACE_NOT_STORED` if its messages were
/// not stored; `SCOPE_MISSING` if a tenant's client may not see its numbers.
pub async fn get_sip(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &ConversationId,
    viewer: Viewer,
) -> Result<SipTrace, AppError> {
    let (reader, account) = (app.store().reader(), principal.account());
    if viewer == Viewer::Tenant {
        number_privacy::refuse_if_masked(app, principal, id).await?;
    }
    app.forward_to_conversation(account, id).await?;
    // Read memory first: a trace is stored before it is removed from memory.
    let live = app.sip_traces().live(account, id);
    let is_live = live.is_some();
    let trace = match live {
        Some(live) if !live.messages.is_empty() => Some(live),
        _ => sip_traces::get(reader, account, id).await?,
    };
    if let Some(trace) = trace {
        return Ok(match viewer {
            Viewer::Operator => trace,
            Viewer::Tenant => tenant::redact(&trace),
        });
    }
    match conversations::get(reader, account, id).await? {
        Some(_) => Err(AppError::new(SIP_TRACE_NOT_STORED).with_detail(missing_trace_reason(app))),
        None if is_live => Err(AppError::new(SIP_TRACE_NOT_STORED)
            .with_detail("the conversation is active and has no SIP messages yet")),
        None if !app.sip_traces().rule().is_enabled() => {
            Err(AppError::new(NOT_FOUND).with_detail(format!(
                "conversation {id} was not found or has not ended, and {}",
                missing_trace_reason(app)
            )))
        }
        None => Err(AppError::new(NOT_FOUND)
            .with_detail(format!("conversation {id} was not found or is active on another node"))),
    }
}

/// Whether an ended conversation's trace was stored.
///
/// # Errors
/// The database read fails.
pub async fn has_stored_trace(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &ConversationId,
) -> Result<bool, AppError> {
    Ok(sip_traces::exists(app.store().reader(), principal.account(), id).await?)
}

fn missing_trace_reason(app: &App) -> String {
    let rule = app.sip_traces().rule();
    let policy = match (rule.is_enabled(), rule.keep) {
        (false, _) => {
            return "this node does not capture SIP messages: sip_trace.ring_mib is 0".into();
        }
        (true, KeepPolicy::Failed) => "for failed calls",
        (true, KeepPolicy::All) => "for every dialled call",
        (true, KeepPolicy::None) => "for no calls",
    };
    format!(
        "no SIP trace was stored for this conversation: the node stores traces {policy} (sip_trace.keep) and {}% of other calls (sip_trace.sample_percent) for {} days (sip_trace.keep_days)",
        rule.sample_percent, rule.keep_days
    )
}
