//! Labels for API values that several pages show.

use leptos::prelude::AnyView;

use crate::api::types::Role;
use crate::components::{Tone, badge};
use crate::lang::t;
use crate::names::{self, Kind};

pub fn call_type(kind: &str) -> &'static str {
    match kind {
        "notice" => t("语音通知", "Voice notification"),
        "captcha" => t("语音验证码", "Voice verification code"),
        "batch" => t("批量通知", "Batch"),
        "click" => t("点击呼叫", "Click-to-call"),
        "campaign" => t("外呼任务", "Campaign"),
        "inbound" => t("呼入", "Inbound"),
        "agent" => t("坐席外呼", "Agent call"),
        "queue" => t("队列外呼", "Queue call"),
        "flow" => t("语音导航外呼", "Flow call"),
        _ => t("其他", "Other"),
    }
}

/// The classes of carrier announcement, with their Chinese and English labels.
pub const ANNOUNCEMENTS: &[(&str, &str, &str)] = &[
    ("switched_off", "关机", "Switched off"),
    ("nonexistent", "空号", "Number does not exist"),
    ("out_of_credit", "停机", "Out of credit"),
    ("busy", "通话中", "On another call"),
    ("unreachable", "无法接通", "Unreachable"),
    ("call_reminder", "来电提醒", "Call reminder"),
    ("restricted", "呼叫受限", "Calls restricted"),
    ("voicemail", "语音信箱", "Voicemail"),
];

pub fn announcement(class: &str) -> &'static str {
    let known = ANNOUNCEMENTS.iter().find(|(name, ..)| *name == class);
    known.map_or(t("其他", "Other"), |(_, zh, en)| t(zh, en))
}

/// What became of an inbound call.
pub fn inbound_outcome(outcome: &str) -> &'static str {
    match outcome {
        "answered" => t("已接听", "Answered"),
        "self_service" => t("自助服务", "Self-service"),
        "ivr_abandoned" => t("IVR 放弃", "Abandoned in IVR"),
        "queue_abandoned" => t("排队放弃", "Abandoned in queue"),
        "voicemail" => t("已留言", "Left a voicemail"),
        "call_back" => t("已预约回呼", "Call-back requested"),
        "closed" => t("非工作时间", "Outside hours"),
        "unanswered" => t("坐席未接", "No agent answered"),
        "blocked" => t("已拦截", "Blocked"),
        _ => t("系统中断", "Interrupted"),
    }
}

pub fn survey_result(result: &str) -> &'static str {
    match result {
        "not_offered" => t("未邀评", "Not offered"),
        "offered" => t("已邀评", "Offered"),
        "no_input" => t("未评价", "No input"),
        "rated" => t("已评价", "Rated"),
        "satisfied" => t("4–5 分", "Score 4–5"),
        "neutral" => t("3 分", "Score 3"),
        "dissatisfied" => t("1–2 分", "Score 1–2"),
        _ => "",
    }
}

/// A call's score and its wording, or else why it has none.
pub fn rating(call: &crate::api::types::CallSummary) -> String {
    if call.survey_score.is_empty() {
        return survey_result(&call.survey_status).to_owned();
    }
    format!("{}{} {}", call.survey_score, t(" 分", "/5"), call.survey_label)
}

pub fn inbound_outcome_badge(outcome: &str) -> AnyView {
    let tone = match outcome {
        "answered" => Tone::Good,
        "self_service" | "call_back" | "closed" | "blocked" => Tone::Neutral,
        "voicemail" | "ivr_abandoned" => Tone::Warn,
        _ => Tone::Bad,
    };
    badge(tone, inbound_outcome(outcome))
}

/// A customer's number, which a caller may withhold.
pub fn customer(number: &str) -> &str {
    if number.is_empty() { t("未知号码", "Unknown number") } else { number }
}

/// A party to a conversation.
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

