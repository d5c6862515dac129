use super::{LocalisedText, describe_rule};
use crate::Lang;
use crate::announcement::AnnouncementClass;
use crate::conversation::HangUpReason;
use crate::records::termination::{EndKind, Termination};

/// Describes how a leg ended: the party that ended it, and the network's status and cause.
pub fn describe_termination(termination: &Termination) -> LocalisedText {
    let mut description = describe_kind(termination.kind);
    let sip_meaning = termination.sip_code.map(|code| (code, describe_sip_code(code)));
    if let Some((code, sip_meaning)) = sip_meaning {
        let (zh, en) = sip_meaning.unwrap_or_default();
        let space = if zh.is_empty() { "" } else { " " };
        description.zh.push_str(&format!("：{code}{space}{zh}"));
        description.en.push_str(&format!(": {code}{space}{en}"));
    }
    if let Some(cause) = termination.q850 {
        description.zh.push_str(&format!("（Q.850 {cause}）"));
        description.en.push_str(&format!(" (Q.850 {cause})"));
    }
    // Quote the termination's own text only if no known SIP status explains the end.
    if !termination.text.is_empty()
        && sip_meaning.is_none_or(|(_, sip_meaning)| sip_meaning.is_none())
    {
        description
            .zh
            .push_str(&format!("，“{}”", LocalisedText::from_message(&termination.text).zh));
        description.en.push_str(&format!(", “{}”", termination.text));
    }
    if let Some(announced) = termination.announcement.map(describe_announcement) {
        description.zh.push_str(&format!("。{}", announced.zh));
        description.en.push_str(&format!(". {}", announced.en));
    }
    description
}

fn describe_announcement(class: AnnouncementClass) -> LocalisedText {
    LocalisedText::new(
        format!("运营商提示：{}", class.label(Lang::Zh)),
        format!("Carrier announcement: {}", class.label(Lang::En)),
    )
}

fn describe_kind(kind: EndKind) -> LocalisedText {
    let (zh, en) = match kind {
        EndKind::Rejected => ("对端拒绝", "rejected by the network or the callee"),
        EndKind::NoReply => ("线路无响应", "no response from the trunk"),
        EndKind::Cancelled => ("接听前由我方取消", "cancelled before answer"),
        EndKind::CancelledAfterAnswer => ("取消时对方恰好接听", "answered during cancellation"),
        EndKind::LocalBye => ("由我方挂机", "hung up by the platform"),
        EndKind::RemoteBye => ("由对方挂机", "hung up by the remote party"),
        EndKind::MediaFailed => {
            ("浏览器的音频无法连通服务器", "the browser's audio did not reach the server")
        }
        EndKind::NoCommonMedia => ("没有双方都支持的编码", "no common codec"),
        EndKind::Unreachable => ("无法连接线路", "trunk unreachable"),
        EndKind::ConnectionLost => ("与线路的连接中断", "trunk connection lost"),
        EndKind::SessionExpired => ("会话过期，对端已失联", "session timer expired"),
        EndKind::Refused => ("未获放行，未拨号", "blocked before dialling"),
        EndKind::RemoteCancel => ("主叫在接听前挂机", "the caller hung up before answer"),
        EndKind::NoCapacity => ("平台繁忙，未拨号", "platform overloaded, not dialled"),
        EndKind::EngineFault => ("通话引擎故障", "call engine error"),
    };
    LocalisedText::new(zh, en)
}

/// The meaning of a SIP failure status, from the caller's side (RFC 3261 §21).
fn describe_sip_code(code: u16) -> Option<(&'static str, &'static str)> {
    Some(match code {
        403 => ("线路不允许此呼叫", "forbidden by the carrier"),
        404 | 604 => ("空号", "unallocated number"),
        408 => ("对端超时", "request timeout"),
        410 => ("号码已停用", "number no longer in service"),
        480 => ("暂时无法接通", "temporarily unavailable"),
        484 => ("号码不完整", "number incomplete"),
        486 | 600 => ("占线", "busy"),
        487 => ("呼叫已取消", "call cancelled"),
        488 | 606 => ("媒体参数不被接受", "media not acceptable"),
        500 => ("线路内部错误", "carrier internal error"),
        502 | 504 => ("线路上游无响应", "no response from the carrier's upstream"),
        503 => ("线路暂不可用", "carrier unavailable"),
        603 => ("被叫拒接", "declined by the callee"),
        607 => ("被叫标记为骚扰", "marked as unwanted by the callee"),
        _ => return None,
    })
}

