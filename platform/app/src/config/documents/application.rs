use std::path::PathBuf;

use aws_lc_rs::digest::{Context, SHA256};
use yunling_assets::LevelMode;
use yunling_domain::NumberClass;

use super::schema::document;
use super::secret_source::{SecretField, SecretSource};
use super::{CallbackUrl, MediaName, Positive, Sid, WebOrigin, Within};
use crate::config::yaml::{Parsed, Text};

document! {
    /// An application. Only `sid` is required. A signing secret is generated if none is given.
    pub struct ApplicationDoc {
        /// The appid.
        pub sid: Parsed<Sid>,
        /// Whether the application already exists and is left unchanged. Only its media library is
        /// applied.
        #[serde(skip_serializing)]
        pub existing: Option<bool>,
        /// A display name.
        pub name: Option<Parsed<Text<128>>>,
        /// The initial callback signing secret (Standard Webhooks), stored encrypted. Later changes to
        /// this field are ignored: rotate the secret instead, which keeps two active.
        #[serde(skip_serializing)]
        pub webhook_secret: Option<SecretField>,
        /// A file that holds the secret.
        #[serde(skip_serializing)]
        pub webhook_secret_file: Option<PathBuf>,
        /// The environment variable that holds the secret.
        #[serde(skip_serializing)]
        pub webhook_secret_env: Option<String>,
        /// The result callback URL for notifications and verification codes. Default: no callbacks.
        pub notice_url: Option<Parsed<CallbackUrl>>,
        /// The default status callback URL for click-to-call.
        pub status_url: Option<Parsed<CallbackUrl>>,
        /// The default CDR callback URL for click-to-call.
        pub cdr_url: Option<Parsed<CallbackUrl>>,
        /// Whether errors use their own HTTP status. Default: false, so the status is always 200, as
        /// published.
        pub semantic_status: Option<bool>,
        /// Whether result callbacks also include `answerime`, the published sample's misspelling.
        /// Default: false.
        pub answerime: Option<bool>,
        /// Allowed destination classes. Default: mobiles and landlines.
        pub destinations: Option<Vec<Parsed<DestinationClass>>>,
        /// Web origins allowed to dial with browser tokens. Default: none.
        pub origins: Option<Vec<Parsed<WebOrigin>>>,
        /// The callback URL notified when a recording is ready. Default: no callbacks.
        pub recording_url: Option<Parsed<CallbackUrl>>,
        /// Recording retention, in days. Default: the node's setting.
        pub recording_keep_days: Option<Positive>,
        /// The lifetime of a recording link, in seconds. Default: the node's setting.
        pub recording_link_s: Option<Positive>,
        /// The URL that routes calls to inbound numbers without a `to`.
        pub inbound_url: Option<Parsed<CallbackUrl>>,
        /// Receives agents' status and call events. Default: none are sent.
        pub agent_url: Option<Parsed<CallbackUrl>>,
        /// Whether to record forwarded calls and agent calls outside queues. Default: true.
        pub record_agent_calls: Option<bool>,
        /// Collects the CDRs for `cdr_url` for this many seconds, and sends up to 500 in one
        /// `cdr.batch` callback. Default: each is sent at once.
        pub cdr_batch_s: Option<Within<1, 3_600>>,
        /// Receives each change to a call's notes and dispositions. Default: none are sent.
        pub note_url: Option<Parsed<CallbackUrl>>,
        /// Receives the account's low-balance alerts. Default: none are sent.
        pub balance_url: Option<Parsed<CallbackUrl>>,
        /// The dispositions for calls outside queues, and for queues that have none. Default: none.
        pub dispositions: Option<Vec<Parsed<Text<64>>>>,
        /// Its media library.
        #[serde(default, skip_serializing)]
        pub media: Vec<MediaFile>,
    }
}

impl ApplicationDoc {
    pub(super) fn webhook_secret(&self) -> SecretSource<'_> {
        SecretSource {
            field: "webhook_secret",
            inline: self.webhook_secret.as_ref(),
            in_file: self.webhook_secret_file.as_ref(),
            in_env: self.webhook_secret_env.as_ref(),
        }
    }
}

document! {
    /// A media library file, as listed in a document.
    pub struct MediaFile {
        /// The name used in `contents`.
        pub name: Parsed<MediaName>,
        /// An audio file: WAV, MP3, AAC (M4A), Ogg Vorbis or FLAC.
        pub file: Option<PathBuf>,
        /// Instead of `file`, the SHA-256 of an existing file, as shown in its resource.
        pub sha256: Option<String>,
        /// Whether to normalise loudness. Default: true.
        pub normalise: Option<bool>,
    }
}

document! {
    /// An audio file in a media library. The audio is stored separately, under its hash.
    #[derive(PartialEq, Eq)]
    pub struct MediaDoc {
        /// The name used in `contents`.
        pub name: Parsed<MediaName>,
        /// The SHA-256 (64 hex digits) of a file that the account already has. Add new files by upload
        /// or with `yunling apply`.
        pub sha256: String,
        /// Whether to normalise loudness. Default: true.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub normalise: Option<bool>,
    }
}

/// Whether the text is a SHA-256 in lower-case hex.
pub(super) fn is_sha256(text: &str) -> bool {
    text.len() == 64 && text.bytes().all(|c| matches!(c, b'0'..=b'9' | b'a'..=b'f'))
}

impl MediaDoc {
    /// Returns the loudness processing to apply on import.
    pub(crate) fn level(&self) -> LevelMode {
        match self.normalise {
            Some(false) => LevelMode::Unchanged,
            Some(true) | None => LevelMode::Normalised,
        }
    }

    /// Returns the key under which the audio is stored.
    pub(crate) fn stored_name(&self) -> String {
        stored_name(&self.sha256, self.level())
    }
}

/// A number class that an application may be allowed to call. Emergency numbers are excluded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DestinationClass(pub NumberClass);

const CONFIGURABLE_CLASSES: [NumberClass; 6] = [
    NumberClass::Mobile,
    NumberClass::Landline,
    NumberClass::TollFree400,
    NumberClass::TollFree800,
    NumberClass::Short,
    NumberClass::Foreign,
];

impl DestinationClass {
    /// Returns the names of all configurable classes.
    pub(super) fn names() -> [&'static str; CONFIGURABLE_CLASSES.len()] {
        CONFIGURABLE_CLASSES.map(NumberClass::name)
    }
}

impl std::str::FromStr for DestinationClass {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        CONFIGURABLE_CLASSES.into_iter().find(|class| class.name() == text).map(Self).ok_or_else(
            || {
                let names = Self::names().join(", ");
                format!("expected one of {names}, found {text:?}")
            },
        )
    }
}

impl std::fmt::Display for DestinationClass {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.0.name())
    }
}

/// Returns the storage key of a file's audio when it is imported at this level.
pub(crate) fn stored_name(sha256: &str, level: LevelMode) -> String {
    match level {
        LevelMode::Normalised => sha256.to_owned(),
        LevelMode::Unchanged => {
            let mut context = Context::new(&SHA256);
            context.update(b"as it is ");
            context.update(sha256.as_bytes());
            hex::encode(context.finish())
        }
    }
}
