//! The contact-centre program: a customer passes through flows and queues to agents.

mod audio;
mod control;
mod joining;
mod leaving;
mod members;
mod messages;
mod queue;
mod route;
mod stream;

use self::members::{Member, Part};
pub use self::messages::{
    AgentEvent, CallEvent, Command, Effect, LegInfo, LegRole, Message, Origin, Plan, Subtype,
    Target, Visit,
};
use self::queue::{QueueVisit, Waiting};
use crate::campaign::Variables;
use crate::centre::acd::{Exit, Notice, Ticket};
use crate::centre::ivr::{Context, Ivr};
use crate::centre::{Destination, Name, ivr};
use crate::conversation::core::{Core, Event};
use crate::conversation::leg::LegEvent;
use crate::conversation::{
    AddRefusal, ByeType, ConversationPhase, DialOptions, EndedBy, Ending, HangUpWhy, Output, Party,
    PlayEnd, Segment, Summary, Timer,
};
use crate::event::EventBody;
use crate::{ApplicationId, Micros};

/// A caller who only listens may send no media, so silence ends an unconnected call only this late.
const SILENT_CALLER_MS: u32 = 3_600_000;

#[derive(Debug)]
pub(super) struct Centre {
    origin: Origin,
    application: ApplicationId,
    record: bool,
    dial: DialOptions,
    context: Context,
    stage: Stage,
    /// Absent until an agent who calls out has picked up.
    customer: Option<Party>,
    /// Every leg's info, by party.
    legs: Vec<LegInfo>,
    /// The live legs other than the customer's.
    members: Vec<Member>,
    ivr: Option<Ivr>,
    /// The current or last queue visit.
    visit: Option<Box<QueueVisit>>,
    /// When a voice agent or an outbound flow took the call, which counts as a connection.
    served_at: Option<Micros>,
    hops: u32,
    is_held: bool,
    /// The leg being dialled, once its early media flows.
    early_audio: Option<Party>,
    /// Music and tones that could not be played, and are not tried again.
    unplayable: Vec<(Party, Segment)>,
    /// What the agent that the ACD is reserving is wanted for.
    reserving: Option<Part>,
    owes_reply: bool,
    /// A REFER that awaits its result.
    refer: Option<Party>,
    transferred_by: Option<Name>,
    ending: Option<(Ending, &'static str)>,
}

/// Where the customer is.
#[derive(Debug)]
enum Stage {
    Dialling,
    Steering,
    /// We have sent 200 and continue once media is agreed.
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
    Welcome(Ticket),
    Waiting(Waiting),
    Forwarding {
        ring_s: u32,
    },
    Connected,
    Goodbye,
}

impl Centre {
    pub(super) fn new(plan: Plan) -> Self {
        let Plan { origin, routing, application, variables, record, dial } = plan;
        Self {
            origin,
            application,
            record,
            dial,
            context: Context { routing, variables, ..Context::default() },
            stage: Stage::Dialling,
            customer: None,
            legs: Vec::new(),
            members: Vec::new(),
            ivr: None,
            visit: None,
            served_at: None,
            hops: 0,
            is_held: false,
            early_audio: None,
            unplayable: Vec::new(),
            reserving: None,
            owes_reply: false,
            refer: None,
            transferred_by: None,
            ending: None,
        }
    }

    pub(super) fn variables(&self) -> &Variables {
        &self.context.variables
    }

    pub(super) fn phase(&self) -> ConversationPhase {
        if matches!(self.stage, Stage::Connected) {
            ConversationPhase::Connected
        } else {
            ConversationPhase::Callee
        }
    }

    pub(super) fn summary(&self) -> Summary {
        let (ending, hangup_reason) = self.ending.expect("`end` sets it before it ends the core");
        Summary::ClickToCall { ending, hangup_reason }
    }

