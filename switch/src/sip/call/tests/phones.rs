//! Tests of a phone's liveness probes, connected-identity updates (P-Asserted-Identity) and
//! redirects.

use super::*;

const WITH_UPDATE: &str = "Allow: INVITE, ACK, UPDATE\r\n";

fn ringing(transport: Transport) -> Rig {
    let mut rig = Rig::dial(transport);
    rig.call.invite.is_phone = true;
    rig.respond("INVITE", 180, "", "");
    rig
}

fn answered(headers: &str) -> Rig {
    let mut rig = ringing(Transport::Udp);
    rig.respond("INVITE", 200, headers, SDP);
    rig
}

impl Rig {
    fn probe(&mut self) {
        self.call.probe(self.now, &mut self.out);
    }

    fn is_gone(&self) -> bool {
        self.out.iter().any(|output| matches!(output, Output::PeerGone { .. }))
    }

    fn identify(&mut self, user: &str) {
        self.call.identify(user, self.now);
        self.advance(0);
    }

    /// Returns the method and asserted user of each request with an identity, without
    /// retransmissions.
    fn identities(&self) -> Vec<String> {
        let mut sent = self.sent("");
        sent.dedup();
        let identity = |text: &String| {
            let user = text.split_once("P-Asserted-Identity: <sip:")?.1.split('@').next()?;
            Some(format!("{} {user}", text.split(' ').next()?))
        };
        sent.iter().filter_map(identity).collect()
    }
}

#[test]
fn only_408_and_481_to_a_probe_mean_that_the_phone_has_gone() {
    for status in [200, 403, 405, 408, 481, 486, 501] {
        let mut rig = answered("");
        rig.probe();
        rig.respond("OPTIONS", status, "", "");
        rig.advance(60_000);
        assert_eq!(rig.is_gone(), [408, 481].contains(&status), "{status}");
        assert_eq!((rig.count("OPTIONS"), rig.count("BYE")), (1, 0));
    }
}

#[test]
fn a_probe_times_out_after_8_s_on_every_transport() {
    for transport in [Transport::Udp, Transport::Tcp] {
        let mut rig = ringing(transport);
        rig.respond("INVITE", 200, "", SDP);
        rig.probe();
        rig.advance(4_000);
        rig.probe();
        rig.advance(3_999);
        assert_eq!((rig.is_gone(), rig.count("OPTIONS")), (false, 5));
        rig.advance(1);
        assert!(rig.is_gone());
    }
}

#[test]
fn a_request_from_the_phone_ends_a_probe() {
    let mut rig = answered("");
    rig.probe();
    rig.receive_request("INFO", 1, "", "");
    rig.advance(60_000);
    assert!(!rig.is_gone());
}

#[test]
fn an_identity_waits_for_the_answer_and_its_ack() {
    let mut rig = ringing(Transport::Udp);
    rig.call.timers.ack_delay = Duration::from_millis(400);
    rig.identify("1001");
    rig.identify("138#");
    rig.respond("INVITE", 200, WITH_UPDATE, SDP);
    rig.advance(399);
    assert_eq!(rig.identities(), [""; 0]);
    rig.advance(1);
    assert_eq!((rig.count("ACK"), rig.identities()), (1, vec!["UPDATE 138%23".to_owned()]));
    rig.identify("");
    assert_eq!(rig.identities().len(), 1, "one request at a time");
    rig.respond("UPDATE", 200, "", "");
    rig.advance(0);
    assert_eq!(rig.identities(), ["UPDATE 138%23", "UPDATE anonymous"]);
}

#[test]
fn an_identity_survives_glare_and_a_refused_update() {
    let mut rig = answered(WITH_UPDATE);
    rig.identify("138");
    rig.respond("UPDATE", 501, "", "");
    rig.advance(0);
    rig.receive_request("INVITE", 1, "", SDP);
    assert_eq!(rig.count("SIP/2.0 491"), 1);
    rig.respond("INVITE", 491, "", "");
    rig.advance(2_099);
    assert_eq!(rig.identities(), ["UPDATE 138", "INVITE 138"]);
    rig.advance(1_901);
    rig.respond("INVITE", 200, "", SDP);
    rig.advance(60_000);
    assert_eq!(rig.identities(), ["UPDATE 138", "INVITE 138", "INVITE 138"]);
}

#[test]
fn endless_glare_is_given_up() {
    let mut rig = answered("");
    rig.identify("138");
    for _ in 0..20 {
        rig.respond("INVITE", 491, "", "");
        rig.advance(4_000);
    }
    let cseqs = rig.sent("INVITE").into_iter().map(|text| Message::parse(&text).cseq());
    assert_eq!((cseqs.max(), rig.count("BYE")), (Some(10), 0));
}

#[test]
fn a_failed_identity_affects_neither_the_call_nor_its_refresh() {
    for status in [Some(403), Some(408), Some(481), Some(488), None] {
        let mut rig = answered(WITH_UPDATE);
        rig.identify("138");
        if let Some(status) = status {
            rig.respond("UPDATE", status, "", "");
        }
        rig.advance(899_999);
        let before = rig.count("UPDATE");
        rig.advance(1);
        assert_eq!((rig.count("UPDATE"), rig.count("BYE")), (before + 1, 0), "{status:?}");
        assert_eq!(rig.identities(), ["UPDATE 138"]);
    }
}

#[test]
fn an_identity_does_not_end_a_hold() {
    let mut rig = answered("");
    rig.receive_request("INVITE", 1, "", &format!("{SDP}a=sendonly\r\n"));
    rig.identify("138");
    assert_eq!(rig.identities(), [""; 0], "the phone's re-INVITE has no ACK yet");
    rig.receive_request("ACK", 1, "", "");
    rig.advance(0);
    assert!(rig.sent("INVITE").pop().unwrap().contains("a=recvonly"));
    rig.respond("INVITE", 200, "", SDP);
    let resumes = |output: &Output| matches!(output, Output::MediaChanged(changed) if changed.send);
    assert!(!rig.out.iter().any(resumes));
}

#[test]
fn trunks_and_webphones_get_no_identity() {
    for is_webphone in [false, true] {
        let mut rig = answered(WITH_UPDATE);
        rig.call.invite.is_phone = is_webphone;
        rig.call.invite.local.is_websocket = is_webphone;
        rig.identify("138");
        assert_eq!(rig.count("UPDATE"), 0);
    }
}

#[test]
fn a_phones_redirect_is_reported_and_not_followed() {
    let long = format!("sip:{}@h", "9".repeat(300));
    for (is_phone, status, contact, target) in [
        (true, 302, "sip:%2B86138;npdi@10.0.0.2", Some("+86138")),
        (true, 301, "tel:1002", Some("1002")),
        (true, 302, &long, Some(&long[4..132])),
        (true, 302, "sip:10.0.0.2", None),
        (true, 486, "sip:1002@10.0.0.2", None),
        (false, 302, "sip:1002@10.0.0.2", None),
    ] {
        let mut rig = ringing(Transport::Udp);
        rig.call.invite.is_phone = is_phone;
        let response = rig.response("INVITE", status, "", "").unwrap();
        rig.receive(&response.replace("sip:b@10.0.0.1", contact));
        let forwarded = match &rig.out[rig.out.len() - 2] {
            Output::Forwarded(target) => Some(target.as_str()),
            _ => None,
        };
        assert_eq!(forwarded, target, "{contact}");
        assert_eq!((rig.terminations()[0].sip_code, rig.count("INVITE")), (Some(status), 1));
    }
}
