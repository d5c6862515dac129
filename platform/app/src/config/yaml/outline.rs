//! One pass over YAML text that enforces the limits and records where each field is.
//!
//! serde_yaml has no usable limits: it scans the whole text first, at a cost quadratic in the depth,
//! and copies a value for every alias.

use std::collections::HashMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

use libyaml_safer::{EventData, Mark, Parser};

use super::{FieldPath, FileError, Step};

/// Maximum nesting of lists and maps.
const MAX_DEPTH: usize = 64;
/// Aliases may add this many bytes, or [`EXPANSION_FACTOR`] times the text if that is more.
const EXPANSION_BYTES: usize = 4 << 20;
const EXPANSION_FACTOR: usize = 16;
/// The overhead counted for each value, in addition to its text.
const NODE_BYTES: usize = 64;

/// The positions of a document's fields.
#[derive(Debug)]
pub struct SourceMap {
    file: String,
    /// The root first.
    nodes: Vec<Node>,
    children: HashMap<(usize, Step), usize>,
}

#[derive(Debug)]
struct Node {
    at: Mark,
    /// Empty unless it is a scalar.
    text: String,
    /// Size and nesting with aliases expanded.
    bytes: usize,
    depth: usize,
}

/// A list or map whose end has not been read yet.
struct OpenCollection {
    node: usize,
    is_map: bool,
    items: usize,
    key: Option<usize>,
}

impl SourceMap {
    /// Scans `text`, and stops at the first syntax error or exceeded limit.
    pub(super) fn scan(file: &str, text: &str) -> Result<Self, FileError> {
        let outline = Self { file: file.to_owned(), nodes: Vec::new(), children: HashMap::new() };
        let mut scan = Scan {
            outline,
            open: Vec::new(),
            anchors: HashMap::new(),
            last_anchored: 0,
            reused_name: None,
            expanded: 0,
            limit: EXPANSION_BYTES.max(text.len().saturating_mul(EXPANSION_FACTOR)),
        };
        // The parser panics on a block scalar that ends without a line break.
        let text = if text.ends_with('\n') { text.to_owned() } else { format!("{text}\n") };
        let mut parser = Parser::new();
        parser.set_input(text.as_bytes());
        loop {
            // It also panics on a tag directly before a comma, as in `[!a, b]`.
            let event = catch_unwind(AssertUnwindSafe(|| parser.parse())).map_err(|_| {
                let at = scan.outline.nodes.last().map(|node| node.at);
                error_at_mark(
                    file,
                    at,
                    "invalid tag: put text that starts with ! in quotes".to_owned(),
                )
            })?;
            let event = event.map_err(|error| {
                let describe_mark = |at: Option<Mark>| {
                    at.map(|at| format!(" at line {} column {}", at.line + 1, at.column + 1))
                };
                let at = describe_mark(error.problem_mark()).unwrap_or_default();
                let start = describe_mark(error.context_mark())
                    .filter(|start| *start != at)
                    .unwrap_or_default();
                let context = error.context().map(|context| format!(", {context}{start}"));
                let problem = format!("{}{at}{}", error.problem(), context.unwrap_or_default());
                error_at_mark(file, error.problem_mark(), problem)
            })?;
            if event.data == EventData::StreamEnd {
                return Ok(scan.outline);
            }
            let at = event.start_mark;
            scan.handle_event(event.data, at)
                .map_err(|problem| error_at_mark(file, Some(at), problem))?;
        }
    }

    /// An error at a field, or at its nearest parent if the field is absent.
    pub fn error_at(&self, path: &FieldPath, problem: impl Into<String>) -> FileError {
        let mut node = 0;
        for step in path.steps() {
            let Some(child) = self.children.get(&(node, step.clone())) else { break };
            node = *child;
        }
        let at = self.nodes.get(node).map(|node| node.at);
        FileError { path: path.to_string(), ..error_at_mark(&self.file, at, problem.into()) }
    }
}

fn error_at_mark(file: &str, at: Option<Mark>, problem: String) -> FileError {
    FileError {
        line: at.map(|at| at.line as usize + 1),
        column: at.map(|at| at.column as usize + 1),
        ..FileError::for_file(file, problem)
    }
}

struct Scan {
    outline: SourceMap,
    open: Vec<OpenCollection>,
    /// By name: the node, and whether the name was defined before.
    anchors: HashMap<String, (usize, bool)>,
    last_anchored: usize,
    /// The name and node of a redefined anchor that an alias refers to.
    reused_name: Option<(String, usize)>,
    expanded: usize,
    limit: usize,
}

impl Scan {
    fn handle_event(&mut self, event: EventData, at: Mark) -> Result<(), String> {
        let is_map = matches!(event, EventData::MappingStart { .. });
        match event {
            EventData::Scalar { anchor, tag, value, .. } => {
                let node = self.add(at, anchor, tag, value);
                self.attach(node)?;
            }
            EventData::SequenceStart { anchor, tag, .. }
            | EventData::MappingStart { anchor, tag, .. } => {
                self.check_depth(1)?;
                let node = self.add(at, anchor, tag, String::new());
                self.open.push(OpenCollection { node, is_map, items: 0, key: None });
            }
            EventData::SequenceEnd | EventData::MappingEnd => {
                if let Some(OpenCollection { node, .. }) = self.open.pop() {
                    self.outline.nodes[node].depth += 1;
                    self.attach(node)?;
                }
            }
            EventData::Alias { anchor } => self.alias(anchor)?,
            _ => {}
        }
        // serde_yaml resolves a redefined name to the next anchor, of any name and size.
        if let Some((name, node)) = &self.reused_name
            && *node != self.last_anchored
        {
            return Err(format!("anchor &{name} is defined twice: give each anchor its own name"));
        }
        if self.expanded > self.limit {
            return Err(format!("aliases expand to more than {} MiB", self.limit >> 20));
        }
        Ok(())
    }

