//! The console: a browser application that uses only Yunling's API (docs/development/console.md).

pub mod api;
pub mod components;
mod forms;
pub mod labels;
pub mod lang;
pub mod names;
pub mod pages;
mod phone;
pub mod router;
pub mod session;
mod shell;
pub mod theme;
pub mod time;

use leptos::prelude::*;
use leptos_router::components::Router;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::shell::Shell;

/// The entry point, called by the browser once the module has loaded.
#[wasm_bindgen(start)]
pub fn start() {
    std::panic::set_hook(Box::new(|panic| {
        leptos::logging::error!("{panic}");
        // The page then shows an error and offers a reload (start.js, 10-frame.css).
        theme::set_data_attribute("crashed", "");
    }));
    mount_to_body(|| {
        lang::init();
        theme::init();
        router::guard_unsaved_changes();
        session::init();
        phone::init();
        view! { <Router base=router::prefix()><Shell/></Router> }
    });
    if let Some(placeholder) = document().get_element_by_id("coming") {
        placeholder.remove();
    }
}
