//! Offer/answer negotiation (RFC 3264).

use std::net::SocketAddr;

use yunling_switch_contract::Codec;

use super::Direction;
use super::parse::{self, Description, Media};
use super::sdes::SrtpKeys;
use super::session::{AnswerLine, Session};
use super::webrtc::{self, RemoteWebRtc};

/// The result of an offer/answer exchange, from our side.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct NegotiatedMedia {
    /// The destination of our RTP.
    pub remote: SocketAddr,
    /// The destination of our RTCP.
    pub remote_rtcp: SocketAddr,
    /// The codec of both directions.
    pub codec: Codec,
    /// The codec's payload type, if the peer maps it to a dynamic one.
    pub dynamic_type: Option<u8>,
    /// The payload type of telephone-event, as the peer numbers it.
    pub telephone_event: Option<u8>,
    /// Our own telephone-event payload type, also accepted if the peer answered with another. RFC
    /// 3264 §5.1 has the peer send with our number, but gateways that insist on their own number
    /// also send with it. Also set if the peer lists none, because some send events anyway.
    pub alt_telephone_event: Option<u8>,
    /// The duration of each packet that we send: 10 to 60 ms, in steps of 10.
    pub ptime_ms: u8,
    /// We may send, because the call is not on hold.
    pub send: bool,
    /// The peer may send.
    pub receive: bool,
    /// Present if the media is encrypted with keys from the SDP.
    pub srtp: Option<SrtpKeys>,
}

/// The reason why the peer's session description is unusable.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(crate) enum SdpError {
    #[error("the peer sent no session description")]
    Missing,
    #[error("the peer's session description cannot be read")]
    Malformed,
    #[error("the peer's session description refuses audio or has none over RTP/AVP")]
    NoAudio,
    #[error("the peer supports none of the offered codecs")]
    NoCommonCodec,
    #[error("the peer's session description has no media address")]
    NoAddress,
    /// A browser's description lacks ICE credentials or a fingerprint.
    #[error("the peer's session description has no ICE credentials or SHA-256 fingerprint")]
    NoWebRtcKeys,
    #[error("the peer's session description has no supported SRTP key")]
    NoSrtpKey,
}

/// Processes the peer's answer to our offer.
pub(crate) fn accept_answer(answer: &str, session: &Session) -> Result<NegotiatedMedia, SdpError> {
    let description = parse_remote(answer, session)?;
    let media = usable_audio(&description, session).next().ok_or(SdpError::NoAudio)?;
    let format = common_codec(media, session.codecs()).ok_or(SdpError::NoCommonCodec)?;
    let negotiated = negotiate_media(media, format, session)?;
    let alt_event = unmapped_event_type(media, session);
    Ok(NegotiatedMedia { alt_telephone_event: alt_event, ..negotiated })
}

/// The payload type of telephone-event in our offers, unless the peer maps it itself.
fn unmapped_event_type(media: &Media<'_>, session: &Session) -> Option<u8> {
    Some(session.telephone_event).filter(|ours| media.mapping(&ours.to_string()).is_none())
}

