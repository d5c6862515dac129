//! The graph in a flow document, and the edits that keep its links intact. Drafts may be incomplete.

use serde_json::{Value, json};

/// The step fields that name other steps, in display order.
const LINK_FIELDS: [&str; 7] = ["keys", "cases", "open", "closed", "holiday", "next", "otherwise"];

/// Separates the hops in the server's message about a loop.
pub const LOOP_ARROW: &str = " → ";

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
    let first = step.as_object().and_then(|step| step.iter().find(|(field, _)| *field != "title"));
    first.map_or(("", &Value::Null), |(kind, settings)| (kind, settings))
}

pub fn has_steps(flow: &Value) -> bool {
    flow["steps"].as_object().is_some_and(|steps| !steps.is_empty())
}

/// A step's display name, or else its identifier.
pub fn step_title<'a>(flow: &'a Value, name: &'a str) -> &'a str {
    flow["steps"][name]["title"].as_str().filter(|title| !title.trim().is_empty()).unwrap_or(name)
}

/// The step that is shown under this name.
pub fn step_titled<'a>(flow: &'a Value, title: &str) -> Option<&'a str> {
    flow["steps"]
        .as_object()?
        .keys()
        .map(String::as_str)
        .find(|name| step_title(flow, name) == title)
}

/// The value at an API field path.
pub fn value_at<'a>(flow: &'a Value, field: &str) -> &'a Value {
    crate::fields::path_parts(flow, field).into_iter().fold(flow, crate::fields::child)
}

/// Replaces the identifiers in a message about a loop with display names. A loop of steps reads
/// `a → b`, and one through other resources `flow f (step a) → queue q`.
pub fn with_titles(flow: &Value, message: &str, resource_title: &dyn Fn(&str) -> String) -> String {
    if !message.contains(LOOP_ARROW) {
        return message.to_owned();
    }
    let brackets = ['(', '（'];
    let hops = message.split(LOOP_ARROW).map(|hop| {
        let hop = hop.split(brackets).next().unwrap_or(hop).trim_end();
        let before =
            hop.trim_end_matches(|ch: char| ch.is_ascii_alphanumeric() || "._-".contains(ch));
        let name = &hop[before.len()..];
        if message.contains(brackets) {
            format!("{before}{}", resource_title(name))
        } else {
            format!("{before}{}", step_title(flow, name))
        }
    });
    hops.collect::<Vec<_>>().join(LOOP_ARROW)
}

/// Turns the Form tab's [rows](crate::rows) of steps back into a map. Rows within a step stay, since
/// they may be unfinished.
pub fn key_steps_by_name(flow: &mut Value) {
    if let Some(Value::Object(steps)) = flow.get_mut("steps") {
        let rows = std::mem::take(steps).into_iter();
        *steps = rows.map(|(key, step)| (crate::row_name(&key).to_owned(), step)).collect();
    }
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

/// Adds a step named after `label` and returns its identifier. The first step becomes the start.
pub fn add_step(flow: &mut Value, kind: &str, label: &str) -> String {
    let (mut name, mut title, mut number) = (kind.to_owned(), label.to_owned(), 1);
    while flow["steps"].get(&name).is_some() || step_titled(flow, &title).is_some() {
        number += 1;
        (name, title) = (format!("{kind}_{number}"), format!("{label} {number}"));
    }
    let settings = match kind {
        "play" | "menu" | "collect" | "voicemail" => json!({ "say": [{ "type": "voice" }] }),
        _ => json!({}),
    };
    flow["steps"][&name] = json!({ "title": title, kind: settings });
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
        assert_eq!(
            [(); 3].map(|()| add_step(&mut flow, "play", "播放")),
            ["play", "play_2", "play_3"]
        );
        assert_eq!(flow["start"], "play");
        assert_eq!(step_titled(&flow, "播放 2"), Some("play_2"));
    }

    #[test]
    fn a_title_is_not_a_kind() {
        assert_eq!(kind(&json!({ "title": "留言", "voicemail": {} })).0, "voicemail");
    }

    #[test]
    fn loops_are_described_with_display_names() {
        let flow = json!({ "steps": { "key": { "title": "菜单" }, "b": {} } });
        for (message, expected) in [
            ("presses no key: key → b → key", "presses no key: 菜单 → b → 菜单"),
            ("循环：key → key", "循环：菜单 → 菜单"),
            ("loop: flow f (step key) → queue q", "loop: flow F → queue Q"),
            ("expected one key", "expected one key"),
        ] {
            assert_eq!(with_titles(&flow, message, &str::to_uppercase), expected);
        }
    }
}
