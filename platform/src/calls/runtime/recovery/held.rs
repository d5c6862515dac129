//! Answers and holds a caller whose call cannot be stored yet. Nothing is routed or dialled until it
//! is.

use std::time::Duration;

use yunling_app::media::call_prompts;
use yunling_app::media::render::PlaybackItem;
use yunling_app::media::speech::label::Label;
use yunling_domain::conversation::{
    Checkpoint, HangUpReason, LegOutcome, Party, PromptKind, Restore, RestoredLeg, RestoredState,
};
use yunling_domain::event::EventBody;
use yunling_domain::records::call_cause::{LegDetails, classify};
use yunling_domain::{EndKind, Micros, Termination};
use yunling_store::attempts::{Attempt, NewAttempt};
use yunling_switch_contract::{
    self as engine, Command, DialogState, EventKind, LegId, Play, PlayId, PlayMode,
};

use super::interrupted;
use super::restore::{LiveDialog, Restored};
use crate::calls::context::CallContext;
use crate::calls::dispatch::admission::Permit;
use crate::calls::engine::event_router::Route;
use crate::calls::engine::map;
use crate::calls::runtime::call_logic::CallLogic;
use crate::calls::runtime::clock::ConversationClock;
use crate::calls::runtime::event_log::EventLog;
use crate::calls::runtime::{Invite, Launch, to_play_item};
use crate::calls::sip_trace;

/// Play IDs that the conversation never uses.
const MUSIC: PlayId = PlayId(u32::MAX);
const GOODBYE: PlayId = PlayId(u32::MAX - 1);
const GOODBYE_TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) struct HeldCaller<'a> {
    context: &'a CallContext,
    route: Route,
    clock: ConversationClock,
    leg: LegId,
    permit: Option<Permit>,
    max_forwards: u8,
    answered_at: Option<Micros>,
    dialog: Option<DialogState>,
    end: Option<(Micros, Termination)>,
    is_timed_out: bool,
}

impl<'a> HeldCaller<'a> {
    /// Answers the call and plays music.
    pub(crate) async fn answer(context: &'a CallContext, row: &NewAttempt, invite: Invite) -> Self {
        let (route, leg) = (context.event_router.open(), LegId::new(row.call_id.as_str()));
        let clock = ConversationClock::new(context.app.clock().now());
        sip_trace::open(context.app.sip_traces(), route.owner(), row, &clock);
        let accept = invite.accept_command(leg.clone(), route.owner());
        let mut held = Self {
            context,
            route,
            clock,
            leg: leg.clone(),
            permit: invite.trunk.map(|(_, permit)| permit),
            max_forwards: invite.incoming.max_forwards.saturating_sub(1),
            answered_at: None,
            dialog: None,
            end: None,
            is_timed_out: false,
        };
        if !context.engine_client().send(accept).await {
            context.engine.refuse(invite.incoming.id, 503);
            held.set_end(Termination::new(EndKind::NoCapacity));
            return held;
        }
        context.engine_client().send_or_hang_up(Command::Answer { leg }).await;
        held.wait_for(|event| matches!(event, EventKind::Answered { .. })).await;
        held.play(MUSIC, PromptKind::HoldMusic, PlayMode::Repeated).await;
        held
    }

    /// Holds the caller until `storing` completes, or for `limit`. It waits for `storing` even after
    /// the call has ended, so that the call gets its CDR.
    pub(crate) async fn hold<T>(&mut self, storing: impl Future<Output = T>, limit: Duration) -> T {
        tokio::pin!(storing);
        tokio::select! {
            stored = &mut storing => return stored,
            () = self.wait_for(|_| false) => {}
            () = tokio::time::sleep(limit) => {
                self.is_timed_out = true;
                self.play(GOODBYE, PromptKind::AgentsBusy, PlayMode::Once).await;
                let played = self.wait_for(|event| matches!(event, EventKind::PlayFinished { play: GOODBYE, .. }));
                let _ = tokio::time::timeout(GOODBYE_TIMEOUT, played).await;
                self.hang_up().await;
            }
        }
        storing.await
    }

