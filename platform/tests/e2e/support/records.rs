//! Invariants of every click-to-call status callback and CDR (docs/spec/RESOLUTIONS.md, rows
//! "status callback" and "CDR").

use serde_json::Value;

use super::clients::api::SOFT_VERSION;
use super::clients::conversations::Conversation;
use super::phones::handsets::Handset;
use super::tenant::{ACCOUNT, APPID, CALLER_ID};

/// The fields of the public API's status callback.
const STATUS_FIELDS: [&str; 12] = [
    "conversationSid",
    "callSid",
    "apiVersion",
    "accountSid",
    "appSid",
    "from",
    "to",
    "direction",
    "callStatus",
    "timestamp",
    "callCause",
    "userData",
];
/// The fields of the public API's CDR, except its list of legs.
const CDR_FIELDS: [&str; 7] = [
    "conversationSid",
    "accountSid",
    "appSid",
    "recordingUrl",
    "recordingDuration",
    "userData",
    "byeType",
];
/// The fields of a leg in the CDR.
const LEG_FIELDS: [&str; 10] = [
    "callSeq",
    "callSid",
    "from",
    "to",
    "startTime",
    "ringTime",
    "answerTime",
    "stopTime",
    "duration",
    "cause",
];

/// Returns a field that must be a string.
pub(crate) fn text<'a>(value: &'a Value, field: &str) -> &'a str {
    value[field].as_str().unwrap_or_else(|| panic!("{field} is not a string in {value:#}"))
}

/// Checks all callbacks of an ended conversation. `dialled` lists the parties in call order, and
/// `user_data` is the request's value.
pub(crate) fn check(
    name: &str,
    conversation: &Conversation<'_>,
    record: &Value,
    dialled: &[&Handset<'_>],
    user_data: &str,
) {
    check_statuses(name, conversation, user_data);
    for field in CDR_FIELDS {
        text(record, field);
    }
    assert_eq!(text(record, "conversationSid"), conversation.sid, "{name}");
    assert_eq!(
        (text(record, "accountSid"), text(record, "appSid"), text(record, "userData")),
        (ACCOUNT, APPID, user_data),
        "{name}"
    );
    let legs = record["cdrs"].as_array().unwrap_or_else(|| panic!("{name}: no cdrs"));
    assert_eq!(legs.len(), dialled.len(), "{name}: one leg per dialled party: {record:#}");
    for (seq, handset) in dialled.iter().enumerate() {
        // Newest first.
        let leg = &legs[legs.len() - 1 - seq];
        assert_eq!(text(leg, "callSeq"), seq.to_string(), "{name}: {record:#}");
        check_leg(name, conversation, leg, handset);
    }
}

fn check_statuses(name: &str, conversation: &Conversation<'_>, user_data: &str) {
    let statuses = conversation.statuses();
    let mut last_seq = None;
    for status in &statuses {
        for field in STATUS_FIELDS {
            text(status, field);
        }
        let seq: u32 = text(status, "seq").parse().unwrap();
        assert!(
            last_seq.is_none_or(|last_seq| seq > last_seq),
            "{name}: seq does not increase: {statuses:#?}"
        );
        last_seq = Some(seq);
        for (field, expected) in [
            ("conversationSid", conversation.sid.as_str()),
            ("accountSid", ACCOUNT),
            ("appSid", APPID),
            ("apiVersion", SOFT_VERSION),
            ("from", CALLER_ID),
            ("direction", "outbound"),
            ("userData", user_data),
        ] {
            assert_eq!(text(status, field), expected, "{name}: {field} of {status:#}");
        }
        assert_timestamp(name, text(status, "timestamp"));
        let is_completed = text(status, "callStatus") == "completed";
        assert_eq!(!text(status, "callCause").is_empty(), is_completed, "{name}: {status:#}");
    }
}

fn check_leg(name: &str, conversation: &Conversation<'_>, leg: &Value, handset: &Handset<'_>) {
    for field in LEG_FIELDS {
        text(leg, field);
    }
    assert_eq!((text(leg, "from"), text(leg, "to")), (CALLER_ID, &*handset.number), "{name}");
    assert_sid(name, "CA", text(leg, "callSid"));
    let mut statuses = conversation.statuses();
    statuses.retain(|status| status["callSid"] == leg["callSid"]);
    let timestamp = |status: &str| {
        let found = statuses.iter().find(|entry| entry["callStatus"] == status);
        found.map_or("", |status| text(status, "timestamp"))
    };
    for (field, status) in [
        ("startTime", "initiated"),
        ("ringTime", "ringing"),
        ("answerTime", "answered"),
        ("stopTime", "completed"),
    ] {
        assert_eq!(
            text(leg, field),
            timestamp(status),
            "{name}: {field} of {leg:#} in {statuses:#?}"
        );
    }
    let completed = statuses.iter().find(|entry| entry["callStatus"] == "completed");
    let cause = completed.map_or("", |status| text(status, "callCause"));
    assert_eq!(text(leg, "cause"), cause, "{name}: {leg:#}");
    let duration_s = match text(leg, "answerTime") {
        "" => 0,
        answered => seconds_of_day(text(leg, "stopTime")) - seconds_of_day(answered),
    };
    // The call may span midnight.
    let duration_s = duration_s.rem_euclid(86_400);
    assert_eq!(text(leg, "duration"), duration_s.to_string(), "{name}: {leg:#}");
}

/// Asserts that a SID has 34 characters: a prefix, the node number and digits.
pub(crate) fn assert_sid(name: &str, prefix: &str, sid: &str) {
    let is_numeric =
        sid.strip_prefix(prefix).is_some_and(|rest| rest.bytes().all(|b| b.is_ascii_digit()));
    assert!(is_numeric && sid.len() == 34, "{name}: {sid:?} is not a valid {prefix} SID");
}

fn assert_timestamp(name: &str, timestamp: &str) {
    let is_numeric = timestamp.bytes().all(|byte| byte.is_ascii_digit());
    assert!(is_numeric && timestamp.len() == 14, "{name}: {timestamp:?} is not a timestamp");
}

/// Converts a 14-digit timestamp to seconds since midnight.
pub(crate) fn seconds_of_day(timestamp: &str) -> i64 {
    let two_digits = |at: usize| timestamp[at..at + 2].parse::<i64>().unwrap();
    two_digits(8) * 3_600 + two_digits(10) * 60 + two_digits(12)
}
