//! Dialogs of the node at 10.0.0.9 that the node at 10.0.0.7 takes over.

use yunling_switch_contract::{DialogState, SrtpMode};

use super::*;

const RECORD_ROUTE: &str = "Record-Route: <sip:a;lr>, <sip:b;lr>\r\nRecord-Route: <sip:c;lr>\r\n";

impl Rig {
    /// A call that has not started, on the node at `ip`.
    fn node(ip: &str, dialog: &DialogState, transport: Transport) -> Self {
        let dialled = Self::dial(transport);
        let advertised = format!("{ip}:5060").parse().unwrap();
        let local = LocalEndpoint { advertised, ..dialled.call.invite.local };
        let ids = IdSource::new(&[3; 32]).restored(&LegId::new("CA1"), dialog);
        let invite = Invite::inbound(ids, dialog, Some(&peer(transport)), local);
        let rtp = format!("{ip}:{}000", &ip[7..]).parse().unwrap();
        let session = Session::new(1, rtp, vec![Codec::Pcma]).with_srtp(SrtpMode::Optional);
        let call =
            Call::new(invite, dialled.trunk, dialled.call.authorizer, session, Timers::default());
        Self { call, out: Vec::new(), now: dialled.now, trunk: dialled.trunk }
    }

    fn answered_inbound(sdp: &str) -> Self {
        let invite = Message::parse(&format!(
            "INVITE sip:2@10.0.0.9 SIP/2.0\r\nVia: SIP/2.0/UDP 10.0.0.1;branch=z9hG4bKi\r\n\
             From: <sip:1@10.0.0.1>;tag=b\r\nTo: <sip:2@10.0.0.9>\r\nCall-ID: c\r\n\
             CSeq: 1 INVITE\r\nContact: <sip:b@10.0.0.1>\r\n{RECORD_ROUTE}\r\n{sdp}"
        ));
        let trunk = Self::dial(Transport::Udp).trunk;
        let server =
            InviteServer::start(invite, trunk, "a".into(), Timers::default(), &mut Vec::new());
        let mut rig = Self::node("10.0.0.9", &server.dialog(), Transport::Udp);
        rig.call.accept(server, rig.now, &mut rig.out);
        rig.call.answer(rig.now, &mut rig.out);
        rig.receive_request("ACK", 1, "", "");
        rig
    }

    fn answered_outbound() -> Self {
        let mut rig = Self::dial(Transport::Udp);
        rig.respond("INVITE", 200, RECORD_ROUTE, SDP);
        rig
    }

    /// The dialog that was reported with the answer.
    fn stored(&self) -> DialogState {
        let dialog = self.out.iter().find_map(|output| match output {
            Output::Answered { dialog, .. } => Some(*dialog.clone()),
            _ => None,
        });
        dialog.unwrap()
    }

    fn last_reinvite(&self) -> Message {
        Message::parse(&self.sent("INVITE ").pop().unwrap())
    }
}

/// Resumes a dialog that was stored `age_ms` ago.
fn resume(dialog: DialogState, age_ms: u64) -> Rig {
    let transport = dialog.session.as_ref().map_or(Transport::Udp, |session| session.transport);
    let mut rig = Rig::node("10.0.0.7", &dialog, transport);
    let deadline = rig.now + rig.call.timers.resume_timeout();
    rig.call.resume(dialog, deadline, (rig.now, age_ms), &mut rig.out);
    rig.advance(0);
    rig
}

fn resuming() -> Rig {
    resume(Rig::answered_outbound().stored(), 0)
}

fn sdp_version(message: &Message) -> u32 {
    message.sdp().unwrap().split(' ').nth(2).unwrap().parse().unwrap()
}

