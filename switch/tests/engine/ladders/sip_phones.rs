//! Calls with SIP phones.

use std::net::UdpSocket;

use yunling_switch_contract::{
    Command, ConversationHandle, DialPhone, HangUpReason, LegId, Orphan, PhoneId, Source, SrtpMode,
};

use super::inbound::carrier;
use super::support::rig::Rig;
use super::support::scripted_peer::{SDP, TIMEOUT};
use super::support::user_agent::{UserAgent, header, unused_address};

pub(crate) fn phone_id() -> PhoneId {
    PhoneId { account: "Acme".into(), user: "1001".into() }
}

pub(crate) fn dial(rig: &Rig, page: Option<&str>) {
    rig.send(Command::DialPhone(Box::new(call(rig, page))));
}

fn call(rig: &Rig, page: Option<&str>) -> DialPhone {
    DialPhone {
        leg: rig.leg.clone(),
        owner: ConversationHandle(7),
        phone: phone_id(),
        page: page.map(str::to_owned),
        from: String::new(),
        label: None,
        auto_answer: true,
        max_forwards: yunling_switch_contract::MAX_FORWARDS,
    }
}

/// Places a call from the phone and answers it. Returns the engine's tag.
pub(crate) fn place_call(rig: &Rig, phone: &mut UserAgent, sdp: &str) -> String {
    phone.identify("1001@Acme");
    phone.authenticate("INVITE", "secret", "", sdp);
    let call = rig.incoming();
    rig.accept(&call);
    rig.answer();
    phone.expect(200, "2 INVITE");
    phone.send("ACK", 2, "", "");
    call.dialog.local_tag
}

