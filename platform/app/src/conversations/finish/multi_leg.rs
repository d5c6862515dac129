//! The end of a multi-leg conversation: its `byeType`, agents, masking and CDR callback.

use yunling_domain::conversation::{CdrCallback, Ending, Role};
use yunling_domain::numbers::masked;
use yunling_domain::records::cdr::{CdrEnding, CdrInput, CdrObject};
use yunling_domain::records::note::AgentNote;
use yunling_store::cdrs::calls::Cdr;
use yunling_store::conversations::conversation_ends::ConversationEnd;
use yunling_store::deliveries::pending_cdrs::PendingCdr;
use yunling_store::deliveries::{NewDelivery, UrlSource};
use yunling_store::requests::NewRequest;

use super::{ConversationDetails, LegRecord, Records, RequestResult, base_cdr};
use crate::App;
use crate::callbacks::urls;
use crate::cdrs::compose::{callee_answered, leg_input, note_of};
use crate::compliance::number_privacy::national;

pub(super) fn records(
    app: &App,
    details: &ConversationDetails,
    request: &NewRequest,
    ending: Ending,
    hangup_reason: &'static str,
) -> Records {
    let (row, recording, config) =
        (&details.attempt.queued, details.recording.as_ref(), app.config());
    let account = config.account(&row.account);
    let is_leg_masked = |leg: &LegRecord| details.is_masked && leg.role != Role::Caller;
    let call = |leg: &LegRecord| {
        // Naming the agent would reveal a masked number.
        let phones = account.filter(|_| !is_leg_masked(leg)).map(|account| &account.agent_phones);
        let call = base_cdr(app, row, leg, request.kind);
        Cdr {
            bye_type: Some(ending.bye_type),
            hangup_reason: Some(leg.hangup_reason.to_owned()),
            agent: call.agent.clone().or_else(|| Some(phones?.agent_at(&leg.number)?.to_string())),
            ..call
        }
    };
    let calls: Vec<Cdr> = details.legs.iter().map(call).collect();

    let displayed_to = |leg: &LegRecord| {
        if is_leg_masked(leg) {
            masked(&leg.number_as_entered)
        } else {
            leg.number_as_entered.clone()
        }
    };
    let displayed_from = |call: &Cdr| match details.is_masked && call.is_inbound() {
        true => masked(&national(&call.from_number)),
        false => national(&call.from_number),
    };
    let numbers: Vec<_> =
        calls.iter().map(displayed_from).zip(details.legs.iter().map(displayed_to)).collect();
    let mut notes = details.notes.clone();
    if details.is_masked {
        notes.values_mut().for_each(AgentNote::mask);
    }
    let legs = calls.iter().zip(&numbers).map(|(call, (displayed_from, to))| {
        leg_input(call, displayed_from, to, note_of(call, &calls, &notes))
    });
    let cdr = CdrInput {
        account: row.account.as_str(),
        application: row.application.as_str(),
        conversation: row.conversation_id.as_str(),
        request: request.id.as_str(),
        kind: request.kind.as_str(),
        recording_url: recording.and_then(|recording| recording.url.as_deref()),
        recording_duration_s: recording.and_then(|recording| recording.duration_s),
        user_data: request.userdata.as_deref(),
        ending: Some(CdrEnding::new(ending, hangup_reason)),
        result: u8::from(!callee_answered(ending.bye_type)),
        reason: None,
        input_key: None,
        legs: legs.collect(),
        zone: account.map_or(app.settings().zone.0, |account| account.zone),
    };
    let survey = details.survey.as_deref().map(|survey| Box::new(survey.into()));
    let body = match request.kind {
        yunling_store::RequestKind::ClickToCall => CdrCallback::new(&cdr).to_json(),
        // Contact-centre calls send the full record.
        _ => CdrObject { survey, ..CdrObject::new(&cdr) }.to_json(),
    };
    let application = config.application(&row.account, &row.application).map(AsRef::as_ref);
    let mut target = urls::resolve(&request.urls, UrlSource::Cdr, application);
    let batch_s = application.and_then(|application| application.cdr_batch_s);
    let pending_cdr = batch_s.and_then(|batch_s| {
        // A request's own `cdrUrl` still gets its one record.
        let (url, _) = target.take_if(|(_, inherited_from)| inherited_from.is_some())?;
        Some(Box::new(PendingCdr {
            conversation: row.conversation_id.clone(),
            application: row.application.clone(),
            url,
            due_at: details.ended_at().plus_ms(i64::from(batch_s) * 1_000),
        }))
    });
    let callback = target.map(|(url, url_source)| NewDelivery {
        id: format!("msg_{}", row.conversation_id),
        application: row.application.clone(),
        conversation_id: Some(row.conversation_id.clone()),
        seq: details.seq,
        kind: format!("{}.cdr", request.kind.as_str()),
        url,
        url_source,
        body,
        created_at: details.ended_at(),
    });
    let conversation_end = Some(ConversationEnd {
        conversation: row.conversation_id.clone(),
        application: row.application.clone(),
        request: row.request_id.clone(),
        bye_type: ending.bye_type,
        ended_by: ending.by.as_str().to_owned(),
        hangup_reason: hangup_reason.to_owned(),
        bridged_at: details.bridged_at,
        recording: recording.map(|recording| recording.id.clone()),
        ended_at: details.ended_at(),
    });
    Records {
        calls,
        callbacks: callback.into_iter().collect(),
        pending_cdr,
        conversation_end,
        result: RequestResult::Single,
    }
}
