//! Tests of notices, verification codes and batches.

pub(crate) mod batch_rules;
pub(crate) mod caller_id_pools;
pub(crate) mod captcha_rules;
pub(crate) mod idempotency;
pub(crate) mod notice_inputs;
pub(crate) mod notice_rules;
pub(crate) mod reading;