#[test]
fn the_parties_and_routes_keep_their_order_and_the_addresses_are_ours() {
    for (is_inbound, is_held) in [(false, false), (false, true), (true, false), (true, true)] {
        let mut first =
            if is_inbound { Rig::answered_inbound(SDP) } else { Rig::answered_outbound() };
        let mut dialog = first.stored();
        if is_held {
            let hold = format!("{SDP}a=sendonly\r\n");
            first.receive_request("INVITE", 2, "Contact: <sip:held@10.0.0.1>\r\n", &hold);
            dialog = *first.call.take_changed_dialog().unwrap();
        }
        let invite = resume(dialog, 0).last_reinvite();
        let user = if is_held { "held" } else { "b" };
        assert_eq!(invite.request_uri(), format!("sip:{user}@10.0.0.1"));
        let from = format!("<sip:2@10.0.0.9>;tag={}", first.call.invite.ids.tag);
        assert_eq!(invite.header("From"), Some(from.as_str()));
        assert_eq!(invite.header("To"), Some("<sip:1@10.0.0.1>;tag=b"));
        let routes: String = invite.headers("Route").map(|route| &route[5..6]).collect();
        assert_eq!(routes, if is_inbound { "abc" } else { "cba" });
        assert!(invite.header("Via").unwrap().starts_with("SIP/2.0/UDP 10.0.0.7:5060;"));
        assert_eq!(invite.contact(), Some("sip:2@10.0.0.7:5060"));
        let sdp = invite.sdp().unwrap();
        let origin = format!("o=- 1 {} IN IP4 10.0.0.9", sdp_version(&invite));
        for part in [&origin, "c=IN IP4 10.0.0.7", "m=audio 7000 ", "a=sendrecv"] {
            assert!(sdp.contains(part), "{part}: {sdp}");
        }
        assert!(!sdp.contains("only") && !sdp.contains("crypto"), "{sdp}");
    }
}

#[test]
fn refreshes_and_holds_need_no_write_and_their_numbers_are_not_reused() {
    let mut first = Rig::answered_inbound(SDP);
    for (cseq, direction) in (2..50).zip(["sendonly", "sendrecv"].into_iter().cycle()) {
        first.receive_request("UPDATE", cseq, "", &format!("{SDP}a={direction}\r\n"));
        first.advance(900_000);
        first.respond("INVITE", 200, "", SDP);
        assert_eq!(first.call.take_changed_dialog(), None);
    }
    let (last, next) = (first.last_reinvite(), resume(first.stored(), 0).last_reinvite());
    assert!(next.cseq() > last.cseq() && sdp_version(&next) > sdp_version(&last));
}

#[test]
fn a_second_rescue_passes_the_first_whatever_that_stored() {
    let original = Rig::answered_inbound(SDP).stored();
    let mut first = resume(original.clone(), 6_000);
    let pending = *first.call.take_changed_dialog().unwrap();
    first.respond("INVITE", 200, "", SDP);
    let last = first.last_reinvite();
    for (dialog, age_ms, acks) in [(original, 6_500, 0), (pending, 0, 1), (first.stored(), 0, 0)] {
        let second = resume(dialog, age_ms);
        let next = second.last_reinvite();
        assert!(next.cseq() > last.cseq() && sdp_version(&next) > sdp_version(&last));
        assert_ne!(next.branch(), last.branch());
        assert_eq!(second.sent("ACK "), first.sent("ACK ")[..acks]);
    }
}

#[test]
fn the_offer_keeps_its_streams_and_payload_types_but_not_its_key() {
    let media = format!(
        "m=video 5000 RTP/AVP 31\r\nm=audio 4000 RTP/SAVP 97 96\r\na=rtpmap:97 PCMA/8000\r\n\
         a=rtpmap:96 telephone-event/8000\r\na=crypto:3 AES_CM_128_HMAC_SHA1_32 inline:{}\r\n\
         m=image 6000 udptl t38",
        "A".repeat(40)
    );
    let sdp = SDP.replace("m=audio 4000 RTP/AVP 8", &media);
    let key = |message: &str| {
        message.split_once("3 AES_CM_128_HMAC_SHA1_32 inline:").unwrap().1[..40].to_owned()
    };
    let streams = |message: &str| {
        message.lines().filter(|line| line.starts_with("m=")).collect::<Vec<_>>().join("|")
    };
    let first = Rig::answered_inbound(&sdp);
    let old_key = key(&first.sent("SIP/2.0 200")[0]);
    assert!(!format!("{:?}", first.stored()).contains(&old_key));

    let mut rig = resume(first.stored(), 0);
    let offer = rig.sent("INVITE ").remove(0);
    let expected = "m=video 0 RTP/AVP 31|m=audio 7000 RTP/SAVP 97 96|m=image 0 udptl t38";
    assert_eq!(streams(&offer), expected);
    assert_ne!(key(&offer), old_key);
    rig.respond("INVITE", 200, "", &sdp);
    let Some(Output::Answered { negotiated, .. }) = rig.out.last() else { panic!("no answer") };
    assert_eq!((negotiated.dynamic_type, negotiated.telephone_event), (Some(97), Some(96)));
    let key_in_use = negotiated.srtp.unwrap().local.0;
    assert_eq!(base64::Engine::encode(&base64::prelude::BASE64_STANDARD, key_in_use), key(&offer));
    rig.receive_request("INVITE", 2, "", "");
    assert_eq!(streams(&rig.sent("SIP/2.0 200")[0]), expected.replace("97", "8"));

    let mut rig = resume(first.stored(), 0);
    rig.respond("INVITE", 200, "", SDP);
    assert_eq!(rig.terminations()[0].kind, TerminationKind::NoCommonMedia, "no plain RTP");
}

