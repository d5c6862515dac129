//! Node settings, resource documents and the configuration in force.

pub mod documents;
pub(crate) mod quota;
pub mod scope;
pub mod settings;
pub mod snapshot;
pub mod stored;
pub mod yaml;
