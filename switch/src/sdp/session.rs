//! Our side of an SDP session: writes our offers and answers.

use std::fmt::Write as _;
use std::net::{IpAddr, SocketAddr};
use std::sync::OnceLock;

use yunling_switch_contract::{Codec, SrtpMode};

use super::Direction;
use super::sdes::{Crypto, MasterKey, Suite};
use super::webrtc::{self, LocalWebRtc};
use crate::random;

/// The telephone-event payload type in our offers.
pub(crate) const TELEPHONE_EVENT: u8 = 101;

/// The state shared by all of our descriptions for one leg.
#[derive(Debug, Clone)]
pub(crate) struct Session {
    id: u32,
    pub(super) version: u32,
    /// The address in `o=`. It stays when the call moves to another node (RFC 3264 §8).
    pub(super) origin: IpAddr,
    pub(super) local: SocketAddr,
    codecs: Vec<Codec>,
    /// The media lines of the last description that we wrote.
    pub(super) media: String,
    pub(super) webrtc: Option<Box<LocalWebRtc>>,
    /// Our DTLS role, which the first answer fixes.
    pub(super) dtls_role: OnceLock<&'static str>,
    /// Our SRTP key, if the leg may use SDES.
    pub(super) crypto: Option<Crypto>,
    pub(super) requires_srtp: bool,
    /// The payload type of telephone-event in our offers.
    pub(super) telephone_event: u8,
    pub(super) has_offered: bool,
    /// The streams that we rejected, before and after the audio. A later offer must repeat them
    /// (RFC 3264 §8).
    pub(super) rejected_streams: [String; 2],
}

/// An `m=` line of an answer.
pub(super) enum AnswerLine<'a> {
    /// The accepted audio stream.
    Audio {
        protocol: &'a str,
        codec: Codec,
        /// The payload type that the offer gave the codec.
        payload_type: &'a str,
        telephone_event: Option<u8>,
        direction: Direction,
        /// The attribute of the offer that we chose.
        crypto: Option<Crypto>,
    },
    Rejected {
        kind: &'a str,
        protocol: &'a str,
        formats: &'a [&'a str],
    },
}

impl Session {
    /// Creates a session. `id` distinguishes it from this host's other sessions (RFC 8866 §5.2).
    pub(crate) fn new(id: u32, local: SocketAddr, codecs: Vec<Codec>) -> Self {
        Self {
            id,
            version: 0,
            origin: local.ip(),
            local,
            codecs,
            media: String::new(),
            webrtc: None,
            dtls_role: OnceLock::new(),
            crypto: None,
            requires_srtp: false,
            telephone_event: TELEPHONE_EVENT,
            has_offered: false,
            rejected_streams: Default::default(),
        }
    }

    /// Adds a new SRTP key, unless `mode` is off.
    pub(crate) fn with_srtp(self, mode: SrtpMode) -> Self {
        let crypto = (mode != SrtpMode::Off).then(|| Crypto {
            tag: 1,
            suite: Suite::Sha1_80,
            key: MasterKey(random::bytes()),
        });
        Self { crypto, requires_srtp: mode == SrtpMode::Required, ..self }
    }

    /// Creates a session with a browser.
    pub(crate) fn webrtc(id: u32, local: LocalWebRtc, codecs: Vec<Codec>) -> Self {
        let plain = Self::new(id, local.candidate, codecs);
        Self { webrtc: Some(Box::new(local)), ..plain }
    }

    pub(crate) fn srtp_mode(&self) -> SrtpMode {
        match self.crypto {
            None => SrtpMode::Off,
            Some(_) if self.requires_srtp => SrtpMode::Required,
            Some(_) => SrtpMode::Optional,
        }
    }

    /// The codecs that we support on this leg, in order of preference.
    pub(super) fn codecs(&self) -> &[Codec] {
        &self.codecs
    }

