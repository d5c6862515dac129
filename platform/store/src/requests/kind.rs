use strum::{EnumString, IntoStaticStr};

use crate::StoreError;
use crate::db::error::parse_stored;

/// The kind of call that a request creates.
#[derive(
    Debug,
    Clone,
    Copy,
    PartialEq,
    Eq,
    Hash,
    serde::Serialize,
    serde::Deserialize,
    EnumString,
    IntoStaticStr,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum RequestKind {
    /// A voice notice to one number.
    Notice,
    /// A voice verification code.
    Captcha,
    /// A voice notice to many numbers.
    Batch,
    /// Click-to-call: two bridged phones, and any party added later.
    #[serde(rename = "click")]
    #[strum(serialize = "click")]
    ClickToCall,
    /// A notice to a list of numbers, scheduled by rules.
    Campaign,
    /// A call to an inbound number.
    Inbound,
    /// A call that an agent placed.
    Agent,
    /// A customer dialled into a queue: a call-back, or by request.
    Queue,
    /// A customer dialled into a flow.
    Flow,
}

impl RequestKind {
    /// Whether this is a contact-centre call with its own request.
    pub const fn is_contact_centre(self) -> bool {
        matches!(self, Self::Inbound | Self::Agent | Self::Queue | Self::Flow)
    }

    /// Whether this is a click-to-call or a contact-centre call with its own request.
    pub const fn is_multi_leg(self) -> bool {
        matches!(self, Self::ClickToCall) || self.is_contact_centre()
    }

    /// Whether the callee did not request the call, so that the account's do-not-call list and caps
    /// apply. The callee requests a verification code, and one party of a click-to-call is waiting
    /// for the call.
    pub const fn is_unsolicited(self) -> bool {
        match self {
            Self::Notice | Self::Batch | Self::Campaign | Self::Flow => true,
            Self::Captcha | Self::ClickToCall | Self::Inbound | Self::Agent | Self::Queue => false,
        }
    }

    /// Returns the stored name.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    pub(crate) fn parse(text: &str, table: &'static str) -> Result<Self, StoreError> {
        parse_stored(text, table, "kind")
    }
}