    fn add(
        &mut self,
        at: Mark,
        anchor: Option<String>,
        tag: Option<String>,
        text: String,
    ) -> usize {
        // A %TAG directive expands like an alias.
        let tag_bytes = tag.map_or(0, |tag| tag.len());
        self.expanded += tag_bytes;
        let node = self.outline.nodes.len();
        let bytes = NODE_BYTES + tag_bytes + text.len();
        self.outline.nodes.push(Node { at, text, bytes, depth: 0 });
        if let Some(name) = anchor {
            let is_redefined = self.anchors.contains_key(&name);
            self.anchors.insert(name, (node, is_redefined));
            self.last_anchored = node;
        }
        node
    }

    fn alias(&mut self, name: String) -> Result<(), String> {
        let Some(&(node, is_redefined)) = self.anchors.get(&name) else {
            return Err(format!("unknown anchor &{name}"));
        };
        if self.open.iter().any(|open| open.node == node) {
            return Err(format!("alias *{name} is inside its own anchor"));
        }
        if is_redefined {
            self.reused_name = Some((name, node));
        }
        self.check_depth(self.outline.nodes[node].depth)?;
        self.expanded += self.outline.nodes[node].bytes;
        self.attach(node)
    }

    fn check_depth(&self, extra_depth: usize) -> Result<(), String> {
        if self.open.len() + extra_depth > MAX_DEPTH {
            return Err(format!("lists and maps are nested more than {MAX_DEPTH} levels deep"));
        }
        Ok(())
    }

    /// Makes a complete node the next key, value or item of its parent.
    fn attach(&mut self, node: usize) -> Result<(), String> {
        let Some(parent) = self.open.last_mut() else { return Ok(()) };
        let nodes = &mut self.outline.nodes;
        nodes[parent.node].bytes += nodes[node].bytes;
        nodes[parent.node].depth = nodes[parent.node].depth.max(nodes[node].depth);
        let step = match parent.key.take() {
            Some(key) => Step::Key(nodes[key].text.clone()),
            None if parent.is_map => {
                // serde_yaml would silently use the last value of a duplicate key.
                let key = &nodes[node].text;
                let first = self.outline.children.get(&(parent.node, Step::Key(key.clone())));
                if first.is_some() && nodes[node].depth == 0 {
                    let key: String = key.chars().take(64).collect();
                    return Err(format!("duplicate key {key:?}: keys in a map must be unique"));
                }
                parent.key = Some(node);
                return Ok(());
            }
            None => Step::Index(parent.items),
        };
        parent.items += 1;
        self.outline.children.entry((parent.node, step)).or_insert(node);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use serde_json::{Value, json};

    use crate::config::yaml::parse;

    fn nested(depth: usize, inside: &str) -> String {
        format!("{}{inside}{}", "[".repeat(depth), "]".repeat(depth))
    }

    #[test]
    fn a_document_over_a_limit_is_refused_with_the_cause() {
        let (long, aliases) = ("x".repeat(60_000), "*a,".repeat(100));
        let cases = [
            ("[".repeat(60_000), "nested more than 64"),
            ("{a: ".repeat(15_000), "nested more than 64"),
            ("- ".repeat(30_000), "nested more than 64"),
            (format!("- &a {}\n- {}", nested(40, ""), nested(40, "*a")), "nested more than 64"),
            (format!("- &a {long}\n- [{aliases}]"), "more than 4 MiB"),
            (format!("- &a [{}]\n- [{aliases}]", "[],".repeat(1_000)), "more than 4 MiB"),
            (format!("%TAG !t! {long}\n--- [{}]", "!t!a 1,".repeat(100)), "more than 4 MiB"),
            ("a: [!a, b]".to_owned(), "invalid tag"),
            ("{1: a, \"1\": b}".to_owned(), "duplicate key"),
            ("&a [*a]".to_owned(), "inside its own anchor"),
            (format!("- &a x\n- &a y\n- [{aliases}]\n- &b {long}"), "defined twice"),
        ];
        for (text, cause) in cases {
            let error = parse::<Value>("t.yaml", &text).unwrap_err();
            assert!(error.problem.contains(cause) && error.line.is_some(), "{cause}: {error}");
        }
    }

    #[test]
    fn ordinary_documents_are_read() {
        let cases = [
            ("a: &x [1]\nb: *x", json!({ "a": [1], "b": [1] })),
            ("[&x 1, *x, &x 2, *x]", json!([1, 1, 2, 2])),
            ("\u{feff}a: 1\r\nb: [\r\n2\r\n]", json!({ "a": 1, "b": [2] })),
            ("a: |\n  [[[ *x", json!({ "a": "[[[ *x" })),
            (&nested(64, ""), serde_json::from_str(&nested(64, "")).unwrap()),
        ];
        for (text, expected) in cases {
            assert_eq!(parse::<Value>("t.yaml", text).unwrap().0, expected, "{text}");
        }
    }
}
