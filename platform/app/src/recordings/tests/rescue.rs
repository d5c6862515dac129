//! Recordings of conversations that move between nodes, or start without the database.

use std::io::Write as _;

use yunling_store::attempts::Attempt;
use yunling_store::centre::voicemails::{self, VoicemailOrigin};

use super::*;

const SECOND_BYTES: usize = 32_000;

/// A conversation that `world.app` rescues.
struct Call {
    world: World,
    first: Attempt,
}

impl Call {
    async fn start() -> Self {
        let world = World::open().await;
        Self { first: submit_click_to_call(&world).await.attempt, world }
    }

    async fn node(&self, number: &str, is_shared: bool) -> App {
        let mut settings = self.world.app.settings().clone();
        settings.node.0 = number.parse().unwrap();
        if !is_shared {
            settings.recordings.folder = Some(settings.recordings.folder().with_extension(number));
        }
        let app = Box::pin(self.world.reopen_with_settings(settings)).await;
        // The fake IDs of every node count from the same number.
        for _ in 0..number.parse::<u32>().unwrap() % 10 * 100 {
            app.ids().generate(yunling_domain::IdKind::Recording);
        }
        app
    }

    /// Leaves an unfinished file with one second of `byte`.
    async fn record(&self, app: &App, byte: u8, is_voicemail: bool) -> RecordingTarget {
        self.world.clock.advance_ms(10_000);
        let queued = &self.first.queued;
        let voicemail = is_voicemail.then(|| VoicemailOrigin {
            conversation: queued.conversation_id.clone(),
            caller: "13800100001".into(),
            called: "01080002000".into(),
            flow: "main".into(),
            step: "message".into(),
            is_masked: false,
        });
        let begun =
            begin(app, &queued.account, &queued.application, &queued.conversation_id, voicemail);
        let target = begun.await.unwrap();
        std::fs::write(files::part_path(&target.file), vec![byte; 44 + SECOND_BYTES]).unwrap();
        target
    }

    async fn move_to(&self, app: &App) {
        take_over(app, &self.first);
        takeover::wait(app, &self.first.queued.conversation_id).await;
    }

    async fn record_the_rest(&self, byte: u8, is_voicemail: bool) {
        finish(&self.world.app, &self.record(&self.world.app, byte, is_voicemail).await).await;
    }

    /// Returns the byte of each second of a recording.
    async fn seconds(&self, recording: &Recording) -> Vec<u8> {
        let file = download(&self.world, recording, None).await;
        assert_eq!(recording.duration_ms, files::duration_ms(file.len() as u64));
        file[44..].iter().step_by(SECOND_BYTES).copied().collect()
    }

    async fn linked_seconds(&self) -> Vec<u8> {
        let (reader, queued) = (self.world.app.store().reader(), &self.first.queued);
        let linked = rows::for_conversation(reader, &queued.account, &queued.conversation_id).await;
        self.seconds(&linked.unwrap().unwrap()).await
    }

    async fn inbox_size(&self) -> i64 {
        voicemails::count_unheard(self.world.app.store().reader(), &account()).await.unwrap()
    }
}

/// Ends a recording as the engine and a rescued conversation's task do.
async fn finish(app: &App, target: &RecordingTarget) {
    let renamed = std::fs::rename(files::part_path(&target.file), &target.file);
    let bytes = if renamed.is_ok() { 44 + SECOND_BYTES as u64 } else { 0 };
    let failure = renamed.err().map(|error| error.to_string());
    let outcome = RecordingOutcome { duration_ms: 1_000, bytes, lost_ms: 0, failure };
    let outcome = join_interrupted(app, &account(), &target.recording, outcome).await;
    publish(app, &account(), &target.recording, outcome).await.unwrap();
}

#[tokio::test]
async fn parts_in_a_shared_folder_are_joined_and_safe_from_a_waking_node() {
    let call = Call::start().await;
    let (paused, killed) = (call.node("10001", true).await, call.node("10002", true).await);
    let first = call.record(&paused, 1, false).await;
    let mut still_open =
        std::fs::OpenOptions::new().write(true).open(files::part_path(&first.file)).unwrap();
    let (application, other) = (ApplicationId::new(APPID), ConversationId::new("CV2"));
    let kept = begin(&paused, &account(), &application, &other, None).await.unwrap();
    std::fs::write(files::part_path(&kept.file), [0; 100]).unwrap();

    call.move_to(&killed).await;
    call.record(&killed, 2, false).await;
    call.move_to(&call.world.app).await;
    still_open.write_all(&[9; 3 * SECOND_BYTES]).unwrap();
    finish(&paused, &first).await;
    assert_eq!(call.linked_seconds().await, [1], "the link if the rescue fails");
    call.record_the_rest(3, false).await;

    assert_eq!(call.linked_seconds().await, [1, 2, 3]);
    assert_eq!(call.seconds(&row(&call.world, &first).await).await, [1]);
    assert_eq!(row(&call.world, &kept).await.state, RecordingState::Writing);
    assert!(files::part_path(&kept.file).exists(), "another call's file is left alone");
}

