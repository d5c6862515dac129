//! A document to read, with the labels and words of its form.

use leptos::prelude::*;
use serde_json::Value;

use super::Sheet;
use super::control::listed;
use super::words::{self, How};
use crate::lang::t;
use crate::part::facts;
use crate::{session, time};

impl Sheet {
    /// The fields that are set, and the defaults of the common ones that are not.
    pub fn summary(self, schema: &'static str) -> AnyView {
        (move || {
            let (description, document) = (self.description.get_value(), self.document());
            let found = description.components.schemas.get(schema).unwrap_or(&Value::Null);
            let shown = words::of(schema).iter().filter(|word| !self.hides(word.field));
            let shown = shown.filter_map(|word| {
                let field = &found["properties"][word.field];
                let usual = if word.is_rare { "" } else { words::default(schema, word.field) };
                let text = Some(self.text(field, word.how, &document[word.field]))
                    .filter(|text| !text.is_empty())
                    .unwrap_or_else(|| words::value(usual).to_owned());
                (!text.is_empty()).then(|| (t(word.zh, word.en), text.into_any()))
            });
            view! { <div class="panel settings">{facts(shown.collect())}</div> }
        })
        .into_any()
    }

    /// Empty for what is unset or switched off. Rows of a list are on lines of their own.
    fn text(self, schema: &Value, how: How, value: &Value) -> String {
        let description = self.description.get_value();
        let (name, schema) = description.resolved(schema);
        match value {
            Value::Null | Value::Bool(false) => String::new(),
            Value::Bool(true) => t("是", "Yes").to_owned(),
            Value::Number(number) => number.to_string(),
            Value::String(text) => self.word(schema, how, text),
            Value::Array(items) => {
                let between =
                    if items.iter().any(Value::is_object) { "\n" } else { t("、", ", ") };
                let items = items.iter().map(|item| self.text(&schema["items"], how, item));
                items.collect::<Vec<_>>().join(between)
            }
            Value::Object(_) => {
                let parts = words::of(name).iter().filter_map(|word| {
                    let field = &schema["properties"][word.field];
                    let text = self.text(field, word.how, &value[word.field]);
                    let label = t(word.zh, word.en);
                    (!text.is_empty()).then(|| format!("{label}{}{text}", t("：", ": ")))
                });
                parts.collect::<Vec<_>>().join(" · ")
            }
        }
    }

    fn word(self, schema: &Value, how: How, text: &str) -> String {
        match how {
            How::Moment => time::full(time::ms(text)),
            How::Of(collection) if session::may("settings:read") => {
                let mut others = listed(self.others(collection).get()).into_iter();
                others.find(|(key, _)| key == text).map_or_else(|| text.to_owned(), |one| one.1)
            }
            How::Among(_) => words::among(how, text).to_owned(),
            How::Days => words::value(text).to_owned(),
            _ if schema["enum"].is_array() => words::value(text).to_owned(),
            _ => text.to_owned(),
        }
    }
}
