//! The customer's callback server, and the signature check for its callbacks.

use std::time::UNIX_EPOCH;

use yunling_domain::Micros;
pub(crate) use yunling_testkit::customer::{Callback, CustomerServer, ResponseMode};
use yunling_workers::signature;

use super::tenant::SECRET;

pub(crate) trait Verify {
    /// Verifies the signature as a customer would, with the sample application's secret.
    fn verify(&self) -> Result<(), signature::SignatureError>;
}

impl Verify for Callback {
    fn verify(&self) -> Result<(), signature::SignatureError> {
        let received_at = self.received_at.duration_since(UNIX_EPOCH).unwrap();
        signature::verify(
            &SECRET.parse().unwrap(),
            self.id(),
            self.header("webhook-timestamp"),
            self.header("webhook-signature"),
            &self.body,
            Micros(i64::try_from(received_at.as_micros()).unwrap()),
        )
    }
}
