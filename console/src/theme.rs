//! The light or dark theme, and other preferences stored in the browser.

use std::sync::OnceLock;

use leptos::prelude::*;

const STORAGE_KEY: &str = "yunling.theme"; // start.js reads it too

static THEME: OnceLock<RwSignal<Theme>> = OnceLock::new();

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Theme {
    /// Follows the operating system.
    System,
    Light,
    Dark,
}

impl Theme {
    fn as_str(self) -> &'static str {
        match self {
            Self::System => "system",
            Self::Light => "light",
            Self::Dark => "dark",
        }
    }

    fn next(self) -> Self {
        match self {
            Self::System => Self::Light,
            Self::Light => Self::Dark,
            Self::Dark => Self::System,
        }
    }
}

/// Loads the saved theme.
pub fn init() {
    let theme = match load_pref(STORAGE_KEY).as_deref() {
        Some("light") => Theme::Light,
        Some("dark") => Theme::Dark,
        _ => Theme::System,
    };
    let _ = THEME.set(RwSignal::new(theme));
}

/// The current theme, tracked.
pub fn current() -> Theme {
    THEME.get().map_or(Theme::System, |theme| theme.get())
}

/// Switches to the next theme (system, light, dark) and saves it.
pub fn cycle() {
    if let Some(theme) = THEME.get() {
        theme.update(|theme| *theme = theme.next());
        let name = theme.get_untracked().as_str();
        save_pref(STORAGE_KEY, name);
        set_data_attribute("theme", name);
    }
}

/// Whether the window is currently phone-sized. For drawings, which cannot reflow.
pub fn is_narrow() -> bool {
    window().inner_width().ok().and_then(|width| width.as_f64()).is_some_and(|width| width <= 720.0)
}

/// Sets a `data-` attribute on the root element, for the stylesheets.
pub fn set_data_attribute(name: &str, value: &str) {
    if let Some(html) = document().document_element() {
        let _ = html.set_attribute(&format!("data-{name}"), value);
    }
}

/// Reads a preference from local storage, which never holds credentials.
pub fn load_pref(name: &str) -> Option<String> {
    window().local_storage().ok()??.get_item(name).ok()?
}

/// Saves a preference. If storage is unavailable, the choice lasts until the page unloads.
pub fn save_pref(name: &str, value: &str) {
    if let Ok(Some(storage)) = window().local_storage() {
        let _ = storage.set_item(name, value);
    }
}
