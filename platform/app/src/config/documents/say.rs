use super::described::document;
use crate::config::yaml::{FieldPath, Parsed};
use yunling_domain::Lang;
use yunling_domain::campaign::{CampaignContents, ContentTemplate, FillError};
use yunling_domain::contents::MAX_CONTENTS;

document! {
    /// One item of a message, as in a notification's `contents`.
    #[derive(PartialEq, Eq)]
    pub struct SayDoc {
        /// `voice`, `time`, `money`, `number` or `digits`.
        pub r#type: String,
        /// The value to speak, or for `voice` an audio file in the application's media library.
        /// `{name}` is replaced by that call variable.
        pub content: String,
        /// `zh` or `en`. Default: `zh`.
        pub lang: Option<Parsed<Lang>>,
    }
}

/// What is wrong with what a caller hears.
pub(super) fn problems(at: &FieldPath, say: &[SayDoc]) -> Vec<(FieldPath, String)> {
    if say.len() > MAX_CONTENTS {
        return vec![(at.clone(), format!("expected at most {MAX_CONTENTS}"))];
    }
    let contents = say.iter().map(|item| ContentTemplate {
        kind: item.r#type.clone(),
        content: item.content.clone(),
        lang: item.lang.as_ref().map_or(Lang::default(), |lang| lang.0),
    });
    let contents = CampaignContents {
        keeps_columns: false,
        contents: contents.collect(),
        times: 1,
        finish_key: None,
        repeat_key: None,
        finish_voice: None,
    };
    let Err(error) = contents.places() else {
        return Vec::new();
    };
    let (index, problem) = match error {
        FillError::BadPlace { index } => {
            (index, "expected a variable name between the braces, such as {name}".to_owned())
        }
        FillError::Missing { index, name } => (index, format!("the variable {name} is not set")),
        FillError::Content { index, error } => (index, error.to_string()),
    };
    vec![(at.index(index).key("content"), problem)]
}

/// The voice files that are named outright.
pub(super) fn voices(say: &[SayDoc]) -> impl Iterator<Item = &str> {
    let voices = say.iter().filter(|item| item.r#type == "voice" && !item.content.contains('{'));
    voices.map(|item| item.content.trim())
}
