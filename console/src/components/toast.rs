//! Toasts: short success and error messages at the window's edge, announced by screen readers.

use std::sync::OnceLock;
use std::time::Duration;

use leptos::prelude::*;

use super::icon;

static TOASTS: OnceLock<RwSignal<Vec<Toast>>> = OnceLock::new();

/// Lets the action's dialog close first, because screen readers announce only additions to a list
/// that is already visible.
const SHOW_DELAY: Duration = Duration::from_millis(100);
const DISPLAY_TIME: Duration = Duration::from_secs(6);

#[derive(Debug, Clone, PartialEq)]
struct Toast {
    number: u32,
    text: String,
    is_error: bool,
}

/// Shows a success message.
pub fn toast(text: &str) {
    push(text, false);
}

/// Shows the server's warnings about something that was saved.
pub fn toast_warnings(warnings: &[String]) {
    warnings.iter().for_each(|warning| error(warning));
}

/// Shows an error message.
pub(super) fn error(text: &str) {
    push(text, true);
}

fn push(text: &str, is_error: bool) {
    let Some(toasts) = TOASTS.get() else { return };
    let text = text.to_owned();
    let show = move || {
        let number =
            toasts.with_untracked(|toasts| toasts.last().map_or(0, |item| item.number + 1));
        toasts.update(|toasts| toasts.push(Toast { number, text, is_error }));
        let hide = move || toasts.update(|toasts| toasts.retain(|item| item.number != number));
        set_timeout(hide, DISPLAY_TIME);
    };
    set_timeout(show, SHOW_DELAY);
}

/// The toast container, which the shell renders first. An open dialog has its own, because
/// everything outside it is dimmed and not announced.
pub fn toast_list() -> AnyView {
    let toasts = *TOASTS.get_or_init(|| RwSignal::new(Vec::new()));
    let list = move || {
        let toasts = toasts.get().into_iter().map(|item| {
            let (class, icon_name) = if item.is_error { ("bad", "warn") } else { ("", "check") };
            view! { <li class=class>{icon(icon_name)}{item.text}</li> }.into_any()
        });
        toasts.collect_view()
    };
    view! { <ul class="toasts" aria-live="polite">{list}</ul> }.into_any()
}
