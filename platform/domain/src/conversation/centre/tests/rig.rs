//! The test actions and assertions. A phone is named after its agent, or `c0` for the customer of
//! call 0, `outside` for another number, or `line` for the second line of an agent's phone.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use super::runtime::{Call, Phone};
use super::*;
use crate::centre::acd::{Acd, Assignment};
use crate::centre::operation::{Operation, Params};
use crate::centre::{Destination, Name, PhoneType, Prompt, Routing, ivr};
use crate::conversation::centre::{CallEvent, PartyView, Plan};
use crate::conversation::{
    CallStatus, Conversation, ConversationPhase, DialOptions, Outcome, Summary,
};
use crate::{ApplicationId, Number};

pub(super) const CUSTOMER: &str = "13800100001";
pub(super) const OUTSIDE: &str = "13800100002";
pub(super) const RINGING: LegInput = LegInput::Ringing { code: 180, early_media: false };

#[derive(Default)]
pub(super) struct Rig {
    pub(super) now: Micros,
    pub(super) acd: Acd,
    pub(super) calls: Vec<Call>,
    pub(super) phones: Vec<Phone>,
    /// The caller's number. If `None`, the first caller is `CUSTOMER` and each later one has a new
    /// number.
    pub(super) caller: Option<&'static str>,
    /// Applies to the next call only.
    pub(super) screening: crate::centre::caller_list::Screening,
    pub(super) last_agent: Option<&'static str>,
    pub(super) is_store_down: bool,
    /// Delays ACD notices, timers and engine events, to stage races.
    pub(super) is_lagging: bool,
    pub(super) in_flight: VecDeque<(usize, Input)>,
    pub(super) to_dial: BTreeMap<ConversationId, Origin>,
    pub(super) loaded_prompt: Option<String>,
    pub(super) replies: Vec<Result<(), Refused>>,
    pub(super) events: BTreeMap<String, Vec<String>>,
    pub(super) last_events: BTreeMap<String, (usize, CallEvent)>,
    pub(super) parties: BTreeMap<String, Vec<PartyView>>,
    pub(super) wrap_ups_ms: Vec<i64>,
    pub(super) routing: Arc<Routing>,
    id_count: u32,
}

pub(super) fn voice_prompt(text: &str) -> Value {
    json!([{"type": "voice", "content": text}])
}

/// Queues are `q` and `r`, and flows are `f` and `g`.
pub(super) fn destination_named(name: &str) -> Destination {
    match name {
        "q" | "r" => Destination::Queue(name.into()),
        "f" | "g" => Destination::Flow(name.into()),
        CUSTOMER | OUTSIDE => Destination::Number(Number::parse_voice(name).unwrap()),
        _ => Destination::Agent(name.into()),
    }
}

fn documents<T: serde::de::DeserializeOwned>(
    all: &Value,
    key: &str,
    defaults: Value,
) -> BTreeMap<Name, T> {
    let read = |(name, fields): (&String, &Value)| {
        let mut document = defaults.clone();
        document[key] = json!(name);
        document.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        (name.as_str().into(), serde_json::from_value(document).unwrap())
    };
    all.as_object().into_iter().flatten().map(read).collect()
}

impl Rig {
    /// Agents are ready, and by default have a SIP phone and serve `q`.
    pub(super) fn new(config: Value) -> Self {
        let mut rig = Self::default();
        rig.set_time("2026-09-28T10:00");
        rig.configure(config);
        for agent in Arc::clone(&rig.routing).agents.keys() {
            rig.acd.set_sip_registered(agent, true);
            rig.acd.set_page_attached(agent, true, rig.now);
            rig.op(agent, "login");
        }
        rig.events.clear();
        rig
    }

    pub(super) fn configure(&mut self, config: Value) {
        let agent = json!({"phone": "sip", "pstn_number": "13900100001", "queues": {"q": 1}});
        self.routing = Arc::new(Routing {
            zone: chrono_tz::Asia::Shanghai,
            flows: documents(&config["flows"], "name", json!({"start": "start"})),
            queues: documents(&config["queues"], "name", json!({})),
            agents: documents(&config["agents"], "number", agent),
            schedules: documents(&config["schedules"], "name", json!({})),
            pause_reasons: documents(&config["pause_reasons"], "name", json!({"title": ""})),
            calendar: Arc::default(),
        });
        self.acd.configure(&self.routing, self.now);
        self.flush();
    }

