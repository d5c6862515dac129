//! The contact-centre logic: a customer passes through flows and queues to agents.
//!
//! Terms used in this module:
//! - *Customer*: the party being served, in either direction. An agent who calls a colleague,
//!   queue or flow is the customer of that call.
//! - *Member*: the leg of an agent, a supervisor or an outside number.
//! - *Owner*: the member who is handling the customer.
//! - *Offer*: a queue's call ringing the agents whom the ACD has reserved for it.
//! - *Secondary call*: a consultation or transfer that the owner has started.
//! - *Second line*: another call from the owner's SIP phone, placed while the customer is on hold.
//! - *Routed party*: the party that flows and queues act on: the customer, or a second line that
//!   has dialled a flow or queue.
//! - *Queue visit*: one stay of a call in a queue.
//! - *Hop*: one move to a flow, queue, agent or number. Hops are counted to stop routing loops.

mod audio;
mod checkpoint;
mod control;
mod ending;
mod joining;
mod leaving;
mod legs;
mod members;
mod messages;
mod parties;
mod phone;
mod pickup;
mod queue;
mod rescue;
mod route;
mod second_line;
mod stream;
mod survey;
mod unanswered;

pub(super) use self::checkpoint::CentreCheckpoint;
use self::members::{Member, MemberRole};
pub use self::messages::{
    AgentCallKind, AgentEvent, AgentTimes, CallEvent, Command, Effect, LegInfo, LegRole, Message,
    Origin, PartyKind, PartyState, PartyView, Plan, QueueVisit, Target,
};
use self::queue::{PlayedPrompts, QueueVisitState, Waiting};
use self::rescue::Reconnection;
use self::second_line::SecondLineCall;
use self::survey::SurveyState;
use self::unanswered::Unanswered;
use crate::campaign::Variables;
use crate::centre::acd::{AcdEvent, Exit, QueueTicket};
use crate::centre::ivr::{Context, Ivr};
use crate::centre::{Destination, Name, ivr};
use crate::conversation::core::{Core, Event};
use crate::conversation::leg::LegEvent;
use crate::conversation::{
    AddRefusal, ConversationPhase, DialOptions, EndedBy, Ending, HangUpReason, Output, Party,
    PlayEnd, PromptKind, Summary, Timer,
};
use crate::event::EventBody;
use crate::records::survey::Survey;
use crate::{ApplicationId, Micros};

/// A caller who only listens may send no media, so silence ends an unconnected call only after this
/// long.
const SILENT_CALLER_MS: u32 = 3_600_000;
/// How long an agent hears the busy tone after their call has failed.
const BUSY_TONE_MS: u32 = 2_000;

#[derive(Debug)]
pub(super) struct Centre {
    origin: Origin,
    application: ApplicationId,
    record: bool,
    dial_options: DialOptions,
    context: Context,
    stage: Stage,
    /// `None` until an agent who calls out has picked up.
    customer: Option<Party>,
    /// Indexed by party.
    legs: Vec<LegInfo>,
    /// The live legs of agents, supervisors and outside numbers. The customer's is among them only
    /// if the customer is an agent.
    members: Vec<Member>,
    ivr: Option<Ivr>,
    /// The current or last queue visit.
    queue_visit: Option<Box<QueueVisitState>>,
    next_visit_number: u16,
    next_ticket_seq: u16,
    played_prompts: PlayedPrompts,
    survey: Box<SurveyState>,
    second_line_call: Option<Box<SecondLineCall>>,
    reconnection: Option<Box<Reconnection>>,
    /// When a voice agent (a two-way stream) or an outbound call's flow took the call. This counts
    /// as connected, although no agent answered.
    served_at: Option<Micros>,
    hops: u32,
    unanswered: Box<Unanswered>,
    /// The customer's total time in queues. `None` until they enter one.
    waited_ms: Option<i64>,
    /// Whether the customer is held by `holdCall`. A hold from the phone itself is
    /// [`Member::is_holding`].
    is_held: bool,
    /// Whether a connected customer hears music instead of the agents.
    hears_hold_music: bool,
    /// Agents get the list of parties once a third party has joined.
    has_had_third_party: bool,
    /// The leg being dialled, once its early media flows.
    early_audio_leg: Option<Party>,
    /// Music and tones that could not be played, and are not tried again.
    unplayable: Vec<(Party, PromptKind)>,
    /// The role of the agent whom the ACD has been asked to reserve.
    reserving_role: Option<MemberRole>,
    is_reply_pending: bool,
    /// The leg whose REFER awaits its result.
    pending_refer: Option<Party>,
    transferred_by: Option<Name>,
    /// Set when the customer's call ends. A busy tone or a second line may outlast it.
    ending: Option<(Ending, &'static str)>,
}

/// The stage of the routed party: the one that flows and queues act on. See
/// [`Centre::routed_party`].
#[derive(Debug)]
enum Stage {
    Dialling,
    /// The customer whom an agent dialled was not reached.
    CustomerNotReached,
    RequestingRoute,
    /// We have sent 200 and continue once media is negotiated.
    Answering(Destination),
    Flow,
    Voicemail {
        max_s: u32,
    },
    /// A flow's `stream` step.
    FlowStream,
    /// A two-way stream that the API started.
    ApiStream {
        otherwise: Option<Destination>,
    },
    Welcome(QueueTicket),
    Waiting(Waiting),
    RingingDirect {
        ring_s: u32,
    },
    Connected,
    /// A rescued customer hears that their call was interrupted.
    Apology,
    Goodbye,
}

impl Centre {
    pub(super) fn new(plan: Plan) -> Self {
        let Plan { origin, routing, application, variables, screening, record, dial } = plan;
        Self {
            origin,
            application,
            record,
            dial_options: dial,
            context: Context { routing, variables, screening, ..Context::default() },
            stage: Stage::Dialling,
            customer: None,
            legs: Vec::new(),
            members: Vec::new(),
            ivr: None,
            queue_visit: None,
            next_visit_number: 0,
            next_ticket_seq: 0,
            played_prompts: PlayedPrompts::default(),
            survey: Box::default(),
            second_line_call: None,
            reconnection: None,
            served_at: None,
            hops: 0,
            unanswered: Box::default(),
            waited_ms: None,
            is_held: false,
            hears_hold_music: false,
            has_had_third_party: false,
            early_audio_leg: None,
            unplayable: Vec::new(),
            reserving_role: None,
            is_reply_pending: false,
            pending_refer: None,
            transferred_by: None,
            ending: None,
        }
    }

