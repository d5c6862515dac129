//! Waits for a call state through the API.

use std::time::Instant;

use super::api::{AcceptedNotice, Api};
use crate::support::{POLL_INTERVAL, TIMEOUT};

/// Waits until the call is `queued`, `dialing`, `ringing`, `answered` or `ended`, and stored as such.
pub(crate) async fn wait_for_state(api: &Api, call: &AcceptedNotice, state: &str) {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let record = api.call(&call.call_id).await;
        if record["state"] == state {
            return;
        }
        assert!(Instant::now() < deadline, "not {state} within {TIMEOUT:?}: {record}");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
