//! Agents, queues, business hours, and what callers hear.

use super::{CONTENTS, How, LANGUAGES, Word, w};

pub(super) fn words(schema: &str) -> &'static [Word] {
    match schema {
        "AgentDocument" => {
            const {
                &[
                w("number", "坐席工号", "Agent number"),
                w("name", "姓名", "Name"),
                w("queues", "队列", "Queues").hint("数字表示梯队，越小越优先。第 1 梯队无人空闲时才分配给第 2 梯队。", "The number is the agent's tier. Tier 2 gets calls only when no tier 1 agent is available."),
                w("skills", "技能", "Skills").hint("1 到 10，10 最熟练。", "Proficiency from 1 (lowest) to 10 (highest)."),
                w("phone", "接听方式", "Phone type"),
                w("pstn_number", "普通电话号码", "PSTN phone number"),
                w("reached_off_duty", "签出后转接到普通电话", "Forward to PSTN phone when signed out"),
                w("auto_answer", "自动接听", "Auto-answer").rare(),
                w("caller_id", "外呼显示号码", "Outbound caller ID").how(How::Of("caller-ids")).rare(),
                w("caller_id_pool", "外呼号码池", "Caller ID pool").hint("优先于外呼显示号码。", "Takes precedence over the caller ID.").how(How::Of("caller-id-pools")).rare(),
                w("applications", "应用", "Applications").how(How::Of("applications")).rare(),
                w("user", "控制台用户", "Console user").how(How::Like("name@example.com")).rare(),
                w("password", "电话条密码", "Phone bar password").rare(),
                w("sip_password", "SIP 话机密码", "SIP phone password").rare(),
            ]
            }
        }
        "QueueDocument" => {
            const {
                &[
                    w("name", "标识", "Name"),
                    w("title", "名称", "Display name"),
                    w("strategy", "分配策略", "Routing strategy"),
                    w("priority", "优先级", "Priority")
                        .hint(
                            "1 到 10，数值越大越优先。",
                            "1 to 10. Higher values are served first.",
                        )
                        .rare(),
                    w("schedule", "工作时间", "Business hours").how(How::Of("schedules")),
                    w("ring_s", "振铃超时（秒）", "Ring timeout (seconds)"),
                    w("wrap_up_s", "话后整理时长（秒）", "Wrap-up time (seconds)"),
                    w("pause_after_missed", "自动置忙的漏接次数", "Missed calls before auto-pause")
                        .rare(),
                    w("same_agent_days", "优先上次坐席（天）", "Last-agent routing (days)").rare(),
                    w("skills", "所需技能", "Required skills"),
                    w(
                        "any_skill_after_s",
                        "放宽技能要求的等待时长（秒）",
                        "Ignore skills after (seconds)",
                    )
                    .rare(),
                    w("application", "语音文件所属应用", "Application for audio files")
                        .how(How::Of("applications")),
                    w("welcome", "欢迎语", "Greeting"),
                    w("music", "等待音乐", "Hold music").how(How::Audio),
                    w("announcements", "排队播报", "Queue announcements"),
                    w("agent_hears", "坐席接听提示音", "Agent whisper").rare(),
                    w("max_waiting", "最大排队人数", "Max queue length"),
                    w("when_full", "队列已满时转到", "When the queue is full"),
                    w("max_wait_s", "最长等待时间（秒）", "Max wait (seconds)"),
                    w("when_late", "排队超时后转到", "On queue timeout"),
                    w("when_nobody", "无人值班时转到", "When no agents are on duty").rare(),
                    w("when_closed", "非工作时间转到", "Outside business hours"),
                    w("call_back", "预约回拨", "Call-back offer").rare(),
                    w("service_level", "服务水平", "Service level").rare(),
                    w("dispositions", "通话小结选项", "Dispositions").rare(),
                    w("record", "录音", "Record calls").rare(),
                ]
            }
        }
        "AnnouncementDocument" => {
            const {
                &[
                    w("say", "播放", "Prompt"),
                    w("after_s", "首次播报延迟（秒）", "Initial delay (seconds)"),
                    w("every_s", "重复间隔（秒）", "Repeat interval (seconds)"),
                ]
            }
        }
        "CallBackDocument" => {
            const {
                &[
                    w("after_s", "提示前等待时长（秒）", "Offer after (seconds)"),
                    w("say", "播放", "Prompt"),
                    w("key", "确认键", "Confirmation key").how(How::Like("1")),
                ]
            }
        }
        "ServiceLevelDocument" => {
            const {
                &[
                    w("percent", "目标接听率（%）", "Target (%)"),
                    w("within_s", "目标应答时间（秒）", "Answer threshold (seconds)"),
                ]
            }
        }
        "SayDocument" => {
            const {
                &[
                    w("type", "类型", "Type").how(CONTENTS),
                    w("content", "内容", "Content").how(How::Audio),
                    w("lang", "语言", "Language").how(LANGUAGES),
                    w("fallback", "备用语音文件", "Fallback audio")
                        .hint("合成失败或超时后播放。", "Played if synthesis fails or is too slow.")
                        .how(How::Fallback),
                ]
            }
        }
        "ScheduleDocument" => {
            const {
                &[
                    w("name", "标识", "Name"),
                    w("title", "名称", "Display name"),
                    w("zone", "时区", "Time zone").how(How::Zone),
                    w("hours", "每周工作时段", "Weekly hours")
                        .hint("未设置时段的日期视为休息。", "Days without hours are closed."),
                    w("special_days", "节假日和调休", "Special days"),
                    w("national_calendar", "遵循法定节假日", "Follow the national calendar").hint(
                        "使用平台统一的节假日和调休安排；上面单独设置的日期优先。",
                        "Uses the platform's holidays and make-up workdays. Special days take precedence.",
                    ),
                ]
            }
        }
        "OpenHoursDocument" => {
            const {
                &[
                    w("days", "星期", "Days").how(How::Days),
                    w("from", "开始时间", "From").how(How::Time),
                    w("to", "结束时间", "To").how(How::Time),
                ]
            }
        }
        "SpecialDaysDocument" => {
            const {
                &[
                    w("from", "开始日期", "From").how(How::Date),
                    w("to", "结束日期", "To").how(How::Date),
                    w("title", "名称", "Display name"),
                    w("hours", "营业时段", "Hours")
                        .hint("留空表示全天休息。", "Leave empty to close all day."),
                ]
            }
        }
        "HoursDocument" => {
            const {
                &[
                    w("from", "开始时间", "From").how(How::Time),
                    w("to", "结束时间", "To").how(How::Time),
                ]
            }
        }
        "DestinationDocument" => {
            const {
                &[
                    w("queue", "队列", "Queue").how(How::Of("queues")),
                    w("flow", "语音导航", "Flow").how(How::Of("flows")),
                    w("agent", "坐席", "Agent").how(How::Of("agents")),
                    w("number", "外部号码", "External number"),
                ]
            }
        }
        _ => &[],
    }
}
