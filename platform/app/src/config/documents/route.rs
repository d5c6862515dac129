use yunling_domain::numbers::Prefix;

use super::document::{Reference, field_problem, first_duplicate};
use super::schema::document;
use super::{Document, Name, ResourceKind};
use crate::config::yaml::{FieldPath, Parsed};

document! {
    /// A platform-wide route, which selects trunks by number prefix.
    pub struct RouteDoc {
        /// The number prefix, which also identifies the route. `+86139`, `0086139` and `139` are
        /// equivalent.
        pub prefix: Parsed<Prefix>,
        /// The trunks in failover order. A call uses only those that carry its caller ID.
        pub trunks: Vec<Parsed<Name>>,
    }
}

impl Document for RouteDoc {
    const KIND: ResourceKind = ResourceKind::Route;
    const KEY_FIELD: &'static str = "prefix";

    fn name(&self) -> String {
        self.prefix.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        if self.trunks.is_empty() {
            return vec![field_problem("trunks", "expected at least one trunk")];
        }
        let duplicate = first_duplicate(&self.trunks);
        duplicate
            .map(|name| field_problem("trunks", format!("{name} is listed twice")))
            .into_iter()
            .collect()
    }

    fn references(&self) -> Vec<Reference> {
        self.trunks.iter().map(|trunk| (ResourceKind::Trunk, trunk.to_string())).collect()
    }
}
