//! What callers go through first (IVR).

use super::{How, Word, w};

const NEXT: Word = w("next", "下一步", "Next step").how(How::Steps);
const OTHERWISE: Word = w("otherwise", "否则", "Otherwise").how(How::Steps);
const SAY: Word = w("say", "播放", "Prompt");

pub(super) fn words(schema: &str) -> &'static [Word] {
    match schema {
        "FlowDocument" => {
            const {
                &[
                    w("name", "标识", "Name"),
                    w("title", "名称", "Title"),
                    w("application", "语音文件属于", "Media library").how(How::Of("applications")),
                    w("start", "第一步", "First step").how(How::Steps),
                    w("steps", "步骤", "Steps"),
                ]
            }
        }
        "StepDocument" => {
            const {
                &[
                    w("play", "播放", "Play"),
                    w("menu", "按键菜单", "Menu"),
                    w("collect", "收取数字", "Collect digits"),
                    w("hours", "按工作时间分流", "Business hours"),
                    w("choose", "按条件分流", "Condition"),
                    w("ask", "HTTP 请求", "HTTP request"),
                    w("queue", "排队等坐席", "Queue"),
                    w("transfer", "转接", "Transfer"),
                    w("voicemail", "留言", "Voicemail"),
                    w("hang_up", "挂断", "Hang up"),
                ]
            }
        }
        "PlayStepDocument" => const { &[SAY, NEXT] },
        "MenuStepDocument" => {
            const {
                &[
                    SAY,
                    w("keys", "按键", "Keys").hint(
                        "0 到 9、* 或 #，各通向一步。",
                        "0 to 9, * or #, each with its step.",
                    ),
                    w("wait_s", "等待按键秒数", "Wait for a key, seconds"),
                    w("times", "播放遍数", "Attempts"),
                    w("wrong_key", "按错时播放", "Invalid-key prompt"),
                    OTHERWISE,
                ]
            }
        }
        "CollectStepDocument" => {
            const {
                &[
                    SAY,
                    w("keep_as", "保存为", "Variable").how(How::Like("customer")),
                    w("min_digits", "最少位数", "Fewest digits"),
                    w("max_digits", "最多位数", "Most digits"),
                    w("end_key", "结束键", "Finish key").how(How::Like("#")),
                    w("wait_s", "每位等待秒数", "Wait for a digit, seconds"),
                    w("times", "询问遍数", "Attempts"),
                    NEXT,
                    OTHERWISE,
                ]
            }
        }
        "HoursStepDocument" => {
            const {
                &[
                    w("schedule", "工作时间", "Schedule").how(How::Of("schedules")),
                    w("open", "营业时", "When open").how(How::Steps),
                    w("closed", "非营业时", "When closed").how(How::Steps),
                    w("holiday", "节假日", "On holidays").how(How::Steps),
                ]
            }
        }
        "ChooseStepDocument" => {
            const {
                &[
                    w("by", "依据", "By")
                        .hint(
                            "caller、called，或某一步保存的名字。",
                            "caller, called, or what a step has kept.",
                        )
                        .how(How::Like("caller")),
                    w("cases", "取值", "Values").hint(
                        "以 * 结尾表示以此开头的全部。",
                        "One that ends in * holds for all that begin so.",
                    ),
                    OTHERWISE,
                ]
            }
        }
        "AskStepDocument" => {
            const {
                &[
                    w("url", "地址", "Address").how(How::Like("https://")),
                    w("wait_s", "等待回答秒数", "Timeout, seconds"),
                    w("next", "它可以选的步骤", "Allowed next steps").how(How::Steps),
                    OTHERWISE,
                ]
            }
        }
        "QueueStepDocument" => {
            const {
                &[
                    w("queue", "队列", "Queue").how(How::Of("queues")),
                    w("priority", "优先级", "Priority"),
                    w("skills", "需要的技能", "Skills needed"),
                    OTHERWISE,
                ]
            }
        }
        "TransferStepDocument" => {
            const {
                &[
                    w("to", "转到", "To"),
                    w("ring_s", "振铃秒数", "Ring timeout, seconds"),
                    OTHERWISE,
                ]
            }
        }
        "VoicemailStepDocument" => {
            const { &[SAY, w("max_s", "最长秒数", "Longest, seconds"), NEXT] }
        }
        "HangUpStepDocument" => const { &[SAY] },
        _ => &[],
    }
}
