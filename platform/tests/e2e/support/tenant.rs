//! The tenant's document, with the sample account, application and numbers of the public API's
//! specification.

use std::net::SocketAddr;

use serde_json::{Value, json};

use super::audio::media;

/// The specification's sample account.
pub(crate) const ACCOUNT: &str = "abcdefghijklmnopqrstuvwxyz012345";
/// The account's token, for which the specification has no sample.
pub(crate) const TOKEN: &str = "0123456789abcdef0123456789abcdef";
/// The specification's sample application.
pub(crate) const APPID: &str = "11111111111111111111111111111111";
/// The specification's sample caller ID.
pub(crate) const CALLER_ID: &str = "01080001001";
/// The application's callback signing secret.
pub(crate) const SECRET: &str = "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3";

/// Returns the caller ID that is routed over this carrier only.
pub(crate) fn carrier_caller_id(carrier: usize) -> String {
    format!("010800011{carrier:02}")
}

/// Builds the document for these carriers, tried in this order (`carrier-a`, `carrier-b`, …), with
/// result callbacks to `notice_url`. Tests edit it by index: `["trunks"][0]`. The sample caller ID
/// uses all carriers, and each also has its own [`carrier_caller_id`].
pub(crate) fn document(carriers: &[SocketAddr], notice_url: &str) -> Value {
    let name =
        |index: usize| format!("carrier-{}", char::from(b'a' + u8::try_from(index).unwrap()));
    let trunks: Vec<Value> = carriers
        .iter()
        .enumerate()
        .map(|(index, address)| {
            json!({
                "name": name(index),
                "uri": format!("sip:{address};transport=udp"),
                "max_calls": 500,
                "max_cps": 100,
                "number_format": "national",
            })
        })
        .collect();
    let names: Vec<String> = (0..carriers.len()).map(name).collect();
    let mut caller_ids = vec![json!({ "number": CALLER_ID, "trunks": names })];
    caller_ids.extend(
        (0..carriers.len())
            .map(|index| json!({ "number": carrier_caller_id(index), "trunks": [name(index)] })),
    );
    let library: Vec<Value> =
        media::ALL.iter().map(|name| json!({ "name": name, "file": media::path(name) })).collect();
    json!({
        "trunks": trunks,
        "accounts": [{
            "sid": ACCOUNT,
            "token": TOKEN,
            "name": "Demo",
            "caller_ids": caller_ids,
            "applications": [{
                "sid": APPID,
                "name": "demo",
                "webhook_secret": SECRET,
                "notice_url": notice_url,
                "media": library,
            }],
        }],
    })
}
