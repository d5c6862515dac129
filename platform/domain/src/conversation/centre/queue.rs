//! The customer's stay in a queue: announcements, offers, overflow and the call-back.

use std::sync::Arc;

use super::members::Part;
use super::{Centre, Effect, Stage, Visit};
use crate::centre::acd::{Assignment, Decision, Exit, Release, Request, Ticket};
use crate::centre::ivr::Ivr;
use crate::centre::{Name, Prompt, Queue};
use crate::contents::Content;
use crate::conversation::core::Core;
use crate::conversation::{HangUpWhy, Output, Segment, Timer};
use crate::event::EventBody;
use crate::{Lang, Micros, Number};

const CALL_BACK_REPEAT_S: u32 = 60;
/// Legs kept for the overflow destination and for transfers.
const OVERFLOW_LEGS: usize = 20;
const CONNECTING_MS: u32 = 1_000;

#[derive(Debug)]
pub(super) struct QueueVisit {
    pub(super) queue: Arc<Queue>,
    pub(super) ticket: Ticket,
    pub(super) record: Visit,
}

#[derive(Debug)]
pub(super) struct Waiting {
    /// When each announcement is next due, by index. The call-back offer follows the others.
    due: Vec<(Micros, usize)>,
    is_call_back_offered: bool,
}

impl Centre {
    pub(super) fn ticket(&self, queue: Name) -> Ticket {
        Ticket::new(queue, self.application.clone(), self.context.now)
    }

    pub(super) fn is_waiting(&self, visit: u16) -> bool {
        matches!(self.stage, Stage::Waiting(_))
            && self.visit.as_ref().is_some_and(|current| current.ticket.visit == visit)
    }

    /// The queue that the customer waits in, or that connected them.
    pub(super) fn serving(&self) -> Option<&QueueVisit> {
        self.visit
            .as_deref()
            .filter(|visit| matches!(visit.record.exit, None | Some(Exit::Answered)))
    }

    pub(super) fn enter_queue(&mut self, ticket: Ticket, core: &mut Core) {
        let Some(queue) = self.context.routing.queues.get(&ticket.queue).cloned() else {
            return self.fall_back(core);
        };
        self.change_leg(self.customer(), core, |leg| leg.queue = Some(Arc::clone(&queue.name)));
        if self.context.routing.is_open(&queue, self.context.now) {
            let prompt =
                Prompt::fill(queue.application.as_ref(), &queue.welcome, &self.context.variables);
            self.welcome(ticket, prompt, core);
        } else {
            self.open_visit(queue, ticket, core);
            self.divert(Exit::Closed, core);
        }
    }

    pub(super) fn welcome(&mut self, ticket: Ticket, prompt: Prompt, core: &mut Core) {
        if prompt.contents.is_empty() {
            return self.enqueue(ticket, core);
        }
        self.stage = Stage::Welcome(ticket);
        core.say(self.customer(), prompt);
    }

    fn open_visit(&mut self, queue: Arc<Queue>, ticket: Ticket, core: &mut Core) -> Ticket {
        self.unplayable.clear();
        self.change_leg(self.customer(), core, |leg| leg.queue = Some(Arc::clone(&queue.name)));
        let number = self.visit.as_ref().map_or(0, |visit| visit.record.number.wrapping_add(1));
        let ticket =
            Ticket { visit: number, transferred_by: self.transferred_by.clone(), ..ticket };
        let record = Visit {
            number,
            queue: Arc::clone(&queue.name),
            entered_at: self.context.now,
            exit: None,
            wait_ms: 0,
            within_s: queue.service_level.within_s,
            agent: None,
            talk_ms: 0,
            hold_ms: 0,
        };
        core.log(EventBody::QueueEntered {
            queue: Arc::clone(&queue.name),
            priority: ticket.priority,
        });
        core.put(Effect::Visit(record.clone()));
        self.visit = Some(Box::new(QueueVisit { queue, ticket: ticket.clone(), record }));
        ticket
    }

