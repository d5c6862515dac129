//! The `Allow` header of a 405 response (RFC 9110 §15.5.6), derived from the OpenAPI document,
//! which lists every operation.

use std::sync::LazyLock;

use poem::http::HeaderValue;
use serde_json::Value;

use super::spec::spec;

/// A path's segments (`None` for a parameter) and its methods.
struct PathMethods {
    segments: Vec<Option<String>>,
    allow: HeaderValue,
}

/// The value of `Allow` for a path that has operations.
pub(super) fn allow_header(path: &str) -> Option<HeaderValue> {
    static PATHS: LazyLock<Vec<PathMethods>> = LazyLock::new(|| parse_paths(&spec()));
    let segments: Vec<&str> = path.split('/').collect();
    // Literal segments take precedence over parameters.
    let matching_paths = PATHS.iter().filter(|entry| entry.matches(&segments));
    matching_paths
        .max_by_key(|entry| entry.segments.iter().flatten().count())
        .map(|entry| entry.allow.clone())
}

impl PathMethods {
    fn matches(&self, segments: &[&str]) -> bool {
        let segment_matches = |(literal, segment): (&Option<String>, &&str)| {
            literal.as_deref().map_or(!segment.is_empty(), |literal| literal == *segment)
        };
        self.segments.len() == segments.len()
            && self.segments.iter().zip(segments).all(segment_matches)
    }
}

fn parse_paths(spec: &Value) -> Vec<PathMethods> {
    let paths = spec["paths"].as_object().into_iter().flatten();
    paths
        .filter_map(|(path, operations)| {
            let mut methods: Vec<String> =
                operations.as_object()?.keys().map(|method| method.to_uppercase()).collect();
            if methods.iter().any(|method| method == "GET") {
                methods.push("HEAD".to_owned()); // every GET also serves HEAD
            }
            let segment = |segment: &str| (!segment.starts_with('{')).then(|| segment.to_owned());
            Some(PathMethods {
                segments: path.split('/').map(segment).collect(),
                allow: HeaderValue::from_str(&methods.join(", ")).ok()?,
            })
        })
        .collect()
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
