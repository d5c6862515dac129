//! An agent's latest calls, which have no CDR until the other parties have left them too.

use yunling_app::centre::agents::notes::NotedCall;
use yunling_app::ports::CallCustomer;
use yunling_domain::centre::operation::Refused;
use yunling_domain::conversation::Party;
use yunling_domain::conversation::centre::CallEvent;
use yunling_domain::records::note::{AgentNote, NoteEdit};
use yunling_domain::{ApplicationId, ConversationId, Micros};
use yunling_store::centre::dispositions::AgentCall;

use super::stream::Customer;

/// Per stage, so that unanswered calls do not displace answered ones. Older calls are looked up in
/// their CDRs.
const MAX_CALLS: usize = 32;

/// How far an agent got in a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Rung,
    /// The agent has asked for the call, and only their own phone has been dialled.
    Requested,
    Dialled,
    Answered,
}

#[derive(Debug)]
struct RecentCall {
    target: NotedCall,
    stage: Stage,
    /// The other party's.
    number: String,
    note: AgentNote,
}

/// Oldest first, with one entry per conversation.
#[derive(Debug, Default)]
pub(super) struct RecentCalls(Vec<RecentCall>);

impl RecentCalls {
    /// Records an event of the agent's main call.
    pub(super) fn update(
        &mut self,
        (id, customer): (&ConversationId, &Customer),
        application: &ApplicationId,
        event: &CallEvent,
        now: Micros,
    ) {
        let stage = match (event.is_own_leg, event.party) {
            // After a takeover, `completed` is the call's first event on this node.
            _ if event.is_bridged || event.name == "completed" => Stage::Answered,
            (false, _) if event.name != "failed" => Stage::Dialled,
            (false, _) | (true, Party::FIRST) => Stage::Requested,
            (true, _) => Stage::Rung,
        };
        let call =
            AgentCall { conversation: id.clone(), queue_visit: event.queue_visit.clone(), at: now };
        let target =
            NotedCall { call, application: application.clone(), is_masked: customer.is_masked };
        let (number, note) = (customer.number.clone(), AgentNote::default());
        self.add(RecentCall { target, stage, number, note });
    }

    /// Records a `callOut`, so that a note sent before its first event misses the previous call.
    pub(super) fn requested(
        &mut self,
        id: &ConversationId,
        application: &ApplicationId,
        is_masked: bool,
        now: Micros,
    ) {
        if self.position(id).is_none() {
            let call = AgentCall { conversation: id.clone(), queue_visit: None, at: now };
            let target = NotedCall { call, application: application.clone(), is_masked };
            let (number, note) = Default::default();
            self.add(RecentCall { target, stage: Stage::Requested, number, note });
        }
    }

    fn add(&mut self, mut call: RecentCall) {
        if let Some(index) = self.position(&call.target.call.conversation) {
            let earlier = self.0.remove(index);
            if earlier.stage > call.stage {
                call = earlier;
            } else if earlier.target.call.queue_visit == call.target.call.queue_visit {
                call.note = earlier.note;
            } else {
                // Each queue visit has its own disposition.
                call.note.text = earlier.note.text;
            }
        }
        let is_peer = |other: &RecentCall| other.stage == call.stage;
        if self.0.iter().filter(|other| is_peer(other)).count() >= MAX_CALLS
            && let Some(oldest) = self.0.iter().position(is_peer)
        {
            self.0.remove(oldest);
        }
        self.0.push(call);
    }

    fn position(&self, id: &ConversationId) -> Option<usize> {
        self.0.iter().rposition(|call| call.target.call.conversation == *id)
    }

    pub(super) fn is_latest(&self, id: &ConversationId) -> bool {
        self.0.last().is_some_and(|call| call.target.call.conversation == *id)
    }

    /// Returns the call that an edit applies to. Without an ID it is never one that only rang, which
    /// may have arrived while the agent was typing.
    pub(super) fn target(&self, id: Option<&ConversationId>, edit: &NoteEdit) -> Option<NotedCall> {
        let call = self.0.iter().rfind(|call| match (id, edit) {
            (Some(id), _) => call.target.call.conversation == *id,
            (None, NoteEdit::Disposition(_)) => call.stage == Stage::Answered,
            (None, NoteEdit::Text(_)) => call.stage > Stage::Rung,
        });
        call.map(|call| call.target.clone())
    }

    pub(super) fn edit(&mut self, id: &ConversationId, edit: &NoteEdit) {
        if let Some(index) = self.position(id) {
            self.0[index].note.apply(edit);
        }
    }