    pub(super) fn queue(queue: Value, agents: Value) -> Self {
        Self::new(json!({"queues": {"q": queue, "r": {"music": "overflow"}}, "agents": agents}))
    }

    /// `c0` has called `q`, and `a` is being rung. `b` is free, and `s` is in no queue.
    pub(super) fn offered(queue: Value) -> Self {
        let mut rig = Self::queue(queue, json!({"a": {}, "b": {}, "s": {"queues": {}}}));
        rig.call("q");
        rig
    }

    pub(super) fn talking(queue: Value) -> Self {
        let mut rig = Self::offered(queue);
        rig.answer("a").received("a", "up/2").hears("c0=a, a=c0");
        rig
    }

    pub(super) fn set_time(&mut self, local: &str) -> &mut Self {
        let time = chrono::DateTime::parse_from_rfc3339(&format!("{local}:00+08:00")).unwrap();
        self.now = Micros(time.timestamp_micros());
        self
    }

    pub(super) fn after(&mut self, seconds: u32) -> &mut Self {
        self.wait(seconds);
        self
    }

    pub(super) fn next_id(&mut self) -> ConversationId {
        self.id_count += 1;
        ConversationId::new(format!("CV{}", self.id_count))
    }

    pub(super) fn create(&mut self, id: ConversationId, origin: Origin) -> usize {
        let caller = match (self.caller, &origin) {
            (_, Origin::Agent { to, .. }) => to.dial_string(),
            (Some(caller), _) => caller.to_owned(),
            (None, Origin::Inbound(_)) if self.calls.is_empty() => CUSTOMER.to_owned(),
            (None, _) => format!("1370010{:04}", self.calls.len()),
        };
        let machine = Conversation::centre(Plan {
            origin,
            routing: Arc::clone(&self.routing),
            application: ApplicationId::new("app"),
            variables: [("caller".to_owned(), caller)].into(),
            screening: std::mem::take(&mut self.screening),
            record: false,
            dial: DialOptions { trunks: 1, ring_ms: 60_000, no_reply_ms: 4_000 },
        });
        self.calls.push(Call {
            id,
            machine,
            timers: BTreeMap::new(),
            outputs: Vec::new(),
            queue_visits: BTreeMap::new(),
            is_recording: false,
            is_queued: false,
        });
        self.calls.len() - 1
    }

    pub(super) fn start(&mut self, id: ConversationId, origin: Origin) -> &mut Self {
        let call = self.create(id, origin);
        self.input(call, Input::Start);
        self
    }

    /// Starts an inbound call. If `name` is empty, a webhook routes it.
    pub(super) fn call(&mut self, name: &str) -> &mut Self {
        let id = self.next_id();
        self.start(id, Origin::Inbound((!name.is_empty()).then(|| destination_named(name))))
    }

    pub(super) fn keypad(&mut self, agent: &str, dialled: &str) -> &mut Self {
        let id = self.next_id();
        self.acd.request(&id, AcdRequest::Occupy(agent.into()), self.now);
        let assignment =
            Assignment { agent: Arc::clone(&self.routing.agents[agent]), phone: PhoneType::Sip };
        self.start(
            id,
            Origin::Agent {
                assignment,
                to: self.routing.resolve_dialled(dialled).unwrap(),
                is_dialled_from_phone: true,
            },
        )
    }

    pub(super) fn add_outbound(&mut self, ticket: QueueTicket, outbound: DialConditions) {
        let (id, customer) = (self.next_id(), Number::parse_voice(CUSTOMER).unwrap());
        self.acd.add_outbound(&id, ticket.clone(), outbound);
        self.to_dial.insert(id, Origin::Outbound { customer, greeting: Prompt::default(), ticket });
    }

    /// Adds a customer for `q` to dial when no caller is waiting.
    pub(super) fn add_outbound_customer(&mut self) -> &mut Self {
        let ticket = QueueTicket::new("q".into(), ApplicationId::new("app"), self.now);
        self.add_outbound(
            QueueTicket { priority: QueueTicket::BACKGROUND_PRIORITY, ..ticket },
            DialConditions { not_before: self.now, after_call: None },
        );
        self.flush();
        self
    }

