//! A campaign.

use super::{CONTENTS, How, LANGUAGES, Word, w};

pub(super) fn words(schema: &str) -> &'static [Word] {
    match schema {
        "NewCampaign" => {
            const {
                &[
                w("name", "名称", "Name"),
                w("appid", "应用", "Application").how(How::Of("applications")),
                w("queue", "转人工队列", "Queue").hint("客户接听后转入该队列，按空闲坐席数控制外呼速度。此时提示音可省略。", "Connects answered calls to this queue, paced by its free agents. The prompt is then optional.").how(How::Of("queues")),
                w("flow", "进入语音导航", "Flow").hint("客户接听后进入该流程，名单各列成为通话变量。此时无需填写播报内容。", "Starts answered calls in this flow, with the list's columns as variables. Leave the message empty.").how(How::Of("flows")),
                w("contents", "播报内容", "Message")
                    .hint("按顺序播报。可用 {列名} 引用号码表中的列。", "Played in order. Use {column} to insert a column of the contact list."),
                w("times", "播放次数", "Play count").hint("1 到 3 次，默认 2 次。", "1 to 3. Default: 2."),
                w("lang", "播报语言", "Language").how(LANGUAGES).rare(),
                w("finishkey", "确认键", "Confirmation key").hint("被叫按此键表示确认。", "The key that the callee presses to confirm.").how(How::Like("1")),
                w("finishvoice", "确认后播放的语音文件", "Audio after confirmation").how(How::Audio).rare(),
                w("repeatkey", "重听键", "Replay key").how(How::Like("2")),
                w("startsAt", "开始时间", "Start time").how(How::Moment),
                w("endsAt", "截止时间", "End time").how(How::Moment),
                w("windows", "呼叫时段", "Calling hours")
                    .hint("按被叫所在地时间，默认为平台允许的时段。", "In the callee's local time. Default: the hours that the platform allows."),
                w("holidays", "禁呼日期", "Excluded dates").how(How::Date),
                w("schedule", "工作时间", "Schedule").hint("只在该工作时间内呼叫，含其节假日和调休安排。", "Calls only while this schedule is open, including its holidays and make-up workdays.").how(How::Of("schedules")),
                w("nationalCalendar", "遵循法定节假日", "Follow the national calendar").hint("法定节假日不呼叫，调休上班日照常呼叫。", "No calls on public holidays; make-up workdays count as weekdays."),
                w("retries", "重拨", "Retries").hint("每种结果各一条规则。", "One rule per call result."),
                w("caps", "每个号码的呼叫上限", "Call limit per number").hint("账号内所有外呼任务合计。", "Counted across all campaigns in the account."),
                w("callerIds", "显示号码", "Caller IDs").hint("默认使用应用的第一个显示号码。", "Default: the application's first caller ID."),
                w("zone", "时区", "Time zone").hint("无法根据被叫号码判断时区时使用。", "Used when the callee's number does not indicate a time zone.").how(How::Zone).rare(),
                w("zones", "按号段指定时区", "Time zones by prefix").rare(),
                w("cron", "定期重复", "Recurrence (cron)").hint("分 时 日 月 周，例如 0 9 * * 1 表示每周一 09:00。", "Minute, hour, day, month, weekday: 0 9 * * 1 is 09:00 every Monday.").rare(),
                w("userdata", "用户数据", "User data").hint("随结果回调返回。", "Returned in result callbacks.").rare(),
                w("cdrUrl", "结果回调地址", "Result callback URL").hint("留空则使用应用当前的回调地址。", "Leave empty to use the application's current URL.").how(How::Like("https://")).rare(),
                w("finishedUrl", "任务结束回调地址", "Completion callback URL").how(How::Like("https://")).rare(),
            ]
            }
        }
        "NoticeRequest" | "BatchNoticeRequest" => {
            const {
                &[
                    w("appid", "应用", "Application").how(How::Of("applications")),
                    w("from", "显示号码", "Caller ID").how(How::Of("caller-ids")),
                    w("contents", "播报内容", "Message"),
                    w("variables", "变量", "Variables").hint(
                        "播报内容中 {名称} 的值。",
                        "The value of each {name} in the message.",
                    ),
                    w("times", "播放次数", "Play count"),
                    w("finishkey", "确认键", "Confirmation key").how(How::Like("1")),
                    w("repeatkey", "重听键", "Replay key").how(How::Like("2")),
                    w("finishvoice", "确认后播放的语音文件", "Audio after confirmation")
                        .how(How::Audio)
                        .rare(),
                    w("userdata", "用户数据", "User data").rare(),
                ]
            }
        }
        "CampaignContent" | "NoticeContent" => {
            const {
                &[
                    w("type", "类型", "Type").how(CONTENTS),
                    w("content", "内容", "Content").how(How::Audio),
                    w("lang", "语言", "Language").how(LANGUAGES),
                ]
            }
        }
        "MessageTemplateDocument" => {
            const {
                &[
                    w("name", "标识", "Name").how(How::Like("bill")),
                    w("title", "名称", "Display name"),
                    w("lang", "语言", "Language").how(LANGUAGES),
                    w("text", "文本", "Text")
                        .hint(
                            "最多 500 字。用 {名称} 表示变量。",
                            "Up to 500 characters. Write a variable as {name}.",
                        )
                        .how(How::Speech),
                ]
            }
        }
        "PronunciationDocument" => {
            const {
                &[
                    w("text", "原文", "Word or phrase")
                        .hint(
                            "区分大小写，优先匹配最长的词。",
                            "Case-sensitive. The longest match wins.",
                        )
                        .how(How::Like("单先生")),
                    w("say_as", "读作", "Read as")
                        .hint("可填写同音字。", "Spell it as it sounds.")
                        .how(How::Like("善先生")),
                ]
            }
        }
        "CallingWindow" => {
            const {
                &[
                    w("days", "星期", "Days").how(How::Days),
                    w("from", "开始时间", "From").how(How::Time),
                    w("to", "结束时间", "To").how(How::Time),
                ]
            }
        }
        "CampaignRetry" => {
            const {
                &[
                    w("on", "结果", "Call result"),
                    w("afterMin", "间隔（分钟）", "Retry intervals (minutes)")
                        .hint("每一项对应一次重拨。", "Each entry adds one retry."),
                    w("otherCallerId", "更换显示号码", "Use a different caller ID"),
                ]
            }
        }
        "CampaignCaps" => const { &[w("aDay", "每天", "Per day"), w("aWeek", "每周", "Per week")] },
        "CampaignCallerIds" => {
            const {
                &[
                    w("numbers", "号码", "Numbers").how(How::Of("caller-ids")),
                    w("pool", "号码池", "Caller ID pool").hint("保存时复制号码池的号码和规则，其余各项请留空。", "Its numbers and rules are copied on saving. Leave the other fields empty.").how(How::Of("caller-id-pools")),
                    w("rotate", "轮换使用", "Rotate numbers"),
                    w("sticky", "同一被叫固定显示", "Sticky caller ID"),
                    w("localPresence", "优先使用被叫归属地号码", "Local presence"),
                    w("rest", "接通率过低时暂停使用", "Pause on low answer rate"),
                ]
            }
        }
        "CallerIdRest" => {
            const {
                &[
                    w("belowPercent", "接通率阈值（%）", "Answer rate threshold (%)"),
                    w("overCalls", "统计最近通话数", "Sample size (calls)"),
                    w("restMin", "暂停时长（分钟）", "Pause duration (minutes)"),
                ]
            }
        }
        "ZoneOfPrefix" => {
            const {
                &[
                    w("prefix", "号码前缀", "Prefix").how(How::Like("0991")),
                    w("zone", "时区", "Time zone").how(How::Zone),
                ]
            }
        }
        _ => &[],
    }
}
