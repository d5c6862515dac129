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
                w("contents", "播放内容", "What is said")
                    .hint("按顺序播放。内容里可以用 {列名} 引用号码表里的列。", "In this order. {column} stands for that column of the list of numbers."),
                w("times", "播放遍数", "Said how often").hint("1 到 3 遍，默认 2 遍。", "1 to 3 times; usually 2."),
                w("lang", "播报语言", "Language").how(LANGUAGES).rare(),
                w("finishkey", "确认键", "Key that confirms").hint("听者按它表示确认。", "The listener presses it to confirm.").how(How::Like("1")),
                w("finishvoice", "确认后播放的文件", "Voice file after it").how(How::Like("thanks.wav")).rare(),
                w("repeatkey", "重听键", "Key for a replay").how(How::Like("2")),
                w("startsAt", "开始时间", "Not before").how(How::Moment),
                w("endsAt", "截止时间", "Not after").how(How::Moment),
                w("windows", "呼叫时段", "Calling hours")
                    .hint("按被叫所在地的时间。不填则用平台允许的时段。", "In the callee's own time. None: whenever the platform allows it."),
                w("holidays", "不呼叫的日期", "Days without calls").how(How::Date),
                w("schedule", "工作时间", "Schedule").hint("只在该工作时间内呼叫，含其节假日和调休安排。", "Calls only while this schedule is open, including its holidays and make-up workdays.").how(How::Of("schedules")),
                w("nationalCalendar", "遵循法定节假日", "Follow the national calendar").hint("法定节假日不呼叫，调休上班日照常呼叫。", "No calls on public holidays; make-up workdays count as weekdays."),
                w("retries", "重拨", "Calling again").hint("每种结果各一条规则。", "A rule for each kind of outcome."),
                w("caps", "每个号码的呼叫上限", "Most calls to one number").hint("账号内所有外呼任务合计。", "By all campaigns of the account together."),
                w("callerIds", "显示号码", "Caller IDs").hint("不设置则用应用的第一个号码。", "Not set: the application's first one."),
                w("zone", "时区", "Zone").hint("号码看不出时区时用它。", "Of callees whose number does not tell it.").how(How::Like("Asia/Shanghai")).rare(),
                w("zones", "按号段指定时区", "Zones by prefix").rare(),
                w("cron", "定期重复", "Repeat by cron").hint("分 时 日 月 周，例如 0 9 * * 1 是每周一九点。", "Minute, hour, day, month, weekday: 0 9 * * 1 is nine o'clock each Monday.").rare(),
                w("userdata", "用户数据", "User data").hint("随结果回调返回。", "Comes back in result callbacks.").rare(),
                w("cdrUrl", "结果回调地址", "Result callback URL").hint("留空则使用应用当前的回调地址。", "Leave empty to use the application's current URL.").how(How::Like("https://")).rare(),
                w("finishedUrl", "任务结束回调地址", "Tell here when it is over").how(How::Like("https://")).rare(),
            ]
            }
        }
        "CampaignContent" => {
            const {
                &[
                    w("type", "类型", "Kind").how(CONTENTS),
                    w("content", "内容", "Content").how(How::Like("prompt1.wav, {amount}")),
                    w("lang", "语言", "Language").how(LANGUAGES),
                ]
            }
        }
        "CallingWindow" => {
            const {
                &[
                    w("days", "星期", "Days").how(How::Days),
                    w("from", "从", "From").how(How::Time),
                    w("to", "到", "To").how(How::Time),
                ]
            }
        }
        "CampaignRetry" => {
            const {
                &[
                    w("on", "结果", "After"),
                    w("afterMin", "间隔（分钟）", "Minutes until the next call")
                        .hint("每一项再拨一次。", "Each entry is one more call."),
                    w("otherCallerId", "换一个显示号码", "Another caller ID"),
                ]
            }
        }
        "CampaignCaps" => const { &[w("aDay", "每天", "A day"), w("aWeek", "每周", "A week")] },
        "CampaignCallerIds" => {
            const {
                &[
                    w("numbers", "号码", "Numbers").how(How::Of("caller-ids")),
                    w("pool", "号码池", "Pool").how(How::Of("caller-id-pools")),
                    w("rotate", "轮换使用", "In turns"),
                    w("sticky", "同一被叫固定显示", "Always the same for a callee"),
                    w("localPresence", "优先用被叫本地的号码", "One of the callee's area"),
                    w("rest", "接听率过低时停用一段时间", "Rest when hardly anybody answers"),
                ]
            }
        }
        "CallerIdRest" => {
            const {
                &[
                    w("belowPercent", "接听率低于（%）", "Below, percent"),
                    w("overCalls", "最近的通数", "Of the last calls"),
                    w("restMin", "停用（分钟）", "Rest, minutes"),
                ]
            }
        }
        "ZoneOfPrefix" => {
            const {
                &[
                    w("prefix", "号码开头", "Prefix").how(How::Like("0991")),
                    w("zone", "时区", "Zone").how(How::Like("Asia/Urumqi")),
                ]
            }
        }
        _ => &[],
    }
}