    pub(crate) async fn hang_up(&mut self) {
        if self.end.is_none() {
            let reason = engine::HangUpReason::PlatformFault;
            self.context.engine_client().hang_up(&self.leg, reason).await;
            self.set_end(Termination::new(EndKind::LocalBye));
        }
    }

    /// Passes the leg to its conversation.
    pub(crate) async fn into_launch(
        self,
        row: &Attempt,
        logic: CallLogic,
        log: &EventLog,
    ) -> Launch {
        let stop = Command::StopPlay { leg: self.leg.clone(), play: MUSIC };
        self.context.engine_client().send(stop).await;
        let (outcome, is_served) = (self.outcome(row), self.end.is_none());
        let result = match (is_served, self.is_timed_out) {
            (true, _) => "served",
            (false, true) => "timed_out",
            (false, false) => "abandoned",
        };
        metrics::counter!("yunling_calls_held_total", "result" => result).increment(1);
        let (at, party) = (outcome.ended_at, Some(Party::FIRST));
        if let Some(answered_at) = self.answered_at {
            log.emit(answered_at, party, EventBody::Answered);
        }
        let held_ms = at.ms_since(outcome.started_at).try_into().unwrap_or(0);
        log.emit(at, None, EventBody::HeldForDatabase { held_ms, is_served });
        if let Some((_, termination)) = self.end {
            log.emit(at, party, EventBody::Ended { termination });
        }
        let state = if is_served { RestoredState::Up } else { RestoredState::Ended };
        let legs = vec![RestoredLeg { state, outcome, info: row.queued.info.clone() }];
        let call = row.queued.call_id.clone();
        let live = self.dialog.zip(self.permit);
        let restored = Restored {
            restore: Restore { checkpoint: Checkpoint::default(), legs, interrupted_at: at },
            rows: vec![row.clone()],
            live_dialogs: Vec::from_iter(live.map(|(dialog, permit)| LiveDialog {
                call,
                dialog,
                permit,
            })),
            next_seq: 0,
            max_forwards: self.max_forwards,
            suspension: None,
        };
        Launch::Restored(Box::new((logic, restored)), Some(self.route))
    }

    fn outcome(&self, row: &Attempt) -> LegOutcome {
        let row = Attempt { answered_at: self.answered_at, ..row.clone() };
        let outcome = interrupted::leg_outcome(&row, Party::FIRST, self.clock.now());
        let Some((ended_at, termination)) = self.end.clone() else { return outcome };
        let hung_up = self.is_timed_out.then_some(HangUpReason::PlatformFault);
        let answered = self.answered_at.is_some();
        let details = LegDetails { saw_18x: false, answered, hang_up_reason: hung_up };
        let classification = classify(&termination, &details);
        let (cause, fault) = (classification.call_cause, classification.fault);
        LegOutcome { ended_at, termination, hung_up, cause, fault, ..outcome }
    }

    async fn play(&mut self, play: PlayId, kind: PromptKind, mode: PlayMode) {
        let audio = call_prompts::default_audio(&self.context.app, kind).map(PlaybackItem::Audio);
        let label = audio.as_ref().and_then(|item| Label::for_item(&self.context.app, item));
        let label = label.map(Label::into_items);
        let items = label.iter().flatten().chain(&audio).map(to_play_item).collect();
        let play = Play { leg: self.leg.clone(), play, items, mode };
        if self.end.is_none() {
            self.context.engine_client().send_or_hang_up(Command::Play(Box::new(play))).await;
        }
    }

    /// Waits for an event, or for the end of the leg. Cancel-safe.
    async fn wait_for(&mut self, is_awaited: fn(&EventKind) -> bool) {
        while self.end.is_none() {
            let event = self.route.next().await.kind;
            match &event {
                EventKind::Answered { dialog, .. } | EventKind::DialogChanged { dialog } => {
                    self.answered_at.get_or_insert(self.clock.now());
                    self.dialog = Some((**dialog).clone());
                }
                EventKind::Ended { termination, .. } => self.set_end(map::termination(termination)),
                _ => {}
            }
            if is_awaited(&event) {
                return;
            }
        }
    }

    fn set_end(&mut self, termination: Termination) {
        (self.end, self.permit) = (Some((self.clock.now(), termination)), None);
    }
}
