//! A bar chart whose bars can be partly filled, such as calls and the share answered.

use leptos::prelude::*;

use crate::theme;

#[derive(Debug, Clone, Default)]
pub struct Bar {
    /// The x-axis label; `""` for none.
    pub label: String,
    /// The text for hover and for screen readers.
    pub tooltip: String,
    pub total: f64,
    pub filled: f64,
}

/// The dimensions in SVG units; the chart scales to its container.
const WIDE_WIDTH: f64 = 960.0;
const NARROW_WIDTH: f64 = 400.0;
const HEIGHT: f64 = 150.0;
/// Space for the y-axis labels.
const AXIS_WIDTH: f64 = 48.0;

/// The top of the y axis: a round number whose half is a whole number.
fn axis_max(max: f64) -> f64 {
    let unit = 10_f64.powf(max.log10().floor());
    [1.0, 2.0, 4.0, 6.0, 8.0]
        .map(|n| n * unit)
        .into_iter()
        .find(|n| *n >= max)
        .unwrap_or(10.0 * unit)
}

/// Renders the chart. `caption` describes it, with its total, for screen readers.
pub fn bar_chart(caption: &str, bars: Vec<Bar>) -> AnyView {
    bar_chart_in_columns(1, caption, bars)
}

/// Renders one of several charts that share the page's width.
pub fn bar_chart_in_columns(columns: u8, caption: &str, bars: Vec<Bar>) -> AnyView {
    let max = axis_max(bars.iter().map(|bar| bar.total).fold(2.0, f64::max));
    let width = if theme::is_narrow() { NARROW_WIDTH } else { WIDE_WIDTH / f64::from(columns) };
    let step = (width - AXIS_WIDTH) / bars.len().max(1) as f64;
    let bar_width = (step * 0.64).min(48.0);
    let shapes = bars.into_iter().enumerate().map(|(at, bar)| {
        let x = at as f64 * step + (step - bar_width) / 2.0;
        let (total, filled) = (bar.total / max * HEIGHT, bar.filled / max * HEIGHT);
        view! {
            <g>
                <title>{bar.tooltip}</title>
                <rect class="field" x=at as f64 * step y="0" width=step height=HEIGHT/>
                <rect class="whole" x=x y=HEIGHT - total width=bar_width height=total rx="2"/>
                <rect class="part" x=x y=HEIGHT - filled width=bar_width height=filled rx="2"/>
                <text x=x + bar_width / 2.0 y=HEIGHT + 20.0 text-anchor="middle">{bar.label}</text>
            </g>
        }
        .into_any()
    });
    let ticks = [0.0, 0.5, 1.0].map(|share| {
        let y = HEIGHT * (1.0 - share);
        view! {
            <line class={if share > 0.0 { "grid" } else { "" }} x1="0" x2=width - AXIS_WIDTH y1=y y2=y/>
            <text class="tick" x="-8" y=y + 4.0 text-anchor="end">{(max * share).to_string()}</text>
        }
        .into_any()
    });
    view! {
        <figure class="bars">
            <svg viewBox=format!("-{AXIS_WIDTH} -10 {width} {}", HEIGHT + 36.0) role="img" aria-label=caption.to_owned()>
                {ticks.collect_view()}
                {shapes.collect_view()}
            </svg>
        </figure>
    }
    .into_any()
}
