use std::fmt;
use std::str::FromStr;

use yunling_domain::{Number, NumberClass};

use super::document::Reference;
use super::schema::document;
use super::{Name, ResourceKind, Sid};
use crate::config::yaml::Parsed;

document! {
    /// A caller ID that an account can use.
    pub struct CallerIdDoc {
        /// The phone number (see "Numbers" in docs/spec/RESOLUTIONS.md).
        pub number: Parsed<PhoneNumber>,
        /// The trunks that carry this caller ID, in failover order.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub trunks: Vec<Parsed<Name>>,
        /// Shorthand for `trunks` with one entry.
        #[serde(skip_serializing)]
        pub trunk: Option<Parsed<Name>>,
        /// The applications allowed to use it. Default: all.
        pub applications: Option<Vec<Parsed<Sid>>>,
        /// Its priority among the account's caller IDs, from 0. An application's first allowed caller
        /// ID is its default `from`. Default: last, or its position in the account's own file.
        pub position: Option<u32>,
    }
}

impl CallerIdDoc {
    pub(super) fn references(&self) -> impl Iterator<Item = Reference> {
        let trunks = self.trunks.iter().map(|trunk| (ResourceKind::Trunk, trunk.to_string()));
        let applications = self.applications.iter().flatten();
        trunks.chain(applications.map(|sid| (ResourceKind::Application, sid.to_string())))
    }
}

/// A caller ID, inbound number or destination: any valid number except an emergency number.
/// Displays in national form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PhoneNumber(pub Number);

impl FromStr for PhoneNumber {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let number =
            Number::parse_dialable(text).map_err(|error| format!("{error}, found {text:?}"))?;
        match number.class() {
            NumberClass::Emergency => {
                Err(format!("an emergency number is not allowed, found {text:?}"))
            }
            _ => Ok(Self(number)),
        }
    }
}

impl fmt::Display for PhoneNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.national())
    }
}
