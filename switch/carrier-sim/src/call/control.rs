//! Executes handset commands on a call.

use std::time::Instant;

use super::{Call, milliseconds};
use crate::commands::Command;
use crate::events::Event;
use crate::network::Network;
use crate::sip::sdp::Direction;
use crate::status::{CallState, CallStatus};

impl Call {
    /// The call's start time.
    pub(crate) fn started_at(&self) -> Instant {
        self.started_at
    }

    /// The handset's own number.
    pub(crate) fn number(&self) -> &str {
        &self.info.handset
    }

    pub(crate) fn status(&mut self, now: Instant) -> CallStatus {
        let activity =
            self.media.as_mut().map(|media| media.receiver().activity(now)).unwrap_or_default();
        let state = match (self.ended_at, self.answered_at, self.ringing_at) {
            (Some(_), ..) => CallState::Ended,
            (_, Some(_), _) => CallState::Answered,
            (.., Some(_)) => CallState::Ringing,
            _ => CallState::Calling,
        };
        CallStatus {
            call: self.info.call.clone(),
            state,
            code: self.final_code,
            ended_by: self.ended_by.map(str::to_owned),
            speech_ms: activity.speech_ms,
            silence_ms: activity.silence_ms,
        }
    }

    /// Executes a command immediately.
    ///
    /// # Errors
    /// The reason phrase, if the call's state does not allow the command.
    pub(crate) fn execute(
        &mut self,
        network: &mut Network,
        now: Instant,
        command: &Command,
    ) -> Result<(), &'static str> {
        let is_allowed = match command {
            Command::Behave(_) | Command::Dial(_) | Command::Status => true,
            Command::Answer => self.awaits_final_response() && self.media.is_some(),
            Command::Refuse { .. } => self.awaits_final_response(),
            Command::Mute | Command::Speak => self.media.is_some(),
            Command::HangUp => self.is_connected() || self.placed.is_some(),
            Command::Keys(keys) if !self.script.has_capacity_for(keys) => {
                return Err("Too Many Keys");
            }
            Command::Press(_) | Command::Keys(_) => self.is_connected(),
            Command::Hold | Command::Retrieve => {
                self.is_connected() && !self.has_pending_reinvite()
            }
        };
        if !is_allowed {
            return Err(if self.is_connected() { "Already Up" } else { "Not Up" });
        }
        network.events.emit(
            now,
            Some(&self.info),
            &Event::CommandReceived { order: command.clone() },
        );
        match command {
            Command::Behave(_) | Command::Dial(_) | Command::Status => {}
            Command::Keys(keys) => self.script.append(keys),
            Command::Answer => {
                self.handset.pick_up(milliseconds(self.started_at, now));
                self.answer(network, now, false);
            }
            Command::Refuse { code, reason } => {
                let reason = reason.clone().map(|reason| ("Reason", reason));
                self.refuse(network, now, *code, reason_phrase(*code), reason);
            }
            Command::HangUp => self.hang_up_or_cancel(network, now),
            Command::Press(key) => self.press(network, now, *key),
            Command::Mute | Command::Speak => {
                if let Some(media) = &mut self.media {
                    media.mute(*command == Command::Mute);
                }
            }
            Command::Hold => self.send_reinvite(network, now, Direction::SendOnly),
            Command::Retrieve => self.send_reinvite(network, now, Direction::SendReceive),
        }
        Ok(())
    }
}

/// Reason phrases for the status codes that a phone sends (RFC 3261 §21).
fn reason_phrase(code: u16) -> &'static str {
    match code {
        404 => "Not Found",
        408 => "Request Timeout",
        480 => "Temporarily Unavailable",
        486 => "Busy Here",
        487 => "Request Terminated",
        500 => "Server Internal Error",
        503 => "Service Unavailable",
        600 => "Busy Everywhere",
        603 => "Decline",
        _ => "Refused",
    }
}
