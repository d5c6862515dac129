//! Synthesises a call's texts while it waits in the dispatcher, so that it holds no channel
//! meanwhile.

use std::sync::Arc;

use futures_util::FutureExt as _;
use tokio::sync::oneshot::error::TryRecvError;
use tokio::sync::oneshot::{self};
use yunling_app::AppError;
use yunling_app::media::speech::SynthesisedTexts;
use yunling_app::outbound::campaigns::call_speech;
use yunling_domain::contents::SPEECH_RULE;
use yunling_domain::{Fault, Micros};
use yunling_store::attempts::{DialPriority, NewAttempt};

use crate::calls::context::CallContext;

/// How long a call waits for this node to notice that its batch or campaign was just paused.
const PAUSE_RETRY_MS: i64 = 1_000;

/// The result of [`call_speech::synthesise_call`].
type Outcome = Result<Option<SynthesisedTexts>, AppError>;

/// The synthesis state of a call's texts. Dropping it cancels the synthesis.
#[derive(Default)]
pub(crate) enum SpeechState {
    #[default]
    NotStarted,
    Pending(oneshot::Receiver<Outcome>),
    /// Its batch or campaign was paused after a provider failure. Check again at this time.
    Paused(Micros),
    Ready(SynthesisedTexts),
}

impl SpeechState {
    /// Returns whether the call may reserve a channel. The first poll starts the synthesis.
    ///
    /// # Errors
    /// The rule and fault of a call that must not be dialled.
    pub(super) fn poll_ready(
        &mut self,
        context: &Arc<CallContext>,
        call: &NewAttempt,
    ) -> Result<bool, (&'static str, Fault)> {
        let may_have_text = match call.priority {
            // A batch can outlive the provider's configuration.
            DialPriority::Batch => true,
            DialPriority::Notice => context.app.settings().speech.has_provider(),
            DialPriority::Interactive | DialPriority::Captcha => false,
        };
        let now = context.app.clock().now();
        let outcome = match self {
            Self::Ready(_) => return Ok(true),
            Self::NotStarted if !may_have_text => return Ok(true),
            Self::Paused(until) if now < *until => None,
            Self::NotStarted | Self::Paused(_) => self.start(context, call),
            Self::Pending(outcome) => match outcome.try_recv() {
                Ok(outcome) => Some(outcome),
                Err(TryRecvError::Empty) => None,
                Err(TryRecvError::Closed) => return Err((SPEECH_RULE, Fault::Platform)),
            },
        };
        let Some(outcome) = outcome else { return Ok(false) };
        let speech = outcome.map_err(|error| (SPEECH_RULE, error.code.fault))?;
        *self = speech.map_or(Self::Paused(now.plus_ms(PAUSE_RETRY_MS)), Self::Ready);
        Ok(!self.is_pending())
    }

    /// Starts the synthesis. Returns the outcome if it is ready immediately, as it is for most
    /// calls of a batch.
    fn start(&mut self, context: &Arc<CallContext>, call: &NewAttempt) -> Option<Outcome> {
        let (app, call) = (context.app.clone(), call.clone());
        let mut work = Box::pin(async move { call_speech::synthesise_call(&app, &call).await });
        if let Some(outcome) = (&mut work).now_or_never() {
            return Some(outcome);
        }
        let (mut sender, receiver) = oneshot::channel();
        *self = Self::Pending(receiver);
        let admission = Arc::clone(&context.admission);
        tokio::spawn(async move {
            let outcome = tokio::select! {
                outcome = work => outcome,
                () = sender.closed() => return,
            };
            let _ = sender.send(outcome);
            // Wakes the dispatcher without making it poll the database.
            admission.released.notify_one();
        });
        None
    }

    /// Whether this is a single notice that still waits for its texts.
    pub(super) fn is_delaying_notice(&self, call: &NewAttempt) -> bool {
        call.priority == DialPriority::Notice && self.is_pending()
    }

    pub(super) fn is_pending(&self) -> bool {
        matches!(self, Self::Pending(_) | Self::Paused(_))
    }

    pub(super) fn into_speech(self) -> SynthesisedTexts {
        match self {
            Self::Ready(speech) => speech,
            Self::NotStarted | Self::Pending(_) | Self::Paused(_) => SynthesisedTexts::default(),
        }
    }
}
