//! A pack's `manifest.json`.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use yunling_domain::Lang;
use yunling_domain::speech::Gap;

/// The format of manifests that this version reads.
pub(crate) const FORMAT: u32 = 1;
/// The version of the grammar's token list. Raise it when a token is renamed or added.
pub(crate) const GRAMMAR: u32 = 1;

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Manifest {
    pub(crate) format: u32,
    pub(crate) id: String,
    pub(crate) version: String,
    pub(crate) lang: Lang,
    pub(crate) grammar: u32,
    /// The speaker.
    #[serde(default)]
    pub(crate) voice: String,
    /// The recordings' licence, as an SPDX expression or free text.
    #[serde(default)]
    pub(crate) licence: String,
    /// The credit required when the recordings are redistributed.
    #[serde(default)]
    pub(crate) attribution: String,
    /// The recordings' source.
    #[serde(default)]
    pub(crate) origin: String,
    #[serde(default)]
    pub(crate) gaps_ms: Gaps,
    /// By token. An unlisted unit is read from `units/TOKEN.wav`.
    #[serde(default)]
    pub(crate) units: BTreeMap<String, UnitEntry>,
    /// By name. An unlisted phrase is read from `phrases/NAME.wav`.
    #[serde(default)]
    pub(crate) phrases: BTreeMap<String, FileEntry>,
}

/// A recording. The entry may also have `text` and `ms` fields, which are informational.
#[derive(Debug, Clone, Deserialize)]
pub(crate) struct FileEntry {
    /// Relative to the manifest, with `/`.
    pub(crate) file: String,
    /// The file's hash in hex; verified if given.
    #[serde(default)]
    pub(crate) sha256: Option<String>,
}

#[derive(Debug, Clone, Deserialize)]
pub(crate) struct UnitEntry {
    #[serde(flatten)]
    pub(crate) base: FileEntry,
    /// A variant with mid-sentence intonation, used instead of `base` in that position.
    #[serde(default)]
    pub(crate) mid: Option<FileEntry>,
    /// A variant with sentence-final intonation, used instead of `base` in that position.
    #[serde(default)]
    pub(crate) end: Option<FileEntry>,
}

/// The pauses between a pack's units.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Gaps {
    /// Inside a number or word group.
    #[serde(rename = "join")]
    pub word_ms: u32,
    /// Between the phrases of a value.
    #[serde(rename = "part")]
    pub phrase_ms: u32,
    /// Between digits and letters read one by one.
    #[serde(rename = "digit")]
    pub digit_ms: u32,
    /// Between a value and the content before or after it.
    #[serde(rename = "item")]
    pub item_ms: u32,
}

impl Default for Gaps {
    fn default() -> Self {
        Gaps { word_ms: 0, phrase_ms: 80, digit_ms: 250, item_ms: 300 }
    }
}

impl Gaps {
    /// Returns the length of one of the grammar's pauses.
    pub fn duration_ms(&self, gap: Gap) -> u32 {
        match gap {
            Gap::Word => self.word_ms,
            Gap::Phrase => self.phrase_ms,
            Gap::Digit => self.digit_ms,
        }
    }
}
