//! The application that was last chosen, per account and browser.

use leptos::prelude::*;

use crate::{session, theme};

fn storage_key() -> String {
    format!("yunling.application.{}", untrack(session::account).unwrap_or_default())
}

pub fn remember(id: &str) {
    theme::save_pref(&storage_key(), id);
}

/// The remembered application if it is among `ids`, or else the first. The first default is
/// remembered too, so that a new application does not take its place.
pub fn preferred(ids: &[String]) -> Option<String> {
    let remembered = theme::load_pref(&storage_key());
    let id = ids.iter().find(|id| Some(*id) == remembered.as_ref()).or(ids.first())?;
    if remembered.is_none() {
        remember(id);
    }
    Some(id.clone())
}
