//! Gets one text from the cache or the provider. Calls that need the same text share one request.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::Instant;
use tracing::Instrument as _;
use yunling_assets::{ImportOptions, ImportWarning, LevelMode};
use yunling_domain::Lang;
use yunling_domain::error_code::{SPEECH_NOT_SET_UP, SPEECH_UNAVAILABLE, TEXT_REJECTED};

use super::health::ProviderHealth;
use super::limits::{Limits, Urgency};
use crate::config::settings;
use crate::config::snapshot::{Account, Audio, MediaCache};
use crate::ports::{SynthesisError, Synthesiser};
use crate::{App, AppError, background};

/// The maximum length of one text's audio.
const MAX_AUDIO_S: u64 = 300;
/// The maximum length of a text after substitutions.
const MAX_SCRIPT_CHARS: usize = 4_000;

type Outcome = Option<Result<Audio, AppError>>;

/// This node's provider, caches and limits.
pub struct Synthesis {
    provider: OnceLock<Arc<dyn Synthesiser>>,
    /// Fixed prompts have their own cache, so that a campaign cannot evict them.
    prompts: MediaCache,
    recent: MediaCache,
    /// Bounded by the number of waiting calls: a text leaves the queue when its last call does.
    pending: Mutex<HashMap<Arc<str>, watch::Sender<Outcome>>>,
    limits: Limits,
    health: Mutex<ProviderHealth>,
}

impl Synthesis {
    pub(crate) fn new(settings: &settings::Speech) -> Self {
        Self {
            provider: OnceLock::new(),
            prompts: MediaCache::new(settings.cache_mib / 2),
            recent: MediaCache::new(settings.cache_mib / 2),
            pending: Mutex::default(),
            limits: Limits::new(settings.concurrency as usize),
            health: Mutex::default(),
        }
    }

    /// Connects the provider. Later calls are ignored.
    pub fn connect(&self, provider: Arc<dyn Synthesiser>) {
        let _ = self.provider.set(provider);
    }

    fn cached(&self, key: &str) -> Option<Audio> {
        self.prompts.get(key).or_else(|| self.recent.get(key))
    }

    pub(super) fn has_succeeded_since(&self, since: Instant) -> bool {
        self.health.lock().has_succeeded_since(since)
    }

    /// Fails with the time to wait while the provider is throttling requests.
    fn check_pause(&self) -> Result<(), AppError> {
        let pause_s = self.health.lock().pause_s(Instant::now());
        pause_s
            .map_or(Ok(()), |seconds| Err(AppError::new(SPEECH_UNAVAILABLE).retry_after(seconds)))
    }

    /// Sends one request.
    async fn request(&self, script: &str, lang: Lang) -> Result<Audio, AppError> {
        let provider = self.provider.get().ok_or_else(|| AppError::new(SPEECH_NOT_SET_UP))?;
        self.check_pause()?;
        let started = Instant::now();
        let result = match provider.synthesise(script, lang).await {
            Ok(file) => decode(file).await,
            Err(error) => Err(error),
        };
        metrics::histogram!("yunling_speech_request_duration_seconds").record(started.elapsed());
        let error = match result {
            Ok(audio) => {
                count_request("ok");
                let chars = script.chars().count() as u64;
                metrics::counter!("yunling_speech_characters_total").increment(chars);
                self.health.lock().record_success(Instant::now());
                return Ok(audio);
            }
            Err(error) => error,
        };
        tracing::warn!(%error, "text to speech failed");
        let (outcome, code) = match error {
            SynthesisError::Rejected(_) => ("rejected", TEXT_REJECTED),
            SynthesisError::Unavailable(_) => ("failed", SPEECH_UNAVAILABLE),
            SynthesisError::Throttled(_, wait_ms) => {
                let wait = wait_ms.map(|ms| Duration::from_millis(ms.unsigned_abs()));
                self.health.lock().record_throttle(wait, Instant::now());
                ("throttled", SPEECH_UNAVAILABLE)
            }
        };
        count_request(outcome);
        self.check_pause().and(Err(AppError::new(code)))
    }

    /// Distinguishes a bad text from a misconfigured provider, which returns the same status for an
    /// unknown voice or model. The calling code must hold a slot.
    async fn check_provider(&self, lang: Lang) -> Result<(), AppError> {
        match self.request(test_text(lang), lang).await {
            Err(error) if error.code == TEXT_REJECTED => Err(AppError::new(SPEECH_NOT_SET_UP)
                .with_detail("the provider rejects every text: ask the platform operator to check speech.model and speech.voice")),
            checked => checked.map(drop),
        }
    }
}

fn count_request(outcome: &'static str) {
    metrics::counter!("yunling_speech_requests_total", "outcome" => outcome).increment(1);
}

/// A text that every working provider can speak.
pub const fn test_text(lang: Lang) -> &'static str {
    match lang {
        Lang::Zh => "你好。",
        Lang::En => "Hello.",
    }
}

