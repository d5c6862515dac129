use super::LocalisedText;
use crate::{batch, campaign, contents, policy};

/// Describes a rule or limit, given the name stored with a call. Any other name, such as a trunk's,
/// is returned unchanged.
pub fn describe_rule(name: &str) -> LocalisedText {
    if let Some(rule) = policy::Rule::by_name(name) {
        return LocalisedText::new(rule.zh(), rule.en());
    }
    if let Some(rule) = campaign::Rule::by_name(name) {
        return LocalisedText::new(rule.zh(), rule.en());
    }
    let (zh, en) = match name {
        "account" => ("账号的并发数", "the account's concurrent call limit"),
        "rtp_ports" => ("节点的 RTP 端口", "the node's RTP ports"),
        "queue_max_wait" => ("等待空闲线路超时", "Timed out waiting for a line"),
        "contents_renderable" => ("播报内容无法合成", "The message cannot be rendered"),
        contents::SPEECH_RULE => ("语音合成失败或超时", "Text to speech failed or timed out"),
        "request_readable" => ("无法读取已保存的请求", "The stored request cannot be read"),
        batch::CANCELLED_RULE => ("批次已取消", "The batch was cancelled"),
        campaign::PAUSED_RULE => ("任务已暂停", "The campaign was paused"),
        campaign::CANCELLED_RULE => ("任务已取消", "The campaign was cancelled"),
        campaign::ALLOWED_RULE => ("由任务呼出", "Dialled by the campaign"),
        other => (other, other),
    };
    LocalisedText::new(zh, en)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_are_described_and_unknown_names_are_unchanged() {
        for (name, zh, en) in [
            ("trunks_down", "所有可用线路均已中断或停止新呼叫", "All eligible trunks"),
            ("calling_window", "不在被叫所在时区", "Outside the calling hours"),
            ("queue_max_wait", "等待空闲线路超时", "Timed out waiting for a line"),
            ("carrier-a", "carrier-a", "carrier-a"),
        ] {
            let description = describe_rule(name);
            assert!(
                description.zh.starts_with(zh) && description.en.starts_with(en),
                "{name}: {description:?}"
            );
        }
    }
}
