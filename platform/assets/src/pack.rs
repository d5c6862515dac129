//! A prompt pack: all the recordings for one language.

use std::collections::BTreeMap;

use yunling_domain::Lang;
use yunling_domain::speech::required_tokens;

use crate::encoded::EncodedAudio;
use crate::manifest::{FORMAT, FileEntry, GRAMMAR, Gaps, Manifest, UnitEntry};
use crate::packs::PackError;
use crate::phrase;
use crate::source::Source;
use crate::unit::{LoadOutcome, Recording, load};

/// A unit's position in an utterance.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnitPosition {
    Mid,
    End,
}

/// The recordings of one language, checked and complete.
#[derive(Debug, Clone)]
pub struct Pack {
    id: String,
    version: String,
    lang: Lang,
    voice: String,
    licence: String,
    attribution: String,
    origin: String,
    gaps: Gaps,
    units: BTreeMap<&'static str, Unit>,
    phrases: BTreeMap<String, Recording>,
    warnings: Vec<String>,
}

#[derive(Debug, Clone)]
struct Unit {
    base: Recording,
    mid: Option<Recording>,
    end: Option<Recording>,
}

impl Pack {
    pub fn lang(&self) -> Lang {
        self.lang
    }

    /// Returns its name and version, such as `default-zh 1.0.0`.
    pub fn title(&self) -> String {
        format!("{} {}", self.id, self.version)
    }

    /// Returns the voice, licence, attribution and origin; each may be empty.
    pub fn credits(&self) -> [&str; 4] {
        [&self.voice, &self.licence, &self.attribution, &self.origin]
    }

    /// The pauses between its units.
    pub fn gaps(&self) -> Gaps {
        self.gaps
    }

    /// Returns a token's recording. Every token of the pack's language has one.
    pub fn unit(&self, token: &str) -> Option<&EncodedAudio> {
        self.units.get(token).map(|unit| unit.base.audio())
    }

    /// Returns the variant of a token's recording that best suits its position.
    pub fn unit_at(&self, token: &str, position: UnitPosition) -> Option<&EncodedAudio> {
        let unit = self.units.get(token)?;
        let variant = match position {
            UnitPosition::Mid => unit.mid.as_ref(),
            UnitPosition::End => unit.end.as_ref(),
        };
        Some(variant.unwrap_or(&unit.base).audio())
    }

    /// Returns a phrase by name. Those in [`phrase::ALL`] always exist.
    pub fn phrase(&self, name: &str) -> Option<&EncodedAudio> {
        self.phrases.get(name).map(Recording::audio)
    }

    /// Returns the names of its phrases.
    pub fn phrases(&self) -> impl Iterator<Item = &str> {
        self.phrases.keys().map(String::as_str)
    }

    /// Returns warnings for the pack's author: levels out of range, distortion, and phrases taken
    /// from the default pack.
    pub fn warnings(&self) -> &[String] {
        &self.warnings
    }

    /// Loads a language's pack. Missing phrases come from `fallback`. Every token is required,
    /// because a number spoken in two voices would not be understood.
    pub(crate) fn load(
        source: &Source,
        lang: Lang,
        fallback: Option<&Pack>,
    ) -> Result<Pack, PackError> {
        let manifest = read_manifest(source, lang)?;
        let mut loader = Loader::new(source, lang);
        let units = loader.units(&manifest.units);
        let mut phrases = loader.phrases(&manifest.phrases);
        if let Some(fallback) = fallback {
            for (name, recording) in &fallback.phrases {
                if !phrases.contains_key(name) {
                    loader.missing.retain(|missing| missing != &format!("phrase {name}"));
                    loader.warnings.push(format!("phrase {name} comes from the default pack"));
                    phrases.insert(name.clone(), recording.clone());
                }
            }
        }
        if !loader.missing.is_empty() || !loader.faults.is_empty() {
            return Err(PackError::Unusable {
                pack: source.to_string(),
                missing: loader.missing,
                faults: loader.faults,
            });
        }
        Ok(Pack {
            id: manifest.id,
            version: manifest.version,
            lang,
            voice: manifest.voice,
            licence: manifest.licence,
            attribution: manifest.attribution,
            origin: manifest.origin,
            gaps: manifest.gaps_ms,
            units,
            phrases,
            warnings: loader.warnings,
        })
    }
}

