//! Short notes at the window's edge: that something is done, or why not. Screen readers say them.

use std::sync::OnceLock;
use std::time::Duration;

use leptos::prelude::*;

use super::icon;

static NOTES: OnceLock<RwSignal<Vec<Note>>> = OnceLock::new();

/// How long it takes until a note is there. What comes with it has closed its dialog by then: screen
/// readers say only what comes into a list that they see already.
const SETTLES: Duration = Duration::from_millis(100);
/// How long a note stays.
const STAYS: Duration = Duration::from_secs(6);

#[derive(Debug, Clone, PartialEq)]
struct Note {
    number: u32,
    text: String,
    is_bad: bool,
}

/// Says that something is done.
pub fn toast(text: &str) {
    note(text, false);
}

/// Shows the server's warnings about something that was saved.
pub fn warn_of(warnings: &[String]) {
    warnings.iter().for_each(|warning| bad(warning));
}

/// Says why something is not done.
pub(super) fn bad(text: &str) {
    note(text, true);
}

fn note(text: &str, is_bad: bool) {
    let Some(notes) = NOTES.get() else { return };
    let text = text.to_owned();
    let show = move || {
        let number = notes.with_untracked(|notes| notes.last().map_or(0, |note| note.number + 1));
        notes.update(|notes| notes.push(Note { number, text, is_bad }));
        let hide = move || notes.update(|notes| notes.retain(|note| note.number != number));
        set_timeout(hide, STAYS);
    };
    set_timeout(show, SETTLES);
}

/// Where notes are shown. The frame draws it first. An open dialog has one of its own: all that stands
/// outside of it is dimmed and silent.
pub fn shown() -> AnyView {
    let notes = *NOTES.get_or_init(|| RwSignal::new(Vec::new()));
    let list = move || {
        let notes = notes.get().into_iter().map(|note| {
            let (class, sign) = if note.is_bad { ("bad", "warn") } else { ("", "check") };
            view! { <li class=class>{icon(sign)}{note.text}</li> }.into_any()
        });
        notes.collect_view()
    };
    view! { <ul class="toasts" aria-live="polite">{list}</ul> }.into_any()
}
