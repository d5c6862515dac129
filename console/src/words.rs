//! Words of the API that several pages show.

use leptos::prelude::AnyView;

use crate::api::types::Role;
use crate::lang::t;
use crate::part::{Tone, badge};

/// What kind of request a call was made for.
pub fn kind(kind: &str) -> &'static str {
    match kind {
        "notice" => t("语音通知", "Notice"),
        "captcha" => t("语音验证码", "Captcha"),
        "batch" => t("批量通知", "Batch"),
        "click" => t("点击呼叫", "Click-to-call"),
        "campaign" => t("外呼任务", "Campaign"),
        "inbound" => t("呼入", "Inbound"),
        "agent" => t("坐席外呼", "Agent call"),
        "queue" => t("队列外呼", "Queue call"),
        _ => t("其他", "Other"),
    }
}

/// One party of a conversation.
pub fn party(party: &str) -> &'static str {
    match party {
        "caller" => t("主叫", "Caller"),
        "agent" => t("坐席", "Agent"),
        "customer" => t("客户", "Customer"),
        "supervisor" => t("班长", "Supervisor"),
        "third_party" => t("第三方", "Third party"),
        _ => t("被叫", "Callee"),
    }
}

/// What a user is.
pub fn role(role: Role) -> &'static str {
    match role {
        Role::Operator => t("平台运营", "Operator"),
        Role::Owner => t("所有者", "Owner"),
        Role::Admin => t("管理员", "Admin"),
        Role::Analyst => t("分析员", "Analyst"),
        Role::Supervisor => t("班长", "Supervisor"),
        Role::Agent => t("坐席", "Agent"),
    }
}

/// What a scope allows.
pub fn scope(scope: &str) -> &str {
    match scope {
        "notices:send" => t("发送通知和验证码", "Send notices and captchas"),
        "calls:dial" => t("点击呼叫", "Click-to-call"),
        "calls:read" => t("查看通话和话单", "Read calls and records"),
        "numbers:read" => t("查看完整号码", "See whole numbers"),
        "recordings:read" => t("听录音", "Listen to recordings"),
        "deliveries:read" => t("查看回调", "Read callbacks"),
        "deliveries:resend" => t("重发回调", "Send callbacks again"),
        "media:read" => t("查看语音文件", "Read the media library"),
        "media:write" => t("更改语音文件", "Change the media library"),
        "keys:manage" => t("管理密钥", "Manage keys"),
        "settings:read" => t("查看设置", "Read settings"),
        "settings:write" => t("更改设置", "Change settings"),
        "users:manage" => t("管理用户", "Manage users"),
        "audit:read" => t("查看审计和请求日志", "Read audit and request log"),
        "accounts:manage" => t("管理子账号并在其中操作", "Manage sub-accounts and act in them"),
        other => other,
    }
}

/// A limit or a usual value.
pub fn rule(name: &str) -> &str {
    match name {
        "zone" => t("时区", "Zone"),
        "max_calls" => t("并发通话", "Calls at once"),
        "max_cps" => t("每秒新呼叫", "New calls a second"),
        "queue_max_len" => t("排队的呼叫", "Calls that wait for a line"),
        "calls_per_callee_a_day" => t("每个被叫每天的呼叫", "Calls to one callee a day"),
        "calls_per_callee_a_week" => t("每个被叫每周的呼叫", "Calls to one callee a week"),
        "cdr_keep_days" => t("话单保留天数", "Days that call records are kept"),
        "ring_ms" => t("振铃时长（毫秒）", "Ringing, milliseconds"),
        "max_duration_ms" => t("最长通话（毫秒）", "Longest call, milliseconds"),
        "max_plays" => t("最多播放遍数", "Most plays"),
        "captcha_times" => t("验证码播放遍数", "Plays of a captcha"),
        "queue_max_wait.notices_s" => t("通知最长排队（秒）", "A notice waits at most, seconds"),
        "queue_max_wait.captchas_s" => {
            t("验证码最长排队（秒）", "A captcha waits at most, seconds")
        }
        "live_share_percent" => {
            t("留给验证码和点击呼叫的线路（%）", "Lines kept for live calls, percent")
        }
        "batch_max_numbers" => t("每批最多号码", "Numbers in a batch"),
        "batch_max_waiting" => t("批量中等待的号码", "Numbers of batches that wait"),
        "campaign_hours" => t("允许外呼的时段", "Hours in which campaigns may call"),
        "batch_hours" => t("批量外呼的时段", "Hours in which batches call"),
        _ => "",
    }
}

/// What an agent is doing, as a badge.
pub fn activity(activity: &str, pause_cause: Option<&str>) -> AnyView {
    let cause = match pause_cause.unwrap_or_default() {
        "break" => t("小休", "break"),
        "meal" => t("用餐", "meal"),
        "meeting" => t("会议", "meeting"),
        "training" => t("培训", "training"),
        "missed" => t("漏接", "missed calls"),
        "unreachable" => t("掉线", "unreachable"),
        other => other,
    };
    match activity {
        "ready" => badge(Tone::Good, t("就绪", "Ready")),
        "ringing" => badge(Tone::Busy, t("振铃中", "Ringing")),
        "talking" => badge(Tone::Busy, t("通话中", "Talking")),
        "wrap_up" => badge(Tone::Warn, t("话后整理", "Wrap-up")),
        "paused" if cause.is_empty() => badge(Tone::Warn, t("暂停", "Paused")),
        "paused" => badge(Tone::Warn, &format!("{}{cause}", t("暂停：", "Paused: "))),
        _ => badge(Tone::Plain, t("未签入", "Signed out")),
    }
}
