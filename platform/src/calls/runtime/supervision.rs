//! Around every conversation: its contents are rendered before it starts, a panic in it ends the
//! call and is accounted for, and its record is written however long the database is away.

use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use tracing::field::Empty;
use tracing::{Instrument, Span};
use yunling_app::campaigns::brief::{self, Brief};
use yunling_app::compliance;
use yunling_app::compliance::callee_caps::CapCheck;
use yunling_app::config::directory::Application;
use yunling_app::conversations;
use yunling_app::conversations::finish_call::AttemptFacts;
use yunling_app::media;
use yunling_app::media::render::Rendered;
use yunling_app::{App, AppError, trace_context};
use yunling_domain::call_cause::CallCause;
use yunling_domain::contents::NoticeSpec;
use yunling_domain::error_code::{DATABASE_UNAVAILABLE, INTERNAL, OVERLOADED, SHUTTING_DOWN};
use yunling_domain::event::EventBody;
use yunling_domain::notice::{Outcome, Plan};
use yunling_domain::{Fault, Micros, Number, policy};
use yunling_store::attempts::{self, Attempt};
use yunling_store::{RequestKind, StoreError, requests, trace_contexts};
use yunling_switch_contract::{Command, HangUpWhy, LegId, MediaFigures};

use super::conversation::{self, Briefing, Ending, Finished, Progress, Stamps};
use super::event_log::EventLog;
use crate::calls::LEASE_MS;
use crate::calls::context::CallContext;
use crate::calls::dispatch::gate::Passed;
use crate::calls::dispatch::requeue::requeue;
use crate::calls::sip_trace;

/// Pauses between tries to write a record; the last one is repeated.
const RECORD_RETRY_MS: [u64; 6] = [50, 200, 500, 1_000, 2_000, 5_000];

/// Runs one call from permit to record.
pub(crate) async fn supervise(
    context: Arc<CallContext>,
    attempt: Attempt,
    passed: Passed,
    log: EventLog,
) {
    let span = conversation_span(&context, &attempt).await;
    async move {
        let (mut spare, told) = (attempt.clone(), log.clone());
        let progress = Arc::<Progress>::default();
        let call = run(Arc::clone(&context), attempt, passed, log, Arc::clone(&progress));
        let call = AssertUnwindSafe(call);
        match call.catch_unwind().await {
            Ok(()) => {}
            Err(panic) => {
                tracing::error!(
                    panic = describe(&panic),
                    "a conversation's task panicked: platform fault"
                );
                metrics::counter!("yunling_conversation_panics_total").increment(1);
                let leg = LegId::new(spare.queued.call_id.as_str());
                let hang_up = Command::HangUp { leg, why: HangUpWhy::PlatformFault };
                // A panic may come from the engine's own side of the line; the record comes first.
                let _ = std::panic::catch_unwind(AssertUnwindSafe(|| context.engine.send(hang_up)));
                let reached = progress.reached();
                spare.ring_at = reached.ring_at;
                spare.answered_at = reached.answered_at;
                interrupted(&context, spare, None, Some(told)).await;
            }
        }
    }
    .instrument(span)
    .await;
}

/// The span of a conversation, a part of the trace in which it was asked for.
pub(crate) async fn conversation_span(context: &CallContext, attempt: &Attempt) -> Span {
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
        tracing::warn!(%error, "a call's trace begins anew: its context was not read");
        None
    });
    trace_context::adopt(span, parent.as_deref());
}

