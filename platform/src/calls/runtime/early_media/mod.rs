//! Listens to the early media of every outgoing trunk leg for a carrier's announcement.
//!
//! The media thread only copies frames to a bounded buffer. A task per leg passes them to the
//! matcher, on a few blocking threads that all legs share. Under overload, legs go without a class.

mod listener;

use std::sync::Arc;

use yunling_domain::Micros;
use yunling_domain::announcement::{AnnouncementClass, Verdict};
use yunling_domain::conversation::{Input, LegInput, Party};
use yunling_switch_contract::{Command, EventKind, TerminationKind};

use self::listener::Listener;
pub(crate) use self::listener::MatcherPool;
use super::task::Task;

/// The early media of a leg's current attempt.
pub(super) enum EarlyMedia {
    Absent,
    /// With the announcement, once it is certain.
    Listening(Listener, Option<AnnouncementClass>),
    /// The leg was answered, or is not listened to.
    Ignored,
}

impl Task<'_> {
    /// Returns a leg's announcement. An agent who hangs up on one is notified before the leg ends.
    pub(super) fn announcement(&self, party: Party) -> Option<AnnouncementClass> {
        match self.leg(party).early_media {
            EarlyMedia::Listening(_, class) => class,
            _ => self.machine.leg_outcome(party)?.termination.announcement,
        }
    }

    /// Starts or stops listening, before the state machine gets the event. Returns whether the event
    /// is the end of a leg that heard an announcement.
    pub(super) async fn follow_early_media(
        &mut self,
        at: Micros,
        party: Party,
        event: &EventKind,
    ) -> bool {
        let early_media = &mut self.leg_mut(party).early_media;
        match event {
            EventKind::Ringing { early_media: true, .. } | EventKind::EarlyAudio
                if matches!(early_media, EarlyMedia::Absent) =>
            {
                self.leg_mut(party).early_media = self
                    .listen(party)
                    .map_or(EarlyMedia::Ignored, |listener| EarlyMedia::Listening(listener, None));
            }
            EventKind::Answered { .. } => *early_media = EarlyMedia::Ignored,
            EventKind::Ended { termination, .. } => {
                let was_picked_up = matches!(
                    termination.kind,
                    TerminationKind::CancelledAfterAnswer | TerminationKind::NoCommonMedia
                );
                if let EarlyMedia::Listening(listener, _) =
                    std::mem::replace(early_media, EarlyMedia::Absent)
                    && !was_picked_up
                    && let Some(verdict) = Box::pin(listener.finish()).await
                {
                    return self.apply_verdict(at, party, verdict);
                }
            }
            _ => {}
        }
        false
    }

    /// Records that an announcement is certain, and ends the leg if its trunk is set to.
    pub(super) fn on_announcement(&mut self, party: Party, class: AnnouncementClass) {
        let leg = self.leg_mut(party);
        let EarlyMedia::Listening(_, certain) = &mut leg.early_media else { return };
        *certain = Some(class);
        if leg.trunk().is_some_and(|trunk| trunk.hang_up_on_announcement) {
            let input = LegInput::Announcement { class, hangs_up: true };
            self.feed(self.clock.now(), Input::Leg(party, input));
        }
    }

    fn listen(&self, party: Party) -> Option<Listener> {
        let (leg, announcements) = (self.leg(party), self.context.app.announcements());
        let samples = announcements.samples();
        if leg.trunk().is_none() || (samples.is_empty() && !announcements.is_capturing()) {
            return None;
        }
        let live = Arc::clone(&self.live);
        let on_certain = move |class| live.report_announcement(party, class);
        let (listener, tap) = self.context.matchers.listen(samples, on_certain)?;
        // Not retried, because a busy engine has more urgent commands.
        let sent = self.context.engine.send(Command::TapEarlyMedia { leg: leg.id.clone(), tap });
        sent.inspect_err(|_| listener::count_skipped("limit")).ok().map(|()| listener)
    }

    /// Returns whether the verdict is an announcement.
    fn apply_verdict(&mut self, at: Micros, party: Party, verdict: Verdict) -> bool {
        let is_announcement = verdict.class().is_some();
        let result = match verdict {
            Verdict::Announcement(class) => {
                self.feed(at, Input::Leg(party, LegInput::Announcement { class, hangs_up: false }));
                class.as_str()
            }
            Verdict::Unrecognised(clip) => {
                if let Some(trunk) = self.leg(party).trunk() {
                    self.context.app.announcements().capture(&trunk.name, clip);
                }
                "unrecognised"
            }
            Verdict::NotAnnouncement | Verdict::Nothing => "none",
        };
        metrics::counter!("yunling_early_media_results_total", "result" => result).increment(1);
        is_announcement
    }
}