#[tokio::test]
async fn a_part_on_another_disk_is_published_when_its_node_returns() {
    for (is_killed, is_back_in_time, is_store_down, expected) in [
        (true, false, false, &[2][..]),
        (false, false, false, &[2]),
        (true, true, false, &[1, 2]),
        (false, true, false, &[1, 2]),
        (true, true, true, &[2]),
    ] {
        let case = format!("killed {is_killed}, in time {is_back_in_time}, down {is_store_down}");
        let (call, bucket) = (Call::start().await, Arc::new(FakeBucket::default()));
        let away = call.node("10001", false).await;
        call.world.app.set_object_store(bucket.clone());
        let first = call.record(&away, 1, false).await;
        call.move_to(&call.world.app).await;
        assert_eq!(row(&call.world, &first).await.state, RecordingState::Failed, "{case}");
        if !is_back_in_time {
            call.record_the_rest(2, false).await;
            assert_eq!(call.linked_seconds().await, expected, "{case}");
        }
        if is_killed {
            std::fs::rename(files::part_path(&first.file), &first.file).unwrap();
            assert_eq!(recover_after_crash(&away, "10001", &[]).await.unwrap(), 1, "{case}");
        } else {
            finish(&away, &first).await;
        }
        away.set_object_store(bucket.clone());
        assert_eq!(upload_pending(&away).await.unwrap(), 1, "{case}");
        assert_eq!(call.seconds(&row(&call.world, &first).await).await, [1], "{case}");
        if is_back_in_time {
            bucket.is_down.store(is_store_down, Ordering::Relaxed);
            call.record_the_rest(2, false).await;
        }
        assert_eq!(call.linked_seconds().await, expected, "{case}");
    }
}

#[tokio::test]
async fn a_failed_join_loses_nothing() {
    let call = Call::start().await;
    let first = call.record(&call.node("10001", true).await, 1, false).await;
    call.move_to(&call.world.app).await;
    std::fs::write(&first.file, [1; 100]).unwrap();
    let rest = call.record(&call.world.app, 2, false).await;
    finish(&call.world.app, &rest).await;
    assert_eq!(call.linked_seconds().await, [2]);
    assert!(!files::copy_path(&rest.file).exists());
}

#[tokio::test]
async fn an_interrupted_voicemail_is_a_message_of_its_own() {
    for (is_shared, days_away, before, after) in
        [(true, 1, 2, 2), (false, 1, 1, 2), (false, 181, 1, 0)]
    {
        let call = Call::start().await;
        let away = call.node("10001", is_shared).await;
        let first = call.record(&away, 1, true).await;
        call.move_to(&call.world.app).await;
        call.record_the_rest(2, true).await;
        assert_eq!((call.linked_seconds().await, call.inbox_size().await), (vec![2], before));
        call.world.clock.advance_ms(days_away * DAY_MS);
        expire(&call.world.app, RecordingLocation::Disk).await.unwrap();
        finish(&away, &first).await;
        assert_eq!(call.inbox_size().await, after, "shared {is_shared}, {days_away} days");
    }
}

#[tokio::test]
async fn a_recording_starts_and_ends_while_the_database_hangs() {
    let call = Call::start().await;
    let (app, (release, mut released)) = (&call.world.app, tokio::sync::watch::channel(()));
    let hang = app.store().writer().write(yunling_store::WritePriority::Live, move |_| {
        Box::pin(async move { Ok(released.changed().await.is_err()) })
    });
    let record = async {
        let target = call.record(app, 1, true).await;
        let stored = rows::get(app.store().reader(), &account(), &target.recording).await;
        assert_eq!(stored.unwrap(), None);
        tokio::join!(finish(app, &target), async { drop(release) });
    };
    assert!(tokio::join!(hang, Box::pin(record)).0.unwrap());
    assert_eq!((call.linked_seconds().await, call.inbox_size().await), (vec![1], 1));
}