fn read_manifest(source: &Source, lang: Lang) -> Result<Manifest, PackError> {
    let invalid = |reason: String| PackError::Manifest { pack: source.to_string(), reason };
    let bytes = source
        .read("manifest.json")
        .map_err(|error| invalid(error.to_string()))?
        .ok_or_else(|| invalid("file not found".to_owned()))?;
    let manifest: Manifest =
        serde_json::from_slice(&bytes).map_err(|error| invalid(error.to_string()))?;
    for (field, found, expected) in [
        ("format", manifest.format.to_string(), FORMAT.to_string()),
        ("grammar", manifest.grammar.to_string(), GRAMMAR.to_string()),
        ("lang", manifest.lang.to_string(), lang.to_string()),
    ] {
        if found != expected {
            return Err(invalid(format!("{field} is {found}, expected {expected}")));
        }
    }
    Ok(manifest)
}

/// Collects all errors, so that one load reports them together.
struct Loader<'a> {
    source: &'a Source,
    lang: Lang,
    missing: Vec<String>,
    faults: Vec<String>,
    warnings: Vec<String>,
}

impl<'a> Loader<'a> {
    fn new(source: &'a Source, lang: Lang) -> Self {
        Loader { source, lang, missing: Vec::new(), faults: Vec::new(), warnings: Vec::new() }
    }

    fn units(&mut self, entries: &BTreeMap<String, UnitEntry>) -> BTreeMap<&'static str, Unit> {
        let required = required_tokens(self.lang);
        for token in entries.keys().filter(|token| !required.contains(&token.as_str())) {
            self.warnings.push(format!("unit {token} is not used by the grammar"));
        }
        let mut units = BTreeMap::new();
        for token in required {
            let entry = entries.get(token);
            let base =
                entry.map_or_else(|| default_entry("units", token), |entry| entry.base.clone());
            let variants = entry.map(|entry| [entry.mid.clone(), entry.end.clone()]);
            let [mid, end] = variants.unwrap_or_default();
            let base = self.load_file(token, &base);
            let mid = mid.and_then(|mid| self.load_file(token, &mid));
            let end = end.and_then(|end| self.load_file(token, &end));
            if let Some(base) = base {
                units.insert(token, Unit { base, mid, end });
            }
        }
        units
    }

    fn phrases(&mut self, entries: &BTreeMap<String, FileEntry>) -> BTreeMap<String, Recording> {
        let mut phrase_entries: BTreeMap<String, FileEntry> = phrase::ALL
            .iter()
            .map(|&name| (name.to_owned(), default_entry("phrases", name)))
            .collect();
        phrase_entries.extend(entries.iter().map(|(name, entry)| (name.clone(), entry.clone())));
        let mut phrases = BTreeMap::new();
        for (name, entry) in phrase_entries {
            if let Some(recording) = self.load_file(&format!("phrase {name}"), &entry) {
                phrases.insert(name, recording);
            }
        }
        phrases
    }

    fn load_file(&mut self, label: &str, entry: &FileEntry) -> Option<Recording> {
        let name = format!("{}/{label}", self.lang);
        if let Source::Embedded(lang) = self.source {
            return Some(Recording::embedded(*lang, name, entry.clone()));
        }
        match load(self.source, self.lang, &name, entry) {
            LoadOutcome::Loaded(audio, warnings) => {
                self.warnings.extend(warnings);
                return Some(Recording::decoded(audio));
            }
            LoadOutcome::Missing => self.missing.push(label.to_owned()),
            LoadOutcome::Faulty(reason) => self.faults.push(reason),
        }
        None
    }
}

/// Returns the default file for a recording that the manifest does not list.
fn default_entry(folder: &str, name: &str) -> FileEntry {
    FileEntry { file: format!("{folder}/{name}.wav"), sha256: None }
}
