use super::schema::document;
use super::{Document, Reference, ResourceKind};
use crate::config::yaml::{FieldPath, Parsed, Text};

document! {
    /// A substitution that is made in every `text` before it is synthesised.
    pub struct PronunciationDoc {
        /// The word or phrase as it is written. Matching is case-sensitive, and the longest match wins.
        pub text: Parsed<Text<64>>,
        /// What is read instead, such as characters that sound the same.
        pub say_as: Parsed<Text<128>>,
    }
}

impl Document for PronunciationDoc {
    const KIND: ResourceKind = ResourceKind::Pronunciation;
    const KEY_FIELD: &'static str = "text";

    fn name(&self) -> String {
        self.text.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        Vec::new()
    }

    fn references(&self) -> Vec<Reference> {
        Vec::new()
    }
}