    /// Writes an offer of all our codecs.
    pub(crate) fn offer(&mut self) -> String {
        self.has_offered = true;
        let mut text = String::with_capacity(512);
        let protocol = match self.webrtc {
            Some(_) => webrtc::PROTOCOL,
            None if self.requires_srtp => "RTP/SAVP",
            None => "RTP/AVP",
        };
        text.push_str(&self.rejected_streams[0]);
        let _infallible = write!(text, "m=audio {} {protocol}", self.local.port());
        for codec in &self.codecs {
            let _infallible = write!(text, " {}", codec.payload_type());
        }
        let _infallible = write!(text, " {}\r\n", self.telephone_event);
        for codec in &self.codecs {
            let _infallible =
                write!(text, "a=rtpmap:{} {}/8000\r\n", codec.payload_type(), codec.name());
        }
        push_telephone_event(&mut text, self.telephone_event);
        text.push_str("a=ptime:20\r\na=sendrecv\r\n");
        text.extend(self.webrtc.as_ref().map(|local| local.attributes("actpass")));
        text.extend(self.crypto.as_ref().map(Crypto::line));
        text.push_str(&self.rejected_streams[1]);
        self.update_description(text)
    }

    /// Writes an answer with these lines.
    pub(super) fn answer(&mut self, lines: &[AnswerLine<'_>]) -> String {
        let mut text = String::with_capacity(512);
        let mut side = 0;
        self.rejected_streams = Default::default();
        for line in lines {
            match line {
                AnswerLine::Audio {
                    protocol,
                    codec,
                    payload_type,
                    telephone_event,
                    direction,
                    crypto,
                } => {
                    side = 1;
                    // Static payload types belong to the codecs.
                    let dynamic = telephone_event.filter(|event| *event >= 96);
                    self.telephone_event = dynamic.unwrap_or(self.telephone_event);
                    let port = self.local.port();
                    let _infallible = write!(text, "m=audio {port} {protocol} {payload_type}");
                    if let Some(event) = telephone_event {
                        let _infallible = write!(text, " {event}");
                    }
                    let _infallible =
                        write!(text, "\r\na=rtpmap:{payload_type} {}/8000\r\n", codec.name());
                    if let Some(event) = telephone_event {
                        push_telephone_event(&mut text, *event);
                    }
                    let _infallible = write!(text, "a=ptime:20\r\na={}\r\n", direction.name());
                    let role = self.dtls_role.get().unwrap_or(&"passive");
                    text.extend(self.webrtc.as_ref().map(|local| local.attributes(role)));
                    if let (Some(ours), Some(theirs)) = (&mut self.crypto, crypto) {
                        *ours = Crypto { key: ours.key, ..*theirs };
                        self.requires_srtp |= protocol.starts_with("RTP/SAVP");
                        text.push_str(&ours.line());
                    }
                }
                AnswerLine::Rejected { kind, protocol, formats } => {
                    let line = format!("m={kind} 0 {protocol} {}\r\n", formats.join(" "));
                    text.push_str(&line);
                    self.rejected_streams[side].push_str(&line);
                }
            }
        }
        self.update_description(text)
    }

    /// Returns our last description unchanged, for a re-INVITE that only refreshes the session.
    pub(crate) fn current_description(&self) -> String {
        let address = |ip: IpAddr| format!("IN {} {ip}", if ip.is_ipv4() { "IP4" } else { "IP6" });
        let (origin, connection) = (address(self.origin), address(self.local.ip()));
        let ice = if self.webrtc.is_some() { "a=ice-lite\r\na=group:BUNDLE 0\r\n" } else { "" };
        format!(
            "v=0\r\no=- {} {} {origin}\r\ns=-\r\nc={connection}\r\nt=0 0\r\n{ice}{}",
            self.id, self.version, self.media
        )
    }

    /// Sets the media lines and returns the description. The version increases if they changed (RFC
    /// 3264 §8).
    fn update_description(&mut self, media: String) -> String {
        if self.media != media {
            self.version += 1;
            self.media = media;
        }
        self.current_description()
    }
}

fn push_telephone_event(text: &mut String, payload_type: u8) {
    let _infallible = write!(
        text,
        "a=rtpmap:{payload_type} telephone-event/8000\r\na=fmtp:{payload_type} 0-15\r\n"
    );
}
