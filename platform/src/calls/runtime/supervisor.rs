//! Runs a conversation from its permit to its record, and ends its legs if it panics.

use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use tracing::field::Empty;
use tracing::{Instrument, Span};
use yunling_app::media::speech::Speech;
use yunling_app::recordings::{self, End};
use yunling_app::trace_context;
use yunling_domain::RecordingId;
use yunling_domain::centre::acd;
use yunling_store::attempts::Attempt;
use yunling_store::trace_contexts;
use yunling_switch_contract as engine;
use yunling_switch_contract::{Command, EventKind, HangUpWhy, LegId};

use super::event_log::EventLog;
use super::finish::{self, Undialled};
use super::program::{self, NotStarted};
use super::registry::{Live, Registration};
use super::task::Task;
use super::{interrupted, recorder};
use crate::calls::context::CallContext;
use crate::calls::dispatch::gate::Passed;
use crate::calls::dispatch::requeue::requeue;
use crate::calls::engine::event_router::Route;

/// How long the legs may take to end after a panic.
const HANG_UP_TIMEOUT: Duration = Duration::from_secs(10);

/// How a conversation gets its program.
pub(crate) enum Launch {
    /// From its stored request, once the first leg has passed the gate.
    Dispatched(Box<Passed>, Speech),
    Prepared(Box<program::Program>),
}

pub(crate) async fn supervise(
    context: Arc<CallContext>,
    row: Attempt,
    launch: Launch,
    registration: Registration,
) {
    let span = conversation_span(&context, &row).await;
    async move {
        let (live, mut route) = (Arc::clone(&registration.live), context.routes.open());
        let running = Box::pin(run(&context, &row, &mut route, launch, registration));
        let ended = AssertUnwindSafe(running).catch_unwind().await;
        if live.uses_acd.load(std::sync::atomic::Ordering::Relaxed) {
            context.hub.request(
                &row.queued.account,
                &row.queued.conversation_id,
                acd::Request::Ended,
            );
        }
        let mut late = None;
        match ended {
            Ok(Ok(recording)) => late = recording,
            Ok(Err(NotStarted::Retry)) => {
                context.conversations.wait_again(&row.queued.conversation_id, &live);
                Box::pin(requeue(&context, row.clone())).await;
            }
            Ok(Err(NotStarted::Refused(rule, fault))) => {
                let why = Undialled::Refused(rule.to_owned(), fault);
                Box::pin(finish::undialled(&context, row.clone(), &live.log, why)).await;
            }
            Err(panic) => {
                tracing::error!(panic = describe(&*panic), "a conversation task panicked");
                metrics::counter!("yunling_conversation_panics_total").increment(1);
                late = Box::pin(end_legs(&context, &row, &live, &mut route)).await;
                Box::pin(interrupted::panicked(&context, row.clone(), &live)).await;
            }
        }
        context.conversations.end(&row.queued.conversation_id, &live);
        if let Some(recording) = late {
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
) -> Result<Option<RecordingId>, NotStarted> {
    // Boxed, so that a call in progress holds no memory for its start and end.
    let (program, passed) = match launch {
        Launch::Dispatched(passed, speech) => (
            Box::new(Box::pin(program::load(&context.app, &row.queued, &passed, &speech)).await?),
            Some(passed),
        ),
        Launch::Prepared(program) => (program, None),
    };
    let mut task = Task::new(context, row, route, passed, *program, registration);
    let outcome = task.run().await?;
    Ok(Box::pin(task.finish(outcome)).await)
}

/// Ends a row that the dispatcher does not dial.
pub(crate) async fn never_dialled(
    context: Arc<CallContext>,
    row: Attempt,
    log: EventLog,
    why: Undialled,
) {
    let span = conversation_span(&context, &row).await;
    context.conversations.forget(&row.queued.conversation_id);
    finish::undialled(&context, row, &log, why).instrument(span).await;
}

/// The span of a conversation, a part of the trace in which it was asked for.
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

/// Makes a span a part of the trace in which a call was asked for.
pub(crate) async fn join_trace(context: &CallContext, attempt: &Attempt, span: &Span) {
    if !trace_context::is_on() {
        return;
    }
    let key = attempt.queued.request_id.as_str();
    let parent = trace_contexts::platform_side::get(context.app.store().reader(), key).await;
    let parent = parent.unwrap_or_else(|error| {
        tracing::warn!(%error, "failed to read a call's trace context; starting a new trace");
        None
    });
    trace_context::adopt(span, parent.as_deref());
}

/// Ends whatever a conversation that has panicked left up, and its recording. Gives the recording
/// that the engine has still to complete.
async fn end_legs(
    context: &CallContext,
    row: &Attempt,
    live: &Live,
    route: &mut Route,
) -> Option<RecordingId> {
    let mut up: Vec<LegId> = {
        let view = live.view.lock();
        let legs = view.legs.iter().filter(|leg| leg.ended_at.is_none());
        legs.map(|leg| LegId::new(leg.call.as_str())).collect()
    };
    let first = live.view.lock().legs.first().map(|leg| LegId::new(leg.call.as_str()))?;
    let owner = route.owner();
    let stop =
        Command::StopRecording { owner, leg: first, recording: engine::RecordingId(owner.0) };
    let hang_ups =
        up.iter().map(|leg| Command::HangUp { leg: leg.clone(), why: HangUpWhy::PlatformFault });
    for command in hang_ups.chain([stop]) {
        // A panic may come from the engine's own side of the line; the record comes first.
        let _ = std::panic::catch_unwind(AssertUnwindSafe(|| context.engine.send(command)));
    }
    let account = &row.queued.account;
    let recording =
        recordings::of_conversation(&context.app, account, &row.queued.conversation_id).await;
    let mut recording = recording.ok().flatten().filter(|recording| recording.url.is_none());
    let all_ended = async {
        while !up.is_empty() || recording.is_some() {
            let event = route.next().await;
            match event.kind {
                EventKind::Ended { .. } => up.retain(|leg| *leg != event.leg),
                EventKind::Recorded { recording: _, duration_ms, octets, lost_ms, failure } => {
                    let Some(recording) = recording.take() else { continue };
                    let end = End { duration_ms, octets, lost_ms, failure };
                    let published =
                        recordings::publish(&context.app, account, &recording.id, end).await;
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

fn describe(panic: &(dyn std::any::Any + Send)) -> &str {
    panic
        .downcast_ref::<&str>()
        .copied()
        .or_else(|| panic.downcast_ref::<String>().map(String::as_str))
        .unwrap_or("a panic without a text")
}
