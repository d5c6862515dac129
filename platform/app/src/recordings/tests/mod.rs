#![expect(clippy::unwrap_used, reason = "tests")]

mod busy_node;
mod rescue;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::Mutex;
use tokio::io::AsyncReadExt as _;
use yunling_domain::conversation::{ByeType, EndedBy, Ending, Party, Summary};
use yunling_domain::error_code::{
    LINK_EXPIRED, LINK_INVALID, RANGE_NOT_SATISFIABLE, RECORDING_DELETED, RECORDING_NOT_READY,
};
use yunling_domain::{AccountId, ApplicationId, ConversationId, Fault};
use yunling_store::PageRequest;
use yunling_store::conversations::recordings as rows;
use yunling_store::conversations::recordings::{Recording, RecordingLocation, RecordingState};
use yunling_store::deliveries::{self, DeliveryFilter};

use super::*;
use crate::auth::Dial;
use crate::conversations;
use crate::conversations::finish::{ConversationDetails, LegRecord};
use crate::outbound::click_to_call;
use crate::outbound::click_to_call::submit::ClickToCallRequest;
use crate::ports::{ByteStream, ObjectError, ObjectFuture, ObjectStorage};
use crate::testing::fakes::{ACCOUNT, APPID, TENANT, World};

const DAY_MS: i64 = 24 * 3_600 * 1_000;

/// An in-memory object store.
#[derive(Default)]
struct FakeBucket {
    files: Mutex<BTreeMap<String, Vec<u8>>>,
    is_down: AtomicBool,
}

impl FakeBucket {
    fn check_reachable(&self) -> Result<(), ObjectError> {
        match self.is_down.load(Ordering::Relaxed) {
            true => Err(ObjectError::Unavailable("away".to_owned())),
            false => Ok(()),
        }
    }
}

impl ObjectStorage for FakeBucket {
    fn put<'a>(&'a self, key: &'a str, file: &'a Path, size: u64) -> ObjectFuture<'a, ()> {
        Box::pin(async move {
            self.check_reachable()?;
            let bytes = std::fs::read(file).map_err(|_| ObjectError::NotFound)?;
            assert_eq!(bytes.len() as u64, size);
            self.files.lock().insert(key.to_owned(), bytes);
            Ok(())
        })
    }

    fn get<'a>(&'a self, key: &'a str, part: Option<(u64, u64)>) -> ObjectFuture<'a, ByteStream> {
        Box::pin(async move {
            self.check_reachable()?;
            let bytes = self.files.lock().get(key).cloned().ok_or(ObjectError::NotFound)?;
            let part = part.map_or(0..bytes.len(), |(a, b)| a as usize..b as usize + 1);
            Ok(Box::pin(std::io::Cursor::new(bytes[part].to_vec())) as ByteStream)
        })
    }

    fn delete<'a>(&'a self, key: &'a str) -> ObjectFuture<'a, ()> {
        Box::pin(async move {
            self.check_reachable()?;
            self.files.lock().remove(key).map(drop).ok_or(ObjectError::NotFound)
        })
    }
}

fn account() -> AccountId {
    AccountId::new(ACCOUNT)
}

async fn begin_recording(world: &World, conversation: &str) -> RecordingTarget {
    let (application, conversation) =
        (ApplicationId::new(APPID), ConversationId::new(conversation));
    begin(&world.app, &account(), &application, &conversation, None).await.unwrap()
}

/// Writes and publishes a recording of 100 bytes and 14 s.
async fn publish_recording(world: &World, conversation: &str) -> Recording {
    let target = begin_recording(world, conversation).await;
    std::fs::write(&target.file, (0..100_u8).collect::<Vec<_>>()).unwrap();
    let end = RecordingOutcome { duration_ms: 13_600, bytes: 100, lost_ms: 20, failure: None };
    publish(&world.app, &account(), &target.recording, end).await.unwrap().unwrap();
    row(world, &target).await
}

async fn row(world: &World, target: &RecordingTarget) -> Recording {
    rows::get(world.app.store().reader(), &account(), &target.recording).await.unwrap().unwrap()
}

async fn download(world: &World, recording: &Recording, range: Option<&str>) -> Vec<u8> {
    let mut opened = open(&world.app, recording, range).await.unwrap();
    let mut bytes = Vec::new();
    opened.bytes.read_to_end(&mut bytes).await.unwrap();
    assert_eq!(bytes.len() as u64, opened.length());
    bytes
}

