//! JSON bodies that reject misspelt fields and warn about other unknown fields.

use poem::{Request, RequestBody, Result};
use poem_openapi::registry::{MetaRequest, MetaSchema, MetaSchemaRef, Registry};
use poem_openapi::types::ParseFromJSON;
use poem_openapi::{ApiExtractor, ApiExtractorType, ExtractParamOptions};
use serde_json::Value;
use yunling_app::AppError;
use yunling_domain::error_code::BAD_PARAMETER;

use super::body::{JsonBody, parse};
use crate::api::admin::Problem;
use crate::api::language::localized;

/// Further unknown fields are ignored without a warning.
const MAX_WARNINGS: usize = 50;
/// The number of characters of an unknown name that are compared and quoted.
const MAX_NAME_CHARS: usize = 64;

/// A body without misspelt fields.
pub(crate) struct SpellChecked<T> {
    pub(crate) value: T,
    /// One for each unknown field.
    pub(crate) warnings: Vec<String>,
}

impl<'a, T: ParseFromJSON> ApiExtractor<'a> for SpellChecked<T> {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::RequestObject];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        T::register(registry);
    }

    fn request_meta() -> Option<MetaRequest> {
        <JsonBody<T> as ApiExtractor<'a>>::request_meta()
    }

    async fn from_request(
        request: &'a Request,
        body: &mut RequestBody,
        options: ExtractParamOptions<()>,
    ) -> Result<Self> {
        let json =
            <JsonBody<Value> as ApiExtractor<'a>>::from_request(request, body, options).await?;
        check(&json.0).map_err(|error| Problem(error).into())
    }
}

fn check<T: ParseFromJSON>(json: &Value) -> Result<SpellChecked<T>, AppError> {
    let mut registry = Registry::new();
    T::register(&mut registry);
    let mut warnings = Vec::new();
    walk(&registry, &T::schema_ref(), json, "", &mut warnings)?;
    Ok(SpellChecked { value: parse(json.to_string().as_bytes())?, warnings })
}

fn walk(
    registry: &Registry,
    schema: &MetaSchemaRef,
    value: &Value,
    path: &str,
    warnings: &mut Vec<String>,
) -> Result<(), AppError> {
    let Some(schema) = resolve(registry, schema) else { return Ok(()) };
    if let (Some(items), Value::Array(values)) = (&schema.items, value) {
        for (index, value) in values.iter().enumerate() {
            walk(registry, items, value, &format!("{path}[{index}]"), warnings)?;
        }
    }
    let Some(fields) = value.as_object().filter(|_| !schema.properties.is_empty()) else {
        return Ok(());
    };
    for (name, value) in fields {
        let name: String = name.chars().take(MAX_NAME_CHARS).collect();
        let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
        if let Some((_, property)) =
            schema.properties.iter().find(|(known_name, _)| *known_name == name)
        {
            walk(registry, property, value, &path, warnings)?;
        } else if let Some(suggestion) =
            suggest(&name, schema.properties.iter().map(|(known_name, _)| *known_name))
        {
            let detail = format!("unknown field `{name}`: did you mean `{suggestion}`?");
            return Err(AppError::field(BAD_PARAMETER, path, detail));
        } else if warnings.len() < MAX_WARNINGS {
            warnings.push(localized(format!("unknown field `{path}` was ignored")));
        }
    }
    Ok(())
}

/// A property with a description wraps its reference in `allOf`.
fn resolve<'a>(registry: &'a Registry, schema: &'a MetaSchemaRef) -> Option<&'a MetaSchema> {
    let schema: &MetaSchema = match schema {
        MetaSchemaRef::Inline(schema) => schema,
        MetaSchemaRef::Reference(name) => registry.schemas.get(name)?,
    };
    schema.all_of.first().map_or(Some(schema), |part| resolve(registry, part))
}

/// The known name that differs from `name` only by case, separators, number or a typo.
fn suggest<'a>(name: &str, known: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let normalized_name = normalize(name);
    let candidates = known.filter(|known| {
        let known = normalize(known);
        is_typo(&normalized_name, &known) || is_typo(&singular(&normalized_name), &singular(&known))
    });
    candidates.min_by_key(|known| edit_distance(&normalized_name, &normalize(known)))
}

fn normalize(name: &str) -> String {
    name.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

fn singular(name: &str) -> String {
    match name.strip_suffix("ies") {
        Some(stem) => format!("{stem}y"),
        None => name.strip_suffix('s').unwrap_or(name).to_owned(),
    }
}

/// Short names allow fewer edits: `comments` is not a typo of `contents`.
fn is_typo(name: &str, known_name: &str) -> bool {
    let max_edits = match known_name.len() {
        0..4 => 0,
        4..9 => 1,
        _ => 2,
    };
    name.len().abs_diff(known_name.len()) <= max_edits
        && edit_distance(name, known_name) <= max_edits
}

/// Insertions, deletions, substitutions and swaps of neighbours (optimal string alignment).
fn edit_distance(a: &str, b: &str) -> usize {
    let (a, b) = (a.as_bytes(), b.as_bytes());
    let mut second_last_row: Vec<usize> = Vec::new();
    let mut last_row: Vec<usize> = (0..=b.len()).collect();
    for (i, x) in a.iter().enumerate() {
        let mut row = vec![i + 1];
        for (j, y) in b.iter().enumerate() {
            let mut edits =
                (last_row[j] + usize::from(x != y)).min(last_row[j + 1] + 1).min(row[j] + 1);
            if i > 0 && j > 0 && *x == b[j - 1] && *y == a[i - 1] {
                edits = edits.min(second_last_row[j - 1] + 1);
            }
            row.push(edits);
        }
        second_last_row = std::mem::replace(&mut last_row, row);
    }
    last_row[b.len()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_near_misses_are_matched() {
        let known = ["name", "contents", "startsAt", "retries", "holidays", "zone", "zones", "to"];
        let cases = [
            ("starts_at", Some("startsAt")),
            ("startAt", Some("startsAt")),
            ("Zones", Some("zones")),
            ("retry", Some("retries")),
            ("retires", Some("retries")),
            ("holyday", Some("holidays")),
            ("comments", None),
            ("workdays", None),
            ("note", None),
            ("no", None),
            ("备注", None),
            ("", None),
        ];
        for (name, suggestion) in cases {
            assert_eq!(suggest(name, known.into_iter()), suggestion, "{name}");
        }
    }
}
