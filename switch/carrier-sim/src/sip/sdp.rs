//! Reads and writes offers and answers (RFC 8866, RFC 3264): one G.711 stream, telephone-event.

use std::fmt::Write as _;
use std::net::{IpAddr, SocketAddr};

use crate::media::g711::Law;

/// The negotiated media parameters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct MediaParams {
    pub(crate) law: Law,
    /// The telephone-event payload type, if both sides support it.
    pub(crate) dtmf_payload_type: Option<u8>,
    /// The destination; `None` if the peer wants no media (address 0.0.0.0 or port 0).
    pub(crate) remote: Option<SocketAddr>,
    /// The direction that we answer with.
    pub(crate) direction: Direction,
    /// Each m-line of the offer, without its `m=`.
    media_lines: Vec<String>,
    audio_index: usize,
    payload_type: u8,
}

/// A stream's direction, as seen from us.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Direction {
    SendReceive,
    SendOnly,
    ReceiveOnly,
    Inactive,
}

impl Direction {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::SendReceive => "sendrecv",
            Self::SendOnly => "sendonly",
            Self::ReceiveOnly => "recvonly",
            Self::Inactive => "inactive",
        }
    }

    pub(crate) const fn sends(self) -> bool {
        matches!(self, Self::SendReceive | Self::SendOnly)
    }

    pub(crate) const fn receives(self) -> bool {
        matches!(self, Self::SendReceive | Self::ReceiveOnly)
    }

    /// Maps the offer's direction attribute to our direction (RFC 3264 §6.1).
    fn answer_to(attribute: &str) -> Option<Self> {
        match attribute {
            "sendrecv" => Some(Self::SendReceive),
            "sendonly" => Some(Self::ReceiveOnly),
            "recvonly" => Some(Self::SendOnly),
            "inactive" => Some(Self::Inactive),
            _ => None,
        }
    }
}

/// The reason for refusing an offer with 488.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum NegotiationError {
    #[error("no SDP offer in the INVITE")]
    EmptyOffer,
    #[error("no audio stream over RTP/AVP in the offer")]
    NoAudio,
    #[error("no codec in common: offered payload types {0}")]
    NoCommonCodec(String),
    #[error("no IP address for the audio stream (c= line)")]
    NoAddress,
}

struct Section<'a> {
    media: &'a str,
    lines: Vec<&'a str>,
}

/// Chooses the offer's first codec that we support.
pub(crate) fn negotiate(
    offer: &[u8],
    laws: &[Law],
    accept_dtmf: bool,
) -> Result<MediaParams, NegotiationError> {
    let offer = String::from_utf8_lossy(offer);
    let (mut session, mut sections) = (Vec::new(), Vec::<Section>::new());
    for line in offer.lines().map(str::trim) {
        if let Some(media) = line.strip_prefix("m=") {
            sections.push(Section { media, lines: Vec::new() });
        } else if let Some(section) = sections.last_mut() {
            section.lines.push(line);
        } else if !line.is_empty() {
            session.push(line);
        }
    }
    if session.is_empty() && sections.is_empty() {
        return Err(NegotiationError::EmptyOffer);
    }
    let audio_index = sections.iter().position(is_audio).ok_or(NegotiationError::NoAudio)?;
    let section = &sections[audio_index];
    let mut tokens = section.media.split_whitespace().skip(1);
    let port: u16 =
        tokens.next().and_then(|port| port.split('/').next()?.parse().ok()).unwrap_or(0);
    let offered: Vec<u8> = tokens.skip(1).filter_map(|token| token.parse().ok()).collect();
    let (payload_type, law) = offered
        .iter()
        .find_map(|&offered_type| {
            Some((offered_type, law_of(offered_type, section)?))
                .filter(|(_, law)| laws.contains(law))
        })
        .ok_or_else(|| NegotiationError::NoCommonCodec(section.media.to_owned()))?;
    let dtmf_payload_type = offered.iter().copied().find(|&offered_type| {
        accept_dtmf
            && encoding(offered_type, section)
                .is_some_and(|name| name.eq_ignore_ascii_case("telephone-event/8000"))
    });
    let ip = connection_address(&section.lines)
        .or_else(|| connection_address(&session))
        .ok_or(NegotiationError::NoAddress)?;
    let direction = |lines: &[&str]| {
        lines.iter().find_map(|line| Direction::answer_to(line.strip_prefix("a=")?))
    };
    Ok(MediaParams {
        law,
        dtmf_payload_type,
        remote: (port != 0 && !ip.is_unspecified()).then_some(SocketAddr::new(ip, port)),
        direction: direction(&section.lines)
            .or_else(|| direction(&session))
            .unwrap_or(Direction::SendReceive),
        media_lines: sections.iter().map(|section| section.media.to_owned()).collect(),
        audio_index,
        payload_type,
    })
}