/// The path, `expires` and `signature` of a link.
fn link_parts(link: &str) -> (String, String, String) {
    let url = url::Url::parse(link).unwrap();
    let pair =
        |name: &str| url.query_pairs().find(|(found, _)| found == name).unwrap().1.into_owned();
    let path = url.path().strip_prefix("/record/").unwrap().to_owned();
    (path, pair("expires"), pair("signature"))
}

#[tokio::test]
async fn recording_name_matches_the_sample_and_one_callback_is_sent() {
    let world = World::open().await;
    let tenant = TENANT.replace(
        "        name: demo\n",
        "        name: demo\n        recording_url: \"http://127.0.0.1:9/rec\"\n",
    );
    world.apply(&tenant).await.unwrap();
    let target = begin_recording(&world, "CV1").await;
    let key = row(&world, &target).await.initial.key;
    let prefix = "10000/20261124/RE";
    assert!(key.starts_with(prefix) && key.ends_with("_D_2_20261124140000.wav"), "{key}");
    assert!(target.file.ends_with(&key) && target.file.parent().unwrap().is_dir());
    assert_eq!(row(&world, &target).await.state, RecordingState::Writing);
    let error = open(&world.app, &row(&world, &target).await, None).await.unwrap_err();
    assert_eq!(error.code, RECORDING_NOT_READY);

    std::fs::write(&target.file, [7; 100]).unwrap();
    let end = RecordingOutcome { duration_ms: 13_600, bytes: 100, lost_ms: 0, failure: None };
    for _ in 0..2 {
        let summary =
            publish(&world.app, &account(), &target.recording, end.clone()).await.unwrap();
        let summary = summary.unwrap();
        assert_eq!(summary.duration_s, Some(14), "rounded");
        let url = summary.url.unwrap();
        let base = format!("http://127.0.0.1:8080/record/{key}?expires=");
        assert!(url.starts_with(&base), "{url}");
    }
    let page = PageRequest { limit: 10, after: None };
    let reader = world.app.store().reader();
    let sent =
        deliveries::list(reader, &account(), &DeliveryFilter::default(), &page).await.unwrap().rows;
    assert_eq!(sent.len(), 1, "one event per recording");
    let body: serde_json::Value = serde_json::from_str(&sent[0].event.body).unwrap();
    assert_eq!(sent[0].event.kind, "recording.ready");
    assert_eq!(
        (&body["conversationSid"], &body["recordingDuration"]),
        (&"CV1".into(), &"14".into())
    );
    assert!(body.as_object().unwrap().values().all(serde_json::Value::is_string), "{body}");
    let conversation = ConversationId::new("CV1");
    let found =
        summary_for_conversation(&world.app, &account(), &conversation).await.unwrap().unwrap();
    assert_eq!(found.id, target.recording);
    let other = AccountId::new("other");
    assert_eq!(summary_for_conversation(&world.app, &other, &conversation).await.unwrap(), None);
}

#[tokio::test]
async fn links_expire_and_reject_tampering() {
    let world = World::open().await;
    let recording = publish_recording(&world, "CV1").await;
    let (path, expires, signature) = link_parts(&signed_url(&world.app, &recording));
    let check = |path: &str, expires: &str, signature: &str| {
        check_link(&world.app, path, Some(expires), Some(signature))
    };
    assert_eq!(check(&path, &expires, &signature), Ok(recording.initial.id.clone()));
    let later = (expires.parse::<i64>().unwrap() + 1).to_string();
    let other_path = path.replace("_D_2_", "_D_1_");
    let reversed_signature: String = signature.chars().rev().collect();
    for (path, expires, signature) in [
        (other_path.as_str(), expires.as_str(), signature.as_str()),
        (&path, &later, &signature),
        (&path, &expires, &reversed_signature),
        (&path, &expires, ""),
        (&path, &expires, "%%"),
        (&path, "soon", &signature),
        (&path, "", &signature),
    ] {
        let error = check(path, expires, signature).unwrap_err();
        assert_eq!(error.code, LINK_INVALID, "{path} {expires} {signature}");
    }
    assert_eq!(check_link(&world.app, &path, None, None).unwrap_err().code, LINK_INVALID);
    world.clock.advance_ms(7 * DAY_MS - 1);
    assert!(check(&path, &expires, &signature).is_ok());
    world.clock.advance_ms(1);
    assert_eq!(check(&path, &expires, &signature).unwrap_err().code, LINK_EXPIRED);

    let short_link_config = TENANT
        .replace("        name: demo\n", "        name: demo\n        recording_link_s: 60\n");
    world.apply(&short_link_config).await.unwrap();
    let (path, expires, signature) = link_parts(&signed_url(&world.app, &recording));
    world.clock.advance_ms(60_000);
    assert_eq!(check(&path, &expires, &signature).unwrap_err().code, LINK_EXPIRED);
}

