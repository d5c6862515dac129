use serde_json::Value;

use crate::config::documents::schema::document;
use crate::config::documents::{Document, Fields, Name, Reference, ResourceKind};
use crate::config::yaml::{FieldPath, Parsed, Text};

document! {
    /// A skill's display name. Agents, queues and flows can also use a skill that has none.
    pub struct SkillDoc {
        /// The name.
        pub name: Parsed<Name>,
        /// A display name.
        pub title: Parsed<Text<128>>,
    }
}

impl Document for SkillDoc {
    const KIND: ResourceKind = ResourceKind::Skill;
    const KEY_FIELD: &'static str = "name";

    fn name(&self) -> String {
        self.name.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        Vec::new()
    }

    fn references(&self) -> Vec<Reference> {
        Vec::new()
    }
}

/// Returns the skills that a stored agent, queue or flow uses.
pub(crate) fn used_skills(fields: &Fields) -> impl Iterator<Item = &str> {
    let steps = fields.get("steps").and_then(Value::as_object).into_iter().flatten();
    let maps = steps.map(|(_, step)| &step["queue"]["skills"]).chain(fields.get("skills"));
    maps.filter_map(Value::as_object).flatten().map(|(name, _)| name.as_str())
}
