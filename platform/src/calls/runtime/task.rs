//! The task that owns a conversation. It feeds the state machine engine events, commands and timers
//! one at a time, and executes the outputs.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Instant;

use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use yunling_app::requests::policy_check::PartySpec;
use yunling_domain::conversation::centre::{LegInfo, Message};
use yunling_domain::conversation::{
    AddCallPlan, Conversation, DialOptions, HangUpReason, Input, Outcome, Output, Party, Timer,
};
use yunling_domain::event::{EventBody, KeyMeaning};
use yunling_domain::{CallId, EndKind, IdKind, Micros, RecordingId};
use yunling_store::Urgency;
use yunling_store::attempts::{Attempt, DialPriority, NewAttempt};
use yunling_switch_contract::{Command, Event, EventKind, MAX_FORWARDS, PlayEnd};

use super::call_logic::{self, Aborted, CallLogic};
use super::clock::ConversationClock;
use super::funds::{LegFunds, Renewed};
use super::invitation::DialChecks;
use super::leg::{Leg, LegStage};
use super::leg_writer::LegWriter;
use super::pending_prompts::PendingPrompts;
use super::playback::Prompts;
use super::recorder::Recorder;
use super::recovery::checkpoint::CheckpointState;
use super::recovery::restore::Restored;
use super::registry::{AddParty, LiveConversation, Registration, TaskMessage};
use super::status_outbox::StatusOutbox;
use super::streams::Stream;
use super::timers::Timers;
use crate::calls::centre::stream::Customer;
use crate::calls::cluster::fence::Ownership;
use crate::calls::context::CallContext;
use crate::calls::dispatch::call_admission::DialGrant;
use crate::calls::engine::client::EngineClient;
use crate::calls::engine::event_router::Route;
use crate::calls::engine::map;
use crate::calls::runtime::CentreCall;
use crate::calls::sip_trace;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Alarm {
    StateMachine(Timer),
    /// Retry acquiring a channel for the leg.
    Channel(Party),
    /// Check whether the leg has been stored.
    Commit(Party),
    /// The call rate now allows the leg's INVITE.
    Invite(Party),
    /// The silence after the leg's last prompt has ended.
    HangUp(Party, HangUpReason),
    /// Extend the leg's reservation.
    Renewal(Party),
    OutOfFunds(Party),
    Checkpoint,
}

pub(super) struct Task<'a> {
    pub(super) context: &'a CallContext,
    /// The first leg's attempt.
    pub(super) row: &'a Attempt,
    pub(super) route: &'a mut Route,
    pub(super) prompts: Prompts,
    pub(super) pending_prompts: PendingPrompts,
    /// Indexed by [`Party`].
    pub(super) legs: Vec<Leg>,
    pub(super) engine: EngineClient,
    pub(super) timers: Timers<Alarm>,
    pub(super) renewals: JoinSet<Renewed>,
    pub(super) clock: ConversationClock,
    pub(super) outbox: StatusOutbox,
    pub(super) live: Arc<LiveConversation>,
    pub(super) recorder: Recorder,
    /// The recorder stays in `Writing` until the engine confirms the stop.
    pub(super) is_recording_stopped: bool,
    /// A recording that the engine had not completed when the CDR was written.
    pub(super) late_recording: Option<RecordingId>,
    pub(super) commands: mpsc::Receiver<Box<TaskMessage>>,
    /// The add-party command that the state machine has yet to accept or refuse.
    pending_party: Option<Box<AddParty>>,
    pub(super) machine: Conversation,
    pub(super) centre: Option<Box<CentreCall>>,
    /// Cached for agents' call events.
    pub(super) customer: Option<Arc<Customer>>,
    pub(super) user_data: Option<String>,
    pub(super) is_vip: bool,
    /// Recordings that were replaced by a later one and have not ended yet, indexed by number.
    pub(super) earlier_recordings: Vec<Option<RecordingId>>,
    pub(super) streams: Vec<Stream>,
    /// `Max-Forwards` for outbound legs: one less than in the received INVITE (RFC 7332).
    pub(super) max_forwards: u8,
    pub(super) ownership: Ownership,
    pub(super) checkpoint: CheckpointState,
    /// Set for a contact-centre call that started on a busy node, unless it has status callbacks,
    /// which would get ahead of its rows.
    may_delay_writes: bool,
    /// Another process ran a part of the conversation.
    pub(super) was_interrupted: bool,
    /// The conversation went on after an interruption.
    pub(super) is_rescued: bool,
    inputs: VecDeque<(Micros, Input)>,
    is_stopping: bool,
}