    pub(super) fn enqueue(&mut self, ticket: Ticket, core: &mut Core) {
        let Some(queue) = self.context.routing.queues.get(&ticket.queue).cloned() else {
            return self.fall_back(core);
        };
        let ticket = self.open_visit(Arc::clone(&queue), ticket, core);
        core.put(Effect::Acd(Request::Enqueue(ticket)));
        if let Some(max_wait_s) = queue.max_wait_s {
            core.effects.arm(Timer::MaxWait, max_wait_s * 1_000);
        }
        let has_number = self
            .context
            .variables
            .get("caller")
            .is_some_and(|caller| Number::parse_voice(caller).is_ok());
        let offer = queue.call_back.as_ref().filter(|_| has_number);
        core.effects.put(Output::AwaitDtmf { party: self.customer(), on: offer.is_some() });
        let delays = queue
            .announcements
            .iter()
            .map(|one| one.after_s)
            .chain(offer.map(|offer| offer.after_s));
        let due = delays
            .map(|after_s| self.context.now.plus_ms(i64::from(after_s) * 1_000))
            .zip(0..)
            .collect();
        self.stage = Stage::Waiting(Waiting { due, is_call_back_offered: false });
        core.stop_play(self.customer());
        self.announce(core);
    }

    /// Starts the announcement that is due, or plays music until the next one.
    pub(super) fn announce(&self, core: &mut Core) {
        let Stage::Waiting(waiting) = &self.stage else { return };
        match waiting.due.iter().min().map(|(at, _)| at.ms_since(self.context.now)) {
            Some(..=1) => return core.put(Effect::Acd(Request::Position)),
            Some(after_ms) => {
                core.effects.arm(Timer::Announcement, u32::try_from(after_ms).unwrap_or(u32::MAX))
            }
            None => {}
        }
        self.play_music(Segment::RingbackTone, core);
    }

    pub(super) fn play_music(&self, default: Segment, core: &mut Core) {
        let music =
            self.serving().and_then(|visit| Some((&visit.queue, visit.queue.music.clone()?)));
        let music =
            music.filter(|_| !self.unplayable.contains(&(self.customer(), Segment::QueueMusic)));
        let what = if music.is_some() { Segment::QueueMusic } else { default };
        if !self.should_play(self.customer(), what, core) {
            return;
        }
        if let Some((queue, name)) = music {
            let contents = vec![(Content::Voice { name }, Lang::default())];
            core.put(Effect::Load(Prompt {
                library: queue.application.clone(),
                contents,
                problems: Vec::new(),
            }));
        }
        core.play(self.customer(), what);
    }

    pub(super) fn on_position(&mut self, position: usize, wait_min: i64, core: &mut Core) {
        let (Stage::Waiting(waiting), Some(visit)) = (&mut self.stage, &self.visit) else { return };
        let Some((_, index)) = waiting.due.iter().min().copied() else { return };
        let (say, every_s) = match (visit.queue.announcements.get(index), &visit.queue.call_back) {
            (Some(announcement), _) => (&announcement.say, announcement.every_s),
            (None, Some(offer)) => {
                waiting.is_call_back_offered = true;
                (&offer.say, Some(CALL_BACK_REPEAT_S))
            }
            (None, None) => return,
        };
        waiting.due.retain(|(_, other)| *other != index);
        waiting.due.extend(
            every_s.map(|every_s| (self.context.now.plus_ms(i64::from(every_s) * 1_000), index)),
        );
        let mut variables = self.context.variables.clone();
        variables.extend([
            ("position".to_owned(), position.to_string()),
            ("wait_min".to_owned(), wait_min.to_string()),
        ]);
        core.say(self.customer(), Prompt::fill(visit.queue.application.as_ref(), say, &variables));
    }