/// Describes what a scope allows.
pub fn scope(scope: &str) -> &str {
    match scope {
        "notices:send" => t("发送通知和验证码", "Send voice notifications and verification codes"),
        "calls:dial" => t("点击呼叫", "Click-to-call"),
        "calls:read" => t("查看通话和话单", "View calls and call records"),
        "numbers:read" => t("查看完整号码", "View full phone numbers"),
        "recordings:read" => t("播放录音", "Play recordings"),
        "deliveries:read" => t("查看回调", "View callbacks"),
        "deliveries:resend" => t("重发回调", "Resend callbacks"),
        "media:read" => t("查看语音文件", "View audio files"),
        "media:write" => t("管理语音文件", "Manage audio files"),
        "keys:manage" => t("管理密钥", "Manage keys"),
        "settings:read" => t("查看设置", "View settings"),
        "settings:write" => t("修改设置", "Edit settings"),
        "users:manage" => t("管理用户", "Manage users"),
        "audit:read" => t("查看审计和请求日志", "View audit and request logs"),
        "billing:read" => t("查看余额和账单", "View the balance and statements"),
        "accounts:manage" => t("管理和进入子账号", "Manage and access sub-accounts"),
        other => other,
    }
}

/// A policy or campaign rule that delays or blocks a call.
pub fn call_rule(name: &str) -> &str {
    match name {
        "emergency" => t("紧急号码", "Emergency number"),
        "caller_id_owned" => t("显示号码不属于本账号", "Caller ID not in this account"),
        "caller_id_for_application" => t("应用无权使用显示号码", "Caller ID not allowed"),
        "caller_id_default" => t("没有可用的显示号码", "No available caller ID"),
        "destination_class" => t("号码类型未开通", "Destination not enabled"),
        "do_not_call" => t("在免打扰名单中", "On the do-not-call list"),
        "callee_cap" => t("已达被叫频次上限", "Callee limit reached"),
        "trunk_configured" => t("显示号码未配置线路", "Caller ID has no trunk"),
        "route_trunks" => t("路由中没有可用线路", "No trunk on the route"),
        "trunks_down" => t("线路均已中断", "All trunks down"),
        "rated" => t("被叫号码没有费率", "No rate for the number"),
        "platform_do_not_call" => t("在平台禁呼名单中", "On the platform's do-not-call list"),
        "number_limit" => t("已达平台的号码频次上限", "Platform limit per number reached"),
        "content_approved" => t("内容未通过审核", "Content not approved"),
        "funds" => t("余额不足", "Out of funds"),
        "daily_spend" => t("已达每日消费上限", "Daily spending limit reached"),
        "monthly_spend" => t("已达每月消费上限", "Monthly spending limit reached"),
        "passed" => t("规则校验通过", "Policy check passed"),
        "schedule_over" => t("任务已到结束时间", "Campaign ended"),
        "not_started" => t("任务尚未开始", "Campaign not started"),
        "retry_pause" => t("等待重呼", "Waiting to retry"),
        "day_cap" => t("已达每日上限", "Daily limit reached"),
        "week_cap" => t("已达每周上限", "Weekly limit reached"),
        "calling_window" => t("不在呼叫时段内", "Outside calling hours"),
        "caller_ids_rest" => t("显示号码均在冷却中", "All caller IDs cooling down"),
        "queue_max_wait" => t("等待线路超时", "Timed out waiting for a line"),
        "campaign_paused" => t("任务已暂停", "Campaign paused"),
        "campaign_cancelled" => t("任务已取消", "Campaign cancelled"),
        other => other,
    }
}

