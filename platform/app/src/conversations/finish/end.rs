//! Writes conversation ends, merging many into each statement.

use std::collections::HashSet;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::time::Instant;
use yunling_store::attempts::{
    AttemptEnding, FinishedAttempts, NewAttempt, finish_attempts_claiming,
};
use yunling_store::cdrs::inbound_calls::{self, InboundCall};
use yunling_store::centre::surveys::{self, CallSurvey};
use yunling_store::centre::visits;
use yunling_store::conversations::conversation_ends;
use yunling_store::conversations::conversation_ends::ConversationEnd;
use yunling_store::deliveries::NewDelivery;
use yunling_store::deliveries::pending_cdrs::{self, PendingCdr};
use yunling_store::requests::trace_contexts::cross_tenant::insert;
use yunling_store::{
    DatabaseTransaction, MergeableWrite, StoreError, batches, campaigns, requests,
};

use super::RequestResult;
use crate::App;
use crate::billing::alerts::LowBalance;
use crate::billing::settle::{LegCharge, settle};
use crate::callbacks::ClaimedCallbacks;

/// The write that ends one conversation.
pub(super) struct EndWrite {
    pub(super) app: App,
    /// Whether the callback may go straight to this node's deliverer.
    pub(super) may_hand_off: bool,
    pub(super) charges: Vec<LegCharge>,
    pub(super) row: NewAttempt,
    pub(super) ending: AttemptEnding,
    pub(super) pending_cdr: Option<Box<PendingCdr>>,
    pub(super) conversation_end: Option<ConversationEnd>,
    pub(super) inbound: Option<Box<InboundCall>>,
    pub(super) survey: Option<Box<CallSurvey>>,
    pub(super) result: RequestResult,
    pub(super) traceparent: Option<String>,
}

pub(super) struct EndOutcome {
    /// False if the end was already written.
    pub(super) is_first: bool,
    /// Whether the end has a callback that the deliverer must poll for.
    pub(super) has_unclaimed_callback: bool,
    /// The alerts of all the merged writes, given to the first.
    pub(super) alerts: Vec<LowBalance>,
    /// Shared by the merged writes. The first to resume passes on all, so the deliverer wakes once.
    pub(super) claimed: Arc<Mutex<Option<ClaimedCallbacks>>>,
}

impl MergeableWrite for EndWrite {
    type Output = EndOutcome;

    async fn write_all(
        tx: &DatabaseTransaction,
        ends: &[Self],
    ) -> Result<Vec<EndOutcome>, StoreError> {
        let Some(Self { app, .. }) = ends.first() else { return Ok(Vec::new()) };
        let endings: Vec<_> = ends.iter().map(|end| (&end.row.account, &end.ending)).collect();
        let direct: HashSet<&String> = ends
            .iter()
            .filter(|end| end.may_hand_off)
            .filter_map(|end| Some(&end.ending.deliveries.first()?.id))
            .collect();
        let claimed_at = Instant::now();
        let claim = |callback: &NewDelivery, endpoint| {
            direct.get(&callback.id)?;
            Some(app.clock().now().plus_ms(app.handoff().reserve(endpoint, claimed_at)?))
        };
        let FinishedAttempts { is_new, claimed: deliveries, mut released } =
            finish_attempts_claiming(tx, &endings, &claim).await?;
        let new_ends: Vec<_> =
            ends.iter().zip(&is_new).filter_map(|(end, is_new)| is_new.then_some(end)).collect();
        for end in &new_ends {
            if let Some(ending) = &end.conversation_end {
                released.extend(conversation_ends::finish(tx, &end.row.account, ending).await?);
            }
        }
        // This precedes the campaign results, because a campaign's feed locks in the same order.
        let charges: Vec<_> = new_ends.iter().flat_map(|end| &end.charges).collect();
        let mut alerts = settle(tx, app, &released, &charges).await?;
        let (mut single_requests, mut batch_results) = (Vec::new(), Vec::new());
        for Self { row, ending, pending_cdr, inbound, survey, result, traceparent, .. } in new_ends
        {
            let at = ending.ended_at;
            if let (Some(callback), Some(traceparent)) = (ending.deliveries.first(), traceparent) {
                insert(tx, &callback.id, traceparent, at).await?;
            }
            if let Some(cdr) = pending_cdr {
                pending_cdrs::insert(tx, &row.account, cdr).await?;
            }
            if row.info.is_some() {
                visits::close(tx, &row.account, &row.conversation_id, at).await?;
            }
            if let Some(inbound) = inbound {
                inbound_calls::insert(tx, &row.account, inbound).await?;
            }
            if let Some(survey) = survey {
                surveys::insert(tx, &row.account, &row.conversation_id, survey).await?;
            }
            match result {
                RequestResult::Single => single_requests.push((&row.account, &row.request_id)),
                // The jobs that queue a batch's or campaign's numbers finish its request, after the
                // last number.
                RequestResult::Batch(outcome) => {
                    batch_results.push((&row.request_id, at, *outcome))
                }
                RequestResult::Campaign(ended) => {
                    campaigns::record_result(tx, &row.call_id, ended).await?;
                }
            }
        }
        requests::finish_all(tx, &single_requests).await?;
        batches::record_results(tx, &batch_results).await?;
        let claimed_ids: HashSet<String> =
            deliveries.iter().map(|delivery| delivery.event.id.clone()).collect();
        let claimed =
            (!deliveries.is_empty()).then_some(ClaimedCallbacks { claimed_at, deliveries });
        let claimed = Arc::new(Mutex::new(claimed));
        let is_unclaimed = |callback: &NewDelivery| !claimed_ids.contains(&callback.id);
        let outcomes = ends.iter().zip(is_new).map(|(end, is_first)| EndOutcome {
            is_first,
            has_unclaimed_callback: end.ending.deliveries.iter().any(is_unclaimed),
            alerts: std::mem::take(&mut alerts),
            claimed: Arc::clone(&claimed),
        });
        Ok(outcomes.collect())
    }
}
