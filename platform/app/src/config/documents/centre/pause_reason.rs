use yunling_domain::centre::acd::AUTOMATIC_PAUSES;

use crate::config::documents::document::field_problem;
use crate::config::documents::schema::document;
use crate::config::documents::{Document, Name, Reference, ResourceKind, Within};
use crate::config::yaml::{FieldPath, Parsed, Text};

document! {
    /// A reason that agents can choose when they pause.
    pub struct PauseReasonDoc {
        /// The name, which events and reports carry as `pauseCause`.
        pub name: Parsed<Name>,
        /// A display name.
        pub title: Parsed<Text<64>>,
        /// The place in the agents' list, lowest first. Default: 50.
        pub position: Option<Within<1, 100>>,
        /// Whether this pause also stops direct calls, transfers and consultations. Default: false.
        pub blocks_calls: Option<bool>,
    }
}

impl Document for PauseReasonDoc {
    const KIND: ResourceKind = ResourceKind::PauseReason;
    const KEY_FIELD: &'static str = "name";

    fn name(&self) -> String {
        self.name.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        let name = self.name();
        if name == "wrapup" || AUTOMATIC_PAUSES.contains(&name.as_str()) {
            return vec![field_problem("name", "is reserved for an automatic pause")];
        }
        Vec::new()
    }

    fn references(&self) -> Vec<Reference> {
        Vec::new()
    }
}