/// A policy limit or default.
pub fn policy_rule(name: &str) -> &str {
    match name {
        "zone" => t("时区", "Time zone"),
        "max_calls" => t("最大并发数", "Max concurrent calls"),
        "max_cps" => t("每秒呼叫上限（CPS）", "CPS limit"),
        "speech_chars_per_min" => t("每分钟合成字数", "Speech characters per minute"),
        "queue_max_len" => t("最大排队数", "Max queued calls"),
        "calls_per_callee_a_day" => t("单个被叫每日上限", "Daily limit per callee"),
        "calls_per_callee_a_week" => t("单个被叫每周上限", "Weekly limit per callee"),
        "cdr_keep_days" => t("话单保留天数", "Call record retention (days)"),
        "ring_ms" => t("振铃超时（毫秒）", "Ring timeout (ms)"),
        "max_duration_ms" => t("最大通话时长（毫秒）", "Max call duration (ms)"),
        "max_plays" => t("最大播放次数", "Max play count"),
        "captcha_times" => t("验证码播放次数", "Verification code play count"),
        "queue_max_wait.notices_s" => {
            t("通知最长排队（秒）", "Max queue time for notifications (seconds)")
        }
        "queue_max_wait.captchas_s" => {
            t("验证码最长排队（秒）", "Max queue time for verification codes (seconds)")
        }
        "live_share_percent" => t(
            "为验证码和点击呼叫预留的并发（%）",
            "Capacity reserved for verification codes and click-to-call (%)",
        ),
        "batch_max_numbers" => t("每批号码上限", "Max numbers per batch"),
        "batch_max_waiting" => t("批量通知待呼号码上限", "Max pending batch numbers"),
        "campaign_hours" => t("允许外呼的时段", "Campaign calling hours"),
        "batch_hours" => t("批量外呼的时段", "Batch calling hours"),
        "number_limits.per_minute" => t("同一号码每分钟呼叫上限", "Calls per number a minute"),
        "number_limits.per_hour" => t("同一号码每小时呼叫上限", "Calls per number an hour"),
        "number_limits.per_day" => t("同一号码每天呼叫上限", "Calls per number a day"),
        "number_limits.calls" => t("号码频次上限的适用范围", "Limits per number apply to"),
        "min_keep_days" => t("最短保留天数", "Minimum retention (days)"),
        "speech_label" => t("合成语音标识", "Label on synthetic speech"),
        _ => "",
    }
}

pub fn policy_value(value: &str) -> &str {
    match value {
        "automated" => t("自动外呼（含验证码）", "Automated calls, including codes"),
        "all" => t("全部外呼", "All outbound calls"),
        "spoken" => t("语音提示", "Spoken"),
        "rhythm" => t("节奏提示音", "Tone rhythm"),
        other => other,
    }
}

/// The display name of one of the account's pause reasons, or of a built-in one. Tracked.
pub fn pause_reason(cause: &str) -> String {
    let title = names::of(Kind::PauseReason, cause);
    let label = match title.as_str() {
        "break" => t("小休", "break"),
        "meal" => t("用餐", "meal"),
        "meeting" => t("会议", "meeting"),
        "training" => t("培训", "training"),
        "missed" => t("漏接", "missed calls"),
        "unreachable" => t("掉线", "unreachable"),
        "no_audio" => t("音频未接通", "no audio"),
        "no_microphone" => t("无麦克风", "no microphone"),
        other => other,
    };
    label.to_owned()
}

pub fn activity_badge(activity: &str, pause_cause: Option<&str>) -> AnyView {
    let cause = pause_reason(pause_cause.unwrap_or_default());
    match activity {
        "ready" => badge(Tone::Good, t("空闲", "Ready")),
        "ringing" => badge(Tone::Busy, t("振铃中", "Ringing")),
        "talking" => badge(Tone::Busy, t("通话中", "Talking")),
        "wrap_up" => badge(Tone::Warn, t("话后整理", "Wrap-up")),
        "paused" if cause.is_empty() => badge(Tone::Warn, t("暂停", "Paused")),
        "paused" => badge(Tone::Warn, &format!("{}{cause}", t("暂停：", "Paused: "))),
        _ => badge(Tone::Neutral, t("未签入", "Signed out")),
    }
}
