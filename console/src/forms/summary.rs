//! Read-only views of documents and their changes, with the same labels as their forms.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::Value;

use super::specs::{self, Widget};
use super::{ApiDescription, SchemaForm, with_description};
use crate::components::{Mutation, column, description_list, table};
use crate::lang::t;
use crate::time;

/// Separates the labels of nested fields.
const PATH_SEPARATOR: &str = " › ";

/// The type and presentation of a value in a document.
#[derive(Clone, Copy)]
pub(super) struct Node<'a> {
    description: &'a ApiDescription,
    pub(super) name: &'a str,
    schema: &'a Value,
    widget: Widget,
    default: &'static str,
}

impl<'a> Node<'a> {
    pub(super) fn root(description: &'a ApiDescription, name: &'a str) -> Self {
        let schema = description.components.schemas.get(name).unwrap_or(&Value::Null);
        Self { description, name, schema, widget: Widget::Auto, default: "" }
    }

    /// A field, a list's item or a map's value.
    pub(super) fn child(self, key: &str) -> Self {
        let (schema, widget) = if self.is_list() {
            (&self.schema["items"], self.widget)
        } else if self.is_map() {
            (&self.schema["additionalProperties"], specs::map_columns(self.widget)[1].widget)
        } else {
            let widget = specs::find(self.name, key).map_or(Widget::Auto, |spec| spec.widget);
            (&self.schema["properties"][key], widget)
        };
        let (name, schema) = self.description.resolve(schema);
        let (name, schema) = self.description.custom_variant(schema).unwrap_or((name, schema));
        Self { name, schema, widget, default: specs::default(self.name, key), ..self }
    }

    fn is_list(self) -> bool {
        self.schema["type"] == "array"
    }

    fn is_map(self) -> bool {
        self.schema["additionalProperties"].is_object()
    }

    /// The keys of the objects, in the form's order.
    fn keys<'v>(self, objects: &[&'v Value]) -> Vec<&'v str> {
        let in_form = specs::for_schema(self.name).iter().map(|spec| spec.field);
        let stored = objects.iter().filter_map(|object| object.as_object()).flatten();
        let mut keys = Vec::new();
        for key in in_form.chain(stored.map(|(key, _)| key.as_str())) {
            if !keys.contains(&key) && objects.iter().any(|object| !object[key].is_null()) {
                keys.push(key);
            }
        }
        keys
    }
}

impl SchemaForm {
    /// A form that only describes a document.
    pub fn read_only(description: Arc<ApiDescription>, document: Value) -> Self {
        Self::new(Mutation::new(), description, document, "", false)
    }

    /// The fields that are set, and the defaults of the common ones that are not.
    pub fn summary(self, schema: &'static str) -> AnyView {
        (move || {
            let document = self.document();
            let fields = specs::for_schema(schema).iter().filter(|spec| !self.hides(spec.field));
            let fields = fields.filter_map(|spec| {
                let value = &document[spec.field];
                let is_omitted = *value == false || (value.is_null() && spec.is_advanced);
                let text = self.field_text(schema, spec.field, value);
                (!is_omitted && !text.is_empty()).then(|| (spec.label(), text.into_any()))
            });
            view! { <div class="panel settings">{description_list(fields.collect())}</div> }
        })
        .into_any()
    }

    /// A field's value in words, or else its default. Tracked, because names load later.
    pub fn field_text(self, schema: &str, field: &str, value: &Value) -> String {
        self.text_or_default(Node::root(&self.description.get_value(), schema).child(field), value)
    }

    fn text_or_default(self, node: Node, value: &Value) -> String {
        let text = self.text(node, value);
        if text.is_empty() { specs::value_label(node.default).to_owned() } else { text }
    }

    /// Empty for what is unset. Rows of a list are on lines of their own.
    fn text(self, node: Node, value: &Value) -> String {
        match value {
            Value::Null => String::new(),
            Value::Bool(true) => t("开启", "On").to_owned(),
            Value::Bool(false) => t("关闭", "Off").to_owned(),
            Value::Number(number) => number.to_string(),
            // A text in place of an object is a preset.
            Value::String(text)
                if node.schema["enum"].is_array() || node.schema["type"] == "object" =>
            {
                specs::value_label(specs::choice_label(node.widget, text)).to_owned()
            }
            Value::String(text) => self.name_of(node.widget, text),
            Value::Array(items) => {
                let separator =
                    if items.iter().any(Value::is_object) { "\n" } else { t("、", ", ") };
                let items = items.iter().map(|item| self.text(node.child("0"), item));
                items.collect::<Vec<_>>().join(separator)
            }
            Value::Object(_) if is_secret(value) => t("已设置", "Set").to_owned(),
            Value::Object(_) => self.object_text(node, value),
        }
    }

