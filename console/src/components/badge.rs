//! Status badges. Each has an icon and a label, so that it never relies on colour alone.

use leptos::prelude::*;

use super::icon;

/// The meaning of a status, which sets its colour and icon.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tone {
    Good,
    Neutral,
    /// In progress.
    Busy,
    /// Needs attention.
    Warn,
    Bad,
}

pub fn badge(tone: Tone, label: &str) -> AnyView {
    let (class, icon_name) = match tone {
        Tone::Good => ("badge good", "check"),
        Tone::Neutral => ("badge", "dot"),
        Tone::Busy => ("badge busy", "clock"),
        Tone::Warn => ("badge warn", "warn"),
        Tone::Bad => ("badge bad", "cross"),
    };
    view! { <span class=class>{icon(icon_name)}{label.to_owned()}</span> }.into_any()
}
