//! Top-down layout of a diagram with labelled edges, in SVG coordinates.

use dagre::graph::{Graph, GraphOptions};
use dagre::layout::types::LabelPos;
use dagre::{EdgeLabel, LayoutOptions, NodeLabel};

pub const NODE_WIDTH: f64 = 156.0;
pub const NODE_HEIGHT: f64 = 52.0;
pub const LABEL_HEIGHT: f64 = 20.0;
const MARGIN: f64 = 28.0;
/// How far an edge from a node to itself extends to the right.
const SELF_LOOP_WIDTH: f64 = 22.0;

pub type Point = (f64, f64);

/// An edge between nodes, by index. There is at most one per ordered pair.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Edge {
    pub from: usize,
    pub to: usize,
    pub label: String,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Layout {
    pub size: Point,
    /// The centre of each node.
    pub nodes: Vec<Point>,
    /// The SVG path and the label's centre of each edge.
    pub edges: Vec<(String, Point)>,
}

fn char_width(ch: char) -> f64 {
    if ch < '\u{2000}' { 7.0 } else { 12.5 }
}

/// The estimated width of a label with its padding.
pub fn label_width(text: &str) -> f64 {
    if text.is_empty() { 0.0 } else { text.chars().map(char_width).sum::<f64>() + 14.0 }
}

/// Shortens a text to about `width`, because SVG has no `text-overflow`.
pub fn clip(text: &str, mut width: f64) -> String {
    let end = text.find(|ch| {
        width -= char_width(ch);
        width < 0.0
    });
    end.map_or_else(|| text.to_owned(), |end| format!("{}…", &text[..end]))
}

/// Places `count` nodes. Node 0 is the entry: edges that lead back to it point upwards.
pub fn layout(count: usize, edges: &[Edge]) -> Layout {
    if count == 0 {
        return Layout::default();
    }
    let id = |node: usize| format!("n{node:05}");
    // Self-loops are drawn by this function, in extra space beside their node.
    let loop_width = |node: usize| {
        let self_loop = edges.iter().find(|edge| edge.from == node && edge.to == node);
        self_loop.map_or(0.0, |edge| SELF_LOOP_WIDTH + label_width(&edge.label))
    };
    let options = GraphOptions { directed: true, multigraph: true, compound: true };
    let mut graph = Graph::with_options(options);
    for node in 0..count {
        let (width, height) = (NODE_WIDTH + 2.0 * loop_width(node), NODE_HEIGHT);
        graph.set_node(id(node), Some(NodeLabel { width, height, ..NodeLabel::default() }));
    }
    for edge in edges.iter().filter(|edge| edge.from != edge.to) {
        let (width, height) = (label_width(&edge.label).max(1.0), LABEL_HEIGHT);
        let label = EdgeLabel { width, height, labelpos: LabelPos::Center, ..EdgeLabel::default() };
        graph.set_edge(id(edge.from), id(edge.to), Some(label), None);
    }
    let options = LayoutOptions {
        nodesep: 18.0,
        edgesep: 14.0,
        ranksep: 52.0,
        marginx: MARGIN,
        marginy: MARGIN,
        tie_keep_first: true,
        ..LayoutOptions::default()
    };
    dagre::layout(&mut graph, Some(options));

    let centre = |node| graph.node(&id(node)).and_then(|node| node.x.zip(node.y));
    let nodes: Vec<Point> = (0..count).map(|node| centre(node).unwrap_or_default()).collect();
    let mut size: Point = (0.0, 0.0);
    let mut include = |(x, y): Point| size = (size.0.max(x + MARGIN), size.1.max(y + MARGIN));
    nodes.iter().for_each(|(x, y)| include((x + NODE_WIDTH / 2.0, y + NODE_HEIGHT / 2.0)));
    let route = |edge: &Edge| {
        let half_label = label_width(&edge.label) / 2.0;
        let (path, label) = match graph.edge(&id(edge.from), &id(edge.to), None) {
            Some(placed) => {
                let mut points: Vec<Point> = placed.points.iter().map(|at| (at.x, at.y)).collect();
                points.iter().copied().for_each(&mut include);
                if let [first, second, ..] = &mut points[..] {
                    *first = port(nodes[edge.from], *second);
                }
                if let [.., before, last] = &mut points[..] {
                    *last = port(nodes[edge.to], *before);
                }
                (curve(&points), placed.x.zip(placed.y).unwrap_or_default())
            }
            None => {
                let (x, y) = (nodes[edge.from].0 + NODE_WIDTH / 2.0, nodes[edge.from].1);
                (
                    format!("M{x} {}c30 0 30 28 0 28", y - 14.0),
                    (x + SELF_LOOP_WIDTH + half_label, y),
                )
            }
        };
        include((label.0 + half_label, label.1));
        (path, label)
    };
    let edges = edges.iter().map(route).collect();
    Layout { size, nodes, edges }
}

