//! Call record filters. Their values are in the URL, and exports use the same ones.

use serde_json::Value;
use yunling_console_pure::is_suffix;

use crate::api::Request;
use crate::api::types::{CallCause, CallType, CdrConditions, CdrOutcome, CdrQuality};
use crate::components::{Field, choice, datetime, text};
use crate::lang::t;
use crate::router::query_param;
use crate::{labels, time};

/// Adds the URL's filters to a request.
pub fn apply<T>(request: Request<T>) -> Request<T> {
    let conditions = serde_json::to_value(current()).unwrap_or_default();
    pairs(&conditions).fold(request, |request, (name, value)| request.param(name, &value))
}

/// Whether the URL has any filter.
pub fn any_set() -> bool {
    current() != CdrConditions::default()
}

fn pairs(conditions: &Value) -> impl Iterator<Item = (&str, String)> {
    let set_conditions =
        conditions.as_object().into_iter().flatten().filter(|(_, value)| !value.is_null());
    set_conditions.map(|(name, value)| {
        (name.as_str(), value.as_str().map_or_else(|| value.to_string(), str::to_owned))
    })
}

/// Converts the URL's filters for the API. `to` and `from` may also hold last digits, and `result`
/// may also hold an outcome.
pub fn current() -> CdrConditions {
    let param = |name: &str| Some(query_param(name)).filter(|value| !value.is_empty());
    let (kind, cause, result) =
        (query_param("callType"), query_param("cause"), query_param("result"));
    let (start, end) = period(&query_param("period"));
    let instants = |name: &str, bound: Option<String>| {
        time::from_input(&query_param(name)).into_iter().chain(bound)
    };
    CdrConditions {
        agent: param("agent"),
        application: param("application"),
        bye_type: param("byeType").and_then(|number| number.parse().ok()),
        call_type: CallType::ALL.iter().copied().find(|variant| variant.as_str() == kind),
        cause: CallCause::ALL.iter().copied().find(|variant| variant.as_str() == cause),
        from: param("from").filter(|number| !is_suffix(number)),
        from_suffix: param("from").filter(|number| is_suffix(number)),
        outcome: CdrOutcome::ALL.iter().copied().find(|variant| variant.as_str() == result),
        quality: CdrQuality::ALL
            .iter()
            .copied()
            .find(|variant| variant.as_str() == query_param("quality")),
        queue: param("queue"),
        request_id: param("requestId"),
        result: result.parse().ok(),
        since: instants("since", start).max(),
        to: param("to").filter(|number| !is_suffix(number)),
        to_suffix: param("to").filter(|number| is_suffix(number)),
        trunk: param("trunk"),
        until: instants("until", end).min(),
        user_data: param("userData"),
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

/// Returns a field for each filter. `applications` are the options of the application filter.
pub fn fields(applications: &[(String, String)]) -> Vec<Field> {
    let applications = applications.iter().map(|(sid, name)| (sid.as_str(), name.as_str()));
    let digits = t("号码或尾号", "Number or last digits");
    vec![
        text("to", label("to")).placeholder(digits),
        text("userData", label("userData")).placeholder(t("完全匹配", "Exact match")),
        enum_field("result"),
        enum_field("callType"),
        enum_field("period"),
        datetime("since", label("since")),
        datetime("until", label("until")),
        choice_field("application", applications),
        text("from", label("from")).placeholder(digits),
        enum_field("cause"),
        enum_field("byeType"),
        enum_field("quality"),
        text("requestId", label("requestId")),
        text("trunk", label("trunk")),
        text("agent", label("agent")),
        text("queue", label("queue")),
    ]
}

/// A filter whose values are a fixed set.
fn enum_field(name: &'static str) -> Field {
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
    choice_field(name, values.iter().map(|value| (*value, value_label(name, value))))
}

fn choice_field<'a>(
    name: &'static str,
    options: impl Iterator<Item = (&'a str, &'a str)>,
) -> Field {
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

fn value_label<'a>(name: &str, value: &'a str) -> &'a str {
    match (name, value) {
        ("callType", _) => labels::call_type(value),
        ("result", "0") => t("已接听", "Answered"),
        ("result", "1") => t("全部未接通", "All unanswered"),
        ("result" | "outcome", _) => outcome_label(value),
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

pub fn outcome_label(name: &str) -> &'static str {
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

/// Describes conditions returned by the API.
pub fn describe(conditions: &Value) -> String {
    let parts = pairs(conditions)
        .map(|(name, value)| format!("{} {}", label(name), value_label(name, &value)));
    let parts: Vec<String> = parts.collect();
    if parts.is_empty() { t("全部", "All").to_owned() } else { parts.join(t("，", ", ")) }
}
