//! The end of a voice notification (notice): its result callback, and its result in a batch or
//! campaign.

use yunling_domain::batch::{BatchOutcome, NumberResult};
use yunling_domain::callback::{ResultCallback, ResultCallbackInput, ResultKind};
use yunling_domain::campaign::{CallDetails, CallResult, CallerIdRules};
use yunling_domain::policy::Rule;
use yunling_store::cdrs::calls::Cdr;
use yunling_store::deliveries::{NewDelivery, UrlSource};
use yunling_store::requests::NewRequest;
use yunling_store::{RequestKind, StoreError, campaigns};

use super::{ConversationDetails, Records, RequestResult, base_cdr};
use crate::App;
use crate::callbacks::urls;

pub(super) async fn records(
    app: &App,
    details: &ConversationDetails,
    request: &mut NewRequest,
    input_key: Option<char>,
) -> Result<Records, StoreError> {
    let (row, leg) = (&details.attempt.queued, &details.legs[0]);
    let call =
        Cdr { input_key: input_key.map(String::from), ..base_cdr(app, row, leg, request.kind) };
    let result = match request.kind {
        RequestKind::Campaign => {
            let mut ended = campaign_result(details, &call);
            let reader = app.store().reader();
            if let Some(number) = campaigns::cross_tenant::dial_details(reader, &leg.call).await? {
                if ended.result == CallResult::Refused
                    && has_other_caller_id(app, details, &number.rules.caller_ids)
                {
                    ended.result = CallResult::Requeued;
                }
                request.userdata = number.userdata.or(request.userdata.take());
            }
            RequestResult::Campaign(ended)
        }
        RequestKind::Batch => RequestResult::Batch(BatchOutcome::from_result(&NumberResult {
            answered: leg.answered_at.is_some(),
            reason: call.reason,
            dialled: leg.attempts > 0,
            readable: !leg.number.is_empty(),
            rule: leg.rule.as_deref(),
        })),
        RequestKind::Notice
        | RequestKind::Captcha
        | RequestKind::ClickToCall
        | RequestKind::Inbound
        | RequestKind::Agent
        | RequestKind::Flow
        | RequestKind::Queue => RequestResult::Single,
    };
    let callbacks = callback(app, details, request, input_key).into_iter().collect();
    Ok(Records { calls: vec![call], callbacks, pending_cdr: None, conversation_end: None, result })
}

/// Whether the call was refused only because its caller ID was removed, and its campaign has another.
fn has_other_caller_id(
    app: &App,
    details: &ConversationDetails,
    caller_id_rules: &CallerIdRules,
) -> bool {
    let (row, config) = (&details.attempt.queued, app.config());
    let rules = [Rule::CallerIdOwned, Rule::CallerIdForApplication].map(|rule| Some(rule.name()));
    rules.contains(&details.legs[0].rule.as_deref())
        && config.application(&row.account, &row.application).is_some_and(|application| {
            let mut ids = application.caller_ids.iter().filter(|id| id.allowed_for_application);
            ids.any(|id| caller_id_rules.numbers.contains(&id.number.stored()))
        })
}

fn campaign_result(details: &ConversationDetails, call: &Cdr) -> campaigns::CampaignCallEnd {
    let leg = &details.legs[0];
    let result = CallResult::from_details(&CallDetails {
        answered: leg.answered_at.is_some(),
        confirmed: call.input_key.is_some(),
        reason: call.reason,
        sip_code: call.sip_code,
        q850: call.q850,
        fault: leg.fault,
        end: leg.termination.as_ref().map(|termination| termination.kind),
        // After a restore, a row marked as invited may have been dialled.
        dialled: leg.attempts > 0 || details.attempt.invited_at.is_some(),
        rule: leg.rule.as_deref(),
    });
    campaigns::CampaignCallEnd {
        at: leg.started_at,
        answered_at: leg.answered_at,
        ended_at: leg.ended_at,
        talk_s: call.duration_s.saturating_sub(details.survey_s().try_into().unwrap_or(0)),
        result,
        from_number: Some(leg.caller_id.clone()).filter(|caller_id| !caller_id.is_empty()),
    }
}

fn callback(
    app: &App,
    details: &ConversationDetails,
    request: &NewRequest,
    input_key: Option<char>,
) -> Option<NewDelivery> {
    let (row, leg, config) = (&details.attempt.queued, &details.legs[0], app.config());
    let application = config.application(&row.account, &row.application).map(AsRef::as_ref);
    let (url, url_source) = urls::resolve(&request.urls, UrlSource::Notice, application)?;
    let (kind, name) = match request.kind == RequestKind::Captcha {
        true => (ResultKind::Captcha, "captcha.result"),
        false => (ResultKind::Notice, "notice.result"),
    };
    let body = ResultCallback::new(&ResultCallbackInput {
        kind,
        request_id: row.request_id.as_str(),
        call_id: (leg.attempts > 0).then(|| leg.call.as_str()),
        app_id: row.application.as_str(),
        to: &leg.number_as_entered,
        started_at: leg.started_at,
        ring_at: leg.ring_at,
        answered_at: leg.answered_at,
        ended_at: leg.ended_at,
        reason: leg.cause.reason(),
        announcement: leg.termination.as_ref().and_then(|termination| termination.announcement),
        userdata: request.userdata.as_deref(),
        input_key,
        zone: config.account(&row.account).map_or(app.settings().zone.0, |account| account.zone),
        answerime: application.is_some_and(|application| application.answerime),
    });
    Some(NewDelivery {
        // Derived from the call's ID, so that a call cannot have two.
        id: format!("msg_{}", leg.call),
        application: row.application.clone(),
        conversation_id: Some(row.conversation_id.clone()),
        seq: 0,
        kind: name.to_owned(),
        url,
        url_source,
        body: body.to_json(),
        created_at: leg.ended_at,
    })
}