    pub(super) fn note(&self, id: &ConversationId) -> AgentNote {
        self.position(id).map(|index| self.0[index].note.clone()).unwrap_or_default()
    }

    /// Returns the note, masked if its call is.
    pub(super) fn shown_note(&self, id: &ConversationId) -> AgentNote {
        let mut note = self.note(id);
        if self.position(id).is_some_and(|index| self.0[index].target.is_masked) {
            note.mask();
        }
        note
    }

    /// Returns the customer of the latest call, which must be `id` if that is given.
    pub(super) fn customer(&self, id: Option<&ConversationId>) -> Result<CallCustomer, Refused> {
        let latest = self.0.last().filter(|_| id.is_none_or(|id| self.is_latest(id)));
        latest.ok_or(Refused::NoCall)?.customer()
    }

    /// Returns the customer of any recent call. Without an ID it is never one that only rang, so
    /// that blocking the last caller does not block the next.
    pub(super) fn recent_customer(
        &self,
        id: Option<&ConversationId>,
    ) -> Result<CallCustomer, Refused> {
        let call = self.0.iter().rfind(|call| match id {
            Some(id) => call.target.call.conversation == *id,
            None => call.stage > Stage::Rung,
        });
        call.ok_or(Refused::NoCall)?.customer()
    }
}

impl RecentCall {
    fn customer(&self) -> Result<CallCustomer, Refused> {
        let Self { target, stage, number, .. } = self;
        // Otherwise an agent could look up any number by dialling it and cancelling.
        if *stage == Stage::Requested {
            return Err(Refused::CallState);
        }
        Ok(CallCustomer {
            conversation: target.call.conversation.clone(),
            number: number.clone(),
            is_masked: target.is_masked,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(n: usize) -> ConversationId {
        ConversationId::new(format!("CV{n}"))
    }

    fn calls(events: impl IntoIterator<Item = (usize, Stage)>) -> RecentCalls {
        let mut calls = RecentCalls::default();
        for (n, stage) in events {
            let call = AgentCall { conversation: id(n), queue_visit: None, at: Micros(0) };
            let target = NotedCall { call, application: ApplicationId::new("a"), is_masked: false };
            calls.add(RecentCall {
                target,
                stage,
                number: n.to_string(),
                note: AgentNote::default(),
            });
        }
        calls
    }

    #[test]
    fn only_the_latest_calls_of_each_stage_are_kept() {
        let answered = (0..=MAX_CALLS).chain([5, 5]).map(|n| (n, Stage::Answered));
        let rung = (100..200).map(|n| (n, Stage::Rung));
        let calls = calls(answered.chain([(99, Stage::Dialled)]).chain(rung));
        let found = |n: Option<usize>, edit: fn(String) -> NoteEdit| {
            let target = calls.target(n.map(id).as_ref(), &edit(String::new()));
            target.map(|target| target.call.conversation)
        };
        assert_eq!(
            [None, Some(0), Some(1), Some(199)].map(|n| found(n, NoteEdit::Disposition)),
            [Some(id(5)), None, Some(id(1)), Some(id(199))]
        );
        assert_eq!(found(None, NoteEdit::Text), Some(id(99)));
    }

    #[test]
    fn a_note_right_after_call_out_belongs_to_the_new_call() {
        let mut calls = calls([(1, Stage::Answered)]);
        calls.requested(&id(2), &ApplicationId::new("a"), false, Micros(0));
        let target = calls.target(None, &NoteEdit::Text(String::new()));
        assert_eq!(target.map(|target| target.call.conversation), Some(id(2)));
    }

    #[test]
    fn a_ringing_caller_is_listed_only_by_id() {
        let calls = calls([(1, Stage::Answered), (2, Stage::Rung)]);
        for (requested, expected) in [(None, "1"), (Some(1), "1"), (Some(2), "2")] {
            let customer = calls.recent_customer(requested.map(id).as_ref());
            assert_eq!(customer.map(|customer| customer.number), Ok(expected.to_owned()));
        }
    }

    #[test]
    fn only_the_customer_of_the_latest_real_call_can_be_looked_up() {
        for (stage, requested, expected) in [
            (Stage::Rung, None, Ok("2".to_owned())),
            (Stage::Dialled, Some(2), Ok("2".to_owned())),
            (Stage::Rung, Some(1), Err(Refused::NoCall)),
            (Stage::Requested, None, Err(Refused::CallState)),
        ] {
            let calls = calls([(1, Stage::Answered), (2, stage)]);
            let customer = calls.customer(requested.map(id).as_ref());
            assert_eq!(customer.map(|customer| customer.number), expected);
        }
    }
}
