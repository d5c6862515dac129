//! The spoken content and DTMF rules of a voice notification (notice).

mod extension;
mod key_rule;
pub(crate) mod normalise;
mod notice_spec;
pub mod review;
mod spoken;

pub use extension::extension;
pub(crate) use extension::{DialStep, dial_step};
pub use key_rule::{BadKeyRule, KeyRule};
pub use notice_spec::{MAX_CONTENTS, NoticeSpec};
pub use spoken::{Content, ContentError, MAX_TEXT_CHARS, check_text_total};

/// The rule stored with a call that was not dialled because its text could not be synthesised.
pub const SPEECH_RULE: &str = "speech_unavailable";
