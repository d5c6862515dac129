//! The voicemail inbox and its callback.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::recordings::{self, RecordingTarget};
use yunling_domain::{AccountId, ApplicationId, ConversationId};
use yunling_store::centre::voicemails::{self, VoicemailOrigin};
use yunling_store::conversations::recordings::RecordingLocation;

use crate::api::tests::support::world::{ACCOUNT, APPID, TOKEN, World, basic};

const CALLER: &str = "13800100001";
const INBOX: &str = "/api/v1/voicemails";

/// Creates a voicemail from a masked caller and publishes it through crash repair.
pub(crate) async fn leave_voicemail(world: &World) -> RecordingTarget {
    let (account, application) = (AccountId::new(ACCOUNT), ApplicationId::new(APPID));
    let conversation = ConversationId::new("CV2");
    let new = VoicemailOrigin {
        conversation: conversation.clone(),
        caller: CALLER.into(),
        called: "01080002000".into(),
        flow: "main".into(),
        step: "message".into(),
        is_masked: true,
    };
    let target = recordings::begin(&world.app, &account, &application, &conversation, Some(new))
        .await
        .unwrap();
    std::fs::write(&target.file, vec![0; 32_044]).unwrap();
    assert!(
        !world.get(INBOX).await.text.contains(target.recording.as_str()),
        "an unfinished voicemail is not listed"
    );
    recordings::recover_after_crash(&world.app, &world.app.settings().node.0.to_string(), &[])
        .await
        .unwrap();
    target
}

#[tokio::test]
async fn messages_are_paged_marked_deleted_and_expired() {
    let (world, authorization) = (World::open().await, basic(ACCOUNT, TOKEN));
    let (older, newer) = (leave_voicemail(&world).await, leave_voicemail(&world).await);
    let first = world.get(&format!("{INBOX}?limit=1")).await.body;
    assert_eq!(first["unheard"], 2);
    assert_eq!(first["voicemails"][0]["recordingId"], newer.recording.as_str());
    let link = first["voicemails"][0]["url"].as_str().unwrap().replace("http://127.0.0.1:8080", "");
    assert_eq!(world.get_bytes(&link, &[]).await.1.len(), 32_044);
    let second =
        world.get(&format!("{INBOX}?cursor={}", first["nextCursor"].as_str().unwrap())).await;
    assert_eq!(second.body["voicemails"][0]["recordingId"], older.recording.as_str());

    let path = format!("{INBOX}/{}", newer.recording);
    for (heard, unheard) in [(true, 1), (false, 2)] {
        let response =
            world.request(Method::PUT, &path, &authorization, json!({ "heard": heard })).await;
        assert_eq!(response.body["heardAt"].is_string(), heard, "{}", response.text);
        let page = world.get(&format!("{INBOX}?unheard=true")).await.body;
        assert_eq!(page["voicemails"].as_array().unwrap().len(), unheard);
        assert_eq!(page["unheard"], unheard);
    }

    for status in [StatusCode::NO_CONTENT, StatusCode::NOT_FOUND] {
        assert_eq!(
            world.request(Method::DELETE, &path, &authorization, Value::Null).await.status,
            status
        );
    }
    assert!(!newer.file.exists());
    assert!(world.get("/api/v1/audit").await.text.contains("voicemail.delete"));

    world.clock.shift_ms(400 * 86_400_000);
    assert_eq!(recordings::expire(&world.app, RecordingLocation::Disk).await.unwrap(), 1);
    let row =
        voicemails::get(world.app.store().reader(), &AccountId::new(ACCOUNT), &older.recording)
            .await;
    assert_eq!(row.unwrap(), None);
}

#[tokio::test]
async fn a_masked_caller_is_hidden_in_the_callback_and_without_the_scope() {
    let world = World::open().await;
    let application = json!({ "sid": APPID, "recording_url": "http://127.0.0.1:9000/recordings" });
    let response = world
        .request(
            Method::PUT,
            &format!("/api/v1/applications/{APPID}"),
            &basic(ACCOUNT, TOKEN),
            application,
        )
        .await;
    assert_eq!(response.status, StatusCode::OK, "{}", response.text);
    let id = leave_voicemail(&world).await.recording;
    let masked_caller = yunling_domain::numbers::masked(CALLER);

    let callback = world.get(&format!("/api/v1/callback-deliveries/msg_{id}_voicemail")).await.text;
    assert!(
        callback.contains("voicemail.received") && callback.contains(&masked_caller),
        "{callback}"
    );
    let (_, key) = world.create_key(&["recordings:read"]).await;
    let limited_response =
        world.request(Method::GET, INBOX, &basic(ACCOUNT, &key), Value::Null).await;
    assert_eq!(limited_response.body["voicemails"][0]["caller"], masked_caller);
    assert_eq!(world.get(INBOX).await.body["voicemails"][0]["caller"], CALLER);
}
