//! The console: a program in the browser that knows Yunling only by its API (docs/development/console.md).

pub mod address;
pub mod api;
mod frame;
pub mod lang;
pub mod look;
pub mod page;
pub mod part;
mod phone;
pub mod session;
mod sheet;
pub mod time;
pub mod words;

use leptos::prelude::*;
use wasm_bindgen::prelude::wasm_bindgen;

/// Called by the browser once the module is there.
#[wasm_bindgen(start)]
pub fn start() {
    std::panic::set_hook(Box::new(|panic| {
        leptos::logging::error!("{panic}");
        // The page then says so, and offers to begin anew (start.js, 10-frame.css).
        look::mark("crashed", "");
    }));
    mount_to_body(|| {
        lang::begin();
        look::begin();
        address::begin();
        session::begin();
        phone::begin();
        frame::view()
    });
    if let Some(coming) = document().get_element_by_id("coming") {
        coming.remove();
    }
}
