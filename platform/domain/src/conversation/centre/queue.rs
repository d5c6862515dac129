//! A *queue visit*, which is one stay of a call in a queue: announcements, offers, overflow and the
//! call-back.
//!
//! The party in the queue is the *routed party*: usually the customer, but possibly the second line
//! of an agent's phone. It joins the ACD's queue with a [`QueueTicket`]. An *offer* from the ACD names
//! the agents to ring; the *call-back offer* is an announcement. To *divert* is to send the party
//! elsewhere unanswered.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::members::MemberRole;
use super::{Centre, Effect, Origin, QueueVisit, Stage};
use crate::centre::acd::{AcdRequest, Assignment, Decision, Exit, QueueTicket, Release};
use crate::centre::caller_list::CallerList;
use crate::centre::fail_reason::FailReason;
use crate::centre::ivr::Ivr;
use crate::centre::{Destination, Name, Prompt, Queue};
use crate::contents::Content;
use crate::conversation::core::Core;
use crate::conversation::{HangUpReason, Output, Party, PromptKind, Timer};
use crate::event::EventBody;
use crate::{Lang, Micros, Number};

const CALL_BACK_REPEAT_S: u32 = 60;
/// How many of the conversation's limited legs are reserved for the overflow destination and for
/// transfers.
const OVERFLOW_LEGS: usize = 20;
const CONNECT_GRACE_MS: u32 = 1_000;

#[derive(Debug)]
pub(super) struct QueueVisitState {
    pub(super) queue: Arc<Queue>,
    pub(super) ticket: QueueTicket,
    pub(super) record: QueueVisit,
    /// The customer was answered, lost their agent, and is waiting again. This counts as the same
    /// visit.
    pub(super) is_requeued: bool,
}

/// The queue prompts already played to the customer, so that re-entering a queue does not repeat
/// them early.
#[derive(Debug, Default)]
pub(super) struct PlayedPrompts {
    welcomes: Vec<Prompt>,
    /// The earliest time to replay each queue's announcement. `None` means never.
    announcements: BTreeMap<(Name, usize), Option<Micros>>,
}

#[derive(Debug)]
pub(super) struct Waiting {
    pub(super) since: Micros,
    /// The next due time of each announcement, with its index. The call-back offer has the last
    /// index.
    due: Vec<(Micros, usize)>,
    /// The announcement that is playing, and its interval.
    playing: Option<(usize, u32)>,
    is_call_back_offered: bool,
}

impl QueueVisitState {
    fn is_active(&self) -> bool {
        matches!(self.record.exit, None | Some(Exit::Answered))
    }
}

impl Centre {
    pub(super) fn new_ticket(&self, queue: Name) -> QueueTicket {
        QueueTicket::new(queue, self.application.clone(), self.context.now)
    }

    pub(super) fn is_waiting(&self, ticket_seq: u16) -> bool {
        matches!(self.stage, Stage::Waiting(_))
            && self.queue_visit.as_ref().is_some_and(|current| current.ticket.seq == ticket_seq)
    }

    /// The visit to the queue that the routed party is waiting in, or that connected them to an
    /// agent.
    pub(super) fn active_visit(&self) -> Option<&QueueVisitState> {
        self.queue_visit.as_deref().filter(|visit| visit.is_active())
    }

    pub(super) fn active_customer_visit(&self) -> Option<&QueueVisitState> {
        self.customer_visit().filter(|visit| visit.is_active())
    }

    /// Whether the platform dialled the customer for the queue that they enter next.
    pub(super) fn is_dialled_into_queue(&self) -> bool {
        matches!(self.origin, Origin::Outbound { .. }) && self.next_visit_number == 0
    }

    pub(super) fn enter_queue(&mut self, ticket: QueueTicket, core: &mut Core) {
        let Some(queue) = self.context.routing.queues.get(&ticket.queue).cloned() else {
            return self.fall_back(core);
        };
        self.update_leg(self.routed_party(), core, |leg| leg.queue = Some(Arc::clone(&queue.name)));
        if self.context.routing.is_open(&queue, self.context.now) {
            let prompt =
                Prompt::fill(queue.application.as_ref(), &queue.welcome, &self.context.variables);
            if self.second_line_call.is_none() {
                if self.played_prompts.welcomes.contains(&prompt) {
                    return self.enqueue(ticket, core);
                }
                self.played_prompts.welcomes.push(prompt.clone());
            }
            self.play_welcome(ticket, prompt, core);
        } else {
            if let Some(schedule) = &queue.schedule {
                core.log_event(self.context.routing.hours_event(schedule, self.context.now));
            }
            self.open_visit(queue, ticket, core);
            self.divert(Exit::Closed, core);
        }
    }

