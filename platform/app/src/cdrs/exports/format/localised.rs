//! The headers and values of localised tables, in the console's terms.

use yunling_domain::Lang;
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::i18n::call_type_label;
use yunling_domain::records::call_outcome::CallOutcome;
use yunling_domain::records::cdr::CdrObject;

/// The API's name of each column, and its Chinese and English header.
const HEADERS: [(&str, &str, &str); 27] = [
    ("startTime", "开始时间", "Start time"),
    ("callType", "类型", "Type"),
    ("from", "主叫号码", "Caller ID"),
    ("to", "被叫", "Callee"),
    ("result", "结果", "Result"),
    ("duration", "通话时长（秒）", "Talk time (s)"),
    ("inputKey", "按键", "Key"),
    ("userData", "用户数据", "User data"),
    ("ringTime", "振铃时间", "Ring time"),
    ("answerTime", "接听时间", "Answer time"),
    ("stopTime", "结束时间", "End time"),
    ("callSeq", "呼叫序号", "Leg"),
    ("cause", "原因", "Cause"),
    ("sipCode", "SIP 状态码", "SIP status"),
    ("byeType", "挂机类型", "Hang-up reason"),
    ("agentNo", "坐席工号", "Agent number"),
    ("queue", "队列", "Queue"),
    ("recordingDuration", "录音时长（秒）", "Recording duration (s)"),
    ("recordingUrl", "录音地址", "Recording URL"),
    ("appSid", "应用 ID", "Application ID"),
    ("conversationSid", "通话 ID", "Conversation ID"),
    ("callSid", "呼叫 ID", "Call ID"),
    ("requestId", "请求 ID", "Request ID"),
    ("mos", "音质（MOS）", "Audio quality (MOS)"),
    ("disposition", "通话小结", "Disposition"),
    ("announcement", "运营商提示", "Carrier announcement"),
    ("note", "通话备注", "Note"),
];

/// The same for a table with one row per conversation.
const SUMMARY_HEADERS: [(&str, &str, &str); 19] = [
    ("startTime", "开始时间", "Start time"),
    ("callType", "类型", "Type"),
    ("customer", "客户号码", "Customer"),
    ("hotline", "热线 / 外显号码", "Our number"),
    ("queues", "队列", "Queue"),
    ("agents", "坐席", "Agent"),
    ("result", "结果", "Result"),
    ("talkDuration", "通话时长（秒）", "Talk time (s)"),
    ("waitDuration", "排队时长（秒）", "Wait time (s)"),
    ("lastStep", "最后步骤", "Last step"),
    ("dispositions", "通话小结", "Disposition"),
    ("inputKey", "按键", "Key"),
    ("userData", "用户数据", "User data"),
    ("recordingUrl", "录音地址", "Recording URL"),
    ("conversationSid", "通话 ID", "Conversation ID"),
    ("lastAnnouncement", "运营商提示", "Carrier announcement"),
    ("surveyScore", "满意度评分", "Satisfaction score"),
    ("survey", "满意度", "Satisfaction"),
    ("notes", "通话备注", "Note"),
];

/// The columns that follow in a billed account's tables.
const CHARGE_HEADERS: [(&str, &str, &str); 6] = [
    ("charge", "费用（元）", "Charge (yuan)"),
    ("billedDuration", "计费时长（秒）", "Billed time (s)"),
    ("ratePrice", "单价（元/分钟）", "Price (yuan/min)"),
    ("rateConnectionFee", "接通费（元）", "Connection fee (yuan)"),
    ("rateFirstBlock", "首段时长（秒）", "First block (s)"),
    ("rateIncrement", "计费步长（秒）", "Increment (s)"),
];
const TOTAL_CHARGE_HEADER: (&str, &str, &str) = ("totalCharge", "费用（元）", "Charge (yuan)");

/// Returns the API name and header of each column of the charge.
pub(in crate::cdrs) fn charge_headers(
    language: Option<Lang>,
    per_conversation: bool,
) -> impl Iterator<Item = (&'static str, &'static str)> {
    let headers: &[_] = if per_conversation { &[TOTAL_CHARGE_HEADER] } else { &CHARGE_HEADERS };
    headers
        .iter()
        .map(move |&(name, zh, en)| (name, language.map_or(name, |lang| pick((zh, en), lang))))
}

/// Returns each column's API name and header.
pub(super) fn headers(
    language: Lang,
    per_conversation: bool,
) -> impl Iterator<Item = (&'static str, &'static str)> {
    let headers: &[_] = if per_conversation { &SUMMARY_HEADERS } else { &HEADERS };
    headers.iter().map(move |&(name, zh, en)| (name, pick((zh, en), language)))
}

/// Returns a cell's text. Only codes are translated.
pub(super) fn value<'a>(
    record: &CdrObject,
    column: &str,
    value: &'a str,
    language: Lang,
) -> &'a str {
    let labels = match (column, value) {
        ("result", _) => match (record.inbound_outcome, record.outcome) {
            (Some(outcome), _) => return outcome.label(language),
            (None, Some(outcome)) => outcome_labels(outcome),
            (None, None) => return value,
        },
        ("callType", _) => return call_type_label(value, language),
        ("announcement" | "lastAnnouncement", _) => {
            return AnnouncementClass::parse(value).map_or(value, |class| class.label(language));
        }
        ("cause", "completed") => ("接听后结束", "Completed"),
        ("cause", "no-answer") => ("无人接听", "No answer"),
        ("cause", "time-out") => ("振铃超时", "Ring timeout"),
        ("cause", "failed") => ("接续失败", "Connection failed"),
        ("survey", "not_offered") => ("未邀评", "Not offered"),
        ("survey", "no_input") => ("未评价", "No input"),
        ("survey", "rated") => ("已评价", "Rated"),
        ("byeType", "0") => ("主叫未接通", "Caller not reached"),
        ("byeType", "1") => ("主叫提前挂断", "Caller abandoned"),
        ("byeType", "2") => ("被叫未接通", "Callee not reached"),
        ("byeType", "3") => ("主叫挂断", "Caller hung up"),
        ("byeType", "4") => ("被叫挂断", "Callee hung up"),
        ("byeType", "5") => ("达到最大时长", "Max duration reached"),
        _ => return value,
    };
    pick(labels, language)
}

const fn outcome_labels(outcome: CallOutcome) -> (&'static str, &'static str) {
    match outcome {
        CallOutcome::Answered => ("已接听", "Answered"),
        CallOutcome::NoAnswer => ("无人接听", "No answer"),
        CallOutcome::Busy => ("占线", "Busy"),
        CallOutcome::Declined => ("拒接", "Declined"),
        CallOutcome::NoSuchNumber => ("空号", "Unallocated number"),
        CallOutcome::Failed => ("失败", "Failed"),
        CallOutcome::NotDialled => ("未拨出", "Not dialled"),
        CallOutcome::NotConnected => ("未接通对方", "Not connected"),
    }
}

const fn pick((zh, en): (&'static str, &'static str), language: Lang) -> &'static str {
    match language {
        Lang::Zh => zh,
        Lang::En => en,
    }
}