async fn run(
    context: Arc<CallContext>,
    attempt: Attempt,
    passed: Passed,
    log: EventLog,
    progress: Arc<Progress>,
) {
    let Passed { application, trunks, permit, to, from, rule: _, route: _ } = passed;
    let Told { spec, rendered, cap } =
        match contents(&context.app, &attempt, &application, &to).await {
            Ok(Said::Contents(contents)) => *contents,
            Ok(Said::Withheld(rule)) => {
                drop(permit);
                return close_undialled(&context, attempt, log, rule, Fault::Client).await;
            }
            Err(error) if is_passing(&error) => {
                tracing::warn!(%error, "a call was not begun: the database is away");
                drop(permit);
                return requeue(&context, attempt).await;
            }
            Err(error) => {
                tracing::warn!(%error, "the contents of a call cannot be said");
                drop(permit);
                let rule = "contents_renderable";
                return close_undialled(&context, attempt, log, rule, error.code.fault).await;
            }
        };
    let calls = &context.app.settings().calls;
    let plan = Plan {
        ring_ms: calls.ring_ms,
        no_reply_ms: calls.no_reply_ms,
        max_duration_ms: calls.max_duration_ms,
        key_window_ms: calls.key_window_ms,
        max_plays: calls.max_plays,
        ..Plan::new(&spec, trunks.len())
    };
    let briefing = Briefing {
        context: Arc::clone(&context),
        attempt,
        trunks,
        permit,
        to,
        from,
        cap,
        rendered,
        plan,
        log,
        progress,
    };
    match Box::pin(conversation::run(briefing)).await {
        Ending::Finished(finished) => record(&context, *finished).await,
        Ending::NotStarted(attempt) => requeue(&context, *attempt).await,
        Ending::Withheld(call, rule) => {
            let (attempt, log) = *call;
            close_undialled(&context, attempt, log, rule, Fault::Client).await;
        }
    }
}

/// Whether the same may succeed later.
pub(crate) fn is_passing(refusal: &AppError) -> bool {
    [DATABASE_UNAVAILABLE, OVERLOADED, SHUTTING_DOWN].contains(&refusal.code)
}

/// The contents of a call, and what is to be asked before it leaves.
struct Told {
    spec: NoticeSpec,
    rendered: Rendered,
    cap: Option<CapCheck>,
}

