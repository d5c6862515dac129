//! The operator's text-to-speech provider: an HTTP endpoint or a local program.

mod command;
mod http;

use std::time::Duration;

use yunling_app::config::settings::Speech;
use yunling_app::ports::{SynthesisError, Synthesiser, Synthesising};
use yunling_domain::Lang;

/// The largest audio file that is read.
const MAX_AUDIO_BYTES: usize = 32 * 1024 * 1024;
/// How much of a provider's error message is kept.
const EXPLANATION_BYTES: usize = 500;

pub(crate) struct Provider {
    settings: Speech,
    transport: Transport,
}

enum Transport {
    Http(http::Endpoint),
    Command(Vec<String>),
}

impl Provider {
    /// The provider of these settings, if they have one. Nothing is sent yet.
    pub(crate) fn of(settings: &Speech) -> anyhow::Result<Option<Self>> {
        let transport = match (&settings.url, &settings.command) {
            (Some(url), _) => Transport::Http(http::Endpoint::new(&url.0, settings)?),
            (None, Some(command)) => Transport::Command(command.clone()),
            (None, None) => return Ok(None),
        };
        Ok(Some(Self { settings: settings.clone(), transport }))
    }
}

impl Synthesiser for Provider {
    fn synthesise<'a>(&'a self, text: &'a str, lang: Lang) -> Synthesising<'a> {
        let settings = &self.settings;
        let ask: Synthesising<'a> = match &self.transport {
            Transport::Http(endpoint) => Box::pin(endpoint.ask(settings, text, lang)),
            Transport::Command(command) => Box::pin(command::run(command, settings, text, lang)),
        };
        Box::pin(async move {
            let seconds = settings.timeout_s;
            let audio = tokio::time::timeout(Duration::from_secs(seconds.into()), ask).await;
            audio.map_err(|_| {
                SynthesisError::Unavailable(format!(
                    "no audio within {seconds} s (speech.timeout_s)"
                ))
            })?
        })
    }
}

fn unavailable(why: impl Into<anyhow::Error>) -> SynthesisError {
    SynthesisError::Unavailable(format!("{:#}", why.into()))
}

fn too_large() -> SynthesisError {
    SynthesisError::Rejected(format!("the audio exceeds {MAX_AUDIO_BYTES} bytes"))
}

/// A provider's message, on one line.
fn one_line(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).split_whitespace().collect::<Vec<_>>().join(" ")
}
