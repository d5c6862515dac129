//! Busy lamps, and the calls that their keys place.

use yunling_switch_contract::Lamp;

use super::support::rig::Rig;
use super::support::scripted_peer::SDP;
use super::support::user_agent::{UserAgent, header, unused_address};

const EVENT: &str = "Event: dialog\r\n";

/// Subscribes to agent 1002 and returns the first NOTIFY.
fn watch(rig: &Rig, phone: &mut UserAgent, lamp: Lamp) -> String {
    *rig.events.lamp.lock() = Some(lamp);
    phone.identify("1001@Acme");
    phone.to = "<sip:1002@Acme>".into();
    phone.authenticate("SUBSCRIBE", "secret", EVENT, "");
    phone.respond_ok("NOTIFY")
}

/// Accepts NOTIFYs, which may be retransmitted, until one has this text.
fn expect_notify(phone: &mut UserAgent, text: &str) {
    while !phone.respond_ok("NOTIFY").contains(text) {}
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lamp_behind_nat_changes_until_shutdown() {
    let rig = Rig::start().await;
    let mut phones = [UserAgent::udp(&rig, "127.0.0.1"), UserAgent::tcp(&rig)];
    for phone in &mut phones {
        phone.address = unused_address();
        assert!(watch(&rig, phone, Lamp::Idle).contains("<state>terminated<"));
    }
    *rig.events.lamp.lock() = Some(Lamp::Busy);
    phones.iter_mut().for_each(|phone| expect_notify(phone, "<state>confirmed<"));
    rig.switch.close().await;
    phones.iter_mut().for_each(|phone| while !phone.recv("NOTIFY").contains("probation") {});
}

#[tokio::test(flavor = "multi_thread")]
async fn subscribing_and_refreshing_need_the_password() {
    let rig = Rig::start().await;
    let mut phone = UserAgent::udp(&rig, "127.0.0.1");
    phone.to = header(&watch(&rig, &mut phone, Lamp::Idle), "From").into();
    phone.send("SUBSCRIBE", 3, EVENT, "");
    phone.expect(401, "3 SUBSCRIBE");
    phone.identify("1001@Acme");
    phone.authenticate("SUBSCRIBE", "wrong", EVENT, "");
    phone.expect(403, "2 SUBSCRIBE");
}

#[tokio::test(flavor = "multi_thread")]
async fn replacing_a_ringing_lamp_dials_its_pickup_number() {
    let rig = Rig::start().await;
    let mut watcher = UserAgent::udp(&rig, "127.0.0.1");
    let notify = watch(&rig, &mut watcher, Lamp::Ringing { pickup: "**1002".into() });
    assert!(notify.contains("<target uri=\"sip:**1002@Acme\"/></remote>"), "{notify}");
    let call_id = notify.split("call-id=\"").nth(1).unwrap().split('"').next().unwrap();
    let headers = format!("Require: replaces\r\nReplaces: {call_id};to-tag=r;from-tag=l\r\n");
    let press_key = |address| {
        let mut phone = UserAgent::udp(&rig, "127.0.0.1");
        phone.identify(address);
        phone.authenticate("INVITE", "secret", &headers, SDP);
        phone
    };
    press_key("1003@Acme").expect(481, "2 INVITE");
    let (mut phone, call) = (press_key("1001@Acme"), rig.incoming());
    assert_eq!(call.request_user, "**1002");
    rig.accept(&call);
    rig.answer();
    phone.expect(200, "2 INVITE");
    *rig.events.lamp.lock() = Some(Lamp::Busy);
    expect_notify(&mut watcher, "<state>confirmed<");
    press_key("1001@Acme").expect(481, "2 INVITE");
}
