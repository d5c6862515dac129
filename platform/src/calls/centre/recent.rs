//! An agent's recent activity, for *pages* (the agent's browser tabs) that open later and for
//! commands that refer to earlier calls.

use std::collections::VecDeque;
use std::sync::Arc;

use yunling_domain::centre::operation::Refused;
use yunling_domain::{ConversationId, Micros};
use yunling_store::centre::dispositions::AnsweredCall;

use super::stream::Event;

/// Older calls are looked up in their CDRs.
const MAX_ANSWERED: usize = 32;
/// A `hangup` this soon after another is treated as a double click or a retry.
const HANGUP_REPEAT_WINDOW_MS: i64 = 1_000;

#[derive(Debug, Default)]
pub(super) struct RecentActivity {
    status_since: Option<Micros>,
    wrap_up_until: Option<Micros>,
    last_call: Option<(ConversationId, Arc<Event>)>,
    /// Oldest first, each with its disposition.
    answered: VecDeque<(AnsweredCall, Option<String>)>,
    /// When the last `hangup` arrived, and the call that it was meant for.
    last_hang_up: Option<(Micros, Option<ConversationId>)>,
}

/// The state that a page would have derived from earlier events.
#[derive(Debug)]
pub(crate) struct Snapshot {
    /// Absent until the agent's first event on this node.
    pub(crate) status_since: Option<Micros>,
    pub(crate) wrap_up_until: Option<Micros>,
    pub(crate) last_call: Option<Arc<Event>>,
    pub(crate) last_disposition: Option<String>,
}

impl RecentActivity {
    pub(super) fn status_changed(&mut self, wrap_up_s: Option<u32>, now: Micros) {
        self.status_since = Some(now);
        self.wrap_up_until = wrap_up_s.map(|seconds| now.plus_ms(i64::from(seconds) * 1_000));
    }

    /// Records the call's final `event`, and restarts the agent's time in the current status.
    pub(super) fn call_ended(&mut self, id: &ConversationId, event: Arc<Event>, now: Micros) {
        (self.last_call, self.status_since) = (Some((id.clone(), event)), Some(now));
    }

    pub(super) fn call_answered(&mut self, call: AnsweredCall) {
        let existing = self.answered.iter().position(|(existing, _)| {
            existing.conversation == call.conversation && existing.queue_visit == call.queue_visit
        });
        let entry = existing.and_then(|index| self.answered.remove(index)).unwrap_or((call, None));
        if self.answered.len() == MAX_ANSWERED {
            self.answered.pop_front();
        }
        self.answered.push_back(entry);
    }

    /// Returns the latest answered call, in the given conversation or in any.
    pub(super) fn last_answered(&self, id: Option<&ConversationId>) -> Option<&AnsweredCall> {
        let mut calls = self.answered.iter().map(|(call, _)| call);
        calls.rfind(|call| id.is_none_or(|id| call.conversation == *id))
    }

    pub(super) fn set_disposition(&mut self, id: &ConversationId, disposition: &str) {
        if let Some(entry) = self.answered.iter_mut().rfind(|(call, _)| call.conversation == *id) {
            entry.1 = Some(disposition.to_owned());
        }
    }

    /// Records a `hangup` command, and fails unless it is meant for the current call. A command
    /// that names no call and closely follows another is meant for the same call as that one, so a
    /// double click cannot end the agent's next call.
    pub(super) fn record_hang_up(
        &mut self,
        requested: Option<&ConversationId>,
        current: Option<&ConversationId>,
        now: Micros,
    ) -> Result<(), Refused> {
        let repeated = self
            .last_hang_up
            .take()
            .filter(|(at, _)| requested.is_none() && now.ms_since(*at) < HANGUP_REPEAT_WINDOW_MS);
        let target = repeated.map_or_else(|| requested.or(current).cloned(), |(_, target)| target);
        let is_current = target.as_ref() == current;
        self.last_hang_up = Some((now, target));
        if is_current { Ok(()) } else { Err(Refused::NoCall) }
    }

    pub(super) fn snapshot(&self) -> Snapshot {
        let (id, last_call) = self.last_call.clone().unzip();
        let answered =
            self.answered.iter().rfind(|(call, _)| Some(&call.conversation) == id.as_ref());
        Snapshot {
            status_since: self.status_since,
            wrap_up_until: self.wrap_up_until,
            last_call,
            last_disposition: answered.and_then(|(_, disposition)| disposition.clone()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_hangup_never_reaches_another_call() {
        let mut recent = RecentActivity::default();
        for (ms, requested, current, is_allowed) in [
            (0, None, Some("A"), true),
            (100, None, Some("A"), true),
            (900, None, Some("B"), false),
            // A held key keeps repeating.
            (1_800, None, Some("B"), false),
            (2_800, None, Some("B"), true),
            (2_900, Some("C"), Some("C"), true),
            (3_000, None, Some("D"), false),
            (9_000, Some("C"), Some("D"), false),
            // The customer hung up first.
            (20_000, Some("D"), None, false),
            (20_500, None, Some("E"), false),
        ] {
            let [requested, current] = [requested, current].map(|id| id.map(ConversationId::new));
            let result =
                recent.record_hang_up(requested.as_ref(), current.as_ref(), Micros(0).plus_ms(ms));
            assert_eq!(result.is_ok(), is_allowed, "at {ms} ms");
        }
    }

    #[test]
    fn only_the_latest_answered_calls_are_kept() {
        let id = |n: usize| ConversationId::new(format!("CV{n}"));
        let mut recent = RecentActivity::default();
        for n in (0..=MAX_ANSWERED).chain([5, 5]) {
            recent.call_answered(AnsweredCall {
                conversation: id(n),
                queue_visit: None,
                at: Micros(0),
            });
        }
        let found = |id| recent.last_answered(id).map(|call| call.conversation.clone());
        let (first, second) = (id(0), id(1));
        assert_eq!(
            [found(None), found(Some(&first)), found(Some(&second))],
            [Some(id(5)), None, Some(id(1))]
        );
    }
}
