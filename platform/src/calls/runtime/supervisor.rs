//! Runs a conversation from its permit to its CDR, and ends its legs if it panics.

use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use tracing::field::Empty;
use tracing::{Instrument, Span};
use yunling_app::media::speech::SynthesisedTexts;
use yunling_app::recordings::{self, RecordingOutcome};
use yunling_app::requests::trace_context;
use yunling_domain::RecordingId;
use yunling_domain::centre::acd;
use yunling_store::attempts::Attempt;
use yunling_store::requests::trace_contexts;
use yunling_switch_contract as engine;
use yunling_switch_contract::{Command, EventKind, HangUpReason, LegId};

use super::call_logic::{self, Aborted};
use super::event_log::EventLog;
use super::finish::{self, UndialledReason};
use super::recorder;
use super::recovery::interrupted;
use super::recovery::restore::Restored;
use super::registry::{LiveConversation, Registration};
use super::task::Task;
use crate::calls::context::CallContext;
use crate::calls::dispatch::call_admission::DialGrant;
use crate::calls::dispatch::requeue::{requeue, wait_for_funds};
use crate::calls::engine::event_router::Route;

/// How long the legs may take to end after a panic.
const HANG_UP_TIMEOUT: Duration = Duration::from_secs(10);

/// The source of a conversation's call logic.
pub(crate) enum Launch {
    /// Loaded from the stored request, once the first leg has passed the outbound policy and the
    /// limits.
    Dispatched(Box<DialGrant>, SynthesisedTexts),
    Prepared(Box<call_logic::CallLogic>),
    /// The legs already exist, and their events arrive on this route.
    Restored(Box<(call_logic::CallLogic, Restored)>, Option<Route>),
}

pub(crate) async fn supervise(
    context: Arc<CallContext>,
    row: Attempt,
    mut launch: Launch,
    registration: Registration,
) {
    let span = conversation_span(&context, &row).await;
    async move {
        let live = Arc::clone(&registration.live);
        let route = if let Launch::Restored(_, route) = &mut launch { route.take() } else { None };
        let mut route = route.unwrap_or_else(|| context.event_router.open());
        let running = Box::pin(run(&context, &row, &mut route, launch, registration));
        let ended = AssertUnwindSafe(running).catch_unwind().await;
        if live.uses_acd.load(std::sync::atomic::Ordering::Relaxed) {
            context.centres.send_acd_request(
                &row.queued.account,
                &row.queued.conversation_id,
                acd::AcdRequest::Ended,
            );
        }
        let mut late_recording = None;
        match ended {
            Ok(Ok(recording)) => late_recording = recording,
            Ok(Err(Aborted::Retry)) => {
                context.conversations.unregister_for_requeue(&row.queued.conversation_id, &live);
                Box::pin(requeue(&context, row.clone())).await;
            }
            Ok(Err(Aborted::NoFunds(shortfall))) => {
                context.conversations.unregister_for_requeue(&row.queued.conversation_id, &live);
                Box::pin(wait_for_funds(&context, row.clone(), shortfall)).await;
            }
            Ok(Err(Aborted::Refused(rule, fault))) => {
                let reason = UndialledReason::Refused(rule.to_owned(), fault);
                Box::pin(finish::finish_undialled(&context, row.clone(), &live.log, reason)).await;
            }
            Ok(Err(Aborted::TakenOver)) => {}
            Err(panic) => {
                tracing::error!(panic = panic_message(&*panic), "a conversation task panicked");
                metrics::counter!("yunling_conversation_panics_total").increment(1);
                late_recording = Box::pin(end_legs(&context, &row, &live, &mut route)).await;
                Box::pin(interrupted::finish_panicked(&context, row.clone(), &live)).await;
            }
        }
        context.conversations.unregister(&row.queued.conversation_id, &live);
        if let Some(recording) = late_recording {
            tokio::spawn(recorder::publish_late(
                context.app.clone(),
                row.queued.account,
                recording,
                route,
            ));
        }
    }
    .instrument(span)
    .await;
}

async fn run(
    context: &CallContext,
    row: &Attempt,
    route: &mut Route,
    launch: Launch,
    registration: Registration,
) -> Result<Option<RecordingId>, Aborted> {
    // Boxed, so that a call in progress holds no memory for its start and end.
    let mut restored = None;
    let (logic, grant) = match launch {
        Launch::Dispatched(grant, speech) => (
            Box::new(Box::pin(call_logic::load(&context.app, &row.queued, &grant, &speech)).await?),
            Some(grant),
        ),
        Launch::Prepared(logic) => (logic, None),
        Launch::Restored(parts, _) => {
            restored = Some(Box::new(parts.1));
            (Box::new(parts.0), None)
        }
    };
    let mut task = Task::new(context, row, route, grant, *logic, registration);
    match task.run(restored).await {
        Err(Aborted::TakenOver) => Ok(Box::pin(task.abandon()).await),
        outcome => Ok(Box::pin(task.finish(outcome?)).await),
    }
}

