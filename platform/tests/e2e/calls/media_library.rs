//! A recording is uploaded over HTTP in the customer's format, named in a notice, and heard by the
//! callee.

#![expect(clippy::unwrap_used, reason = "tests")]

use reqwest::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_assets::{ImportOptions, import};

use crate::support::audio::sound;
use crate::support::audio::sound::{Law, RecordingCursor};
use crate::support::phones::carrier::Carrier;
use crate::support::tenant::{ACCOUNT, APPID, TOKEN};
use crate::support::world::World;

const MP3: &[u8] = include_bytes!("../../../assets/tests/fixtures/speech.mp3");
const OGG: &[u8] = include_bytes!("../../../assets/tests/fixtures/speech.ogg");
/// The source of both fixtures.
const STUDIO: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/assets/packs/zh/phrases/confirm.wav");
/// Minimum similarity of two recordings of the same speech. Different speech scores far lower.
const MIN_SIMILARITY: f32 = 0.9;

async fn media_request(
    world: &World,
    method: Method,
    path: &str,
    file: &'static [u8],
) -> (StatusCode, Value) {
    let url = format!("{}/api/v1/applications/{APPID}/media/{path}", world.node.url());
    let client = reqwest::Client::builder().no_proxy().build().unwrap();
    let request = client.request(method, url).basic_auth(ACCOUNT, Some(TOKEN)).body(file);
    let response = request.send().await.unwrap();
    let status = response.status();
    let text = response.text().await.unwrap();
    (status, serde_json::from_str(&text).unwrap_or_default())
}

/// Places a notice with this recording and returns the audio that the callee receives.
async fn received_audio(world: &World, to: &str, recording: &str) -> Vec<i16> {
    let contents = json!([{ "type": "voice", "content": recording }]);
    let notice = world.api.notice(to, &json!({ "contents": contents, "times": 1 })).await;
    // The recording counts as in use until the call's result is stored.
    world.customer.wait_for_result(&notice.request_id).await;
    Carrier::recording(&world.carrier().wait_for(to, "ended").await)
}

fn expected_samples(file: &[u8]) -> Vec<i16> {
    Law::Pcma.decode(&import(file, ImportOptions::default()).unwrap().alaw)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn callees_hear_the_uploaded_audio() {
    let world = World::start_default().await;
    let studio = sound::studio_recording(STUDIO.as_ref());
    let (status, created) = media_request(&world, Method::PUT, "own.mp3", MP3).await;
    assert_eq!((status, &created["format"]), (StatusCode::CREATED, &json!("MP3")), "{created}");

    for (to, file, label) in [("13800000100", MP3, "MP3"), ("13800000200", OGG, "replaced by Ogg")]
    {
        if file == OGG {
            let (status, replaced) = media_request(&world, Method::PUT, "own.mp3", OGG).await;
            assert_eq!((status, &replaced["version"]), (StatusCode::OK, &json!(2)), "{replaced}");
        }
        let heard = received_audio(&world, to, "own.mp3").await;
        let mut cursor = RecordingCursor::new(&heard, Law::Pcma);
        cursor.expect(label, &expected_samples(file));
        cursor.expect_end();
        let found = sound::find(&studio, &sound::to_floats(&heard), 0..heard.len());
        assert!(
            found.correlation > MIN_SIMILARITY,
            "{label}: the speech similarity is only {:.3}",
            found.correlation
        );
    }

    // The recording is not in use, so it can be deleted.
    assert_eq!(
        media_request(&world, Method::DELETE, "own.mp3", b"").await.0,
        StatusCode::NO_CONTENT
    );
}
