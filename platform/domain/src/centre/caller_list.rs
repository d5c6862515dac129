//! Blocked and VIP callers. A number is on at most one of an account's two lists.

use serde::{Deserialize, Serialize};

use crate::Number;
use crate::conversation::HangUpReason;

/// The name by which a `choose` step tests the customer's list.
pub const VARIABLE: &str = "caller_list";
pub const MAX_REMARK_CHARS: usize = 200;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CallerList {
    Blocked,
    Vip,
}

impl CallerList {
    pub const ALL: [Self; 2] = [Self::Blocked, Self::Vip];

    /// The name used in the database, the API and flows.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Blocked => "blocked",
            Self::Vip => "vip",
        }
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|list| list.name() == name)
    }
}

/// What the lists say about a call's customer. It is decided once, when the call starts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Screening {
    pub list: Option<CallerList>,
    /// The reason to reject the inbound call unanswered.
    pub refusal: Option<HangUpReason>,
}

/// Returns the form in which a caller is listed, or `None` for a withheld number.
///
/// A local caller who arrives without an area code has the hotline's. Other digits that are no
/// phone number stay as they are, because nuisance calls often present such caller IDs.
pub fn listed_form(caller: &str, hotline: &str) -> Option<String> {
    if let Ok(number) = Number::parse_dialable(caller) {
        return Some(number.stored());
    }
    if caller.is_empty() || !caller.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let local = Number::parse_dialable(hotline).ok().and_then(|hotline| hotline.neighbour(caller));
    Some(local.map_or_else(|| caller.to_owned(), |number| number.stored()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_spelling_of_a_caller_has_one_listed_form() {
        for (caller, hotline, expected) in [
            ("13800100001", "", Some("+8613800100001")),
            ("013800100001", "", Some("+8613800100001")),
            ("008613800100001", "", Some("+8613800100001")),
            ("+8601080001021", "", Some("+861080001021")),
            ("80001021", "01080002000", Some("+861080001021")),
            ("8000102", "+8657180002000", Some("+865718000102")),
            ("80001021", "4008001234", Some("80001021")),
            ("0000", "01080002000", Some("0000")),
            ("", "01080002000", None),
            ("anonymous", "01080002000", None),
        ] {
            assert_eq!(listed_form(caller, hotline).as_deref(), expected, "{caller}");
        }
    }
}