/// The recorded details of an unanswered call.
#[derive(Debug, Clone, Copy, Default)]
pub struct FailedCall<'a> {
    /// The cause, as the public API reports it.
    pub cause: &'a str,
    /// The hang-up reason of a click-to-call leg.
    pub hangup_reason: Option<&'a str>,
    /// The final SIP status.
    pub sip_code: Option<u16>,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    pub announcement: Option<AnnouncementClass>,
    /// The outbound policy rule that decided the call.
    pub rule: Option<&'a str>,
    pub was_dialled: bool,
}

/// Describes in one sentence why a call was not answered.
pub fn describe_failure(call: &FailedCall<'_>) -> LocalisedText {
    if !call.was_dialled {
        return call
            .rule
            .map_or_else(|| LocalisedText::new("未拨号", "Not dialled"), describe_rule);
    }
    if let Some(class) = call.announcement {
        return describe_announcement(class);
    }
    match (call.cause, call.sip_code.and_then(describe_sip_code)) {
        ("time-out", _) => LocalisedText::new("振铃超时，无人接听", "Ring timeout"),
        ("no-answer", _) => LocalisedText::new("无人接听", "No answer"),
        (_, Some((zh, en))) => LocalisedText::new(zh, capitalise(en)),
        (_, None) => match (call.hangup_reason, call.sip_code) {
            (Some(reason), _) if reason == HangUpReason::Requested.name() => {
                LocalisedText::new("接听前已取消", "Cancelled before answer")
            }
            (_, Some(code)) => LocalisedText::new(
                format!("线路返回 {code}"),
                format!("The carrier returned {code}"),
            ),
            (_, None) => LocalisedText::new("线路无响应", "No response from the trunk"),
        },
    }
}

fn capitalise(text: &str) -> String {
    let mut chars = text.chars();
    chars.next().map_or_else(String::new, |first| first.to_uppercase().chain(chars).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terminations_name_the_party_and_the_cause() {
        for (termination, zh, en) in [
            (
                Termination::rejected(486).with_q850(17),
                "对端拒绝：486 占线（Q.850 17）",
                "rejected by the network or the callee: 486 busy (Q.850 17)",
            ),
            (
                Termination { text: "Odd".into(), ..Termination::rejected(499) },
                "对端拒绝：499，“Odd”",
                "rejected by the network or the callee: 499, “Odd”",
            ),
            (Termination::new(EndKind::RemoteBye), "由对方挂机", "hung up by the remote party"),
        ] {
            assert_eq!(describe_termination(&termination), LocalisedText::new(zh, en));
        }
    }

    #[test]
    fn failures_are_one_sentence() {
        let dialled = FailedCall { was_dialled: true, cause: "failed", ..FailedCall::default() };
        for (call, en) in [
            (FailedCall { sip_code: Some(486), ..dialled }, "Busy"),
            (FailedCall { sip_code: Some(487), cause: "time-out", ..dialled }, "Ring timeout"),
            (FailedCall { sip_code: Some(499), ..dialled }, "The carrier returned 499"),
            (FailedCall { hangup_reason: Some("requested"), ..dialled }, "Cancelled before answer"),
            (dialled, "No response from the trunk"),
            (
                FailedCall { rule: Some("do_not_call"), ..FailedCall::default() },
                "The number is on the account's do-not-call list",
            ),
        ] {
            assert_eq!(describe_failure(&call).en, en);
        }
    }
}
