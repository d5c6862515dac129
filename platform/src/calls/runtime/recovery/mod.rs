//! Keeps or ends conversations after a failure: a panic, a dead node or a database outage.

mod abandon;
pub(super) mod checkpoint;
pub(super) mod held;
pub(super) mod interrupted;
mod orphans;
mod rescue;
pub(super) mod restore;

use std::sync::Arc;

use futures_util::{StreamExt, stream};
use tracing::Instrument;
use tracing::field::Empty;
use yunling_domain::Micros;
use yunling_store::attempts::Attempt;

use self::interrupted::StoredConversation;
use self::orphans::Orphans;
use self::rescue::Rescue;
use super::supervisor::join_trace;
use crate::calls::centre::OfferSuspension;
use crate::calls::context::CallContext;
use crate::calls::dispatch::admission::Permit;

const MAX_CONCURRENT_NOTICES: usize = 256;

/// A conversation whose process has died.
pub(crate) struct Interrupted {
    /// At least one, in row order. Each holds its permit until the carrier has released the call.
    pub(crate) legs: Vec<(Attempt, Permit)>,
    /// The process's last heartbeat.
    pub(crate) last_alive: Option<Micros>,
}

/// Rescues or ends the conversations in the background. Their accounts make no offers until the
/// customers are back in their queues, so that the order is kept.
pub(crate) fn recover_all(context: &Arc<CallContext>, all: Vec<Interrupted>) {
    let mut notices = Vec::new();
    for interrupted in all {
        match interrupted.legs.first().filter(|(row, _)| row.queued.is_multi_leg()) {
            Some((row, _)) => {
                yunling_app::recordings::take_over(&context.app, row);
                let suspension = context.centres.suspend_offers(&row.queued.account);
                context.running.spawn(recover(Arc::clone(context), interrupted, Some(suspension)));
            }
            None => notices.push(interrupted),
        }
    }
    if !notices.is_empty() {
        let task_context = Arc::clone(context);
        let end = move |notice| recover(Arc::clone(&task_context), notice, None);
        let ending = stream::iter(notices).for_each_concurrent(MAX_CONCURRENT_NOTICES, end);
        tokio::spawn(context.closing.clone().run_until_cancelled_owned(ending));
    }
}

async fn recover(
    context: Arc<CallContext>,
    Interrupted { legs, last_alive }: Interrupted,
    suspension: Option<OfferSuspension>,
) {
    let Some(row) = legs.first().map(|(row, _)| row.clone()) else { return };
    let span = tracing::info_span!(
        "recovery",
        conversation = %row.queued.conversation_id,
        call = %row.queued.call_id,
        account = %row.queued.account,
        trace_id = Empty,
        result = Empty,
        cause = Empty,
        fault = Empty,
    );
    join_trace(&context, &row, &span).await;
    let recovering = async {
        let Some(mut stored) = StoredConversation::read(&context, &row).await else { return };
        let interrupted_at = stored.interrupted_at(&row, last_alive, context.app.clock().now());
        let mut orphans = Orphans::new(&context, &row, legs);
        if let Some(rescue) = Rescue::prepare(&context, &mut stored, interrupted_at).await {
            return rescue.run(&context, stored, orphans, suspension).await;
        }
        drop(suspension);
        orphans.end_all_except(&[]);
        let outcomes = orphans.wait_for_ends().await;
        interrupted::finish(&context, row, stored, &outcomes, interrupted_at).await;
    };
    Box::pin(recovering).instrument(span).await;
}
