//! Records a conversation: registers the recording, selects its legs and publishes the file.

use std::time::Duration;

use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use yunling_app::App;
use yunling_app::recordings::{
    self, BeginRecordingError, RecordingOutcome, RecordingSummary, RecordingTarget,
};
use yunling_domain::conversation::{Party, Role};
use yunling_domain::event::EventBody;
use yunling_domain::{AccountId, Micros, RecordingId};
use yunling_switch_contract as engine;
use yunling_switch_contract::{Command, EventKind};

use super::leg::LegStage;
use super::task::Task;
use crate::calls::engine::event_router::Route;

/// How long a CDR waits for its recording to be published (docs/spec/RESOLUTIONS.md, CDR).
const PUBLISH_TIMEOUT: Duration = Duration::from_secs(10);
/// An engine recording ID holds the owner in these low bits, and the recording's number above them.
const NUMBER_SHIFT: u32 = 48;

/// The CDR's wait during shutdown, when calls have ten seconds in total to finish.
const SHUTDOWN_PUBLISH_TIMEOUT: Duration = Duration::from_secs(3);

/// Completes after `timeout`, or `shutdown_timeout` after the node starts closing, whichever is
/// first. A database outage does not count towards `timeout`, because it delays the CDR anyway.
async fn publish_deadline(
    closing: &CancellationToken,
    timeout: Duration,
    shutdown_timeout: Duration,
    has_database: impl Fn() -> bool,
) {
    const STEPS: u32 = 10;
    let elapsed = async {
        let mut steps = 0;
        while steps < STEPS {
            tokio::time::sleep(timeout / STEPS).await;
            steps += u32::from(has_database());
        }
    };
    let stopping = async {
        closing.cancelled().await;
        tokio::time::sleep(shutdown_timeout).await;
    };
    tokio::select! {
        () = stopping => {}
        () = elapsed => {}
    }
}

/// The reason reported when a conversation ends before its recording starts.
const ENDED_BEFORE_REGISTRATION: &str =
    "the conversation ended before the recording was registered";

/// The state of a conversation's current recording.
#[derive(Default)]
pub(super) enum Recorder {
    #[default]
    Off,
    /// The recording is being registered in the database.
    Registering(RegistrationTask),
    /// The engine is writing the file.
    Writing(Box<RecordingTarget>),
    /// The file is complete and is being published.
    Publishing(RecordingId, JoinHandle<Option<RecordingSummary>>),
}

type RegistrationTask = JoinHandle<Result<RecordingTarget, BeginRecordingError>>;

impl Recorder {
    /// Waits for the registration's result. Never completes if none is in progress. Cancel-safe.
    pub(super) async fn wait_for_registration(&mut self) -> Result<RecordingTarget, String> {
        let Self::Registering(registration) = self else { return std::future::pending().await };
        let result = registration.await;
        *self = Self::Off;
        match result {
            Ok(result) => result.map_err(|reason| reason.to_string()),
            Err(error) => Err(error.to_string()),
        }
    }
}

impl Recorder {
    fn take_registration(&mut self) -> Option<RegistrationTask> {
        match std::mem::take(self) {
            Self::Registering(registration) => Some(registration),
            other => {
                *self = other;
                None
            }
        }
    }
}

/// Discards a recording that was registered too late to record anything.
async fn discard_when_registered(app: App, account: AccountId, registration: RegistrationTask) {
    let Ok(Ok(target)) = registration.await else { return };
    if let Err(error) = recordings::discard(&app, &account, &target.recording).await {
        tracing::error!(%error, "failed to remove the entry of a recording that never started");
    }
}

