//! One call, from its INVITE until its last transaction ends.

mod answering;
mod control;
mod in_dialog;
mod placing;
mod reinvite;

use std::path::PathBuf;
use std::time::{Duration, Instant};

use fastrand::Rng;

use crate::events::{CallInfo, Event};
use crate::handset::{Action, Handset, Scenario, VoiceActivity};
use crate::media::audio_receiver::AudioReceiver;
use crate::media::audio_sender::AudioSender;
use crate::media::g711::Law;
use crate::media::{Media, MediaEvent};
use crate::network::Network;
use crate::rng;
use crate::script::DtmfScript;
use crate::sip::dialog::Dialog;
use crate::sip::message::Message;
use crate::sip::transaction::{RetransmitTimer, TRANSACTION_TIMEOUT, TimerAction};
use crate::sip::transport::Route;
use crate::sip::{address, sdp};

/// How long an ended call still handles late retransmissions (timers I and K of RFC 3261).
const LINGER: Duration = Duration::from_secs(5);

pub(crate) struct Call {
    info: CallInfo,
    invite: Message,
    route: Route,
    tag: String,
    dialog: Dialog,
    handset: Handset,
    /// Present if the handset is the caller.
    placed: Option<placing::Placed>,
    script: DtmfScript,
    media: Option<Media>,
    media_timeout: Duration,
    rng: Rng,
    /// The last provisional response, resent if the INVITE is retransmitted.
    provisional: Option<Vec<u8>>,
    final_responses: Vec<FinalResponse>,
    requests: Vec<PendingRequest>,
    last_ack: Option<LastAck>,
    /// The branch of the peer's last re-INVITE.
    reinvite_branch: String,
    sdp_version: u32,
    started_at: Instant,
    ringing_at: Option<Instant>,
    answered_at: Option<Instant>,
    ended_at: Option<Instant>,
    ended_by: Option<&'static str>,
    /// The final response to the first INVITE.
    final_code: Option<u16>,
}

/// A final response to an INVITE, awaiting its ACK.
struct FinalResponse {
    cseq: u32,
    code: u16,
    bytes: Vec<u8>,
    route: Route,
    sent_at: Instant,
    timer: RetransmitTimer,
    acked: bool,
}

/// The ACK for our INVITE, resent if the response is retransmitted.
struct LastAck {
    cseq: u32,
    bytes: Vec<u8>,
    route: Route,
}

/// One of our requests, awaiting its response.
struct PendingRequest {
    branch: String,
    method: &'static str,
    bytes: Vec<u8>,
    route: Route,
    timer: RetransmitTimer,
}

impl Call {
    /// Starts a call from an initial INVITE, and logs `event`. `route` is the route for responses.
    pub(crate) fn start(
        network: &mut Network,
        now: Instant,
        invite: Message,
        uri: &str,
        route: Route,
        event: &Event,
    ) -> Self {
        let mut rng = rng::seeded(network.seed, invite.call_id());
        let tag = rng::token(&mut rng);
        let to = address::user(uri).to_owned();
        let contact = network.contact(&to, &route);
        let options = &network.options;
        let configured_scenario = network.behaviours.get(&to).copied().map(Scenario::Configured);
        let scenario = Scenario::from_mode(options.to_invites)
            .or(configured_scenario)
            .unwrap_or_else(|| Scenario::for_number(&to, options.answer_after_ms));
        let info = CallInfo {
            call: invite.call_id().to_owned(),
            handset: to.clone(),
            to,
            from: user_in(&invite, "From").unwrap_or_default(),
            identity: user_in(&invite, "P-Asserted-Identity")
                .or_else(|| user_in(&invite, "Remote-Party-ID")),
        };
        let dialog = Dialog::accept(&invite, &tag, &contact);
        let mut call = Self::new(network, now, info, scenario, (invite, route), (dialog, tag), rng);
        network.events.emit(now, Some(&call.info), event);
        call.on_invite(network, now);
        call
    }

    fn new(
        network: &Network,
        now: Instant,
        info: CallInfo,
        scenario: Scenario,
        (invite, route): (Message, Route),
        (dialog, tag): (Dialog, String),
        rng: Rng,
    ) -> Self {
        let options = &network.options;
        Self {
            info,
            dialog,
            placed: None,
            script: DtmfScript::default(),
            handset: Handset::new(scenario, options.press_after_ms),
            media: None,
            media_timeout: Duration::from_secs(options.media_timeout_s),
            rng,
            provisional: None,
            final_responses: Vec::new(),
            requests: Vec::new(),
            last_ack: None,
            reinvite_branch: String::new(),
            sdp_version: 1,
            started_at: now,
            ringing_at: None,
            answered_at: None,
            ended_at: None,
            ended_by: None,
            final_code: None,
            invite,
            route,
            tag,
        }
    }

