//! What a notice says and which keys it listens for.

mod extension;
mod key_rule;
mod notice_spec;
mod spoken;
mod tidy;

pub use extension::extension;
pub(crate) use extension::{DialStep, dial_step};
pub use key_rule::{BadKeyRule, KeyRule};
pub use notice_spec::{MAX_CONTENTS, NoticeSpec};
pub use spoken::{Content, ContentError, MAX_TEXT_CHARS, check_text_total};

/// The rule of a call that was not dialled because its text could not be synthesised.
pub const SPEECH_RULE: &str = "speech_unavailable";
