use yunling_domain::campaign::{CallerIdRules, CooldownRule};

use super::document::{Reference, field_problem, first_duplicate};
use super::schema::document;
use super::{Document, Name, PhoneNumber, ResourceKind, Within};
use crate::config::yaml::{FieldPath, Parsed, Text};

document! {
    /// A group of caller IDs with a selection rule. Campaigns can use a pool instead of a list.
    pub struct CallerIdPoolDoc {
        /// The name.
        pub name: Parsed<Name>,
        /// A display name.
        pub title: Option<Parsed<Text<128>>>,
        /// The account's caller IDs in this pool, in order.
        pub numbers: Vec<Parsed<PhoneNumber>>,
        /// Whether to use the caller IDs in turn. Default: false, which uses the first eligible one.
        pub rotate: Option<bool>,
        /// Whether to reuse the caller ID that last called the callee. Default: false.
        pub sticky: Option<bool>,
        /// Whether to prefer a caller ID from the callee's area. Default: false.
        pub local_presence: Option<bool>,
        /// When to suspend a caller ID with a low answer rate. Default: never.
        pub rest: Option<RestDoc>,
    }
}

document! {
    /// Suspends a caller ID when fewer than `below_percent` of its last `over_calls` calls were
    /// answered.
    pub struct RestDoc {
        /// A percentage.
        pub below_percent: Within<1, 100>,
        /// The number of calls required before the rate is evaluated.
        pub over_calls: Within<1, 1_000_000>,
        /// The suspension time in minutes, after which the rate is evaluated again.
        pub rest_min: Within<1, 525_600>,
    }
}

impl CallerIdPoolDoc {
    /// Converts the pool to the selection rules that campaigns use.
    pub(crate) fn to_rules(&self) -> CallerIdRules {
        CallerIdRules {
            numbers: self.numbers.iter().map(|number| number.0.0.stored()).collect(),
            rotate: self.rotate.unwrap_or(false),
            sticky: self.sticky.unwrap_or(false),
            local_presence: self.local_presence.unwrap_or(false),
            cooldown: self.rest.as_ref().map(|rest| CooldownRule {
                below_percent: u8::try_from(rest.below_percent.get()).unwrap_or(u8::MAX),
                sample_size: rest.over_calls.get(),
                cooldown_minutes: rest.rest_min.get(),
            }),
        }
    }
}

impl Document for CallerIdPoolDoc {
    const KIND: ResourceKind = ResourceKind::CallerIdPool;
    const KEY_FIELD: &'static str = "name";

    fn name(&self) -> String {
        self.name.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        if self.numbers.is_empty() {
            return vec![field_problem("numbers", "expected at least one caller ID")];
        }
        let duplicate = first_duplicate(&self.numbers);
        duplicate
            .map(|number| field_problem("numbers", format!("{number} is listed twice")))
            .into_iter()
            .collect()
    }

    fn references(&self) -> Vec<Reference> {
        self.numbers.iter().map(|number| (ResourceKind::CallerId, number.to_string())).collect()
    }
}
