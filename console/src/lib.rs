//! The console: a browser application that uses only Yunling's API (docs/development/console.md).

pub mod api;
pub mod components;
mod forms;
pub mod labels;
pub mod lang;
pub mod pages;
mod phone;
pub mod router;
pub mod session;
mod shell;
pub mod theme;
pub mod time;

use leptos::prelude::*;
use wasm_bindgen::prelude::wasm_bindgen;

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
        router::init();
        session::init();
        phone::init();
        shell::view()
    });
    if let Some(placeholder) = document().get_element_by_id("coming") {
        placeholder.remove();
    }
}