impl Task<'_> {
    /// Registers a recording in the background, so that a party that has answered never waits for
    /// the disk.
    pub(super) fn start_recording(&mut self) {
        let (app, queued) = (self.context.app.clone(), &self.row.queued);
        let (account, application) = (queued.account.clone(), queued.application.clone());
        let conversation = queued.conversation_id.clone();
        let voicemail = self
            .centre
            .as_mut()
            .and_then(|centre| centre.pending.voicemail.take())
            .map(|voicemail| *voicemail);
        match std::mem::take(&mut self.recorder) {
            Recorder::Writing(target) => self.earlier_recordings.push(Some(target.recording)),
            Recorder::Publishing(..) => self.earlier_recordings.push(None),
            Recorder::Off | Recorder::Registering(_) => {}
        }
        self.recorder = Recorder::Registering(tokio::spawn(async move {
            recordings::begin(&app, &account, &application, &conversation, voicemail).await
        }));
    }

    /// Starts recording all parties once the recording is registered.
    pub(super) async fn on_recording_registered(
        &mut self,
        result: Result<RecordingTarget, String>,
    ) {
        let at = self.clock.now();
        match result {
            Ok(target) => {
                let recording = target.recording.to_string();
                self.recorder = Recorder::Writing(Box::new(target));
                self.is_recording_stopped = false;
                self.update_recorded_legs().await;
                self.emit(at, None, EventBody::RecordingStarted { recording });
            }
            Err(reason) => {
                tracing::error!(why = reason, "failed to record a conversation");
                self.emit(at, None, EventBody::NotRecorded { why: reason });
            }
        }
    }

    /// Sends the engine the legs to record: the caller on the left channel, the others on the
    /// right. Call it again when a party joins.
    pub(super) async fn update_recorded_legs(&self) {
        // The engine would treat a stopped recording's ID as a new recording.
        let (Recorder::Writing(target), false) = (&self.recorder, self.is_recording_stopped) else {
            return;
        };
        let legs_where = |has_role: fn(Role) -> bool| {
            let legs = self.legs.iter().filter(|leg| leg.stage != LegStage::Ended);
            legs.filter(|leg| has_role(leg.role)).map(|leg| leg.id.clone()).collect()
        };
        let recorded_party =
            self.machine.second_line_in_voicemail().unwrap_or(self.customer_party());
        let (left, right) = match self.centre.as_ref().map(|_| self.leg(recorded_party)) {
            // Record what the customer says and hears, which excludes consultations, whispers and
            // muted agents.
            Some(customer) if customer.role == Role::Caller => {
                (vec![customer.id.clone()], customer.audio_sources.clone())
            }
            Some(customer) => (customer.audio_sources.clone(), vec![customer.id.clone()]),
            None => {
                (legs_where(|role| role == Role::Caller), legs_where(|role| role != Role::Caller))
            }
        };
        let recording = engine::Recording {
            id: self.recording_id(),
            owner: self.route.owner(),
            leg: self.leg(Party::FIRST).id.clone(),
            left,
            right,
            file: target.file.clone(),
        };
        self.engine.send(Command::Record(Box::new(recording))).await;
    }

    /// Stops the recording. The engine then reports it with a `Recorded` event.
    pub(super) async fn stop_recording(&mut self, at: Micros) {
        if let Some(registration) = self.recorder.take_registration() {
            self.emit(
                at,
                None,
                EventBody::NotRecorded { why: ENDED_BEFORE_REGISTRATION.to_owned() },
            );
            let (app, account) = (self.context.app.clone(), self.row.queued.account.clone());
            tokio::spawn(discard_when_registered(app, account, registration));
        }
        if matches!(self.recorder, Recorder::Writing(_)) {
            let stop = Command::StopRecording {
                owner: self.route.owner(),
                leg: self.leg(Party::FIRST).id.clone(),
                recording: self.recording_id(),
            };
            self.is_recording_stopped = true;
            self.engine.send(stop).await;
        }
    }

    /// Returns the current recording's engine ID, made from the owner and the recording's number.
    fn recording_id(&self) -> engine::RecordingId {
        engine::RecordingId(
            self.route.owner().0 | (self.earlier_recordings.len() as u64) << NUMBER_SHIFT,
        )
    }

    /// Handles the engine's `Recorded` event by publishing the file in the background.
    pub(super) fn on_recorded(&mut self, at: Micros, kind: EventKind) {
        let EventKind::Recorded { recording, duration_ms, size_bytes: bytes, lost_ms, failure } =
            kind
        else {
            return;
        };
        let number = (recording.0 >> NUMBER_SHIFT) as usize;
        let is_continuation = self.is_rescued && number == 0;
        let earlier = self.earlier_recordings.get_mut(number).map(Option::take);
        let id = match (&earlier, &self.recorder) {
            (Some(Some(id)), _) => id.clone(),
            (None, Recorder::Writing(target)) => target.recording.clone(),
            _ => return,
        };
        let recording = id.to_string();
        let event = EventBody::RecordingEnded { recording, duration_ms, failure: failure.clone() };
        self.emit(at, None, event);
        let mut outcome = RecordingOutcome { duration_ms, bytes, lost_ms, failure };
        let (app, account, recording_id) =
            (self.context.app.clone(), self.row.queued.account.clone(), id.clone());
        let publishing = tokio::spawn(async move {
            if is_continuation {
                outcome =
                    recordings::join_interrupted(&app, &account, &recording_id, outcome).await;
            }
            match recordings::publish(&app, &account, &recording_id, outcome).await {
                Ok(summary) => summary,
                Err(error) => {
                    tracing::error!(recording = %recording_id, %error, "a recording is not available yet");
                    Some(RecordingSummary { id: recording_id, url: None, duration_s: None })
                }
            }
        });
        if earlier.is_none() {
            self.recorder = Recorder::Publishing(id, publishing);
        }
    }

    /// Waits a limited time for the recording to be published. After that, the CDR is sent without
    /// its URL and publishing continues in the background. A recording that the engine is still
    /// writing is left to [`publish_late`].
    pub(super) async fn wait_for_recording(&mut self) -> Option<RecordingSummary> {
        let closing = self.context.closing.clone();
        let writer = self.context.app.store().writer().clone();
        let has_database = || writer.is_available();
        let deadline =
            publish_deadline(&closing, PUBLISH_TIMEOUT, SHUTDOWN_PUBLISH_TIMEOUT, has_database);
        tokio::pin!(deadline);
        while matches!(self.recorder, Recorder::Writing(_))
            || self.earlier_recordings.iter().any(Option::is_some)
        {
            let event = tokio::select! {
                event = self.route.next() => event,
                // After this loop, the deadline is awaited again only for a recording that is being
                // published.
                () = &mut deadline => break,
            };
            if matches!(event.kind, EventKind::Recorded { .. }) {
                self.on_recorded(self.clock.at(event.at), event.kind);
            }
        }
        let unpublished = |id| RecordingSummary { id, url: None, duration_s: None };
        match std::mem::take(&mut self.recorder) {
            // A conversation stops its recording before it ends, so none is being registered.
            Recorder::Off | Recorder::Registering(_) => None,
            Recorder::Writing(target) => {
                self.late_recording = Some(target.recording.clone());
                Some(unpublished(target.recording))
            }
            Recorder::Publishing(id, publishing) => {
                tokio::select! {
                    published = publishing => published.ok().flatten(),
                    () = deadline => Some(unpublished(id)),
                }
            }
        }
    }
}

