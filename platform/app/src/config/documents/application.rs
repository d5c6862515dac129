use super::described::document;
use super::initial::{Initial, SecretField};
use super::{CallbackUrl, MediaName, Positive, Sid, WebOrigin};
use crate::config::yaml::{Parsed, Text};
use aws_lc_rs::digest::{Context, SHA256};
use std::path::PathBuf;
use yunling_assets::Level;
use yunling_domain::NumberClass;

document! {
    /// One application of an account. Only `sid` must be given; a webhook secret is minted where none is.
    pub struct ApplicationDoc {
        /// Its appid.
        pub sid: Parsed<Sid>,
        /// Whether the application is there already and stays as it is: then only its media library here
        /// is applied.
        #[serde(skip_serializing)]
        pub existing: Option<bool>,
        /// For people.
        pub name: Option<Parsed<Text<128>>>,
        /// What its callbacks are first signed with (Standard Webhooks); stored sealed. A later change
        /// here does nothing: secrets are rotated, with two active meanwhile.
        #[serde(skip_serializing)]
        pub webhook_secret: Option<SecretField>,
        /// A file that holds the secret.
        #[serde(skip_serializing)]
        pub webhook_secret_file: Option<PathBuf>,
        /// The environment variable that holds the secret.
        #[serde(skip_serializing)]
        pub webhook_secret_env: Option<String>,
        /// Where result callbacks of notices and captchas go; absent: there are none.
        pub notice_url: Option<Parsed<CallbackUrl>>,
        /// Where status callbacks of click-to-call go by default.
        pub status_url: Option<Parsed<CallbackUrl>>,
        /// Where call records of click-to-call go by default.
        pub cdr_url: Option<Parsed<CallbackUrl>>,
        /// Whether failures get their own HTTP status instead of 200; absent: 200 always, as published.
        pub semantic_status: Option<bool>,
        /// Whether result callbacks carry the sample's misprinted `answerime` too; absent: no.
        pub answerime: Option<bool>,
        /// Classes of numbers that it may call; absent: mobiles and landlines.
        pub destinations: Option<Vec<Parsed<DestinationClass>>>,
        /// Origins of the web pages that may dial with browser tokens; absent: none.
        pub origins: Option<Vec<Parsed<WebOrigin>>>,
        /// Where it is told that a recording can be had; absent: there are no such callbacks.
        pub recording_url: Option<Parsed<CallbackUrl>>,
        /// How long recordings are kept, days; absent: as the node says.
        pub recording_keep_days: Option<Positive>,
        /// How long a recording's link holds, seconds; absent: as the node says.
        pub recording_link_s: Option<Positive>,
        /// Asked where to send a call to an inbound number that has no `to`.
        pub inbound_url: Option<Parsed<CallbackUrl>>,
        /// Receives agents' status and call events. Default: none are sent.
        pub agent_url: Option<Parsed<CallbackUrl>>,
        /// Whether to record forwarded calls and agent calls outside queues. Default: true.
        pub record_agent_calls: Option<bool>,
        /// Its media library.
        #[serde(default, skip_serializing)]
        pub media: Vec<MediaFile>,
    }
}

impl ApplicationDoc {
    pub(super) fn webhook_secret(&self) -> Initial<'_> {
        Initial {
            field: "webhook_secret",
            in_place: self.webhook_secret.as_ref(),
            in_file: self.webhook_secret_file.as_ref(),
            in_env: self.webhook_secret_env.as_ref(),
        }
    }
}

document! {
    /// A file of the media library, as a document names it.
    pub struct MediaFile {
        /// What `contents` calls it.
        pub name: Parsed<MediaName>,
        /// An audio file: WAV, MP3, AAC (M4A), Ogg Vorbis or FLAC.
        pub file: Option<PathBuf>,
        /// In its place the SHA-256 of a file that is there already, as resources show it.
        pub sha256: Option<String>,
        /// Whether it is brought to the usual loudness; absent: it is.
        pub normalise: Option<bool>,
    }
}

document! {
    /// A recording of a media library. Its sound lies apart, under the hash of its file.
    #[derive(PartialEq, Eq)]
    pub struct MediaDoc {
        /// What `contents` calls it.
        pub name: Parsed<MediaName>,
        /// SHA-256 of the file, 64 hex digits: one that the account has already. Others are uploaded, or
        /// come with `yunling apply`.
        pub sha256: String,
        /// Whether it is brought to the usual loudness; absent: it is.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub normalise: Option<bool>,
    }
}

/// Whether a text is a SHA-256 as we write it.
pub(super) fn is_sha256(text: &str) -> bool {
    text.len() == 64 && text.bytes().all(|c| matches!(c, b'0'..=b'9' | b'a'..=b'f'))
}

impl MediaDoc {
    /// How it is taken in.
    pub(crate) fn level(&self) -> Level {
        match self.normalise {
            Some(false) => Level::AsItIs,
            Some(true) | None => Level::Normalised,
        }
    }

    /// Under which name its audio is stored.
    pub(crate) fn stored_name(&self) -> String {
        stored_name(&self.sha256, self.level())
    }
}

/// A class of numbers that can be opened; emergency numbers never are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DestinationClass(pub NumberClass);

const OPENABLE: [NumberClass; 6] = [
    NumberClass::Mobile,
    NumberClass::Landline,
    NumberClass::TollFree400,
    NumberClass::TollFree800,
    NumberClass::Short,
    NumberClass::Foreign,
];

impl DestinationClass {
    /// The names of all that can be opened.
    pub(super) fn names() -> [&'static str; OPENABLE.len()] {
        OPENABLE.map(NumberClass::name)
    }
}

impl std::str::FromStr for DestinationClass {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        OPENABLE.into_iter().find(|class| class.name() == text).map(Self).ok_or_else(|| {
            let names = Self::names().join(", ");
            format!("expected one of {names}, found {text:?}")
        })
    }
}

impl std::fmt::Display for DestinationClass {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.0.name())
    }
}

/// Under which name the audio of a file is stored that was taken in at this level.
pub(crate) fn stored_name(sha256: &str, level: Level) -> String {
    match level {
        Level::Normalised => sha256.to_owned(),
        Level::AsItIs => {
            let mut context = Context::new(&SHA256);
            context.update(b"as it is ");
            context.update(sha256.as_bytes());
            hex::encode(context.finish())
        }
    }
}