/// Calls a phone whose Via and Contact are unreachable.
async fn ringing_phone() -> (Rig, UserAgent, String) {
    let rig = Rig::start().await;
    let mut phone = UserAgent::udp(&rig, "127.0.0.1");
    phone.address = unused_address();
    phone.register("1001@Acme", "secret", "", 200);
    dial(&rig, None);
    let invite = phone.recv("INVITE");
    (rig, phone, invite)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_answered_elsewhere_is_not_missed() {
    let (rig, mut phone, invite) = ringing_phone().await;
    assert!(header(&invite, "Call-Info").ends_with(";answer-after=0"));
    phone.respond(&invite, "180 Ringing", "");
    rig.hang_up(HangUpReason::AnsweredElsewhere);
    assert!(header(&phone.recv("CANCEL"), "Reason").starts_with("SIP;cause=200"));
}

#[tokio::test(flavor = "multi_thread")]
async fn media_latches_and_carries_our_digits() {
    let (rig, mut phone, invite) = ringing_phone().await;
    let sdp = SDP
        .replace("127.0.0.1", "127.0.0.9")
        .replace("AVP 8", "AVP 8 96\r\na=rtpmap:96 telephone-event/8000");
    phone.pick_up(&invite, &sdp);
    rig.until("Answered").await;
    let port: u16 =
        invite.split("m=audio ").nth(1).unwrap().split(' ').next().unwrap().parse().unwrap();
    let rtp = UdpSocket::bind("127.0.0.1:0").unwrap();
    rtp.set_read_timeout(Some(TIMEOUT)).unwrap();
    rtp.send_to(&[0x80, 8, 0, 1, 0, 0, 0, 0, 0, 0, 0, 7, 0xD5], ("127.0.0.1", port)).unwrap();
    let (mut packet, mut events) = ([0; 200], Vec::new());
    let receive = |packet: &mut [u8]| {
        while let Err(error) = rtp.recv(packet) {
            assert_eq!(error.kind(), std::io::ErrorKind::Interrupted);
        }
    };
    receive(&mut packet);
    rig.send(Command::SendDtmf { leg: rig.leg.clone(), digits: "11#".into() });
    for _ in 0..1_000 {
        receive(&mut packet);
        if packet[1] & 0x7F == 96 {
            events.push((packet[4..8].to_vec(), packet[12]));
        }
        events.dedup();
        if events.len() == 3 {
            break;
        }
    }
    assert_eq!(events.iter().map(|event| event.1).collect::<Vec<_>>(), [1, 1, 11]);
}

#[tokio::test(flavor = "multi_thread")]
async fn every_form_of_hold_is_reported() {
    let (callee_rig, mut callee, invite) = ringing_phone().await;
    callee.pick_up(&invite, SDP);
    let caller_rig = Rig::start().await;
    let mut caller = UserAgent::udp(&caller_rig, "127.0.0.1");
    place_call(&caller_rig, &mut caller, SDP);
    let holds = [
        format!("{SDP}a=sendonly\r\n"),
        format!("{SDP}a=inactive\r\n"),
        SDP.replace("127.0.0.1", "0.0.0.0"),
    ];
    for (rig, mut phone) in [(callee_rig, callee), (caller_rig, caller)] {
        // The SDP of each re-INVITE and its ACK. The second resume has no offer.
        let steps = holds.iter().flat_map(|hold| {
            let hold = hold.as_str();
            [(hold, ""), (hold, ""), (SDP, ""), (hold, ""), ("", hold), ("", SDP)]
        });
        for (cseq, (offer, answer)) in (3..).zip(steps) {
            phone.send("INVITE", cseq, "", offer);
            phone.expect(200, &format!("{cseq} INVITE"));
            phone.send("ACK", cseq, "", answer);
        }
        rig.until_count("Resumed", 6).await;
        assert_eq!(rig.lines()[1..], ["Held", "Resumed"].repeat(6));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_forward_is_reported_before_the_end() {
    let (rig, mut phone, invite) = ringing_phone().await;
    phone.respond(&invite, "302 Moved", "");
    rig.until("Ended").await;
    rig.assert_ladder(&["Forwarded mock", "Ended Rejected 302 \"Moved\""]);
}

#[tokio::test(flavor = "multi_thread")]
async fn both_lines_receive_the_connected_identity() {
    let (mut rig, mut phone, invite) = ringing_phone().await;
    rig.send(Command::Identify { leg: rig.leg.clone(), user: "138".into() });
    phone.pick_up(&invite, SDP);
    rig.leg = LegId::new("CA2");
    let mut second_line = UserAgent::tcp(&rig);
    place_call(&rig, &mut second_line, SDP);
    rig.send(Command::Identify { leg: rig.leg.clone(), user: String::new() });
    for (mut phone, user) in [(phone, "138"), (second_line, "anonymous")] {
        let request = phone.recv("INVITE");
        assert_eq!(header(&request, "P-Asserted-Identity"), format!("<sip:{user}@127.0.0.1>"));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_second_line_may_replace_the_first_and_hang_up_before_the_result() {
    let (mut rig, mut phone, invite) = ringing_phone().await;
    phone.pick_up(&invite, SDP);
    rig.until("Answered").await;
    let (first, dialog) = (std::mem::replace(&mut rig.leg, LegId::new("CA2")), rig.dialog());
    let mut second_line = UserAgent::tcp(&rig);
    place_call(&rig, &mut second_line, SDP);
    let replaces = format!("{}%3Bfrom-tag%3Dhand%3Bto-tag%3D{}", dialog.call_id, dialog.local_tag);
    second_line.send("REFER", 3, &format!("Refer-To: <sip:138@Acme?Replaces={replaces}>\r\n"), "");
    rig.until(&format!("Transfer 138 Some({first})")).await;
    second_line.send("BYE", 4, "", "");
    rig.until("Ended RemoteBye").await;
    rig.send(Command::TransferResult { leg: rig.leg.clone(), code: 200 });
    rig.leg = first;
    rig.hang_up(HangUpReason::Normal);
    phone.respond_ok("BYE");
    rig.until("Ended LocalBye").await;
    assert_eq!(rig.lines().len(), 5, "{:?}", rig.lines());
}

#[tokio::test(flavor = "multi_thread")]
async fn early_requests_get_no_response_that_ends_the_dialog() {
    let rig = Rig::start().await;
    let mut caller = carrier(&rig);
    caller.send("INVITE", 1, "", SDP);
    rig.accept(&rig.incoming());
    rig.send(Command::Ring { leg: rig.leg.clone() });
    caller.expect(180, "1 INVITE");
    let rows = [
        ("INFO", 200),
        ("OPTIONS", 200),
        ("UPDATE", 200),
        ("NOTIFY", 405),
        ("MESSAGE", 405),
        ("REFER", 405),
        ("UNKNOWN", 501),
    ];
    for (cseq, (method, status)) in (2..).zip(rows) {
        caller.send(method, cseq, "", "");
        caller.expect(status, &format!("{cseq} {method}"));
    }
    rig.answer();
    caller.expect(200, "1 INVITE");
}

#[tokio::test(flavor = "multi_thread")]
async fn transfers_are_reported_and_their_results_notified() {
    let (mut rig, mut phone, invite) = ringing_phone().await;
    phone.pick_up(&invite, SDP);
    let first = std::mem::replace(&mut rig.leg, LegId::new("CA2"));
    let mut second_line = UserAgent::tcp(&rig);
    second_line.identify("1001@Acme");
    second_line.authenticate("INVITE", "secret", "", SDP);
    let consultation = rig.incoming();
    rig.accept(&consultation);
    rig.answer();
    second_line.expect(200, "2 INVITE");
    rig.leg = first;
    let replaces = |tag: &str| {
        format!("Refer-To: <sip:1003@Acme?Replaces={}%3Bto-tag%3D{tag}>\r\n", second_line.call_id)
    };
    let expect_notify = |phone: &mut UserAgent, status: &str| {
        while !phone.respond_ok("NOTIFY").contains(&format!("\r\n\r\nSIP/2.0 {status}")) {}
    };

    phone.send("REFER", 1, "Refer-To: <sip:1002@Acme>\r\n", "");
    phone.expect(202, "1 REFER");
    expect_notify(&mut phone, "100");
    rig.until("Transfer 1002 None").await;
    rig.send(Command::TransferResult { leg: rig.leg.clone(), code: 486 });
    expect_notify(&mut phone, "486");
    phone.send("REFER", 2, &replaces("unknown"), "");
    expect_notify(&mut phone, "481");
    rig.until("Transfer  None").await;
    phone.send("REFER", 3, &replaces(&consultation.dialog.local_tag), "");
    rig.until("Transfer 1003 Some(CA2)").await;
    rig.send(Command::TransferResult { leg: rig.leg.clone(), code: 200 });
    rig.hang_up(HangUpReason::Normal);
    expect_notify(&mut phone, "200");
    phone.respond_ok("BYE");
    assert_eq!(rig.count("Transfer").0, 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn phones_and_carriers_are_distinguished_at_a_trunks_address() {
    let rig = Rig::start().await;
    let mut agent = carrier(&rig);
    for address in ["1001@Acme", "1001.Acme@127.0.0.1"] {
        agent.identify(address);
        agent.authenticate("INVITE", "wrong", "", SDP);
        agent.expect(403, "2 INVITE");
        agent.new_call();
        agent.authenticate("INVITE", "secret", "", SDP);
        assert_eq!(rig.incoming().source, Source::Phone(phone_id()));
    }
    agent.identify("13800138000@sbc01");
    agent.send("INVITE", 1, "", SDP);
    let call = rig.incoming();
    assert_eq!(call.source, Source::Trunks(vec!["a".into()]));
    rig.accept(&call);
    rig.answer();
    agent.expect(200, "1 INVITE");
    agent.send("REFER", 2, "Refer-To: <sip:1002@Acme>\r\n", "");
    agent.expect(405, "2 REFER");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_orphan_gets_its_bye_behind_a_nat() {
    let (rig, mut phone, invite) = ringing_phone().await;
    phone.pick_up(&invite, SDP);
    rig.until("Answered").await;
    let orphan = Box::new(Orphan::Phone { dialog: rig.dialog() });
    rig.send(Command::EndOrphan { leg: LegId::new("CA2"), owner: ConversationHandle(7), orphan });
    phone.respond_ok("BYE");
    rig.until("Reaped Ended").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_label_stays_text_and_leaves_the_number_visible() {
    let mut rig = Rig::start().await;
    let mut phone = UserAgent::tcp(&rig);
    phone.register("1001@Acme", "secret", "", 200);
    for (label, from, expected) in [
        ("售后", "138", r#""售后 138" <sip:138@"#),
        ("a\"<b>\r\nX:\0\\", "", r#""a\"<b>  X: \\" <sip:anonymous@"#),
        (&"长".repeat(99), "139", &format!("\"{} 139\" <sip:139@", "长".repeat(32))),
    ] {
        rig.leg = LegId::new(format!("CA-{from}"));
        let dial = DialPhone { label: Some(label.into()), from: from.into(), ..call(&rig, None) };
        rig.send(Command::DialPhone(Box::new(dial)));
        let invite = phone.recv("INVITE");
        assert!(header(&invite, "From").starts_with(expected), "{invite}");
        // The ACK shows that we can read the header when it comes back.
        phone.pick_up(&invite, SDP);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn required_srtp_allows_no_plain_call_in_either_direction() {
    let rig = Rig::start().await;
    *rig.events.phone_srtp.lock() = SrtpMode::Required;
    let mut phone = UserAgent::udp(&rig, "127.0.0.1");
    phone.identify("1001@Acme");
    phone.authenticate("INVITE", "secret", "", SDP);
    assert!(header(&phone.expect(488, "2 INVITE"), "Warning").contains("SRTP"));
    phone.register("1001@Acme", "secret", "", 200);
    dial(&rig, None);
    let invite = phone.recv("INVITE");
    assert!(invite.contains("RTP/SAVP") && invite.contains("a=crypto:"), "{invite}");
    phone.pick_up(&invite, SDP);
    phone.respond_ok("BYE");
}
