//! The API's errors in the words of the form.

use leptos::prelude::*;
use web_sys::Element;
use yunling_console_pure as pure;
use yunling_console_pure::fields::{path_parts, split_problem, with_labels};

use super::summary::Node;
use super::{SchemaForm, specs};
use crate::api::Failure;
use crate::lang::{is_english, t};

impl SchemaForm {
    /// The labels along an API field path, such as "Weekly hours 1 › To".
    pub fn path_label(self, schema: &str, path: &str) -> String {
        self.follow(schema, path).0
    }

    /// Returns a path's label and the names of the schemas on the way.
    fn follow(self, schema: &str, path: &str) -> (String, Vec<String>) {
        let description = self.description.get_value();
        let mut node = Node::root(&description, schema);
        let (mut label, mut schemas) = (String::new(), vec![schema.to_owned()]);
        for part in path_parts(&self.document(), path) {
            label = self.child_label(node, &label, part);
            node = node.child(part);
            schemas.push(node.name.to_owned());
        }
        (label, schemas)
    }

    /// Rewords a message about `field`. A line about another field starts with that field's label.
    pub fn explain(self, schema: &str, field: &str, message: &str) -> String {
        let lines = message.lines().map(|line| {
            let (path, text) = problem_of(schema, line).unwrap_or((field, line));
            let (label, schemas) = self.follow(schema, path);
            let text = with_labels(text, is_english(), &|name| {
                let spec = schemas.iter().rev().find_map(|schema| specs::find(schema, name))?;
                Some(spec.label().to_owned())
            });
            let text = self
                .with_names(text)
                .replace(t("缺少字段", "missing field"), t("请填写", "Fill in"));
            if path == field { text } else { format!("{label}{}{text}", t("：", ": ")) }
        });
        lines.collect::<Vec<_>>().join("\n")
    }

    /// Names the queues and flows that a routing loop lists by identifier. Tracked.
    fn with_names(self, text: String) -> String {
        if !text.starts_with(t("路由形成循环", "routing loop")) {
            return text;
        }
        let names = [self.options("queues"), self.options("flows"), self.steps()].concat();
        with_labels(&text, false, &|word| {
            names.iter().find(|(key, _)| key == word).map(|(_, name)| name.clone())
        })
    }

    /// The validation or API error for the field at a pointer, tracked.
    pub(super) fn field_error(self, at: &str) -> Option<String> {
        let (schema, field) = (self.schema.get_value(), pure::field_path(at));
        let live = self.problems.read().iter().find(|(at, _)| *at == field).cloned();
        let (_, message) = live.or_else(|| {
            problems(schema, &self.mutation.failure()?).into_iter().find(|(at, _)| *at == field)
        })?;
        Some(self.explain(schema, &field, &message))
    }

    /// Labels the errors that no field shows, and brings the first field with an error into view.
    pub(super) fn handle_failures(self) {
        self.mutation.explain_with(Callback::new(move |mut failure: Failure| {
            let schema = self.schema.get_value();
            let unplaced =
                problems(schema, &failure).into_iter().filter(|(at, _)| find(at).is_none());
            let lines = unplaced.map(|(at, text)| match at.as_str() {
                "" => self.explain(schema, "", &text),
                _ => self.explain(schema, "", &format!("{at}: {text}")),
            });
            let detail = lines.collect::<Vec<_>>().join("\n");
            failure.problem.detail = Some(detail.clone());
            (!detail.is_empty()).then_some(failure)
        }));
        Effect::new(move |_| {
            let field = find(&self.mutation.failure()?.problem.field?)?;
            if let Ok(Some(advanced)) = field.closest("details") {
                let _ = advanced.set_attribute("open", "");
            }
            field.scroll_into_view();
            Some(())
        });
    }
}

fn is_field(schema: &str, path: &str) -> bool {
    path.split(['.', '[']).next().and_then(|field| specs::find(schema, field)).is_some()
}

fn problem_of<'a>(schema: &str, line: &'a str) -> Option<(&'a str, &'a str)> {
    split_problem(line).filter(|(path, _)| is_field(schema, path))
}

/// A failure's fields and messages. The field is empty if the document has none of that name.
fn problems(schema: &str, failure: &Failure) -> Vec<(String, String)> {
    let field = failure.problem.field.as_deref().filter(|path| is_field(schema, path));
    let message = failure.message();
    let lines = message
        .lines()
        .map(|line| problem_of(schema, line).unwrap_or((field.unwrap_or_default(), line)));
    lines.map(|(path, text)| (path.to_owned(), text.to_owned())).collect()
}

/// The control or group that shows a field's errors.
fn find(path: &str) -> Option<Element> {
    let selector = format!(".sheet :is([name={path:?}], [data-field={path:?}])");
    document().query_selector(&selector).ok().flatten().filter(|_| !path.is_empty())
}
