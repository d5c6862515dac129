//! Writes conversation ends, merging many into each statement.

use yunling_store::attempts::{AttemptEnding, NewAttempt, finish_attempts};
use yunling_store::cdrs::inbound_calls::{self, InboundCall};
use yunling_store::centre::surveys::{self, CallSurvey};
use yunling_store::centre::visits;
use yunling_store::conversations::conversation_ends;
use yunling_store::conversations::conversation_ends::ConversationEnd;
use yunling_store::deliveries::pending_cdrs::{self, PendingCdr};
use yunling_store::requests::trace_contexts::cross_tenant::insert;
use yunling_store::{
    DatabaseTransaction, MergeableWrite, StoreError, batches, campaigns, requests,
};

use super::RequestResult;

/// The write that ends one conversation. Its output is false if the end was already written.
pub(super) struct EndWrite {
    pub(super) row: NewAttempt,
    pub(super) ending: AttemptEnding,
    pub(super) pending_cdr: Option<Box<PendingCdr>>,
    pub(super) conversation_end: Option<ConversationEnd>,
    pub(super) inbound: Option<Box<InboundCall>>,
    pub(super) survey: Option<Box<CallSurvey>>,
    pub(super) result: RequestResult,
    pub(super) traceparent: Option<String>,
}

impl MergeableWrite for EndWrite {
    type Output = bool;

    async fn write_all(tx: &DatabaseTransaction, ends: &[Self]) -> Result<Vec<bool>, StoreError> {
        let endings: Vec<_> = ends.iter().map(|end| (&end.row.account, &end.ending)).collect();
        let is_new = finish_attempts(tx, &endings).await?;
        let (mut single_requests, mut batch_results) = (Vec::new(), Vec::new());
        for (end, is_first) in ends.iter().zip(&is_new) {
            let Self {
                row,
                ending,
                pending_cdr,
                conversation_end,
                inbound,
                survey,
                result,
                traceparent,
            } = end;
            if !is_first {
                continue;
            }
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
            if let Some(conversation_end) = conversation_end {
                conversation_ends::finish(tx, &row.account, conversation_end).await?;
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
        Ok(is_new)
    }
}
