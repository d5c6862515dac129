use yunling_store::RequestKind;
use yunling_store::attempts::DialPriority;

use crate::App;

/// The type of a single-call request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SingleCallKind {
    /// VoiceNotices.
    Notice,
    /// VoiceCaptchas.
    Captcha,
}

impl SingleCallKind {
    pub(crate) const fn kind(self) -> RequestKind {
        match self {
            Self::Notice => RequestKind::Notice,
            Self::Captcha => RequestKind::Captcha,
        }
    }

    /// The dial priority. Captchas go before notices.
    pub(crate) const fn priority(self) -> DialPriority {
        match self {
            Self::Notice => DialPriority::Notice,
            Self::Captcha => DialPriority::Captcha,
        }
    }

    /// The operation name under which idempotency keys are stored.
    pub(crate) const fn route(self) -> &'static str {
        match self {
            Self::Notice => "VoiceNotices",
            Self::Captcha => "VoiceCaptchas",
        }
    }

    /// How long the call may wait for a channel.
    pub(crate) fn max_wait_s(self, app: &App) -> u32 {
        let max_wait = &app.settings().calls.queue_max_wait;
        match self {
            Self::Notice => max_wait.notices_s,
            Self::Captcha => max_wait.captchas_s,
        }
    }
}
