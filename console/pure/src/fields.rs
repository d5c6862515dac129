//! Translates between what the API says about fields and what people type and read.

use serde_json::Value;

/// Splits an API field path such as `hours[0].to`. Keys may contain dots, so the longest that the
/// document has wins.
pub fn path_parts<'a>(mut document: &Value, mut path: &'a str) -> Vec<&'a str> {
    let mut parts = Vec::new();
    while !path.is_empty() {
        let mut ends = path.match_indices(['.', '[', ']']).map(|(at, _)| at).chain([path.len()]);
        let known = ends.clone().rfind(|end| document.get(&path[..*end]).is_some());
        let (part, rest) = path.split_at(known.or(ends.next()).unwrap_or(path.len()));
        parts.push(part);
        document = child(document, part);
        path = rest.trim_start_matches(['.', '[', ']']);
    }
    parts
}

/// An object's field or a list's item.
pub(crate) fn child<'a>(value: &'a Value, key: &str) -> &'a Value {
    key.parse::<usize>().ok().and_then(|index| value.get(index)).unwrap_or(&value[key])
}

/// Makes one change of a plan. Its path leads through objects that the document already has.
pub fn apply_change(document: &mut Value, path: &str, value: Option<Value>) {
    let Value::Object(fields) = document else { return };
    let mut splits = path.rmatch_indices('.').map(|(at, _)| (&path[..at], &path[at + 1..]));
    let parent = splits.find(|(key, _)| fields.get(*key).is_some_and(Value::is_object));
    match (parent.filter(|_| !fields.contains_key(path)), value) {
        (Some((key, rest)), value) => apply_change(&mut fields[key], rest, value),
        (None, Some(value)) => drop(fields.insert(path.to_owned(), value)),
        (None, None) => drop(fields.remove(path)),
    }
}

/// Splits a line of an error into its leading field path, if any, and its message.
pub fn split_problem(line: &str) -> Option<(&str, &str)> {
    let is_path =
        |path: &str| path.starts_with(|ch: char| ch.is_ascii_lowercase()) && !path.contains(' ');
    [": ", "："].iter().filter_map(|colon| line.split_once(colon)).find(|(path, _)| is_path(path))
}

/// Replaces the field names in a message with their labels. Quoted input stays as it is, and so do
/// the plain words of an English message.
pub fn with_labels(
    message: &str,
    is_english: bool,
    label: &dyn Fn(&str) -> Option<String>,
) -> String {
    let is_word = |ch: char| ch.is_ascii_alphanumeric() || "_-=`{}./@".contains(ch);
    let (mut text, mut rest) = (String::new(), message);
    while let Some(start) = rest.find(is_word) {
        text += &rest[..start];
        let end = rest[start..].find(|ch| !is_word(ch)).map_or(rest.len(), |len| start + len);
        let word = &rest[start..end];
        rest = &rest[end..];
        let is_quoted = text.matches('"').count() % 2 == 1;
        let may_be_field = !is_quoted && (!is_english || word.contains(['_', '`']));
        match label(word.trim_matches('`')).filter(|_| may_be_field) {
            // A Chinese message names the field, and then gives its API name in brackets.
            Some(_) if text.ends_with('（') => {
                text.pop();
                rest = rest.split_once('）').map_or(rest, |(_, after)| after);
            }
            Some(label) if is_english => text += &format!("“{label}”"),
            Some(label) => {
                text = format!("{}“{label}”", text.trim_end());
                rest = rest.trim_start();
            }
            None => text += word,
        }
    }
    text + rest
}

/// Turns an address as carriers write it, such as `198.51.100.7:5060`, into a SIP URI.
pub fn sip_uri(address: &str) -> String {
    let address = address.replace('：', ":").replace('；', ";").replace('。', ".");
    match address.split_once(':') {
        Some((scheme, rest)) if ["sip", "sips"].contains(&scheme.to_ascii_lowercase().as_str()) => {
            format!("{scheme}:{}", rest.trim_start_matches(['/', ' ']))
        }
        Some((_, rest)) if rest.starts_with("//") => address,
        _ if address.parse::<std::net::Ipv6Addr>().is_ok() => format!("sip:[{address}]"),
        _ => format!("sip:{address}"),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn paths_may_have_dots_in_their_keys() {
        let mut document = json!({ "steps": { "a": {}, "a.b": { "say": [{}] } } });
        let parts = path_parts(&document, "steps.a.b.say[0].content");
        assert_eq!(parts, ["steps", "a.b", "say", "0", "content"]);
        apply_change(&mut document, "steps.a.b.say", None);
        apply_change(&mut document, "steps.c.d", Some(json!(1)));
        assert_eq!(document, json!({ "steps": { "a": {}, "a.b": {}, "c.d": 1 } }));
    }

    #[test]
    fn only_a_path_is_split_from_a_problem() {
        assert_eq!(split_problem("hours[0].to：值无效：0"), Some(("hours[0].to", "值无效：0")));
        assert_eq!(split_problem("to: invalid value: 0"), Some(("to", "invalid value: 0")));
        assert_eq!(split_problem("invalid value: 0"), None);
        assert_eq!(split_problem("值无效：0"), None);
    }

    #[test]
    fn field_names_become_labels() {
        let label = |name: &str| ["to", "tls", "min_s"].contains(&name).then(|| "L".to_owned());
        for (message, expected) in [
            ("不能小于间隔（min_s）。", "不能小于间隔。"),
            ("需要 to 带有 transport=tls", "需要“L”带有 transport=tls"),
            (
                "expected min_s to be `to`, found \"min_s\"",
                "expected “L” to be “L”, found \"min_s\"",
            ),
        ] {
            assert_eq!(with_labels(message, message.is_ascii(), &label), expected);
        }
    }

    #[test]
    fn an_address_needs_no_scheme() {
        for (address, uri) in [
            ("198.51.100.7：5060", "sip:198.51.100.7:5060"),
            ("sip.example.com;transport=tcp", "sip:sip.example.com;transport=tcp"),
            ("2001:db8::1", "sip:[2001:db8::1]"),
            ("sips://example.com", "sips:example.com"),
            ("SIP:example.com", "SIP:example.com"),
            ("http://example.com", "http://example.com"),
        ] {
            assert_eq!(sip_uri(address), uri);
        }
    }
}
