//! The callback sent when a campaign finishes.

use serde::Serialize;
use serde_json::Value;

use super::NumberResult;
use crate::Micros;

/// The inputs to a finished campaign's callback.
#[derive(Debug, Clone)]
pub struct FinishedCallbackInput<'a> {
    pub id: &'a str,
    /// The recurring campaign, if this is one of its runs.
    pub run_of: Option<&'a str>,
    pub name: &'a str,
    pub application: &'a str,
    /// `finished` or `cancelled`.
    pub state: &'a str,
    pub started_at: Option<Micros>,
    /// When the last number was completed.
    pub finished_at: Micros,
    /// The count of numbers.
    pub total: u32,
    /// Counts by result, in the order of [`NumberResult::ALL`].
    pub results: [u32; NumberResult::ALL.len()],
    /// Calls that were dialled.
    pub calls: u32,
    /// Total talk time.
    pub talk_s: u64,
    /// Echoed in the campaign's callbacks.
    pub userdata: Option<&'a str>,
}

/// The callback body, with the field names of `GET /api/v1/campaigns/{campaignId}`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct FinishedCallback {
    campaign_id: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    run_of: Option<String>,
    name: String,
    appid: String,
    state: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    started_at: Option<String>,
    finished_at: String,
    total: u32,
    calls: u32,
    talk_s: u64,
    counts: Counts,
    userdata: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
struct Counts {
    confirmed: u32,
    answered: u32,
    busy: u32,
    no_answer: u32,
    declined: u32,
    no_such_number: u32,
    failed: u32,
    refused: u32,
    cancelled: u32,
}

impl FinishedCallback {
    pub fn new(input: &FinishedCallbackInput<'_>) -> Self {
        let format_time = |at: Micros| at.rfc3339(chrono_tz::UTC);
        let count = |result: NumberResult| input.results[result as usize];
        Self {
            campaign_id: input.id.to_owned(),
            run_of: input.run_of.map(str::to_owned),
            name: input.name.to_owned(),
            appid: input.application.to_owned(),
            state: input.state.to_owned(),
            started_at: input.started_at.map(format_time),
            finished_at: format_time(input.finished_at),
            total: input.total,
            calls: input.calls,
            talk_s: input.talk_s,
            counts: Counts {
                confirmed: count(NumberResult::Confirmed),
                answered: count(NumberResult::Answered),
                busy: count(NumberResult::Busy),
                no_answer: count(NumberResult::NoAnswer),
                declined: count(NumberResult::Declined),
                no_such_number: count(NumberResult::NoSuchNumber),
                failed: count(NumberResult::Failed),
                refused: count(NumberResult::Refused),
                cancelled: count(NumberResult::Cancelled),
            },
            userdata: input.userdata.unwrap_or_default().to_owned(),
        }
    }

    /// Returns the text that is sent.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("strings and numbers serialise to JSON")
    }

    pub fn to_value(&self) -> Value {
        serde_json::to_value(self).expect("strings and numbers serialise to JSON")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn body_matches_the_api_description() {
        let input = FinishedCallbackInput {
            id: "RQ1",
            run_of: None,
            name: "spring",
            application: "11",
            state: "finished",
            started_at: Some(Micros(1_795_500_000_000_000)),
            finished_at: Micros(1_795_503_600_000_000),
            total: 45,
            results: [1, 2, 3, 4, 5, 6, 7, 8, 9],
            calls: 50,
            talk_s: 600,
            userdata: None,
        };
        insta::assert_snapshot!(
            FinishedCallback::new(&input).to_json(),
            @r#"{"campaignId":"RQ1","name":"spring","appid":"11","state":"finished","startedAt":"2026-11-24T06:00:00.000000Z","finishedAt":"2026-11-24T07:00:00.000000Z","total":45,"calls":50,"talkS":600,"counts":{"confirmed":1,"answered":2,"busy":3,"noAnswer":4,"declined":5,"noSuchNumber":6,"failed":7,"refused":8,"cancelled":9},"userdata":""}"#
        );
    }
}
