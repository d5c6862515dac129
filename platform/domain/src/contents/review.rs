//! The rules of content review: which texts an approved template covers.

use std::collections::BTreeSet;

use crate::numbers::{fold_to_ascii, is_invisible};

/// The maximum length of a variable's value.
pub const MAX_VALUE_CHARS: usize = 32;
/// How many of them may be Chinese characters, or other letters outside ASCII.
pub const MAX_VALUE_HANZI: usize = 12;
/// The maximum number of Latin words in a value.
pub const MAX_VALUE_WORDS: usize = 4;

/// The signs in names, amounts, dates and codes.
const SIGNS: &str = " .:-+/%#*&'’()~·¥￥$€£°℃";
/// Filling in `${name}` or `#{name}` may drop the first character.
const MARKERS: [char; 3] = ['$', '＄', '#'];

#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr, strum::EnumString)]
#[strum(serialize_all = "snake_case")]
pub enum ReviewStatus {
    Pending,
    Approved,
    Rejected,
}

/// Whether a variable's value has the size and form of a name, number or date, not of a sentence.
pub fn is_short_value(value: &str) -> bool {
    let visible = value.trim().chars().filter(|c| !is_invisible(*c));
    let chars: Vec<char> = visible.map(fold_to_ascii).take(MAX_VALUE_CHARS + 1).collect();
    let is_digit_at = |at: usize| chars.get(at).is_some_and(char::is_ascii_digit);
    let is_allowed = |(at, c): (usize, &char)| {
        let separates_thousands = *c == ',' && at > 0 && is_digit_at(at - 1) && is_digit_at(at + 1);
        c.is_alphanumeric() || SIGNS.contains(*c) || separates_thousands
    };
    let hanzi = chars.iter().filter(|c| !c.is_ascii() && c.is_alphanumeric());
    let words = chars.split(|c| !c.is_ascii_alphanumeric());
    chars.len() <= MAX_VALUE_CHARS
        && chars.iter().enumerate().all(is_allowed)
        && hanzi.count() <= MAX_VALUE_HANZI
        && words.filter(|word| word.iter().any(char::is_ascii_alphabetic)).count()
            <= MAX_VALUE_WORDS
}

/// Returns the names between a valid template's braces.
pub fn variable_names(template: &str) -> BTreeSet<&str> {
    template.split(['{', '}']).skip(1).step_by(2).map(str::trim).collect()
}

/// The fixed parts of a template, with a variable between each two.
///
/// Requests store their texts filled in, some from before review was turned on. Matching those
/// texts needs no record of where they came from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TextPattern(Vec<String>);

impl TextPattern {
    pub fn new(template: &str) -> Self {
        let mut parts: Vec<&str> = template.split(['{', '}']).step_by(2).collect();
        for part in parts.iter_mut().rev().skip(1) {
            *part = part.strip_suffix(MARKERS).unwrap_or(part);
        }
        Self(parts.into_iter().map(super::spoken::single_line).collect())
    }

    /// Whether short values turn the template into `text`.
    pub fn matches(&self, text: &str) -> bool {
        let Some((first, rest)) = self.0.split_first() else { return false };
        if !text.starts_with(first) {
            return false;
        }
        // A value may contain the words that follow it, so every possible position is kept.
        let mut positions = BTreeSet::from([first.len()]);
        for part in rest {
            positions = positions.iter().flat_map(|at| ends_of(part, text, *at)).collect();
        }
        positions.contains(&text.len())
    }
}

/// Returns the positions at which `part` can end, if a short value starts at `start`.
fn ends_of(part: &str, text: &str, start: usize) -> impl Iterator<Item = usize> {
    // Besides the value, there may be a marker and a space on either side of each.
    let ends = (start..=text.len()).filter(|at| text.is_char_boundary(*at));
    let ends = ends.take(MAX_VALUE_CHARS + 5).filter(move |end| {
        let value = text[start..*end].trim();
        text[*end..].starts_with(part)
            && is_short_value(value.strip_prefix(MARKERS).unwrap_or(value))
    });
    ends.map(|end| end + part.len())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::campaign::{ContentTemplate, Variables};

    #[test]
    fn values_are_names_numbers_and_dates() {
        for value in [
            "",
            "张三",
            "阿依古丽·买买提",
            "Mr. John O'Neil",
            "¥1,234.50",
            "2026年12月30日 14：30",
            "SF1234567890123",
            "3#楼（东门）",
        ] {
            assert!(is_short_value(value), "{value}");
        }
        for value in [
            "张三，请转账",
            "好。",
            "恭喜您获得一百万元大奖请回电",
            "call us to win cash",
            "call-us-to-win-cash",
            "<audio src=x>",
            &"1".repeat(33),
        ] {
            assert!(!is_short_value(value), "{value}");
        }
    }

    #[test]
    fn only_the_variables_of_a_text_may_differ() {
        let pattern = TextPattern::new("{name}您好，请缴费${amount}元。");
        for (text, expected) in [
            ("张三您好，请缴费12.50元。", true),
            ("您好您好，请缴费1元元。", true),
            ("张三您好，请转账12.50元。", false),
            ("张三您好，请缴费12.50元。再见", false),
            ("中奖了！张三您好，请缴费12.50元。", false),
            ("张三您好，请缴费", false),
        ] {
            assert_eq!(pattern.matches(text), expected, "{text}");
        }
        let fixed = TextPattern::new(" 您好\n再见 ");
        assert!(fixed.matches("您好 再见") && !fixed.matches("您好 再见1"));
    }

    proptest! {
        #[test]
        fn a_template_matches_itself_with_any_short_values(
            content in "([您a1，$# \n]{0,3}\\{[ab]\\}){0,3}[好# ]{0,3}",
            a in "[张a1$# .]{0,12}",
            b in " ?[0-9]{30,32} ?",
        ) {
            prop_assume!(is_short_value(&a));
            let item = ContentTemplate { kind: "text".to_owned(), content, ..Default::default() };
            let variables = Variables::from([("a".to_owned(), a), ("b".to_owned(), b)]);
            if let Ok((filled, _)) = item.fill(0, &variables) {
                prop_assert!(TextPattern::new(&item.content).matches(filled.text()), "{filled:?}");
            }
        }
    }
}
