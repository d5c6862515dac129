//! Field specs for agents, queues, business hours and prompts.

use super::{CONTENT_TYPES, FieldSpec, LANGUAGES, Widget, field};

pub(super) fn fields(schema: &str) -> &'static [FieldSpec] {
    match schema {
        "AgentDocument" => {
            const {
                &[
                field("number", "坐席工号", "Agent number"),
                field("name", "姓名", "Name"),
                field("queues", "队列", "Queues").hint("数字表示梯队，越小越优先。第 1 梯队无人空闲时才分配给第 2 梯队。", "The number is the agent's tier. Tier 2 gets calls only when no tier 1 agent is available."),
                field("skills", "技能", "Skills").hint("1 到 10，10 最熟练。", "Proficiency from 1 (lowest) to 10 (highest)."),
                field("phone", "接听方式", "Phone type"),
                field("pstn_number", "普通电话号码", "PSTN phone number"),
                field("reached_off_duty", "签出后转接到普通电话", "Forward to PSTN phone when signed out"),
                field("auto_answer", "自动接听", "Auto-answer").advanced(),
                field("caller_id", "外呼显示号码", "Outbound caller ID").widget(Widget::Reference("caller-ids")).advanced(),
                field("caller_id_pool", "外呼号码池", "Caller ID pool").hint("优先于外呼显示号码。", "Takes precedence over the caller ID.").widget(Widget::Reference("caller-id-pools")).advanced(),
                field("applications", "应用", "Applications").widget(Widget::Reference("applications")).advanced(),
                field("user", "控制台用户", "Console user").widget(Widget::Example("name@example.com")).advanced(),
                field("password", "电话条密码", "Phone bar password").advanced(),
                field("sip_password", "SIP 话机密码", "SIP phone password").advanced(),
            ]
            }
        }
        "QueueDocument" => {
            const {
                &[
                    field("name", "标识", "Name"),
                    field("title", "名称", "Display name"),
                    field("strategy", "分配策略", "Routing strategy"),
                    field("priority", "优先级", "Priority")
                        .hint(
                            "1 到 10，数值越大越优先。",
                            "1 to 10. Higher values are served first.",
                        )
                        .advanced(),
                    field("schedule", "工作时间", "Business hours")
                        .widget(Widget::Reference("schedules")),
                    field("ring_s", "振铃超时（秒）", "Ring timeout (seconds)"),
                    field("wrap_up_s", "话后整理时长（秒）", "Wrap-up time (seconds)"),
                    field(
                        "pause_after_missed",
                        "自动置忙的漏接次数",
                        "Missed calls before auto-pause",
                    )
                    .advanced(),
                    field("same_agent_days", "优先上次坐席（天）", "Last-agent routing (days)")
                        .advanced(),
                    field("skills", "所需技能", "Required skills"),
                    field(
                        "any_skill_after_s",
                        "放宽技能要求的等待时长（秒）",
                        "Ignore skills after (seconds)",
                    )
                    .advanced(),
                    field("application", "语音文件所属应用", "Application for audio files")
                        .widget(Widget::Reference("applications")),
                    field("welcome", "欢迎语", "Greeting"),
                    field("music", "等待音乐", "Hold music").widget(Widget::Audio),
                    field("announcements", "排队播报", "Queue announcements"),
                    field("agent_hears", "坐席接听提示音", "Agent whisper").advanced(),
                    field("max_waiting", "最大排队人数", "Max queue length"),
                    field("when_full", "队列已满时转到", "When the queue is full"),
                    field("max_wait_s", "最长等待时间（秒）", "Max wait (seconds)"),
                    field("when_late", "排队超时后转到", "On queue timeout"),
                    field("when_nobody", "无人值班时转到", "When no agents are on duty").advanced(),
                    field("when_closed", "非工作时间转到", "Outside business hours"),
                    field("call_back", "预约回拨", "Call-back offer").advanced(),
                    field("service_level", "服务水平", "Service level").advanced(),
                    field("dispositions", "通话小结选项", "Dispositions").advanced(),
                    field("record", "录音", "Record calls").advanced(),
                ]
            }
        }
        "AnnouncementDocument" => {
            const {
                &[
                    field("say", "播放", "Prompt"),
                    field("after_s", "首次播报延迟（秒）", "Initial delay (seconds)"),
                    field("every_s", "重复间隔（秒）", "Repeat interval (seconds)"),
                ]
            }
        }
        "CallBackDocument" => {
            const {
                &[
                    field("after_s", "提示前等待时长（秒）", "Offer after (seconds)"),
                    field("say", "播放", "Prompt"),
                    field("key", "确认键", "Confirmation key").widget(Widget::Example("1")),
                ]
            }
        }
        "ServiceLevelDocument" => {
            const {
                &[
                    field("percent", "目标接听率（%）", "Target (%)"),
                    field("within_s", "目标应答时间（秒）", "Answer threshold (seconds)"),
                ]
            }
        }
        "SayDocument" => {
            const {
                &[
                    field("type", "类型", "Type").widget(CONTENT_TYPES),
                    field("content", "内容", "Content").widget(Widget::Audio),
                    field("lang", "语言", "Language").widget(LANGUAGES),
                    field("fallback", "备用语音文件", "Fallback audio")
                        .hint("合成失败或超时后播放。", "Played if synthesis fails or is too slow.")
                        .widget(Widget::Fallback),
                ]
            }
        }
        "ScheduleDocument" => {
            const {
                &[
                    field("name", "标识", "Name"),
                    field("title", "名称", "Display name"),
                    field("zone", "时区", "Time zone").widget(Widget::TimeZone),
                    field("hours", "每周工作时段", "Weekly hours")
                        .hint("未设置时段的日期视为休息。", "Days without hours are closed."),
                    field("special_days", "节假日和调休", "Special days"),
                    field("national_calendar", "遵循法定节假日", "Follow the national calendar").hint(
                        "使用平台统一的节假日和调休安排；上面单独设置的日期优先。",
                        "Uses the platform's holidays and make-up workdays. Special days take precedence.",
                    ),
                ]
            }
        }
        "OpenHoursDocument" => {
            const {
                &[
                    field("days", "星期", "Days").widget(Widget::Days),
                    field("from", "开始时间", "From").widget(Widget::Time),
                    field("to", "结束时间", "To").widget(Widget::Time),
                ]
            }
        }
        "SpecialDaysDocument" => {
            const {
                &[
                    field("from", "开始日期", "From").widget(Widget::Date),
                    field("to", "结束日期", "To").widget(Widget::Date),
                    field("title", "名称", "Display name"),
                    field("hours", "营业时段", "Hours")
                        .hint("留空表示全天休息。", "Leave empty to close all day."),
                ]
            }
        }
        "HoursDocument" => {
            const {
                &[
                    field("from", "开始时间", "From").widget(Widget::Time),
                    field("to", "结束时间", "To").widget(Widget::Time),
                ]
            }
        }
        "DestinationDocument" => {
            const {
                &[
                    field("queue", "队列", "Queue").widget(Widget::Reference("queues")),
                    field("flow", "语音导航", "Flow").widget(Widget::Reference("flows")),
                    field("agent", "坐席", "Agent").widget(Widget::Reference("agents")),
                    field("number", "外部号码", "External number"),
                ]
            }
        }
        _ => &[],
    }
}
