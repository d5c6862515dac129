//! Reads the `contents` of a voice notification (notice): the items to play, with their templates
//! and `variables` filled in.

use serde_json::{Map, Value};
use yunling_domain::Lang;
use yunling_domain::campaign::{ContentTemplate, FillError, Variables};
use yunling_domain::contents::{Content, ContentError, MAX_CONTENTS, check_text_total};
use yunling_domain::error_code::UNSPEAKABLE;

use super::validate::parse_lang;
use crate::config::snapshot::Account;
use crate::media::review::ContentGate;
use crate::media::speech;
use crate::requests::fields::{FieldText, bad_field, optional, required};
use crate::{App, AppError};

pub(super) fn parse_contents(
    app: &App,
    account: &Account,
    gate: &ContentGate<'_>,
    value: &Value,
    variables: Option<&Value>,
    default: Lang,
) -> Result<Vec<(Content, Lang)>, AppError> {
    let expected = || {
        bad_field(
            "contents",
            format!("expected a list of 1 to {MAX_CONTENTS} objects with type and content"),
        )
    };
    let parsed;
    let items = match value {
        Value::Array(items) => items,
        Value::String(text) => {
            parsed = serde_json::from_str::<Vec<Value>>(text).map_err(|_| expected())?;
            &parsed
        }
        _ => return Err(expected()),
    };
    if items.is_empty() || items.len() > MAX_CONTENTS {
        return Err(expected());
    }
    let known = || variables.and_then(|value| parse_variables(value).ok()).unwrap_or_default();
    let contents = items.iter().enumerate().map(|(index, value)| {
        let item = parse_item(index, value, default)?;
        if item.kind == "text" {
            speech::check_notation(&item, &known(), &format!("contents[{index}].content"))?;
        }
        let item = speech::resolve(app, account, index, item)?;
        let filled = fill(index, &item, variables)?;
        if gate.is_on() {
            gate.check_source(index, &item, &known())?;
        }
        Ok(filled)
    });
    let contents = contents.collect::<Result<Vec<_>, AppError>>()?;
    check_text_total(&contents).map_err(|(index, error)| to_field_error(index, &error))?;
    Ok(contents)
}

fn parse_item(index: usize, item: &Value, default: Lang) -> Result<ContentTemplate, AppError> {
    let at = |name: &str| format!("contents[{index}].{name}");
    let Value::Object(fields) = item else {
        return Err(bad_field(
            format!("contents[{index}]"),
            "expected an object with type and content",
        ));
    };
    let field = |name: &str| FieldText::from_json(fields.get(name));
    let (kind, text, lang_name) = (field("type"), field("content"), field("lang"));
    Ok(ContentTemplate {
        kind: required(&at("type"), &kind)?.to_owned(),
        content: required(&at("content"), &text)?.to_owned(),
        lang: optional(&at("lang"), &lang_name)?
            .map_or(Ok(default), |name| parse_lang(at("lang"), name))?,
        fallback: None,
    })
}

fn fill(
    index: usize,
    item: &ContentTemplate,
    variables: Option<&Value>,
) -> Result<(Content, Lang), AppError> {
    // Without `variables`, braces are an ordinary part of a file name.
    if !item.content.contains('{') || (variables.is_none() && item.kind != "text") {
        let content = Content::parse(&item.kind, &item.content, item.lang);
        return Ok((content.map_err(|error| to_field_error(index, &error))?, item.lang));
    }
    let variables = variables.map(self::parse_variables).transpose()?.unwrap_or_default();
    item.fill(index, &variables).map_err(|error| match error {
        FillError::Content { error, .. } => to_field_error(index, &error),
        FillError::BadPlaceholder { .. } | FillError::Missing { .. } => AppError::field(
            UNSPEAKABLE,
            format!("contents[{index}].content"),
            error.into_index_and_message().1,
        ),
    })
}

/// Accepts an object, or a string that contains one, as `contents` does for its list.
fn parse_variables(value: &Value) -> Result<Variables, AppError> {
    let expected =
        || bad_field("variables", "expected an object whose values are strings or numbers");
    let fields = match value {
        Value::Object(fields) => fields.clone(),
        Value::String(text) => serde_json::from_str::<Map<_, _>>(text).map_err(|_| expected())?,
        _ => return Err(expected()),
    };
    let mut variables = Variables::new();
    for (name, value) in fields {
        match FieldText::from_json(Some(&value)) {
            FieldText::Text(text) => drop(variables.insert(name, text)),
            FieldText::Absent => {}
            FieldText::NotText => return Err(expected()),
        }
    }
    Ok(variables)
}

fn to_field_error(index: usize, error: &ContentError) -> AppError {
    let at = |name: &str| format!("contents[{index}].{name}");
    match error {
        ContentError::UnknownType(_) => bad_field(at("type"), error),
        ContentError::BadVoiceName => bad_field(at("content"), error),
        ContentError::NoWords
        | ContentError::TextTooLong { .. }
        | ContentError::MessageTooLong
        | ContentError::Unspeakable(_) => {
            AppError::field(UNSPEAKABLE, at("content"), error.to_string())
        }
    }
}
