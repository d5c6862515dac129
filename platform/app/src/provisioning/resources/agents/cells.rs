//! Reads the headers and cells of an agent list as people type them.

use yunling_domain::csv::fold;

/// The accepted headers of each column, in the template's order.
#[rustfmt::skip]
pub(super) const HEADERS: [&[&str]; 7] = [
    &["坐席工号", "座席工号", "坐席号", "座席号", "坐席编号", "工号", "员工工号", "agentnumber", "agentno", "agentid", "number"],
    &["姓名", "坐席姓名", "座席姓名", "员工姓名", "坐席名称", "名称", "name", "agentname", "fullname"],
    &["队列", "所属队列", "技能组", "queues", "queue"],
    &["技能", "skills", "skill"],
    &["接听方式", "phonetype"],
    &["电话号码", "手机号", "手机号码", "手机", "电话", "联系电话", "phonenumber", "mobile", "mobilenumber", "pstnnumber", "phone"],
    &["关联用户", "linkeduser", "user"],
];

/// The form in which names are compared.
pub(super) fn comparable(name: &str) -> String {
    fold(name).to_lowercase().split_whitespace().collect()
}

/// Whether the cell is empty or a placeholder.
pub(super) fn is_blank(cell: &str) -> bool {
    matches!(comparable(cell).trim_matches(['-', '/']), "" | "n/a" | "null")
}

/// Whether the cell says that the agent has none.
pub(super) fn is_none(cell: &str) -> bool {
    matches!(comparable(cell).as_str(), "无" | "none")
}

/// Drops the decimals that scripts add to a column of digits.
pub(super) fn digits(cell: &str) -> String {
    let cell = fold(cell);
    cell.strip_suffix(".0").or_else(|| cell.strip_suffix(".00")).unwrap_or(&cell).to_owned()
}

pub(super) fn phone_type(cell: &str) -> Result<&'static str, String> {
    match comparable(cell).as_str() {
        "网页电话" | "网页" | "浏览器" | "webphone" | "browser" => Ok("browser"),
        "sip话机" | "sip电话" | "sip" | "sipphone" => Ok("sip"),
        "普通电话" | "手机" | "座机" | "手机或座机" | "pstn" | "pstnphone" | "mobile" => {
            Ok("pstn")
        }
        _ => Err(format!("expected the phone type WebPhone, SIP or PSTN, found {cell:?}")),
    }
}

/// Splits a cell such as `销售、售后:2` into names and levels. A known name is never split.
pub(super) fn named_levels(
    cell: &str,
    is_known: &dyn Fn(&str) -> bool,
) -> Result<Vec<(String, Option<u8>)>, String> {
    let cell = fold(cell);
    let is_one = |text: &str| is_known(text) || is_known(split_level(text).0);
    let mut items = vec![cell.trim()];
    for separators in [&['、', ',', ';', '|', '\n', '\r'][..], &['/'], &[' ']] {
        let mut parts = Vec::new();
        for item in items {
            let split = item.split(separators).map(str::trim).filter(|part| !part.is_empty());
            // A space separates Chinese names, but is part of an English one.
            let is_phrase =
                separators == [' '] && split.clone().any(|word| word.is_ascii() && !is_one(word));
            if is_phrase || is_one(item) {
                parts.push(item);
            } else {
                parts.extend(split);
            }
        }
        items = parts;
    }
    let read = |item: &str| match if is_known(item) { (item, None) } else { split_level(item) } {
        (name, None) if is_known(name) || !name.contains(':') => Ok((name.to_owned(), None)),
        (name, Some(level @ 1..=10)) if !name.is_empty() => Ok((name.to_owned(), Some(level))),
        _ => Err(format!("expected a name and a level from 1 to 10, found {item:?}")),
    };
    items.into_iter().map(read).collect()
}

/// Splits `name:2` and `name(2)`.
fn split_level(item: &str) -> (&str, Option<u8>) {
    let split = item.trim_end_matches(')').rsplit_once([':', '(']);
    let parsed = split.and_then(|(name, level)| Some((name.trim(), level.trim().parse().ok()?)));
    parsed.map_or((item, None), |(name, level)| (name, Some(level)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn splits_names_and_levels() {
        let is_known = |name: &str| ["sales", "vip", "投诉/建议", "售后(2)"].contains(&name);
        let cases = [
            ("销售、回访：２", Some("销售|回访=2")),
            ("销售（3），回访；", Some("销售=3|回访")),
            ("销售 回访", Some("销售|回访")),
            ("销售/回访: 2", Some("销售|回访=2")),
            ("sales:2 vip", Some("sales=2|vip")),
            ("Key accounts, VIP 专线", Some("Key accounts|VIP 专线")),
            ("投诉/建议:2、售后（2）", Some("投诉/建议=2|售后(2)")),
            ("销售:11", None),
            ("英语:高", None),
            (":2", None),
        ];
        for (cell, expected) in cases {
            let show = |(name, level): (String, Option<u8>)| match level {
                Some(level) => format!("{name}={level}"),
                None => name,
            };
            let items = named_levels(cell, &is_known).ok();
            let shown =
                items.map(|items| items.into_iter().map(show).collect::<Vec<_>>().join("|"));
            assert_eq!(shown.as_deref(), expected, "{cell}");
        }
    }
}