impl<'a> Task<'a> {
    pub(super) fn new(
        context: &'a CallContext,
        row: &'a Attempt,
        route: &'a mut Route,
        grant: Option<Box<DialGrant>>,
        logic: CallLogic,
        registration: Registration,
    ) -> Self {
        let CallLogic {
            machine,
            prompts,
            callee,
            cap,
            status_target,
            is_masked,
            user_data,
            is_vip,
            centre,
        } = logic;
        let Registration { live, commands, .. } = registration;
        let app = &context.app;
        let clock = ConversationClock::new(app.clock().now());
        live.view.lock().masked = is_masked;
        let written = live.statuses_written.get_or_init(CancellationToken::new);
        let may_delay_writes = centre.is_some()
            && status_target.is_none()
            && app.live_event_logs().write_urgency() == Urgency::NextTick;
        let mut writer = LegWriter::new(context, &row.queued, Some(row.id));
        if may_delay_writes {
            writer.write_at_ticks(Party::FIRST);
        }
        let first = Leg {
            checks: cap.is_some().then(|| Box::new(DialChecks { cap, ..DialChecks::default() })),
            // An inbound leg has reserved its funds already.
            funds: row.reservation.as_deref().map(LegFunds::new),
            ..Leg::new(Party::FIRST, row.queued.clone(), writer, grant)
        };
        let mut task = Self {
            context,
            row,
            route,
            prompts,
            pending_prompts: PendingPrompts::default(),
            legs: vec![first],
            engine: context.engine_client(),
            timers: Timers::default(),
            renewals: JoinSet::new(),
            outbox: StatusOutbox::start(
                app.clone(),
                status_target,
                context.closing.clone(),
                written,
            ),
            live,
            recorder: Recorder::Off,
            is_recording_stopped: false,
            late_recording: None,
            commands,
            pending_party: None,
            centre,
            customer: None,
            user_data,
            is_vip,
            earlier_recordings: Vec::new(),
            streams: Vec::new(),
            max_forwards: MAX_FORWARDS,
            machine,
            inputs: VecDeque::with_capacity(1),
            ownership: context.fence.track(row),
            checkpoint: CheckpointState::default(),
            may_delay_writes,
            was_interrupted: false,
            is_rescued: false,
            clock,
            is_stopping: false,
        };
        if let Some(callee) = callee {
            task.add_leg(Party::CALLEE, callee, None, None);
        }
        task
    }

    /// Runs until every leg has ended.
    pub(super) async fn run(
        &mut self,
        restored: Option<Box<Restored>>,
    ) -> Result<Outcome, Aborted> {
        if let Some(restored) = restored {
            if let Some(outcome) = Box::pin(self.restore(*restored)).await? {
                return Ok(outcome);
            }
        } else {
            let traces = self.context.app.sip_traces();
            sip_trace::open(traces, self.route.owner(), &self.row.queued, &self.clock);
            let is_cancelled = self.live.cancel.is_cancelled() && self.centre.is_none();
            self.feed(self.clock.now(), if is_cancelled { Input::Cancel } else { Input::Start });
        }
        loop {
            while let Some((at, input)) = self.inputs.pop_front() {
                if let Some(outcome) = self.handle(at, input).await? {
                    return Ok(outcome);
                }
            }
            // A call that is ending does not reply to commands.
            if let Some(centre) = &mut self.centre {
                centre.pending.reply = None;
            }
            self.wait().await?;
        }
    }

    pub(super) async fn handle(
        &mut self,
        at: Micros,
        input: Input,
    ) -> Result<Option<Outcome>, Aborted> {
        let outputs = self.machine.handle(at, input);
        self.live.view.lock().phase = self.machine.phase();
        for output in outputs {
            self.confirm_ownership().await?;
            if let Some(outcome) = self.execute(at, output).await? {
                return Ok(Some(outcome));
            }
        }
        Ok(None)
    }

    pub(super) fn leg(&self, party: Party) -> &Leg {
        &self.legs[usize::from(party.0)]
    }

    pub(super) fn leg_mut(&mut self, party: Party) -> &mut Leg {
        &mut self.legs[usize::from(party.0)]
    }

    pub(super) fn feed(&mut self, at: Micros, input: Input) {
        self.inputs.push_back((at, input));
    }

    pub(super) fn emit(&self, at: Micros, party: Option<Party>, body: EventBody) {
        self.live.log.emit(at, party, body);
    }

