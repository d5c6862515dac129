//! What a carrier's announcement says about the callee.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use crate::Lang;

/// Why a call cannot be connected, according to the carrier's announcement.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, IntoStaticStr,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum AnnouncementClass {
    SwitchedOff,
    Nonexistent,
    OutOfCredit,
    Busy,
    Unreachable,
    /// The carrier will notify the callee of the missed call.
    CallReminder,
    Restricted,
    Voicemail,
}

impl AnnouncementClass {
    pub const ALL: [Self; 8] = [
        Self::SwitchedOff,
        Self::Nonexistent,
        Self::OutOfCredit,
        Self::Busy,
        Self::Unreachable,
        Self::CallReminder,
        Self::Restricted,
        Self::Voicemail,
    ];

    pub const fn as_str(self) -> &'static str {
        self.into_str()
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|class| class.as_str() == name)
    }

    pub const fn label(self, lang: Lang) -> &'static str {
        let (zh, en) = match self {
            Self::SwitchedOff => ("关机", "Switched off"),
            Self::Nonexistent => ("空号", "Number does not exist"),
            Self::OutOfCredit => ("停机", "Out of credit"),
            Self::Busy => ("通话中", "On another call"),
            Self::Unreachable => ("无法接通", "Unreachable"),
            Self::CallReminder => ("来电提醒", "Call reminder"),
            Self::Restricted => ("呼叫受限", "Calls restricted"),
            Self::Voicemail => ("语音信箱", "Voicemail"),
        };
        match lang {
            Lang::Zh => zh,
            Lang::En => en,
        }
    }
}
