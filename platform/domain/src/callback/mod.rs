//! The public API's result callback for voice notifications (notices) and verification-code calls
//! (captchas).

use chrono_tz::Tz;
use serde::Serialize;
use serde_json::Value;

use crate::Micros;
use crate::announcement::AnnouncementClass;

/// The type of request that a result belongs to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ResultKind {
    /// A notice, on its own or in a batch.
    Notice,
    /// A captcha, whose callback has no `inputkey`.
    Captcha,
}

/// The inputs to one number's result callback.
#[derive(Debug, Clone)]
pub struct ResultCallbackInput<'a> {
    pub kind: ResultKind,
    pub request_id: &'a str,
    /// `None` if the number was never dialled.
    pub call_id: Option<&'a str>,
    pub app_id: &'a str,
    /// The called number, as formatted by [`crate::numbers::display_entry`].
    pub to: &'a str,
    /// When dialling started, or when it was decided not to dial.
    pub started_at: Micros,
    /// When the first 18x arrived.
    pub ring_at: Option<Micros>,
    /// `None` if unanswered, or if the answer crossed our CANCEL.
    pub answered_at: Option<Micros>,
    /// Equals `started_at` if the number was never dialled.
    pub ended_at: Micros,
    /// 1 if not answered, otherwise 2. Ignored for answered calls.
    pub reason: Option<u8>,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    pub announcement: Option<AnnouncementClass>,
    /// Echoed from the request.
    pub userdata: Option<&'a str>,
    /// The DTMF key that the callee pressed to confirm.
    pub input_key: Option<char>,
    /// The account's time zone.
    pub zone: Tz,
    /// The application's option to also send `answerime`, a typo in the published sample.
    pub answerime: bool,
}

/// The callback body, with fields in the published order. All values are strings, `""` if absent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ResultCallback {
    requestid: String,
    callid: String,
    appid: String,
    to: String,
    starttime: String,
    ringtime: String,
    answertime: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    answerime: Option<String>,
    endtime: String,
    duration: String,
    result: String,
    reason: String,
    userdata: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    inputkey: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    announcement: Option<AnnouncementClass>,
}

impl ResultCallback {
    /// Builds the body (docs/spec/RESOLUTIONS.md, result callback).
    pub fn new(input: &ResultCallbackInput<'_>) -> Self {
        let stamp =
            |at: Option<Micros>| at.map(|at| at.compact_timestamp(input.zone)).unwrap_or_default();
        let text = |text: Option<&str>| text.unwrap_or_default().to_owned();
        let answertime = stamp(input.answered_at);
        let reason = input.reason.filter(|_| input.answered_at.is_none());
        let input_key = input.input_key.map(String::from).unwrap_or_default();
        Self {
            requestid: input.request_id.to_owned(),
            callid: text(input.call_id),
            appid: input.app_id.to_owned(),
            to: input.to.to_owned(),
            starttime: stamp(Some(input.started_at)),
            ringtime: stamp(input.ring_at),
            answerime: input.answerime.then(|| answertime.clone()),
            answertime,
            endtime: stamp(Some(input.ended_at)),
            duration: duration_s(input.answered_at, input.ended_at).to_string(),
            result: if input.answered_at.is_some() { "0" } else { "1" }.to_owned(),
            reason: reason.map(|reason| reason.to_string()).unwrap_or_default(),
            userdata: text(input.userdata),
            inputkey: (input.kind == ResultKind::Notice).then_some(input_key),
            announcement: input.announcement,
        }
    }

    /// Returns the exact text that is signed, sent and retried.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a struct of strings serialises to JSON")
    }
}

/// Returns the talk time in seconds, or 0 if unanswered. Uses whole-second timestamps, so that it
/// equals the difference of the published times.
pub fn duration_s(answered_at: Option<Micros>, ended_at: Micros) -> i64 {
    answered_at.map_or(0, |answered_at| (ended_at.second() - answered_at.second()).max(0))
}

/// Returns the body as a JSON value. Use [`ResultCallback::to_json`] for the published field order.
pub fn result_callback(input: &ResultCallbackInput<'_>) -> Value {
    serde_json::to_value(ResultCallback::new(input))
        .expect("a struct of strings serialises to JSON")
}

#[cfg(test)]
mod tests;