#[tokio::test]
async fn recording_is_served_from_disk_then_from_the_object_store() {
    let world = World::open().await;
    let bucket = Arc::new(FakeBucket::default());
    bucket.is_down.store(true, Ordering::Relaxed);
    world.app.set_object_store(bucket.clone());
    let recording = publish_recording(&world, "CV1").await;
    let path = world.app.settings().recordings.folder().join(&recording.initial.key);
    assert_eq!(
        download(&world, &recording, Some("bytes=10-19")).await,
        (10..20).collect::<Vec<u8>>()
    );
    assert_eq!(upload_pending(&world.app).await.unwrap(), 0, "the object store is down");
    assert!(path.exists());

    bucket.is_down.store(false, Ordering::Relaxed);
    upload_recording(&world.app, &recording).await.unwrap();
    assert!(!path.exists());
    assert_eq!(upload_pending(&world.app).await.unwrap(), 0, "no upload is pending");
    // A row read before the upload still leads to the file.
    assert_eq!(recording.location, RecordingLocation::Disk);
    assert_eq!(download(&world, &recording, None).await, (0..100).collect::<Vec<u8>>());
    let reader = world.app.store().reader();
    let moved = rows::get(reader, &account(), &recording.initial.id).await.unwrap().unwrap();
    assert_eq!(moved.location, RecordingLocation::ObjectStore);
    assert_eq!(download(&world, &moved, Some("bytes=-5")).await, (95..100).collect::<Vec<u8>>());
    let error = open(&world.app, &moved, Some("bytes=100-")).await.unwrap_err();
    assert_eq!(error.code, RANGE_NOT_SATISFIABLE);
}

/// Uses more than one page of recordings, one of which cannot be uploaded.
#[tokio::test]
async fn pending_files_are_uploaded_and_a_removed_file_is_reported_once() {
    let world = World::open().await;
    let mut pending = Vec::new();
    for number in 0..203 {
        pending.push(publish_recording(&world, &format!("CV{number}")).await);
    }
    let bucket = Arc::new(FakeBucket::default());
    world.app.set_object_store(bucket.clone());
    let path = |recording: &Recording| {
        world.app.settings().recordings.folder().join(&recording.initial.key)
    };
    let removed = &pending[7];
    std::fs::remove_file(path(removed)).unwrap();
    assert_eq!(upload_pending(&world.app).await.unwrap(), 202);
    assert_eq!(bucket.files.lock().len(), 202);
    let reader = world.app.store().reader();
    let reloaded = rows::get(reader, &account(), &removed.initial.id).await.unwrap().unwrap();
    assert_eq!(
        (reloaded.state, reloaded.failure.as_deref()),
        (RecordingState::Deleted, Some("the recording file was removed"))
    );
    assert_eq!(reloaded.deleted_at, Some(world.app.clock().now()));
    assert_eq!(open(&world.app, &reloaded, None).await.unwrap_err().code, RECORDING_DELETED);
    let node = world.app.settings().node.0.to_string();
    let on_disk = rows::cross_tenant::on_disk(reader, &node, None, 10);
    assert_eq!(on_disk.await.unwrap(), [], "the upload is not retried");
    // A stale row from before the upload does not mark the recording as missing.
    assert!(!upload_recording(&world.app, &pending[0]).await.unwrap());
    let moved = rows::get(reader, &account(), &pending[0].initial.id).await.unwrap().unwrap();
    assert_eq!(
        (moved.state, moved.location),
        (RecordingState::Ready, RecordingLocation::ObjectStore)
    );
}

/// An unmounted disk may be mounted again.
#[tokio::test]
async fn recordings_whose_folder_is_gone_are_not_given_up() {
    let world = World::open().await;
    let day = world.app.settings().recordings.folder().join("10000/20261124");
    let unmounted = day.with_extension("away");
    for number in 0..5 {
        publish_recording(&world, &format!("CV{number}")).await;
    }
    std::fs::rename(&day, &unmounted).unwrap();
    world.clock.advance_ms(DAY_MS);
    let todays = publish_recording(&world, "CV5").await;
    world.app.set_object_store(Arc::new(FakeBucket::default()));
    assert_eq!(upload_pending(&world.app).await.unwrap(), 1, "later recordings are still uploaded");
    assert_eq!(download(&world, &todays, None).await.len(), 100);
    std::fs::rename(&unmounted, &day).unwrap();
    assert_eq!(upload_pending(&world.app).await.unwrap(), 5);
}

