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

impl Tone {
    fn class_and_icon(self) -> (&'static str, &'static str) {
        match self {
            Self::Good => ("good", "check"),
            Self::Neutral => ("", "dot"),
            Self::Busy => ("busy", "clock"),
            Self::Warn => ("warn", "warn"),
            Self::Bad => ("bad", "cross"),
        }
    }
}

pub fn badge(tone: Tone, label: &str) -> AnyView {
    let (class, icon_name) = tone.class_and_icon();
    view! { <span class=format!("badge {class}")>{icon(icon_name)}{label.to_owned()}</span> }
        .into_any()
}

/// A message box within a page.
#[component]
pub fn Callout(tone: Tone, children: Children) -> impl IntoView {
    let (class, icon_name) = tone.class_and_icon();
    let icon_name = if tone == Tone::Neutral { "info" } else { icon_name };
    view! { <div class=format!("callout {class}") role="note">{icon(icon_name)}<div>{children()}</div></div> }
}