    fn object_text(self, node: Node, value: &Value) -> String {
        let (part, colon) = (|key| self.text(node.child(key), &value[key]), t("：", ": "));
        let range = |dash| [part("from"), part("to")].join(dash).trim_end_matches(dash).to_owned();
        let text = match node.name {
            "HoursDocument" | "OpenHoursDocument" | "CallingWindow" => {
                format!(
                    "{} {}",
                    self.text_or_default(node.child("days"), &value["days"]),
                    range("–")
                )
            }
            "SpecialDaysDocument" => {
                let hours = part("hours").replace('\n', t("、", ", "));
                let hours = if hours.is_empty() { t("全天休息", "closed") } else { &hours };
                format!("{} {}{colon}{hours}", part("title"), range(t(" 至 ", " to ")))
            }
            _ => {
                let keys = node.keys(&[value]).into_iter().filter(|key| value[*key] != false);
                let parts = keys.filter_map(|key| {
                    let (label, text) =
                        (self.child_label(node, "", key), self.text(node.child(key), &value[key]));
                    match key {
                        "type" if value["content"].is_string() => None,
                        "content" if value["type"].is_string() => {
                            Some(format!("{}{colon}{text}", part("type")))
                        }
                        _ if text.is_empty() => specs::is_one_of(node.name).then_some(label),
                        _ if node.is_map() && value[key].is_number() => {
                            let unit = specs::map_columns(node.widget)[1].label();
                            Some(format!("{label}{colon}{unit} {text}"))
                        }
                        _ => Some(format!("{label}{colon}{text}")),
                    }
                });
                parts.collect::<Vec<_>>().join(if node.is_map() { "\n" } else { " · " })
            }
        };
        text.trim().to_owned()
    }

    fn name_of(self, widget: Widget, text: &str) -> String {
        match widget {
            Widget::DateTime => time::format_datetime(time::parse_ms(text)),
            Widget::Reference(collection) => self.reference_label(collection, text),
            Widget::Skill => self.reference_label("skills", text),
            Widget::StepName => {
                let step = self.steps().into_iter().find(|(name, _)| name == text);
                step.map_or_else(|| text.to_owned(), |(_, title)| title)
            }
            Widget::Audio => specs::phrase_label(text).to_owned(),
            Widget::Days => specs::value_label(text).to_owned(),
            _ => specs::choice_label(widget, text).to_owned(),
        }
    }

    /// Extends the label of `node` to that of one of its children.
    pub(super) fn child_label(self, node: Node, parent: &str, key: &str) -> String {
        let label = match key.parse::<usize>() {
            Ok(index) if node.is_list() => return format!("{parent} {}", index + 1),
            _ if node.child(key).name == "StepDocument" => {
                return self.name_of(Widget::StepName, key);
            }
            _ if node.is_map() => self.name_of(specs::map_columns(node.widget)[0].widget, key),
            _ => specs::field_label(node.name, key).to_owned(),
        };
        if parent.is_empty() { label } else { format!("{parent}{PATH_SEPARATOR}{label}") }
    }

    /// Adds the label, old value and new value of each difference.
    fn compare(self, node: Node, label: String, sides: [&Value; 2], rows: &mut Vec<[String; 3]>) {
        let [before, after] = sides;
        if before == after {
            return;
        }
        let is_whole = node.name == "DestinationDocument" || is_secret(before);
        if label.is_empty() || (before.is_object() && after.is_object() && !is_whole) {
            for key in node.keys(&sides) {
                let label = match node.child(key).name {
                    "RateDocument" => format!("{label} {}", specs::rate_label(key)),
                    _ => self.child_label(node, &label, key),
                };
                self.compare(node.child(key), label, sides.map(|side| &side[key]), rows);
            }
            return;
        }
        let [old, new] = sides.map(|side| match self.text_or_default(node, side) {
            text if !text.is_empty() => text,
            _ if node.schema["type"] == "boolean" => t("关闭", "Off").to_owned(),
            _ if side.is_object() && !node.is_map() => t("已设置", "Set").to_owned(),
            _ => "—".to_owned(),
        });
        let is_replaced = is_secret(before) && is_secret(after);
        rows.push([label, old, if is_replaced { t("已更换", "Replaced").to_owned() } else { new }]);
    }
}

/// The API shows a secret as `{set: true}`.
fn is_secret(value: &Value) -> bool {
    value["set"] == true
}

/// The differences between two versions of a document.
#[component]
pub fn ChangeTable(schema: &'static str, before: Value, after: Value) -> impl IntoView {
    // A removed step is still called by its name.
    let mut names = after.clone();
    if let (Some(Value::Object(steps)), Some(old)) =
        (names.get_mut("steps"), before["steps"].as_object())
    {
        for (name, step) in old {
            steps.entry(name).or_insert_with(|| step.clone());
        }
    }
    with_description(move |description| {
        let form = SchemaForm::read_only(description.clone(), names.clone());
        let (before, after) = (before.clone(), after.clone());
        (move || {
            let mut rows = Vec::new();
            form.compare(
                Node::root(&description, schema),
                String::new(),
                [&before, &after],
                &mut rows,
            );
            let columns = [
                column(t("设置项", "Setting"), "brief", |row: &[String; 3]| {
                    row[0].clone().into_any()
                }),
                column(t("原值", "Old value"), "brief", |row| row[1].clone().into_any()),
                column(t("新值", "New value"), "brief", |row| row[2].clone().into_any()),
            ];
            table(&rows, &columns, None)
        })
        .into_any()
    })
}
