//! The operator's text-to-speech provider: an HTTP endpoint or a local program.

mod command;
mod http;

use std::time::Duration;

use yunling_app::config::settings::Speech;
use yunling_app::ports::{SynthesisError, SynthesisFuture, Synthesiser};
use yunling_domain::Lang;

/// The largest audio file that is read.
const MAX_AUDIO_BYTES: usize = 32 * 1024 * 1024;
/// The most bytes of a provider's error message that are reported.
const MAX_MESSAGE_BYTES: usize = 500;

pub(crate) struct Provider {
    settings: Speech,
    transport: Transport,
}

enum Transport {
    Http(http::Endpoint),
    Command(Vec<String>),
}

impl Provider {
    /// Creates the configured provider, if any, without sending a request.
    pub(crate) fn from_settings(settings: &Speech) -> anyhow::Result<Option<Self>> {
        let transport = match (&settings.url, &settings.command) {
            (Some(url), _) => Transport::Http(http::Endpoint::new(&url.0, settings)?),
            (None, Some(command)) => Transport::Command(command.clone()),
            (None, None) => return Ok(None),
        };
        Ok(Some(Self { settings: settings.clone(), transport }))
    }
}

impl Synthesiser for Provider {
    fn synthesise<'a>(&'a self, text: &'a str, lang: Lang) -> SynthesisFuture<'a> {
        let settings = &self.settings;
        let request: SynthesisFuture<'a> = match &self.transport {
            Transport::Http(endpoint) => Box::pin(endpoint.synthesise(settings, text, lang)),
            Transport::Command(command) => Box::pin(command::run(command, settings, text, lang)),
        };
        Box::pin(async move {
            let seconds = settings.timeout_s;
            let audio = tokio::time::timeout(Duration::from_secs(seconds.into()), request).await;
            audio.map_err(|_| {
                SynthesisError::Unavailable(format!(
                    "no audio within {seconds} s (speech.timeout_s)"
                ))
            })?
        })
    }
}

fn unavailable(cause: impl Into<anyhow::Error>) -> SynthesisError {
    SynthesisError::Unavailable(format!("{:#}", cause.into()))
}

fn too_large() -> SynthesisError {
    SynthesisError::Rejected(format!("the audio exceeds {MAX_AUDIO_BYTES} bytes"))
}

/// Collapses a provider's message to one line.
fn one_line(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).split_whitespace().collect::<Vec<_>>().join(" ")
}
