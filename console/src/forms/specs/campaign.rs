//! Field specs for campaigns, notices and message templates.

use super::{
    CONTENT_TYPES, FieldSpec, GENERAL, IDENTIFIER, LANGUAGES, TITLE, Widget, field, section,
};

const CONFIRMATION_KEY: FieldSpec = field("finishkey", "确认键", "Confirmation key").hint(
    "播到最后一项内容时按键才有效，请把按键提示放在最后。",
    "Keys count only from the last item of the message, so ask for the key there.",
);
const REPLAY_KEY: FieldSpec = field("repeatkey", "重听键", "Replay key")
    .hint("同样从最后一项内容开始有效。", "Also counts only from the last item.");

pub(super) fn fields(schema: &str) -> &'static [FieldSpec] {
    match schema {
        "NewCampaign" => {
            const {
                &[
                GENERAL,
                field("name", "名称", "Name"),
                field("appid", "应用", "Application").widget(Widget::Reference("applications")),
                section("语音播报", "What customers hear"),
                field("contents", "播报内容", "Message")
                    .hint("按顺序播报。可用 {列名} 引用号码表中的列。", "Played in order. Use {column} to insert a column of the contact list."),
                field("times", "播放次数", "Play count").hint("1 到 3 次。", "1 to 3."),
                field("lang", "播报语言", "Language").widget(LANGUAGES).advanced(),
                CONFIRMATION_KEY,
                field("finishvoice", "确认后播放的语音文件", "Audio after confirmation").widget(Widget::Audio).advanced(),
                REPLAY_KEY,
                section("接听后转接", "After the answer").hint("只播报通知时无需设置，两项最多选一项。", "Not needed for a plain notification. Choose at most one."),
                field("queue", "转人工队列", "Queue").hint("客户接听后转入该队列，按空闲坐席数控制外呼速度。此时播报内容可省略。", "Connects answered calls to this queue, paced by its free agents. The message is then optional.").widget(Widget::Reference("queues")),
                field("flow", "进入语音导航", "Flow").hint("客户接听后进入该语音导航，号码表各列成为通话变量。此时无需填写播报内容。", "Starts answered calls in this flow, with the list's columns as variables. Leave the message empty.").widget(Widget::Reference("flows")),
                section("呼叫时间", "When to call"),
                field("startsAt", "开始时间", "Start time").widget(Widget::DateTime),
                field("endsAt", "截止时间", "End time").widget(Widget::DateTime),
                field("windows", "呼叫时段", "Calling hours")
                    .hint("按被叫所在地时间，默认为平台允许的时段。", "In the callee's local time. Default: the hours that the platform allows."),
                field("holidays", "禁呼日期", "Excluded dates").widget(Widget::Date),
                field("schedule", "工作时间", "Schedule").hint("只在该工作时间内呼叫，含其节假日和调休安排。", "Calls only while this schedule is open, including its holidays and make-up workdays.").widget(Widget::Reference("schedules")),
                field("nationalCalendar", "遵循法定节假日", "Follow the national calendar").hint("法定节假日不呼叫，调休上班日照常呼叫。", "No calls on public holidays; make-up workdays count as weekdays."),
                field("zone", "时区", "Time zone").hint("无法根据被叫号码判断时区时使用。", "Used when the callee's number does not indicate a time zone.").widget(Widget::TimeZone).advanced(),
                field("zones", "按号段指定时区", "Time zones by prefix").advanced(),
                field("cron", "定期重复", "Recurrence (cron)").hint("分 时 日 月 周，例如 0 9 * * 1 表示每周一 09:00。", "Minute, hour, day, month, weekday: 0 9 * * 1 is 09:00 every Monday.").advanced(),
                section("重拨与频次", "Retries and limits"),
                field("retries", "重拨", "Retries").hint("每种结果各一条规则。", "One rule per call result."),
                field("announcementRetries", "按运营商提示重拨（无间隔则不再呼叫）", "Retries by carrier announcement (no interval: never)").hint("优先于上面的规则。不填间隔表示不再呼叫，适用于空号。", "These override the rules above. A rule without intervals never calls the number again."),
                field("caps", "每个号码的呼叫上限", "Call limit per number").hint("账号内所有外呼任务合计。", "Counted across all campaigns in the account."),
                section("来电显示", "What customers see"),
                field("callerIds", "显示号码", "Caller IDs").hint("默认使用应用的第一个显示号码。", "Default: the application's first caller ID."),
                section("回调", "Callbacks"),
                field("userdata", "用户数据", "User data").hint("随结果回调返回。", "Returned in result callbacks.").advanced(),
                field("cdrUrl", "结果回调地址", "Result callback URL").hint("留空则使用应用当前的回调地址。", "Leave empty to use the application's current URL.").widget(Widget::Example("https://")).advanced(),
                field("finishedUrl", "任务结束回调地址", "Completion callback URL").widget(Widget::Example("https://")).advanced(),
            ]
            }
        }
        "NoticeRequest" | "BatchNoticeRequest" => {
            const {
                &[
                    field("appid", "应用", "Application").widget(Widget::Reference("applications")),
                    field("from", "显示号码", "Caller ID").widget(Widget::Reference("caller-ids")),
                    field("contents", "播报内容", "Message"),
                    field("variables", "变量", "Variables").hint(
                        "播报内容中 {名称} 的值。",
                        "The value of each {name} in the message.",
                    ),
                    field("times", "播放次数", "Play count"),
                    CONFIRMATION_KEY,
                    REPLAY_KEY,
                    field("finishvoice", "确认后播放的语音文件", "Audio after confirmation")
                        .widget(Widget::Audio)
                        .advanced(),
                    field("userdata", "用户数据", "User data").advanced(),
                ]
            }
        }
        "CampaignContent" | "NoticeContent" => {
            const {
                &[
                    field("type", "类型", "Type").widget(CONTENT_TYPES),
                    field("content", "内容", "Content").widget(Widget::Audio),
                    field("lang", "语言", "Language").widget(LANGUAGES),
                ]
            }
        }
        "MessageTemplateDocument" => {
            const {
                &[
                    TITLE,
                    IDENTIFIER,
                    field("lang", "语言", "Language").widget(LANGUAGES),
                    field("text", "文本", "Text")
                        .hint(
                            "最多 500 字。用 {名称} 表示变量。",
                            "Up to 500 characters. Write a variable as {name}.",
                        )
                        .widget(Widget::Speech),
                ]
            }
        }
        "PronunciationDocument" => {
            const {
                &[
                    field("text", "原文", "Word or phrase")
                        .hint(
                            "区分大小写，优先匹配最长的词。",
                            "Case-sensitive. The longest match wins.",
                        )
                        .widget(Widget::Example("单先生")),
                    field("say_as", "读作", "Read as")
                        .hint("可填写同音字。", "Spell it as it sounds.")
                        .widget(Widget::Example("善先生")),
                ]
            }
        }
        "CallingWindow" => {
            const {
                &[
                    field("days", "星期", "Days").widget(Widget::Days),
                    field("from", "开始时间", "From").widget(Widget::Time),
                    field("to", "结束时间", "To").widget(Widget::Time),
                ]
            }
        }
        "CampaignRetry" => {
            const {
                &[
                    field("on", "结果", "Call result"),
                    field("afterMin", "间隔（分钟）", "Retry intervals (minutes)")
                        .hint("每一项对应一次重拨。", "Each entry adds one retry."),
                    field("otherCallerId", "更换显示号码", "Use a different caller ID"),
                ]
            }
        }
        "AnnouncementRetry" => {
            const {
                &[
                    field("on", "运营商提示", "Carrier announcement")
                        .widget(Widget::Choice(crate::labels::ANNOUNCEMENTS)),
                    field("afterMin", "间隔（分钟）", "Retry intervals (minutes)"),
                    field("otherCallerId", "更换显示号码", "Use a different caller ID"),
                ]
            }
        }
        "CampaignCaps" => {
            const { &[field("aDay", "每天", "Per day"), field("aWeek", "每周", "Per week")] }
        }
        "CampaignCallerIds" => {
            const {
                &[
                    field("numbers", "号码", "Numbers").widget(Widget::Reference("caller-ids")),
                    field("pool", "号码池", "Caller ID pool").hint("保存时复制号码池的号码和规则，其余各项请留空。", "Its numbers and rules are copied on saving. Leave the other fields empty.").widget(Widget::Reference("caller-id-pools")),
                    field("rotate", "轮换使用", "Rotate numbers"),
                    field("sticky", "同一被叫固定显示", "Sticky caller ID"),
                    field("localPresence", "优先使用被叫归属地号码", "Local presence"),
                    field("rest", "接通率过低时暂停使用", "Pause on low answer rate"),
                ]
            }
        }
        "CallerIdRest" => {
            const {
                &[
                    field("belowPercent", "接通率阈值（%）", "Answer rate threshold (%)"),
                    field("overCalls", "统计最近通话数", "Sample size (calls)"),
                    field("restMin", "暂停时长（分钟）", "Pause duration (minutes)"),
                ]
            }
        }
        "ZoneOfPrefix" => {
            const {
                &[
                    field("prefix", "号码前缀", "Prefix").widget(Widget::Example("0991")),
                    field("zone", "时区", "Time zone").widget(Widget::TimeZone),
                ]
            }
        }
        _ => &[],
    }
}
