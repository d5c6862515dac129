//! Applications' audio files, rendering messages to audio, and samples of carriers' announcements.

pub mod announcements;
pub mod call_prompts;
pub mod import;
mod preload;
pub(crate) mod query;
pub mod render;
pub mod review;
pub mod speech;
pub mod upload;

pub(crate) use import::import;
pub use preload::preload_prompts;
pub use query::{MediaView, get, get_original, list, preview};
pub use render::render;
pub use upload::upload;