impl MediaParams {
    /// The payload type of the audio, as offered.
    pub(crate) const fn payload_type(&self) -> u8 {
        self.payload_type
    }

    /// Builds the answer, with our `local` address and a session `version` that increases with each
    /// answer.
    pub(crate) fn answer(&self, local: SocketAddr, version: u32) -> Vec<u8> {
        let (mut text, port) = (session_lines(local, version), local.port());
        for (index, line) in self.media_lines.iter().enumerate() {
            // Writing to a String cannot fail.
            let _ = if index == self.audio_index {
                self.write_accepted_stream(&mut text, port)
            } else {
                write_refused_stream(&mut text, line)
            };
        }
        text.into_bytes()
    }

    fn write_accepted_stream(&self, text: &mut String, port: u16) -> std::fmt::Result {
        let codecs = [(self.payload_type, self.law)];
        write_audio_stream(text, port, &codecs, self.dtmf_payload_type, self.direction)
    }
}

/// Builds the offer for a call that we place.
pub(crate) fn offer(local: SocketAddr, laws: &[Law], with_dtmf: bool) -> Vec<u8> {
    let codecs: Vec<_> = laws.iter().map(|&law| (law.payload_type(), law)).collect();
    let (mut text, dtmf_payload_type) = (session_lines(local, 1), with_dtmf.then_some(101));
    // Writing to a String cannot fail.
    let _ = write_audio_stream(
        &mut text,
        local.port(),
        &codecs,
        dtmf_payload_type,
        Direction::SendReceive,
    );
    text.into_bytes()
}

fn session_lines(local: SocketAddr, version: u32) -> String {
    let family = if local.is_ipv4() { "IP4" } else { "IP6" };
    let (ip, port) = (local.ip(), local.port());
    format!(
        "v=0\r\no=carrier {port} {version} IN {family} {ip}\r\ns=-\r\nc=IN {family} {ip}\r\nt=0 0\r\n"
    )
}

fn write_audio_stream(
    text: &mut String,
    port: u16,
    codecs: &[(u8, Law)],
    dtmf_payload_type: Option<u8>,
    direction: Direction,
) -> std::fmt::Result {
    write!(text, "m=audio {port} RTP/AVP")?;
    for payload_type in
        codecs.iter().map(|&(payload_type, _)| payload_type).chain(dtmf_payload_type)
    {
        write!(text, " {payload_type}")?;
    }
    text.push_str("\r\n");
    for (payload_type, law) in codecs {
        write!(text, "a=rtpmap:{payload_type} {}/8000\r\n", law.name())?;
    }
    if let Some(dtmf_payload_type) = dtmf_payload_type {
        write!(
            text,
            "a=rtpmap:{dtmf_payload_type} telephone-event/8000\r\na=fmtp:{dtmf_payload_type} 0-15\r\n"
        )?;
    }
    write!(text, "a=ptime:20\r\na={}\r\n", direction.name())
}

/// Refuses a stream by repeating its m-line with port 0 (RFC 3264 §6).
fn write_refused_stream(text: &mut String, line: &str) -> std::fmt::Result {
    let mut tokens = line.split_whitespace();
    let media = tokens.next().unwrap_or("audio");
    let rest: Vec<&str> = tokens.skip(1).collect();
    write!(text, "m={media} 0 {}\r\n", rest.join(" "))
}

fn is_audio(section: &Section) -> bool {
    let tokens: Vec<&str> = section.media.split_whitespace().collect();
    matches!(tokens[..], ["audio", _, "RTP/AVP", ..])
}

/// The `name/rate` that an rtpmap gives a payload type, without a channel count.
fn encoding<'a>(payload_type: u8, section: &Section<'a>) -> Option<&'a str> {
    section.lines.iter().find_map(|line| {
        let (mapped, name) = line.strip_prefix("a=rtpmap:")?.split_once(' ')?;
        (mapped.trim().parse() == Ok(payload_type)).then(|| name.trim().trim_end_matches("/1"))
    })
}

fn law_of(payload_type: u8, section: &Section) -> Option<Law> {
    match encoding(payload_type, section) {
        Some(name) if name.eq_ignore_ascii_case("PCMA/8000") => Some(Law::Pcma),
        Some(name) if name.eq_ignore_ascii_case("PCMU/8000") => Some(Law::Pcmu),
        Some(_) => None,
        // Static payload types need no rtpmap.
        None => [Law::Pcma, Law::Pcmu].into_iter().find(|law| law.payload_type() == payload_type),
    }
}

