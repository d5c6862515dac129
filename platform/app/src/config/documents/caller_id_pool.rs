use super::described::document;
use super::document::{Reference, twice, wrong};
use super::{Document, LineNumber, Name, ResourceKind, Within};
use crate::config::yaml::{FieldPath, Parsed, Text};
use yunling_domain::campaign::{Lines, RestRule};

document! {
    /// Caller IDs that are shown by one rule. Campaigns name a pool in place of a list.
    pub struct CallerIdPoolDoc {
        /// Its name.
        pub name: Parsed<Name>,
        /// For people.
        pub title: Option<Parsed<Text<128>>>,
        /// Caller IDs of the account, in order.
        pub numbers: Vec<Parsed<LineNumber>>,
        /// Whether they go in turns, so that each is shown equally often; absent: the first that may be.
        pub rotate: Option<bool>,
        /// Whether a callee sees the one that called last time; absent: no.
        pub sticky: Option<bool>,
        /// Whether a callee sees one of the own area, where there is one; absent: no.
        pub local_presence: Option<bool>,
        /// When one is left alone for a while, for hardly anybody answers it; absent: never.
        pub rest: Option<RestDoc>,
    }
}

document! {
    /// A caller ID rests when fewer than `below_percent` of its last `over_calls` calls were answered.
    pub struct RestDoc {
        /// Percent.
        pub below_percent: Within<1, 100>,
        /// With fewer calls it is not judged.
        pub over_calls: Within<1, 1_000_000>,
        /// So long, minutes; then it is judged anew.
        pub rest_min: Within<1, 525_600>,
    }
}

impl CallerIdPoolDoc {
    /// As campaigns choose among them.
    pub(crate) fn lines(&self) -> Lines {
        Lines {
            numbers: self.numbers.iter().map(|number| number.0.0.stored()).collect(),
            rotate: self.rotate.unwrap_or(false),
            sticky: self.sticky.unwrap_or(false),
            local_presence: self.local_presence.unwrap_or(false),
            rest: self.rest.as_ref().map(|rest| RestRule {
                below_percent: u8::try_from(rest.below_percent.get()).unwrap_or(u8::MAX),
                over_calls: rest.over_calls.get(),
                rest_min: rest.rest_min.get(),
            }),
        }
    }
}

impl Document for CallerIdPoolDoc {
    const KIND: ResourceKind = ResourceKind::CallerIdPool;
    const NAMED_BY: &'static str = "name";

    fn name(&self) -> String {
        self.name.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        if self.numbers.is_empty() {
            return vec![wrong("numbers", "expected at least one caller ID")];
        }
        let twice = twice(&self.numbers);
        twice
            .map(|one| wrong("numbers", format!("{one} stands in the list twice")))
            .into_iter()
            .collect()
    }

    fn references(&self) -> Vec<Reference> {
        self.numbers.iter().map(|number| (ResourceKind::CallerId, number.to_string())).collect()
    }
}
