//! Checks that the modules of the two largest crates import each other in one direction only.

use super::sources::Source;

/// A crate's modules. Each may import only those before it. Tests may import any.
struct Layers {
    root: &'static str,
    order: &'static [&'static str],
}

#[rustfmt::skip]
const CRATES: &[Layers] = &[
    Layers {
        root: "platform/app/src/",
        order: &[
            "secrets", "config", "auth", "requests", "mail", "jobs", "accounts", "callbacks",
            "trunks", "billing", "compliance", "media", "provisioning", "recordings", "cdrs",
            "conversations", "outbound::notices", "outbound::click_to_call", "centre::agents",
            "outbound::auto_resume", "outbound::batches", "outbound::campaigns", "centre::ivr",
            "centre::voicemail", "centre::reports", "system", "testing",
        ],
    },
    Layers {
        root: "platform/src/",
        order: &[
            "http", "telemetry", "adapters", "cluster", "calls", "api", "node", "cti", "server",
            "dev", "doctor", "cli",
        ],
    },
];

pub(super) fn violations(source: &Source) -> Vec<String> {
    let Source { path, text } = source;
    let found = CRATES.iter().find_map(|layers| Some((layers, path.strip_prefix(layers.root)?)));
    let Some((Layers { order, .. }, file)) = found else { return Vec::new() };
    let module = file.trim_end_matches(".rs").trim_end_matches("/mod").replace('/', "::");
    let Some(rank) = order.iter().position(|layer| is_within(&module, layer)) else {
        // Files in the root and the parents of layers need no rank.
        if !file.contains('/') || order.iter().any(|layer| is_within(layer, &module)) {
            return Vec::new();
        }
        return vec![format!("{path}: add its folder to the order in xtask/src/deps/layers.rs")];
    };
    if file.contains("tests") {
        return Vec::new();
    }
    let lines = text.lines().take_while(|line| *line != "mod tests {");
    let code: String = lines.filter(|line| !line.trim_start().starts_with("//")).collect();
    let imported: Vec<String> = code.split("crate::").skip(1).flat_map(expand_paths).collect();
    let is_imported = |layer: &&&str| imported.iter().any(|path| is_within(path, layer));
    let upward = order[rank + 1..].iter().filter(is_imported);
    upward.map(|later| format!("{path}: `{}` may not import `{later}`", order[rank])).collect()
}

fn is_within(path: &str, module: &str) -> bool {
    path.strip_prefix(module).is_some_and(|rest| rest.is_empty() || rest.starts_with("::"))
}

/// Expands the path at the start of `code`: `a::{b, c::d};` gives `a::b` and `a::c::d`.
fn expand_paths(code: &str) -> Vec<String> {
    let (mut paths, mut path, mut prefix_lengths) = (Vec::new(), String::new(), Vec::new());
    for c in code.chars() {
        match (c, prefix_lengths.last()) {
            ('{', _) if path.is_empty() || path.ends_with(':') => prefix_lengths.push(path.len()),
            (',' | '}', Some(&length)) => {
                paths.push(path.clone());
                path.truncate(length);
                if c == '}' {
                    prefix_lengths.pop();
                }
            }
            _ if c.is_alphanumeric() || c == '_' || c == ':' => path.push(c),
            // A space inside a list can only precede `as`, which must not extend the name.
            (' ', Some(_)) if path.ends_with(char::is_alphanumeric) => path.push_str("::"),
            (_, Some(_)) => {}
            (_, None) => break,
        }
    }
    paths.push(path);
    paths
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_imports_of_later_features_are_violations() {
        for (file, text, expected) in [
            ("media/a.rs", "use crate::config::{a, campaigns};", 0),
            ("media/a.rs", "use crate::{\n App, cdrs::{a, system},\n outbound::batches};", 2),
            ("media/a.rs", "fn f() { crate::outbound::campaigns::get() }", 1),
            ("media/a.rs", "/// crate::cdrs\nmod tests {\nuse crate::cdrs;", 0),
            ("unknown/a.rs", "", 1),
            ("centre/agents/a.rs", "use crate::outbound::{notices, batches as b};", 1),
            ("centre/mod.rs", "pub mod agents;", 0),
        ] {
            let source = Source { path: format!("platform/app/src/{file}"), text: text.to_owned() };
            assert_eq!(violations(&source).len(), expected, "{text}");
        }
        let text = "use crate::node::Node;".to_owned();
        assert_eq!(violations(&Source { path: "platform/src/http/a.rs".into(), text }).len(), 1);
    }
}