/// What a call is to say.
enum Said {
    /// This.
    Contents(Box<Told>),
    /// It is not to be dialled, by this rule; a campaign's number goes back.
    Withheld(&'static str),
}

/// What the call says, and how.
async fn contents(
    app: &App,
    attempt: &Attempt,
    application: &Application,
    to: &Number,
) -> Result<Said, AppError> {
    let request = requests::platform_side::get(app.store().reader(), &attempt.queued.request_id)
        .await?
        .ok_or_else(|| {
            AppError::new(INTERNAL).with_detail("the request of a stored call is gone")
        })?;
    let kind = request.accepted.kind;
    if kind == RequestKind::Campaign {
        return match brief::run(app, &attempt.queued, request.accepted.spec).await? {
            Brief::Say(spec) => {
                let rendered = media::render(app, application, &spec).await?;
                Ok(Said::Contents(Box::new(Told { spec, rendered, cap: None })))
            }
            Brief::Withhold(rule) => Ok(Said::Withheld(rule)),
        };
    }
    if let Some(rule) = unwanted(app, attempt, kind, to).await? {
        return Ok(Said::Withheld(rule.name()));
    }
    let spec: NoticeSpec = serde_json::from_value(request.accepted.spec).map_err(|error| {
        tracing::error!(%error, request = %attempt.queued.request_id, "a stored request cannot be read");
        AppError::new(INTERNAL).with_detail("the stored request cannot be read")
    })?;
    let mut rendered = media::render(app, application, &spec).await?;
    if kind == RequestKind::Captcha {
        media::render::introduce_code(app, &spec, &mut rendered);
    }
    let directory = app.directory();
    let account = directory.account(&attempt.queued.account);
    let cap = account.and_then(|account| CapCheck::of(account, kind, to));
    Ok(Said::Contents(Box::new(Told { spec, rendered, cap })))
}

/// The rule by which a callee who has not asked for the call does not get it. The gate asked when
/// the request came in, if at all; the row has waited since.
async fn unwanted(
    app: &App,
    attempt: &Attempt,
    kind: RequestKind,
    to: &Number,
) -> Result<Option<policy::Rule>, AppError> {
    let directory = app.directory();
    // The gate has just found it.
    let Some(account) = directory.account(&attempt.queued.account) else { return Ok(None) };
    let now = app.clock().now();
    let callee = compliance::callee_caps::gather(app, account, kind, to, now).await?;
    Ok(policy::ask_of_callee(callee).err().map(|(_, rule)| rule))
}

/// Ends a row that no call is made for: result 1, reason 2.
pub(crate) async fn never_dialled(
    context: Arc<CallContext>,
    attempt: Attempt,
    log: EventLog,
    rule: &'static str,
    fault: Fault,
) {
    let span = conversation_span(&context, &attempt).await;
    close_undialled(&context, attempt, log, rule, fault).instrument(span).await;
}

async fn close_undialled(
    context: &CallContext,
    attempt: Attempt,
    log: EventLog,
    rule: &'static str,
    fault: Fault,
) {
    let now = context.app.clock().now();
    let outcome = undialled(fault);
    log.emit(
        now,
        EventBody::GateDecided {
            rule: rule.to_owned(),
            allowed: false,
            from: None,
            trunks: Vec::new(),
            route: None,
        },
    );
    log.emit(now, finished_event(&outcome));
    let stamps = Stamps { started_at: now, ring_at: None, answered_at: None, ended_at: now };
    let attempt = Attempt {
        queued: attempts::NewAttempt { rule: Some(rule.to_owned()), ..attempt.queued },
        ..attempt
    };
    let figures = MediaFigures::default();
    record(
        context,
        Finished { attempt, outcome, stamps, trunk: None, from_number: None, figures, log },
    )
    .await;
}

/// Ends a call whose owner is gone (a crash, a panic), with what is stored of it. `reaped` is what
/// the network has told since, `told` the story so far where its status_outbox was of this process.
pub(crate) async fn interrupted(
    context: &CallContext,
    attempt: Attempt,
    reaped: Option<Reaped>,
    told: Option<EventLog>,
) {
    let now = context.app.clock().now();
    let stored = attempts::of_call(
        context.app.store().reader(),
        &attempt.queued.account,
        &attempt.queued.call_id,
    );
    let stored = stored.await.ok().flatten();
    let ring_at = attempt.ring_at.or(stored.as_ref().and_then(|row| row.ring_at));
    let answered_at = attempt.answered_at.or(stored.as_ref().and_then(|row| row.answered_at));
    // As its last owner left it: this node renews whatever it holds.
    let lease_until = attempt.lease_until;
    let attempt = Attempt { lease_until, ..stored.unwrap_or(attempt) };
    let answered = answered_at.is_some();
    // A 200 that met the CANCEL of the recovery found nobody who spoke: not an answer.
    let crossed_answer = !answered && reaped.as_ref().is_some_and(|reaped| reaped.was_up);
    let ended_at = match (answered_at, &reaped) {
        (Some(answered_at), Some(reaped)) if !reaped.was_up => {
            last_seen(context, &attempt, answered_at, now)
        }
        _ => now,
    };
    let outcome = Outcome {
        answered,
        crossed_answer,
        input_key: attempt.input_key.filter(|_| answered),
        cause: if answered { CallCause::Completed } else { CallCause::Failed },
        result: u8::from(!answered),
        reason: (!answered).then_some(2),
        termination: reaped.map(|reaped| reaped.termination),
        attempts: attempt.try_no,
        ..undialled(Fault::Platform)
    };
    let log = told.unwrap_or_else(|| EventLog::of(&attempt.queued, context.app.clone()));
    log.emit(ended_at, finished_event(&outcome));
    let stamps =
        Stamps { started_at: attempt.invited_at.unwrap_or(now), ring_at, answered_at, ended_at };
    let trunk = attempt.trunk.clone().map(Into::into);
    let figures = MediaFigures::default();
    let from_number = None;
    record(context, Finished { attempt, outcome, stamps, trunk, from_number, figures, log }).await;
}

/// When an answered call that the carrier no longer knows was up for the last time as far as
/// anybody can tell: the downtime of a node is not talk. A notice has a greatest length besides.
fn last_seen(context: &CallContext, attempt: &Attempt, answered_at: Micros, now: Micros) -> Micros {
    let longest = answered_at.plus_ms(i64::from(context.app.settings().calls.max_duration_ms));
    last_alive(attempt, answered_at, now).min(longest)
}

/// When the node that held an answered call was last known to be alive.
pub(crate) fn last_alive(attempt: &Attempt, answered_at: Micros, now: Micros) -> Micros {
    let alive = attempt.lease_until.map_or(now, |until| until.plus_ms(-LEASE_MS));
    alive.min(now).max(answered_at)
}

/// What the network has told of an interrupted call.
pub(crate) struct Reaped {
    /// The leg was up until we ended it just now.
    pub(crate) was_up: bool,
    pub(crate) termination: yunling_domain::Termination,
}

fn undialled(fault: Fault) -> Outcome {
    Outcome {
        answered: false,
        crossed_answer: false,
        result: 1,
        reason: Some(2),
        input_key: None,
        cause: CallCause::Failed,
        fault,
        termination: None,
        attempts: 0,
        plays: 0,
    }
}

fn finished_event(outcome: &Outcome) -> EventBody {
    EventBody::Finished {
        result: outcome.result,
        reason: outcome.reason,
        cause: outcome.cause,
        fault: outcome.fault,
        input_key: outcome.input_key,
    }
}

/// Writes the record and its callback, in one transaction, exactly once; tries until it is written.
async fn record(context: &CallContext, finished: Finished) {
    let Finished { attempt, outcome, stamps, trunk, from_number, figures, log } = finished;
    let facts = AttemptFacts {
        attempt,
        started_at: stamps.started_at,
        ring_at: stamps.ring_at,
        answered_at: stamps.answered_at,
        ended_at: stamps.ended_at,
        trunk,
        from_number,
        rule: None,
        figures: Some(figures_json(&figures)),
        traceparent: trace_context::current(),
    };
    if trace_context::is_on() {
        let span = Span::current();
        span.record("result", outcome.result);
        span.record("cause", outcome.cause.as_str());
        span.record("fault", outcome.fault.name());
    }
    let conversation = &facts.attempt.queued.conversation_id;
    context.traces.ended(conversation, sip_trace::is_failure(&outcome));
    // The story keeps its place among the live ones until its record can be read.
    let events = log.events();
    until_written(context, || {
        conversations::finish_call(&context.app, facts.clone(), &outcome, &events)
    })
    .await;
}

/// Writes a record, again and again until it is written.
pub(crate) async fn until_written<W>(context: &CallContext, write: impl Fn() -> W)
where
    W: Future<Output = Result<bool, StoreError>>,
{
    let mut tries = 0;
    loop {
        match write().await {
            Ok(true) => return,
            Ok(false) => {
                tracing::warn!("a call had been recorded as ended before");
                return;
            }
            Err(error) => {
                let pause = RECORD_RETRY_MS[tries.min(RECORD_RETRY_MS.len() - 1)];
                tries += 1;
                tracing::warn!(%error, tries, "a call's record was not written; trying again in {pause} ms");
                tokio::select! {
                    () = tokio::time::sleep(Duration::from_millis(pause)) => {}
                    () = context.closing.cancelled() => {
                        tracing::error!("stopping without a call's record: the next start closes it from its row");
                        return;
                    }
                }
            }
        }
    }
}

pub(crate) fn figures_json(figures: &MediaFigures) -> serde_json::Value {
    serde_json::json!({
        "sent_packets": figures.sent_packets,
        "received_packets": figures.received_packets,
        "lost_packets": figures.lost_packets,
        "foreign_packets": figures.foreign_packets,
        "jitter_ms": figures.jitter_ms,
        "reported_loss": figures.reported_loss,
        "round_trip_ms": figures.round_trip_ms,
        "worst_lateness_ms": figures.worst_lateness_ms,
    })
}

pub(crate) fn describe(panic: &(dyn std::any::Any + Send)) -> &str {
    panic
        .downcast_ref::<&str>()
        .copied()
        .or_else(|| panic.downcast_ref::<String>().map(String::as_str))
        .unwrap_or("a panic without a text")
}
