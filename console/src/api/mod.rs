//! The API client. `build.rs` generates its types and operations from openapi.json.

mod failure;
mod request;
mod stream;

pub mod operations {
    include!(concat!(env!("OUT_DIR"), "/operations.rs"));
}

pub mod types {
    include!(concat!(env!("OUT_DIR"), "/types.rs"));
}

pub use failure::Failure;
pub use request::{Raw, Request, parse, random_id};
pub use stream::subscribe;