/// Ends an attempt that the dispatcher will not dial.
pub(crate) async fn finish_undialled(
    context: Arc<CallContext>,
    row: Attempt,
    log: EventLog,
    reason: UndialledReason,
) {
    let span = conversation_span(&context, &row).await;
    context.conversations.forget(&row.queued.conversation_id);
    finish::finish_undialled(&context, row, &log, reason).instrument(span).await;
}

/// Creates the conversation's span in the trace of the request that started it.
async fn conversation_span(context: &CallContext, attempt: &Attempt) -> Span {
    let span = tracing::info_span!(
        "conversation",
        conversation = %attempt.queued.conversation_id,
        call = %attempt.queued.call_id,
        account = %attempt.queued.account,
        trace_id = Empty,
        result = Empty,
        cause = Empty,
        fault = Empty,
    );
    join_trace(context, attempt, &span).await;
    span
}

/// Attaches `span` to the trace of the request that started the call.
pub(crate) async fn join_trace(context: &CallContext, attempt: &Attempt, span: &Span) {
    if !trace_context::is_enabled() {
        return;
    }
    let key = attempt.queued.request_id.as_str();
    let store = context.app.store();
    let parent = store
        .writer()
        .unless_unavailable(trace_contexts::cross_tenant::get(store.reader(), key))
        .await;
    let parent = parent.unwrap_or_else(|error| {
        tracing::warn!(%error, "failed to read a call's trace context; starting a new trace");
        None
    });
    trace_context::set_parent(span, parent.as_deref());
}

/// Ends the remaining legs and the recording of a conversation that panicked. Returns the
/// recording's ID if the engine has not completed it yet.
async fn end_legs(
    context: &CallContext,
    row: &Attempt,
    live: &LiveConversation,
    route: &mut Route,
) -> Option<RecordingId> {
    let mut live_legs: Vec<LegId> = {
        let view = live.view.lock();
        let legs = view.legs.iter().filter(|leg| leg.ended_at.is_none());
        legs.map(|leg| LegId::new(leg.call.as_str())).collect()
    };
    let first = live.view.lock().legs.first().map(|leg| LegId::new(leg.call.as_str()))?;
    let owner = route.owner();
    let stop =
        Command::StopRecording { owner, leg: first, recording: engine::RecordingId(owner.0) };
    let hang_ups = live_legs
        .iter()
        .map(|leg| Command::HangUp { leg: leg.clone(), reason: HangUpReason::PlatformFault });
    for command in hang_ups.chain([stop]) {
        // The engine client itself may have caused the panic, and the CDR must still be written.
        let _ = std::panic::catch_unwind(AssertUnwindSafe(|| context.engine.send(command)));
    }
    let account = &row.queued.account;
    let mut recording = recordings::in_progress(&context.app, account, &row.queued.conversation_id)
        .await
        .ok()
        .flatten();
    let all_ended = async {
        while !live_legs.is_empty() || recording.is_some() {
            let event = route.next().await;
            match event.kind {
                EventKind::Ended { .. } => live_legs.retain(|leg| *leg != event.leg),
                EventKind::Recorded {
                    recording: _,
                    duration_ms,
                    size_bytes: bytes,
                    lost_ms,
                    failure,
                } => {
                    let Some(recording) = recording.take() else { continue };
                    let outcome = RecordingOutcome { duration_ms, bytes, lost_ms, failure };
                    let published =
                        recordings::publish(&context.app, account, &recording.id, outcome).await;
                    if let Err(error) = published {
                        tracing::error!(%error, "a recording is not available yet");
                    }
                }
                _ => {}
            }
        }
    };
    tokio::select! {
        () = all_ended => {}
        () = tokio::time::sleep(HANG_UP_TIMEOUT) => {}
        () = context.closing.cancelled() => {}
    }
    recording.map(|recording| recording.id)
}

fn panic_message(panic: &(dyn std::any::Any + Send)) -> &str {
    panic
        .downcast_ref::<&str>()
        .copied()
        .or_else(|| panic.downcast_ref::<String>().map(String::as_str))
        .unwrap_or("a panic without a message")
}
