//! Call record filters. Their values are in the URL, and exports use the same ones.

use leptos::prelude::{Memo, untrack};
use serde_json::Value;
use yunling_console_pure::flow::step_title;
use yunling_console_pure::{is_suffix, national};

use crate::api::Request;
use crate::api::types::{
    CallCause, CallType, CarrierAnnouncement, CdrAgentOutcome, CdrConditions, CdrDirection,
    CdrOutcome, CdrQuality, CdrQueueExit, CdrSurveyResult, InboundOutcome,
};
use crate::components::{Field, choice, choice_from, choice_of, datetime, text};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::router::query_param;
use crate::{labels, session, time};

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

/// Finds the variant of an API enum by its name.
macro_rules! variant {
    ($kind:ident, $name:expr) => {
        $kind::ALL.iter().copied().find(|variant| variant.as_str() == $name)
    };
}

/// Converts the URL's filters for the API. `to` and `from` may also hold last digits, and `result`
/// may also hold an outcome of either direction.
pub fn current() -> CdrConditions {
    let param = |name: &str| Some(query_param(name)).filter(|value| !value.is_empty());
    let result = query_param("result");
    let is_inbound = query_param("callType") == "inbound" || query_param("direction") == "inbound";
    let inbound_outcome = match result.as_str() {
        "answered" | "failed" if !is_inbound => None,
        other => variant!(InboundOutcome, other.trim_start_matches("inbound_")),
    };
    let agent_outcome = match query_param("agentOutcome").as_str() {
        // By default, the list has the calls that show this agent.
        "" => Some(CdrAgentOutcome::Handled),
        other => variant!(CdrAgentOutcome, other),
    };
    let (start, end) = period(&query_param("period"));
    let instants = |name: &str, bound: Option<String>| {
        time::from_input(&query_param(name)).into_iter().chain(bound)
    };
    CdrConditions {
        agent: param("agent"),
        agent_outcome: param("agent").and(agent_outcome),
        announcement: variant!(CarrierAnnouncement, query_param("announcement")),
        application: param("application"),
        blocked: (result == "not_blocked").then_some(false),
        bye_type: param("byeType").and_then(|number| number.parse().ok()),
        call_type: variant!(CallType, query_param("callType")),
        cause: variant!(CallCause, query_param("cause")),
        direction: variant!(CdrDirection, query_param("direction")),
        disposition: param("disposition"),
        flow: param("flow"),
        from: param("from").filter(|number| !is_suffix(number)),
        from_suffix: param("from").filter(|number| is_suffix(number)),
        inbound_outcome,
        missed: (result == "missed").then_some(true),
        note: param("note"),
        number: param("number"),
        outcome: variant!(CdrOutcome, result).filter(|_| inbound_outcome.is_none()),
        quality: variant!(CdrQuality, query_param("quality")),
        queue: param("queue"),
        queue_exit: variant!(CdrQueueExit, query_param("queueExit")),
        request_id: param("requestId"),
        result: result.parse().ok(),
        since: instants("since", start).max(),
        step: param("step"),
        survey: variant!(CdrSurveyResult, query_param("survey")),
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

pub fn number_field(name: &'static str) -> Field {
    text(name, label(name)).placeholder(t("完整号码或后 4 位", "Number or last 4 digits"))
}

/// The filters that are always shown.
pub fn common_fields() -> Vec<Field> {
    // Saved searches may have the API's `0`.
    let answered = if query_param("result") == "0" { "0" } else { "answered" };
    let results = format!(
        "{answered} 1 missed ivr_abandoned queue_abandoned voicemail closed unanswered \
         inbound_failed call_back self_service no_answer busy declined no_such_number failed \
         not_dialled not_connected blocked not_blocked"
    );
    vec![
        number_field("number"),
        enum_field("period", "today yesterday 7d 30d"),
        enum_field("result", &results),
        choice_of("queue", label("queue"), Kind::Queue),
    ]
}

/// The filters that are shown on demand. `step` is the one that a report linked to, with its name.
pub fn more_fields(step: Option<(String, String)>) -> Vec<Field> {
    let agent_outcomes =
        ["", "missed", "any"].map(|value| (value, value_label("agentOutcome", value)));
    let mut fields = vec![
        datetime("since", label("since")),
        datetime("until", label("until")),
        enum_field("direction", "inbound outbound"),
        enum_field("callType", "inbound agent queue flow campaign click notice batch captcha"),
        choice_of("agent", label("agent"), Kind::Agent),
        choice("agentOutcome", label("agentOutcome"), &agent_outcomes),
        choice_from("disposition", label("disposition"), Memo::new(|_| dispositions()).into()),
        text("note", label("note")).placeholder(t("备注中的文字", "Text in the note")),
        enum_field("queueExit", "any answered abandoned diverted call_back"),
        enum_field("survey", "rated satisfied neutral dissatisfied no_input offered not_offered"),
        choice_of("flow", label("flow"), Kind::Flow),
    ];
    fields.extend(step.map(|(step, title)| {
        choice("step", label("step"), &[("", t("全部", "All")), (&step, &title)])
    }));
    fields.extend([
        number_field("from"),
        number_field("to"),
        text("userData", label("userData")).placeholder(t("完全匹配", "Exact match")),
        choice_of("application", label("application"), Kind::Application),
        enum_field("cause", "completed no-answer time-out failed"),
        super::announcements::filter(),
        enum_field("byeType", "0 1 2 3 4 5"),
        enum_field("quality", "poor"),
        text("requestId", label("requestId")),
        // Only operators may list trunks.
        if untrack(session::is_operator) {
            choice_of("trunk", label("trunk"), Kind::Trunk)
        } else {
            text("trunk", label("trunk"))
        },
    ]);
    fields
}

/// The dispositions of all queues and applications, and the one in the URL, which may have been
/// removed since.
fn dispositions() -> Vec<(String, String)> {
    let mut options = vec![(String::new(), t("全部", "All").to_owned())];
    let mut add = |name: &str| {
        if options.iter().all(|(known, _)| known != name) {
            options.push((name.to_owned(), name.to_owned()));
        }
    };
    for kind in [Kind::Queue, Kind::Application] {
        for (_, document) in names::documents(kind).iter() {
            let listed = document["dispositions"].as_array().into_iter().flatten();
            listed.filter_map(Value::as_str).for_each(&mut add);
        }
    }
    add(&query_param("disposition"));
    options
}

/// A flow step's display name, tracked.
pub fn step_name(flow: &str, step: &str) -> String {
    let flows = names::documents(Kind::Flow);
    let document = flows.iter().find(|(key, _)| key == flow);
    document.map_or(step, |(_, document)| step_title(document, step)).to_owned()
}

/// A filter whose values are a fixed set, separated by spaces.
fn enum_field(name: &'static str, values: &str) -> Field {
    let mut options = vec![("", t("全部", "All"))];
    options.extend(values.split(' ').map(|value| (value, value_label(name, value))));
    choice(name, label(name), &options)
}

fn label(name: &str) -> &'static str {
    match name {
        "number" => t("号码", "Number"),
        "direction" => t("方向", "Direction"),
        "agentOutcome" => t("所选坐席的处理", "That agent's part"),
        "survey" => t("满意度", "Satisfaction"),
        "disposition" => t("通话小结", "Disposition"),
        "note" => t("通话备注", "Note"),
        "queueExit" => t("排队结果", "Queue result"),
        "flow" => t("语音导航", "IVR flow"),
        "step" => t("最后步骤", "Last step"),
        "to" => t("被叫号码", "Called number"),
        "from" => t("主叫号码", "Calling number"),
        "toSuffix" => t("被叫尾号", "Callee ends in"),
        "fromSuffix" => t("主叫尾号", "Caller ID ends in"),
        "userData" => t("用户数据", "User data"),
        "period" => t("时间范围", "Period"),
        "result" | "outcome" | "inboundOutcome" | "missed" | "blocked" => t("结果", "Result"),
        "callType" => t("类型", "Type"),
        "cause" => t("原因", "Cause"),
        "announcement" => super::announcements::title(),
        "byeType" => t("挂机类型", "Hang-up reason"),
        "quality" => t("音质", "Audio quality"),
        "application" => t("应用", "Application"),
        "since" => t("开始时间", "Started after"),
        "until" => t("结束时间", "Started before"),
        "requestId" => t("请求 ID", "Request ID"),
        "trunk" => t("线路", "Trunk"),
        "agent" => t("坐席", "Agent"),
        "queue" => t("队列", "Queue"),
        _ => "",
    }
}

fn value_label<'a>(name: &str, value: &'a str) -> &'a str {
    match (name, value) {
        ("callType", _) => labels::call_type(value),
        ("announcement", _) => labels::announcement(value),
        ("result", "0") => t("已接听", "Answered"),
        ("result", "1") => t("全部未接通", "All unanswered"),
        ("result", "missed") | ("missed", "true") => t("全部未接来电", "All missed inbound"),
        ("missed", _) => t("已受理的来电", "Inbound, not missed"),
        ("result", "blocked") | ("blocked", "true") => labels::inbound_outcome("blocked"),
        ("result", "not_blocked") | ("blocked", _) => t("未拦截的来电", "Inbound, not blocked"),
        ("result" | "outcome", _) => outcome_label(value),
        ("survey", _) => labels::survey_result(value),
        ("inboundOutcome", _) => labels::inbound_outcome(value),
        ("direction", "inbound") => t("呼入", "Inbound"),
        ("direction", _) => t("呼出", "Outbound"),
        ("agentOutcome", "missed") => t("漏接", "Missed"),
        ("agentOutcome", "any") => t("不限", "Any"),
        ("agentOutcome", _) => t("接听或拨出", "Took or placed"),
        ("queueExit", "any") => t("进入过队列", "Entered a queue"),
        ("queueExit", "answered") => t("接听", "Answered"),
        ("queueExit", "abandoned") => t("放弃", "Abandoned"),
        ("queueExit", "diverted") => t("溢出", "Overflowed"),
        ("queueExit", _) => t("预约回呼", "Call-back requested"),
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
        ("byeType", _) => t("达到时长或费用上限", "Time or funds ran out"),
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
        "failed" => t("失败", "Failed"),
        _ => labels::inbound_outcome(name),
    }
}

/// Describes conditions returned by the API.
pub fn describe(conditions: &Value) -> String {
    let parts = pairs(conditions).map(|(name, value)| {
        let value = match name {
            "queue" => names::of(Kind::Queue, &value),
            "agent" => names::of(Kind::Agent, &value),
            "flow" => names::of(Kind::Flow, &value),
            "application" => names::of(Kind::Application, &value),
            "step" => step_name(conditions["flow"].as_str().unwrap_or_default(), &value),
            "number" | "to" | "from" => national(&value),
            "since" | "until" => time::format_datetime(time::parse_ms(&value)),
            _ => value_label(name, &value).to_owned(),
        };
        format!("{} {value}", label(name))
    });
    let parts: Vec<String> = parts.collect();
    if parts.is_empty() { t("全部", "All").to_owned() } else { parts.join(t("，", ", ")) }
}
