use chrono_tz::Asia::Shanghai;

use super::*;
use crate::conversation::{ByeType, EndedBy, Ending};
use crate::records::cdr::{CdrEnding, CdrLegInput};

/// Returns the time `second` seconds after the sample's first timestamp, 2019-08-14 12:26:54 in
/// Shanghai.
fn at(second: i64) -> Micros {
    Micros((1_565_756_814 + second) * 1_000_000)
}

fn sample() -> CdrInput<'static> {
    let caller = CdrLegInput {
        seq: 0,
        call: "CA10002201908141226569209000000183",
        from: "01062236000",
        to: "13800138001",
        started_at: at(0),
        ring_at: Some(at(1)),
        answered_at: Some(at(2)),
        ended_at: at(22),
        cause: "completed",
        hangup_reason: "other_party_left",
        sip_code: None,
        agent: None,
        queue: None,
        no_media: false,
        announcement: None,
        mos: None,
        charge: None,
        disposition: None,
        note: None,
    };
    let callee = CdrLegInput {
        seq: 1,
        call: "CA10002201908141227025945100000184",
        to: "13800138000",
        started_at: at(6),
        ring_at: Some(at(6)),
        answered_at: Some(at(8)),
        hangup_reason: "remote_bye",
        ..caller.clone()
    };
    let ending = Ending { bye_type: ByeType::CalleeHungUp, by: EndedBy::Callee };
    CdrInput {
        account: "400a8e279a5b7f0f33c1d8b58bcfe3dd",
        application: "aebd5b2621c64582a69474382d253530",
        conversation: "CV50001201908141226560665400000001",
        request: "RQ1",
        kind: "click",
        recording_url: Some(
            "http://test.com/record/100001/20190814/RE1000200000184_D_2_20190814122702.wav",
        ),
        recording_duration_s: Some(14),
        user_data: Some("13800138001_2_13800138000"),
        ending: Some(CdrEnding::new(ending, "remote_bye")),
        result: 0,
        reason: None,
        input_key: None,
        legs: vec![caller, callee],
        zone: Shanghai,
    }
}

/// The published sample, without its extra bracket (docs/spec/RESOLUTIONS.md, CDR).
const SAMPLE: &str = r#"{
  "accountSid": "400a8e279a5b7f0f33c1d8b58bcfe3dd",
  "appSid": "aebd5b2621c64582a69474382d253530",
  "conversationSid": "CV50001201908141226560665400000001",
  "recordingUrl": "http://test.com/record/100001/20190814/RE1000200000184_D_2_20190814122702.wav",
  "recordingDuration": "14",
  "userData": "13800138001_2_13800138000",
  "byeType": "4",
  "cdrs": [{
    "callSeq": "1",
    "callSid": "CA10002201908141227025945100000184",
    "from": "01062236000",
    "to": "13800138000",
    "startTime": "20190814122700",
    "ringTime": "20190814122700",
    "answerTime": "20190814122702",
    "stopTime": "20190814122716",
    "duration": "14",
    "cause": "completed"
  }, {
    "callSeq": "0",
    "callSid": "CA10002201908141226569209000000183",
    "from": "01062236000",
    "to": "13800138001",
    "startTime": "20190814122654",
    "ringTime": "20190814122655",
    "answerTime": "20190814122656",
    "stopTime": "20190814122716",
    "duration": "20",
    "cause": "completed"
  }]
}"#;

/// Asserts that `actual` has every field of `sample`, with the same value.
fn assert_contains(actual: &serde_json::Value, sample: &serde_json::Value, path: &str) {
    match sample {
        serde_json::Value::Object(fields) => {
            for (name, value) in fields {
                assert_contains(&actual[name], value, &format!("{path}.{name}"));
            }
        }
        serde_json::Value::Array(items) => {
            assert_eq!(actual.as_array().map(Vec::len), Some(items.len()), "{path}");
            for (index, item) in items.iter().enumerate() {
                assert_contains(&actual[index], item, &format!("{path}[{index}]"));
            }
        }
        other => assert_eq!(actual, other, "{path}"),
    }
}

#[test]
fn cdr_is_the_published_sample_plus_additions() {
    let body = CdrCallback::new(&sample()).to_json();
    let actual = serde_json::from_str(&body).expect("the callback is valid JSON");
    assert_contains(
        &actual,
        &serde_json::from_str(SAMPLE).expect("the sample is valid JSON"),
        "cdr",
    );
    insta::assert_snapshot!("cdr", body);
}

#[test]
fn unanswered_call_has_empty_timestamps() {
    let mut input = sample();
    input.legs.truncate(1);
    let caller = CdrLegInput {
        ring_at: None,
        answered_at: None,
        cause: "failed",
        hangup_reason: "rejected",
        sip_code: Some(486),
        ..input.legs[0].clone()
    };
    let ending = Ending { bye_type: ByeType::CallerNotAnswered, by: EndedBy::Caller };
    let input = CdrInput {
        recording_url: None,
        recording_duration_s: None,
        user_data: None,
        ending: Some(CdrEnding::new(ending, "rejected")),
        result: 1,
        legs: vec![caller],
        ..input
    };
    insta::assert_snapshot!("cdr_unanswered", CdrCallback::new(&input).to_json());
}

#[test]
fn status_has_the_published_fields_in_order() {
    let input = StatusCallbackInput {
        announcement: None,
        conversation: "CV50001201908141226560665400000001",
        call: "CA10002201908141226569209000000183",
        is_inbound: false,
        api_version: "20210801",
        account: "400a8e279a5b7f0f33c1d8b58bcfe3dd",
        application: "aebd5b2621c64582a69474382d253530",
        from: "01062236000",
        to: "13800138001",
        status: CallStatus::Ringing,
        at: at(1),
        cause: None,
        hangup_reason: None,
        sip_code: None,
        user_data: Some("13800138001_2_13800138000"),
        seq: 1,
        zone: Shanghai,
    };
    insta::assert_snapshot!("status", StatusCallback::new(&input).to_json());
    let completed = StatusCallbackInput {
        status: CallStatus::Completed,
        cause: Some(CallCause::TimeOut),
        hangup_reason: Some("ring_timeout"),
        sip_code: Some(487),
        seq: 2,
        ..input
    };
    insta::assert_snapshot!("status_completed", StatusCallback::new(&completed).to_json());
}
