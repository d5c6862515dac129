//! Field specs for IVR flows and their steps.

use super::{FieldSpec, Widget, field};

const NEXT: FieldSpec = field("next", "下一步", "Next step").widget(Widget::StepName);
const OTHERWISE: FieldSpec = field("otherwise", "否则", "Otherwise").widget(Widget::StepName);
const SAY: FieldSpec = field("say", "播放", "Prompt");

pub(super) fn fields(schema: &str) -> &'static [FieldSpec] {
    match schema {
        "FlowDocument" => {
            const {
                &[
                    field("name", "标识", "Name"),
                    field("title", "名称", "Display name"),
                    field("application", "语音文件所属应用", "Application for audio files")
                        .widget(Widget::Reference("applications")),
                    field("start", "第一步", "First step").widget(Widget::StepName),
                    field("steps", "步骤", "Steps"),
                ]
            }
        }
        "StepDocument" => {
            const {
                &[
                    field("play", "播放", "Play"),
                    field("menu", "按键菜单", "Menu"),
                    field("collect", "收号", "Collect digits"),
                    field("hours", "按工作时间分流", "Business hours"),
                    field("choose", "按条件分流", "Condition"),
                    field("ask", "HTTP 请求", "HTTP request"),
                    field("stream", "语音机器人（媒体流）", "Voice agent (media stream)"),
                    field("queue", "转人工队列", "Queue"),
                    field("transfer", "转接", "Transfer"),
                    field("voicemail", "留言", "Voicemail"),
                    field("hang_up", "挂断", "Hang up"),
                ]
            }
        }
        "PlayStepDocument" => const { &[SAY, NEXT] },
        "MenuStepDocument" => {
            const {
                &[
                    SAY,
                    field("keys", "按键", "Keys")
                        .hint("为 0 到 9、* 或 # 指定下一步。", "Map 0 to 9, * or # to a step."),
                    field("wait_s", "按键超时（秒）", "Input timeout (seconds)"),
                    field("times", "尝试次数", "Attempts"),
                    field("wrong_key", "按键错误提示音", "Invalid-key prompt"),
                    OTHERWISE,
                ]
            }
        }
        "CollectStepDocument" => {
            const {
                &[
                    SAY,
                    field("keep_as", "变量名", "Variable").widget(Widget::Example("customer")),
                    field("min_digits", "最少位数", "Min digits"),
                    field("max_digits", "最多位数", "Max digits"),
                    field("end_key", "结束键", "Finish key").widget(Widget::Example("#")),
                    field("wait_s", "位间超时（秒）", "Inter-digit timeout (seconds)"),
                    field("times", "尝试次数", "Attempts"),
                    NEXT,
                    OTHERWISE,
                ]
            }
        }
        "HoursStepDocument" => {
            const {
                &[
                    field("schedule", "工作时间", "Schedule")
                        .widget(Widget::Reference("schedules")),
                    field("open", "营业时", "When open").widget(Widget::StepName),
                    field("closed", "非营业时", "When closed").widget(Widget::StepName),
                    field("holiday", "节假日", "On holidays").widget(Widget::StepName),
                ]
            }
        }
        "ChooseStepDocument" => {
            const {
                &[
                    field("by", "判断变量", "Variable")
                        .hint(
                            "caller、called，或之前步骤保存的变量。",
                            "caller, called, or a variable set by an earlier step.",
                        )
                        .widget(Widget::Example("caller")),
                    field("cases", "取值", "Values")
                        .hint("以 * 结尾表示前缀匹配。", "A trailing * matches by prefix."),
                    OTHERWISE,
                ]
            }
        }
        "AskStepDocument" => {
            const {
                &[
                    field("url", "请求地址", "URL").widget(Widget::Example("https://")),
                    field("wait_s", "响应超时（秒）", "Timeout (seconds)"),
                    field("next", "允许的下一步", "Allowed next steps").widget(Widget::StepName),
                    OTHERWISE,
                ]
            }
        }
        "StreamStepDocument" => {
            const {
                &[
                    field("url", "WebSocket 地址", "WebSocket URL").widget(Widget::Example("wss://")),
                    field("listen_only", "仅监听", "Listen only").hint(
                        "连接后流程立即继续，服务器旁听双方直到通话结束。",
                        "The flow continues at once, and the server hears both sides until the call ends.",
                    ),
                    field("parameters", "自定义参数", "Custom parameters"),
                    field("wait_s", "连接超时（秒）", "Connection timeout (seconds)"),
                    field("max_s", "最大时长（秒）", "Max duration (seconds)"),
                    field("next", "允许的下一步", "Allowed next steps").widget(Widget::StepName),
                    OTHERWISE,
                ]
            }
        }
        "QueueStepDocument" => {
            const {
                &[
                    field("queue", "队列", "Queue").widget(Widget::Reference("queues")),
                    field("priority", "优先级", "Priority"),
                    field("skills", "所需技能", "Required skills"),
                    OTHERWISE,
                ]
            }
        }
        "TransferStepDocument" => {
            const {
                &[
                    field("to", "转到", "Destination"),
                    field("ring_s", "振铃超时（秒）", "Ring timeout (seconds)"),
                    OTHERWISE,
                ]
            }
        }
        "VoicemailStepDocument" => {
            const { &[SAY, field("max_s", "最大时长（秒）", "Max duration (seconds)"), NEXT] }
        }
        "HangUpStepDocument" => const { &[SAY] },
        _ => &[],
    }
}
