use super::{Words, rule};
use crate::conversation::HangUpWhy;
use crate::termination::{EndKind, Termination};

/// How a leg ended: by whom, and what the network said.
pub fn termination(ended: &Termination) -> Words {
    let mut words = kind(ended.kind);
    let said = ended.sip_code.map(|code| (code, of_sip_code(code)));
    if let Some((code, said)) = said {
        let (zh, en) = said.unwrap_or_default();
        let space = if zh.is_empty() { "" } else { " " };
        words.zh.push_str(&format!("：{code}{space}{zh}"));
        words.en.push_str(&format!(": {code}{space}{en}"));
    }
    if let Some(cause) = ended.q850 {
        words.zh.push_str(&format!("（Q.850 {cause}）"));
        words.en.push_str(&format!(" (Q.850 {cause})"));
    }
    // What the network says in its own words is worth something where nothing else says why.
    if !ended.text.is_empty() && said.is_none_or(|(_, said)| said.is_none()) {
        words.zh.push_str(&format!("，“{}”", Words::of_message(&ended.text).zh));
        words.en.push_str(&format!(", “{}”", ended.text));
    }
    words
}

fn kind(kind: EndKind) -> Words {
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
        EndKind::NoRoom => ("平台繁忙，未拨号", "platform overloaded, not dialled"),
        EndKind::EngineFault => ("通话引擎故障", "call engine error"),
    };
    Words::new(zh, en)
}

/// What the SIP statuses that calls fail with mean to whoever called (RFC 3261 §21).
fn of_sip_code(code: u16) -> Option<(&'static str, &'static str)> {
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

/// What the record of a call that was not answered says of it.
#[derive(Debug, Clone, Copy, Default)]
pub struct Failed<'a> {
    /// The published cause.
    pub cause: &'a str,
    /// Why we hung up or what ended it, of click-to-call.
    pub hangup_reason: Option<&'a str>,
    /// The final SIP status.
    pub sip_code: Option<u16>,
    /// The rule of the gate that decided.
    pub rule: Option<&'a str>,
    /// Whether it was dialled at all.
    pub was_dialled: bool,
}

/// Why a call was not answered, in one sentence.
pub fn why_failed(call: &Failed<'_>) -> Words {
    if !call.was_dialled {
        return call.rule.map_or_else(|| Words::new("未拨号", "Not dialled"), rule);
    }
    match (call.cause, call.sip_code.and_then(of_sip_code)) {
        ("time-out", _) => Words::new("振铃超时，无人接听", "Ring timeout"),
        ("no-answer", _) => Words::new("无人接听", "No answer"),
        (_, Some((zh, en))) => Words::new(zh, capitalised(en)),
        (_, None) => match (call.hangup_reason, call.sip_code) {
            (Some(why), _) if why == HangUpWhy::Requested.name() => {
                Words::new("接听前已取消", "Cancelled before answer")
            }
            (_, Some(code)) => {
                Words::new(format!("线路返回 {code}"), format!("The carrier returned {code}"))
            }
            (_, None) => Words::new("线路无响应", "No response from the trunk"),
        },
    }
}

fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map_or_else(String::new, |first| first.to_uppercase().chain(letters).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn endings_say_who_and_why() {
        for (ended, zh, en) in [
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
            assert_eq!(termination(&ended), Words::new(zh, en));
        }
    }

    #[test]
    fn failures_are_one_sentence() {
        let dialled = Failed { was_dialled: true, cause: "failed", ..Failed::default() };
        for (call, en) in [
            (Failed { sip_code: Some(486), ..dialled }, "Busy"),
            (Failed { sip_code: Some(487), cause: "time-out", ..dialled }, "Ring timeout"),
            (Failed { sip_code: Some(499), ..dialled }, "The carrier returned 499"),
            (Failed { hangup_reason: Some("requested"), ..dialled }, "Cancelled before answer"),
            (dialled, "No response from the trunk"),
            (
                Failed { rule: Some("do_not_call"), ..Failed::default() },
                "The number is on the account's do-not-call list",
            ),
        ] {
            assert_eq!(why_failed(&call).en, en);
        }
    }
}
