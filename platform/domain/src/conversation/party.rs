use std::fmt;

use serde::{Deserialize, Serialize};

/// A party of a conversation, numbered in dialling order: the `callSeq` of the public API's CDR.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Party(pub u16);

/// A leg's role in its conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// The party that requested the call. Recorded on the left channel, and never masked.
    Caller,
    /// The destination of the call.
    Callee,
    /// A party added to a conversation in progress.
    ThirdParty,
}

impl Party {
    /// The leg that the conversation starts with.
    pub const FIRST: Self = Self(0);
    /// The caller of a click-to-call conversation.
    pub const CALLER: Self = Self(0);
    /// The party that the caller is connected to. The conversation ends when the callee leaves.
    pub const CALLEE: Self = Self(1);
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
