//! A read-only view of a document, with the same labels as its form.

use leptos::prelude::*;
use serde_json::Value;

use super::SchemaForm;
use super::control::reference_options;
use super::specs::{self, Widget};
use crate::components::description_list;
use crate::lang::t;
use crate::{session, time};

impl SchemaForm {
    /// The fields that are set, and the defaults of the common ones that are not.
    pub fn summary(self, schema: &'static str) -> AnyView {
        (move || {
            let (description, document) = (self.description.get_value(), self.document());
            let document_schema =
                description.components.schemas.get(schema).unwrap_or(&Value::Null);
            let fields = specs::for_schema(schema).iter().filter(|spec| !self.hides(spec.field));
            let fields = fields.filter_map(|spec| {
                let field = &document_schema["properties"][spec.field];
                let default =
                    if spec.is_advanced { "" } else { specs::default(schema, spec.field) };
                let text = Some(self.format_value(field, spec.widget, &document[spec.field]))
                    .filter(|text| !text.is_empty())
                    .unwrap_or_else(|| specs::value_label(default).to_owned());
                (!text.is_empty()).then(|| (t(spec.zh, spec.en), text.into_any()))
            });
            view! { <div class="panel settings">{description_list(fields.collect())}</div> }
        })
        .into_any()
    }

    /// Empty for what is unset or switched off. Rows of a list are on lines of their own.
    fn format_value(self, schema: &Value, widget: Widget, value: &Value) -> String {
        let description = self.description.get_value();
        let (name, schema) = description.resolve(schema);
        match value {
            Value::Null | Value::Bool(false) => String::new(),
            Value::Bool(true) => t("是", "Yes").to_owned(),
            Value::Number(number) => number.to_string(),
            Value::String(text) => self.format_string(schema, widget, text),
            Value::Array(items) => {
                let separator =
                    if items.iter().any(Value::is_object) { "\n" } else { t("、", ", ") };
                let items =
                    items.iter().map(|item| self.format_value(&schema["items"], widget, item));
                items.collect::<Vec<_>>().join(separator)
            }
            Value::Object(_) => {
                let parts = specs::for_schema(name).iter().filter_map(|spec| {
                    let field = &schema["properties"][spec.field];
                    let text = self.format_value(field, spec.widget, &value[spec.field]);
                    let label = t(spec.zh, spec.en);
                    (!text.is_empty()).then(|| format!("{label}{}{text}", t("：", ": ")))
                });
                parts.collect::<Vec<_>>().join(" · ")
            }
        }
    }

    fn format_string(self, schema: &Value, widget: Widget, text: &str) -> String {
        match widget {
            Widget::DateTime => time::format_datetime(time::parse_ms(text)),
            Widget::Reference(collection) if session::has_scope("settings:read") => {
                let mut options =
                    reference_options(self.reference_list(collection).get()).into_iter();
                options
                    .find(|(key, _)| key == text)
                    .map_or_else(|| text.to_owned(), |option| option.1)
            }
            Widget::Choice(_) => specs::choice_label(widget, text).to_owned(),
            Widget::Days => specs::value_label(text).to_owned(),
            _ if schema["enum"].is_array() => specs::value_label(text).to_owned(),
            _ => text.to_owned(),
        }
    }
}
