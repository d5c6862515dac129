//! A campaign's spoken content: templates with placeholders filled from each row.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::notation::ends_with_marker;
use crate::Lang;
use crate::contents::{Content, ContentError, KeyRule, NoticeSpec, check_text_total};

/// Filling stops here, because a repeated placeholder multiplies the size of its value.
const MAX_FILLED_BYTES: usize = 64 << 10;

/// A row's placeholder values, by name.
pub type Variables = BTreeMap<String, String>;

/// One item of a campaign's contents, as stored.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct ContentTemplate {
    /// The published `type`.
    #[serde(rename = "type")]
    pub kind: String,
    /// The published `content`, with `{name}` placeholders.
    pub content: String,
    #[serde(default)]
    pub lang: Lang,
    /// In a flow or queue, the audio file to play if a `text` cannot be spoken.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fallback: Option<String>,
}

/// A campaign's spoken content, as stored with its request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CampaignContents {
    /// The items to play, in order; 1 to [`MAX_CONTENTS`](crate::contents::MAX_CONTENTS).
    pub contents: Vec<ContentTemplate>,
    /// As in [`NoticeSpec`].
    pub times: u8,
    /// As in [`NoticeSpec`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finish_key: Option<KeyRule>,
    /// As in [`NoticeSpec`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat_key: Option<KeyRule>,
    /// As in [`NoticeSpec`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finish_voice: Option<String>,
    /// Whether every column of the list becomes a call variable, for a flow.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_columns: bool,
}

/// A template that is invalid or cannot be filled from a row (a client error).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FillError {
    /// An unmatched brace or an empty placeholder.
    #[error(
        "contents[{index}].content: expected a variable name between the braces, such as {{name}}"
    )]
    BadPlaceholder { index: usize },
    /// The row has no value for a placeholder.
    #[error("contents[{index}].content: the row has no {name}")]
    Missing { index: usize, name: String },
    /// The filled item cannot be spoken.
    #[error("contents[{index}]: {error}")]
    Content { index: usize, error: ContentError },
}

impl FillError {
    /// The item's index and the problem, for errors that name the field themselves.
    pub fn into_index_and_message(self) -> (usize, String) {
        match self {
            Self::BadPlaceholder { index } => {
                (index, "expected a variable name between the braces, such as {name}".to_owned())
            }
            Self::Missing { index, name } => (index, format!("the variable {name} is not set")),
            Self::Content { index, error } => (index, error.to_string()),
        }
    }
}

enum Segment<'a> {
    Text(&'a str),
    Placeholder(&'a str),
}

/// Splits a template into segments. Returns `None` if its braces do not match.
fn parse_template(template: &str) -> Option<Vec<Segment<'_>>> {
    let mut segments = Vec::new();
    let mut rest = template;
    while let Some(open) = rest.find(['{', '}']) {
        let (before, from) = rest.split_at(open);
        let inner = from.strip_prefix('{')?;
        let close = inner.find(['{', '}'])?;
        let (name, after) = inner.split_at(close);
        rest = after.strip_prefix('}')?;
        let name = name.trim();
        if name.is_empty() {
            return None;
        }
        segments.extend([Segment::Text(before), Segment::Placeholder(name)]);
    }
    segments.push(Segment::Text(rest));
    Some(segments)
}

impl ContentTemplate {
    /// Returns the placeholder names, or `None` if the braces do not match.
    pub(super) fn placeholders(&self) -> Option<BTreeSet<&str>> {
        let names =
            parse_template(&self.content)?.into_iter().filter_map(|segment| match segment {
                Segment::Placeholder(name) => Some(name),
                Segment::Text(_) => None,
            });
        Some(names.collect())
    }

    /// Fills the item's placeholders. `index` is the item's position, for errors.
    ///
    /// # Errors
    /// [`FillError`].
    pub fn fill(&self, index: usize, variables: &Variables) -> Result<(Content, Lang), FillError> {
        let mut text = String::with_capacity(self.content.len());
        let segments = parse_template(&self.content).ok_or(FillError::BadPlaceholder { index })?;
        for (at, segment) in segments.iter().enumerate() {
            match *segment {
                Segment::Text(fixed) => text.push_str(fixed),
                Segment::Placeholder(name) => {
                    let missing = || FillError::Missing { index, name: name.to_owned() };
                    let value = variables.get(name).ok_or_else(missing)?;
                    // Fixed text, which may be empty, surrounds every placeholder.
                    if let [Segment::Text(before), _, Segment::Text(after)] =
                        segments[at - 1..=at + 1]
                        && !before.is_empty()
                        && self.kind == "text"
                        && ends_with_marker((&text, after), (name, value), self.lang)
                    {
                        text.pop();
                    }
                    text.push_str(value);
                    if text.len() > MAX_FILLED_BYTES {
                        let error = ContentError::TextTooLong { found: text.chars().count() };
                        return Err(FillError::Content { index, error });
                    }
                }
            }
        }
        let mut content = Content::parse(&self.kind, &text, self.lang)
            .map_err(|error| FillError::Content { index, error })?;
        if let Content::Text { fallback, .. } = &mut content {
            fallback.clone_from(&self.fallback);
        }
        Ok((content, self.lang))
    }
}

fn check_text_limit(contents: &[(Content, Lang)]) -> Result<(), FillError> {
    check_text_total(contents).map_err(|(index, error)| FillError::Content { index, error })
}