#[tokio::test]
async fn recordings_are_recovered_after_a_crash() {
    let world = World::open().await;
    let (repaired, whole, lost) = (
        begin_recording(&world, "CV1").await,
        begin_recording(&world, "CV2").await,
        begin_recording(&world, "CV3").await,
    );
    std::fs::write(&repaired.file, [0; 44 + 64_000]).unwrap();
    std::fs::write(&whole.file, [0; 44 + 32_000]).unwrap();
    let found = RepairedFile { path: repaired.file.clone(), duration_ms: 2_000, bytes: 64_044 };
    assert_eq!(
        recover_after_crash(&world.app, &world.app.settings().node.0.to_string(), &[found])
            .await
            .unwrap(),
        3
    );
    let (repaired, whole, lost) =
        (row(&world, &repaired).await, row(&world, &whole).await, row(&world, &lost).await);
    assert_eq!((repaired.state, repaired.duration_ms), (RecordingState::Ready, 2_000));
    assert!(repaired.failure.unwrap().contains("stopped during the recording"));
    assert_eq!(
        (whole.state, whole.duration_ms, whole.failure),
        (RecordingState::Ready, 1_000, None)
    );
    assert_eq!((lost.state, lost.bytes), (RecordingState::Failed, 0));
    assert_eq!(
        recover_after_crash(&world.app, &world.app.settings().node.0.to_string(), &[])
            .await
            .unwrap(),
        0,
        "recovery is idempotent"
    );
}

/// Submits a click-to-call request, and returns the details needed to finish it.
async fn submit_click_to_call(world: &World) -> ConversationDetails {
    let body = br#"{"action":"click2call","caller":"13800100001","callee":"13800100002"}"#;
    let request = ClickToCallRequest::from_body(None, body).unwrap();
    let (principal, application) = (world.principal::<Dial>(), ApplicationId::new(APPID));
    let metadata = click_to_call::submit::ClickToCallMetadata::default();
    let submitted = click_to_call::submit(&world.app, &principal, &application, &request, metadata);
    let request = submitted.await.unwrap().request;
    let rows =
        yunling_store::attempts::for_request(world.app.store().reader(), &account(), &request)
            .await;
    let attempt = rows.unwrap().remove(0);
    let leg = LegRecord::undialled(
        &attempt.queued,
        Party::CALLER,
        world.app.clock().now(),
        Fault::Callee,
    );
    let ending = Ending { bye_type: ByeType::CallerNotAnswered, by: EndedBy::Caller };
    ConversationDetails::new(
        attempt,
        Summary::MultiLeg { ending, hangup_reason: "rejected" },
        vec![leg],
    )
}

/// The database was unavailable when the recording ended. The outcome is recovered from the file
/// once it is no longer being written, without a restart.
#[tokio::test]
async fn recording_whose_end_was_not_stored_is_recovered() {
    let mut world = World::open().await;
    let mut started = Vec::new();
    for _ in 0..4 {
        let details = submit_click_to_call(&world).await;
        started.push((
            begin_recording(&world, details.attempt.queued.conversation_id.as_str()).await,
            details,
        ));
    }
    let [(whole, _), (unfinished, _), (missing, _), (talking, _)] = started.as_slice() else {
        panic!("expected four started recordings")
    };
    std::fs::write(&whole.file, [0; 44 + 32_000]).unwrap();
    let part = format!("{}.part", unfinished.file.display());
    std::fs::write(part, [0; 44 + 32_000]).unwrap();
    std::fs::write(&talking.file, [0; 44 + 32_000]).unwrap();
    for (_, details) in &started[..3] {
        assert!(conversations::finish(&world.app, details, &[]).await.unwrap());
    }
    world.clock.advance_ms(59_000);
    let settings = world.app.settings().clone();
    let restarted = world.reopen_with_settings(settings).await;
    let original_app = std::mem::replace(&mut world.app, restarted);
    assert_eq!(
        recover_unpublished(&world.app).await.unwrap(),
        0,
        "recovery waits for the grace period"
    );
    world.clock.advance_ms(2_000);
    assert_eq!(
        recover_unpublished(&original_app).await.unwrap(),
        0,
        "a process does not recover recordings it may still be writing"
    );
    assert_eq!(recover_unpublished(&world.app).await.unwrap(), 2);
    assert_eq!(recover_unpublished(&world.app).await.unwrap(), 0, "recovery is idempotent");
    let whole = row(&world, whole).await;
    assert_eq!((whole.state, whole.duration_ms), (RecordingState::Ready, 1_000));
    let missing = row(&world, missing).await;
    assert_eq!(missing.state, RecordingState::Failed);
    assert!(missing.failure.unwrap().contains("is missing"));
    for target in [unfinished, talking] {
        assert_eq!(row(&world, target).await.state, RecordingState::Writing);
    }
}