    pub(super) fn add_leg(
        &mut self,
        party: Party,
        spec: PartySpec,
        info: Option<LegInfo>,
        grant: Option<Box<DialGrant>>,
    ) -> CallId {
        let (call, now) =
            (CallId::new(self.context.app.ids().generate(IdKind::Call)), self.clock.now());
        let row = NewAttempt {
            call_id: call.clone(),
            to_number: spec.number,
            to_as_entered: spec.number_as_entered,
            from_number: Some(spec.caller_id),
            due_at: now,
            deadline_at: now,
            rule: None,
            priority: DialPriority::Interactive,
            info,
            created_at: now,
            ..self.row.queued.clone()
        };
        let mut writer = LegWriter::new(self.context, &row, None);
        if self.may_delay_writes {
            writer.write_at_ticks(party);
        }
        self.legs.push(Leg::new(party, row, writer, grant));
        call
    }

    async fn wait(&mut self) -> Result<(), Aborted> {
        tokio::select! {
            biased;
            () = self.ownership.lost() => return Err(Aborted::TakenOver),
            () = self.live.cancel.cancelled(), if !self.is_stopping => self.stop(Input::Cancel),
            () = self.context.closing.cancelled(), if !self.is_stopping => self.stop(Input::Shutdown),
            event = self.route.next() => self.on_engine_event(event).await,
            alarm = self.timers.next() => self.on_alarm(alarm).await?,
            (party, play, loaded) = self.pending_prompts.next() => self.play_pending(party, play, loaded).await,
            Some(Ok(renewed)) = self.renewals.join_next(), if !self.renewals.is_empty() => self.on_renewed(renewed),
            registration = self.recorder.wait_for_registration() => self.on_recording_registered(registration).await,
            Some(message) = self.commands.recv() => match *message {
                TaskMessage::AddParty(command) => self.propose_party(command),
                TaskMessage::Stream(message) => Box::pin(self.on_stream_message(message)).await,
                TaskMessage::Announcement(party, class) => self.on_announcement(party, class),
                TaskMessage::Centre(message, invite, reply) => self.on_centre_message(message, invite, reply),
            },
        }
        Ok(())
    }

    async fn on_alarm(&mut self, alarm: Alarm) -> Result<(), Aborted> {
        self.confirm_ownership().await?;
        let now = self.clock.now();
        match alarm {
            Alarm::StateMachine(timer) => self.feed(now, Input::Timer(timer)),
            Alarm::Channel(party) => self.dial_trunk(now, party).await?,
            Alarm::Commit(party) => Box::pin(self.retry_commit(now, party)).await?,
            Alarm::Invite(party) => self.send_invite(now, party).await,
            Alarm::HangUp(party, reason) => self.hang_up(now, party, reason).await,
            Alarm::Renewal(party) => self.on_renewal_due(now, party),
            Alarm::OutOfFunds(party) => self.feed(now, Input::OutOfFunds(party)),
            Alarm::Checkpoint => self.store_checkpoint(),
        }
        Ok(())
    }

    fn stop(&mut self, input: Input) {
        self.is_stopping = true;
        self.feed(self.clock.now(), input);
    }

    fn propose_party(&mut self, command: Box<AddParty>) {
        let AddParty { spec, grant, .. } = &*command;
        let options = DialOptions {
            trunks: grant.trunks.len(),
            ring_ms: spec.timeout_s.saturating_mul(1_000),
            no_reply_ms: self.context.app.settings().calls.no_reply_ms,
        };
        let voices = call_logic::describe_voices(&spec.voices, spec.ringback);
        self.feed(
            self.clock.now(),
            Input::Add(AddCallPlan { options, voices, record: spec.record }),
        );
        self.pending_party = Some(command);
    }

    /// Stores the parts of an engine event that recovery needs, and feeds it to the state machine.
    async fn on_engine_event(&mut self, event: Event) {
        let at = self.clock.at(event.at);
        if matches!(event.kind, EventKind::Recorded { .. }) {
            return self.on_recorded(at, event.kind);
        }
        let mut legs = self.legs.iter().zip((0..=u16::MAX).map(Party));
        let Some((_, party)) = legs.find(|(leg, _)| leg.id == event.leg) else { return };
        let is_announced = self.follow_early_media(at, party, &event.kind).await;
        let (leg, monitor) = (&mut self.legs[usize::from(party.0)], &self.context.trunk_monitor);
        match leg.trunk() {
            Some(trunk) if is_announced => monitor.record_announcement(&trunk.name),
            Some(trunk) => monitor.on_call_event(&trunk.name, at, &event.kind, leg.is_answered),
            None => {}
        }
        match &event.kind {
            EventKind::Ringing { .. } => leg.writer.mark_ringing(at),
            EventKind::Answered { dialog, media } => {
                tracing::debug!(leg = %leg.id, ?media, "media negotiated");
                (leg.is_answered, leg.answered_at, leg.forward) = (true, Some(event.at), None);
                leg.writer.mark_answered(at, dialog, &self.engine, &leg.id);
                self.start_meter(party, at);
            }
            EventKind::DialogChanged { dialog } => leg.writer.update_dialog(dialog),
            EventKind::PlayFinished { end: PlayEnd::Completed, .. } => {
                leg.played_at = Some(event.at)
            }
            EventKind::Ended { termination, stats: media_stats } => {
                leg.stats = *media_stats;
                leg.span.record("end", termination.to_string());
                leg.span = tracing::Span::none();
                (leg.stage, leg.forward) = (LegStage::Ended, None);
                if media_stats.no_media {
                    self.emit(at, Some(party), EventBody::NoMedia);
                }
            }
            _ => {}
        }
        self.forward_to_streams(at, party, &event.kind);
        if let Some(message) = self.phone_message(party, &event.kind) {
            self.feed_next(at, message);
        }
        if let Some(input) = map::leg_input(&event.kind) {
            self.feed(at, Input::Leg(party, input));
        }
    }

