//! A conversation's SIP messages, and their views: a [`ladder`] diagram, a packet capture
//! ([`pcap`]), and a copy with the trunk's details redacted ([`tenant`]).

pub mod ladder;
pub mod pcap;
pub mod tenant;
#[cfg(test)]
mod tests;

use std::collections::HashSet;
use std::net::SocketAddr;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{CallId, ConversationId, Micros};

/// One SIP message as it went over the wire, credentials removed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SipMessage {
    /// The time at which it was sent or received.
    pub at: Micros,
    pub leg: CallId,
    /// The call's attempt number, from 0. There is one attempt for each trunk tried.
    pub attempt: u8,
    pub direction: Direction,
    pub transport: Transport,
    pub local: SocketAddr,
    pub remote: SocketAddr,
    /// The whole message.
    pub text: Arc<str>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Direction {
    /// From this node to the trunk.
    Sent,
    /// From the trunk to this node.
    Received,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Transport {
    Udp,
    Tcp,
    Tls,
}

impl Transport {
    /// The name used in URIs.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Udp => "udp",
            Self::Tcp => "tcp",
            Self::Tls => "tls",
        }
    }
}

/// A parsed SIP start line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StartLine<'a> {
    Request {
        method: &'a str,
    },
    Response {
        /// 100 to 699, or 0 if the line cannot be parsed.
        status: u16,
        /// The reason phrase.
        phrase: &'a str,
    },
}

impl SipMessage {
    pub fn start_line(&self) -> &str {
        self.text.lines().next().unwrap_or_default()
    }

    pub fn parse_start_line(&self) -> StartLine<'_> {
        let line = self.start_line();
        match line.strip_prefix("SIP/2.0 ") {
            Some(rest) => {
                let (status, phrase) = rest.split_once(' ').unwrap_or((rest, ""));
                StartLine::Response { status: status.parse().unwrap_or(0), phrase }
            }
            None => StartLine::Request { method: line.split(' ').next().unwrap_or_default() },
        }
    }

    /// The CSeq value, such as `1 INVITE`.
    pub fn cseq(&self) -> &str {
        cseq(&self.text)
    }

    /// The approximate size in memory.
    pub fn memory_bytes(&self) -> usize {
        self.text.len() + size_of::<Self>()
    }
}

/// Returns a message's CSeq value, such as `1 INVITE`, or an empty string if it has none.
pub fn cseq(message: &str) -> &str {
    let headers = message.lines().skip(1).take_while(|line| !line.is_empty());
    let mut fields = headers.filter_map(|line| line.split_once(':'));
    let found = fields.find(|(name, _)| name.trim().eq_ignore_ascii_case("cseq"));
    found.map_or("", |(_, value)| value.trim())
}

/// The messages of one conversation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SipTrace {
    pub conversation: ConversationId,
    /// In the order sent or received.
    pub messages: Vec<SipMessage>,
    /// The number of messages dropped because storage was full or too many arrived.
    pub dropped: u32,
}

impl SipTrace {
    /// Returns whether each message is a retransmission: the same bytes, direction and peer as an
    /// earlier one.
    pub fn retransmissions(&self) -> Vec<bool> {
        let mut seen = HashSet::new();
        let is_new = |message: &SipMessage| {
            seen.insert((message.direction, message.remote, Arc::clone(&message.text)))
        };
        self.messages.iter().map(is_new).map(|is_new| !is_new).collect()
    }

    /// The peers, in the order of their first message.
    pub fn peers(&self) -> Vec<SocketAddr> {
        let mut peers = Vec::new();
        for message in &self.messages {
            if !peers.contains(&message.remote) {
                peers.push(message.remote);
            }
        }
        peers
    }

    /// Concatenates all messages, each under a line with its time and addresses.
    pub fn to_text(&self) -> String {
        let mut text = String::new();
        for message in &self.messages {
            let arrow = match message.direction {
                Direction::Sent => "->",
                Direction::Received => "<-",
            };
            text.push_str(&format!(
                "---- {} {} {} {arrow} {} ({})\r\n{}\r\n",
                message.at.rfc3339(chrono_tz::UTC),
                message.leg,
                message.local,
                message.remote,
                message.transport.as_str(),
                message.text.trim_end_matches(['\r', '\n']),
            ));
        }
        text
    }
}
