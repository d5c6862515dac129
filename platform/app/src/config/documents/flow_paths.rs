//! Where the steps of a flow lead: to steps that are there, to every step, and to an end.

use super::Name;
use crate::config::yaml::{FieldPath, Parsed};
use std::collections::{BTreeMap, BTreeSet};

/// A way from a step to another.
#[derive(Debug, Clone, Copy)]
pub(super) enum Edge<'a> {
    /// It is gone although the caller does nothing.
    ByItself(&'a Parsed<Name>),
    /// Somebody has to do something, or was waited for.
    BySomebody(&'a Parsed<Name>),
}

impl<'a> Edge<'a> {
    fn to(self) -> &'a str {
        match self {
            Self::ByItself(to) | Self::BySomebody(to) => to.as_str(),
        }
    }
}

/// The ways from each step, with the fields that name them.
pub(super) type Edges<'a> = BTreeMap<&'a str, Vec<(FieldPath, Edge<'a>)>>;

/// What is wrong with the ways of a flow.
pub(super) fn problems(start: &str, edges: &Edges<'_>) -> Vec<(FieldPath, String)> {
    let steps = FieldPath::root().key("steps");
    if !edges.contains_key(start) {
        let problem = format!("step {start:?} not found");
        return vec![(FieldPath::root().key("start"), problem)];
    }
    let ways = edges.iter().flat_map(|(step, ways)| ways.iter().map(move |way| (*step, way)));
    let nowhere = ways.filter(|(_, (_, edge))| !edges.contains_key(edge.to()));
    let mut problems: Vec<_> = nowhere
        .map(|(step, (field, edge))| {
            (steps.key(step).under(field), format!("step {:?} not found", edge.to()))
        })
        .collect();
    let reached = reached(start, edges);
    for step in edges.keys().filter(|step| !reached.contains(*step)) {
        problems.push((steps.key(*step), "this step is unreachable".to_owned()));
    }
    if let Some(circle) = circle(edges) {
        let shown = circle.join(" → ");
        let problem = format!("endless loop if the caller presses no key: {shown}");
        problems.push((steps.key(circle[0]), problem));
    }
    problems
}

pub(super) fn reached<'a>(start: &'a str, edges: &Edges<'a>) -> BTreeSet<&'a str> {
    let (mut reached, mut left) = (BTreeSet::new(), vec![start]);
    while let Some(step) = left.pop() {
        if reached.insert(step) {
            left.extend(edges.get(step).into_iter().flatten().map(|(_, edge)| edge.to()));
        }
    }
    reached
}

/// Steps that lead to one another without anybody doing anything, the first one at both ends.
fn circle<'a>(edges: &Edges<'a>) -> Option<Vec<&'a str>> {
    let by_itself = |step: &str| -> Vec<&'a str> {
        let ways = edges.get(step).into_iter().flatten();
        ways.filter_map(|(_, edge)| match edge {
            Edge::ByItself(to) => Some(to.as_str()),
            Edge::BySomebody(_) => None,
        })
        .collect()
    };
    let mut cleared = BTreeSet::new();
    for first in edges.keys() {
        // The way from `first` to where we are, each step with what is left to be tried from it. A flow's
        // steps may be many, so this is no recursion.
        let mut way = vec![(*first, by_itself(first))];
        while let Some((step, left)) = way.last_mut() {
            let Some(next) = left.pop() else {
                cleared.insert(*step);
                way.pop();
                continue;
            };
            if let Some(begin) = way.iter().position(|(step, _)| *step == next) {
                let round = way[begin..].iter().map(|(step, _)| *step);
                return Some(round.chain([next]).collect());
            }
            if !cleared.contains(next) {
                way.push((next, by_itself(next)));
            }
        }
    }
    None
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::super::{Document as _, FlowDoc};

    /// What is told of a flow of these steps, the first of which is `a`.
    fn told(steps: &str) -> String {
        let flow = format!("{{ name: f, start: a, steps: {{ {steps} }} }}");
        let flow: FlowDoc = crate::config::yaml::parse("f.yaml", &flow).unwrap().0;
        let problems = flow.problems().into_iter();
        problems.map(|(at, problem)| format!("{at}: {problem}\n")).collect()
    }

    #[test]
    fn every_step_is_reached_and_every_way_ends() {
        let menu = |keys: &str, otherwise: &str| {
            let say = "[{ type: digits, content: \"1\" }]";
            format!("menu: {{ say: {say}, keys: {{ {keys} }}, otherwise: {otherwise} }}")
        };
        let play = |next: &str| format!("play: {{ say: [], next: {next} }}");
        let cases = [
            ("one step", "a: { hang_up: {} }".to_owned(), ""),
            (
                "a menu that repeats at a key",
                format!("a: {{ {} }}, b: {{ hang_up: {{}} }}", menu("\"1\": b, \"*\": a", "b")),
                "",
            ),
            ("no first step", "b: { hang_up: {} }".to_owned(), "start: step \"a\" not found\n"),
            (
                "a way to nowhere",
                format!("a: {{ {} }}", play("c")),
                "steps.a.play.next: step \"c\" not found\n",
            ),
            (
                "a step that nobody comes to",
                "a: { hang_up: {} }, b: { hang_up: {} }".to_owned(),
                "steps.b: this step is unreachable\n",
            ),
            (
                "a menu for ever",
                format!("a: {{ {} }}, b: {{ hang_up: {{}} }}", menu("\"1\": b", "a")),
                "steps.a: endless loop if the caller presses no key: a → a\n",
            ),
            (
                "a longer round",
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
                "two steps in one",
                "a: { hang_up: {}, queue: { queue: q } }".to_owned(),
                "steps.a: expected one of play, menu, collect, hours, choose, ask, stream, queue, transfer, voicemail and hang_up\n",
            ),
        ];
        for (name, steps, expected) in cases {
            assert_eq!(told(&steps), expected, "{name}");
        }
    }

    #[test]
    fn long_flows_take_no_long_time() {
        // Each step leads to two later ones: walking every way would take 2^500 steps.
        let steps: Vec<String> = (0..500)
            .map(|n| {
                let name = if n == 0 { "a".to_owned() } else { format!("s{n}") };
                let (one, two) = (n + 1, (n + 2).min(500));
                format!("{name}: {{ hours: {{ schedule: s, open: s{one}, closed: s{two} }} }}")
            })
            .collect();
        assert_eq!(told(&format!("{}, s500: {{ hang_up: {{}} }}", steps.join(", "))), "");
    }
}
