use yunling_assets::phrase;
use yunling_domain::Lang;
use yunling_domain::campaign::{CampaignContents, ContentTemplate, FillError, Variables};
use yunling_domain::contents::MAX_CONTENTS;

use crate::config::documents::MediaName;
use crate::config::documents::schema::document;
use crate::config::yaml::{FieldPath, Parsed};

document! {
    /// One item of a message, as in a notification's `contents`.
    #[derive(PartialEq, Eq)]
    pub struct SayDoc {
        /// `voice`, `text`, `time`, `money`, `number` or `digits`. With `phrase`, `content` names
        /// a built-in phrase.
        pub r#type: String,
        /// The value to speak, or for `voice` an audio file in the application's media library.
        /// `{name}` is replaced by that call variable.
        pub content: String,
        /// `zh` or `en`. Default: `zh`.
        pub lang: Option<Parsed<Lang>>,
        /// For `text`: the audio file to play if it is not synthesised in time. Default: a beep.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub fallback: Option<Parsed<MediaName>>,
    }
}

/// Validates the items of a prompt.
pub(crate) fn problems(at: &FieldPath, say: &[SayDoc]) -> Vec<(FieldPath, String)> {
    if say.len() > MAX_CONTENTS {
        return vec![(at.clone(), format!("expected at most {MAX_CONTENTS}"))];
    }
    if let Some(index) =
        say.iter().position(|item| item.fallback.is_some() && item.r#type != "text")
    {
        return vec![(at.index(index).key("fallback"), "allowed only with type text".to_owned())];
    }
    let (phrases, others): (Vec<_>, Vec<_>) =
        say.iter().enumerate().partition(|(_, item)| item.r#type == "phrase");
    let unknown = phrases.iter().find(|(_, item)| !phrase::ALL.contains(&item.content.as_str()));
    let problem = if let Some((index, _)) = unknown {
        let names = phrase::ALL.join(", ");
        Some((*index, format!("expected one of {names}")))
    } else {
        first_problem(others.iter().map(|(_, item)| to_content(item)).collect())
            .map(|(position, problem)| (others[position].0, problem))
    };
    problem.map(|(index, problem)| (at.index(index).key("content"), problem)).into_iter().collect()
}

/// Returns the placeholders of a prompt that would be read aloud.
pub(crate) fn mistakes(at: &FieldPath, say: &[SayDoc]) -> Vec<(FieldPath, String)> {
    let mistakes = say.iter().enumerate().filter_map(|(index, item)| {
        let mistake = to_content(item).check_notation(&Variables::new()).err()?;
        Some((at.index(index).key("content"), mistake.to_string()))
    });
    mistakes.collect()
}

fn to_content(item: &SayDoc) -> ContentTemplate {
    ContentTemplate {
        kind: item.r#type.clone(),
        content: item.content.clone(),
        lang: item.lang.as_ref().map_or(Lang::default(), |lang| lang.0),
        fallback: None,
    }
}

/// Returns the index of the first item that cannot be spoken, and the reason.
pub(crate) fn first_problem(contents: Vec<ContentTemplate>) -> Option<(usize, String)> {
    let contents = CampaignContents {
        keeps_columns: false,
        contents,
        times: 1,
        finish_key: None,
        repeat_key: None,
        finish_voice: None,
    };
    contents.placeholders().err().map(FillError::into_index_and_message)
}

/// Returns the audio files that are named literally, without variables.
pub(crate) fn audio_files(say: &[SayDoc]) -> impl Iterator<Item = &str> {
    let voices = say.iter().filter(|item| item.r#type == "voice" && !item.content.contains('{'));
    let fallbacks = say.iter().filter_map(|item| item.fallback.as_ref());
    voices.map(|item| item.content.trim()).chain(fallbacks.map(|name| name.as_str()))
}
