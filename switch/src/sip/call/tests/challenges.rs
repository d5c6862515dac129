//! Which hosts may challenge for the trunk's password, and how challenges end.

use super::*;

const CHALLENGE_HEADER: &str = "WWW-Authenticate: Digest realm=r, nonce=n, qop=auth\r\n";

fn foreign_challenges(rig: &Rig) -> usize {
    rig.out.iter().filter(|output| matches!(output, Output::ChallengeFromUnknownHost(_))).count()
}

/// The callee learns our branch from Via, and responds to our requests from its own address.
#[test]
fn an_unknown_peer_in_the_dialog_gets_no_digest() {
    let mut rig = Rig::dial(Transport::Udp);
    let to_invite = rig.response("INVITE", 401, CHALLENGE_HEADER, "").unwrap();
    rig.receive_from_unknown_peer(&to_invite);
    assert_eq!((rig.count("INVITE "), rig.count("ACK "), foreign_challenges(&rig)), (1, 0, 1));
    rig.respond("INVITE", 200, "Allow: UPDATE\r\n", SDP);
    rig.advance(900_000);
    assert_eq!(rig.count("UPDATE "), 1);
    for status in [401, 407] {
        let challenge =
            CHALLENGE_HEADER.replace("WWW", if status == 401 { "WWW" } else { "Proxy" });
        let to_update = rig.response("UPDATE", status, &challenge, "").unwrap();
        rig.receive_from_unknown_peer(&to_update);
    }
    assert_eq!((rig.count("UPDATE "), foreign_challenges(&rig)), (1, 3));
    // The trunk itself may challenge within the dialog, and both refreshes and BYE are retried.
    rig.respond("UPDATE", 401, CHALLENGE_HEADER, "");
    let update = rig.sent("UPDATE ").pop().unwrap();
    assert!(update.contains("CSeq: 3 UPDATE") && update.contains("Authorization: Digest"));
    rig.respond("UPDATE", 200, "", "");
    rig.hang_up();
    let to_bye = rig.response("BYE", 407, "Proxy-Authenticate: Digest realm=r, nonce=m\r\n", "");
    rig.receive_from_unknown_peer(&to_bye.unwrap());
    assert_eq!((rig.count("BYE "), foreign_challenges(&rig)), (1, 4));
    rig.respond("BYE", 407, "Proxy-Authenticate: Digest realm=r, nonce=m\r\n", "");
    assert_eq!(rig.count("BYE "), 2);
    rig.respond("BYE", 200, "", "");
    let all = rig.sent("");
    assert!(!all.iter().any(|text| text.contains("nonce=\"x\"")));
    assert_eq!(rig.terminations()[0].kind, TerminationKind::LocalBye);
}

/// The 2xx's Contact or Record-Route can lead to another server.
#[test]
fn another_server_of_the_trunk_may_challenge_within_the_dialog() {
    for (source, byes) in
        [("10.0.0.2:5062", 2), ("[::ffff:10.0.0.2]:5060", 2), ("10.0.0.3:5060", 1)]
    {
        let mut rig = Rig::dial(Transport::Udp);
        rig.respond("INVITE", 200, "", SDP);
        rig.hang_up();
        let challenge = rig.response("BYE", 401, CHALLENGE_HEADER, "").unwrap();
        rig.receive_from(source, &challenge);
        assert_eq!((rig.count("BYE "), foreign_challenges(&rig)), (byes, 2 - byes), "{source}");
    }
}

/// A response with another dialog, branch or CSeq does not match our last request.
#[test]
fn only_the_response_to_our_own_request_counts() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 200, "Allow: UPDATE\r\n", SDP);
    rig.advance(900_000);
    let real = rig.response("UPDATE", 401, CHALLENGE_HEADER, "").unwrap();
    for forged in [
        real.replace(";tag=b", ";tag=other"),
        real.replace("branch=z9hG4bK", "branch=z9hG4bKx"),
        real.replace("CSeq: 2 UPDATE", "CSeq: 1 UPDATE"),
        real.replace("CSeq: 2 UPDATE", "CSeq: 2 BYE"),
        real.replace("CSeq: 2 UPDATE", "CSeq: 2 INVITE"),
    ] {
        assert_ne!(forged, real);
        let before = rig.sent("").len();
        rig.receive(&forged);
        assert_eq!(rig.sent("").len(), before, "{forged}");
    }
    rig.receive(&real);
    assert_eq!(rig.count("UPDATE "), 2);
}

