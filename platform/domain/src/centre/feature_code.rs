//! Feature codes: what an agent dials on a SIP phone instead of using the phone bar.

use crate::centre::operation::StatusChange;
use crate::centre::{Name, PhoneType};
use crate::conversation::PromptKind;

const SIGN_IN: &str = "*11";
const SIGN_OUT: &str = "*12";
const PAUSE: &str = "*13";
const READY: &str = "*14";
/// Each may be followed by a colleague's number. A busy lamp key dials one of them.
const PICKUP: [&str; 2] = ["**", "*8"];

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FeatureCode {
    /// A status change, and the prompt that confirms it.
    Status(StatusChange, PromptKind),
    /// Takes the call that rings this colleague, or else one that rings in the agent's queues.
    Pickup(Option<Name>),
    /// An unknown code or pause reason.
    Invalid,
}

impl FeatureCode {
    /// Returns `None` for an ordinary destination. `pause_reasons` are numbered from 1.
    pub fn parse(dialled: &str, pause_reasons: &[String]) -> Option<Self> {
        // Some phones include the `#` that ends dialling.
        let code = dialled.strip_suffix('#').unwrap_or(dialled);
        if let Some(colleague) = PICKUP.iter().find_map(|prefix| code.strip_prefix(prefix)) {
            return Some(Self::Pickup((!colleague.is_empty()).then(|| colleague.into())));
        }
        let pause =
            |cause: &str| Self::Status(StatusChange::Pause(cause.into()), PromptKind::Paused);
        Some(match code {
            SIGN_IN => Self::Status(
                StatusChange::Login { phone: Some(PhoneType::Sip), is_ready: true },
                PromptKind::SignedIn,
            ),
            SIGN_OUT => Self::Status(StatusChange::Logout, PromptKind::SignedOut),
            READY => Self::Status(StatusChange::Ready, PromptKind::Ready),
            PAUSE => pause(""),
            _ if code.starts_with('*') => code
                .strip_prefix(PAUSE)
                .and_then(|number| pause_reasons.get(number.parse::<usize>().ok()?.checked_sub(1)?))
                .map_or(Self::Invalid, |reason| pause(reason)),
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::FeatureCode::{Invalid, Pickup, Status};
    use super::*;

    #[test]
    fn everything_with_a_star_is_a_code_and_nothing_else() {
        let parse = |dialled| FeatureCode::parse(dialled, &["用餐".into(), "培训".into()]);
        let pause = |cause: &str| Status(StatusChange::Pause(cause.into()), PromptKind::Paused);
        for (dialled, code) in [
            ("*12#", Status(StatusChange::Logout, PromptKind::SignedOut)),
            ("*13", pause("")),
            ("*131", pause("用餐")),
            ("*1302#", pause("培训")),
            ("*8", Pickup(None)),
            ("*81002", Pickup(Some("1002".into()))),
            ("**8002", Pickup(Some("8002".into()))),
        ] {
            assert_eq!(parse(dialled), Some(code), "{dialled}");
        }
        for dialled in ["*", "*130", "*133", "*1399999999999999999999999", "*111", "*97", "*13餐"]
        {
            assert_eq!(parse(dialled), Some(Invalid), "{dialled}");
        }
        for dialled in ["", "#", "11", "13800100001", "sales"] {
            assert_eq!(parse(dialled), None, "{dialled}");
        }
    }
}
