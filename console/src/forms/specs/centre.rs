//! Field specs for agents, queues, business hours and prompts.

use super::{
    FieldSpec, GENERAL, IDENTIFIER, LANGUAGES, REQUIRED_SKILLS, SAY_TYPES, SKILL, TITLE, Widget,
    field, section,
};

const QUEUE_TIERS: Widget = Widget::Map(&[
    field("", "队列", "Queue").widget(Widget::Reference("queues")),
    field("", "梯队", "Tier"),
]);
const EXIT_KEYS: Widget =
    Widget::Map(&[field("", "按键", "Key").widget(super::flow::KEYS), field("", "转到", "Go to")]);
const SKILL_LEVELS: Widget = Widget::Map(&[SKILL, field("", "熟练度", "Level")]);

pub(super) fn fields(schema: &str) -> &'static [FieldSpec] {
    match schema {
        "AgentDocument" => {
            const {
                &[
                    GENERAL,
                    field("number", "坐席工号", "Agent number").hint(
                        "2 到 12 位数字，用于登录和内线呼叫。",
                        "2 to 12 digits, for sign-in and internal calls.",
                    ),
                    field("name", "姓名", "Name"),
                    field("user", "关联用户", "Linked user")
                        .hint(
                            "该用户以此坐席的身份使用工作台。",
                            "This user works as the agent at the desk.",
                        )
                        .widget(Widget::Reference("users")),
                    section("来电分配", "Routing"),
                    field("queues", "所属队列", "Queues")
                        .hint(
                            "第 1 梯队无人空闲时，才分配给第 2 梯队。",
                            "Tier 2 gets calls only when no tier 1 agent is available.",
                        )
                        .widget(QUEUE_TIERS),
                    field("skills", "技能", "Skills")
                        .hint(
                            "熟练度为 1 到 10，10 最熟练。",
                            "Levels go from 1 (lowest) to 10 (highest).",
                        )
                        .widget(SKILL_LEVELS),
                    section("接听电话", "Phone"),
                    field("phone", "接听方式", "Phone type")
                        .hint("网页电话只需电脑和耳麦。", "The WebPhone needs only a headset."),
                    field("sip_password", "SIP 话机密码", "SIP phone password").hint(
                        "使用 SIP 话机时必填。话机功能码：*11 签入，*12 签出，*13 暂停（可加暂停原因的序号），*14 空闲，** 加工号代接同事，*8 代接所属队列。",
                        "Required for a SIP phone. Feature codes: *11 sign in, *12 sign out, *13 pause (optionally with a reason's number), *14 ready, ** and an agent number to pick up their call, *8 to pick up in own queues.",
                    ),
                    field("srtp", "SIP 话机通话加密（SRTP）", "SIP phone encryption (SRTP)").hint(
                        "须与话机上的设置一致，并建议使用 TLS。",
                        "Must match the phone's own setting. Use it with TLS.",
                    ),
                    field("pstn_number", "普通电话号码", "PSTN phone number").hint(
                        "手机或固话，使用普通电话时必填。",
                        "A mobile or landline. Required for a PSTN phone.",
                    ),
                    field("auto_answer", "自动接听", "Auto-answer")
                        .hint("提示音后直接接通。", "Connects after a tone."),
                    field(
                        "reached_off_duty",
                        "签出后转接到普通电话",
                        "Use PSTN phone when signed out",
                    ),
                    field("confirm_answer", "普通电话按 1 接听", "Press 1 to answer on PSTN phone")
                        .hint(
                            "防止客户被接入手机的语音信箱。10 秒内未按键算作未接。",
                            "Stops a mobile's voicemail from getting a customer. No key within 10 s counts as a missed call.",
                        ),
                    section("直呼来电", "Direct calls"),
                    field("when_unanswered", "未接时转到", "When not answered").hint(
                        "无人接听、占线、拒接或已签出时生效，不影响队列来电。",
                        "No answer, busy, declined or signed out. Not for queue calls.",
                    ),
                    field("direct_ring_s", "直呼振铃时长（秒）", "Direct ring time (seconds)")
                        .hint("设置了去向时默认 20 秒。", "20 by default if a destination is set."),
                    section("外呼", "Outbound calls"),
                    field("caller_id", "外呼显示号码", "Outbound caller ID")
                        .widget(Widget::Reference("caller-ids"))
                        .advanced(),
                    field("caller_id_pool", "外呼号码池", "Caller ID pool")
                        .hint("优先于外呼显示号码。", "Takes precedence over the caller ID.")
                        .widget(Widget::Reference("caller-id-pools"))
                        .advanced(),
                    section("业务系统集成", "Integration"),
                    field("password", "电话条密码", "Phone bar password")
                        .hint(
                            "仅用于嵌入业务系统的电话条。",
                            "Only for a phone bar in your own system.",
                        )
                        .advanced(),
                    field("applications", "应用", "Applications")
                        .widget(Widget::Reference("applications"))
                        .advanced(),
                ]
            }
        }
        "QueueDocument" => {
            const {
                &[
                    GENERAL,
                    TITLE,
                    field("record", "通话录音", "Record calls"),
                    section("来电分配", "Routing"),
                    field("strategy", "分配策略", "Routing strategy").hint("多名坐席空闲时，先分配给谁。", "Who gets the call when several agents are available."),
                    field("ring_s", "振铃超时（秒）", "Ring timeout (seconds)").hint("超时未接则改呼下一名坐席。", "The next agent is tried after this."),
                    field("wrap_up_s", "话后整理时长（秒）", "Wrap-up time (seconds)").hint("挂机后这段时间内不分配来电。", "An agent gets no calls for this long after each one."),
                    section("非工作时间", "Closed hours"),
                    field("schedule", "工作时间", "Business hours").widget(Widget::Reference("schedules")),
                    field("when_closed", "非工作时间转到", "Outside business hours"),
                    section("排队语音", "What callers hear"),
                    field("application", "语音文件所属应用", "Application for audio files").hint("从该应用的语音文件中选择。", "Audio files come from its library.").widget(Widget::Reference("applications")),
                    field("music", "等待音乐", "Hold music").widget(Widget::Audio),
                    field("welcome", "欢迎语", "Greeting").hint("进入队列时播放一次。", "Played once, on entering the queue."),
                    field("announcements", "排队播报", "Queue announcements").hint("等待期间播放。可用 {position} 播报排位，用 {wait_min} 播报预计等待的分钟数。", "Played during the wait. {position} is the caller's place, and {wait_min} the expected wait in minutes."),
                    section("溢出处理", "Overflow").hint("如需留言，请转到含留言步骤的语音导航。", "For voicemail, choose a flow with a voicemail step."),
                    field("max_waiting", "最大排队人数", "Max queue length"),
                    field("when_full", "队列已满时转到", "When the queue is full"),
                    field("max_wait_s", "最长等待时间（秒）", "Max wait (seconds)").on_new_line(),
                    field("when_late", "排队超时后转到", "On queue timeout"),
                    field("when_nobody", "无人值班时转到", "When no agents are on duty").on_new_line(),
                    field("exit_keys", "按键转出", "Exit keys").hint("客户排队时按键即可离开队列。请在欢迎语或排队播报中说明。", "A waiting caller presses one to leave the queue. Name them in the greeting or an announcement.").widget(EXIT_KEYS),
                    section("通话结束后", "After the call"),
                    field("survey", "满意度评价", "Satisfaction survey").hint("坐席挂机后，客户转入此语音导航。", "The customer enters this flow when the agent hangs up.").widget(Widget::Reference("flows")),
                    section("技能与优先级", "Skills and priority"),
                    REQUIRED_SKILLS.advanced(),
                    field("any_skill_after_s", "放宽技能要求的等待时长（秒）", "Ignore skills after (seconds)").advanced(),
                    field("priority", "优先级", "Priority").hint("1 到 10。坐席属于多个队列时，先接数值大的。", "1 to 10. Agents in several queues serve the highest first.").advanced(),
                    field("same_agent_days", "优先上次坐席（天）", "Last-agent routing (days)").hint("这些天内再次来电，优先找上次接听的坐席。", "Prefers the agent who served the caller within this period.").advanced(),
                    section("坐席接听", "Agents"),
                    field("pause_after_missed", "自动置忙的漏接次数", "Missed calls before auto-pause").advanced(),
                    field("resume_after_s", "自动恢复空闲（秒）", "End auto-pause after (seconds)").hint("仅用于漏接或掉线造成的暂停，且电话须可用。", "Only after missed calls or a lost connection, and if the phone is available.").advanced(),
                    field("wrap_up_extension_s", "话后整理最多延长（秒）", "Max wrap-up extension (seconds)").hint("0 表示不可延长。", "0 allows none.").advanced(),
                    field("agent_hears", "坐席接听提示音", "Agent whisper").hint("接通前只播放给坐席。", "Only the agent hears it, before the call connects.").advanced(),
                    field("dispositions", "通话小结选项", "Dispositions").hint("供坐席在通话后选择。", "Agents choose one after a call.").advanced(),
                    section("服务质量", "Service"),
                    field("call_back", "预约回拨", "Call-back offer").hint("客户按键后可挂机，轮到时自动回拨。", "Callers can hang up and are called when it is their turn.").advanced(),
                    field("service_level", "服务水平", "Service level").advanced(),
                    section("业务系统集成", "Integration"),
                    IDENTIFIER,
                ]
            }
        }
        "PauseReasonDocument" => {
            const {
                &[
                    TITLE,
                    field("position", "排序", "Position")
                        .hint("1 到 100，数值小的在前。", "1 to 100, lowest first."),
                    field("blocks_calls", "免打扰", "Do not disturb").hint(
                        "暂停期间，直呼、转接和咨询也不振铃。",
                        "Direct calls, transfers and consultations do not ring either.",
                    ),
                    IDENTIFIER,
                ]
            }
        }
        "SkillDocument" => const { &[TITLE, IDENTIFIER] },
        "AnnouncementDocument" => {
            const {
                &[
                    field("say", "提示音", "Prompt"),
                    field("after_s", "首次播报延迟（秒）", "Initial delay (seconds)"),
                    field("every_s", "重复间隔（秒）", "Repeat interval (seconds)"),
                ]
            }
        }
        "CallBackDocument" => {
            const {
                &[
                    field("after_s", "提示前等待时长（秒）", "Offer after (seconds)"),
                    field("say", "提示音", "Prompt"),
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
                    field("type", "类型", "Type").widget(Widget::Choice(SAY_TYPES)),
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
                    GENERAL,
                    TITLE,
                    field("zone", "时区", "Time zone").widget(Widget::TimeZone),
                    IDENTIFIER,
                    section("每周安排", "Every week"),
                    field("hours", "每周工作时段", "Weekly hours").hint("其余时间视为休息。如有午休，请分成两个时段。", "All other times are closed. For a lunch break, add two periods."),
                    section("节假日", "Holidays"),
                    field("national_calendar", "遵循法定节假日", "Follow the national calendar").hint("法定节假日休息，调休上班日照常工作。", "Closed on public holidays, and open on make-up workdays."),
                    field("special_days", "特殊日期", "Special days").hint("本单位的放假或加班安排，优先于每周安排和法定节假日。", "Your own closures and extra days. They override the week and the national calendar."),
                ]
            }
        }
        "OpenHoursDocument" => {
            const {
                &[
                    field("days", "星期", "Days")
                        .hint("都不选表示每天。", "Select none for every day.")
                        .widget(Widget::Days),
                    field("from", "开始时间", "From").widget(Widget::Time),
                    field("to", "结束时间", "To").widget(Widget::Time),
                ]
            }
        }
        "SpecialDaysDocument" => {
            const {
                &[
                    field("title", "名称", "Name"),
                    field("from", "开始日期", "From").widget(Widget::Date),
                    field("to", "结束日期", "To")
                        .hint("只有一天时可留空。", "Leave empty for one day.")
                        .widget(Widget::Date),
                    field("hours", "工作时段", "Hours")
                        .hint("不添加则全天休息。", "Add none to close all day."),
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
