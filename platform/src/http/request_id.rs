//! Request IDs.

use std::fmt;
use std::sync::Arc;

use yunling_app::App;

/// The number of random bytes in an ID.
const ID_BYTES: usize = 12;

/// Identifies a request in the `x-request-id` response header and in the log.
#[derive(Debug, Clone, Default)]
pub(crate) struct RequestId(Arc<str>);

impl RequestId {
    pub(crate) fn generate(app: &App) -> Self {
        let mut bytes = [0; ID_BYTES];
        app.random().fill(&mut bytes);
        Self(hex::encode(bytes).into())
    }

    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }
}

impl From<&str> for RequestId {
    fn from(id: &str) -> Self {
        Self(id.into())
    }
}

impl fmt::Display for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
