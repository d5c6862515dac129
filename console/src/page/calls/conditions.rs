//! What call records are picked by: fields whose values stand in the address, the same for a file of them,
//! and as words.

use serde_json::Value;
use yunling_console_pure::is_suffix;

use crate::address::asked;
use crate::api::Request;
use crate::api::types::{CallCause, CallType, CdrConditions, CdrOutcome, CdrQuality};
use crate::lang::t;
use crate::part::{Field, choice, moment, text};
use crate::{time, words};

/// A request for what the address picks.
pub fn picking<T>(request: Request<T>) -> Request<T> {
    let conditions = serde_json::to_value(present()).unwrap_or_default();
    pairs(&conditions).fold(request, |request, (name, value)| request.with(name, &value))
}

/// Whether the address picks at all.
pub fn are_there() -> bool {
    present() != CdrConditions::default()
}

fn pairs(conditions: &Value) -> impl Iterator<Item = (&str, String)> {
    let given = conditions.as_object().into_iter().flatten().filter(|(_, value)| !value.is_null());
    given.map(|(name, value)| {
        (name.as_str(), value.as_str().map_or_else(|| value.to_string(), str::to_owned))
    })
}

/// The address's filters as the API takes them. `to` and `from` also hold last digits, and `result`
/// also holds an outcome.
pub fn present() -> CdrConditions {
    let some = |name: &str| Some(asked(name)).filter(|value| !value.is_empty());
    let (kind, cause, result) = (asked("callType"), asked("cause"), asked("result"));
    let (start, end) = period(&asked("period"));
    let instants =
        |name: &str, bound: Option<String>| time::of_field(&asked(name)).into_iter().chain(bound);
    CdrConditions {
        agent: some("agent"),
        application: some("application"),
        bye_type: some("byeType").and_then(|number| number.parse().ok()),
        call_type: CallType::ALL.iter().copied().find(|one| one.as_str() == kind),
        cause: CallCause::ALL.iter().copied().find(|one| one.as_str() == cause),
        from: some("from").filter(|number| !is_suffix(number)),
        from_suffix: some("from").filter(|number| is_suffix(number)),
        outcome: CdrOutcome::ALL.iter().copied().find(|one| one.as_str() == result),
        quality: CdrQuality::ALL.iter().copied().find(|one| one.as_str() == asked("quality")),
        queue: some("queue"),
        request_id: some("requestId"),
        result: result.parse().ok(),
        since: instants("since", start).max(),
        to: some("to").filter(|number| !is_suffix(number)),
        to_suffix: some("to").filter(|number| is_suffix(number)),
        trunk: some("trunk"),
        until: instants("until", end).min(),
        user_data: some("userData"),
    }
}

/// The start and end of a named period, in whole days of the account's zone.
fn period(name: &str) -> (Option<String>, Option<String>) {
    match name {
        "today" => (time::day_start(0), None),
        "yesterday" => (time::day_start(1), time::day_start(0)),
        "7d" => (time::day_start(6), None),
        "30d" => (time::day_start(29), None),
        _ => (None, None),
    }
}

/// A field for each, with the applications that one can choose.
pub fn fields(applications: &[(String, String)]) -> Vec<Field> {
    let applications = applications.iter().map(|(sid, name)| (sid.as_str(), name.as_str()));
    let digits = t("号码或尾号", "Number or last digits");
    vec![
        text("to", label("to")).example(digits),
        text("userData", label("userData")).example(t("完全匹配", "Exact match")),
        few("result"),
        few("callType"),
        few("period"),
        moment("since", label("since")),
        moment("until", label("until")),
        among("application", applications),
        text("from", label("from")).example(digits),
        few("cause"),
        few("byeType"),
        few("quality"),
        text("requestId", label("requestId")),
        text("trunk", label("trunk")),
        text("agent", label("agent")),
        text("queue", label("queue")),
    ]
}