/// Checks that the provider speaks a known text now.
pub(super) async fn check_provider(
    app: &App,
    account: &Account,
    lang: Lang,
    urgency: Urgency,
) -> Result<(), AppError> {
    let _slot = app.synthesis().limits.acquire_slot(account, urgency).await;
    app.synthesis().check_provider(lang).await
}

/// One request to the provider.
struct Job {
    app: App,
    account: Arc<Account>,
    key: Arc<str>,
    script: String,
    lang: Lang,
    urgency: Urgency,
}

/// Accounts share no audio, so that none can infer another's texts.
pub(super) fn cache_key(account: &Account, script: &str, lang: Lang) -> Arc<str> {
    let digest = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, script.as_bytes());
    format!("{}/{lang}/{}", account.id, hex::encode(digest)).into()
}

pub(super) async fn get_or_synthesise(
    app: &App,
    account: &Arc<Account>,
    text: &str,
    lang: Lang,
    urgency: Urgency,
) -> Result<Audio, AppError> {
    let script = super::to_script(app, account, text, lang);
    if script.chars().count() > MAX_SCRIPT_CHARS {
        return Err(AppError::new(TEXT_REJECTED));
    }
    let (synthesis, key) = (app.synthesis(), cache_key(account, &script, lang));
    let audio = loop {
        let (mut outcome, new_sender) = {
            // A job fills the cache before it leaves `pending`, so one of the two has the text.
            let mut pending = synthesis.pending.lock();
            if let Some(audio) = synthesis.cached(&key) {
                metrics::counter!("yunling_speech_cache_hits_total").increment(1);
                break audio;
            }
            if let Some(running) = pending.get(&key) {
                (running.subscribe(), None)
            } else {
                let (sender, outcome) = watch::channel(None);
                pending.insert(Arc::clone(&key), sender.clone());
                (outcome, Some(sender))
            }
        };
        if let Some(sender) = new_sender {
            let (app, account, key) = (app.clone(), Arc::clone(account), Arc::clone(&key));
            let job = Job { app, account, key, script: script.clone(), lang, urgency };
            tokio::spawn(job.run(sender));
        }
        // Without an outcome, the job was abandoned just before this call joined it.
        let outcome = outcome
            .wait_for(Option::is_some)
            .await
            .ok()
            .and_then(|outcome_ref| outcome_ref.clone());
        if let Some(outcome) = outcome {
            break outcome?;
        }
    };
    if urgency == Urgency::Prefetch {
        synthesis.prompts.put(&key, audio.clone());
    }
    Ok(audio)
}

impl Job {
    /// Once started, the request runs to completion, so that the next caller finds the text in the
    /// cache.
    async fn run(self, outcome: watch::Sender<Outcome>) {
        let synthesis = self.app.synthesis();
        let _slot = tokio::select! {
            biased;
            slot = synthesis.limits.acquire_slot(&self.account, self.urgency) => slot,
            () = outcome.closed() => return,
        };
        let result = self.synthesise().await;
        if let Ok(audio) = &result {
            synthesis.recent.put(&self.key, audio.clone());
        }
        drop(self);
        outcome.send_replace(Some(result));
    }

    async fn synthesise(&self) -> Result<Audio, AppError> {
        let (synthesis, config) = (self.app.synthesis(), self.app.config());
        let parent = config.parent_of(&self.account.id).map(|parent| &**parent);
        let charged_accounts: Vec<&Account> =
            std::iter::once(&*self.account).chain(parent).collect();
        let chars = self.script.chars().count() as i64;
        let charged =
            synthesis.limits.charge(&charged_accounts, chars, self.urgency, self.app.clock().now());
        charged.inspect_err(|_| count_request("limited"))?;
        let result = async {
            match synthesis.request(&self.script, self.lang).await {
                Err(error) if error.code == TEXT_REJECTED => {
                    synthesis.check_provider(self.lang).await.and(Err(error))
                }
                result => result,
            }
        };
        let span = tracing::info_span!("speech", account = %self.account.id);
        let result = result.instrument(span).await;
        if result.as_ref().is_err_and(|error| error.code != TEXT_REJECTED) {
            synthesis.limits.refund(&charged_accounts, chars);
        }
        result
    }
}

impl Drop for Job {
    fn drop(&mut self) {
        self.app.synthesis().pending.lock().remove(&self.key);
    }
}

/// Converts a provider's file to telephone audio, as loud as the prompts.
///
/// # Errors
/// The file is not audio, or is silent.
pub async fn decode(file: Vec<u8>) -> Result<Audio, SynthesisError> {
    let options = ImportOptions { max_length_s: MAX_AUDIO_S, level: LevelMode::Normalised };
    let imported = background::run(move || yunling_assets::import(&file, options)).await;
    let imported = imported
        .map_err(|error| SynthesisError::Unavailable(error.to_string()))?
        .map_err(|error| SynthesisError::Unavailable(error.to_string()))?;
    if imported.warnings.contains(&ImportWarning::Silent) {
        return Err(SynthesisError::Rejected(ImportWarning::Silent.to_string()));
    }
    Ok(Audio { alaw: imported.alaw, ulaw: imported.ulaw })
}
