//! Responds to messages that belong to no live call: late retransmissions, requests for ended calls
//! and calls from unknown sources. One task responds statelessly (RFC 3261 §8.2.7) and never waits
//! for a peer, so a peer that does not read cannot delay the others.
//!
//! Most unknown sources are scanners looking for an exchange to call through. They get one minimal
//! response: nothing rings, nothing is challenged (so there is no password to guess), and neither
//! the product nor its methods are named. The response is barely longer than the request and each
//! source is rate-limited, so forged addresses cannot use us for amplification. Not responding
//! would reveal even less, but would give the operator of a misconfigured trunk no hint.

use std::hash::{BuildHasher as _, RandomState};
use std::sync::Arc;

use bytes::Bytes;
use tokio::sync::{Mutex, mpsc};

use super::sip_sender::SipSender;
use crate::sip::call::Hop;
use crate::sip::compose::{ALLOW, Composer};
use crate::sip::stack::{Message, Method, StartLine, Target};
use crate::supervision::TaskSupervisor;

/// Further messages are dropped, and their senders retransmit them.
const QUEUE_CAPACITY: usize = 1_024;

/// The limit on responses waiting for DNS, a connection or a stream write.
pub(super) const MAX_BACKGROUND_SENDS: usize = 64;

/// The action for a message that belongs to no live call.
pub(super) enum OutOfDialog {
    /// Retransmit a cached message.
    Resend(Bytes, Hop),
    /// Respond statelessly to a request.
    Respond(Box<Message>, Target),
}

/// Queues actions for the responder task.
pub(super) struct OutOfDialogSender(mpsc::Sender<OutOfDialog>);

impl OutOfDialogSender {
    pub(super) fn send(&self, action: OutOfDialog) {
        if self.0.try_send(action).is_err() {
            metrics::counter!("switch_sip_dropped_total", "why" => "strays").increment(1);
        }
    }
}

pub(super) fn queue() -> (OutOfDialogSender, mpsc::Receiver<OutOfDialog>) {
    let (sender, receiver) = mpsc::channel(QUEUE_CAPACITY);
    (OutOfDialogSender(sender), receiver)
}

/// Spawns the responder task, which runs until the sockets close.
pub(super) fn spawn_responder(
    supervisor: &TaskSupervisor,
    queue: mpsc::Receiver<OutOfDialog>,
    sip_sender: Arc<SipSender>,
) {
    let queue = Arc::new(Mutex::new(queue));
    let hasher = RandomState::new();
    supervisor.spawn("answers to stray SIP messages", move || {
        let (queue, sip_sender) = (Arc::clone(&queue), Arc::clone(&sip_sender));
        // Stateless, so every retransmission must get the same tag (§8.2.7).
        let hasher = hasher.clone();
        let tag_of = move |request: &Message| hasher.hash_one(request.call_id());
        async move {
            let mut queue = queue.lock().await;
            // Stop when the sockets close rather than the queue, because the sockets' own tasks
            // fill it.
            while let Some(action) = sip_sender.while_open(queue.recv()).await.flatten() {
                match action {
                    OutOfDialog::Resend(bytes, hop) => sip_sender.send_detached(bytes, hop).await,
                    OutOfDialog::Respond(request, reply_to) => {
                        let trust = sip_sender.peer_trust(reply_to.address.ip());
                        if let Some(bytes) = stateless_response(&request, trust, tag_of(&request)) {
                            sip_sender.send_detached(bytes, Hop::ReplyTo(reply_to)).await;
                        }
                    }
                }
            }
            Ok(())
        }
    });
}

/// Whether a request's source is a known peer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PeerTrust {
    /// A known peer, whose responses include Allow.
    Known,
    Unknown,
}

/// Builds the response to a request outside any call. An INVITE from an unknown source gets 403.
pub(crate) fn stateless_response(request: &Message, trust: PeerTrust, tag: u64) -> Option<Bytes> {
    let StartLine::Request(method) = request.start_line() else { return None };
    let in_dialog = request.to_tag().is_some();
    let required = request.header("Require").filter(|_| *method == Method::Options);
    let (status, phrase) = match method {
        Method::Ack => return None,
        Method::Options if !in_dialog && required.is_some() => (420, "Bad Extension"),
        Method::Options if !in_dialog => (200, "OK"),
        Method::Other | Method::Refer | Method::Notify | Method::Register | Method::Subscribe
            if trust == PeerTrust::Known =>
        {
            (405, "Method Not Allowed")
        }
        Method::Other
        | Method::Refer
        | Method::Notify
        | Method::Register
        | Method::Subscribe
        | Method::Invite
            if !in_dialog =>
        {
            (403, "Forbidden")
        }
        _ => (481, "Call/Transaction Does Not Exist"),
    };
    let allow = (trust == PeerTrust::Known).then_some(ALLOW);
    let response = Composer::response(request, status, phrase, &format!("{tag:x}"))
        .optional_header("Allow", allow)
        .optional_header("Unsupported", required);
    Some(response.finish())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use PeerTrust::{Known, Unknown};

    use super::*;

    fn request(method: &str, tag: &str, headers: &str) -> String {
        format!(
            "{method} sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=1\r\nFrom: <sip:x@y>;tag=f\r\n\
             To: <sip:a@b>{tag}\r\nCall-ID: i\r\nCSeq: 7 {method}\r\n{headers}\r\n"
        )
    }

    fn response_text(request: &str, trust: PeerTrust) -> Option<String> {
        let response = stateless_response(&Message::parse(request), trust, 0xABC)?;
        Some(String::from_utf8(response.to_vec()).unwrap())
    }

    #[test]
    fn status_depends_on_method_and_trust() {
        let rows = [
            ("OPTIONS", "", [Some(200), Some(200)]),
            ("OPTIONS", ";tag=1", [Some(481), Some(481)]),
            ("INVITE", "", [Some(403), Some(403)]),
            ("INVITE", ";tag=1", [Some(481), Some(481)]),
            ("BYE", ";tag=1", [Some(481), Some(481)]),
            ("CANCEL", "", [Some(481), Some(481)]),
            ("REGISTER", "", [Some(405), Some(403)]),
            ("SUBSCRIBE", "", [Some(405), Some(403)]),
            ("REFER", ";tag=1", [Some(405), Some(481)]),
            ("ACK", ";tag=1", [None, None]),
        ];
        for (method, tag, statuses) in rows {
            for (trust, status) in [Known, Unknown].into_iter().zip(statuses) {
                let response = response_text(&request(method, tag, ""), trust);
                let code = response.map(|response| response[8..11].parse::<u16>().unwrap());
                assert_eq!(code, status, "{method}{tag} {trust:?}");
            }
        }
    }

    #[test]
    fn unknown_peer_gets_a_minimal_response() {
        for method in ["OPTIONS", "INVITE", "REGISTER", "BYE"] {
            let request = request(method, "", "");
            let response = response_text(&request, Unknown).unwrap();
            for revealing in ["Allow", "Server", "User-Agent", "Yunling", "Authenticate"] {
                assert!(!response.contains(revealing), "{response}");
            }
            assert!(response.len() <= request.len() + 80, "{response}");
        }
        assert!(
            response_text(&request("INVITE", "", ""), Known).unwrap().contains("Allow: INVITE")
        );
    }

    #[test]
    fn unsupported_extensions_are_listed() {
        let response =
            response_text(&request("OPTIONS", "", "Require: a, b\r\n"), Unknown).unwrap();
        assert!(response.starts_with("SIP/2.0 420 "), "{response}");
        assert!(response.contains("\r\nUnsupported: a, b\r\n"), "{response}");
    }
}