    pub(super) fn on(&mut self, event: Event, core: &mut Core) {
        self.advance(core);
        match event {
            Event::Start => self.start(core),
            // The end of the leg follows.
            Event::Leg(_, LegEvent::Played(_, PlayEnd::Cut)) => {}
            Event::Leg(party, LegEvent::Played(what, _)) if what.repeats() => {
                self.unplayable.push((party, what));
                if matches!(self.stage, Stage::Waiting(_)) {
                    self.play_music(Segment::RingbackTone, core);
                }
            }
            Event::Leg(party, LegEvent::EarlyAudio) => self.early_audio = Some(party),
            Event::Leg(party, LegEvent::EarlyAudioStopped) => {
                self.early_audio.take_if(|flowing| *flowing == party);
            }
            Event::Leg(party, LegEvent::MediaLost { .. })
                if self.customer == Some(party) && !matches!(self.stage, Stage::Connected) =>
            {
                core.effects.arm_once(Timer::MaxDuration, SILENT_CALLER_MS)
            }
            Event::Leg(party, LegEvent::MediaLost { silent_ms }) => {
                core.effects.emit(party, EventBody::MediaLost { silent_ms });
                core.hang_up(party, HangUpWhy::MediaLost);
                return self.on(Event::Leg(party, LegEvent::Left), core);
            }
            Event::Leg(party, event) if self.customer == Some(party) => {
                self.on_customer(party, event, core)
            }
            Event::Leg(party, event) => self.on_member(party, event, core),
            Event::Timer(Timer::KeyWindow) if self.is_streaming() => self.on_stream_timeout(core),
            Event::Timer(Timer::KeyWindow) => {
                self.hops = 0;
                self.run_flow(ivr::Input::Timeout, core);
            }
            Event::Timer(Timer::Announcement) => self.announce(core),
            Event::Timer(Timer::MaxWait) => self.on_max_wait(core),
            Event::Timer(Timer::Bridge(party)) => self.leave(party, HangUpWhy::RingTimeout, core),
            Event::Timer(Timer::MaxDuration) => {
                self.end(EndedBy::Platform, HangUpWhy::MediaLost, core)
            }
            Event::Timer(_) => {}
            Event::Add(_) => core.effects.put(Output::NotAdded(AddRefusal::NotBridged)),
            Event::Stop(why) => self.end(
                if why == HangUpWhy::Requested { EndedBy::Api } else { EndedBy::Platform },
                why,
                core,
            ),
        }
        self.route_audio(core);
    }

    pub(super) fn on_message(&mut self, message: Message, core: &mut Core) {
        self.advance(core);
        match message {
            Message::Acd(Notice::Offer { visit, agents, decision }) => {
                self.on_offer(visit, agents, decision, core)
            }
            _ if core.is_ending() => {}
            Message::Acd(Notice::Diverted { visit, exit }) => {
                if self.is_waiting(visit) {
                    self.divert(exit, core);
                }
            }
            Message::Acd(Notice::Position { position, wait_min }) => {
                self.on_position(position, wait_min, core)
            }
            Message::Acd(Notice::Reserved(assignment)) => self.on_reserved(assignment, core),
            Message::Reply(reply) => self.on_reply(reply, core),
            Message::StreamConnected => self.mark_served(),
            Message::StreamDone(reply) => self.on_stream_done(reply, core),
            Message::JoinStream { max_s, otherwise } => self.join_stream(max_s, otherwise, core),
            Message::CallBackStored(is_stored) => self.on_call_back_stored(is_stored, core),
            Message::Command(agent, command) => self.on_command(&agent, command, core),
            Message::PhoneHold(party, is_held) => {
                if self.owner().is_some_and(|owner| owner.party == party && owner.is_bridged) {
                    self.hold(is_held, core);
                }
            }
            Message::Refer(party, control) => self.on_refer(party, control, core),
        }
        self.route_audio(core);
    }

    /// Moves the clock, and adds the elapsed time to the answered visit.
    fn advance(&mut self, core: &Core) {
        let elapsed_ms = core.effects.now.ms_since(self.context.now).max(0);
        self.context.now = self.context.now.max(core.effects.now);
        let is_parked = self.is_parked();
        if let (Stage::Connected, Some(visit)) = (&self.stage, &mut self.visit)
            && visit.record.exit == Some(Exit::Answered)
        {
            *(if is_parked { &mut visit.record.hold_ms } else { &mut visit.record.talk_ms }) +=
                elapsed_ms;
        }
    }

    fn start(&mut self, core: &mut Core) {
        match self.origin.clone() {
            Origin::Inbound(to) => {
                self.customer =
                    Some(self.add_leg(Target::Incoming, LegInfo::customer(true), None, core));
                match to {
                    Some(to) => self.go(to, None, core),
                    None => self.steer(core),
                }
            }
            Origin::Outbound { customer, ticket, .. } => {
                let info = LegInfo { queue: Some(ticket.queue), ..LegInfo::customer(false) };
                self.customer =
                    Some(self.add_leg(Target::Number { to: customer, by: None }, info, None, core));
            }
            Origin::Flow { customer, .. } => {
                let target = Target::Number { to: customer, by: None };
                self.customer = Some(self.add_leg(target, LegInfo::customer(false), None, core));
            }
            Origin::Agent { assignment, is_keypad, .. } => {
                self.add_originator(assignment, is_keypad, core)
            }
        }
    }

    fn add_leg(
        &mut self,
        target: Target,
        info: LegInfo,
        ring_s: Option<u32>,
        core: &mut Core,
    ) -> Party {
        let party = core.next_party().expect("callers check the limit of legs");
        let is_inbound = info.is_inbound;
        self.legs.push(info.clone());
        core.put(Effect::NewLeg { party, target, info });
        let options = DialOptions {
            ring_ms: ring_s.map_or(self.dial.ring_ms, |seconds| seconds * 1_000),
            ..self.dial
        };
        if is_inbound {
            core.accept();
        } else {
            core.dial(options);
        }
        party
    }