#[test]
fn without_a_password_a_challenge_is_a_failure_wherever_it_comes_from() {
    let mut rig = Rig::with_peer(Peer { credentials: None, ..peer(Transport::Udp) });
    let challenge = rig.response("INVITE", 401, CHALLENGE_HEADER, "").unwrap();
    rig.receive_from_unknown_peer(&challenge);
    let [ended] = rig.terminations()[..] else { panic!("expected one termination") };
    assert_eq!((ended.kind, ended.sip_code), (TerminationKind::Rejected, Some(401)));
    assert_eq!(ended.text, "the trunk requires a password, but none is configured");
}

/// Each row has the challenges to successive INVITEs and the reported error.
#[test]
fn failed_authentication_is_attributed_to_the_trunk() {
    let rows: [(&[&str], &str); 4] = [
        (
            &["realm=r, nonce=1", "realm=r, nonce=1, stale=true"],
            "the trunk rejected the configured username or password",
        ),
        (
            &["realm=r, nonce=1", "realm=r, nonce=2, stale=true", "realm=r, nonce=3, stale=true"],
            "the trunk rejects its own nonces as stale",
        ),
        (
            &["realm=r, nonce=1, algorithm=SHA-512-256"],
            "the trunk requires the digest algorithm SHA-512-256; only MD5 and SHA-256 are supported",
        ),
        (
            &["realm=r, nonce=1, qop=\"auth-int\""],
            "the trunk requires the digest qop auth-int; only auth is supported",
        ),
    ];
    for (challenges, text) in rows {
        let mut rig = Rig::dial(Transport::Udp);
        for (index, challenge) in challenges.iter().enumerate() {
            assert_eq!(rig.count("INVITE "), index + 1);
            let header = format!("WWW-Authenticate: Digest {challenge}\r\n");
            rig.respond("INVITE", 401, &header, "");
        }
        assert_eq!(rig.terminations()[0].text, text);
        assert_eq!(rig.terminations()[0].sip_code, Some(401));
    }
}

#[test]
fn a_redirect_is_followed_only_within_the_trunk_and_for_the_same_number() {
    let redirect = |rig: &mut Rig, contact: &str| {
        let response = rig.response("INVITE", 302, "", "").unwrap();
        rig.receive(&response.replace("<sip:b@10.0.0.1>", contact));
    };
    for (contact, has_rung, followed) in [
        ("<sip:1@10.0.0.1:5070>", false, Some("sip:1@10.0.0.1:5070")),
        ("<sip:1@10.6.6.6>, <sip:1@10.0.0.2;user=phone>;q=0.5", false, Some("sip:1@10.0.0.2:5060")),
        ("<sip:1@10.0.0.1:5070>", true, None),
        ("<sip:9@10.0.0.1:5070>", false, None),
        ("<sip:1@10.6.6.6>", false, None),
        ("<sip:1@elsewhere.example>", false, None),
        ("<sip:1@10.0.0.1:5070;transport=tcp>", false, None),
        ("<sip:1@10.0.0.1>", false, None),
    ] {
        let mut rig = Rig::dial(Transport::Udp);
        rig.respond("INVITE", if has_rung { 180 } else { 100 }, "", "");
        redirect(&mut rig, contact);
        let invites = rig.sent("INVITE ");
        assert_eq!(
            invites.get(1).and_then(|invite| invite.split(' ').nth(1)),
            followed,
            "{contact}"
        );
        assert_eq!(rig.terminations().len(), usize::from(followed.is_none()), "{contact}");
    }
    let mut rig = Rig::dial(Transport::Udp);
    (5070..5074).for_each(|port| redirect(&mut rig, &format!("<sip:1@10.0.0.1:{port}>")));
    assert_eq!((rig.count("INVITE "), rig.terminations()[0].sip_code), (4, Some(302)));
}
