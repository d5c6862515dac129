//! Checks a flow's graph for missing steps, unreachable steps and endless loops.

use std::collections::{BTreeMap, BTreeSet};

use crate::config::documents::Name;
use crate::config::yaml::{FieldPath, Parsed};

/// A transition between two steps.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Edge<'a> {
    /// Followed even if the caller does nothing.
    Automatic(&'a Parsed<Name>),
    /// Followed only after input or a wait.
    Interactive(&'a Parsed<Name>),
}

impl<'a> Edge<'a> {
    fn target(self) -> &'a str {
        match self {
            Self::Automatic(to) | Self::Interactive(to) => to.as_str(),
        }
    }
}

/// Each step's outgoing edges, with the fields that name them.
pub(crate) type Edges<'a> = BTreeMap<&'a str, Vec<(FieldPath, Edge<'a>)>>;

pub(crate) fn problems(start: &str, edges: &Edges<'_>) -> Vec<(FieldPath, String)> {
    let steps = FieldPath::root().key("steps");
    if !edges.contains_key(start) {
        let problem = format!("step {start:?} not found");
        return vec![(FieldPath::root().key("start"), problem)];
    }
    let outgoing =
        edges.iter().flat_map(|(step, outgoing)| outgoing.iter().map(move |edge| (*step, edge)));
    let dangling = outgoing.filter(|(_, (_, edge))| !edges.contains_key(edge.target()));
    let mut problems: Vec<_> = dangling
        .map(|(step, (field, edge))| {
            (steps.key(step).join(field), format!("step {:?} not found", edge.target()))
        })
        .collect();
    let reached = reachable(start, edges);
    for step in edges.keys().filter(|step| !reached.contains(*step)) {
        problems.push((steps.key(*step), "this step is unreachable".to_owned()));
    }
    if let Some(cycle) = find_cycle(edges) {
        let cycle_text = cycle.join(" → ");
        let problem = format!("endless loop if the caller presses no key: {cycle_text}");
        problems.push((steps.key(cycle[0]), problem));
    }
    problems
}

pub(crate) fn reachable<'a>(start: &'a str, edges: &Edges<'a>) -> BTreeSet<&'a str> {
    let (mut reached, mut pending) = (BTreeSet::new(), vec![start]);
    while let Some(step) = pending.pop() {
        if reached.insert(step) {
            pending.extend(edges.get(step).into_iter().flatten().map(|(_, edge)| edge.target()));
        }
    }
    reached
}

/// Finds a cycle of automatic edges. The result starts and ends with the same step.
fn find_cycle<'a>(edges: &Edges<'a>) -> Option<Vec<&'a str>> {
    let automatic_targets = |step: &str| -> Vec<&'a str> {
        let outgoing = edges.get(step).into_iter().flatten();
        outgoing
            .filter_map(|(_, edge)| match edge {
                Edge::Automatic(to) => Some(to.as_str()),
                Edge::Interactive(_) => None,
            })
            .collect()
    };
    let mut cleared = BTreeSet::new();
    for first in edges.keys() {
        // The path from `first` to the current step, each with its untried edges. Iterative,
        // because a flow may have many steps.
        let mut path = vec![(*first, automatic_targets(first))];
        while let Some((step, pending)) = path.last_mut() {
            let Some(next) = pending.pop() else {
                cleared.insert(*step);
                path.pop();
                continue;
            };
            if let Some(start) = path.iter().position(|(step, _)| *step == next) {
                let cycle = path[start..].iter().map(|(step, _)| *step);
                return Some(cycle.chain([next]).collect());
            }
            if !cleared.contains(next) {
                path.push((next, automatic_targets(next)));
            }
        }
    }
    None
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use crate::config::documents::{Document as _, FlowDoc};

    /// Returns the problems reported for a flow of these steps that starts at `a`.
    fn problems_of(steps: &str) -> String {
        let flow = format!("{{ name: f, start: a, steps: {{ {steps} }} }}");
        let flow: FlowDoc = crate::config::yaml::parse("f.yaml", &flow).unwrap().0;
        let problems = flow.problems().into_iter();
        problems.map(|(at, problem)| format!("{at}: {problem}\n")).collect()
    }

    #[test]
    fn reports_missing_steps_unreachable_steps_and_loops() {
        let menu = |keys: &str, otherwise: &str| {
            let say = "[{ type: digits, content: \"1\" }]";
            format!("menu: {{ say: {say}, keys: {{ {keys} }}, otherwise: {otherwise} }}")
        };
        let play = |next: &str| format!("play: {{ say: [], next: {next} }}");
        let cases = [
            ("one step", "a: { hang_up: {} }".to_owned(), ""),
            (
                "a menu that repeats on a key press",
                format!("a: {{ {} }}, b: {{ hang_up: {{}} }}", menu("\"1\": b, \"*\": a", "b")),
                "",
            ),
            ("no first step", "b: { hang_up: {} }".to_owned(), "start: step \"a\" not found\n"),
            (
                "a reference to a missing step",
                format!("a: {{ {} }}", play("c")),
                "steps.a.play.next: step \"c\" not found\n",
            ),
            (
                "an unreachable step",
                "a: { hang_up: {} }, b: { hang_up: {} }".to_owned(),
                "steps.b: this step is unreachable\n",
            ),
            (
                "an endless menu loop",
                format!("a: {{ {} }}, b: {{ hang_up: {{}} }}", menu("\"1\": b", "a")),
                "steps.a: endless loop if the caller presses no key: a → a\n",
            ),
            (
                "a loop of two steps",
                format!(
                    "a: {{ {} }}, b: {{ {} }}, c: {{ {} }}",
                    play("b"),
                    menu("\"1\": a", "c"),
                    play("b")
                ),
                "steps.b: endless loop if the caller presses no key: b → c → b\n",
            ),
            ("a queue holds the caller", "a: { queue: { queue: q, otherwise: a } }".to_owned(), ""),
            (
                "a step with two actions",
                "a: { hang_up: {}, queue: { queue: q } }".to_owned(),
                "steps.a: expected one of play, menu, collect, hours, choose, ask, stream, queue, transfer, voicemail, rate and hang_up\n",
            ),
        ];
        for (name, steps, expected) in cases {
            assert_eq!(problems_of(&steps), expected, "{name}");
        }
    }

    #[test]
    fn long_flows_are_checked_quickly() {
        // Each step leads to two later ones, so walking every path would take 2^500 steps.
        let steps: Vec<String> = (0..500)
            .map(|n| {
                let name = if n == 0 { "a".to_owned() } else { format!("s{n}") };
                let (open, closed) = (n + 1, (n + 2).min(500));
                format!("{name}: {{ hours: {{ schedule: s, open: s{open}, closed: s{closed} }} }}")
            })
            .collect();
        assert_eq!(problems_of(&format!("{}, s500: {{ hang_up: {{}} }}", steps.join(", "))), "");
    }
}
