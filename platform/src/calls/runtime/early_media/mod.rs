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
    Listening(Listener),
    /// The leg was answered, or is not listened to.
    Ignored,
}

impl Task<'_> {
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
                self.leg_mut(party).early_media =
                    self.listen(party).map_or(EarlyMedia::Ignored, EarlyMedia::Listening);
            }
            EventKind::Answered { .. } => *early_media = EarlyMedia::Ignored,
            EventKind::Ended { termination, .. } => {
                let was_picked_up = matches!(
                    termination.kind,
                    TerminationKind::CancelledAfterAnswer | TerminationKind::NoCommonMedia
                );
                if let EarlyMedia::Listening(listener) =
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

    /// Ends a leg whose announcement is certain.
    pub(super) fn on_announcement(&mut self, party: Party, class: AnnouncementClass) {
        if matches!(self.leg(party).early_media, EarlyMedia::Listening(_)) {
            let input = LegInput::Announcement { class, hangs_up: true };
            self.feed(self.clock.now(), Input::Leg(party, input));
        }
    }

    fn listen(&self, party: Party) -> Option<Listener> {
        let (leg, announcements) = (self.leg(party), self.context.app.announcements());
        let (trunk, samples) = (leg.trunk()?, announcements.samples());
        if samples.is_empty() && !announcements.is_capturing() {
            return None;
        }
        let live = trunk.hang_up_on_announcement.then(|| Arc::clone(&self.live));
        let (listener, tap) = self.context.matchers.listen(samples, move |class| {
            if let Some(live) = live {
                live.report_announcement(party, class);
            }
        })?;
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