    pub(super) fn play_welcome(&mut self, ticket: QueueTicket, prompt: Prompt, core: &mut Core) {
        if prompt.contents.is_empty() {
            return self.enqueue(ticket, core);
        }
        self.stage = Stage::Welcome(ticket);
        if self.queue_with_exit_keys().is_some() {
            core.effects.push(Output::AwaitDtmf { party: self.routed_party(), on: true });
        }
        core.play_prompt(self.routed_party(), prompt);
    }

    fn open_visit(&mut self, queue: Arc<Queue>, mut ticket: QueueTicket, core: &mut Core) {
        if self.context.screening.list == Some(CallerList::Vip) && self.second_line_call.is_none() {
            ticket.promote_to_vip();
        }
        self.update_leg(self.routed_party(), core, |leg| leg.queue = Some(Arc::clone(&queue.name)));
        let number = self.next_visit_number;
        self.next_visit_number = number.wrapping_add(1);
        let record = QueueVisit {
            number,
            queue: Arc::clone(&queue.name),
            entered_at: self.context.now,
            exit: None,
            wait_ms: 0,
            within_s: queue.service_level.within_s,
            agent: None,
            talk_ms: 0,
            hold_ms: 0,
            agent_times: Vec::new(),
        };
        core.log_event(EventBody::QueueEntered {
            queue: Arc::clone(&queue.name),
            priority: ticket.priority,
        });
        core.push_effect(Effect::StoreQueueVisit(record.clone()));
        self.queue_visit =
            Some(Box::new(QueueVisitState { queue, ticket, record, is_requeued: false }));
    }

    pub(super) fn enqueue(&mut self, ticket: QueueTicket, core: &mut Core) {
        let Some(queue) = self.context.routing.queues.get(&ticket.queue).cloned() else {
            return self.fall_back(core);
        };
        // The customer goes ahead of callers who have waited less in total.
        let earlier_wait_ms = self.waited_ms.unwrap_or(0);
        let entered_at = ticket.entered_at.plus_ms(-earlier_wait_ms);
        let ticket = QueueTicket { entered_at, earlier_wait_ms, ..ticket };
        // A customer who has just been called back is not offered another call-back at once.
        let first_offer_s = if self.is_dialled_into_queue() { CALL_BACK_REPEAT_S } else { 0 };
        self.open_visit(queue, ticket, core);
        self.start_waiting(first_offer_s, core);
    }

    /// Returns a customer who has lost their agent to their old queue position. Returns false if no
    /// queue connected them.
    pub(super) fn requeue(&mut self, core: &mut Core) -> bool {
        let Some(visit) = self.queue_visit.as_deref_mut().filter(|visit| visit.is_active()) else {
            return false;
        };
        visit.is_requeued = true;
        let (queue, priority) = (Arc::clone(&visit.queue.name), visit.ticket.priority);
        core.log_event(EventBody::QueueEntered { queue, priority });
        self.start_waiting(0, core);
        true
    }

    pub(super) fn start_waiting(&mut self, first_offer_s: u32, core: &mut Core) {
        let (routed_party, is_customer) = (self.routed_party(), self.second_line_call.is_none());
        let Some(QueueVisitState { queue, ticket, .. }) = self.queue_visit.as_deref_mut() else {
            return;
        };
        let caller = self.context.variables.get("caller").filter(|_| is_customer);
        ticket.caller = caller.and_then(|caller| Number::parse_voice(caller).ok());
        (ticket.seq, ticket.transferred_by) = (self.next_ticket_seq, self.transferred_by.clone());
        self.next_ticket_seq = self.next_ticket_seq.wrapping_add(1);
        core.push_effect(Effect::Acd(AcdRequest::Enqueue(ticket.clone())));
        let since = ticket.waiting_since.take().unwrap_or(self.context.now);
        if let Some(max_wait_s) = queue.max_wait_s {
            let waited_ms = self.context.now.ms_since(since).try_into().unwrap_or(0);
            core.effects.arm(Timer::MaxWait, (max_wait_s * 1_000).saturating_sub(waited_ms));
        }
        let offer = queue.call_back.as_ref().filter(|_| ticket.caller.is_some());
        let has_keys = offer.is_some() || !queue.exit_keys.is_empty();
        core.effects.push(Output::AwaitDtmf { party: routed_party, on: has_keys });
        let next_allowed = |index| {
            let key = (Arc::clone(&queue.name), index);
            self.played_prompts.announcements.get(&key).filter(|_| is_customer).copied()
        };
        let delays = queue.announcements.iter().map(|announcement| announcement.after_s);
        let delays = delays.chain(offer.map(|offer| offer.after_s.max(first_offer_s)));
        let due = delays.enumerate().filter_map(|(index, after_s)| {
            let at = self.context.now.plus_ms(i64::from(after_s) * 1_000);
            Some((next_allowed(index).unwrap_or(Some(at))?.max(at), index))
        });
        let is_call_back_offered =
            offer.is_some() && next_allowed(queue.announcements.len()).is_some();
        self.stage = Stage::Waiting(Waiting {
            since,
            due: due.collect(),
            playing: None,
            is_call_back_offered,
        });
        self.unplayable.clear();
        core.stop_play(routed_party);
        self.announce(core);
    }

