//! The API client. Its types and operations are generated from openapi.json.

mod failure;
mod request;
mod stream;
#[rustfmt::skip]
pub mod operations;
#[rustfmt::skip]
pub mod types;

pub use failure::Failure;
pub use request::{Raw, Request};
pub use stream::subscribe;
