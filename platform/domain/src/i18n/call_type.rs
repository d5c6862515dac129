use crate::Lang;

/// Returns the display name of a call type, such as `inbound`.
pub fn call_type_label(kind: &str, lang: Lang) -> &str {
    let (zh, en) = match kind {
        "notice" => ("语音通知", "Voice notification"),
        "captcha" => ("语音验证码", "Voice verification code"),
        "batch" => ("批量通知", "Batch"),
        "click" => ("点击呼叫", "Click-to-call"),
        "campaign" => ("外呼任务", "Campaign"),
        "inbound" => ("呼入", "Inbound"),
        "agent" => ("坐席外呼", "Agent call"),
        "queue" => ("队列外呼", "Queue call"),
        "flow" => ("语音导航外呼", "Flow call"),
        _ => return kind,
    };
    match lang {
        Lang::Zh => zh,
        Lang::En => en,
    }
}