fn connection_address(lines: &[&str]) -> Option<IpAddr> {
    lines.iter().find_map(|line| {
        let address = line.strip_prefix("c=IN IP4 ").or_else(|| line.strip_prefix("c=IN IP6 "))?;
        address.split('/').next()?.trim().parse().ok()
    })
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    const BOTH_LAWS: [Law; 2] = [Law::Pcma, Law::Pcmu];
    const HEAD: &str = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n";

    fn negotiate_media(media: &str) -> Result<MediaParams, NegotiationError> {
        negotiate(format!("{HEAD}{media}").as_bytes(), &BOTH_LAWS, true)
    }

    #[test]
    fn chooses_the_first_supported_codec() {
        let cases = [
            ("m=audio 4000 RTP/AVP 0 8\r\n", Law::Pcmu, None),
            (
                "m=audio 4000 RTP/AVP 18 8 101\r\na=rtpmap:101 telephone-event/8000\r\n",
                Law::Pcma,
                Some(101),
            ),
            (
                "m=audio 4000 RTP/AVP 96 97 98\na=rtpmap:96 opus/48000/2\na=rtpmap:97 pcmu/8000/1\na=rtpmap:98 TELEPHONE-EVENT/8000\n",
                Law::Pcmu,
                Some(98),
            ),
            (
                "m=audio 4000 RTP/AVP 8 110\r\na=rtpmap:110 telephone-event/48000\r\n",
                Law::Pcma,
                None,
            ),
        ];
        for (media, law, dtmf_payload_type) in cases {
            let params = negotiate_media(media).unwrap();
            assert_eq!((params.law, params.dtmf_payload_type), (law, dtmf_payload_type), "{media}");
            assert_eq!(params.remote, Some("127.0.0.1:4000".parse().unwrap()));
        }
        let only_pcmu =
            negotiate(format!("{HEAD}m=audio 4 RTP/AVP 8 0\r\n").as_bytes(), &[Law::Pcmu], true);
        assert_eq!(only_pcmu.unwrap().law, Law::Pcmu);
        let no_dtmf = negotiate(
            format!("{HEAD}m=audio 4 RTP/AVP 8 101\r\na=rtpmap:101 telephone-event/8000\r\n")
                .as_bytes(),
            &BOTH_LAWS,
            false,
        );
        assert_eq!(no_dtmf.unwrap().dtmf_payload_type, None);
    }

    #[test]
    fn reports_why_an_offer_is_unacceptable() {
        let cases = [
            ("m=audio 4 RTP/SAVP 8\r\n", NegotiationError::NoAudio),
            ("m=video 4 RTP/AVP 8\r\n", NegotiationError::NoAudio),
            (
                "m=audio 4 RTP/AVP 18\r\n",
                NegotiationError::NoCommonCodec("audio 4 RTP/AVP 18".into()),
            ),
        ];
        for (media, error) in cases {
            assert_eq!(negotiate_media(media), Err(error));
        }
        assert_eq!(negotiate(b"", &BOTH_LAWS, true), Err(NegotiationError::EmptyOffer));
        assert_eq!(
            negotiate(b"v=0\r\nm=audio 4 RTP/AVP 8\r\n", &BOTH_LAWS, true),
            Err(NegotiationError::NoAddress)
        );
    }

    #[test]
    fn reverses_directions() {
        let cases = [
            ("", "sendrecv"),
            ("a=sendonly", "recvonly"),
            ("a=recvonly", "sendonly"),
            ("a=inactive", "inactive"),
        ];
        for (offered, answered) in cases {
            let params = negotiate_media(&format!("m=audio 4 RTP/AVP 8\r\n{offered}\r\n")).unwrap();
            assert_eq!(params.direction.name(), answered);
        }
        assert_eq!(
            negotiate_media("c=IN IP4 0.0.0.0\r\nm=audio 4 RTP/AVP 8\r\nc=IN IP4 0.0.0.0\r\n")
                .unwrap()
                .remote,
            None
        );
    }

    #[test]
    fn answers_every_line_of_the_offer() {
        let params = negotiate_media("m=video 6 RTP/AVP 99\r\nm=audio 4 RTP/AVP 8 101\r\na=rtpmap:101 telephone-event/8000\r\n").unwrap();
        let answer =
            String::from_utf8(params.answer("127.0.0.1:40000".parse().unwrap(), 2)).unwrap();
        assert_eq!(
            answer,
            "v=0\r\no=carrier 40000 2 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
             m=video 0 RTP/AVP 99\r\nm=audio 40000 RTP/AVP 8 101\r\na=rtpmap:8 PCMA/8000\r\n\
             a=rtpmap:101 telephone-event/8000\r\na=fmtp:101 0-15\r\na=ptime:20\r\na=sendrecv\r\n"
        );
    }
}
