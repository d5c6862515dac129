//! The defaults of fields that are left empty. A browser test compares these with the API
//! reference.

use crate::lang::t;

/// A field's default: a value as the document would have it, or a phrase. Empty if it has none.
pub fn default(schema: &str, field: &str) -> &'static str {
    match (schema, field) {
        ("TrunkDocument", "enabled" | "rescue_calls")
        | ("ApplicationDocument", "record_agent_calls")
        | ("QueueDocument", "record")
        | ("MediaDocument", "normalise") => "true",

        ("TrunkDocument", "number_format") => "national",
        ("TrunkDocument", "identity") => "p_asserted_identity",
        ("TrunkDocument" | "AgentDocument", "srtp") => "off",
        ("TrunkDocument", "reliable") => "supported",
        ("TrunkDocument", "probe_s") => "30",
        ("TrunkDocument", "register_expires_s") => "3600",
        ("TrunkDocument", "codecs") => "PCMA, PCMU",
        ("TrunkDocument", "caller_format") => t("跟随号码格式", "Follow number format"),
        ("TrunkDocument", "session_timer") => t("30 分钟", "30 minutes"),
        ("TrunkDocument", "register_user") => t("同用户名", "The username"),
        ("TrunkDocument", "tls") => t("系统证书库", "The system trust store"),
        ("SessionIntervalsDocument", "interval_s") => "1800",
        ("SessionIntervalsDocument", "min_s") => "90",
        ("SessionIntervalsDocument", "refresher") => t("由对端决定", "The peer chooses"),

        ("RateDocument", "direction") => "outbound",
        ("RateDocument", "first_block_s" | "increment_s") => "60",
        ("RateDocument", "connection_fee") | ("BillingDocument", "credit_limit") => "0",
        ("BillingDocument", "low_balance") => t("不预警", "No alert"),

        ("AccountDocument", "status") => "active",
        ("AccountDocument", "zone")
        | ("LimitsDocument", "queue_max_len")
        | ("ApplicationDocument", "recording_keep_days" | "recording_link_s") => {
            t("平台设置", "Platform setting")
        }
        ("AccountDocument", "limits")
        | ("LimitsDocument" | "CampaignCaps", _)
        | ("BillingDocument", "daily_limit" | "monthly_limit")
        | ("NewCampaign", "caps")
        | ("TrunkDocument", "max_calls" | "max_cps")
        | ("QueueDocument", "max_waiting" | "max_wait_s") => t("不限", "No limit"),
        ("CallerIdDocument" | "AgentDocument", "applications")
        | ("InboundNumberDocument", "trunks") => t("全部", "All"),
        ("InboundNumberDocument", "to") => t("由应用决定", "The application decides"),
        ("CallerIdDocument", "position") => t("排在最后", "Last"),

        ("AgentDocument", "phone") => "browser",
        ("AgentDocument", "caller_id") | ("BatchNoticeRequest", "from") => {
            t("应用的首个号码", "Application's first")
        }
        ("AgentDocument", "when_unanswered") => t("挂断", "Hang up"),
        ("QueueDocument", "strategy") => "longest_idle",
        ("QueueDocument" | "QueueStepDocument", "priority") => "5",
        ("QueueDocument", "ring_s") => "20",
        ("QueueDocument", "wrap_up_s") => "0",
        ("QueueDocument", "pause_after_missed") | ("CollectStepDocument", "min_digits") => "1",
        ("QueueDocument", "schedule") => t("全天开放", "Always open"),
        ("QueueDocument", "resume_after_s") => t("不自动恢复", "Never"),
        ("QueueDocument", "wrap_up_extension_s") => "120",
        ("PauseReasonDocument", "position") => "50",
        ("QueueDocument", "any_skill_after_s") => t("不放宽", "Never"),
        ("QueueDocument", "music") => t("回铃音", "Ringback tone"),
        ("QueueDocument", "service_level") => t("20 秒内接听 80%", "80% within 20 seconds"),
        ("QueueDocument", "when_nobody") => t("继续等待", "Keep waiting"),
        ("QueueDocument", "when_full" | "when_late" | "when_closed") => {
            t("播放提示后挂断", "Announce, hang up")
        }
        ("AnnouncementDocument", "after_s") | ("TransferStepDocument", "ring_s") => "30",
        ("AnnouncementDocument", "every_s") => t("只播一次", "Play once"),
        ("ScheduleDocument" | "NewCampaign", "zone") => t("账号时区", "Account's time zone"),
        ("OpenHoursDocument" | "CallingWindow", "days") => t("每天", "Every day"),
        ("SayDocument", "fallback") => t("提示音", "Beep"),
        ("SayDocument" | "NewCampaign" | "MessageTemplateDocument", "lang")
        | ("NoticeContent", "lang") => "zh",
        ("CampaignContent", "lang") => t("同播报语言", "Campaign language"),

        ("MenuStepDocument" | "CollectStepDocument" | "AskStepDocument", "wait_s")
        | ("StreamStepDocument", "wait_s") => "5",
        ("StreamStepDocument", "max_s") => "1800",
        ("MenuStepDocument" | "CollectStepDocument", "times")
        | ("NewCampaign" | "BatchNoticeRequest", "times") => "2",
        ("CollectStepDocument", "max_digits") => "32",
        ("CollectStepDocument", "end_key") => "#",
        ("VoicemailStepDocument", "max_s") => "120",
        ("VoicemailStepDocument", "next") | ("TransferStepDocument", "otherwise") => {
            t("挂断", "Hang up")
        }
        _ => "",
    }
}
