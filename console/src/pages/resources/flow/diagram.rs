//! A flow as an SVG diagram.

use leptos::prelude::*;
use serde_json::Value;
use yunling_console_pure::flow;
use yunling_console_pure::layout::{
    Edge, LABEL_HEIGHT, NODE_HEIGHT, NODE_WIDTH, Point, clip, label_width, layout,
};

use super::labels;
use super::problems::Problem;
use crate::components::icon;
use crate::lang::t;

#[derive(Clone, Copy, Default)]
pub struct Highlights {
    pub selected: RwSignal<Option<String>>,
    pub problems: Signal<Vec<Problem>>,
    /// The steps that the simulator has entered, in order.
    pub path: RwSignal<Vec<String>>,
}

#[component]
pub fn Diagram(
    #[prop(into)] document: Signal<Value>,
    #[prop(optional)] highlights: Highlights,
    /// Called with the step that was clicked. Without it, the diagram is not interactive.
    #[prop(optional)]
    on_select: Option<Callback<Option<String>>>,
) -> impl IntoView {
    // Most edits leave the graph unchanged and need no new layout.
    let graph = Memo::new(move |_| graph(&document.read()));
    let fits = RwSignal::new(true);
    let drawing = move || {
        let (names, edges) = graph.get();
        if names.is_empty() {
            return ().into_any();
        }
        let placed = layout(names.len(), &edges);
        let (width, height) = placed.size;
        let links = edges.into_iter().zip(placed.edges).map(|(edge, route)| {
            let ends = [names[edge.from].clone(), names[edge.to].clone()];
            view! { <Link ends label=edge.label route highlights/> }
        });
        let links = links.collect_view();
        let nodes = names
            .into_iter()
            .zip(placed.nodes)
            .map(|(name, at)| view! { <Node name at document highlights on_select/> });
        let arrows = ["arrow", "arrow-taken"].map(|id| {
            view! { <marker id=id markerWidth="8" markerHeight="8" refX="7" refY="4" orient="auto" markerUnits="userSpaceOnUse"><path d="M0 0 8 4 0 8z"/></marker> }
        });
        view! {
            <svg width=width height=height viewBox=format!("0 0 {width} {height}") role="group" aria-label=t("导航图", "Diagram")>
                <defs>{arrows}</defs>{links}{nodes.collect_view()}
            </svg>
        }
        .into_any()
    };
    view! {
        <div class="diagram" class:fits=move || fits.get()>
            <div class="canvas" tabindex=on_select.is_none().then_some("0")>{drawing}</div>
            <button type="button" class="ghost" on:click=move |_| fits.update(|fits| *fits = !*fits)>
                {icon("search")}{move || if fits.get() { t("实际大小", "Actual size") } else { t("适应窗口", "Fit to view") }}
            </button>
        </div>
    }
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
                Some(edge) => edge.label += &format!(" / {label}"),
                None => edges.push(Edge { from, to, label: label.to_owned() }),
            }
        }
    }
    for edge in &mut edges {
        edge.label = clip(&edge.label, NODE_WIDTH);
    }
    (names, edges)
}

#[component]
fn Link(
    ends: [String; 2],
    label: String,
    route: (String, Point),
    highlights: Highlights,
) -> impl IntoView {
    let (path, (x, y)) = route;
    let is_taken = Memo::new(move |_| highlights.path.read().windows(2).any(|pair| pair == ends));
    let width = label_width(&label);
    view! {
        <g class="edge" class:taken=move || is_taken.get()>
            <path d=path marker-end=move || if is_taken.get() { "url(#arrow-taken)" } else { "url(#arrow)" }/>
            <rect x=x - width / 2.0 y=y - LABEL_HEIGHT / 2.0 width=width height=LABEL_HEIGHT rx="10"/>
            <text x=x y=y + 4.0 text-anchor="middle">{label}</text>
        </g>
    }
}

#[component]
fn Node(
    name: String,
    at: Point,
    document: Signal<Value>,
    highlights: Highlights,
    on_select: Option<Callback<Option<String>>>,
) -> impl IntoView {
    let step_name = name.clone();
    // `None` without problems, and `Some(false)` if the step is only unfinished.
    let has_error = Memo::new(move |_| {
        let problems = highlights.problems.read();
        let own = problems.iter().filter(|problem| problem.step.as_ref() == Some(&step_name));
        own.map(|problem| problem.is_error).max()
    });
    let step_name = name.clone();
    let class = move || {
        let path = highlights.path.read();
        let states = [
            ("node", true),
            ("start", document.read()["start"] == step_name),
            ("selected", highlights.selected.read().as_ref() == Some(&step_name)),
            ("invalid", has_error.get() == Some(true)),
            ("unfinished", has_error.get() == Some(false)),
            ("taken", path.contains(&step_name)),
            ("current", path.last() == Some(&step_name)),
        ];
        states.map(|(class, applies)| if applies { class } else { "" }).join(" ")
    };
    let step_name = name.clone();
    let content = move || {
        let document = document.read();
        let step = &document["steps"][&step_name];
        let icon_name = match has_error.get() {
            Some(true) => "warn",
            Some(false) => "edit",
            None => labels::icon_name(flow::kind(step).0),
        };
        view! {
            <svg x="10" y="9" width="16" height="16">{icon(icon_name)}</svg>
            <text class="name" x="32" y="22">{clip(flow::step_title(&document, &step_name), NODE_WIDTH - 56.0)}</text>
            <text x="11" y="41">{clip(&labels::summary(step), NODE_WIDTH - 16.0)}</text>
        }
    };
    let step_name = StoredValue::new(name);
    let choose = move || {
        if let Some(select) = on_select {
            select.run(Some(step_name.get_value()));
        }
    };
    let press = move |press: web_sys::KeyboardEvent| {
        if matches!(press.key().as_str(), "Enter" | " ") {
            press.prevent_default();
            choose();
        }
    };
    let corner = format!("translate({} {})", at.0 - NODE_WIDTH / 2.0, at.1 - NODE_HEIGHT / 2.0);
    view! {
        <g class=class transform=corner role=on_select.map(|_| "button") tabindex=on_select.map(|_| "0") on:click=move |_| choose() on:keydown=press>
            <rect width=NODE_WIDTH height=NODE_HEIGHT rx="8"/>
            <text class="entry" x="2" y="-7">{t("开始", "Start")}</text>
            {content}
        </g>
    }
}
