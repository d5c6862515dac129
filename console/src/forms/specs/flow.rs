//! Field specs for IVR flows and their steps.

use super::{FieldSpec, IDENTIFIER, REQUIRED_SKILLS, TITLE, Widget, field, section};

/// A field that names another step.
const fn link(name: &'static str, zh: &'static str, en: &'static str) -> FieldSpec {
    field(name, zh, en).widget(Widget::StepName)
}

const HEARS: FieldSpec = section("客户听到什么", "What the caller hears");
const THEN: FieldSpec = section("之后去哪里", "Where the call goes");
const SAY: FieldSpec = field("say", "提示音", "Prompt");
const NEXT: FieldSpec = link("next", "下一步", "Next step");
const GO_TO: FieldSpec = link("", "转到", "Go to");
const NO_INPUT: FieldSpec = link("otherwise", "超时或按错时", "On timeout or wrong key")
    .hint("尝试次数用完后，转到这一步。", "Used after the last attempt.");
const ATTEMPTS: FieldSpec = field("times", "尝试次数", "Attempts")
    .hint("客户没按或按错时，会重播提示音。", "The prompt repeats after a timeout or a wrong key.");
const ALLOWED_NEXT: FieldSpec = link("next", "允许的下一步", "Allowed next steps").hint(
    "您的系统用步骤标识从中选择；未选择时转到第一个。",
    "Your system chooses one by its identifier. The first is the default.",
);
pub(super) const KEYS: Widget = Widget::Choice(&[
    ("1", "1", "1"),
    ("2", "2", "2"),
    ("3", "3", "3"),
    ("4", "4", "4"),
    ("5", "5", "5"),
    ("6", "6", "6"),
    ("7", "7", "7"),
    ("8", "8", "8"),
    ("9", "9", "9"),
    ("0", "0", "0"),
    ("*", "*", "*"),
    ("#", "#", "#"),
]);

const FLOW: &[FieldSpec] = &[
    TITLE,
    link("start", "第一步", "First step"),
    field("application", "语音文件所属应用", "Application for audio files")
        .hint("提示音从该应用的语音文件中选择。", "Prompts use this application's audio files.")
        .widget(Widget::Reference("applications")),
    IDENTIFIER,
    field("steps", "步骤", "Steps"),
];

const STEP: &[FieldSpec] = &[
    field("title", "步骤名称", "Step name"),
    field("play", "播放语音", "Play"),
    field("menu", "按键菜单", "Menu"),
    field("hours", "按工作时间分流", "Business hours"),
    field("queue", "转人工队列", "Queue"),
    field("transfer", "转接", "Transfer"),
    field("voicemail", "留言", "Voicemail"),
    field("hang_up", "挂断", "Hang up"),
    field("collect", "收号", "Collect digits"),
    field("choose", "按条件分流", "Condition"),
    field("rate", "记录评分", "Store rating"),
    field("ask", "HTTP 请求", "HTTP request"),
    field("stream", "语音机器人（媒体流）", "Voice agent (media stream)"),
];

const MENU: &[FieldSpec] = &[
    HEARS,
    SAY.hint(
        "请说明每个按键的用途。客户不必听完即可按键。",
        "Say what each key does. Callers can press one at any time.",
    ),
    THEN,
    field("keys", "菜单选项", "Options")
        .widget(Widget::Map(&[field("", "按键", "Key").widget(KEYS), GO_TO])),
    NO_INPUT,
    section("等待与重试", "Waiting and retries"),
    field("wait_s", "按键超时（秒）", "Input timeout (seconds)"),
    ATTEMPTS,
    field("wrong_key", "按错时的提示音", "Wrong-key prompt"),
];

const COLLECT: &[FieldSpec] = &[
    HEARS,
    SAY,
    section("客户输入什么", "What the caller enters"),
    field("keep_as", "变量名", "Variable")
        .hint(
            "用英文字母命名。后续提示音可用 {变量名} 播报输入的数字。",
            "Later prompts can speak the digits as {variable}.",
        )
        .widget(Widget::Example("customer")),
    field("min_digits", "最少位数", "Min digits"),
    field("max_digits", "最多位数", "Max digits")
        .hint("输满后自动结束。", "Input ends at this length."),
    field("end_key", "结束键", "Finish key").widget(KEYS),
    THEN,
    link("next", "输入完成时", "After the input"),
    NO_INPUT,
    section("等待与重试", "Waiting and retries"),
    field("wait_s", "位间超时（秒）", "Inter-digit timeout (seconds)"),
    ATTEMPTS,
];

const HOURS: &[FieldSpec] = &[
    section("判断依据", "What is checked"),
    field("schedule", "工作时间", "Schedule").widget(Widget::Reference("schedules")),
    THEN,
    link("open", "工作时间内", "When open"),
    link("closed", "非工作时间", "When closed"),
    link("holiday", "节假日", "On holidays")
        .hint("不选则按非工作时间处理。", "If empty, holidays count as closed."),
];