    /// Runs a CTI operation, written as `name key=value`.
    pub(super) fn try_op(&mut self, agent: &str, text: &str) -> Result<(), Refused> {
        let pairs = text.split(' ').filter_map(|word| word.split_once('='));
        let params = pairs.map(|(key, value)| (key.to_owned(), json!(value))).collect();
        match Operation::parse(text.split(' ').next().unwrap(), Params(&params)).unwrap() {
            Operation::Status(change) => {
                self.acd.change_status(agent, change, &ApplicationId::new("app"), self.now)?
            }
            Operation::CallOut { number, .. } => {
                let id = self.next_id();
                let assignment = self.acd.originate(agent, &id, self.now)?;
                self.start(
                    id,
                    Origin::Agent {
                        assignment,
                        to: destination_named(&number),
                        is_dialled_from_phone: false,
                    },
                );
            }
            Operation::Pickup(colleague) => self.pick_up(&crate::centre::acd::Pickup {
                picker: agent.into(),
                colleague,
                is_dialled_from_phone: false,
            })?,
            Operation::Call(control) => self.command(agent, agent, Command::Control(control))?,
            Operation::Supervise { mode, agent: target_agent } => self.command(
                agent,
                &target_agent,
                Command::Supervise { mode, agent: Arc::clone(&target_agent) },
            )?,
            Operation::ForceHangUp(Some(target)) => {
                self.command(&target, &target, Command::Control(CallControl::ForcedHangUp))?
            }
            Operation::ForceLogout(_) => {
                let change = crate::centre::operation::StatusChange::ForceLogout;
                self.acd.change_status(agent, change, &ApplicationId::new("app"), self.now)?
            }
            other => panic!("the runtime handles {other:?}"),
        }
        self.flush();
        Ok(())
    }

    #[track_caller]
    pub(super) fn op(&mut self, agent: &str, text: &str) -> &mut Self {
        assert_eq!(self.try_op(agent, text), Ok(()), "{text}");
        self
    }

    /// Sends `agent`'s command to the call that `target_agent` is in.
    pub(super) fn command(
        &mut self,
        agent: &str,
        target_agent: &str,
        command: Command,
    ) -> Result<(), Refused> {
        let id = self.acd.agent(target_agent).unwrap().conversation;
        let call = self.calls.iter().position(|call| {
            Some(&call.id) == id.as_ref() && call.machine.phase() != ConversationPhase::Ending
        });
        self.input(
            call.ok_or(Refused::NoCall)?,
            Input::Centre(Message::Command(agent.into(), command).into()),
        );
        assert_eq!(self.replies.len(), 1, "one reply per command");
        self.replies.remove(0)
    }

    #[track_caller]
    pub(super) fn phone(&self, name: &str) -> &Phone {
        self.phones.iter().rfind(|phone| phone.name == name).expect(name)
    }

    #[track_caller]
    pub(super) fn signal(&mut self, name: &str, input: LegInput) -> &mut Self {
        let &Phone { call, party, .. } = self.phone(name);
        self.input(call, Input::Leg(party, input));
        self
    }

    pub(super) fn message(
        &mut self,
        name: &str,
        message: impl FnOnce(Party) -> Message,
    ) -> &mut Self {
        let &Phone { call, party, .. } = self.phone(name);
        self.input(call, Input::Centre(message(party).into()));
        self
    }

    pub(super) fn phone_hold(&mut self, name: &str, on: bool) -> &mut Self {
        self.message(name, |party| Message::PhoneHold(party, on))
    }

    /// The agent's phone holds the customer, and dials on its second line.
    #[track_caller]
    pub(super) fn second_line(&mut self, agent: &str, dialled: &str) -> &mut Self {
        self.phone_hold(agent, true);
        _ = self.command(agent, agent, Command::SecondLine(destination_named(dialled)));
        self
    }

    /// The phone replies 302.
    pub(super) fn forward(&mut self, name: &str, target: &str) -> &mut Self {
        self.message(name, |party| Message::Forwarded(party, destination_named(target)))
            .reject(name, 302)
    }

    pub(super) fn lose_media(&mut self, name: &str) -> &mut Self {
        self.signal(name, LegInput::MediaLost { silent_ms: 30_000 })
    }

    pub(super) fn refer(&mut self, name: &str, control: Option<CallControl>) -> &mut Self {
        self.message(name, |party| Message::Refer(party, control))
    }

    pub(super) fn reply(&mut self, body: &str) -> &mut Self {
        self.message("c0", |_| Message::WebhookReply(ivr::Reply::parse(body.as_bytes())))
    }

