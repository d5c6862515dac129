//! Writes the ends of conversations, many to a statement.

use yunling_store::attempts::{Ending, NewAttempt, finish_attempts};
use yunling_store::centre::visits;
use yunling_store::talks::{self, Talk};
use yunling_store::trace_contexts::platform_side::note;
use yunling_store::{DatabaseTransaction, Merge, StoreError, batches, campaigns, requests};

use super::RequestResult;

/// The end of one conversation. Its outcome is false if it was written before.
pub(super) struct End {
    pub(super) row: NewAttempt,
    pub(super) ending: Ending,
    pub(super) talk: Option<Talk>,
    pub(super) result: RequestResult,
    pub(super) traceparent: Option<String>,
}

impl Merge for End {
    type Output = bool;

    async fn write_all(tx: &DatabaseTransaction, ends: &[Self]) -> Result<Vec<bool>, StoreError> {
        let endings: Vec<_> = ends.iter().map(|end| (&end.row.account, &end.ending)).collect();
        let firsts = finish_attempts(tx, &endings).await?;
        let (mut singles, mut results) = (Vec::new(), Vec::new());
        for (Self { row, ending, talk, result, traceparent }, is_first) in ends.iter().zip(&firsts)
        {
            if !is_first {
                continue;
            }
            let at = ending.ended_at;
            if let (Some(callback), Some(traceparent)) = (ending.deliveries.first(), traceparent) {
                note(tx, &callback.id, traceparent, at).await?;
            }
            if row.info.is_some() {
                visits::close(tx, &row.account, &row.conversation_id, at).await?;
            }
            if let Some(talk) = talk {
                talks::finish(tx, &row.account, talk).await?;
            }
            match result {
                RequestResult::Single => singles.push((&row.account, &row.request_id)),
                // Their feed jobs finish these requests, after the last number.
                RequestResult::Batch(outcome) => results.push((&row.request_id, at, *outcome)),
                RequestResult::Campaign(ended) => {
                    campaigns::note_result(tx, &row.call_id, ended).await?;
                }
            }
        }
        requests::finish_all(tx, &singles).await?;
        batches::note_results(tx, &results).await?;
        Ok(firsts)
    }
}
