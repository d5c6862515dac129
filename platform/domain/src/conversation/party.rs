use serde::{Deserialize, Serialize};
use std::fmt;

/// A party of a conversation, by the order in which the parties were dialled: `callSeq` of the
/// published call record.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Party(pub u16);

/// Why a leg is in its conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// It asked for the call. Recorded on the left channel, and never masked.
    Caller,
    /// The destination of the call.
    Callee,
    /// It was added to a conversation in progress.
    ThirdParty,
}

impl Party {
    /// The leg of the row that the conversation starts from.
    pub const FIRST: Self = Self(0);
    /// The caller of a click-to-call conversation.
    pub const CALLER: Self = Self(0);
    /// Whom the caller is connected to. When the callee leaves, the conversation is over.
    pub const CALLEE: Self = Self(1);
    /// The most legs in one conversation.
    pub const MAX_LEGS: u16 = 1_000;
}

impl fmt::Display for Party {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::CALLER => f.write_str("caller"),
            Self::CALLEE => f.write_str("callee"),
            Self(seq) => write!(f, "third-{seq}"),
        }
    }
}
