//! Valid and invalid values for every field of click2call and addCall.

use serde_json::json;
use yunling_app::requests::click_to_call_spec::ClickToCallSpec;
use yunling_domain::AccountId;
use yunling_domain::conversation::{RecordMode, Ringback};
use yunling_store::requests;

use super::{envelope, open, path, post, sample_with, start_click_to_call, stored_click_to_call};
use crate::api::tests::support::world::ACCOUNT;

#[tokio::test]
async fn every_bad_field_is_refused_by_its_name() {
    let (world, conversations) = open().await;
    let cases = [
        (json!({ "caller": null }), "12001", "missing caller"),
        (json!({ "callee": "" }), "12001", "missing callee"),
        (json!({ "caller": {} }), "12002", "invalid caller"),
        (json!({ "caller": "1" }), "12005", "invalid caller"),
        (json!({ "callee": "010-8000100 转 1" }), "12005", "invalid callee"),
        (json!({ "callerCli": "abc" }), "12005", "invalid callerCli"),
        (json!({ "calleeCli": [] }), "12002", "invalid calleeCli"),
        (json!({ "ringbackMode": 2 }), "12002", "invalid ringbackMode"),
        (json!({ "ringback_mode": "x" }), "12002", "invalid ringbackMode"),
        (json!({ "record": 3 }), "12002", "invalid record"),
        (json!({ "record": "yes" }), "12002", "invalid record"),
        (json!({ "maxDuration": -1 }), "12002", "invalid maxDuration"),
        (json!({ "maxDuration": 86_401 }), "12002", "invalid maxDuration"),
        (json!({ "maxDuration": 1.5 }), "12002", "invalid maxDuration"),
        (json!({ "userData": "x".repeat(257) }), "12002", "invalid userData"),
        (json!({ "statusUrl": "ftp://x" }), "12002", "invalid statusUrl"),
        (json!({ "cdrUrl": "not a url" }), "12002", "invalid cdrUrl"),
        (json!({ "maskedCallee": "perhaps" }), "12002", "invalid maskedCallee"),
        (json!({ "greetVoice": "no.wav" }), "13001", "invalid greetVoice"),
        (json!({ "ringbackVoice": "no.wav" }), "13001", "invalid ringbackVoice"),
        (json!({ "failVoice": "no.wav" }), "13001", "invalid failVoice"),
        (json!({ "calleeVoice": "no.wav" }), "13001", "invalid calleeVoice"),
        (json!({ "callerVoice": "no.wav" }), "13001", "invalid callerVoice"),
        (json!({ "lastMinVoice": "no.wav" }), "13001", "invalid lastMinVoice"),
        (json!({ "callerCli": "01080009999" }), "20001", "caller id not owned"),
        (json!({ "calleeCli": "01080009999" }), "20001", "caller id not owned"),
        (json!({ "callee": "110" }), "20005", "emergency number"),
        (json!({ "caller": "95588" }), "20004", "destination not allowed"),
        (json!({ "callee": "+85221234567" }), "20004", "destination not allowed"),
        (json!({ "action": null }), "12001", "missing action"),
        (json!({ "action": "hangUp" }), "12002", "invalid action"),
        (json!({ "userData": "a\u{0}b" }), "12002", "bad parameter"),
    ];
    for (changes, code, message) in cases {
        let response = post(&world, &path(), &sample_with(&changes)).await;
        assert_eq!(envelope(&response)[..2], [code, message], "{changes}: {}", response.text);
        assert!(!envelope(&response)[2].is_empty(), "{changes}: the error has a detail");
    }
    let response = post(&world, &path(), &sample_with(&json!({ "callee": "110" }))).await;
    assert!(
        envelope(&response)[2].contains("callee"),
        "the error names the field: {}",
        response.text
    );
    assert!(conversations.reserved.lock().is_empty());
    assert_eq!(world.queued_calls().await, 0);
}

// The accepted forms are specified in `docs/spec/RESOLUTIONS.md`.
#[tokio::test]
async fn fields_are_parsed_leniently() {
    let (world, _) = open().await;
    let cases = [
        (json!({}), Ringback::PassThrough, RecordMode::Off, None),
        (
            json!({ "ringbackMode": "1", "record": "1" }),
            Ringback::Custom,
            RecordMode::FromRinging,
            None,
        ),
        (
            json!({ "ringbackMode": 0, "ringback_mode": 1 }),
            Ringback::PassThrough,
            RecordMode::Off,
            None,
        ),
        (
            json!({ "record": true, "maxDuration": 61 }),
            Ringback::PassThrough,
            RecordMode::FromAnswer,
            Some(61),
        ),
        (
            json!({ "record": "false", "maxDuration": 0 }),
            Ringback::PassThrough,
            RecordMode::Off,
            None,
        ),
        (
            json!({ "caller": 13_800_100_001_u64, "callee": "+86 138 0010 0002" }),
            Ringback::PassThrough,
            RecordMode::Off,
            None,
        ),
        (
            json!({ "record": null, "maxDuration": "", "userData": null, "greetVoice": "" }),
            Ringback::PassThrough,
            RecordMode::Off,
            None,
        ),
        (
            json!({ "userData": "x".repeat(256), "unknown": { "is": "ignored" } }),
            Ringback::PassThrough,
            RecordMode::Off,
            None,
        ),
        (json!({ "action": " CLICK2call " }), Ringback::PassThrough, RecordMode::Off, None),
    ];
    for (changes, ringback, record, max_duration_s) in cases {
        let sid = start_click_to_call(&world, &changes).await;
        let (account, id) =
            (AccountId::new(ACCOUNT), stored_click_to_call(&world, &sid).await.request);
        let request =
            requests::get(world.app.store().reader(), &account, &id).await.unwrap().unwrap();
        let spec: ClickToCallSpec = serde_json::from_value(request.accepted.spec).unwrap();
        assert_eq!(
            (spec.ringback, spec.record, spec.max_duration_s),
            (ringback, record, max_duration_s),
            "{changes}"
        );
        assert_eq!(spec.caller.number, "+8613800100001", "{changes}");
        assert_eq!(spec.callee.number, "+8613800100002", "{changes}");
    }
}

#[tokio::test]
async fn every_bad_field_of_add_call_is_refused_by_its_name() {
    let (world, conversations) = open().await;
    let sid = start_click_to_call(&world, &json!({})).await;
    let cases = [
        (json!({ "callee": null }), "12001", "missing callee"),
        (json!({ "callee": "119" }), "20005", "emergency number"),
        (json!({ "calleeCli": "x" }), "12005", "invalid calleeCli"),
        (json!({ "ringbackMode": 7 }), "12002", "invalid ringbackMode"),
        (json!({ "record": "maybe" }), "12002", "invalid record"),
        (json!({ "timeout": 601 }), "12002", "invalid timeout"),
        (json!({ "timeout": "soon" }), "12002", "invalid timeout"),
        (json!({ "greetVoice": "no.wav" }), "13001", "invalid greetVoice"),
    ];
    for (changes, code, message) in cases {
        let mut body = json!({ "action": "addCall", "callee": "13800100003" });
        body.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        let response = post(&world, &format!("{}/{sid}", path()), &body).await;
        assert_eq!(envelope(&response)[..2], [code, message], "{changes}: {}", response.text);
    }
    assert!(conversations.added.lock().is_empty());
}
