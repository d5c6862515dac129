//! Applies ended calls' results to their numbers, and closes the numbers of a cancelled campaign.

use yunling_domain::campaign::{
    CallResult, FinishedCallback, FinishedCallbackInput, NumberResult, Retry, Rule,
};
use yunling_domain::{AccountId, Micros, RequestId};
use yunling_store::campaigns::cross_tenant::{
    CountDelta, NumberUpdate, UnappliedResult, add_counts, close_waiting, finish,
    has_unapplied_results, take_ended,
};
use yunling_store::campaigns::{self, Campaign, CampaignState};
use yunling_store::deliveries::{self, NewDelivery};
use yunling_store::{BULK_ROWS, DatabaseTransaction, StoreError, WritePriority, requests};

use super::FINISHED_URL_KEY;
use crate::App;

/// The delay before a number whose call was not dialled is evaluated again.
const REQUEUE_DELAY_MS: i64 = 1_000;

/// Applies the results of ended calls, and finishes the campaign if nothing is left.
pub(super) async fn apply_results(app: &App, campaign: &Campaign) -> Result<(), StoreError> {
    let max_rows = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    let mut changed = false;
    while has_unapplied_results(app.store().reader(), &campaign.id).await? {
        changed = true;
        if apply_chunk(app, campaign, max_rows).await? < BULK_ROWS {
            break;
        }
    }
    if campaign.state == CampaignState::Cancelled {
        changed = true;
        close_chunk(app, campaign, max_rows).await?;
    }
    // A recurring campaign finishes no numbers itself; it ends when it has no further fire time.
    if changed || (campaign.cron.is_none() && campaign.done() >= campaign.total) {
        finish_if_done(app, campaign).await?;
    }
    Ok(())
}

async fn apply_chunk(app: &App, campaign: &Campaign, max_rows: u32) -> Result<usize, StoreError> {
    let (id, rules) = (campaign.id.clone(), campaign.rules.clone());
    app.store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move {
                let calls = take_ended(tx, &id, max_rows).await?;
                let mut counts = CountDelta::default();
                for call in &calls {
                    let mut tries = call.tries;
                    let retry =
                        tries.record_call(&rules, call.result, call.announcement, call.ended_at);
                    let dialled = call.result.was_dialled();
                    let next = next_state(call, retry);
                    next.store(tx, &id, call.n, tries, dialled).await?;
                    if let NumberUpdate::Done { result, .. } = next {
                        counts.add_result(result);
                    }
                    counts.calls += u32::from(dialled);
                    counts.talk_s += call.talk_s;
                }
                add_counts(tx, &id, &counts).await?;
                Ok(calls.len())
            })
        })
        .await
}

/// Returns a number's state after a call.
fn next_state(call: &UnappliedResult, retry: Option<Retry>) -> NumberUpdate {
    let Some(result) = NumberResult::from_last_call(call.result) else {
        debug_assert_eq!(call.result, CallResult::Requeued);
        return NumberUpdate::Undialled(call.ended_at.plus_ms(REQUEUE_DELAY_MS));
    };
    match retry {
        Some(retry) => NumberUpdate::Retry {
            due_at: retry.at,
            rule: Rule::RetryDelay.name(),
            avoid_caller_id: call.from_number.clone().filter(|_| retry.other_caller_id),
            last_result: result,
        },
        None => {
            let rule = call.rule.clone().filter(|_| result == NumberResult::Refused);
            NumberUpdate::Done { result, rule }
        }
    }
}

async fn close_chunk(app: &App, campaign: &Campaign, max_rows: u32) -> Result<(), StoreError> {
    let id = campaign.id.clone();
    app.store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move { close_waiting(tx, &id, max_rows).await })
        })
        .await
        .map(drop)
}

/// Finishes the campaign if every number is done, and queues its callback in the same transaction.
async fn finish_if_done(app: &App, campaign: &Campaign) -> Result<(), StoreError> {
    let now = app.clock().now();
    let (account, id) = (campaign.account.clone(), campaign.id.clone());
    let finished = app
        .store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move {
                if !finish(tx, &id, now).await? {
                    return Ok(false);
                }
                if let Some(callback) = finished_callback(tx, &account, &id, now).await? {
                    deliveries::insert(tx, &account, &callback).await?;
                }
                Ok::<_, StoreError>(true)
            })
        })
        .await?;
    if finished {
        tracing::info!(request = %campaign.id, "campaign finished");
        app.wake().deliveries();
    }
    Ok(())
}

/// Builds the campaign-finished callback, if the campaign has a URL for it.
async fn finished_callback(
    tx: &DatabaseTransaction,
    account: &AccountId,
    id: &RequestId,
    now: Micros,
) -> Result<Option<NewDelivery>, StoreError> {
    let progress = campaigns::get(tx, account, id).await?;
    let request = requests::get(tx, account, id).await?;
    let (Some(progress), Some(request)) = (progress, request) else { return Ok(None) };
    let url = request.accepted.urls.get(FINISHED_URL_KEY).and_then(|url| url.as_str());
    let Some(url) = url else { return Ok(None) };
    let campaign = &progress.campaign;
    let body = FinishedCallback::new(&FinishedCallbackInput {
        id: id.as_str(),
        run_of: campaign.parent.as_ref().map(RequestId::as_str),
        name: &campaign.name,
        application: campaign.application.as_str(),
        state: campaign.state.as_str(),
        started_at: campaign.started_at,
        finished_at: campaign.finished_at.unwrap_or(now),
        total: campaign.total,
        results: campaign.results,
        calls: campaign.calls,
        talk_s: campaign.talk_s,
        userdata: request.accepted.userdata.as_deref(),
    });
    Ok(Some(NewDelivery {
        // There is one such event per campaign, so its ID derives from the campaign's.
        id: format!("msg_{id}"),
        application: campaign.application.clone(),
        conversation_id: None,
        seq: 0,
        kind: "campaign.finished".to_owned(),
        url: url.to_owned(),
        url_source: None,
        body: body.to_json(),
        created_at: now,
    }))
}
