//! Prompt packs, pauses and the text-to-speech provider.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde::Deserialize;
use yunling_domain::Lang;

use crate::config::yaml::Parsed;
use crate::secrets::PlainSecret;

/// `speech:`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Speech {
    /// A directory of studio recordings that replace the built-in prompt packs.
    pub packs: Option<PathBuf>,
    /// Whether 1 in digit strings is read as 幺, as is usual on the phone, instead of 一.
    pub yao_for_one: bool,
    /// The pause between two content items.
    pub gap_ms: u32,
    /// The pause between two plays of a notice that takes no DTMF keys.
    pub replay_gap_ms: u32,
    /// Silence between the answer and the first prompt, while the speech path opens.
    pub lead_in_ms: u32,
    /// Silence between the last prompt and the BYE, while the handset catches up.
    pub lead_out_ms: u32,
    /// The memory limit for decoded audio from tenants' media libraries.
    pub media_cache_mib: u32,
    /// The provider's `/v1/audio/speech` endpoint.
    pub url: Option<Parsed<url::Url>>,
    /// Instead of `url`: a program and its arguments. It reads text and writes a WAV file.
    pub command: Option<Vec<String>>,
    /// The bearer token for `url`.
    pub api_key: Option<PlainSecret>,
    /// The environment variable that holds the bearer token.
    pub api_key_env: Option<String>,
    /// The provider's model.
    pub model: Option<String>,
    /// The provider's voice.
    pub voice: Option<String>,
    /// Voices by language, which override `voice`.
    pub voices: BTreeMap<Lang, String>,
    /// The timeout for one synthesis.
    pub timeout_s: u32,
    /// How long a caller in a flow or queue waits for synthesis.
    pub live_timeout_ms: u32,
    /// How long an undialled call waits for a failing provider.
    pub retry_s: u32,
    /// The limit on concurrent syntheses on this node.
    pub concurrency: u32,
    /// The memory limit for synthesised audio.
    pub cache_mib: u32,
    /// Characters synthesised per minute and node, for accounts without a limit of their own.
    pub chars_per_min: u32,
}

impl Default for Speech {
    fn default() -> Self {
        Self {
            packs: None,
            yao_for_one: false,
            gap_ms: 150,
            replay_gap_ms: 1_000,
            lead_in_ms: 500,
            lead_out_ms: 500,
            media_cache_mib: 256,
            url: None,
            command: None,
            api_key: None,
            api_key_env: None,
            model: None,
            voice: None,
            voices: BTreeMap::new(),
            timeout_s: 30,
            live_timeout_ms: 3_000,
            retry_s: 300,
            concurrency: 2,
            cache_mib: 128,
            chars_per_min: 20_000,
        }
    }
}

impl Speech {
    /// Whether a text-to-speech provider is configured.
    pub fn has_provider(&self) -> bool {
        self.url.is_some() || self.command.is_some()
    }

    /// The provider's voice for a language.
    pub fn voice_for(&self, lang: Lang) -> Option<&str> {
        self.voices.get(&lang).or(self.voice.as_ref()).map(String::as_str)
    }

    /// The settings of the speech grammar.
    pub fn grammar(&self) -> yunling_domain::speech::Settings {
        yunling_domain::speech::Settings { yao_for_one: self.yao_for_one }
    }

    /// Resolves relative paths against `dir`. A program name without a slash is resolved through
    /// `PATH`.
    pub(super) fn resolve_paths(&mut self, dir: &Path) {
        if let Some(packs) = &mut self.packs {
            *packs = dir.join(&*packs);
        }
        let program = self.command.as_mut().and_then(|command| command.first_mut());
        if let Some(program) = program.filter(|program| program.contains('/')) {
            *program = dir.join(&*program).display().to_string();
        }
    }

    /// Returns the first invalid key and what was expected.
    pub(super) fn first_problem(&self) -> Option<(&'static str, String)> {
        let is_http = |url: &Parsed<url::Url>| matches!(url.scheme(), "http" | "https");
        let is_empty = |command: &Vec<String>| command.first().is_none_or(String::is_empty);
        let rules = [
            (
                self.url.is_some() && self.command.is_some(),
                "command",
                "expected either url or command",
            ),
            (!self.url.as_ref().is_none_or(is_http), "url", "expected an http or https URL"),
            (self.url.is_some() && self.model.is_none(), "url", "expected speech.model as well"),
            (
                self.command.as_ref().is_some_and(is_empty),
                "command",
                "expected a program and its arguments",
            ),
            (
                self.api_key.is_some() && self.api_key_env.is_some(),
                "api_key_env",
                "expected either api_key or api_key_env",
            ),
        ];
        if let Some((_, key, problem)) = rules.into_iter().find(|(is_broken, ..)| *is_broken) {
            return Some((key, problem.to_owned()));
        }
        let ranges = [
            ("timeout_s", self.timeout_s, 1, 600),
            ("live_timeout_ms", self.live_timeout_ms, 100, 30_000),
            ("retry_s", self.retry_s, 0, 86_400),
            ("concurrency", self.concurrency, 1, 256),
            ("cache_mib", self.cache_mib, 2, 1 << 20),
            ("chars_per_min", self.chars_per_min, 1, 1_000_000),
        ];
        let (key, value, min, max) =
            ranges.into_iter().find(|(_, value, min, max)| !(min..=max).contains(&value))?;
        Some((key, format!("expected {min} to {max}, found {value}")))
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    fn read(text: &str) -> Speech {
        serde_yaml::from_str(text).unwrap()
    }

    #[test]
    fn a_provider_that_cannot_work_is_refused() {
        for (text, key) in [
            ("{ url: 'http://tts.example/', model: m, voices: { en: a } }", None),
            ("{ command: [piper] }", None),
            ("{ url: 'http://tts.example/', model: m, command: [piper] }", Some("command")),
            ("{ url: 'http://tts.example/' }", Some("url")),
            ("{ url: 'ftp://tts.example/', model: m }", Some("url")),
            ("{ command: [] }", Some("command")),
            ("{ concurrency: 0 }", Some("concurrency")),
        ] {
            assert_eq!(read(text).first_problem().map(|(key, _)| key), key, "{text}");
        }
    }

    #[test]
    fn a_relative_program_starts_from_the_settings_folder() {
        for (program, expected) in [("bin/say", "/etc/y/bin/say"), ("/say", "/say"), ("say", "say")]
        {
            let mut speech = read(&format!("command: [{program}, a/b]"));
            speech.resolve_paths(Path::new("/etc/y"));
            assert_eq!(speech.command.unwrap(), [expected, "a/b"]);
        }
    }
}
