//! The hotline of `yunling dev`.

use serde_json::{Value, json};

use crate::support::centre::assert_has;
use crate::support::clients::api::Api;
use crate::support::dev::Dev;
use crate::support::records::text;
use crate::support::tenant::CALLER_ID;
use crate::support::until;

#[tokio::test]
async fn the_printed_command_calls_the_hotline_and_reaches_an_agent() {
    let dev = Dev::start();
    let printed_command = || {
        let output = dev.process.output();
        let mut lines = output.split_inclusive('\n');
        lines.find(|line| line.contains("/dev/call-in") && line.ends_with('\n')).map(str::to_owned)
    };
    until("the banner has the command", || printed_command().is_some()).await;
    let mut shell = std::process::Command::new("sh");
    let output =
        shell.args(["-c", &printed_command().unwrap()]).env("no_proxy", "*").output().unwrap();
    let reply: Value =
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));

    let is_cdr = |item: &&Value| item["name"] == "cdr";
    let cdr = |items: &Value| items.as_array().unwrap().iter().find(is_cdr).cloned();
    let inbox = Api::new(&dev.url).poll("/dev/inbox/items", |items| cdr(items).is_some()).await;
    let expected = json!({
        "conversationSid": text(&reply, "conversationSid"), "callType": "inbound", "result": "0",
        "byeType": "3", "cdrs": [{ "queue": "support" }, { "to": CALLER_ID }],
    });
    assert_has(&cdr(&inbox).unwrap(), json!({ "signature": "valid", "body": expected }));
}
