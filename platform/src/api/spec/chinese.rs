//! The Chinese API reference: the introduction, the tags and every operation's summary.

use serde_json::Value;

use super::{operations_in, parse_json};

/// `about`, `tags` by English name, and `summaries` by operation ID.
const TEXTS: &str = include_str!("zh.json");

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
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::spec::spec;

    fn is_chinese(text: &Value) -> bool {
        text.as_str()
            .is_some_and(|text| text.chars().any(|c| ('\u{4e00}'..='\u{9fff}').contains(&c)))
    }

    #[test]
    fn every_operation_and_tag_has_a_chinese_name() {
        let mut document = spec();
        translate(&mut document);
        let (mut missing, mut count) = (Vec::new(), 0);
        for section in ["paths", "x-webhooks"] {
            for operation in operations_in(&mut document[section]) {
                count += 1;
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
        let translated_count = parse_json(TEXTS)["summaries"].as_object().map(serde_json::Map::len);
        assert_eq!(translated_count, Some(count), "zh.json has a summary of an unknown operation");
    }
}
