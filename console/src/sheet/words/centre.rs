//! Agents, queues, business hours, and what callers hear.

use super::{CONTENTS, How, LANGUAGES, Word, w};

pub(super) fn words(schema: &str) -> &'static [Word] {
    match schema {
        "AgentDocument" => {
            const {
                &[
                w("number", "工号", "Number"),
                w("name", "姓名", "Name"),
                w("queues", "队列", "Queues").hint("数字小的先接；1 轮没人空闲时才轮到 2。", "The figure is the round in which he is asked: 2 only where nobody of 1 is free."),
                w("skills", "技能", "Skills").hint("1 到 10，10 最熟练。", "1 hardly, 10 best."),
                w("phone", "用什么接听", "Answers on"),
                w("pstn_number", "普通电话号码", "Plain telephone"),
                w("reached_off_duty", "下班后也转到普通电话", "Also when signed off"),
                w("auto_answer", "自动接听", "Answers by itself").rare(),
                w("caller_id", "外呼显示号码", "Shows when calling").how(How::Of("caller-ids")).rare(),
                w("caller_id_pool", "外呼号码池", "Caller ID pool").hint("优先于外呼显示号码。", "Takes precedence over the caller ID.").how(How::Of("caller-id-pools")).rare(),
                w("applications", "应用", "Applications").how(How::Of("applications")).rare(),
                w("user", "控制台用户", "Console user").how(How::Like("name@example.com")).rare(),
                w("password", "电话条密码", "Telephone bar's password").rare(),
                w("sip_password", "SIP 话机密码", "SIP telephone's password").rare(),
            ]
            }
        }
        "QueueDocument" => {
            const {
                &[
                    w("name", "标识", "Name"),
                    w("title", "名称", "Title"),
                    w("strategy", "分配方式", "Who is asked first"),
                    w("priority", "优先级", "Priority")
                        .hint("1 到 10，大的先接。", "1 to 10; the higher first.")
                        .rare(),
                    w("schedule", "工作时间", "Open").how(How::Of("schedules")),
                    w("ring_s", "振铃秒数", "Ring for, seconds"),
                    w("wrap_up_s", "话后整理秒数", "Wrap-up, seconds"),
                    w("pause_after_missed", "漏接几次后置忙", "Missed calls until paused").rare(),
                    w("same_agent_days", "优先上次坐席（天）", "Same agent within, days").rare(),
                    w("skills", "需要的技能", "Skills needed"),
                    w("any_skill_after_s", "不限技能（秒后）", "Any skill after, seconds").rare(),
                    w("application", "语音文件属于", "Voice files of").how(How::Of("applications")),
                    w("welcome", "欢迎语", "Welcome"),
                    w("music", "等待音乐", "Music").how(How::Audio),
                    w("announcements", "等待中的播报", "Said while waiting"),
                    w("agent_hears", "接通前播给坐席", "The agent hears first").rare(),
                    w("max_waiting", "最多等待人数", "Most waiting"),
                    w("when_full", "满员时转到", "When it is full"),
                    w("max_wait_s", "最长等待秒数", "Longest wait, seconds"),
                    w("when_late", "等待过久时转到", "After the longest wait"),
                    w("when_nobody", "无人值班时转到", "While nobody is on duty").rare(),
                    w("when_closed", "非工作时间转到", "When it is closed"),
                    w("call_back", "提供回拨", "Offer to call back").rare(),
                    w("service_level", "服务水平", "Service level").rare(),
                    w("dispositions", "通话小结选项", "Dispositions").rare(),
                    w("record", "录音", "Recorded").rare(),
                ]
            }
        }
        "AnnouncementDocument" => {
            const {
                &[
                    w("say", "播放", "Said"),
                    w("after_s", "首次在多少秒后", "First after, seconds"),
                    w("every_s", "之后每隔秒数", "Then every, seconds"),
                ]
            }
        }
        "CallBackDocument" => {
            const {
                &[
                    w("after_s", "多少秒后询问", "Offered after, seconds"),
                    w("say", "播放", "Said"),
                    w("key", "接受的按键", "Key that takes it").how(How::Like("1")),
                ]
            }
        }
        "ServiceLevelDocument" => {
            const {
                &[
                    w("percent", "接起比例（%）", "Percent answered"),
                    w("within_s", "在多少秒内", "Within, seconds"),
                ]
            }
        }
        "SayDocument" => {
            const {
                &[
                    w("type", "类型", "Kind").how(CONTENTS),
                    w("content", "内容", "Content").how(How::Audio),
                    w("lang", "语言", "Language").how(LANGUAGES),
                ]
            }
        }
        "ScheduleDocument" => {
            const {
                &[
                    w("name", "标识", "Name"),
                    w("title", "名称", "Title"),
                    w("zone", "时区", "Zone").how(How::Like("Asia/Shanghai")),
                    w("hours", "每周", "Usual week")
                        .hint("没有时段的日子不营业。", "A day without hours is closed."),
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
                    w("from", "从", "From").how(How::Time),
                    w("to", "到", "To").how(How::Time),
                ]
            }
        }
        "SpecialDaysDocument" => {
            const {
                &[
                    w("from", "从", "From").how(How::Date),
                    w("to", "到", "To").how(How::Date),
                    w("title", "名称", "Title"),
                    w("hours", "营业时段", "Hours").hint("不填则休息。", "None: closed."),
                ]
            }
        }
        "HoursDocument" => {
            const { &[w("from", "从", "From").how(How::Time), w("to", "到", "To").how(How::Time)] }
        }
        "DestinationDocument" => {
            const {
                &[
                    w("queue", "队列", "Queue").how(How::Of("queues")),
                    w("flow", "语音导航", "Flow").how(How::Of("flows")),
                    w("agent", "坐席", "Agent").how(How::Of("agents")),
                    w("number", "外部号码", "Telephone outside"),
                ]
            }
        }
        _ => &[],
    }
}
