//! An agent's recent activity, for *pages* (the agent's browser tabs) that open later and for
//! commands that refer to earlier calls.

use std::sync::Arc;

use yunling_app::centre::agents::notes::NotedCall;
use yunling_domain::centre::operation::Refused;
use yunling_domain::records::note::{AgentNote, NoteEdit};
use yunling_domain::{ConversationId, Micros};

use super::recent_calls::RecentCalls;
use super::stream::Event;

/// A `hangup` this soon after another is treated as a double click or a retry.
const HANGUP_REPEAT_WINDOW_MS: i64 = 1_000;

#[derive(Debug, Default)]
pub(super) struct RecentActivity {
    status_since: Option<Micros>,
    wrap_up_until: Option<Micros>,
    last_call: Option<(ConversationId, Arc<Event>)>,
    pub(super) calls: RecentCalls,
    /// When the last `hangup` arrived, and the call that it was meant for.
    last_hang_up: Option<(Micros, Option<ConversationId>)>,
    /// The call whose stored note has been restored after a takeover.
    restored: Option<ConversationId>,
}

/// The state that a page would have derived from earlier events.
#[derive(Debug)]
pub(crate) struct Snapshot {
    /// Absent until the agent's first event on this node.
    pub(crate) status_since: Option<Micros>,
    pub(crate) wrap_up_until: Option<Micros>,
    pub(crate) last_call: Option<Arc<Event>>,
    pub(crate) last_disposition: Option<String>,
    pub(crate) last_note: Option<String>,
}

impl RecentActivity {
    pub(super) fn status_changed(&mut self, wrap_up_s: Option<u32>, now: Micros) {
        self.status_since = Some(now);
        self.wrap_up_until = wrap_up_s.map(|seconds| now.plus_ms(i64::from(seconds) * 1_000));
    }

    pub(super) fn wrap_up_extended(&mut self, left_s: u32, now: Micros) {
        self.wrap_up_until = Some(now.plus_ms(i64::from(left_s) * 1_000));
    }

    /// Records the call's final `event`, and restarts the agent's time in the current status.
    pub(super) fn call_ended(&mut self, id: &ConversationId, event: Arc<Event>, now: Micros) {
        (self.last_call, self.status_since) = (Some((id.clone(), event)), Some(now));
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

    /// Returns the edits that add a stored note to a call. It does so once, because each later
    /// queue visit starts without a disposition.
    pub(super) fn edits_to_restore(
        &mut self,
        id: &ConversationId,
        stored: &AgentNote,
    ) -> Vec<(NotedCall, NoteEdit)> {
        if !self.calls.is_latest(id) || self.restored.replace(id.clone()).as_ref() == Some(id) {
            return Vec::new();
        }
        let known = self.calls.note(id);
        let missing = |known: &str, stored: &str| {
            (known.is_empty() && !stored.is_empty()).then(|| stored.to_owned())
        };
        let edits = [
            missing(&known.disposition, &stored.disposition).map(NoteEdit::Disposition),
            missing(&known.text, &stored.text).map(NoteEdit::Text),
        ];
        let edits = edits.into_iter().flatten();
        edits.filter_map(|edit| Some((self.calls.target(Some(id), &edit)?, edit))).collect()
    }

    pub(super) fn snapshot(&self) -> Snapshot {
        let (id, last_call) = self.last_call.clone().unzip();
        let note = id.map(|id| self.calls.shown_note(&id)).unwrap_or_default();
        Snapshot {
            status_since: self.status_since,
            wrap_up_until: self.wrap_up_until,
            last_call,
            last_disposition: Some(note.disposition).filter(|text| !text.is_empty()),
            last_note: Some(note.text).filter(|text| !text.is_empty()),
        }
    }
}

#[cfg(test)]
mod tests {
    use yunling_domain::ApplicationId;

    use super::*;

    #[test]
    fn a_stored_note_is_restored_once_and_replaces_nothing() {
        let (mut recent, id) = (RecentActivity::default(), ConversationId::new("CV1"));
        let stored = AgentNote { disposition: "Solved".into(), text: "old".into() };
        assert!(recent.edits_to_restore(&id, &stored).is_empty());
        recent.calls.requested(&id, &ApplicationId::new("a"), false, Micros(0));
        recent.calls.edit(&id, &NoteEdit::Text("new".into()));
        let edits = recent.edits_to_restore(&id, &stored);
        assert!(matches!(&edits[..], [(_, NoteEdit::Disposition(value))] if value == "Solved"));
        assert!(recent.edits_to_restore(&id, &stored).is_empty());
    }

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
}