/// Processes the peer's offer. Returns the negotiated media and our answer.
pub(crate) fn answer_offer(
    offer: &str,
    session: &mut Session,
) -> Result<(NegotiatedMedia, String), SdpError> {
    let description = parse_remote(offer, session)?;
    if usable_audio(&description, session).next().is_none() {
        return Err(SdpError::NoAudio);
    }
    // Some gateways offer the audio twice, with and without SRTP.
    let (audio_index, format @ (codec, payload_type)) = description
        .media
        .iter()
        .enumerate()
        .filter(|(_, media)| is_usable_audio(media, session))
        .filter_map(|(index, media)| Some((index, common_codec(media, session.codecs())?)))
        .min_by_key(|(index, _)| session.crypto.and(description.media[*index].crypto).is_none())
        .ok_or(SdpError::NoCommonCodec)?;
    let mut negotiated = negotiate_media(&description.media[audio_index], format, session)?;
    if negotiated.telephone_event.is_none() && session.has_offered {
        negotiated.alt_telephone_event =
            unmapped_event_type(&description.media[audio_index], session);
    }
    let lines: Vec<AnswerLine<'_>> = description
        .media
        .iter()
        .enumerate()
        .map(|(index, media)| {
            if index == audio_index {
                AnswerLine::Audio {
                    protocol: media.protocol,
                    codec,
                    payload_type,
                    telephone_event: negotiated.telephone_event,
                    direction: Direction::new(negotiated.send, negotiated.receive),
                    crypto: media.crypto,
                }
            } else {
                let (kind, protocol) = (media.kind, media.protocol);
                AnswerLine::Rejected { kind, protocol, formats: &media.formats }
            }
        })
        .collect();
    let answer = session.answer(&lines);
    Ok((negotiated, answer))
}

fn usable_audio<'a, 'b>(
    description: &'b Description<'a>,
    session: &Session,
) -> impl Iterator<Item = &'b Media<'a>> {
    description.media.iter().filter(|media| is_usable_audio(media, session))
}

fn is_usable_audio(media: &Media<'_>, session: &Session) -> bool {
    let protocols: &[&str] = match (&session.webrtc, session.crypto) {
        (Some(_), _) => &[webrtc::PROTOCOL],
        (None, Some(_)) => &["RTP/AVP", "RTP/AVPF", "RTP/SAVP", "RTP/SAVPF"],
        (None, None) => &["RTP/AVP", "RTP/AVPF"],
    };
    media.kind == "audio" && media.port != 0 && protocols.contains(&media.protocol)
}

/// Returns the first of the peer's formats that we support, with the peer's payload type for it.
fn common_codec<'a>(media: &Media<'a>, ours: &[Codec]) -> Option<(Codec, &'a str)> {
    media.formats.iter().find_map(|format| {
        ours.iter()
            .copied()
            .find(|codec| is_codec(media, format, *codec))
            .map(|codec| (codec, *format))
    })
}

/// Whether a format denotes the codec, by its `rtpmap` or else by its static payload type.
fn is_codec(media: &Media<'_>, format: &str, codec: Codec) -> bool {
    match media.mapping(format) {
        Some(encoding) => {
            let mut parts = encoding.split('/');
            parts.next().is_some_and(|name| name.eq_ignore_ascii_case(codec.name()))
                && parts.next().is_none_or(|rate| rate.trim() == "8000")
        }
        None => format.parse() == Ok(codec.payload_type()),
    }
}

fn negotiate_media(
    media: &Media<'_>,
    (codec, format): (Codec, &str),
    session: &Session,
) -> Result<NegotiatedMedia, SdpError> {
    let srtp = session.crypto.zip(media.crypto).map(|(ours, theirs)| SrtpKeys {
        suite: theirs.suite,
        local: ours.key,
        remote: theirs.key,
    });
    if srtp.is_none() && (session.requires_srtp || media.protocol.starts_with("RTP/SAVP")) {
        return Err(SdpError::NoSrtpKey);
    }
    let address = media.address.ok_or(SdpError::NoAddress)?;
    let (rtcp_port, rtcp_address) =
        media.rtcp.unwrap_or((media.port.checked_add(1).unwrap_or(media.port), None));
    let telephone_event = media.formats.iter().find_map(|format| {
        let (name, rate) = media.mapping(format)?.split_once('/')?;
        (name.eq_ignore_ascii_case("telephone-event") && rate.trim_end_matches("/1") == "8000")
            .then(|| format.parse().ok())?
            .filter(|payload_type: &u8| *payload_type < 128)
    });
    // 0.0.0.0 is the legacy way to signal hold (RFC 3264 §8.4).
    let is_legacy_hold = address.is_unspecified();
    Ok(NegotiatedMedia {
        remote: SocketAddr::new(address, media.port),
        remote_rtcp: SocketAddr::new(rtcp_address.unwrap_or(address), rtcp_port),
        codec,
        dynamic_type: format.parse().ok().filter(|payload_type| (96..128).contains(payload_type)),
        telephone_event,
        alt_telephone_event: None,
        ptime_ms: ptime(media),
        send: media.direction.receives() && !is_legacy_hold,
        receive: media.direction.sends(),
        srtp,
    })
}

