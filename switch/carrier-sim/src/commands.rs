//! Handset commands: the JSON body of a MESSAGE (RFC 3428) to the number, such as `"answer"`,
//! `{"press":"5"}` or `{"behave":{"voice_hz":600}}`.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

use crate::media::g711::Law;
use crate::script::DtmfScript;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub(crate) enum Command {
    /// Set the number's behaviour for all later calls.
    Behave(Behaviour),
    /// Place a call from this number.
    Dial(Dial),
    /// Report the state of the number's latest call.
    Status,
    /// Queue a key script such as `1,,2#`.
    Keys(String),
    Answer,
    /// Refuse, with a Reason header (RFC 3326) if one is given.
    Refuse {
        /// 300 to 699.
        code: u16,
        /// Such as `Q.850;cause=18`.
        #[serde(default)]
        reason: Option<String>,
    },
    /// Hang up, or cancel a placed call that is not answered yet.
    HangUp,
    /// Press a key.
    Press(char),
    /// Stop sending RTP, like a phone that has lost its network.
    Mute,
    /// Resume sending RTP.
    Speak,
    /// Put the call on hold: a re-INVITE that offers `sendonly`.
    Hold,
    /// Take the call off hold.
    Retrieve,
}

impl Command {
    /// Validates a command for `number`. The error names the field and the cause.
    pub(crate) fn validate(&self, number: &str) -> Result<(), String> {
        match self {
            Self::Dial(dial) => {
                validate_number("number", number)?;
                validate_number("to", &dial.to)?;
                DtmfScript::validate(&dial.keys)
            }
            Self::Keys(keys) => DtmfScript::validate(keys),
            Self::Behave(Behaviour { refuse_reinvites: Some(..300 | 700..), .. }) => {
                Err("refuse_reinvites: expected a status from 300 to 699".to_owned())
            }
            _ => Ok(()),
        }
    }
}

/// Validates a number, because numbers go into SIP URIs unescaped.
pub(crate) fn validate_number(field: &str, number: &str) -> Result<(), String> {
    let allowed = |c: char| c.is_ascii_alphanumeric() || "+-_.*".contains(c);
    if (1..=64).contains(&number.len()) && number.chars().all(allowed) {
        return Ok(());
    }
    Err(format!("{field}: expected 1 to 64 digits, letters or + - _ . *"))
}

/// A call to place. Tone and codec default to the calling number's `behave` command, if it had one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Dial {
    /// Where to send the INVITE, over UDP.
    pub address: SocketAddr,
    /// The called number.
    pub to: String,
    /// Call anonymously (RFC 3323): the calling number appears nowhere in the INVITE.
    #[serde(default)]
    pub withheld: bool,
    /// Send the INVITE without SDP, and the answer in the ACK.
    #[serde(default)]
    pub late_offer: bool,
    /// Keys to press from the answer on, 250 ms apart; a comma adds a pause of 1 s.
    #[serde(default)]
    pub keys: String,
    /// Hang up this long after the INVITE, with CANCEL if the call is not answered by then.
    pub hang_up_after_ms: Option<u64>,
    /// The tone to send after the answer, instead of quiet room noise.
    pub voice_hz: Option<u16>,
    /// Switch the tone on and off at this interval.
    pub beat_ms: Option<u16>,
    /// The only codec to use.
    pub codec: Option<Law>,
}

impl Dial {
    /// A call to the number `to` at `address`, with every option off.
    pub fn new(address: SocketAddr, to: impl Into<String>) -> Self {
        Self {
            address,
            to: to.into(),
            withheld: false,
            late_offer: false,
            keys: String::new(),
            hang_up_after_ms: None,
            voice_hz: None,
            beat_ms: None,
            codec: None,
        }
    }

    pub(crate) fn behaviour(&self, defaults: Option<Behaviour>) -> Behaviour {
        let defaults = defaults.unwrap_or_default();
        Behaviour {
            voice_hz: self.voice_hz.or(defaults.voice_hz),
            beat_ms: self.beat_ms.or(defaults.beat_ms),
            codec: self.codec.or(defaults.codec),
            ..defaults
        }
    }
}

/// A configured behaviour, which overrides that of the number's last digits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Behaviour {
    pub(crate) ring: RingMode,
    /// The delay before answering automatically. If absent, the handset waits for a command.
    pub(crate) ring_ms: Option<u64>,
    /// The early-media tone. If absent, the standard ringback tone.
    pub(crate) early_hz: Option<u16>,
    /// The tone sent after the answer. If absent, quiet background noise.
    pub(crate) voice_hz: Option<u16>,
    /// Switches that tone on and off at this interval, on the simulator's clock, so all handsets
    /// are in phase. If absent, the tone is continuous.
    pub(crate) beat_ms: Option<u16>,
    /// The only codec to use.
    pub(crate) codec: Option<Law>,
    /// Refuses re-INVITEs with this status, from 300 to 699, also in calls that are already up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) refuse_reinvites: Option<u16>,
}

/// The provisional response that a called number sends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum RingMode {
    /// 180.
    #[default]
    Ringing,
    /// 183 without SDP.
    Progress,
    /// 183 with SDP and audio.
    EarlyMedia,
    /// 183 with SDP but no audio.
    #[serde(rename = "promise")]
    SilentEarlyMedia,
    /// No 18x before the final response.
    Nothing,
}

impl RingMode {
    /// The status code and reason phrase.
    pub(crate) const fn status(self) -> Option<(u16, &'static str)> {
        match self {
            Self::Ringing => Some((180, "Ringing")),
            Self::Progress | Self::EarlyMedia | Self::SilentEarlyMedia => {
                Some((183, "Session Progress"))
            }
            Self::Nothing => None,
        }
    }

    /// Whether the response carries SDP.
    pub(crate) const fn has_media(self) -> bool {
        matches!(self, Self::EarlyMedia | Self::SilentEarlyMedia)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn commands_parse_from_json() {
        let behaviour = Behaviour {
            ring: RingMode::EarlyMedia,
            ring_ms: Some(300),
            early_hz: Some(1_250),
            codec: Some(Law::Pcmu),
            ..Behaviour::default()
        };
        let refuse =
            |reason: Option<&str>| Command::Refuse { code: 486, reason: reason.map(str::to_owned) };
        let cases = [
            (r#""answer""#, Command::Answer),
            (r#""hang_up""#, Command::HangUp),
            (r#"{"press":"5"}"#, Command::Press('5')),
            (r#"{"refuse":{"code":486}}"#, refuse(None)),
            (
                r#"{"refuse":{"code":486,"reason":"Q.850;cause=17"}}"#,
                refuse(Some("Q.850;cause=17")),
            ),
            (
                r#"{"behave":{"ring":"early_media","ring_ms":300,"early_hz":1250,"codec":"pcmu"}}"#,
                Command::Behave(behaviour),
            ),
        ];
        for (text, command) in cases {
            assert_eq!(serde_json::from_str::<Command>(text).unwrap(), command, "{text}");
        }
        for invalid in ["", "answer", r#""sing""#, r#"{"behave":{"voice":1}}"#, r#"{"press":"55"}"#]
        {
            assert!(serde_json::from_str::<Command>(invalid).is_err(), "{invalid}");
        }
    }
}
