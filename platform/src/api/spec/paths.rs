//! What a path accepts, for error responses. It is derived from the OpenAPI document, which lists
//! every operation.

use std::collections::HashMap;
use std::sync::LazyLock;

use poem::http::HeaderValue;
use serde_json::Value;

use super::spec;

struct PathEntry {
    /// `None` stands for a parameter.
    segments: Vec<Option<String>>,
    allow: HeaderValue,
    /// The valid values of each parameter, in words. A name means the same in every method.
    parameters: HashMap<String, String>,
}

/// The `Allow` header of a 405 response (RFC 9110 §15.5.6), for a path that has operations.
pub(crate) fn allow_header(path: &str) -> Option<HeaderValue> {
    find(path).map(|entry| entry.allow.clone())
}

/// Describes the valid values of a parameter, such as "one of zh, en".
pub(crate) fn expected_value(path: &str, parameter: &str) -> Option<&'static str> {
    find(path)?.parameters.get(parameter).map(String::as_str)
}

fn find(path: &str) -> Option<&'static PathEntry> {
    static PATHS: LazyLock<Vec<PathEntry>> = LazyLock::new(|| parse_paths(&spec()));
    let segments: Vec<&str> = path.split('/').collect();
    // Literal segments take precedence over parameters.
    let matching_paths = PATHS.iter().filter(|entry| entry.matches(&segments));
    matching_paths.max_by_key(|entry| entry.segments.iter().flatten().count())
}

impl PathEntry {
    fn matches(&self, segments: &[&str]) -> bool {
        let segment_matches = |(literal, segment): (&Option<String>, &&str)| {
            literal.as_deref().map_or(!segment.is_empty(), |literal| literal == *segment)
        };
        self.segments.len() == segments.len()
            && self.segments.iter().zip(segments).all(segment_matches)
    }
}

fn parse_paths(spec: &Value) -> Vec<PathEntry> {
    let paths = spec["paths"].as_object().into_iter().flatten();
    paths
        .filter_map(|(path, operations)| {
            let mut methods: Vec<String> =
                operations.as_object()?.keys().map(|method| method.to_uppercase()).collect();
            if methods.iter().any(|method| method == "GET") {
                methods.push("HEAD".to_owned()); // every GET also serves HEAD
            }
            let segment = |segment: &str| (!segment.starts_with('{')).then(|| segment.to_owned());
            let parameters = operations
                .as_object()?
                .values()
                .filter_map(|operation| operation["parameters"].as_array())
                .flatten()
                .filter_map(|parameter| {
                    Some((parameter["name"].as_str()?.to_owned(), describe(spec, parameter)?))
                });
            Some(PathEntry {
                segments: path.split('/').map(segment).collect(),
                allow: HeaderValue::from_str(&methods.join(", ")).ok()?,
                parameters: parameters.collect(),
            })
        })
        .collect()
}

fn describe(spec: &Value, parameter: &Value) -> Option<String> {
    let schema = match parameter["schema"]["$ref"].as_str() {
        Some(reference) => spec.pointer(reference.strip_prefix('#')?)?,
        None => &parameter["schema"],
    };
    if let Some(values) = schema["enum"].as_array() {
        let names: Vec<&str> = values.iter().filter_map(Value::as_str).collect();
        return Some(format!("one of {}", names.join(", ")));
    }
    match (schema["type"].as_str()?, schema.get("minimum").zip(schema.get("maximum"))) {
        ("integer", Some((min, max))) => Some(format!("a whole number from {min} to {max}")),
        ("integer", None) => Some("a whole number".to_owned()),
        ("boolean", _) => Some("true or false".to_owned()),
        _ => (parameter["required"] == true).then(|| "a value".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::allow_header;

    #[test]
    fn allow_lists_the_methods_of_a_path() {
        for (path, methods) in [
            ("/api/v1/apply", Some("POST")),
            ("/api/v1/jobs/dead-letters", Some("GET, HEAD")),
            ("/api/v1/jobs/exports", None),
            ("/api/v1/do-not-call/13800100001", Some("DELETE")),
            ("/api/v1/do-not-call/upload", Some("POST")),
            ("/api/v1/do-not-call/", None),
            ("/api/v1/nothing", None),
        ] {
            let allow = allow_header(path);
            assert_eq!(
                allow.as_ref().map(|value| value.to_str().unwrap_or("?")),
                methods,
                "{path}"
            );
        }
    }
}
