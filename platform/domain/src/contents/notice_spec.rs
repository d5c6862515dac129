//! What a voice notification (notice) or verification-code call (captcha) plays.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::spoken::StoredItem;
use super::{Content, KeyRule};
use crate::Lang;

/// The maximum number of items in `contents` (docs/spec/RESOLUTIONS.md, contents).
pub const MAX_CONTENTS: usize = 50;

/// The content of one notice or captcha, as stored with its request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoticeSpec {
    /// The items to play, in order, each with its language; 1 to [`MAX_CONTENTS`].
    #[serde(serialize_with = "write_items", deserialize_with = "read_items")]
    pub contents: Vec<(Content, Lang)>,
    /// The number of plays, 1 to 3, not counting replays that the callee requests.
    pub times: u8,
    /// The DTMF key that confirms. Takes priority if both rules match.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finish_key: Option<KeyRule>,
    /// The DTMF key that requests a replay.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat_key: Option<KeyRule>,
    /// The audio file to play after the confirmation key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finish_voice: Option<String>,
    /// Sent as DTMF after the answer, before the contents.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extension: Option<String>,
}

impl NoticeSpec {
    /// Creates a captcha that spells the code `times` times and accepts no keys (RESOLUTIONS,
    /// captcha). The code must have passed [`crate::requests::parameter::validate_captcha_code`].
    pub fn captcha(code: &str, lang: Lang, times: u8) -> Self {
        Self {
            contents: vec![(Content::Digits(code.to_owned()), lang)],
            times,
            finish_key: None,
            repeat_key: None,
            finish_voice: None,
            extension: None,
        }
    }
}

fn write_items<S: Serializer>(items: &[(Content, Lang)], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(items.iter().map(|(content, lang)| StoredItem::new(content, *lang)))
}

fn read_items<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<(Content, Lang)>, D::Error> {
    Vec::<StoredItem>::deserialize(deserializer)?
        .iter()
        .map(|item| item.parse().map_err(serde::de::Error::custom))
        .collect()
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn a_spec_survives_storage() {
        let spec = NoticeSpec {
            contents: vec![
                (Content::Voice { name: "prompt1.wav".into() }, Lang::Zh),
                (Content::Money("2.14".into()), Lang::En),
            ],
            times: 2,
            finish_key: Some(KeyRule::One('1')),
            repeat_key: Some(KeyRule::Any),
            finish_voice: Some("prompt3.wav".into()),
            extension: Some("1234#".into()),
        };
        let stored = serde_json::to_value(&spec).unwrap();
        insta::assert_snapshot!(stored["contents"], @r#"[{"content":"prompt1.wav","lang":"zh","type":"voice"},{"content":"2.14","lang":"en","type":"money"}]"#);
        assert_eq!(serde_json::from_value::<NoticeSpec>(stored).unwrap(), spec);
    }

    #[test]
    fn a_stored_spec_is_checked_again() {
        let broken = r#"{"contents":[{"type":"money","content":"2.145"}],"times":1}"#;
        let error = serde_json::from_str::<NoticeSpec>(broken).unwrap_err();
        assert!(error.to_string().contains("2 decimals"));
    }

    #[test]
    fn a_captcha_has_no_keys() {
        let spec = NoticeSpec::captcha("12aB", Lang::En, 2);
        assert_eq!(spec.contents, [(Content::Digits("12aB".into()), Lang::En)]);
        assert_eq!((spec.times, spec.finish_key, spec.repeat_key), (2, None, None));
    }
}
