//! Probes, identity updates and redirects of a phone.

use super::*;

const WITH_UPDATE: &str = "Allow: INVITE, ACK, UPDATE\r\n";

fn ringing(transport: Transport) -> Line {
    let mut line = Line::dial(transport);
    line.call.invite.is_phone = true;
    line.respond("INVITE", 180, "", "");
    line
}

fn answered(headers: &str) -> Line {
    let mut line = ringing(Transport::Udp);
    line.respond("INVITE", 200, headers, SDP);
    line
}

impl Line {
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
        let mut line = answered("");
        line.probe();
        line.respond("OPTIONS", status, "", "");
        line.advance(60_000);
        assert_eq!(line.is_gone(), [408, 481].contains(&status), "{status}");
        assert_eq!((line.count("OPTIONS"), line.count("BYE")), (1, 0));
    }
}

#[test]
fn a_probe_times_out_after_8_s_on_every_transport() {
    for transport in [Transport::Udp, Transport::Tcp] {
        let mut line = ringing(transport);
        line.respond("INVITE", 200, "", SDP);
        line.probe();
        line.advance(4_000);
        line.probe();
        line.advance(3_999);
        assert_eq!((line.is_gone(), line.count("OPTIONS")), (false, 5));
        line.advance(1);
        assert!(line.is_gone());
    }
}

#[test]
fn a_request_of_the_phone_ends_a_probe() {
    let mut line = answered("");
    line.probe();
    line.receive_request("INFO", 1, "", "");
    line.advance(60_000);
    assert!(!line.is_gone());
}

#[test]
fn an_identity_waits_for_the_answer_and_its_ack() {
    let mut line = ringing(Transport::Udp);
    line.call.timers.ack_delay = Duration::from_millis(400);
    line.identify("1001");
    line.identify("138#");
    line.respond("INVITE", 200, WITH_UPDATE, SDP);
    line.advance(399);
    assert_eq!(line.identities(), [""; 0]);
    line.advance(1);
    assert_eq!((line.count("ACK"), line.identities()), (1, vec!["UPDATE 138%23".to_owned()]));
    line.identify("");
    assert_eq!(line.identities().len(), 1, "one request at a time");
    line.respond("UPDATE", 200, "", "");
    line.advance(0);
    assert_eq!(line.identities(), ["UPDATE 138%23", "UPDATE anonymous"]);
}

#[test]
fn an_identity_survives_glare_and_a_refused_update() {
    let mut line = answered(WITH_UPDATE);
    line.identify("138");
    line.respond("UPDATE", 501, "", "");
    line.advance(0);
    line.receive_request("INVITE", 1, "", SDP);
    assert_eq!(line.count("SIP/2.0 491"), 1);
    line.respond("INVITE", 491, "", "");
    line.advance(2_099);
    assert_eq!(line.identities(), ["UPDATE 138", "INVITE 138"]);
    line.advance(1_901);
    line.respond("INVITE", 200, "", SDP);
    line.advance(60_000);
    assert_eq!(line.identities(), ["UPDATE 138", "INVITE 138", "INVITE 138"]);
}

#[test]
fn endless_glare_is_given_up() {
    let mut line = answered("");
    line.identify("138");
    for _ in 0..20 {
        line.respond("INVITE", 491, "", "");
        line.advance(4_000);
    }
    let cseqs = line.sent("INVITE").into_iter().map(|text| Message::parse(&text).cseq());
    assert_eq!((cseqs.max(), line.count("BYE")), (Some(10), 0));
}

#[test]
fn a_failed_identity_affects_neither_the_call_nor_its_refresh() {
    for status in [Some(403), Some(408), Some(481), Some(488), None] {
        let mut line = answered(WITH_UPDATE);
        line.identify("138");
        if let Some(status) = status {
            line.respond("UPDATE", status, "", "");
        }
        line.advance(899_999);
        let before = line.count("UPDATE");
        line.advance(1);
        assert_eq!((line.count("UPDATE"), line.count("BYE")), (before + 1, 0), "{status:?}");
        assert_eq!(line.identities(), ["UPDATE 138"]);
    }
}

#[test]
fn an_identity_does_not_end_a_hold() {
    let mut line = answered("");
    line.receive_request("INVITE", 1, "", &format!("{SDP}a=sendonly\r\n"));
    line.identify("138");
    assert_eq!(line.identities(), [""; 0], "the phone's re-INVITE has no ACK yet");
    line.receive_request("ACK", 1, "", "");
    line.advance(0);
    assert!(line.sent("INVITE").pop().unwrap().contains("a=recvonly"));
    line.respond("INVITE", 200, "", SDP);
    let resumes = |output: &Output| matches!(output, Output::MediaChanged(changed) if changed.send);
    assert!(!line.out.iter().any(resumes));
}

#[test]
fn trunks_and_webphones_get_no_identity() {
    for is_webphone in [false, true] {
        let mut line = answered(WITH_UPDATE);
        line.call.invite.is_phone = is_webphone;
        line.call.invite.local.is_websocket = is_webphone;
        line.identify("138");
        assert_eq!(line.count("UPDATE"), 0);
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
        let mut line = ringing(Transport::Udp);
        line.call.invite.is_phone = is_phone;
        let response = line.response("INVITE", status, "", "").unwrap();
        line.receive(&response.replace("sip:b@10.0.0.1", contact));
        let forwarded = match &line.out[line.out.len() - 2] {
            Output::Forwarded(target) => Some(target.as_str()),
            _ => None,
        };
        assert_eq!(forwarded, target, "{contact}");
        assert_eq!((line.ended()[0].sip_code, line.count("INVITE")), (Some(status), 1));
    }
}
