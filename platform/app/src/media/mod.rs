//! Applications' audio files, and rendering contents to audio.

pub mod get;
pub mod import;
pub mod list;
pub mod preview;
pub mod render;
pub mod speech;
pub mod upload;
pub mod voices;

pub use get::get;
pub(crate) use import::import;
pub use list::list;
pub use preview::preview;
pub use render::render;
pub use upload::upload;