    async fn hang_up(&mut self, at: Micros, party: Party, reason: HangUpReason) {
        match self.leg(party).stage {
            LegStage::InEngine => {
                self.engine.hang_up(&self.leg(party).id, map::hang_up_reason(reason)).await
            }
            LegStage::Pending => self.fail_leg(at, party, EndKind::Cancelled, ""),
            LegStage::Ended => {}
        }
    }

    async fn execute(&mut self, at: Micros, output: Output) -> Result<Option<Outcome>, Aborted> {
        match output {
            Output::Dial { party, attempt } => self.dial_leg(at, party, attempt).await?,
            Output::Play { party, play, kind } => self.play(at, party, play, kind).await,
            Output::StopPlay { party, play } => self.stop_play(party, play).await,
            Output::Announce { party, kind } => self.announce(at, party, kind).await,
            Output::SetAudioSources { party, sources: to } => {
                let sources: Vec<_> = to.iter().map(|other| self.leg(*other).id.clone()).collect();
                if self.centre.is_some() {
                    self.leg_mut(party).audio_sources.clone_from(&sources);
                    self.update_recorded_legs().await;
                }
                self.engine
                    .send_or_hang_up(Command::SetAudioSources {
                        leg: self.leg(party).id.clone(),
                        sources,
                    })
                    .await;
            }
            Output::AwaitDtmf { party, on: enabled } => {
                self.engine
                    .send_or_hang_up(Command::AwaitDtmf {
                        leg: self.leg(party).id.clone(),
                        on: enabled,
                    })
                    .await;
            }
            Output::SendDtmf { party, digits } => {
                let leg = self.leg(party).id.clone();
                self.engine.send_or_hang_up(Command::SendDtmf { leg, digits }).await;
            }
            Output::StartRecording => self.start_recording(),
            Output::StopRecording => self.stop_recording(at).await,
            Output::HangUp { party, reason } => match self.lead_out_ms(party) {
                0 => self.hang_up(at, party, reason).await,
                ms => self.timers.arm(Alarm::HangUp(party, reason), Instant::now(), ms),
            },
            Output::Arm { timer, after_ms } => {
                self.timers.arm(Alarm::StateMachine(timer), Instant::now(), after_ms)
            }
            Output::Disarm(timer) => self.timers.disarm(Alarm::StateMachine(timer)),
            Output::Status { party, status, .. } => self.set_status(at, party, status).await,
            Output::Event(party, body) => {
                if let (Some(party), EventBody::KeyPressed { key, meaning: KeyMeaning::Finish }) =
                    (party, &body)
                {
                    self.leg_mut(party).writer.mark_confirmed(*key);
                }
                if let EventBody::QueueLeft { exit, .. } = &body {
                    metrics::counter!("yunling_queue_visits_total", "exit" => exit.name())
                        .increment(1);
                }
                self.emit(at, party, body);
                self.schedule_checkpoint();
            }
            Output::Added(party) => {
                let AddParty { spec, grant, reply } =
                    *self.pending_party.take().expect("a party is pending");
                if let Prompts::Named { names, .. } = &mut self.prompts {
                    *names = spec.voices;
                }
                // The client may have disconnected.
                let _ = reply.send(Ok(self.add_leg(party, spec.callee, None, Some(grant))));
            }
            Output::NotAdded(refusal) => {
                let _ =
                    self.pending_party.take().expect("a party is pending").reply.send(Err(refusal));
            }
            Output::Centre(effect) => Box::pin(self.perform(at, *effect)).await,
            Output::Finished(outcome) => return Ok(Some(outcome)),
        }
        Ok(None)
    }

    /// Feeds a reply ahead of other inputs, so that the state machine is still in the state that
    /// requested it.
    pub(super) fn feed_next(&mut self, at: Micros, message: Message) {
        self.inputs.push_front((at, Input::Centre(Box::new(message))));
    }
}
