//! Parses the lines of a session description that affect audio, and skips the rest.

use std::net::IpAddr;

use super::Direction;
use super::sdes::Crypto;

/// A session description.
#[derive(Debug, Default)]
pub(super) struct Description<'a> {
    /// Every `m=` section, in order. An answer must have the same number.
    pub media: Vec<Media<'a>>,
}

/// An `m=` section, with session-level values as defaults.
#[derive(Debug, Clone)]
pub(super) struct Media<'a> {
    /// The media type, such as `audio` or `video`.
    pub kind: &'a str,
    /// 0 if the stream is rejected.
    pub port: u16,
    /// The transport protocol, such as `RTP/AVP`.
    pub protocol: &'a str,
    /// Payload types, in order of preference. Stored as text, because other protocols use other
    /// values.
    pub formats: Vec<&'a str>,
    /// From `c=`. `None` if that has a host name instead of an address.
    pub address: Option<IpAddr>,
    pub direction: Direction,
    /// From `a=ptime`.
    pub ptime_ms: Option<u16>,
    /// From `a=maxptime`.
    pub maxptime_ms: Option<u16>,
    /// From `a=rtcp` (RFC 3605).
    pub rtcp: Option<(u16, Option<IpAddr>)>,
    /// The first `a=crypto` that we support.
    pub crypto: Option<Crypto>,
    rtpmaps: Vec<(&'a str, &'a str)>,
}

impl<'a> Media<'a> {
    /// Returns the `name/rate` of a payload type.
    pub(super) fn mapping(&self, format: &str) -> Option<&'a str> {
        self.rtpmaps.iter().find(|(mapped, _)| *mapped == format).map(|(_, encoding)| *encoding)
    }
}

/// Parses a description. Returns `None` if it does not start with `v=` or has a forbidden character
/// (RFC 8866 §9, `byte-string`), because parts of it are copied into our answer.
pub(super) fn parse(text: &str) -> Option<Description<'_>> {
    let mut lines = text.lines().map(str::trim_end).filter(|line| !line.is_empty());
    if !lines.next()?.starts_with("v=") {
        return None;
    }
    let mut description = Description::default();
    let mut session_address = None;
    let mut session_direction = Direction::SendReceive;
    let (mut session_ptime, mut session_maxptime) = (None, None);
    for line in lines {
        if line.contains(['\0', '\r']) {
            return None;
        }
        let Some((kind, value)) = line.split_once('=') else { continue };
        match (kind, description.media.last_mut()) {
            ("m", _) => {
                let mut media = parse_media_line(value)?;
                media.address = session_address;
                media.direction = session_direction;
                (media.ptime_ms, media.maxptime_ms) = (session_ptime, session_maxptime);
                description.media.push(media);
            }
            ("c", Some(media)) => media.address = parse_connection(value),
            ("c", None) => session_address = parse_connection(value),
            ("a", Some(media)) => apply_attribute(media, value),
            ("a", None) => match value.split_once(':') {
                Some(("ptime", ms)) => session_ptime = parse_ms(ms.trim()),
                Some(("maxptime", ms)) => session_maxptime = parse_ms(ms.trim()),
                _ => session_direction = parse_direction(value).unwrap_or(session_direction),
            },
            _ => {}
        }
    }
    Some(description)
}

fn parse_media_line(value: &str) -> Option<Media<'_>> {
    let mut tokens = value.split_whitespace();
    let kind = tokens.next()?;
    let port = tokens.next()?.split('/').next()?.parse().ok()?;
    let protocol = tokens.next()?;
    Some(Media {
        kind,
        port,
        protocol,
        formats: tokens.collect(),
        address: None,
        direction: Direction::SendReceive,
        ptime_ms: None,
        maxptime_ms: None,
        rtcp: None,
        crypto: None,
        rtpmaps: Vec::new(),
    })
}

fn parse_connection(value: &str) -> Option<IpAddr> {
    let address = value.split_whitespace().nth(2)?;
    address.split('/').next()?.parse().ok()
}

fn parse_direction(attribute: &str) -> Option<Direction> {
    Direction::ALL.into_iter().find(|direction| attribute.trim() == direction.name())
}

fn apply_attribute<'a>(media: &mut Media<'a>, attribute: &'a str) {
    if let Some(direction) = parse_direction(attribute) {
        media.direction = direction;
        return;
    }
    let Some((name, value)) = attribute.split_once(':') else { return };
    let value = value.trim();
    match name {
        "rtpmap" => {
            if let Some((format, encoding)) = value.split_once(char::is_whitespace) {
                media.rtpmaps.push((format, encoding.trim()));
            }
        }
        "crypto" if media.crypto.is_none() => media.crypto = Crypto::parse(value),
        "ptime" => media.ptime_ms = parse_ms(value),
        "maxptime" => media.maxptime_ms = parse_ms(value),
        "rtcp" => {
            let mut tokens = value.split_whitespace();
            let port = tokens.next().and_then(|port| port.parse().ok());
            let address = tokens.nth(2).and_then(|address| address.parse().ok());
            media.rtcp = port.map(|port| (port, address));
        }
        _ => {}
    }
}

/// Parses whole milliseconds. Some peers write `20.0`.
fn parse_ms(value: &str) -> Option<u16> {
    value.split('.').next()?.parse().ok().filter(|ms| *ms > 0)
}