    pub(super) fn on_queue_key(&self, key: char, core: &mut Core) {
        if let (Stage::Waiting(Waiting { is_call_back_offered: true, .. }), Some(visit)) =
            (&self.stage, &self.visit)
            && visit.queue.call_back.as_ref().is_some_and(|offer| offer.key == key)
        {
            core.put(Effect::StoreCallBack(visit.ticket.clone()));
        }
    }

    /// The promise is made only once it is stored. Otherwise the caller keeps waiting.
    pub(super) fn on_call_back_stored(&mut self, is_stored: bool, core: &mut Core) {
        if is_stored {
            self.leave_queue(Exit::CallBack, core);
            self.say_goodbye(Segment::CallBackPromised, core);
        }
    }

    pub(super) fn on_offer(
        &mut self,
        visit: u16,
        agents: Vec<Assignment>,
        decision: Decision,
        core: &mut Core,
    ) {
        if self.is_waiting(visit) && agents.len() + OVERFLOW_LEGS > core.spare_legs() {
            self.divert(Exit::Late, core);
        }
        if !self.is_waiting(visit) {
            for Assignment { agent, .. } in agents {
                core.put(Effect::Acd(Request::Release(
                    Arc::clone(&agent.number),
                    Release::Withdrawn,
                )));
            }
            return;
        }
        core.log(EventBody::Routed(Box::new(decision)));
        for assignment in agents {
            self.add_agent(assignment, Part::Offered, core);
        }
    }

    pub(super) fn on_max_wait(&mut self, core: &mut Core) {
        // An agent who has picked up is about to be connected.
        if self.members.iter().any(|member| {
            member.part == Part::Offered && !member.awaits_bridge && core.is_up(member.party)
        }) {
            return core.effects.arm(Timer::MaxWait, CONNECTING_MS);
        }
        self.hops = 0;
        self.divert(Exit::Late, core);
    }

    pub(super) fn divert(&mut self, exit: Exit, core: &mut Core) {
        self.leave_queue(exit, core);
        if self.ivr.as_ref().is_some_and(Ivr::has_otherwise) {
            core.effects.put(Output::AwaitDtmf { party: self.customer(), on: true });
            return self.fall_back(core);
        }
        self.ivr = None;
        let to = self.visit.as_ref().and_then(|visit| match exit {
            Exit::Full => visit.queue.when_full.clone(),
            Exit::Late => visit.queue.when_late.clone(),
            Exit::Nobody => visit.queue.when_nobody.clone(),
            Exit::Closed => visit.queue.when_closed.clone(),
            Exit::Answered | Exit::Abandoned | Exit::CallBack => None,
        });
        match to {
            Some(to) => self.go(to, None, core),
            None => self.say_goodbye(
                if exit == Exit::Closed { Segment::Closed } else { Segment::AgentsBusy },
                core,
            ),
        }
    }

    fn leave_queue(&mut self, exit: Exit, core: &mut Core) {
        self.close_visit(exit, core);
        self.remove_all(|member| member.part == Part::Offered, HangUpWhy::OtherPartyLeft, core);
    }

    /// Ends the wait with `exit`, or stores the talk time of a visit that was answered before.
    pub(super) fn close_visit(&mut self, exit: Exit, core: &mut Core) {
        let Some(QueueVisit { record, .. }) = self.visit.as_deref_mut() else { return };
        if record.exit.is_none() {
            (record.exit, record.wait_ms) =
                (Some(exit), self.context.now.ms_since(record.entered_at));
            core.effects.disarm(Timer::MaxWait);
            core.effects.disarm(Timer::Announcement);
            core.put(Effect::Acd(Request::Leave { is_answered: exit == Exit::Answered }));
            core.log(EventBody::QueueLeft {
                queue: Arc::clone(&record.queue),
                exit,
                wait_ms: record.wait_ms,
            });
        } else if !matches!(self.stage, Stage::Connected) {
            return;
        }
        core.put(Effect::Visit(record.clone()));
    }
}