/// One of a few values that the API names.
fn few(name: &'static str) -> Field {
    let values: &[&str] = match name {
        "result" => &[
            "0",
            "1",
            "no_answer",
            "busy",
            "declined",
            "no_such_number",
            "failed",
            "not_dialled",
            "not_connected",
        ],
        "period" => &["today", "yesterday", "7d", "30d"],
        "callType" => &[
            "notice", "captcha", "batch", "click", "campaign", "inbound", "agent", "queue", "flow",
        ],
        "cause" => &["completed", "no-answer", "time-out", "failed"],
        "quality" => &["poor"],
        _ => &["0", "1", "2", "3", "4", "5"],
    };
    among(name, values.iter().map(|value| (*value, word(name, value))))
}

fn among<'a>(name: &'static str, options: impl Iterator<Item = (&'a str, &'a str)>) -> Field {
    let all = std::iter::once(("", t("全部", "All")));
    choice(name, label(name), &all.chain(options).collect::<Vec<_>>())
}

fn label(name: &str) -> &'static str {
    match name {
        "to" => t("被叫", "Callee"),
        "from" => t("主叫号码", "Caller ID"),
        "toSuffix" => t("被叫尾号", "Callee ends in"),
        "fromSuffix" => t("主叫尾号", "Caller ID ends in"),
        "userData" => t("用户数据", "User data"),
        "period" => t("时间范围", "Period"),
        "result" | "outcome" => t("结果", "Result"),
        "callType" => t("类型", "Type"),
        "cause" => t("原因", "Cause"),
        "byeType" => t("挂机类型", "Hang-up reason"),
        "quality" => t("音质", "Audio quality"),
        "application" => t("应用", "Application"),
        "since" => t("开始时间", "From"),
        "until" => t("结束时间", "To"),
        "requestId" => t("请求 ID", "Request ID"),
        "trunk" => t("线路", "Trunk"),
        "agent" => t("坐席工号", "Agent number"),
        "queue" => t("队列", "Queue"),
        _ => "",
    }
}

/// A condition's value as people call it.
fn word<'a>(name: &str, value: &'a str) -> &'a str {
    match (name, value) {
        ("callType", _) => words::kind(value),
        ("result", "0") => t("已接听", "Answered"),
        ("result", "1") => t("全部未接通", "All unanswered"),
        ("result" | "outcome", _) => outcome(value),
        ("period", "today") => t("今天", "Today"),
        ("period", "yesterday") => t("昨天", "Yesterday"),
        ("period", "7d") => t("最近 7 天", "Last 7 days"),
        ("period", _) => t("最近 30 天", "Last 30 days"),
        ("cause", "completed") => t("接听后结束", "Completed"),
        ("cause", "no-answer") => t("无人接听", "No answer"),
        ("cause", "time-out") => t("振铃超时", "Ring timeout"),
        ("cause", _) => t("接续失败", "Connection failed"),
        ("quality", "poor") => t("较差", "Poor"),
        ("byeType", "0") => t("主叫未接通", "Caller not reached"),
        ("byeType", "1") => t("主叫提前挂断", "Caller abandoned"),
        ("byeType", "2") => t("被叫未接通", "Callee not reached"),
        ("byeType", "3") => t("主叫挂断", "Caller hung up"),
        ("byeType", "4") => t("被叫挂断", "Callee hung up"),
        ("byeType", _) => t("达到最大时长", "Max duration reached"),
        _ => value,
    }
}

/// The label of an outcome.
pub fn outcome(name: &str) -> &'static str {
    match name {
        "answered" => t("已接听", "Answered"),
        "no_answer" => t("无人接听", "No answer"),
        "busy" => t("占线", "Busy"),
        "declined" => t("拒接", "Declined"),
        "no_such_number" => t("空号", "Unallocated number"),
        "not_dialled" => t("未拨出", "Not dialled"),
        "not_connected" => t("未接通对方", "Not connected"),
        _ => t("失败", "Failed"),
    }
}

/// Conditions that the API gives back, in words.
pub fn told(conditions: &Value) -> String {
    let told =
        pairs(conditions).map(|(name, value)| format!("{} {}", label(name), word(name, &value)));
    let told: Vec<String> = told.collect();
    if told.is_empty() { t("全部", "All").to_owned() } else { told.join(t("，", ", ")) }
}
