//! What call records are picked by: fields whose values stand in the address, the same for a file of them,
//! and as words.

use serde_json::Value;

use crate::address::asked;
use crate::api::Request;
use crate::api::types::{CallCause, CallType, CdrConditions};
use crate::lang::t;
use crate::part::{Field, choice, moment, text};
use crate::{time, words};

/// Those whose values go to the API as they are. All are named as its parameters.
const PLAIN: &[&str] = &[
    "to",
    "from",
    "result",
    "callType",
    "cause",
    "byeType",
    "application",
    "requestId",
    "trunk",
    "agent",
    "queue",
];
/// And those that are instants.
const INSTANTS: &[&str] = &["since", "until"];

/// A request for what the address picks.
pub fn picking<T>(request: Request<T>) -> Request<T> {
    request.with_asked(PLAIN).with_instants(INSTANTS)
}

/// Whether the address picks at all.
pub fn are_there() -> bool {
    PLAIN.iter().chain(INSTANTS).any(|name| !asked(name).is_empty())
}

/// The same for a file.
pub fn present() -> CdrConditions {
    let some = |name: &str| Some(asked(name)).filter(|value| !value.is_empty());
    let (kind, cause) = (some("callType"), some("cause"));
    CdrConditions {
        agent: some("agent"),
        application: some("application"),
        bye_type: some("byeType").and_then(|number| number.parse().ok()),
        call_type: CallType::ALL.iter().copied().find(|one| kind.as_deref() == Some(one.as_str())),
        cause: CallCause::ALL.iter().copied().find(|one| cause.as_deref() == Some(one.as_str())),
        from: some("from"),
        queue: some("queue"),
        request_id: some("requestId"),
        result: some("result").and_then(|result| result.parse().ok()),
        since: time::of_field(&asked("since")),
        to: some("to"),
        trunk: some("trunk"),
        until: time::of_field(&asked("until")),
        ..Default::default()
    }
}

/// A field for each, with the applications that one can choose.
pub fn fields(applications: &[(String, String)]) -> Vec<Field> {
    let applications = applications.iter().map(|(sid, name)| (sid.as_str(), name.as_str()));
    vec![
        text("to", label("to")),
        text("from", label("from")),
        few("result"),
        few("callType"),
        few("cause"),
        few("byeType"),
        among("application", applications),
        moment("since", label("since")),
        moment("until", label("until")),
        text("requestId", label("requestId")),
        text("trunk", label("trunk")),
        text("agent", label("agent")),
        text("queue", label("queue")),
    ]
}

/// One of a few values that the API names.
fn few(name: &'static str) -> Field {
    let values: &[&str] = match name {
        "result" => &["0", "1"],
        "callType" => {
            &["notice", "captcha", "batch", "click", "campaign", "inbound", "agent", "queue"]
        }
        "cause" => &["completed", "no-answer", "time-out", "failed"],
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
        "result" => t("结果", "Result"),
        "callType" => t("类型", "Type"),
        "cause" => t("原因", "Cause"),
        "byeType" => t("挂机类型", "Hang-up reason"),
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
        ("result", _) => t("未接通", "Not answered"),
        ("cause", "completed") => t("接听后结束", "Completed"),
        ("cause", "no-answer") => t("无人接听", "No answer"),
        ("cause", "time-out") => t("振铃超时", "Ring timeout"),
        ("cause", _) => t("接续失败", "Connection failed"),
        ("byeType", "0") => t("主叫未接通", "Caller not reached"),
        ("byeType", "1") => t("主叫提前挂断", "Caller abandoned"),
        ("byeType", "2") => t("被叫未接通", "Callee not reached"),
        ("byeType", "3") => t("主叫挂断", "Caller hung up"),
        ("byeType", "4") => t("被叫挂断", "Callee hung up"),
        ("byeType", _) => t("达到最大时长", "Max duration reached"),
        _ => value,
    }
}

/// Conditions that the API gives back, in words.
pub fn told(conditions: &Value) -> String {
    let told = conditions.as_object().into_iter().flatten().map(|(name, value)| {
        let value = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        format!("{} {}", label(name), word(name, &value))
    });
    let told: Vec<String> = told.collect();
    if told.is_empty() { t("全部", "All").to_owned() } else { told.join(t("，", ", ")) }
}
