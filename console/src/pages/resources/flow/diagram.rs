//! A flow as an SVG diagram.

use leptos::prelude::*;
use serde_json::Value;
use yunling_console_pure::flow;
use yunling_console_pure::layout::{
    Edge, LABEL_HEIGHT, NODE_HEIGHT, NODE_WIDTH, Point, clip, label_width, layout,
};

use super::labels;
use crate::components::{empty_state, icon, nothing};
use crate::lang::t;

#[derive(Clone, Copy, Default)]
pub struct Highlights {
    pub selected: RwSignal<Option<String>>,
    pub invalid: Signal<Vec<String>>,
    /// The steps that the simulator has entered, in order.
    pub path: RwSignal<Vec<String>>,
}

/// Called with the step that was clicked. `None` makes the diagram non-interactive.
type OnSelect = Option<Callback<Option<String>>>;

pub fn view(document: Signal<Value>, highlights: Highlights, select: OnSelect) -> AnyView {
    // Most edits leave the graph unchanged and need no new layout.
    let graph = Memo::new(move |_| graph(&document.read()));
    let fits = RwSignal::new(true);
    let drawing = move || {
        let (names, edges) = graph.get();
        if names.is_empty() {
            let advice = t(
                "点击“添加步骤”，例如先添加一个按键菜单。",
                "Choose Add step to begin, for example with a menu.",
            );
            return empty_state(t("还没有步骤", "No steps yet"), advice, nothing());
        }
        let placed = layout(names.len(), &edges);
        let (width, height) = placed.size;
        let links = edges.into_iter().zip(placed.edges).map(|(edge, route)| {
            link([names[edge.from].clone(), names[edge.to].clone()], edge.label, route, highlights)
        });
        let links = links.collect_view();
        let nodes = names
            .into_iter()
            .zip(placed.nodes)
            .map(|(name, at)| node(name, at, document, highlights, select));
        let arrows = ["arrow", "arrow-taken"].map(|id| {
            view! { <marker id=id markerWidth="8" markerHeight="8" refX="7" refY="4" orient="auto" markerUnits="userSpaceOnUse"><path d="M0 0 8 4 0 8z"/></marker> }
        });
        view! {
            <svg width=width height=height viewBox=format!("0 0 {width} {height}") role="group" aria-label=t("流程图", "Diagram")>
                <defs>{arrows}</defs>{links}{nodes.collect_view()}
            </svg>
        }
        .into_any()
    };
    view! {
        <div class="diagram" class:fits=move || fits.get()>
            <div class="canvas">{drawing}</div>
            <button type="button" class="ghost" on:click=move |_| fits.update(|fits| *fits = !*fits)>
                {icon("search")}{move || if fits.get() { t("实际大小", "Actual size") } else { t("适应宽度", "Fit width") }}
            </button>
        </div>
    }
    .into_any()
}

/// The steps, start first, and their links. Links between the same two steps share an edge.
fn graph(document: &Value) -> (Vec<String>, Vec<Edge>) {
    let Some(steps) = document["steps"].as_object() else { return Default::default() };
    let names = yunling_console_pure::traversal_order(
        steps,
        document["start"].as_str().unwrap_or_default(),
    );
    let mut edges: Vec<Edge> = Vec::new();
    for (from, step) in names.iter().map(|name| &steps[name]).enumerate() {
        for link in flow::links(step) {
            let Some(to) = names.iter().position(|name| name == link.to) else { continue };
            let label = labels::link(flow::kind(step).0, &link);
            match edges.iter_mut().find(|edge| (edge.from, edge.to) == (from, to)) {
                Some(edge) => edge.label += &format!(", {label}"),
                None => edges.push(Edge { from, to, label: label.to_owned() }),
            }
        }
    }
    for edge in &mut edges {
        edge.label = clip(&edge.label, NODE_WIDTH);
    }
    (names, edges)
}

fn link(
    ends: [String; 2],
    label: String,
    (path, (x, y)): (String, Point),
    highlights: Highlights,
) -> AnyView {
    let is_taken = Memo::new(move |_| highlights.path.read().windows(2).any(|pair| pair == ends));
    let width = label_width(&label);
    view! {
        <g class="edge" class:taken=move || is_taken.get()>
            <path d=path marker-end=move || if is_taken.get() { "url(#arrow-taken)" } else { "url(#arrow)" }/>
            <rect x=x - width / 2.0 y=y - LABEL_HEIGHT / 2.0 width=width height=LABEL_HEIGHT rx="10"/>
            <text x=x y=y + 4.0 text-anchor="middle">{label}</text>
        </g>
    }
    .into_any()
}

fn node(
    name: String,
    (x, y): Point,
    document: Signal<Value>,
    highlights: Highlights,
    select: OnSelect,
) -> AnyView {
    let step_name = name.clone();
    let class = move || {
        let path = highlights.path.read();
        let states = [
            ("node", true),
            ("start", document.read()["start"] == step_name),
            ("selected", highlights.selected.read().as_ref() == Some(&step_name)),
            ("invalid", highlights.invalid.read().contains(&step_name)),
            ("taken", path.contains(&step_name)),
            ("current", path.last() == Some(&step_name)),
        ];
        states.map(|(class, applies)| if applies { class } else { "" }).join(" ")
    };
    let step_name = name.clone();
    let content = move || {
        let step = &document.read()["steps"][&step_name];
        let is_invalid = highlights.invalid.read().contains(&step_name);
        let icon_name = if is_invalid { "warn" } else { labels::icon_name(flow::kind(step).0) };
        view! {
            <svg x="10" y="9" width="16" height="16">{icon(icon_name)}</svg>
            <text class="name" x="32" y="22">{clip(&step_name, NODE_WIDTH - 56.0)}</text>
            <text x="11" y="41">{clip(&labels::summary(step), NODE_WIDTH - 16.0)}</text>
        }
    };
    let step_name = StoredValue::new(name.clone());
    let choose = move || {
        if let Some(select) = select {
            select.run(Some(step_name.get_value()));
        }
    };
    let press = move |press: web_sys::KeyboardEvent| {
        if matches!(press.key().as_str(), "Enter" | " ") {
            press.prevent_default();
            choose();
        }
    };
    let corner = format!("translate({} {})", x - NODE_WIDTH / 2.0, y - NODE_HEIGHT / 2.0);
    view! {
        <g class=class transform=corner role=select.map(|_| "button") tabindex=select.map(|_| "0") aria-label=name on:click=move |_| choose() on:keydown=press>
            <rect width=NODE_WIDTH height=NODE_HEIGHT rx="8"/>
            <text class="entry" x="2" y="-7">{t("开始", "Start")}</text>
            {content}
        </g>
    }
    .into_any()
}
