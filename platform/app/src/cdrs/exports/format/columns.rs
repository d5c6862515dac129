use chrono::NaiveDateTime;
use yunling_domain::Lang;
use yunling_domain::records::cdr::{CdrLegObject, CdrObject};

use super::localised;

const COLUMN_COUNT: usize = 30;

/// The API's columns. There is one row per leg, and each repeats its conversation's fields.
pub(super) const NAMES: [&str; COLUMN_COUNT] = [
    "conversationSid",
    "callSid",
    "callSeq",
    "callType",
    "appSid",
    "requestId",
    "from",
    "to",
    "startTime",
    "ringTime",
    "answerTime",
    "stopTime",
    "duration",
    "cause",
    "legHangupReason",
    "sipCode",
    "result",
    "reason",
    "inputKey",
    "byeType",
    "endedBy",
    "hangupReason",
    "userData",
    "recordingUrl",
    "recordingDuration",
    "agentNo",
    "queue",
    "announcement",
    "disposition",
    "note",
];

/// Only localised tables and those of billed accounts have any of these, because programs depend
/// on the API's columns.
const EXTRA: [&str; 20] = [
    "mos",
    "customer",
    "hotline",
    "queues",
    "agents",
    "talkDuration",
    "waitDuration",
    "lastStep",
    "dispositions",
    "notes",
    "lastAnnouncement",
    "surveyScore",
    "survey",
    "charge",
    "billedDuration",
    "ratePrice",
    "rateConnectionFee",
    "rateFirstBlock",
    "rateIncrement",
    "totalCharge",
];

fn extra<'a>(record: &'a CdrObject, leg: &'a CdrLegObject, index: usize) -> Option<&'a str> {
    match EXTRA[index] {
        "mos" => leg.mos.as_deref(),
        "charge" => leg.charge.as_deref(),
        "billedDuration" => leg.billed_duration.as_deref(),
        "ratePrice" => leg.rate_price.as_deref(),
        "rateConnectionFee" => leg.rate_connection_fee.as_deref(),
        "rateFirstBlock" => leg.rate_first_block.as_deref(),
        "rateIncrement" => leg.rate_increment.as_deref(),
        "totalCharge" => record.total_charge.as_deref(),
        "lastAnnouncement" => {
            // The row names the customer, so it must not show the state of an agent's phone.
            let customer = &record.summary.as_ref()?.customer;
            let last_leg = record.cdrs.first().filter(|_| record.result != "0");
            last_leg.filter(|leg| leg.to == *customer)?.announcement.as_deref()
        }
        name => record.summary.as_deref().map(|summary| match name {
            "customer" => summary.customer.as_str(),
            "hotline" => &summary.hotline,
            "queues" => &summary.queues,
            "agents" => &summary.agents,
            "talkDuration" => &summary.talk_duration,
            "waitDuration" => &summary.wait_duration,
            "surveyScore" => &summary.survey_score,
            "survey" if summary.survey_label.is_empty() => &summary.survey_status,
            "survey" => &summary.survey_label,
            "lastStep" => &summary.last_step,
            "notes" => &summary.notes,
            _ => &summary.dispositions,
        }),
    }
}

fn source(name: &'static str) -> (usize, &'static str) {
    let position = NAMES.iter().chain(&EXTRA).position(|known| *known == name);
    (position.expect("localised columns are known"), name)
}

/// The columns of one file: the API's, or a selection with localised headers and values.
pub(super) struct Layout {
    pub(super) headers: Vec<&'static str>,
    /// Each column's position in [`NAMES`] followed by [`EXTRA`], and its name.
    sources: Vec<(usize, &'static str)>,
    language: Option<Lang>,
    per_conversation: bool,
    /// The position from which all columns describe the charge.
    charges_from: usize,
}

impl Layout {
    pub(super) fn new(language: Option<Lang>, per_conversation: bool) -> Self {
        let (sources, headers): (_, Vec<_>) = match language {
            None => NAMES.into_iter().enumerate().zip(NAMES).unzip(),
            Some(language) => localised::headers(language, per_conversation)
                .map(|(name, header)| (source(name), header))
                .unzip(),
        };
        Self { charges_from: headers.len(), headers, sources, language, per_conversation }
    }

    /// Appends the charge's columns if the account is billed.
    pub(super) fn with_charges(mut self, is_billed: bool) -> Self {
        if is_billed {
            for (name, header) in localised::charge_headers(self.language, self.per_conversation) {
                self.sources.push(source(name));
                self.headers.push(header);
            }
        }
        self
    }

    fn name(&self, column: usize) -> &'static str {
        self.sources.get(column).map_or("", |(_, name)| name)
    }

    /// Whether the column is numeric, so that a spreadsheet can sum it.
    pub(super) fn is_number(&self, column: usize) -> bool {
        column >= self.charges_from
            || matches!(
                self.name(column),
                "callSeq"
                    | "duration"
                    | "recordingDuration"
                    | "mos"
                    | "surveyScore"
                    | "talkDuration"
                    | "waitDuration"
            )
    }

    /// Whether the column holds 14-digit times.
    pub(super) fn is_time(&self, column: usize) -> bool {
        matches!(self.name(column), "startTime" | "ringTime" | "answerTime" | "stopTime")
    }

    /// Returns one row per leg, newest first, or only that of the first leg.
    pub(super) fn rows<'a>(&'a self, record: &'a CdrObject) -> impl Iterator<Item = Vec<&'a str>> {
        let later_legs =
            if self.per_conversation { record.cdrs.len().saturating_sub(1) } else { 0 };
        rows(record).zip(&record.cdrs).skip(later_legs).map(move |(row, leg)| {
            let cell = |&(source, name): &(usize, &str)| {
                let value = row
                    .get(source)
                    .copied()
                    .or_else(|| extra(record, leg, source - COLUMN_COUNT))
                    .unwrap_or_default();
                self.language
                    .map_or(value, |language| localised::value(record, name, value, language))
            };
            self.sources.iter().map(cell).collect()
        })
    }
}

/// Parses a 14-digit local time.
pub(super) fn parse_time(stamp: &str) -> Option<NaiveDateTime> {
    NaiveDateTime::parse_from_str(stamp, "%Y%m%d%H%M%S").ok()
}

/// Returns one row per leg, newest first.
pub(super) fn rows(record: &CdrObject) -> impl Iterator<Item = [&str; COLUMN_COUNT]> {
    record.cdrs.iter().map(move |leg| {
        [
            record.conversation_sid.as_str(),
            &leg.call_sid,
            &leg.call_seq,
            &record.call_type,
            &record.app_sid,
            &record.request_id,
            &leg.from,
            &leg.to,
            &leg.start_time,
            &leg.ring_time,
            &leg.answer_time,
            &leg.stop_time,
            &leg.duration,
            &leg.cause,
            &leg.hangup_reason,
            &leg.sip_code,
            &record.result,
            &record.reason,
            &record.input_key,
            &record.bye_type,
            &record.ended_by,
            &record.hangup_reason,
            &record.user_data,
            &record.recording_url,
            &record.recording_duration,
            &leg.agent_no,
            &leg.queue,
            leg.announcement.as_deref().unwrap_or_default(),
            leg.disposition.as_deref().unwrap_or_default(),
            leg.note.as_deref().unwrap_or_default(),
        ]
    })
}