    /// Handles the end of an announcement. If it outlasted its interval, a full interval of music
    /// follows.
    pub(super) fn on_announced(&mut self, core: &mut Core) {
        let now = self.context.now;
        if let Stage::Waiting(waiting) = &mut self.stage
            && let Some((index, every_s)) = waiting.playing.take()
            && let Some((at, _)) = waiting.due.iter_mut().find(|due| due.1 == index && due.0 <= now)
        {
            *at = now.plus_ms(i64::from(every_s) * 1_000);
        }
        self.announce(core);
    }

    /// Starts the announcement that is due, or plays music until the next one.
    pub(super) fn announce(&self, core: &mut Core) {
        let Stage::Waiting(waiting) = &self.stage else { return };
        match waiting.due.iter().min().map(|(at, _)| at.ms_since(self.context.now)) {
            Some(..=1) => return core.push_effect(Effect::Acd(AcdRequest::Position)),
            Some(after_ms) => {
                core.effects.arm(Timer::Announcement, u32::try_from(after_ms).unwrap_or(u32::MAX))
            }
            None => {}
        }
        self.play_music(self.routed_party(), PromptKind::RingbackTone, core);
    }

    pub(super) fn play_music(&self, party: Party, default: PromptKind, core: &mut Core) {
        let visit = if party == self.customer() {
            self.active_customer_visit()
        } else {
            self.active_visit()
        };
        let music = visit.and_then(|visit| Some((&visit.queue, visit.queue.music.clone()?)));
        let music = music.filter(|_| !self.unplayable.contains(&(party, PromptKind::QueueMusic)));
        let kind = if music.is_some() { PromptKind::QueueMusic } else { default };
        if !self.should_play(party, kind, core) {
            return;
        }
        if let Some((queue, name)) = music {
            let contents = vec![(Content::Voice { name }, Lang::default())];
            core.push_effect(Effect::LoadPrompt(Prompt {
                library: queue.application.clone(),
                contents,
                problems: Vec::new(),
            }));
        }
        core.play(party, kind);
    }

    pub(super) fn on_position(&mut self, position: usize, wait_min: i64, core: &mut Core) {
        let (Stage::Waiting(waiting), Some(visit)) = (&mut self.stage, &self.queue_visit) else {
            return;
        };
        let Some((_, index)) = waiting.due.iter().min().copied() else { return };
        let (contents, every_s) =
            match (visit.queue.announcements.get(index), &visit.queue.call_back) {
                (Some(announcement), _) => (&announcement.say, announcement.every_s),
                (None, Some(offer)) => {
                    waiting.is_call_back_offered = true;
                    (&offer.say, Some(CALL_BACK_REPEAT_S))
                }
                (None, None) => return,
            };
        waiting.playing = every_s.map(|every_s| (index, every_s));
        waiting.due.retain(|(_, other)| *other != index);
        let next_at = every_s.map(|every_s| self.context.now.plus_ms(i64::from(every_s) * 1_000));
        waiting.due.extend(next_at.map(|at| (at, index)));
        if self.second_line_call.is_none() {
            self.played_prompts
                .announcements
                .insert((Arc::clone(&visit.queue.name), index), next_at);
        }
        let mut variables = self.context.variables.clone();
        variables.extend([
            ("position".to_owned(), position.to_string()),
            ("wait_min".to_owned(), wait_min.to_string()),
        ]);
        core.play_prompt(
            self.routed_party(),
            Prompt::fill(visit.queue.application.as_ref(), contents, &variables),
        );
    }

    /// The queue that the routed party can now leave with a key. A campaign's greeting is not part
    /// of the queue.
    pub(super) fn queue_with_exit_keys(&self) -> Option<&Arc<Queue>> {
        let queue = match &self.stage {
            Stage::Welcome(ticket) if !self.is_dialled_into_queue() => {
                self.context.routing.queues.get(&ticket.queue)
            }
            Stage::Waiting(_) => self.queue_visit.as_ref().map(|visit| &visit.queue),
            _ => None,
        };
        queue.filter(|queue| !queue.exit_keys.is_empty())
    }

    /// The caller has chosen the destination, so a flow step's `otherwise` does not apply.
    fn leave_by_key(&mut self, to: Destination, core: &mut Core) {
        if let Stage::Welcome(ticket) = &self.stage {
            // A visit begins after the welcome.
            let queue = Arc::clone(&ticket.queue);
            core.log_event(EventBody::QueueLeft { queue, exit: Exit::Key, wait_ms: 0 });
        } else {
            self.leave_queue(Exit::Key, core);
        }
        self.ivr = None;
        self.context.type_ahead.clear();
        self.route_to(to, None, core);
    }