    #[track_caller]
    pub(super) fn answer(&mut self, name: &str) -> &mut Self {
        self.signal(name, RINGING).signal(name, LegInput::Answered)
    }

    pub(super) fn reject(&mut self, name: &str, code: u16) -> &mut Self {
        self.signal(name, LegInput::Ended(Termination::rejected(code)))
    }

    pub(super) fn bye(&mut self, name: &str) -> &mut Self {
        self.signal(name, LegInput::Ended(Termination::new(EndKind::RemoteBye)))
    }

    pub(super) fn press(&mut self, name: &str, keys: &str) -> &mut Self {
        keys.chars().fold(self, |rig, key| rig.signal(name, LegInput::Dtmf(key)))
    }

    pub(super) fn ringing(&self) -> Vec<&Phone> {
        self.phones
            .iter()
            .filter(|phone| {
                phone.is_live()
                    && phone.status < CallStatus::Answered
                    && phone.target != Target::Incoming
            })
            .collect()
    }

    /// Asserts which phones are being dialled, as `phone:call`.
    #[track_caller]
    pub(super) fn rings(&mut self, expected: &str) -> &mut Self {
        let mut names: Vec<_> =
            self.ringing().iter().map(|phone| format!("{}:{}", phone.name, phone.call)).collect();
        names.sort();
        assert_eq!(names.join(" "), expected);
        self
    }

    pub(super) fn audio_of(&self, phone: &Phone) -> String {
        let speakers = self
            .phones
            .iter()
            .filter(|other| other.call == phone.call && phone.audio_sources.contains(&other.party));
        match &phone.playing {
            _ if !phone.is_live() => "ended".to_owned(),
            Some((_, text, _)) => text.clone(),
            None => speakers.map(|other| other.name.as_str()).collect::<Vec<_>>().join("+"),
        }
    }

    /// Asserts what phones hear: `a=c0+b, c1=HoldMusic, b=, s=ended`.
    #[track_caller]
    pub(super) fn hears(&mut self, expected: &str) -> &mut Self {
        let names = expected.split(", ").map(|pair| pair.split_once('=').unwrap().0);
        let heard: Vec<_> =
            names.map(|name| format!("{name}={}", self.audio_of(self.phone(name)))).collect();
        assert_eq!(heard.join(", "), expected);
        self
    }

    /// Asserts an agent's events since the last check, in the specification's notation.
    ///
    /// A call event is `name/callSubtype`, followed by `:cause` if it has one. `°` marks an
    /// `answered` without a bridge, and `up/N` stands for `initiated/N ringing/N answered/N`. A
    /// status event is its name, followed by `:` and any pause cause or wrap-up seconds.
    #[track_caller]
    pub(super) fn received(&mut self, agent: &str, expected: &str) -> &mut Self {
        let events = self.events.remove(agent).unwrap_or_default().join(" ");
        let events = (1..=5).fold(events, |text, n| {
            text.replace(&format!("initiated/{n} ringing/{n} answered/{n}"), &format!("up/{n}"))
        });
        assert_eq!(events, expected);
        self
    }

    #[track_caller]
    pub(super) fn has_activity(&mut self, agent: &str, activity: Activity) -> &mut Self {
        assert_eq!(self.acd.agent(agent).unwrap().activity, activity);
        self
    }

    #[track_caller]
    pub(super) fn exits(&mut self, call: usize, expected: &[Exit]) -> &mut Self {
        let exits: Vec<_> =
            self.calls[call].queue_visits.values().filter_map(|visit| visit.exit).collect();
        assert_eq!(exits, expected);
        self
    }

    /// Asserts that call 0 produced an effect exactly once.
    #[track_caller]
    pub(super) fn emitted(&mut self, effect: Effect) -> &mut Self {
        let expected = Output::Centre(effect.into());
        assert_eq!(self.calls[0].outputs.iter().filter(|output| **output == expected).count(), 1);
        self
    }

    /// Asserts that call 0 has finished with this `byeType`.
    #[track_caller]
    pub(super) fn ended(&mut self, bye_type: u8) -> &mut Self {
        let last = self.calls[0].outputs.last();
        let Some(Output::Finished(Outcome { summary, bridged_at, .. })) = last else {
            panic!("not finished")
        };
        let Summary::MultiLeg { ending, .. } = summary else { panic!("{summary:?}") };
        assert_eq!((ending.bye_type.number(), bridged_at.is_some()), (bye_type, bye_type >= 3));
        self
    }
}