    fn change_leg(&mut self, party: Party, core: &mut Core, change: impl FnOnce(&mut LegInfo)) {
        let info = &mut self.legs[usize::from(party.0)];
        let before = info.clone();
        change(info);
        if *info != before {
            core.put(Effect::LegChanged(party, info.clone()));
        }
    }

    fn customer(&self) -> Party {
        self.customer.unwrap_or(Party::FIRST)
    }

    fn on_customer(&mut self, party: Party, event: LegEvent, core: &mut Core) {
        if matches!(event, LegEvent::Dtmf(_)) {
            self.hops = 0;
            core.effects.disarm(Timer::MaxDuration);
        }
        match (&self.stage, event) {
            (_, LegEvent::Left | LegEvent::Failed) => self.end_after(party, core),
            (Stage::Dialling, LegEvent::Rings { .. }) => self.report_ringing(party, core),
            (Stage::Dialling, LegEvent::Answered) => match self.origin.clone() {
                Origin::Outbound { greeting, mut ticket, .. } => {
                    // The customer is on the line now, like any caller.
                    if ticket.priority == Ticket::BACKGROUND {
                        ticket.priority = Ticket::DEFAULT_PRIORITY;
                    }
                    self.welcome(ticket, greeting, core);
                }
                Origin::Flow { flow, .. } => {
                    self.mark_served();
                    self.go(Destination::Flow(flow), None, core);
                }
                Origin::Agent { .. } | Origin::Inbound(_) => self.connect(Party::FIRST, core),
            },
            (Stage::Answering(to), LegEvent::Answered) => self.go(to.clone(), None, core),
            (Stage::Forwarding { .. }, LegEvent::Answered) => {
                if let Some(member) = self.members.iter().find(|member| member.is_ready) {
                    self.connect(member.party, core);
                }
            }
            (Stage::Flow | Stage::FlowStream | Stage::Voicemail { .. }, LegEvent::Dtmf(key)) => {
                self.run_flow(ivr::Input::Key(key), core)
            }
            (Stage::Flow, LegEvent::Played(..)) => self.run_flow(ivr::Input::Played, core),
            (Stage::Voicemail { max_s }, LegEvent::Played(..)) => {
                self.record_voicemail(*max_s, core)
            }
            (Stage::Welcome(ticket), LegEvent::Played(..)) => {
                // A call-back keeps the place that it had.
                let is_call_back =
                    matches!(self.origin, Origin::Outbound { .. }) && self.visit.is_none();
                let entered_at = if is_call_back { ticket.entered_at } else { self.context.now };
                self.enqueue(Ticket { entered_at, ..ticket.clone() }, core);
            }
            (Stage::Waiting(_), LegEvent::Played(..)) => self.announce(core),
            (Stage::Waiting(_), LegEvent::Dtmf(key)) => self.on_queue_key(key, core),
            (Stage::Goodbye, LegEvent::Played(..)) => {
                self.end(EndedBy::Platform, HangUpWhy::Normal, core)
            }
            _ => {}
        }
    }

    /// Ends the call because a party has left or was not reached.
    fn end_after(&mut self, party: Party, core: &mut Core) {
        let is_customer_caller = self.customer == Some(Party::FIRST);
        let by = if (self.customer == Some(party)) == is_customer_caller {
            EndedBy::Caller
        } else {
            EndedBy::Callee
        };
        let reason = core.leg(party).and_then(|leg| leg.hangup_reason());
        self.end(by, HangUpWhy::OtherPartyLeft, core);
        if let (Some(ending), Some(reason)) = (&mut self.ending, reason) {
            ending.1 = reason;
        }
    }

    fn end(&mut self, by: EndedBy, why: HangUpWhy, core: &mut Core) {
        let is_reached = self.legs.first().is_some_and(|leg| leg.is_inbound)
            || core.leg(Party::FIRST).is_some_and(|leg| leg.was_answered());
        core.bridged_at = core.bridged_at.or(self.served_at);
        let bye_type = match (core.bridged_at, by) {
            _ if !is_reached => ByeType::CallerNotAnswered,
            (Some(_), EndedBy::Caller) => ByeType::CallerHungUp,
            (Some(_), _) => ByeType::CalleeHungUp,
            (None, EndedBy::Caller) => ByeType::CallerLeftEarly,
            (None, _) => ByeType::CalleeNotAnswered,
        };
        self.ending = Some((Ending { bye_type, by }, why.name()));
        self.close_visit(Exit::Abandoned, core);
        self.finish_refer(487, core);
        self.remove_all(|_| true, why, core);
        self.stage = Stage::Goodbye;
        core.end(why);
    }
}

#[cfg(test)]
mod tests;