    pub(super) fn on_queue_dtmf(&mut self, key: char, core: &mut Core) {
        if let Some(to) = self.queue_with_exit_keys().and_then(|queue| queue.exit_keys.get(&key)) {
            return self.leave_by_key(to.clone(), core);
        }
        if let (Stage::Waiting(Waiting { is_call_back_offered: true, .. }), Some(visit)) =
            (&self.stage, &self.queue_visit)
            && visit.queue.call_back.as_ref().is_some_and(|offer| offer.key == key)
        {
            core.push_effect(Effect::StoreCallBack(visit.ticket.clone()));
        }
    }

    /// Confirms the call-back only once it is stored. Otherwise the caller keeps waiting.
    pub(super) fn on_call_back_stored(&mut self, is_stored: bool, core: &mut Core) {
        if is_stored {
            self.leave_queue(Exit::CallBack, core);
            self.say_goodbye(PromptKind::CallBackPromised, core);
        }
    }

    pub(super) fn on_offer(
        &mut self,
        ticket_seq: u16,
        agents: Vec<Assignment>,
        decision: Decision,
        core: &mut Core,
    ) {
        if self.is_waiting(ticket_seq) && agents.len() + OVERFLOW_LEGS > core.spare_legs() {
            self.divert(Exit::TimedOut, core);
        }
        if !self.is_waiting(ticket_seq) {
            for Assignment { agent, .. } in agents {
                core.push_effect(Effect::Acd(AcdRequest::Release(
                    Arc::clone(&agent.number),
                    Release::Withdrawn,
                )));
            }
            return;
        }
        core.log_event(EventBody::Routed(Box::new(decision)));
        for assignment in agents {
            self.add_agent(assignment, MemberRole::Offered, core);
        }
    }

    pub(super) fn on_max_wait(&mut self, core: &mut Core) {
        // An agent who has picked up is about to be connected.
        if self.members.iter().any(|member| {
            member.role == MemberRole::Offered && !member.awaits_bridge && core.is_up(member.party)
        }) {
            return core.effects.arm(Timer::MaxWait, CONNECT_GRACE_MS);
        }
        self.hops = 0;
        self.divert(Exit::TimedOut, core);
    }

    pub(super) fn divert(&mut self, exit: Exit, core: &mut Core) {
        self.leave_queue(exit, core);
        self.unanswered.reason =
            Some(if exit == Exit::Full { FailReason::Busy } else { FailReason::NoAnswer });
        if self.ivr.as_ref().is_some_and(Ivr::has_otherwise) {
            core.effects.push(Output::AwaitDtmf { party: self.routed_party(), on: true });
            return self.fall_back(core);
        }
        self.ivr = None;
        let to = self.queue_visit.as_ref().and_then(|visit| match exit {
            Exit::Full => visit.queue.when_full.clone(),
            Exit::TimedOut => visit.queue.when_late.clone(),
            Exit::NoAgents => visit.queue.when_nobody.clone(),
            Exit::Closed => visit.queue.when_closed.clone(),
            Exit::Answered | Exit::Abandoned | Exit::CallBack | Exit::Key => None,
        });
        match to {
            Some(to) => self.route_to(to, None, core),
            None => self.say_goodbye(
                if exit == Exit::Closed { PromptKind::Closed } else { PromptKind::AgentsBusy },
                core,
            ),
        }
    }

    fn leave_queue(&mut self, exit: Exit, core: &mut Core) {
        self.close_visit(exit, core);
        self.remove_members(
            |member| member.role == MemberRole::Offered,
            HangUpReason::OtherPartyLeft,
            core,
        );
    }

    /// Ends the wait with `exit`, or stores the talk time of a visit that was already answered.
    pub(super) fn close_visit(&mut self, exit: Exit, core: &mut Core) {
        let Some(QueueVisitState { record, is_requeued, .. }) = self.queue_visit.as_deref_mut()
        else {
            return;
        };
        if std::mem::take(is_requeued) || record.exit.is_none() {
            core.effects.disarm(Timer::MaxWait);
            core.effects.disarm(Timer::Announcement);
            core.push_effect(Effect::Acd(AcdRequest::Leave {
                is_answered: exit == Exit::Answered,
            }));
        } else if !matches!(self.stage, Stage::Connected) {
            return;
        }
        if record.exit.is_none() {
            (record.exit, record.wait_ms) =
                (Some(exit), self.context.now.ms_since(record.entered_at));
            core.log_event(EventBody::QueueLeft {
                queue: Arc::clone(&record.queue),
                exit,
                wait_ms: record.wait_ms,
            });
        }
        core.push_effect(Effect::StoreQueueVisit(record.clone()));
    }
}
