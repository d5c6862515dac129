//! Labels for steps, links and simulator events.

use serde_json::Value;
use yunling_console_pure::flow::{self, Link};

use crate::forms;
use crate::lang::t;
use crate::names::{self, Kind};

pub fn kind(kind: &str) -> &'static str {
    forms::labels("StepDocument").find(|(name, _)| *name == kind).map_or("", |(_, label)| label)
}

pub fn icon_name(kind: &str) -> &'static str {
    match kind {
        "play" => "media",
        "menu" => "app",
        "collect" => "number",
        "hours" => "clock",
        "choose" => "flow",
        "rate" => "star",
        "ask" => "request",
        "stream" => "live",
        "queue" => "agent",
        "transfer" => "phone",
        "voicemail" => "voicemail",
        _ => "cross",
    }
}

/// A step's kind and its main setting.
pub fn summary(step: &Value) -> String {
    let (name, settings) = flow::kind(step);
    let (field, value) = match name {
        "rate" if settings["score"].is_number() => {
            return format!("{} · {}", kind(name), settings["score"]);
        }
        "play" => ("", &settings["say"][0]["content"]),
        "collect" => ("", &settings["keep_as"]),
        "choose" => ("by", &settings["by"]),
        "queue" => ("queue", &settings["queue"]),
        "transfer" => flow::kind(&settings["to"]),
        _ => ("", &Value::Null),
    };
    let Some(value) = value.as_str() else { return kind(name).to_owned() };
    let setting = match field {
        "by" => variable(value).to_owned(),
        _ if settings["say"][0]["type"] == "phrase" => forms::phrase_label(value).to_owned(),
        _ => target(field, value),
    };
    format!("{} · {setting}", if name == "queue" { t("队列", "Queue") } else { kind(name) })
}

/// The display name of what a step or a simulated call is directed to.
pub fn target(kind: &str, key: &str) -> String {
    match kind {
        "queue" => names::of(Kind::Queue, key),
        "flow" => names::of(Kind::Flow, key),
        "agent" | "transfer" => names::of(Kind::Agent, key),
        _ => key.to_owned(),
    }
}

pub fn variable(name: &str) -> &str {
    match name {
        "caller" => t("客户号码", "Caller"),
        "caller_list" => t("来电名单", "List membership"),
        "called" => t("热线号码", "Hotline"),
        other => other,
    }
}

pub fn link<'a>(kind: &str, link: &Link<'a>) -> &'a str {
    link.key.unwrap_or(match (kind, link.field) {
        (_, "open") => t("工作时间内", "open"),
        (_, "closed") => t("非工作时间", "closed"),
        (_, "holiday") => t("节假日", "holiday"),
        ("collect" | "ask", "next") => t("成功", "success"),
        (_, "next") => t("下一步", "next"),
        ("ask" | "stream", _) => t("失败", "failure"),
        ("queue" | "transfer", _) => t("无人接听", "no answer"),
        ("choose", _) => t("都不符合", "no match"),
        _ => t("超时或按错时", "no valid key"),
    })
}

pub fn event(name: &str) -> &str {
    match name {
        "say" => t("播放", "Play"),
        "key" => t("按键", "Key"),
        "invalid_key" => t("无效按键", "Invalid key"),
        "timeout" => t("超时", "Timeout"),
        "ask_failed" => t("请求失败", "Request failed"),
        "stream_failed" => t("媒体流失败", "Stream failed"),
        "queue_left" => t("离开队列", "Left the queue"),
        "transfer_failed" => t("转接失败", "Transfer failed"),
        "warning" => t("警告", "Warning"),
        "ask" | "stream" | "queue" | "transfer" | "voicemail" | "rate" | "hang_up" => kind(name),
        other => other,
    }
}

/// Why a request, transfer or queue visit failed.
pub fn cause(cause: &str) -> &str {
    match cause {
        "error" => t("请求失败", "Request fails"),
        "no_answer" => t("无人接听", "No answer"),
        "full" => t("队列已满", "Queue full"),
        "key" => t("按键转出", "Exit key"),
        "late" => t("排队超时", "Queue timeout"),
        "nobody" => t("无人值班", "No agents"),
        "closed" => t("非工作时间", "Closed"),
        other => other,
    }
}
