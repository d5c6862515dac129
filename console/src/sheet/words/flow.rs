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
                    w("title", "名称", "Display name"),
                    w("application", "语音文件所属应用", "Application for audio files")
                        .how(How::Of("applications")),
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
                    w("collect", "收号", "Collect digits"),
                    w("hours", "按工作时间分流", "Business hours"),
                    w("choose", "按条件分流", "Condition"),
                    w("ask", "HTTP 请求", "HTTP request"),
                    w("stream", "语音机器人（媒体流）", "Voice agent (media stream)"),
                    w("queue", "转人工队列", "Queue"),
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
                    w("keys", "按键", "Keys")
                        .hint("为 0 到 9、* 或 # 指定下一步。", "Map 0 to 9, * or # to a step."),
                    w("wait_s", "按键超时（秒）", "Input timeout (seconds)"),
                    w("times", "尝试次数", "Attempts"),
                    w("wrong_key", "按键错误提示音", "Invalid-key prompt"),
                    OTHERWISE,
                ]
            }
        }
        "CollectStepDocument" => {
            const {
                &[
                    SAY,
                    w("keep_as", "变量名", "Variable").how(How::Like("customer")),
                    w("min_digits", "最少位数", "Min digits"),
                    w("max_digits", "最多位数", "Max digits"),
                    w("end_key", "结束键", "Finish key").how(How::Like("#")),
                    w("wait_s", "位间超时（秒）", "Inter-digit timeout (seconds)"),
                    w("times", "尝试次数", "Attempts"),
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
                    w("by", "判断变量", "Variable")
                        .hint(
                            "caller、called，或之前步骤保存的变量。",
                            "caller, called, or a variable set by an earlier step.",
                        )
                        .how(How::Like("caller")),
                    w("cases", "取值", "Values")
                        .hint("以 * 结尾表示前缀匹配。", "A trailing * matches by prefix."),
                    OTHERWISE,
                ]
            }
        }
        "AskStepDocument" => {
            const {
                &[
                    w("url", "请求地址", "URL").how(How::Like("https://")),
                    w("wait_s", "响应超时（秒）", "Timeout (seconds)"),
                    w("next", "允许的下一步", "Allowed next steps").how(How::Steps),
                    OTHERWISE,
                ]
            }
        }
        "StreamStepDocument" => {
            const {
                &[
                    w("url", "WebSocket 地址", "WebSocket URL").how(How::Like("wss://")),
                    w("listen_only", "仅监听", "Listen only").hint(
                        "连接后流程立即继续，服务器旁听双方直到通话结束。",
                        "The flow continues at once, and the server hears both sides until the call ends.",
                    ),
                    w("parameters", "自定义参数", "Custom parameters"),
                    w("wait_s", "连接超时（秒）", "Connection timeout (seconds)"),
                    w("max_s", "最大时长（秒）", "Max duration (seconds)"),
                    w("next", "允许的下一步", "Allowed next steps").how(How::Steps),
                    OTHERWISE,
                ]
            }
        }
        "QueueStepDocument" => {
            const {
                &[
                    w("queue", "队列", "Queue").how(How::Of("queues")),
                    w("priority", "优先级", "Priority"),
                    w("skills", "所需技能", "Required skills"),
                    OTHERWISE,
                ]
            }
        }
        "TransferStepDocument" => {
            const {
                &[
                    w("to", "转到", "Destination"),
                    w("ring_s", "振铃超时（秒）", "Ring timeout (seconds)"),
                    OTHERWISE,
                ]
            }
        }
        "VoicemailStepDocument" => {
            const { &[SAY, w("max_s", "最大时长（秒）", "Max duration (seconds)"), NEXT] }
        }
        "HangUpStepDocument" => const { &[SAY] },
        _ => &[],
    }
}