const CHOOSE: &[FieldSpec] = &[
    section("判断依据", "What is checked"),
    field("by", "判断变量", "Variable")
        .hint("客户号码填 caller，热线号码填 called，来电名单填 caller_list（取值 vip 或 blocked），也可填之前步骤保存的变量。", "Enter caller for the customer's number, called for the hotline, caller_list (vip or blocked), or a variable of an earlier step.")
        .widget(Widget::Example("caller")),
    THEN,
    field("cases", "条件", "Conditions")
        .hint("以 * 结尾表示前缀匹配，例如 138*。", "A trailing * matches by prefix, as in 138*.")
        .widget(Widget::Map(&[field("", "取值", "Value"), GO_TO])),
    link("otherwise", "都不符合时", "If nothing matches"),
];

const ASK: &[FieldSpec] = &[
    section("请求", "Request"),
    field("url", "请求地址", "URL")
        .hint(
            "平台把客户号码和变量发送到这个地址。",
            "Receives the caller's number and the variables.",
        )
        .widget(Widget::Example("https://")),
    field("wait_s", "响应超时（秒）", "Timeout (seconds)"),
    THEN,
    ALLOWED_NEXT,
    link("otherwise", "请求失败时", "If the request fails"),
];

const STREAM: &[FieldSpec] = &[
    section("连接", "Connection"),
    field("url", "WebSocket 地址", "WebSocket URL").widget(Widget::Example("wss://")),
    field("listen_only", "仅监听", "Listen only").hint(
        "连接后立即进入下一步，服务器旁听双方直到通话结束。",
        "The flow continues at once, and the server hears both sides until the call ends.",
    ),
    field("parameters", "自定义参数", "Custom parameters"),
    THEN,
    ALLOWED_NEXT,
    link("otherwise", "连接失败或超时后", "On failure or timeout"),
    section("时间限制", "Time limits"),
    field("wait_s", "连接超时（秒）", "Connection timeout (seconds)"),
    field("max_s", "最大时长（秒）", "Max duration (seconds)"),
];

const QUEUE: &[FieldSpec] = &[
    section("由谁接听", "Who answers"),
    field("queue", "队列", "Queue").widget(Widget::Reference("queues")),
    link("otherwise", "无人接听时", "If unanswered").hint(
        "排队超时、队列已满或不在工作时间时使用。不选则按队列的设置处理。",
        "Used when the wait is too long, or the queue is full or closed. If empty, the queue's settings apply.",
    ),
    section("分配规则", "Routing"),
    field("priority", "优先级", "Priority").hint("1 到 10，数字大的来电排在前面。", "1 to 10. Higher goes first."),
    REQUIRED_SKILLS,
];

const TRANSFER: &[FieldSpec] = &[
    section("由谁接听", "Who answers"),
    field("to", "转到", "Destination"),
    field("ring_s", "振铃超时（秒）", "Ring timeout (seconds)"),
    THEN,
    link("otherwise", "无人接听时", "If unanswered"),
];

const VOICEMAIL: &[FieldSpec] = &[
    HEARS,
    SAY.hint("播放完毕后“嘀”一声，开始录音。", "A tone follows, and recording starts."),
    section("录音", "Recording"),
    field("max_s", "最大时长（秒）", "Max duration (seconds)")
        .hint("客户也可以按 # 或挂机结束留言。", "The caller can also press # or hang up."),
    link("next", "留言结束后", "After the message"),
];

const RATE: &[FieldSpec] = &[
    section("记录什么", "What is stored"),
    field("score", "分数", "Score").hint("1 到 5，5 分最满意。", "1 to 5, where 5 is best."),
    field("label", "评价名称", "Label").hint("显示在话单中。", "Shown in call records."),
    THEN,
    NEXT,
];

pub(super) fn fields(schema: &str) -> &'static [FieldSpec] {
    match schema {
        "FlowDocument" => FLOW,
        "StepDocument" => STEP,
        "PlayStepDocument" => &[HEARS, SAY, THEN, NEXT],
        "MenuStepDocument" => MENU,
        "CollectStepDocument" => COLLECT,
        "HoursStepDocument" => HOURS,
        "ChooseStepDocument" => CHOOSE,
        "RateStepDocument" => RATE,
        "AskStepDocument" => ASK,
        "StreamStepDocument" => STREAM,
        "QueueStepDocument" => QUEUE,
        "TransferStepDocument" => TRANSFER,
        "VoicemailStepDocument" => VOICEMAIL,
        "HangUpStepDocument" => {
            const { &[HEARS, SAY.hint("不添加则直接挂断。", "Add none to hang up at once.")] }
        }
        _ => &[],
    }
}
