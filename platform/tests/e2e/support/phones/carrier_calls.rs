//! The carrier's view of calls: one record for each call that reached it.

use std::collections::HashMap;

use serde_json::Value;

/// One call at the carrier: one Call-ID.
#[derive(Debug, Clone, Default)]
pub(crate) struct CarrierCall {
    /// The SIP Call-ID.
    pub(crate) call_id: String,
    /// The called number.
    pub(crate) to: String,
    /// By the carrier's clock, microseconds.
    pub(crate) invited_us: i64,
    pub(crate) answered_us: Option<i64>,
    /// The cause: `caller`, `cancel`, `refused`, `handset`, or one of the carrier's timeouts.
    pub(crate) ended_by: Option<String>,
}

/// Every call in these events, in the order of their INVITEs.
pub(crate) fn carrier_calls(events: &[Value]) -> Vec<CarrierCall> {
    let mut calls: Vec<CarrierCall> = Vec::new();
    let mut indexes: HashMap<String, usize> = HashMap::new();
    for event in events {
        let text = |field: &str| event[field].as_str().unwrap_or_default().to_owned();
        let at_us = event["at_us"].as_i64().unwrap_or_default();
        let call_id = text("call");
        if event["kind"] == "invite" {
            indexes.insert(call_id.clone(), calls.len());
            calls.push(CarrierCall {
                call_id,
                to: text("to"),
                invited_us: at_us,
                ..CarrierCall::default()
            });
            continue;
        }
        let Some(record) = indexes.get(&call_id).map(|index| &mut calls[*index]) else { continue };
        match text("kind").as_str() {
            "answered" => record.answered_us = Some(at_us),
            "ended" => record.ended_by = Some(text("by")),
            _ => {}
        }
    }
    calls
}

/// Panics if a number was called twice, which should never happen with one trunk.
pub(crate) fn assert_no_number_called_twice(calls: &[CarrierCall]) {
    let mut by_number: HashMap<&str, &CarrierCall> = HashMap::new();
    for record in calls {
        if let Some(earlier) = by_number.insert(&record.to, record) {
            let after_answer =
                earlier.answered_us.is_some_and(|answered_us| answered_us < record.invited_us);
            panic!(
                "{} was called twice{}: {earlier:?}, then {record:?}",
                record.to,
                if after_answer { ", after it had answered" } else { "" }
            );
        }
    }
}

/// Panics unless the platform or the handset ended every call. A carrier timeout means that a
/// callee was left on a dead line.
pub(crate) fn assert_all_hung_up(calls: &[CarrierCall]) {
    for record in calls {
        let by = record.ended_by.as_deref();
        assert!(
            matches!(by, Some("caller" | "cancel" | "refused" | "handset")),
            "a call was not hung up: {record:?}"
        );
    }
}