/// No copy may stay in the object store, where nothing would delete it.
#[tokio::test]
async fn recording_that_expires_during_upload_leaves_no_copy() {
    let world = World::open().await;
    let bucket = Arc::new(FakeBucket::default());
    world.app.set_object_store(bucket.clone());
    bucket.is_down.store(true, Ordering::Relaxed);
    let recording = publish_recording(&world, "CV1").await;
    let path = world.app.settings().recordings.folder().join(&recording.initial.key);
    world.clock.advance_ms(181 * DAY_MS);
    let contents = std::fs::read(&path).unwrap();
    assert_eq!(expire(&world.app, RecordingLocation::Disk).await.unwrap(), 1);
    // Simulates an upload that opened the file before it was deleted.
    std::fs::write(&path, contents).unwrap();
    bucket.is_down.store(false, Ordering::Relaxed);
    upload_recording(&world.app, &recording).await.unwrap();
    assert!(bucket.files.lock().is_empty() && !path.exists());
    let target = RecordingTarget { recording: recording.initial.id.clone(), file: path };
    let row = row(&world, &target).await;
    assert_eq!((row.state, row.location), (RecordingState::Deleted, RecordingLocation::Disk));
}

#[tokio::test]
async fn files_expire_by_application_retention_and_rows_stay() {
    let world = World::open().await;
    let bucket = Arc::new(FakeBucket::default());
    let recording = publish_recording(&world, "CV1").await;
    let path = world.app.settings().recordings.folder().join(&recording.initial.key);
    world.clock.advance_ms(29 * DAY_MS);
    assert_eq!(
        expire(&world.app, RecordingLocation::Disk).await.unwrap(),
        0,
        "the default retention is 180 days"
    );
    let month_retention_config = TENANT
        .replace("        name: demo\n", "        name: demo\n        recording_keep_days: 30\n");
    world.apply(&month_retention_config).await.unwrap();
    assert_eq!(expire(&world.app, RecordingLocation::Disk).await.unwrap(), 0);
    let fresh = publish_recording(&world, "CV2").await;
    world.clock.advance_ms(DAY_MS + 1);
    assert_eq!(expire(&world.app, RecordingLocation::Disk).await.unwrap(), 1);
    assert!(!path.exists());
    let reader = world.app.store().reader();
    let gone = rows::get(reader, &account(), &recording.initial.id).await.unwrap().unwrap();
    assert_eq!(open(&world.app, &gone, None).await.unwrap_err().code, RECORDING_DELETED);

    world.app.set_object_store(bucket.clone());
    assert_eq!(upload_pending(&world.app).await.unwrap(), 1);
    world.clock.advance_ms(30 * DAY_MS);
    assert_eq!(
        expire(&world.app, RecordingLocation::Disk).await.unwrap(),
        0,
        "disk expiry skips uploaded recordings"
    );
    bucket.is_down.store(true, Ordering::Relaxed);
    assert_eq!(
        expire(&world.app, RecordingLocation::ObjectStore).await.unwrap(),
        0,
        "nothing is reported as deleted while the object store is down"
    );
    bucket.is_down.store(false, Ordering::Relaxed);
    assert_eq!(expire(&world.app, RecordingLocation::ObjectStore).await.unwrap(), 1);
    assert!(bucket.files.lock().is_empty());
    let page = PageRequest { limit: 10, after: None };
    let filter = rows::RecordingFilter::default();
    let all = rows::list(reader, &account(), &filter, &page).await.unwrap().rows;
    assert_eq!(all.len(), 2, "rows are retained after expiry: {}", fresh.initial.id);
    assert!(all.iter().all(|row| row.state == RecordingState::Deleted));
}

#[tokio::test]
async fn recording_does_not_start_when_the_disk_is_nearly_full() {
    let mut world = World::open().await;
    let mut settings = world.app.settings().clone();
    settings.recordings.min_free_mib = u32::MAX;
    world.app = world.reopen_with_settings(settings).await;
    let (application, conversation) = (ApplicationId::new(APPID), ConversationId::new("CV1"));
    let error = begin(&world.app, &account(), &application, &conversation, None).await.unwrap_err();
    assert!(matches!(error, BeginRecordingError::DiskFull { .. }), "{error}");
    assert!(error.to_string().contains("recordings.min_free_mib"), "{error}");
    let found = summary_for_conversation(&world.app, &account(), &conversation).await.unwrap();
    assert_eq!(found, None, "a rejected recording has no row");
}