/// Publishes a recording that the engine was slow to complete. Nothing waits for this; if the node
/// stops first, the next start finds the file.
pub(super) async fn publish_late(app: App, account: AccountId, id: RecordingId, mut route: Route) {
    loop {
        let EventKind::Recorded { recording: _, duration_ms, size_bytes: bytes, lost_ms, failure } =
            route.next().await.kind
        else {
            continue;
        };
        let outcome = RecordingOutcome { duration_ms, bytes, lost_ms, failure };
        if let Err(error) = recordings::publish(&app, &account, &id, outcome).await {
            tracing::error!(recording = %id, %error, "a recording is not available yet");
        }
        return;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The timeout that must not be the one to expire.
    const NEVER: Duration = Duration::from_secs(3_600);
    const SOON: Duration = Duration::from_millis(5);

    #[tokio::test]
    async fn a_database_outage_extends_the_wait_for_recordings() {
        let checks = std::cell::Cell::new(0);
        let has_database = || checks.replace(checks.get() + 1) >= 30;
        publish_deadline(&CancellationToken::new(), SOON, NEVER, has_database).await;
        assert_eq!(checks.get(), 40);
    }

    /// Using the wrong timeout would take an hour.
    #[tokio::test]
    async fn shutdown_shortens_the_wait_for_recordings() {
        let closing = CancellationToken::new();
        let wait = async |timeout, shutdown_timeout| {
            let waits = publish_deadline(&closing, timeout, shutdown_timeout, || true);
            tokio::time::timeout(Duration::from_secs(30), waits)
                .await
                .expect("the wait ends before the timeout");
        };
        wait(SOON, NEVER).await;
        let stops = async {
            tokio::task::yield_now().await;
            closing.cancel();
        };
        tokio::join!(wait(NEVER, SOON), stops);
        // The node is already closing.
        wait(NEVER, SOON).await;
    }
}
