//! A trace drawn as a ladder: time runs down, messages are arrows between us and the peers.
//!
//! ```text
//! time       127.0.0.1:5060                      192.0.2.7:5060
//!               |                                      |
//! +0.000 s      |---------- INVITE (1 INVITE) -------->|
//! +0.012 s      |<------- 100 Trying (1 INVITE) -------|
//! ```

use core::net::SocketAddr;

use super::{Direction, SipMessage, SipTrace, StartLine};

/// The number of characters between two lifelines. Most labels fit, and two peers fit on a
/// terminal.
const LIFELINE_SPACING: usize = 46;
/// The width of the time column, in characters.
const MARGIN_WIDTH: usize = 14;
/// A longer label is truncated.
const MAX_LABEL_CHARS: usize = LIFELINE_SPACING - 8;

pub fn draw(trace: &SipTrace) -> String {
    let peers = trace.peers();
    let mut drawing = format!(
        "conversation {}, {} messages",
        trace.conversation,
        trace.messages.len() + usize::try_from(trace.dropped).unwrap_or(0)
    );
    if trace.dropped > 0 {
        drawing.push_str(&format!(", {} not stored", trace.dropped));
    }
    drawing.push('\n');
    let Some(first) = trace.messages.first() else { return drawing };
    drawing.push_str(&format!("started {}\n\n", first.at.rfc3339(chrono_tz::UTC)));
    drawing.push_str(&header_row(first.local, &peers));
    let mut section = None;
    for (message, is_retransmission) in trace.messages.iter().zip(trace.retransmissions()) {
        if section != Some((&message.leg, message.attempt)) {
            section = Some((&message.leg, message.attempt));
            let title = format!(
                "{:MARGIN_WIDTH$}-- {} try {}",
                "",
                message.leg,
                u32::from(message.attempt) + 1
            );
            drawing.push_str(&format!("{}\n{title}\n", lifelines(peers.len()).trim_end()));
        }
        let after_ms = message.at.ms_since(first.at);
        let sign = if after_ms < 0 { '-' } else { '+' };
        let after_ms = after_ms.unsigned_abs();
        let time = format!("{sign}{}.{:03} s", after_ms / 1_000, after_ms % 1_000);
        let peer_index = peers.iter().position(|peer| *peer == message.remote).unwrap_or(0);
        let mut row = lifelines(peers.len());
        row.replace_range(..time.len().min(MARGIN_WIDTH), &time[..time.len().min(MARGIN_WIDTH)]);
        row.replace_range(column(0) + 1..column(peer_index + 1), &arrow(message, peer_index));
        let retransmission_note = if is_retransmission { "  again" } else { "" };
        drawing.push_str(&format!("{}{retransmission_note}\n", row.trim_end()));
    }
    drawing
}

/// The column of a lifeline. Lifeline 0 is this node's.
fn column(lifeline: usize) -> usize {
    MARGIN_WIDTH + lifeline * LIFELINE_SPACING
}

fn lifelines(peer_count: usize) -> String {
    let mut row = " ".repeat(column(peer_count) + 1);
    for lifeline in 0..=peer_count {
        row.replace_range(column(lifeline)..=column(lifeline), "|");
    }
    row
}

fn header_row(local: SocketAddr, peers: &[SocketAddr]) -> String {
    let mut row = format!("{:MARGIN_WIDTH$}", "time");
    row.push_str(&format!("{:LIFELINE_SPACING$}", local.to_string()));
    for peer in peers {
        row.push_str(&format!("{:LIFELINE_SPACING$}", peer.to_string()));
    }
    format!("{}\n", row.trim_end())
}

/// Draws a labelled arrow between this node and a peer. ASCII only, so that one byte is one column.
fn arrow(message: &SipMessage, peer_index: usize) -> String {
    let length = column(peer_index + 1) - column(0) - 1;
    let summary = match message.parse_start_line() {
        StartLine::Request { method } => method.to_owned(),
        StartLine::Response { status, phrase } => format!("{status} {phrase}"),
    };
    let sdp_note = if has_sdp(message) { " SDP" } else { "" };
    let label = format!("{}{sdp_note} ({})", summary.trim_end(), message.cseq());
    let label: String = label
        .chars()
        .take(MAX_LABEL_CHARS)
        .map(|c| if c.is_ascii_graphic() || c == ' ' { c } else { '?' })
        .collect();
    let dashes = length.saturating_sub(label.len() + 3);
    let (before, after) = ("-".repeat(dashes / 2), "-".repeat(dashes - dashes / 2));
    match message.direction {
        Direction::Sent => format!("{before} {label} {after}>"),
        Direction::Received => format!("<{before} {label} {after}"),
    }
}

fn has_sdp(message: &SipMessage) -> bool {
    message.text.split_once("\r\n\r\n").is_some_and(|(_, body)| body.starts_with("v=0"))
}