    pub(super) fn variables(&self) -> &Variables {
        &self.context.variables
    }

    pub(super) fn survey(&self) -> Option<Box<Survey>> {
        self.survey.result()
    }

    pub(super) fn phase(&self) -> ConversationPhase {
        if self.is_connected() { ConversationPhase::Connected } else { ConversationPhase::Callee }
    }

    /// Whether the customer is with an agent, on hold or not.
    fn is_connected(&self) -> bool {
        matches!(self.stage, Stage::Connected) || self.second_line_call.is_some()
    }

    pub(super) fn summary(&self) -> Summary {
        let (ending, hangup_reason) =
            self.ending.expect("`end` sets `ending` before the core finishes");
        Summary::MultiLeg { ending, hangup_reason }
    }

    pub(super) fn handle(&mut self, event: Event, core: &mut Core) {
        self.advance_clock(core.effects.now);
        match event {
            Event::Start => self.start(core),
            // The leg's end event follows.
            Event::Leg(_, LegEvent::Played(_, PlayEnd::Interrupted)) => {}
            Event::Leg(party, LegEvent::Played(kind, _)) if kind.repeats() => {
                self.unplayable.push((party, kind));
                if matches!(self.stage, Stage::Waiting(_)) && party == self.routed_party() {
                    self.play_music(party, PromptKind::RingbackTone, core);
                }
            }
            Event::Leg(party, LegEvent::EarlyAudio) => self.early_audio_leg = Some(party),
            Event::Leg(party, LegEvent::EarlyAudioStopped) => {
                self.early_audio_leg.take_if(|flowing| *flowing == party);
            }
            Event::Leg(party, LegEvent::MediaLost { .. })
                if self.customer == Some(party) && !self.is_connected() =>
            {
                core.effects.arm_once(Timer::MaxDuration, SILENT_CALLER_MS)
            }
            Event::Leg(party, LegEvent::MediaLost { silent_ms }) => {
                core.effects.emit(party, EventBody::MediaLost { silent_ms });
                self.on_silence(party, silent_ms, core);
                core.hang_up(party, HangUpReason::MediaLost);
                return self.handle(Event::Leg(party, LegEvent::Left), core);
            }
            Event::Leg(party, LegEvent::Left | LegEvent::Failed)
                if self.customer == Some(party) =>
            {
                self.on_originator_left(party, core)
            }
            Event::Leg(party, LegEvent::Left | LegEvent::Failed) => {
                self.leave(party, HangUpReason::Normal, core)
            }
            Event::Leg(party, event) if self.customer.is_some() && self.routed_party() == party => {
                self.on_routed_event(party, event, core)
            }
            Event::Leg(party, event) => self.on_member_event(party, event, core),
            Event::Timer(Timer::KeyWindow) if self.is_streaming() => self.on_stream_timeout(core),
            Event::Timer(Timer::KeyWindow) => {
                self.hops = 0;
                self.run_flow(ivr::Input::Timeout, core);
            }
            Event::Timer(Timer::Announcement) => self.announce(core),
            Event::Timer(Timer::MaxWait) => self.on_max_wait(core),
            Event::Timer(Timer::Bridge(party)) => {
                self.leave(party, HangUpReason::RingTimeout, core)
            }
            Event::Timer(Timer::BusyTone) if matches!(self.stage, Stage::CustomerNotReached) => {
                self.end_after(self.customer(), core)
            }
            Event::Timer(Timer::BusyTone) => {
                self.end_second_line(HangUpReason::OtherPartyLeft, core)
            }
            Event::Timer(Timer::MaxDuration) => {
                self.end(EndedBy::Platform, HangUpReason::MediaLost, core)
            }
            Event::Timer(Timer::Reconnect) => self.reconnect(core),
            Event::Timer(_) => {}
            Event::Add(_) => core.effects.push(Output::NotAdded(AddRefusal::NotBridged)),
            Event::Stop(reason) => self.end(
                if reason == HangUpReason::Requested { EndedBy::Api } else { EndedBy::Platform },
                reason,
                core,
            ),
        }
        self.update_audio_and_reports(core);
    }