impl CampaignContents {
    /// Returns the names of all placeholders.
    ///
    /// # Errors
    /// [`FillError`] if braces do not match, or an item without placeholders cannot be spoken.
    pub fn placeholders(&self) -> Result<BTreeSet<&str>, FillError> {
        let (mut all, mut filled) = (BTreeSet::new(), Vec::new());
        for (index, item) in self.contents.iter().enumerate() {
            let placeholders = item.placeholders().ok_or(FillError::BadPlaceholder { index })?;
            // A text that is too long with the shortest values is too long for every row.
            if placeholders.is_empty() || item.kind == "text" {
                let shortest = placeholders.iter().map(|name| ((*name).to_owned(), "0".to_owned()));
                filled.push(item.fill(index, &shortest.collect())?);
            } else {
                filled.push((Content::Digits(String::new()), item.lang));
            }
            all.extend(placeholders);
        }
        check_text_limit(&filled)?;
        Ok(all)
    }

    /// Returns the placeholders that are spoken as an amount or a number.
    pub(super) fn amount_placeholders(&self) -> BTreeSet<&str> {
        let amounts = self.contents.iter().filter(|item| matches!(&*item.kind, "money" | "number"));
        amounts.filter_map(ContentTemplate::placeholders).flatten().collect()
    }

    /// Builds the notice for one row.
    ///
    /// # Errors
    /// [`FillError`].
    pub fn fill(&self, variables: &Variables) -> Result<NoticeSpec, FillError> {
        let items = self.contents.iter().enumerate();
        let contents = items.map(|(index, item)| item.fill(index, variables));
        let contents = contents.collect::<Result<Vec<_>, _>>()?;
        check_text_limit(&contents)?;
        Ok(NoticeSpec {
            contents,
            times: self.times,
            finish_key: self.finish_key,
            repeat_key: self.repeat_key,
            finish_voice: self.finish_voice.clone(),
            extension: None,
        })
    }

    /// Whether any row could play the named audio file.
    pub fn may_play(&self, name: &str) -> bool {
        let mut voices = self.contents.iter().filter(|item| item.kind == "voice");
        let in_contents = voices.any(|item| {
            item.content.trim() == name
                || item.placeholders().is_none_or(|placeholders| !placeholders.is_empty())
        });
        in_contents || self.finish_voice.as_deref() == Some(name)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    fn template(items: &[(&str, &str)]) -> CampaignContents {
        let contents = items.iter().map(|(kind, content)| ContentTemplate {
            kind: (*kind).to_owned(),
            content: (*content).to_owned(),
            ..ContentTemplate::default()
        });
        CampaignContents {
            keeps_columns: false,
            contents: contents.collect(),
            times: 1,
            finish_key: None,
            repeat_key: None,
            finish_voice: Some("bye.wav".to_owned()),
        }
    }

    fn variables(pairs: &[(&str, &str)]) -> Variables {
        pairs.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned())).collect()
    }

    #[test]
    fn fills_placeholders_from_the_row() {
        let contents = template(&[
            ("voice", "hello-{city}.wav"),
            ("money", "{ 金额 }"),
            ("time", "{day} {hour}:00"),
            ("voice", "end.wav"),
        ]);
        let names: Vec<&str> = contents.placeholders().unwrap().into_iter().collect();
        assert_eq!(names, ["city", "day", "hour", "金额"]);
        let row = variables(&[
            ("city", "bj"),
            ("金额", "12.50"),
            ("day", "2026-11-24"),
            ("hour", "09"),
            ("unused", "x"),
        ]);
        let spec = contents.fill(&row).unwrap();
        let texts: Vec<&str> = spec.contents.iter().map(|(content, _)| content.text()).collect();
        assert_eq!(texts, ["hello-bj.wav", "12.50", "2026-11-24 09:00", "end.wav"]);
    }

    #[test]
    fn fill_errors_name_the_item() {
        let contents = template(&[("voice", "a.wav"), ("money", "{amount}")]);
        let cases = [
            (variables(&[]), "contents[1].content: the row has no amount"),
            (variables(&[("amount", "a lot")]), "contents[1]: "),
            (variables(&[("amount", "")]), "contents[1]: "),
        ];
        for (row, expected) in cases {
            let error = contents.fill(&row).unwrap_err().to_string();
            assert!(error.starts_with(expected), "{row:?}: {error}");
        }
        for bad in ["{", "}", "{}", "{a", "a}", "{a{b}}", "{ }"] {
            let error = template(&[("voice", bad)]).placeholders().unwrap_err();
            assert_eq!(error, FillError::BadPlaceholder { index: 0 }, "{bad}");
        }
        assert!(
            template(&[("money", "x")]).placeholders().is_err(),
            "invalid constant content is rejected up front"
        );
        assert!(template(&[("song", "x")]).placeholders().is_err());
    }

    #[test]
    fn free_text_is_filled_and_limited() {
        let contents = template(&[("text", "{name}您好")]);
        let spec = contents.fill(&variables(&[("name", "张三")])).unwrap();
        assert_eq!(spec.contents[0].0.text(), "张三您好");
        assert!(contents.fill(&variables(&[("name", &"长".repeat(499))])).is_err());
        let long = format!("{}{{name}}", "长".repeat(400));
        let error = template(&[("text", long.as_str()); 3]).placeholders().unwrap_err().to_string();
        assert_eq!(error, "contents[2]: expected at most 1000 characters of text in one message");
    }

    #[test]
    fn row_values_are_not_expanded_as_placeholders() {
        let contents = template(&[("voice", "{a}.wav")]);
        let spec = contents.fill(&variables(&[("a", "{b}"), ("b", "x")])).unwrap();
        assert_eq!(spec.contents[0].0.text(), "{b}.wav");
    }

    #[test]
    fn may_play_matches_fixed_and_templated_names() {
        let contents = template(&[("voice", "a.wav"), ("digits", "{code}")]);
        assert!(contents.may_play("a.wav") && contents.may_play("bye.wav"));
        assert!(!contents.may_play("b.wav"));
        assert!(template(&[("voice", "{x}.wav")]).may_play("b.wav"));
    }
}
