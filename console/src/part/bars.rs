//! A chart of bars, each of which may be filled to a part of it: calls, and how many were answered.

use leptos::prelude::*;

use crate::look;

/// One bar.
#[derive(Debug, Clone, Default)]
pub struct Bar {
    /// Below it; `""` for none.
    pub label: String,
    /// What a pointer over it, and a screen reader, tell.
    pub told: String,
    pub whole: f64,
    pub part: f64,
}

/// The drawing's own measures; it fills whatever place it has.
const WIDE: f64 = 960.0;
const NARROW: f64 = 400.0;
const HEIGHT: f64 = 150.0;
/// Room for the labels of the y axis.
const AXIS: f64 = 48.0;

/// The top of the y axis: a round number whose half is a whole number.
fn top(most: f64) -> f64 {
    let unit = 10_f64.powf(most.log10().floor());
    [1.0, 2.0, 4.0, 6.0, 8.0]
        .map(|n| n * unit)
        .into_iter()
        .find(|n| *n >= most)
        .unwrap_or(10.0 * unit)
}

/// The chart. `about` says what it shows, with its sum, for who does not see it.
pub fn bars(about: &str, bars: Vec<Bar>) -> AnyView {
    let most = top(bars.iter().map(|bar| bar.whole).fold(2.0, f64::max));
    let width = if look::is_narrow() { NARROW } else { WIDE };
    let step = (width - AXIS) / bars.len().max(1) as f64;
    let thick = (step * 0.64).min(48.0);
    let drawn = bars.into_iter().enumerate().map(|(at, bar)| {
        let x = at as f64 * step + (step - thick) / 2.0;
        let (whole, part) = (bar.whole / most * HEIGHT, bar.part / most * HEIGHT);
        view! {
            <g>
                <title>{bar.told}</title>
                <rect class="field" x=at as f64 * step y="0" width=step height=HEIGHT/>
                <rect class="whole" x=x y=HEIGHT - whole width=thick height=whole rx="2"/>
                <rect class="part" x=x y=HEIGHT - part width=thick height=part rx="2"/>
                <text x=x + thick / 2.0 y=HEIGHT + 20.0 text-anchor="middle">{bar.label}</text>
            </g>
        }
        .into_any()
    });
    let ticks = [0.0, 0.5, 1.0].map(|share| {
        let y = HEIGHT * (1.0 - share);
        view! {
            <line class={if share > 0.0 { "grid" } else { "" }} x1="0" x2=width - AXIS y1=y y2=y/>
            <text class="tick" x="-8" y=y + 4.0 text-anchor="end">{(most * share).to_string()}</text>
        }
        .into_any()
    });
    view! {
        <figure class="bars">
            <svg viewBox=format!("-{AXIS} -10 {width} {}", HEIGHT + 36.0) role="img" aria-label=about.to_owned()>
                {ticks.collect_view()}
                {drawn.collect_view()}
            </svg>
        </figure>
    }
    .into_any()
}