    pub(super) fn on_message(&mut self, message: Message, core: &mut Core) {
        self.advance_clock(core.effects.now);
        match message {
            Message::Acd(AcdEvent::Offer { ticket_seq, agents, decision }) => {
                self.on_offer(ticket_seq, agents, decision, core)
            }
            _ if core.is_ending() => {}
            Message::Acd(AcdEvent::Diverted { ticket_seq, exit }) => {
                if self.is_waiting(ticket_seq) {
                    self.divert(exit, core);
                }
            }
            Message::Acd(AcdEvent::Position { position, wait_min }) => {
                self.on_position(position, wait_min, core)
            }
            Message::Acd(AcdEvent::Reserved(assignment)) => self.on_reserved(assignment, core),
            Message::WebhookReply(reply) => self.on_webhook_reply(reply, core),
            Message::StreamConnected => self.mark_served(),
            Message::StreamDone(reply) => self.on_stream_done(reply, core),
            Message::JoinStream { max_s, otherwise } => self.join_stream(max_s, otherwise, core),
            Message::CallBackStored(is_stored) => self.on_call_back_stored(is_stored, core),
            Message::Command(agent, command) => self.on_command(&agent, command, core),
            Message::Pickup(pickup) => self.on_pickup(pickup, core),
            Message::Acd(AcdEvent::PickerReserved(pickup, reserved)) => {
                self.on_picker_reserved(&pickup, reserved, core)
            }
            Message::PhoneHold(party, is_held) => self.on_phone_hold(party, is_held, core),
            Message::Forwarded(party, to) => self.on_forwarded(party, to),
            Message::Refer(party, control) => self.on_refer(party, control, core),
        }
        self.update_audio_and_reports(core);
    }

    /// Derives who hears whom from the new state, and reports holds and parties to the agents.
    fn update_audio_and_reports(&mut self, core: &mut Core) {
        if self.customer.is_none() || core.is_ending() {
            return;
        }
        self.update_survey();
        let groups = self.audio_groups(core);
        self.hears_hold_music = self.is_connected() && !groups.has_customer;
        self.route_audio(&groups, core);
        self.report_hold(core);
        self.report_parties(&groups, core);
    }

    /// Advances the clock, and adds the elapsed time to the customer's wait, or to the talk or hold
    /// time of their answered queue visit.
    fn advance_clock(&mut self, now: Micros) {
        let elapsed_ms = now.ms_since(self.context.now).max(0);
        self.context.now = self.context.now.max(now);
        if matches!(self.stage, Stage::Waiting(_)) && !self.is_connected() {
            *self.waited_ms.get_or_insert(0) += elapsed_ms;
        }
        let (owner, hears_hold_music) =
            (self.owner().and_then(Member::agent), self.hears_hold_music);
        if self.is_connected()
            && let Some(visit) = self.customer_visit_mut()
            && visit.record.exit == Some(Exit::Answered)
        {
            visit.record.add_time(owner, hears_hold_music, elapsed_ms);
        }
    }

    fn customer(&self) -> Party {
        self.customer.unwrap_or(Party::FIRST)
    }

    /// Returns the party that flows and queues act on: the customer, or a second line that calls a
    /// flow or queue.
    pub(super) fn routed_party(&self) -> Party {
        self.routed_second_line().unwrap_or(self.customer())
    }

    /// Returns the second line while it leaves a voicemail.
    pub(super) fn second_line_in_voicemail(&self) -> Option<Party> {
        self.routed_second_line().filter(|_| matches!(self.stage, Stage::Voicemail { .. }))
    }
}

#[cfg(test)]
pub(super) mod tests;