    /// Advances the media, the handset, retransmissions and timeouts.
    pub(crate) fn tick(&mut self, network: &mut Network, now: Instant) {
        if let Some(media) = &mut self.media {
            let mut events = std::mem::take(&mut network.media_events);
            media.tick(now, &mut network.scratch, &mut events);
            for event in events.drain(..) {
                self.log_media_event(network, now, event);
            }
            network.media_events = events;
        }
        let at_ms = milliseconds(self.started_at, now);
        let activity = self
            .media
            .as_mut()
            .map_or(VoiceActivity::default(), |media| media.receiver().activity(now));
        if let Some(action) = self.handset.poll(at_ms, activity) {
            match action {
                Action::Ring(mode) => self.ring(network, now, mode),
                Action::Refuse { code, reason } => self.refuse(network, now, code, reason, None),
                Action::Answer { machine } => self.answer(network, now, machine),
                Action::Press(key) => self.press(network, now, key),
                Action::HangUp => self.hang_up(network, now, "handset"),
            }
        }
        if self.is_connected()
            && let Some(key) = self.script.poll(at_ms)
        {
            self.press(network, now, key);
        }
        self.tick_placed(network, now);
        self.retransmit(network, now);
        let idle_for = self.media.as_ref().and_then(|media| media.idle_for(now));
        if self.is_connected() && idle_for.is_some_and(|idle_for| idle_for >= self.media_timeout) {
            self.hang_up(network, now, "media_timeout");
        }
    }

    /// Whether the call has ended and all its transactions are finished.
    pub(crate) fn can_remove(&self, now: Instant) -> bool {
        let has_pending = self.final_responses.iter().any(|response| !response.acked)
            || !self.requests.is_empty();
        // A caller acknowledges retransmitted final responses until timer D.
        let linger = if self.placed.is_some() { TRANSACTION_TIMEOUT } else { LINGER };
        self.ended_at.is_some_and(|ended| now >= ended + linger) && !has_pending
    }

    pub(crate) fn has_ended(&self) -> bool {
        self.ended_at.is_some()
    }

    /// Ends the media and the recording, and logs the `ended` event.
    pub(crate) fn end(&mut self, network: &mut Network, now: Instant, by: &'static str) {
        if self.ended_at.is_some() {
            return;
        }
        self.ended_at = Some(now);
        self.ended_by = Some(by);
        drop(self.take_socket());
        self.handset.stop();
        // After either side hangs up, stop waiting for the ACK of a 2xx.
        for response in self.final_responses.iter_mut().filter(|response| response.code < 300) {
            response.acked = true;
        }
        let ringing_end = self.answered_at.unwrap_or(now);
        let rang_ms = self.ringing_at.map_or(0, |ringing| milliseconds(ringing, ringing_end));
        let talked_ms = self.answered_at.map_or(0, |answered| milliseconds(answered, now));
        let media = self.media.take().map(|media| media.finish(now, &mut network.scratch));
        let (rtp, wav) = match media {
            Some((stats, Ok(wav))) => (Some(stats), wav),
            Some((stats, Err(error))) => {
                let error = error.to_string();
                network.events.emit(now, Some(&self.info), &Event::RecordingFailed { error });
                (Some(stats), None)
            }
            None => (None, None),
        };
        network.events.emit(
            now,
            Some(&self.info),
            &Event::Ended { by, rang_ms, talked_ms, wav, rtp },
        );
    }

    fn is_connected(&self) -> bool {
        self.answered_at.is_some() && self.ended_at.is_none()
    }

    /// Whether a received INVITE has no final response yet.
    fn awaits_final_response(&self) -> bool {
        self.placed.is_none() && self.final_responses.is_empty() && self.ended_at.is_none()
    }

    /// Whether the number never responds, even to a CANCEL.
    pub(crate) fn never_responds(&self) -> bool {
        *self.handset.scenario() == Scenario::NoResponse
    }

