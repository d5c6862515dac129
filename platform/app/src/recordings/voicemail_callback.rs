//! The `voicemail.received` callback.

use serde_json::Value;
use yunling_domain::numbers::masked;
use yunling_store::centre::voicemails::{Voicemail, VoicemailOrigin};
use yunling_store::deliveries::NewDelivery;

const KIND: &str = "voicemail.received";

/// Derived from the ID of `recording.ready`, so that each message has one event.
pub(crate) fn callback_id(ready_id: &str) -> String {
    format!("{ready_id}_voicemail")
}

/// Extends a recording's `recording.ready` callback, whose body is `body`, with the message's origin.
pub(crate) fn build_callback(
    ready: &NewDelivery,
    mut body: Value,
    voicemail: &Voicemail,
) -> NewDelivery {
    let origin = &voicemail.origin;
    body["type"] = KIND.into();
    body["from"] = display_caller(origin).into();
    body["to"] = origin.called.as_str().into();
    body["flow"] = origin.flow.as_str().into();
    body["step"] = origin.step.as_str().into();
    NewDelivery {
        id: callback_id(&ready.id),
        kind: KIND.to_owned(),
        body: body.to_string(),
        ..ready.clone()
    }
}

/// The caller's number as shown without `numbers:read`.
pub(crate) fn display_caller(origin: &VoicemailOrigin) -> String {
    if origin.is_masked && !origin.caller.is_empty() {
        masked(&origin.caller)
    } else {
        origin.caller.clone()
    }
}
