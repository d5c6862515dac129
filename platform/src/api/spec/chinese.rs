//! The Chinese API reference.

use serde_json::Value;

use super::{operations_in, parse_json};

/// `about`, `tags` by English name, and `summaries` by operation ID.
const TEXTS: &str = include_str!("zh.json");
/// All other texts, by their English on one line. Changing the English makes its translation stale.
const DESCRIPTIONS: &str = include_str!("zh-descriptions.json");

/// Replaces the texts that have a translation. Tags keep their names, so links work in both languages.
pub(super) fn translate(document: &mut Value) {
    let texts = parse_json(TEXTS);
    let about = texts["about"].as_array().into_iter().flatten().filter_map(Value::as_str);
    document["info"]["title"] = "云铃 Yunling".into();
    document["info"]["description"] = about.collect::<Vec<_>>().join("\n\n").into();
    for tag in document["tags"].as_array_mut().into_iter().flatten() {
        if let Some(chinese) = tag["name"].as_str().and_then(|name| texts["tags"].get(name)) {
            tag["x-displayName"] = chinese["name"].clone();
            tag["description"] = chinese["description"].clone();
        }
    }
    for section in ["paths", "x-webhooks"] {
        for operation in operations_in(&mut document[section]) {
            let id = operation["operationId"].as_str().unwrap_or_default();
            if let Some(summary) = texts["summaries"].get(id) {
                operation["summary"] = summary.clone();
            }
        }
    }
    let descriptions = parse_json(DESCRIPTIONS);
    for text in descriptions_mut(document) {
        if let Some(chinese) = descriptions.get(on_one_line(text)) {
            text.clone_from(chinese);
        }
    }
}

/// Returns the descriptions and example titles, apart from the introduction and the tags.
fn descriptions_mut(document: &mut Value) -> Vec<&mut Value> {
    let mut found = Vec::new();
    for (name, section) in document.as_object_mut().into_iter().flatten() {
        if !matches!(name.as_str(), "info" | "tags") {
            collect_descriptions(section, &mut found);
        }
    }
    found.retain(|text| **text != "");
    found
}

fn collect_descriptions<'a>(value: &'a mut Value, found: &mut Vec<&'a mut Value>) {
    match value {
        Value::Object(object) => {
            for (key, value) in object {
                match (key.as_str(), value) {
                    ("description", text @ Value::String(_)) => found.push(text),
                    // An example's value is data.
                    ("examples", Value::Object(examples)) => {
                        found
                            .extend(examples.values_mut().filter_map(|one| one.get_mut("summary")));
                    }
                    (_, value) => collect_descriptions(value, found),
                }
            }
        }
        Value::Array(values) => {
            for value in values {
                collect_descriptions(value, found);
            }
        }
        _ => {}
    }
}

fn on_one_line(text: &Value) -> String {
    text.as_str().unwrap_or_default().split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::api::spec::spec;

    fn is_chinese(text: &Value) -> bool {
        text.as_str()
            .is_some_and(|text| text.chars().any(|c| ('\u{4e00}'..='\u{9fff}').contains(&c)))
    }

    fn keys(object: &Value) -> BTreeSet<String> {
        object.as_object().into_iter().flatten().map(|(key, _)| key.clone()).collect()
    }

    #[test]
    fn every_description_has_a_current_translation() {
        let english: BTreeSet<String> =
            descriptions_mut(&mut spec()).into_iter().map(|text| on_one_line(text)).collect();
        let translated = keys(&parse_json(DESCRIPTIONS));
        let (missing, stale) = (&english - &translated, &translated - &english);
        assert!(
            missing.is_empty() && stale.is_empty(),
            "update api/spec/zh-descriptions.json\nmissing: {missing:#?}\nstale: {stale:#?}"
        );
    }

    #[test]
    fn descriptions_are_chinese_and_quote_the_same_code() {
        let code = |text: &Value| -> BTreeSet<String> {
            on_one_line(text).split('`').skip(1).step_by(2).map(str::to_owned).collect()
        };
        let (mut english, mut chinese) = (spec(), spec());
        translate(&mut chinese);
        for (en, zh) in
            descriptions_mut(&mut english).into_iter().zip(descriptions_mut(&mut chinese))
        {
            assert!(is_chinese(zh), "{zh}");
            assert_eq!(code(zh), code(en), "{zh}");
        }
    }

    #[test]
    fn every_operation_and_tag_has_a_chinese_name() {
        let mut document = spec();
        translate(&mut document);
        let (mut missing, mut stale) = (Vec::new(), keys(&parse_json(TEXTS)["summaries"]));
        for section in ["paths", "x-webhooks"] {
            for operation in operations_in(&mut document[section]) {
                stale.remove(operation["operationId"].as_str().unwrap_or_default());
                if !is_chinese(&operation["summary"]) {
                    missing.push(operation["operationId"].to_string());
                }
            }
        }
        for tag in document["tags"].as_array().into_iter().flatten() {
            if !is_chinese(&tag["x-displayName"]) || !is_chinese(&tag["description"]) {
                missing.push(tag["name"].to_string());
            }
        }
        assert!(missing.is_empty(), "add to api/spec/zh.json: {}", missing.join(", "));
        assert!(stale.is_empty(), "remove from api/spec/zh.json: {stale:?}");
    }
}
