//! Names the operation that a logged request called.

use std::sync::LazyLock;

use serde_json::Value;
use yunling_domain::Lang;

use super::{chinese, spec};

struct Operation {
    method: String,
    /// The path, with placeholders such as `{id}`.
    template: String,
    en: String,
    zh: String,
}

/// Returns the summary of the operation at `path`, which may include a query.
pub(in crate::api) fn operation_summary(
    method: &str,
    path: &str,
    lang: Lang,
) -> Option<&'static str> {
    static OPERATIONS: LazyLock<Vec<Operation>> = LazyLock::new(operations);
    let path = path.split('?').next()?;
    let operation = OPERATIONS
        .iter()
        .filter(|one| one.method.eq_ignore_ascii_case(method) && matches(&one.template, path))
        .min_by_key(|one| one.template.matches('{').count())?;
    Some(if lang == Lang::Zh { &operation.zh } else { &operation.en })
}

fn matches(template: &str, path: &str) -> bool {
    let (expected, actual) = (template.split('/'), path.split('/'));
    expected.clone().count() == actual.clone().count()
        && expected
            .zip(actual)
            .all(|(expected, actual)| expected.starts_with('{') || expected == actual)
}

fn operations() -> Vec<Operation> {
    let english = spec();
    let mut translated = english.clone();
    chinese::translate(&mut translated);
    let summary = |operation: &Value| operation["summary"].as_str().unwrap_or_default().to_owned();
    let mut operations = Vec::new();
    for (template, methods) in english["paths"].as_object().into_iter().flatten() {
        for (method, operation) in methods.as_object().into_iter().flatten() {
            operations.push(Operation {
                method: method.clone(),
                template: template.clone(),
                en: summary(operation),
                zh: summary(&translated["paths"][template][method]),
            });
        }
    }
    operations
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_operation_is_found_by_its_path() {
        for Operation { method, template, en, zh } in operations() {
            let path = format!("{}?to=a/b", template.replace(['{', '}'], "_"));
            let summary = |lang| operation_summary(&method.to_uppercase(), &path, lang);
            assert_eq!([summary(Lang::En), summary(Lang::Zh)], [Some(&*en), Some(&*zh)]);
        }
        assert_eq!(operation_summary("GET", "/api/v1/unknown", Lang::En), None);
    }
}
