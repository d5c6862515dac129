//! Placeholders in the notations of other template languages. `${name}` and `#{name}` are filled in
//! like `{name}`. The others are refused, because callees would hear them read out.

use super::{ContentTemplate, Variables};
use crate::Lang;
use crate::numbers::fold_to_ascii;

const MAX_NAME_CHARS: usize = 32;
/// How much of the text before a placeholder is examined.
const CONTEXT_BYTES: usize = 64;
/// In English, these in or just before `${name}` make its `$` a currency.
const MONEY_WORDS: &str = "amount amt balance bill bonus charge comes cost credit debit deposit discount due \
    fare fee fine limit money owe paid pay premium price purchase receive refund rent salary save \
    spent sum tax total transfer usd withdr worth";
/// A name that ends in one of these is never money: `${due_date}`, `${payment_id}`.
const OTHER_NAMES: &str =
    "code otp pin name date time day days month year _id number no phone card account _count";

/// The last characters of Chinese field names: 验证码, 姓名, 金额, 单号, 日期, 时间, 地址, 数量.
const FIELD_ENDINGS: [char; 8] = ['码', '名', '额', '号', '期', '间', '址', '量'];

/// A placeholder that would not be filled in (a client error).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0} would be read aloud: write a variable as {{name}}, with half-width braces")]
pub struct ForeignPlaceholder(String);

impl ContentTemplate {
    /// Checks a new or changed text. Stored texts are not checked, so that they keep playing.
    /// `variables` are those known so far: only they tell `[name]` from an aside.
    ///
    /// # Errors
    /// The first placeholder in another notation.
    pub fn check_notation(&self, variables: &Variables) -> Result<(), ForeignPlaceholder> {
        if self.kind != "text" {
            return Ok(());
        }
        // In 【金额】{金额}, the first is a label.
        let used = self.placeholders().unwrap_or_default();
        let is_unused_variable = |name: &str| variables.contains_key(name) && !used.contains(name);
        let mut is_in_braces = false;
        for (at, c) in self.content.char_indices() {
            is_in_braces = c == '{' || (is_in_braces && c != '}');
            let (before, rest) = self.content.split_at(at);
            if !is_in_braces
                && let Some(found) = foreign_placeholder(before, rest, is_unused_variable)
            {
                return Err(ForeignPlaceholder(found.to_owned()));
            }
        }
        Ok(())
    }
}

/// Returns the placeholder that `text` starts with.
fn foreign_placeholder<'a>(
    before: &str,
    text: &'a str,
    is_variable: impl Fn(&str) -> bool,
) -> Option<&'a str> {
    let inner =
        text.strip_prefix(['｛', '#', '＃', '%', '％', '$', '＄', '@', '[', '【', '<', '«'])?;
    let open = fold_to_ascii(text.chars().next()?);
    let (name, after) = split_name(inner, |c| c.is_alphanumeric() || c == '_');
    let (latin, after_latin) = split_name(inner, |c| c.is_ascii_alphanumeric() || c == '_');
    let closed = |close: char| after.strip_prefix(|c| fold_to_ascii(c) == close);
    // 3#楼, {rate}% and a@example.com belong to what comes before them.
    let is_attached = before.ends_with(|c| c == '}' || fold_to_ascii(c).is_ascii_alphanumeric());
    // 按#号键或#… and #楼2# name keys and buildings.
    let is_name = name.starts_with(char::is_alphabetic)
        && !name.contains('键')
        && !name.starts_with('楼')
        && !name.ends_with('按')
        && !before.ends_with('按');
    let rest = match open {
        '{' => closed('}').unwrap_or(after),
        '«' => closed('»').filter(|_| is_name)?,
        '[' | '【' | '<' => after.strip_prefix([']', '】', '>']).filter(|_| is_variable(name))?,
        _ if is_attached => return None,
        // A hashtag, such as #双十一#.
        '#' if latin.is_empty() && !is_variable(name) && !name.ends_with(FIELD_ENDINGS) => {
            return None;
        }
        '%' if let Some(rest) = strip_conversion(inner) => rest,
        _ if is_name && let Some(rest) = closed(open) => rest,
        '$' if latin.starts_with(char::is_lowercase) => after_latin,
        '$' if let Some(rest) = strip_bracketed_name(inner) => rest,
        _ if latin.starts_with(char::is_alphabetic) && is_variable(latin) => after_latin,
        _ => return None,
    };
    Some(&text[..text.len() - rest.len()])
}

fn split_name(text: &str, fits: impl Fn(char) -> bool) -> (&str, &str) {
    let name = text.chars().take(MAX_NAME_CHARS).take_while(|c| fits(*c));
    text.split_at(name.map(char::len_utf8).sum())
}

/// Removes what follows the `%` of `%s`, `%1$s`, `%.2f` or `%(name)s`.
fn strip_conversion(text: &str) -> Option<&str> {
    let rest = strip_bracketed_name(text).unwrap_or(text);
    let rest = split_name(rest, |c| c.is_ascii_digit() || "$.,".contains(c)).1;
    rest.strip_prefix(['s', 'd', 'f', 'v', '@'])
        .filter(|rest| !rest.starts_with(|c: char| c.is_ascii_alphabetic()))
}