#[test]
fn a_tls_dialog_ignores_a_route_over_udp() {
    let mut first = Rig::dial(Transport::Tls);
    first.respond("INVITE", 200, "Record-Route: <sip:10.0.0.1;transport=udp;lr>\r\n", SDP);
    let rig = resume(first.stored(), 0);
    let [Output::Send(invite)] = &rig.out[..] else { panic!("{:?}", rig.out) };
    assert_eq!(invite.hop, Hop::Known(first.trunk));
}

#[test]
fn a_temporary_refusal_is_retried() {
    for (status, headers) in [
        (407, "Proxy-Authenticate: Digest realm=r, nonce=n\r\n"),
        (422, "Min-SE: 3600\r\n"),
        (491, ""),
        (500, ""),
        (500, "Retry-After: 9\r\n"),
    ] {
        let mut rig = resuming();
        let refused = rig.last_reinvite().cseq();
        rig.respond("INVITE", status, headers, "");
        rig.advance(4_000);
        assert!(rig.last_reinvite().cseq() > refused, "{status}");
        rig.respond("INVITE", 200, "", SDP);
        rig.advance(60_000);
        assert_eq!(
            (rig.answer_count(), rig.count("ACK "), rig.count("BYE ")),
            (1, 2, 0),
            "{status}"
        );
    }
}

#[test]
fn a_failure_ends_the_leg_in_time_and_the_dialog_if_it_exists() {
    use TerminationKind::{LocalBye, NoCommonMedia, NoReply, Rejected, RemoteBye};
    let rows: [(fn(&mut Rig), _, _); 9] = [
        (|_| (), NoReply, true),
        (|rig| rig.respond("INVITE", 100, "", ""), NoReply, true),
        (|rig| rig.respond("INVITE", 200, "", ""), NoCommonMedia, true),
        (|rig| rig.respond("INVITE", 408, "", ""), Rejected, true),
        (|rig| rig.respond("INVITE", 481, "", ""), Rejected, false),
        (|rig| rig.respond("INVITE", 488, "", ""), Rejected, true),
        (|rig| rig.respond("INVITE", 491, "", ""), Rejected, true),
        (|rig| rig.receive_request("BYE", 1, "", ""), RemoteBye, false),
        (Rig::hang_up, LocalBye, true),
    ];
    for (row, (event, kind, sends_bye)) in rows.into_iter().enumerate() {
        let mut rig = resuming();
        rig.advance(2_000);
        event(&mut rig);
        rig.advance(2_500);
        assert_eq!((rig.terminations()[0].kind, rig.count("BYE ") > 0), (kind, sends_bye), "{row}");
        rig.respond("INVITE", 200, "", SDP);
        rig.advance(40_000);
        assert_eq!((rig.answer_count(), rig.terminations().len()), (0, 1), "{row}");
        assert!(rig.call.is_finished(), "{row}");
    }
}

#[test]
fn the_peers_offer_resumes_the_call_if_it_wins_a_glare() {
    let mut rig = resuming();
    rig.receive_request("INVITE", 1, "", SDP);
    assert_eq!(rig.count("SIP/2.0 491"), 1);
    rig.respond("INVITE", 491, "", "");
    rig.receive_request("INVITE", 2, "", SDP);
    rig.receive_request("ACK", 2, "", "");
    assert!(rig.sent("SIP/2.0 200")[0].contains("c=IN IP4 10.0.0.7"));
    rig.advance(60_000);
    assert_eq!((rig.answer_count(), rig.count("INVITE "), rig.count("BYE ")), (1, 1, 0));
}

#[test]
fn a_resumed_call_is_an_ordinary_one_even_from_an_older_releases_dialog() {
    let dialog = Rig::answered_outbound().stored();
    for dialog in [dialog.clone(), DialogState { session: None, ..dialog }] {
        let mut rig = resume(dialog, 0);
        rig.respond("INVITE", 200, "Allow: UPDATE\r\nSession-Expires: 90;refresher=uac\r\n", SDP);
        rig.receive_request("INFO", 7, "Content-Type: application/dtmf\r\n", "5");
        assert_eq!(rig.out.last(), Some(&Output::Dtmf('5')));
        rig.advance(45_000);
        rig.respond("UPDATE", 481, "", "");
        rig.respond("BYE", 200, "", "");
        assert_eq!(rig.terminations()[0].kind, TerminationKind::SessionExpired);
    }
}
