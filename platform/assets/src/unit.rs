//! Validates and encodes one recording of a pack.

use std::sync::{Arc, LazyLock};

use aws_lc_rs::digest::{SHA256, digest};
use yunling_domain::Lang;

use crate::encoded::{AudioOrigin, EncodedAudio, TELEPHONE_RATE_HZ, to_i16};
use crate::level::{TARGET_DBFS, TOLERANCE_DB, active_dbfs, clipped_ms, trim_silence};
use crate::manifest::FileEntry;
use crate::resample::to_telephone_rate;
use crate::source::Source;
use crate::wav;

const MAX_DURATION_S: u64 = 60;

/// A pack's recording. Clones share the decoded audio.
#[derive(Debug, Clone)]
pub(crate) struct Recording(Arc<LazyLock<EncodedAudio, Decode>>);

type Decode = Box<dyn FnOnce() -> EncodedAudio + Send>;

impl Recording {
    pub(crate) fn decoded(audio: EncodedAudio) -> Self {
        Self(Arc::new(LazyLock::new(Box::new(|| audio))))
    }

    /// A default pack's recording, which is decoded on first use. A test validates these files, so
    /// start-up does not have to.
    pub(crate) fn embedded(lang: Lang, name: String, entry: FileEntry) -> Self {
        let decode = move || match load(&Source::Embedded(lang), lang, &name, &entry) {
            LoadOutcome::Loaded(audio, _) => audio,
            LoadOutcome::Missing | LoadOutcome::Faulty(_) => unreachable!("{name} is invalid"),
        };
        Self(Arc::new(LazyLock::new(Box::new(decode))))
    }

    pub(crate) fn audio(&self) -> &EncodedAudio {
        &self.0
    }
}

/// The result of loading a pack's file: missing, faulty with a reason, or loaded with warnings.
pub(crate) enum LoadOutcome {
    Missing,
    Faulty(String),
    Loaded(EncodedAudio, Vec<String>),
}

/// Reads, checks, trims, resamples and encodes a recording. The level is checked but not changed,
/// to preserve a studio's relative levels.
pub(crate) fn load(source: &Source, lang: Lang, name: &str, entry: &FileEntry) -> LoadOutcome {
    let file = &entry.file;
    let bytes = match source.read(file) {
        Ok(Some(bytes)) => bytes,
        Ok(None) => return LoadOutcome::Missing,
        Err(error) => return LoadOutcome::Faulty(format!("{file}: {error}")),
    };
    if let Some(expected) = &entry.sha256 {
        let found = hex::encode(digest(&SHA256, &bytes));
        if !found.eq_ignore_ascii_case(expected) {
            return LoadOutcome::Faulty(format!(
                "{file}: sha256 is {found}, the manifest says {expected}"
            ));
        }
    }
    let audio = match wav::read(&bytes, MAX_DURATION_S) {
        Ok(audio) => audio,
        Err(error) => return LoadOutcome::Faulty(format!("{file}: {error}")),
    };

    let mut warnings = Vec::new();
    let clipped_ms = clipped_ms(&audio.samples, audio.rate_hz);
    if clipped_ms > 0 {
        warnings.push(format!("{file}: clipped for {clipped_ms} ms"));
    }
    let samples = trim_silence(&to_telephone_rate(audio.samples, audio.rate_hz));
    if samples.len() < TELEPHONE_RATE_HZ as usize / 50 {
        return LoadOutcome::Faulty(format!("{file}: the audio is silent"));
    }
    let level = active_dbfs(&samples);
    if (level - TARGET_DBFS).abs() > TOLERANCE_DB {
        warnings.push(format!(
            "{file}: the level is {level:.1} dBFS, expected {TARGET_DBFS:.0} ± {TOLERANCE_DB:.0}"
        ));
    }
    let audio = EncodedAudio::from_samples(name, &to_i16(&samples));
    LoadOutcome::Loaded(EncodedAudio { origin: AudioOrigin::PromptPack(lang), ..audio }, warnings)
}