fn strip_bracketed_name(text: &str) -> Option<&str> {
    split_name(text.strip_prefix('(')?, |c| c.is_alphabetic() || c == '_').1.strip_prefix(')')
}

/// Whether the `$` or `#` that ends `before` belongs to the placeholder, and so is not spoken.
pub(super) fn ends_with_marker(
    (before, after): (&str, &str),
    (name, value): (&str, &str),
    lang: Lang,
) -> bool {
    let before = &before[before.floor_char_boundary(before.len().saturating_sub(CONTEXT_BYTES))..];
    if let Some(rest) = before.strip_suffix('#') {
        // It is spoken in {楼}#{室} and in "order #{id}".
        let is_spoken = rest.ends_with(|c: char| c.is_ascii_alphanumeric())
            || (lang == Lang::En && value.contains(|c: char| c.is_ascii_digit()));
        return !is_spoken;
    }
    let rest = before.strip_suffix(['$', '＄']);
    rest.is_some_and(|rest| starts_with_unit(after) || !means_dollars(rest, name, value, lang))
}

fn means_dollars(before: &str, name: &str, value: &str, lang: Lang) -> bool {
    let is_number =
        !value.is_empty() && value.chars().all(|c| c.is_ascii_digit() || "-+.,() ".contains(c));
    let has_currency = ["$", "¥", "￥", "€", "£", "RMB", "CNY", "USD"]
        .iter()
        .any(|sign| before.trim_end().ends_with(sign));
    if !is_number || has_currency {
        return false;
    }
    if ["US", "HK", "NT", "AU", "CA"].iter().any(|country| before.ends_with(country)) {
        return true;
    }
    let name = name.replace("Id", "_id").replace("Count", "_count").to_lowercase();
    if lang == Lang::Zh || OTHER_NAMES.split(' ').any(|other| format!("_{name}").ends_with(other)) {
        return false;
    }
    let nearby: Vec<String> =
        before.split_whitespace().rev().take(3).map(str::to_lowercase).collect();
    let is_named =
        |word: &str| name.contains(word) || nearby.iter().any(|near| near.starts_with(word));
    MONEY_WORDS.split(' ').any(is_named)
        || value.rsplit_once('.').is_some_and(|(_, cents)| cents.len() == 2)
}

/// Whether the text after a placeholder gives its unit, so that a `$` before it cannot.
fn starts_with_unit(after: &str) -> bool {
    [
        "%", "yuan", "RMB", "CNY", "euro", "pound", "percent", "point", "day", "hour", "minute",
        "item",
    ]
    .iter()
    .any(|unit| after.trim_start().starts_with(unit))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(content: &str, lang: Lang) -> ContentTemplate {
        ContentTemplate {
            kind: "text".to_owned(),
            content: content.to_owned(),
            lang,
            fallback: None,
        }
    }

    fn variables() -> Variables {
        [("code", "4821"), ("amount", "12.50"), ("n", "3"), ("name", "Li")]
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .into()
    }

    #[test]
    fn a_marker_is_dropped_unless_it_is_meant_to_be_spoken() {
        for (lang, template, expected) in [
            (Lang::Zh, "验证码是${code}", "验证码是4821"),
            (Lang::Zh, "#{name}应缴${amount}元", "Li应缴12.50元"),
            (Lang::Zh, "应缴US${amount}，$${amount}", "应缴US$12.50，$12.50"),
            (Lang::Zh, "{n}#{code}", "3#4821"),
            (Lang::En, "${name}, your payment code is ${code}", "Li, your payment code is 4821"),
            (Lang::En, "Send ${amount}", "Send $12.50"),
            (Lang::En, "We received ${n}", "We received $3"),
            (Lang::En, "You owe ${n}", "You owe $3"),
            (Lang::En, "Pay ${amount} yuan, due in ${n} days", "Pay 12.50 yuan, due in 3 days"),
            (Lang::En, "$${amount} for order #{code}", "$12.50 for order #4821"),
        ] {
            let (content, _) = text(template, lang).fill(0, &variables()).expect(template);
            assert_eq!(content.text(), expected);
        }
    }

    #[test]
    fn a_repeated_long_value_is_refused_before_it_is_multiplied() {
        let variables = [("a".to_owned(), "1".repeat(32_000))].into();
        let result = text(&"${a}".repeat(8_000), Lang::En).fill(0, &variables);
        assert!(result.is_err_and(|error| error.to_string().contains("96000")));
    }

    #[test]
    fn other_notations_are_refused_and_ordinary_signs_are_not() {
        let check = |content: &str| text(content, Lang::Zh).check_notation(&variables());
        let foreign = "｛code｝ #code# #验证码# %s %d %1$s %.2f %(otp)s %code% $otp $(otp) $姓名$ @code@ @code [code] 【code】 <code> «姓名»";
        for found in foreign.split(' ') {
            assert_eq!(
                check(&format!("验证码{found}请勿泄露")),
                Err(ForeignPlaceholder(found.to_owned()))
            );
        }
        for ordinary in "3#楼和4#楼 按#号键或#键 拨*100# {n}%至{n}% 5%discount $12 ${code} 【物业】 [注意] a@code.example {#a#} 【code】{code} 参加#双十一#活动 以#号结束重听请按#".split(' ') {
            assert_eq!(check(ordinary), Ok(()), "{ordinary}");
        }
    }
}
