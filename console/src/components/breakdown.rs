//! A stacked bar with a legend, which breaks a total down into slices.

use leptos::prelude::*;

use super::Tone;
use crate::lang::t;

pub struct Slice {
    pub tone: Tone,
    pub label: &'static str,
    pub count: u32,
}

/// Renders the bar, omitting empty slices.
pub fn breakdown_bar(slices: Vec<Slice>) -> AnyView {
    let sum: u32 = slices.iter().map(|slice| slice.count).sum();
    let mut from = 0.0;
    // Empty slices count too, so that a slice keeps its colour while the numbers change.
    let shaded = slices.iter().enumerate().map(|(index, slice)| {
        let shade = slices[..index].iter().filter(|other| other.tone == slice.tone).count();
        (slice, format!("{} shade-{shade}", class(slice.tone)))
    });
    let non_empty: Vec<(&Slice, String)> = shaded.filter(|(slice, _)| slice.count > 0).collect();
    let strip = non_empty.iter().map(|(slice, colour)| {
        let (x, width) = (from, f64::from(slice.count) / f64::from(sum.max(1)) * 100.0);
        from += width;
        view! { <rect class=colour.clone() x=x width=width height="1"/> }.into_any()
    });
    let strip = strip.collect_view();
    let legend = non_empty.iter().map(|(slice, colour)| {
        view! { <li class=colour.clone()><i></i>{slice.label}<strong class="num">{slice.count}</strong></li> }.into_any()
    });
    view! {
        <figure class="split">
            <svg viewBox="0 0 100 1" preserveAspectRatio="none" aria-hidden="true">{strip}</svg>
            <ul aria-label=t("构成", "Breakdown")>{legend.collect_view()}</ul>
        </figure>
    }
    .into_any()
}

fn class(tone: Tone) -> &'static str {
    match tone {
        Tone::Good => "good",
        Tone::Neutral => "plain",
        Tone::Busy => "busy",
        Tone::Warn => "warn",
        Tone::Bad => "bad",
    }
}
