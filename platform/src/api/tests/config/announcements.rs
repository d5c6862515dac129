//! The operator's announcement samples.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_assets::{encode_alaw, preview_wav};
use yunling_carrier_sim::announcements::RECORDINGS;

use crate::api::tests::support::world::{HttpResponse, World};

async fn send(world: &World, method: Method, path: &str, body: impl Into<Vec<u8>>) -> HttpResponse {
    let bearer = format!("Bearer {}", world.operator_token());
    let path = format!("/api/v1/announcement-samples{path}");
    world.send(method, &path, &[("authorization", bearer.as_bytes())], body.into()).await
}

async fn samples(world: &World) -> Value {
    send(world, Method::GET, "", "").await.body["samples"].take()
}

fn entry(label: &str, audio: &[i16]) -> Value {
    json!({ "label": label, "alaw": STANDARD.encode(encode_alaw(audio)) })
}

fn file(samples: &[Value]) -> String {
    json!({ "format": "yunling-announcement-samples", "version": 1, "samples": samples })
        .to_string()
}

#[tokio::test]
async fn a_recording_is_added_moved_to_another_installation_and_deleted() {
    let (world, other) = (World::open().await, World::open().await);
    let add = async |label: &str, audio: &[i16]| {
        send(&world, Method::POST, &format!("?label={label}"), preview_wav(&encode_alaw(audio)))
            .await
    };
    let audio = RECORDINGS[0].pcm();
    let added = add("busy", &audio).await.body;
    assert_eq!(add("busy", &audio).await.body, added);
    assert_eq!(add("voicemail", &audio).await.status, StatusCode::CONFLICT);
    assert_eq!(add("busy", &audio[..8_000]).await.body["code"], "media_unusable");
    let path = format!("/{}", added["id"].as_str().unwrap());

    let exported = send(&world, Method::GET, "/export", "").await.text;
    let utf16 = format!("\u{feff}{exported}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    for (file, outcome) in [(exported.clone().into_bytes(), "added"), (utf16, "unchanged")] {
        assert_eq!(send(&other, Method::POST, "/import", file).await.body[outcome], 1);
    }
    let play = async |world| send(world, Method::GET, &format!("{path}/audio.wav"), "").await;
    let (here, there) = (play(&world).await, play(&other).await);
    assert!(there.status.is_success() && here.text == there.text);

    for _ in 0..2 {
        send(&world, Method::PATCH, &path, r#"{"label":"switched_off"}"#).await;
    }
    assert_eq!(
        send(&world, Method::POST, "/import", exported).await.body["skipped"][0],
        added["id"]
    );
    assert_eq!(samples(&world).await[0]["label"], "switched_off");
    for status in [StatusCode::NO_CONTENT, StatusCode::NOT_FOUND] {
        assert_eq!(send(&world, Method::DELETE, &path, "").await.status, status);
    }
    assert!(world.app.announcements().samples().is_empty());

    let bearer = format!("Bearer {}", world.operator_token());
    let audit = world.request(Method::GET, "/api/v1/system/audit", &bearer, Value::Null).await.body;
    let entries = audit["entries"].as_array().unwrap().iter();
    let actions =
        entries.filter_map(|entry| entry["action"].as_str()?.strip_prefix("announcement_sample."));
    assert_eq!(actions.collect::<Vec<_>>(), ["delete", "label", "play", "export", "add"]);
}

#[tokio::test]
async fn the_same_audio_with_two_labels_is_pointed_out() {
    let (world, audio) = (World::open().await, RECORDINGS[0].pcm());
    let quieter: Vec<i16> = audio.iter().map(|sample| sample / 2).collect();
    let entries = [
        entry("busy", &quieter),
        entry("switched_off", &audio),
        entry("voicemail", &RECORDINGS[1].pcm()),
    ];
    let report = send(&world, Method::POST, "/import", file(&entries)).await.body;
    assert_eq!(report["conflicts"].as_array().unwrap().len(), 2, "{report}");
    let listed = samples(&world).await;
    assert_eq!(listed[1]["conflictsWith"], json!([listed[0]["id"]]));
    let path = format!("/{}", listed[0]["id"].as_str().unwrap());
    let relabelled = send(&world, Method::PATCH, &path, r#"{"label":"switched_off"}"#).await;
    assert_eq!(relabelled.body["conflictsWith"], json!([]));
}

#[tokio::test]
async fn an_invalid_file_names_the_fault_and_imports_nothing() {
    let (world, audio) = (World::open().await, RECORDINGS[0].pcm());
    let after_valid = |invalid| file(&[entry("busy", &audio), invalid]);
    for (file, field, cause) in [
        (String::new(), "body", "exported"),
        ("号码,类别".to_owned(), "body", "exported"),
        (file(&[]).replace(":1", ":2"), "version", "newer release"),
        (file(&vec![json!({}); 201]), "samples", "at most 200"),
        (after_valid(entry("off", &audio)), "samples[1].label", "switched_off"),
        (after_valid(entry("voicemail", &audio)), "samples[1]", "samples[0]"),
        (after_valid(entry("busy", &vec![0; 24_000])), "samples[1].alaw", "silence"),
        (after_valid(entry("busy", &audio.repeat(8))), "samples[1].alaw", "12 seconds"),
        (after_valid(json!({ "label": "busy", "alaw": "?" })), "samples[1].alaw", "Base64"),
    ] {
        let refused = send(&world, Method::POST, "/import", file).await;
        assert!(refused.body["field"] == field && refused.text.contains(cause), "{}", refused.text);
    }
    assert_eq!(samples(&world).await, json!([]));
    for version in [":1.0", r#":"1""#] {
        let rewritten = file(&[entry(" busy ", &audio)]).replace(":1", version);
        assert_eq!(send(&world, Method::POST, "/import", rewritten).await.status, StatusCode::OK);
    }
}