/// Where an edge meets a node's top or bottom side. Edges fan out by their direction.
fn port(node: Point, towards: Point) -> Point {
    let offset = ((towards.0 - node.0) / NODE_WIDTH).tanh() * (NODE_WIDTH / 2.0 - 12.0);
    (node.0 + offset, node.1 + (NODE_HEIGHT / 2.0).copysign(towards.1 - node.1))
}

/// A path that passes each point vertically and ends straight, for the arrowhead.
fn curve(points: &[Point]) -> String {
    let [first, .., last] = points else { return String::new() };
    let mut path = format!("M{:.1} {:.1}", first.0, first.1);
    for (from, to) in points.iter().zip(&points[1..]) {
        let y = if to == last { to.1 - 7.0_f64.copysign(to.1 - from.1) } else { to.1 };
        let (x, middle) = (to.0, from.1.midpoint(y));
        path += &format!("C{:.1} {middle:.1} {x:.1} {middle:.1} {x:.1} {y:.1}", from.0);
    }
    format!("{path}V{:.1}", last.1)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Every graph of three nodes, and a sample of larger ones: drafts have cycles and loose steps.
    #[test]
    fn nodes_never_overlap_or_leave_the_canvas() {
        let larger = (1..100_u64).map(|n| n.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        let larger = larger.map(|bits| (8, bits & bits.rotate_left(23)));
        for (count, bits) in (0..512).map(|bits| (3, bits)).chain(larger) {
            let edges: Vec<Edge> = (0..count * count)
                .filter(|bit| bits >> bit & 1 == 1)
                .map(|bit| Edge { from: bit / count, to: bit % count, label: "1".repeat(bit % 3) })
                .collect();
            let Layout { size, nodes, edges } = layout(count, &edges);
            assert!(edges.iter().all(|(path, _)| path.starts_with('M') && !path.contains("NaN")));
            for (index, (x, y)) in nodes.iter().enumerate() {
                assert!((NODE_WIDTH / 2.0..size.0).contains(x) && (0.0..size.1).contains(y));
                let is_apart = |other: &Point| {
                    (other.0 - x).abs() >= NODE_WIDTH || (other.1 - y).abs() >= NODE_HEIGHT
                };
                assert!(nodes[..index].iter().all(is_apart), "{bits:b}");
            }
        }
    }

    #[test]
    fn the_entry_stays_on_top_of_a_cycle() {
        let edge = |(from, to)| Edge { from, to, label: String::new() };
        let nodes = layout(3, &[(0, 1), (1, 2), (2, 0)].map(edge)).nodes;
        assert!(nodes[0].1 < nodes[1].1 && nodes[1].1 < nodes[2].1);
    }

    #[test]
    fn long_text_is_clipped_by_width() {
        assert_eq!([clip("sale", 30.0), clip("售后服务", 30.0)], ["sale", "售后…"]);
    }
}
