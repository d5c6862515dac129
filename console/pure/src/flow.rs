//! The graph in a flow document, and the edits that keep its links intact. Drafts may be incomplete.

use serde_json::{Value, json};

/// The step fields that name other steps, in display order.
const LINK_FIELDS: [&str; 7] = ["keys", "cases", "open", "closed", "holiday", "next", "otherwise"];

/// One exit of a step.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Link<'a> {
    pub field: &'static str,
    /// The menu key or case value, if the field is a map.
    pub key: Option<&'a str>,
    pub to: &'a str,
}

/// A step's kind and its settings.
pub fn kind(step: &Value) -> (&str, &Value) {
    let first = step.as_object().and_then(|step| step.iter().next());
    first.map_or(("", &Value::Null), |(kind, settings)| (kind, settings))
}

/// A step's exits.
pub fn links(step: &Value) -> Vec<Link<'_>> {
    let of_field = |field: &'static str| {
        let targets: Vec<(Option<&str>, &Value)> = match &kind(step).1[field] {
            Value::Object(map) => map.iter().map(|(key, to)| (Some(key.as_str()), to)).collect(),
            Value::Array(list) => list.iter().map(|to| (None, to)).collect(),
            to => vec![(None, to)],
        };
        targets.into_iter().filter_map(move |(key, to)| Some(Link { field, key, to: to.as_str()? }))
    };
    LINK_FIELDS.into_iter().flat_map(of_field).collect()
}

/// Adds a step and returns its name. The first step becomes the start.
pub fn add_step(flow: &mut Value, kind: &str) -> String {
    let (mut name, mut number) = (kind.to_owned(), 1);
    while flow["steps"].get(&name).is_some() {
        number += 1;
        name = format!("{kind}_{number}");
    }
    let settings = match kind {
        "play" | "menu" | "collect" | "voicemail" => json!({ "say": [{ "type": "voice" }] }),
        _ => json!({}),
    };
    flow["steps"][&name] = json!({ kind: settings });
    if flow["start"].is_null() {
        flow["start"] = json!(name);
    }
    name
}

/// Renames a step and the links to it. Does nothing if the name is taken.
pub fn rename_step(flow: &mut Value, from: &str, to: &str) {
    if flow["steps"].get(to).is_none() {
        crate::rename(flow, "/steps", from, to);
        relink(flow, from, Some(to));
    }
}

/// Deletes a step and the links to it.
pub fn delete_step(flow: &mut Value, name: &str) {
    if let Some(Value::Object(steps)) = flow.get_mut("steps") {
        steps.remove(name);
    }
    relink(flow, name, None);
}

fn relink(flow: &mut Value, from: &str, to: Option<&str>) {
    let Value::Object(flow) = flow else { return };
    flow.retain(|field, value| field != "start" || retarget(value, from, to));
    let Some(Value::Object(steps)) = flow.get_mut("steps") else { return };
    let kinds = steps.values_mut().filter_map(Value::as_object_mut);
    for settings in kinds.flat_map(|step| step.values_mut()).filter_map(Value::as_object_mut) {
        settings.retain(|field, value| {
            !LINK_FIELDS.contains(&field.as_str()) || retarget(value, from, to)
        });
    }
}

/// Returns whether to keep the value.
fn retarget(value: &mut Value, from: &str, to: Option<&str>) -> bool {
    match (value, to) {
        (Value::Object(map), _) => map.retain(|_, value| retarget(value, from, to)),
        (Value::Array(list), _) => list.retain_mut(|value| retarget(value, from, to)),
        (Value::String(name), Some(to)) if name == from => to.clone_into(name),
        (value, _) => return value != from,
    }
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample(step: &str) -> Value {
        json!({ "start": step, "steps": {
            step: { "queue": { "queue": "sales", "otherwise": "menu" } },
            "menu": { "menu": { "keys": { "1": step, "2": "ask" }, "otherwise": step } },
            "ask": { "ask": { "next": [step, "menu"] } },
        }})
    }

    #[test]
    fn renaming_updates_links_but_not_a_queue_of_the_same_name() {
        let mut flow = sample("sales");
        rename_step(&mut flow, "sales", "menu");
        assert_eq!(flow, sample("sales"));
        rename_step(&mut flow, "sales", "orders");
        assert_eq!(flow, sample("orders"));
    }

    #[test]
    fn deleting_removes_links() {
        let mut flow = sample("sales");
        delete_step(&mut flow, "sales");
        assert_eq!(flow.get("start"), None);
        let links_of = |step| links(&flow["steps"][step]);
        assert_eq!(links_of("menu"), [Link { field: "keys", key: Some("2"), to: "ask" }]);
        assert_eq!(links_of("ask"), [Link { field: "next", key: None, to: "menu" }]);
    }

    #[test]
    fn added_steps_get_free_names() {
        let mut flow = json!({});
        assert_eq!([(); 3].map(|()| add_step(&mut flow, "play")), ["play", "play_2", "play_3"]);
        assert_eq!(flow["start"], "play");
    }
}
