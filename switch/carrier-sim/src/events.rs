//! The event log, in JSON Lines, for tests and debugging.
//!
//! A dedicated thread writes it, so that a slow disk or a full pipe never delays a call. When its
//! queue of [`QUEUE_CAPACITY`] lines is full, lines are dropped, and the next line written reports
//! how many (`lines_dropped`).

use std::fs::OpenOptions;
use std::io::{self, Write};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{SyncSender, sync_channel};
use std::thread::JoinHandle;
use std::time::Instant;

use serde::Serialize;

use crate::clock::Clock;
use crate::commands::Command;
use crate::media::RtpStats;

const QUEUE_CAPACITY: usize = 20_000;

/// The call that an event belongs to.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct CallInfo {
    /// Call-ID.
    pub(crate) call: String,
    /// The simulated party's number: the callee of a received call, the caller of a placed one.
    pub(crate) handset: String,
    /// User part of the Request-URI: the number that was called.
    pub(crate) to: String,
    /// User part of From.
    pub(crate) from: String,
    /// User part of P-Asserted-Identity, else of Remote-Party-ID.
    pub(crate) identity: Option<String>,
}

/// An event. The variant's serialised name is the line's `kind`.
#[derive(Debug, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub(crate) enum Event {
    /// The simulator is listening.
    Ready {
        listen: SocketAddr,
    },
    /// An initial INVITE arrived.
    Invite {
        uri: String,
        transport: &'static str,
        source: SocketAddr,
    },
    /// The handset placed a call.
    InviteSent {
        uri: String,
    },
    /// The handset cancelled the call that it placed.
    CancelSent,
    /// The handset's CANCEL got a response.
    CancelAnswered {
        code: u16,
    },
    /// The INVITE was retransmitted.
    InviteRepeated,
    /// An INVITE or CANCEL arrived for a number that never responds.
    Ignored {
        method: String,
    },
    /// 180 or 183 was sent, or received in a placed call.
    Ringing {
        code: u16,
        early_media: bool,
    },
    /// A final response other than 2xx was sent, or received in a placed call.
    Refused {
        code: u16,
        why: String,
    },
    /// 200 was sent, or received in a placed call.
    Answered {
        codec: &'static str,
        telephone_event: bool,
        rtp: Option<SocketAddr>,
        peer_rtp: Option<SocketAddr>,
        after_ms: u64,
    },
    /// The final response was acknowledged.
    Acked {
        code: u16,
        after_ms: u64,
    },
    /// The handset pressed a key.
    Key {
        key: char,
        by: &'static str,
    },
    /// The peer pressed a key.
    KeyHeard {
        key: String,
        by: &'static str,
    },
    /// A CANCEL arrived. It is late if the call is already answered or ended.
    Cancel {
        in_time: bool,
        reason: Option<String>,
    },
    ByeReceived {
        reason: Option<String>,
    },
    /// The handset sent BYE.
    ByeSent {
        why: &'static str,
    },
    /// The handset's BYE got a response.
    ByeAnswered {
        code: u16,
    },
    /// The handset's DTMF INFO got a response.
    InfoAnswered {
        code: u16,
    },
    /// The handset's BYE timed out.
    ByeUnanswered,
    /// The handset accepted a command.
    #[serde(rename = "told")]
    CommandReceived {
        order: Command,
    },
    /// The handset sent a re-INVITE.
    ChangeOffered {
        direction: &'static str,
    },
    /// The handset's re-INVITE got a final response.
    ChangeAnswered {
        code: u16,
        direction: &'static str,
    },
    /// The peer changed the session by re-INVITE or UPDATE.
    SessionChanged {
        method: String,
        direction: &'static str,
        /// Where our requests now go.
        contact: String,
        /// Where our RTP now goes.
        media: Option<SocketAddr>,
    },
    /// A re-INVITE was refused, as the number's behaviour demands.
    ReinviteRefused {
        code: u16,
    },
    /// An in-dialog request got 500, because its CSeq was not above the last one.
    OutOfOrder {
        method: String,
        cseq: u32,
    },
    /// A 200 was never acknowledged.
    NoAck,
    /// The call and its media ended. A BYE response or an ACK may still follow.
    Ended {
        by: &'static str,
        rang_ms: u64,
        talked_ms: u64,
        wav: Option<PathBuf>,
        rtp: Option<RtpStats>,
    },
    /// The recording could not be written.
    RecordingFailed {
        error: String,
    },
    /// The simulator itself could not handle the call.
    Fault {
        error: String,
    },
    /// A REGISTER was accepted.
    Registered {
        user: String,
        contact: String,
        expires_s: u32,
        registrations: usize,
    },
    /// A user removed its registrations.
    Unregistered {
        user: String,
    },
    /// A REGISTER was challenged or refused.
    RegisterRefused {
        user: String,
        code: u16,
    },
    /// An out-of-dialog OPTIONS arrived. `code` is `None` if it got no response.
    OptionsReceived {
        source: SocketAddr,
        code: Option<u16>,
    },
    /// The bytes are not a valid SIP message, or the message matches nothing.
    Malformed {
        source: SocketAddr,
        error: String,
    },
}

