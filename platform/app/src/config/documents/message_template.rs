use yunling_domain::Lang;
use yunling_domain::campaign::{ContentTemplate, Variables};

use super::centre::say;
use super::document::field_problem;
use super::schema::document;
use super::{Document, Name, Reference, ResourceKind};
use crate::config::yaml::{FieldPath, Parsed, Text};

document! {
    /// A saved text. Notifications, batches and campaigns use it with the content type `template`.
    pub struct MessageTemplateDoc {
        /// The name.
        pub name: Parsed<Name>,
        /// A display name.
        pub title: Option<Parsed<Text<128>>>,
        /// The text to speak, at most 500 characters. `{name}` is replaced by that variable.
        pub text: String,
        /// `zh` or `en`. Default: `zh`.
        pub lang: Option<Parsed<Lang>>,
    }
}

impl MessageTemplateDoc {
    /// Converts the template to a content item.
    pub(crate) fn to_content(&self) -> ContentTemplate {
        ContentTemplate {
            kind: "text".to_owned(),
            content: self.text.clone(),
            lang: self.lang.as_ref().map_or(Lang::default(), |lang| lang.0),
            fallback: None,
        }
    }
}

impl Document for MessageTemplateDoc {
    const KIND: ResourceKind = ResourceKind::MessageTemplate;
    const KEY_FIELD: &'static str = "name";

    fn name(&self) -> String {
        self.name.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        let problem = say::first_problem(vec![self.to_content()]);
        problem.map(|(_, problem)| field_problem("text", problem)).into_iter().collect()
    }

    fn mistakes(&self) -> Vec<(FieldPath, String)> {
        let mistake = self.to_content().check_notation(&Variables::new()).err();
        mistake.map(|mistake| field_problem("text", mistake.to_string())).into_iter().collect()
    }

    fn references(&self) -> Vec<Reference> {
        Vec::new()
    }
}