    fn log_media_event(&mut self, network: &mut Network, now: Instant, event: MediaEvent) {
        let log_event = match event {
            MediaEvent::Key(key) => Event::KeyHeard { key: key.to_string(), by: "rfc4733" },
            MediaEvent::RecordingFailed(error) => Event::RecordingFailed { error },
        };
        network.events.emit(now, Some(&self.info), &log_event);
    }

    /// Creates the media from the peer's SDP.
    fn open_media(
        &mut self,
        network: &mut Network,
        now: Instant,
        peer_sdp: &[u8],
        (codec, loss_percent): (Option<Law>, f32),
    ) -> Result<Media, MediaError> {
        let options = &network.options;
        let codecs = codec.as_ref().map_or(&options.codecs[..], std::slice::from_ref);
        let params = sdp::negotiate(peer_sdp, codecs, !options.no_telephone_event)?;
        let path = options.record.as_ref().map(|folder| folder.join(recording_name(&self.info)));
        let receiver = AudioReceiver::open(params.law, path, options.packets, now)
            .map_err(|error| MediaError::Fault(error.to_string()))?;
        let socket = self
            .take_socket()
            .map_or_else(|| network.ports.bind(network.address.ip()), Ok)
            .map_err(|error| MediaError::Fault(format!("no port for RTP: {error}")))?;
        let sender = AudioSender::new(params.law, network.sounds.background.clone());
        let loss_percent = loss_percent.max(options.loss_percent);
        let times = (network.clock, now);
        Media::new(socket, params, receiver, sender, self.rng.clone(), loss_percent, times)
            .map_err(|error| MediaError::Fault(error.to_string()))
    }

    fn retransmit(&mut self, network: &mut Network, now: Instant) {
        let mut no_ack = false;
        for response in self.final_responses.iter_mut().filter(|response| !response.acked) {
            match response.timer.poll(now) {
                TimerAction::Wait => {}
                TimerAction::Retransmit => network.transport.send(&response.route, &response.bytes),
                TimerAction::GiveUp => {
                    response.acked = true;
                    no_ack |= response.code < 300;
                }
            }
        }
        let mut bye_timed_out = false;
        self.requests.retain_mut(|request| match request.timer.poll(now) {
            TimerAction::Wait => true,
            TimerAction::Retransmit => {
                network.transport.send(&request.route, &request.bytes);
                true
            }
            TimerAction::GiveUp => {
                bye_timed_out |= request.method == "BYE";
                false
            }
        });
        if bye_timed_out {
            network.events.emit(now, Some(&self.info), &Event::ByeUnanswered);
        }
        if no_ack && self.ended_at.is_none() {
            network.events.emit(now, Some(&self.info), &Event::NoAck);
            // RFC 3261 §13.3.1.4: a session without ACK is ended by BYE.
            self.hang_up(network, now, "no_ack");
        }
        if self.never_responds() && now >= self.started_at + TRANSACTION_TIMEOUT {
            self.end(network, now, "never_replied");
        }
    }
}

/// A failure to set up a call's media.
#[derive(Debug, thiserror::Error)]
enum MediaError {
    /// The peer's offer is unacceptable.
    #[error(transparent)]
    Offer(#[from] sdp::NegotiationError),
    /// The simulator itself failed.
    #[error("{0}")]
    Fault(String),
}

fn user_in(message: &Message, header: &str) -> Option<String> {
    message.header(header).map(|value| address::user(address::uri(value)).to_owned())
}

/// Returns `<handset>-<call-id>.wav`, with unsafe characters replaced by `_`.
fn recording_name(info: &CallInfo) -> PathBuf {
    let sanitise = |text: &str| -> String {
        text.chars()
            .map(|c| {
                if c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_' | '+') {
                    c
                } else {
                    '_'
                }
            })
            .take(100)
            .collect()
    };
    format!("{}-{}.wav", sanitise(&info.handset), sanitise(&info.call)).into()
}

fn milliseconds(from: Instant, to: Instant) -> u64 {
    u64::try_from(to.saturating_duration_since(from).as_millis()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recordings_have_safe_names() {
        let name = |to: &str, call: &str| {
            recording_name(&CallInfo {
                handset: to.into(),
                call: call.into(),
                ..CallInfo::default()
            })
        };
        assert_eq!(
            name("13800138000", "CA1@127.0.0.1"),
            PathBuf::from("13800138000-CA1_127.0.0.1.wav")
        );
        assert_eq!(name("..", "../../x y"), PathBuf::from("..-.._.._x_y.wav"));
    }
}