#[derive(Serialize)]
struct Line<'a> {
    at_us: i64,
    #[serde(flatten)]
    event: &'a Event,
    #[serde(flatten)]
    call_info: Option<&'a CallInfo>,
    #[serde(skip_serializing_if = "is_zero")]
    lines_dropped: u64,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes references")]
fn is_zero(count: &u64) -> bool {
    *count == 0
}

pub(crate) struct EventLog {
    clock: Clock,
    line_sender: Option<SyncSender<Vec<u8>>>,
    writer: Option<JoinHandle<()>>,
    dropped: u64,
}

impl EventLog {
    /// Opens the log. `target` is a file to append to, `-` for standard output, or `None` for no
    /// log.
    ///
    /// # Errors
    /// If the file cannot be opened.
    pub(crate) fn open(target: Option<&Path>, clock: Clock) -> io::Result<Self> {
        let Some(target) = target else {
            return Ok(Self { clock, line_sender: None, writer: None, dropped: 0 });
        };
        let mut out: Box<dyn Write + Send> = if target == Path::new("-") {
            Box::new(io::stdout())
        } else {
            Box::new(OpenOptions::new().create(true).append(true).open(target)?)
        };
        let (line_sender, queue) = sync_channel::<Vec<u8>>(QUEUE_CAPACITY);
        let writer = std::thread::Builder::new().name("events".into()).spawn(move || {
            for line in queue {
                // Calls continue even if the reader has gone.
                let _ = out.write_all(&line).and_then(|()| out.flush());
            }
        })?;
        Ok(Self { clock, line_sender: Some(line_sender), writer: Some(writer), dropped: 0 })
    }

    pub(crate) fn emit(&mut self, at: Instant, call_info: Option<&CallInfo>, event: &Event) {
        let Some(line_sender) = &self.line_sender else { return };
        let line =
            Line { at_us: self.clock.unix_us(at), event, call_info, lines_dropped: self.dropped };
        let Ok(mut bytes) = serde_json::to_vec(&line) else {
            self.dropped += 1;
            return;
        };
        bytes.push(b'\n');
        match line_sender.try_send(bytes) {
            Ok(()) => self.dropped = 0,
            Err(_) => self.dropped += 1,
        }
    }

    /// Blocks until every line is written.
    pub(crate) fn close(mut self) {
        self.line_sender = None;
        if let Some(writer) = self.writer.take() {
            // If the writer panicked, there is nothing to wait for.
            let _ = writer.join();
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn a_line_has_time_event_and_call() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("events.jsonl");
        let clock = Clock::start();
        let now = clock.now();
        let mut events = EventLog::open(Some(&path), clock).unwrap();
        let call_info = CallInfo {
            call: "c@h".into(),
            handset: "13800138001".into(),
            to: "13800138001".into(),
            from: "010".into(),
            identity: None,
        };
        events.emit(now, Some(&call_info), &Event::Key { key: '1', by: "rfc4733" });
        events.emit(now, None, &Event::InviteRepeated);
        events.close();
        let text = std::fs::read_to_string(path).unwrap();
        let lines: Vec<serde_json::Value> =
            text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        let at_us = clock.unix_us(now);
        assert_eq!(
            lines,
            [
                serde_json::json!({"at_us": at_us, "kind": "key", "key": "1", "by": "rfc4733", "call": "c@h", "handset": "13800138001", "to": "13800138001", "from": "010", "identity": null}),
                serde_json::json!({"at_us": at_us, "kind": "invite_repeated"}),
            ]
        );
    }
}