/// Returns the peer's ptime (default 20 ms), capped by its maxptime, clamped to 10–60 ms and
/// rounded down to a multiple of 10.
fn ptime(media: &Media<'_>) -> u8 {
    let requested_ms = media.ptime_ms.unwrap_or(20);
    let limit = media.maxptime_ms.unwrap_or(u16::MAX);
    let rounded = requested_ms.min(limit).clamp(10, 60) / 10 * 10;
    u8::try_from(rounded).unwrap_or(20)
}

fn parse_remote<'a>(text: &'a str, session: &Session) -> Result<Description<'a>, SdpError> {
    let mut description = parse::parse(text).ok_or(SdpError::Malformed)?;
    if let Some(local) = &session.webrtc {
        let remote = RemoteWebRtc::parse(text).ok_or(SdpError::NoWebRtcKeys)?;
        session.dtls_role.get_or_init(|| if remote.is_passive { "active" } else { "passive" });
        // ICE finds the address. A browser's 0.0.0.0 is a placeholder and does not mean hold.
        for media in &mut description.media {
            media.address = Some(local.candidate.ip());
        }
    }
    Ok(description)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn session() -> Session {
        Session::new(7, "10.0.0.9:20000".parse().unwrap(), vec![Codec::Pcma, Codec::Pcmu])
    }

    const HEAD: &str = "v=0\r\no=- 1 1 IN IP4 10.0.0.1\r\ns=-\r\nc=IN IP4 10.0.0.1\r\nt=0 0\r\n";

    #[test]
    fn our_offer_lists_codecs_in_order_and_counts_versions() {
        let mut session = session();
        assert_eq!(
            session.offer(),
            "v=0\r\no=- 7 1 IN IP4 10.0.0.9\r\ns=-\r\nc=IN IP4 10.0.0.9\r\nt=0 0\r\n\
             m=audio 20000 RTP/AVP 8 0 101\r\na=rtpmap:8 PCMA/8000\r\na=rtpmap:0 PCMU/8000\r\n\
             a=rtpmap:101 telephone-event/8000\r\na=fmtp:101 0-15\r\na=ptime:20\r\na=sendrecv\r\n"
        );
        let offer = session.offer();
        assert!(offer.contains("o=- 7 1 IN"), "an unchanged offer has the same version");
        let held = format!("{HEAD}m=audio 4000 RTP/AVP 8\r\na=sendonly\r\n");
        let (_, answer) = answer_offer(&held, &mut session).unwrap();
        assert!(answer.contains("o=- 7 2 IN"), "{answer}");
        assert_eq!(session.current_description(), answer);
        assert_eq!(session.offer(), offer.replace("o=- 7 1 IN", "o=- 7 3 IN"));
    }

    /// Each row is an answer's media section and the expected result.
    #[test]
    fn negotiates_each_form_of_answer() {
        let base = NegotiatedMedia {
            remote: "10.0.0.1:4000".parse().unwrap(),
            remote_rtcp: "10.0.0.1:4001".parse().unwrap(),
            codec: Codec::Pcma,
            dynamic_type: None,
            srtp: None,
            telephone_event: None,
            alt_telephone_event: Some(101),
            ptime_ms: 20,
            send: true,
            receive: true,
        };
        let rows: Vec<(&str, Result<NegotiatedMedia, SdpError>)> = vec![
            ("m=audio 4000 RTP/AVP 8", Ok(base)),
            (
                "m=audio 4000 RTP/AVP 0 8 96\r\na=rtpmap:96 telephone-event/8000",
                Ok(NegotiatedMedia {
                    codec: Codec::Pcmu,
                    telephone_event: Some(96),
                    alt_telephone_event: Some(101),
                    ..base
                }),
            ),
            (
                "m=audio 4000/1 RTP/AVP 8 100\r\na=rtpmap:100 Telephone-Event/8000/1",
                Ok(NegotiatedMedia {
                    telephone_event: Some(100),
                    alt_telephone_event: Some(101),
                    ..base
                }),
            ),
            (
                "m=audio 4000 RTP/AVP 8 97 101\r\na=rtpmap:97 telephone-event/8000\r\n\
                 a=rtpmap:101 telephone-event/16000",
                Ok(NegotiatedMedia {
                    telephone_event: Some(97),
                    alt_telephone_event: None,
                    ..base
                }),
            ),
            (
                "m=audio 4000 RTP/AVP 8 101\r\na=rtpmap:101 telephone-event/8000",
                Ok(NegotiatedMedia {
                    telephone_event: Some(101),
                    alt_telephone_event: None,
                    ..base
                }),
            ),
            (
                "m=audio 4000 RTP/AVP 8 101\r\na=rtpmap:101 telephone-event/16000",
                Ok(NegotiatedMedia { alt_telephone_event: None, ..base }),
            ),
            ("m=audio 4000 RTP/AVP 8\r\na=ptime:40", Ok(NegotiatedMedia { ptime_ms: 40, ..base })),
            (
                "m=audio 4000 RTP/AVP 8\r\na=ptime:40\r\na=maxptime:30",
                Ok(NegotiatedMedia { ptime_ms: 30, ..base }),
            ),
            ("m=audio 4000 RTP/AVP 8\r\na=ptime:5", Ok(NegotiatedMedia { ptime_ms: 10, ..base })),
            ("m=audio 4000 RTP/AVP 8\r\na=ptime:0", Ok(base)),
            ("m=audio 4000 RTP/AVP 8\r\na=maxptime:200", Ok(base)),
            (
                "m=audio 4000 RTP/AVP 8\r\nc=IN IP4 10.0.0.2\r\na=rtcp:53020 IN IP4 10.0.0.3",
                Ok(NegotiatedMedia {
                    remote: "10.0.0.2:4000".parse().unwrap(),
                    remote_rtcp: "10.0.0.3:53020".parse().unwrap(),
                    ..base
                }),
            ),
            (
                "m=audio 4000 RTP/AVP 8\r\na=recvonly",
                Ok(NegotiatedMedia { receive: false, ..base }),
            ),
            ("m=audio 4000 RTP/AVP 8\r\na=sendonly", Ok(NegotiatedMedia { send: false, ..base })),
            (
                "m=audio 4000 RTP/AVP 8\r\na=inactive",
                Ok(NegotiatedMedia { send: false, receive: false, ..base }),
            ),
            (
                "m=audio 4000 RTP/AVP 8\r\nc=IN IP4 0.0.0.0",
                Ok(NegotiatedMedia {
                    remote: "0.0.0.0:4000".parse().unwrap(),
                    remote_rtcp: "0.0.0.0:4001".parse().unwrap(),
                    send: false,
                    ..base
                }),
            ),
            ("m=video 6000 RTP/AVP 31\r\nm=audio 4000 RTP/AVP 8", Ok(base)),
            (
                "m=audio 4000 RTP/AVP 97\r\na=rtpmap:97 PCMA/8000",
                Ok(NegotiatedMedia { dynamic_type: Some(97), ..base }),
            ),
            ("m=audio 4000 RTP/AVP 97 8\r\na=rtpmap:97 PCMA/16000", Ok(base)),
            ("m=audio 0 RTP/AVP 8", Err(SdpError::NoAudio)),
            ("m=audio 4000 RTP/SAVP 8", Err(SdpError::NoAudio)),
            ("m=video 6000 RTP/AVP 31", Err(SdpError::NoAudio)),
            ("", Err(SdpError::NoAudio)),
            ("m=audio 4000 RTP/AVP 18", Err(SdpError::NoCommonCodec)),
            ("m=audio 4000 RTP/AVP 8\r\nc=IN IP4 host.example", Err(SdpError::NoAddress)),
            ("m=audio x RTP/AVP 8", Err(SdpError::Malformed)),
        ];
        for (section, expected) in rows {
            let answer = format!("{HEAD}{section}\r\n");
            assert_eq!(accept_answer(&answer, &session()), expected, "{section}");
        }
        assert_eq!(accept_answer("nonsense", &session()), Err(SdpError::Malformed));
        assert_eq!(accept_answer("", &session()), Err(SdpError::Malformed));
    }

    #[test]
    fn a_section_overrides_the_session_wide_direction() {
        let held = format!("{HEAD}a=sendonly\r\nm=audio 4000 RTP/AVP 8\r\n");
        assert!(!accept_answer(&held, &session()).unwrap().send);
        let resumed = format!("{held}a=sendrecv\r\n");
        assert!(accept_answer(&resumed, &session()).unwrap().send);
    }

    #[test]
    fn a_section_overrides_the_session_wide_ptime() {
        for (session_wide, section, expected) in [
            ("a=ptime:40", "", 40),
            ("a=ptime:40", "a=ptime:30", 30),
            ("a=maxptime:20", "a=ptime:40", 20),
        ] {
            let answer = format!("{HEAD}{session_wide}\r\nm=audio 4000 RTP/AVP 8\r\n{section}\r\n");
            assert_eq!(accept_answer(&answer, &session()).unwrap().ptime_ms, expected, "{answer}");
        }
    }

    #[test]
    fn our_offered_event_type_survives_a_reinvite_without_it() {
        let (mut session, offer) = (session(), format!("{HEAD}m=audio 4000 RTP/AVP 8\r\n"));
        assert_eq!(answer_offer(&offer, &mut session).unwrap().0.alt_telephone_event, None);
        session.offer();
        let (negotiated, answer) = answer_offer(&offer, &mut session).unwrap();
        assert_eq!((negotiated.telephone_event, negotiated.alt_telephone_event), (None, Some(101)));
        assert!(!answer.contains("telephone-event"), "{answer}");
    }

    #[test]
    fn an_offer_is_answered_line_by_line() {
        let mut session = session();
        let offer = format!(
            "{HEAD}m=video 6000 RTP/AVP 31 32\r\nm=audio 4000 RTP/AVP 18 0 100\r\n\
             a=rtpmap:100 telephone-event/8000\r\na=sendonly\r\nm=audio 4002 RTP/AVP 8\r\n"
        );
        let (negotiated, answer) = answer_offer(&offer, &mut session).unwrap();
        assert_eq!((negotiated.codec, negotiated.telephone_event), (Codec::Pcmu, Some(100)));
        assert_eq!((negotiated.send, negotiated.receive), (false, true));
        assert!(
            answer.ends_with(
                "m=video 0 RTP/AVP 31 32\r\nm=audio 20000 RTP/AVP 0 100\r\na=rtpmap:0 PCMU/8000\r\n\
             a=rtpmap:100 telephone-event/8000\r\na=fmtp:100 0-15\r\na=ptime:20\r\na=recvonly\r\n\
             m=audio 0 RTP/AVP 8\r\n"
            ),
            "{answer}"
        );
        let unsupported = format!("{HEAD}m=audio 4000 RTP/AVP 18\r\n");
        assert_eq!(answer_offer(&unsupported, &mut session), Err(SdpError::NoCommonCodec));
    }
}
