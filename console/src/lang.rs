//! Language selection. The Chinese and English texts are written side by side where they are used.

use std::sync::atomic::{AtomicBool, Ordering};

use leptos::prelude::*;

use crate::theme;

const STORAGE_KEY: &str = "yunling.lang";

static ENGLISH: AtomicBool = AtomicBool::new(false);

/// Returns the text in the user's language. It need not be reactive, because a language change
/// re-renders everything.
pub fn t(zh: &'static str, en: &'static str) -> &'static str {
    if is_english() { en } else { zh }
}

pub fn is_english() -> bool {
    ENGLISH.load(Ordering::Relaxed)
}

/// Applies the saved language, or else the browser's.
pub fn init() {
    let saved_language = theme::load_pref(STORAGE_KEY);
    let language = saved_language.or_else(|| window().navigator().language()).unwrap_or_default();
    set(!language.starts_with("zh"));
}

/// Switches the language and saves the choice. The caller must re-render the page.
pub fn toggle() {
    set(!is_english());
    theme::save_pref(STORAGE_KEY, t("zh", "en"));
}

fn set(english: bool) {
    ENGLISH.store(english, Ordering::Relaxed);
    if let Some(html) = document().document_element() {
        let _ = html.set_attribute("lang", t("zh-CN", "en"));
    }
}
