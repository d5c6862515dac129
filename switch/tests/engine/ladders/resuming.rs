//! Calls that another engine takes over with a re-INVITE.

use std::time::Duration;

use yunling_switch_contract::{
    Codec, Command, ConversationHandle, DialogOrigin, DialogState, Engine, HangUpReason, Orphan,
    Peer, Resume, TlsTrust, Transport,
};

use super::inbound::trunk;
use super::orphans::{killed_at, restart};
use super::support::carrier::Step::{
    Check, CheckReinvite, Recv, RecvStatus, Respond, RespondSdp, Send,
};
use super::support::carrier::{AUDIO, Carrier, free_port};
use super::support::phone::{PCMA, Phone};
use super::support::rig::{Rig, config, listen, peer, wait_for, with_password};
use super::support::scripted_peer::SDP;
use super::support::scripted_tcp_peer::ScriptedTcpPeer;
use super::support::tls_relay::{Identity, TlsRelay};
use super::support::user_agent::{UserAgent, header};

/// An engine at 127.0.0.2.
async fn other_node() -> Rig {
    let mut config = config();
    config.sip_listen =
        vec![listen(Transport::Udp, "127.0.0.2:0"), listen(Transport::Tcp, "127.0.0.2:0")];
    config.rtp.address = [127, 0, 0, 2].into();
    config.rtp.advertised = config.rtp.address;
    Rig::with(config).await
}

fn resume(rig: &Rig, peer: Peer, dialog: DialogState) {
    let (leg, owner, codecs) = (rig.leg.clone(), ConversationHandle(7), vec![Codec::Pcma]);
    rig.send(Command::Resume(Box::new(Resume { leg, owner, peer, dialog, codecs })));
}

/// Returns the peer and the stored dialog of an outbound call whose engine has gone.
async fn interrupted_call() -> (Phone, DialogState) {
    let (rig, mut phone) = (Rig::start().await, Phone::new());
    rig.dial(peer(phone.sip.port()));
    phone.recv_invite();
    phone.respond_with_sdp("200 OK", PCMA);
    phone.sip.recv("ACK");
    rig.abandon().await;
    assert_eq!(rig.events.dialogs.lock().len(), 1, "a plain call is stored once");
    (phone, rig.dialog())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_survives_a_restart_and_then_moves_to_another_node() {
    let carrier = Carrier::start(&[
        Recv("INVITE"),
        RespondSdp("200 OK", AUDIO),
        Recv("ACK"),
        CheckReinvite("CSeq: 2[0-9]{4} INVITE"),
        Respond("401 Unauthorized", "WWW-Authenticate: Digest realm=\"r\", nonce=\"n\"\n"),
        Recv("ACK"),
        CheckReinvite("Authorization: Digest"),
        RespondSdp("200 OK", AUDIO),
        Recv("ACK"),
        CheckReinvite("UDP 127.0.0.2:.*CSeq: 4[0-9]{4} INVITE.*@127.0.0.2:.*c=IN IP4 127.0.0.2"),
    ])
    .await;
    let (port, peer) = (free_port(), with_password(peer(carrier.port)));
    let dialog = killed_at("Answered", port, peer.clone()).await.dialog();
    let restarted = restart(port).await;
    resume(&restarted, peer.clone(), dialog);
    restarted.until("Answered PCMA 20 keys").await;
    restarted.abandon().await;
    // sipp responds only to a call's first address, so its scenario ends with this re-INVITE.
    let other = other_node().await;
    resume(&other, peer, restarted.dialog());
    carrier.assert_passed().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_tls_dialog_is_resumed_over_tls() {
    let carrier = Carrier::over_tcp(&[
        Recv("INVITE"),
        RespondSdp("200 OK", AUDIO),
        Recv("ACK"),
        CheckReinvite("Via: SIP/2.0/TLS .*Contact: <[^>]*;transport=tls>.*c=IN IP4 127.0.0.2"),
        RespondSdp("200 OK", AUDIO),
        Check("ACK", "Via: SIP/2.0/TLS "),
        Send("BYE", 1, ""),
        RecvStatus(200),
    ])
    .await;
    let identity = Identity::new("127.0.0.1");
    let mut relay = TlsRelay::start(&identity, carrier.port).await;
    let over_udp = Peer { trust: TlsTrust::Authorities(identity.pem()), ..peer(relay.port) };
    let (first, second) = (Rig::start().await, other_node().await);
    first.dial(Peer { transport: Transport::Tls, ..over_udp.clone() });
    wait_for(|| carrier.messages().contains("ACK sip:").then_some(()));
    first.abandon().await;
    relay.disconnect().await;
    // The dialog's transport counts, not the trunk's.
    resume(&second, over_udp, first.dialog());
    second.until("Ended").await;
    carrier.assert_passed().await;
    second.assert_ladder(&["Answered PCMA 20 keys", "Ended RemoteBye"]);
    assert_eq!(relay.handshake_count(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_inbound_tcp_call_is_resumed_at_its_via_its_route_or_its_trunk() {
    for listening in 0..3 {
        let (first, second) = (Rig::start().await, other_node().await);
        let (mut caller, mut server) = (UserAgent::tcp(&first), ScriptedTcpPeer::new().await);
        let [via_port, route_port, trunk_port] =
            [0, 1, 2].map(|index| if index == listening { server.port() } else { free_port() });
        caller.address.set_port(via_port);
        first.switch.set_trunks(vec![trunk("a", trunk_port)]);
        let route = format!("Record-Route: <sip:127.0.0.1:{route_port};lr>\r\n");
        caller.send("INVITE", 1, &route, SDP);
        first.accept(&first.incoming());
        first.answer();
        let ok = caller.expect(200, "1 INVITE");
        first.abandon().await;
        resume(&second, peer(trunk_port), first.dialog());
        let invite = server.recv("INVITE").await;
        assert!(header(&invite, "Via").starts_with("SIP/2.0/TCP 127.0.0.2:"), "{invite}");
        assert_eq!(header(&invite, "From"), header(&ok, "To"));
        server.respond(&invite, "200 OK", "", SDP).await;
        server.recv("ACK").await;
        second.hang_up(HangUpReason::Normal);
        let bye = server.recv("BYE").await;
        server.respond(&bye, "200 OK", "", "").await;
        second.until("Ended").await;
        second.assert_ladder(&["Answered PCMA 20", "Ended LocalBye"]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_resumed_leg_plays_audio_and_follows_its_peer() {
    let ((mut phone, dialog), rig) = (interrupted_call().await, other_node().await);
    resume(&rig, peer(phone.sip.port()), dialog);
    phone.recv_invite();
    phone.respond_with_sdp("200 OK", PCMA);
    rig.until("Answered").await;
    phone.rebind_rtp();
    phone.reinvite(1, PCMA, "sendrecv");
    rig.play(1, 100);
    wait_for(|| phone.take_received().contains(&(PCMA, vec![0x55; 160])).then_some(()));
    assert!(rig.dialog().remote_target.starts_with("sip:phone@"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_without_a_free_port_ends_the_call() {
    let ((mut phone, dialog), rig) = (interrupted_call().await, other_node().await);
    let _all: Vec<_> = std::iter::from_fn(|| rig.switch.reserve_port(0)).collect();
    resume(&rig, peer(phone.sip.port()), dialog);
    phone.accept_bye();
    rig.until("Ended NoCapacity").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn another_node_sends_a_phones_bye_to_its_stored_source() {
    let ((mut phone, mut dialog), rig) = (interrupted_call().await, other_node().await);
    let udp = Some(([127, 0, 0, 1], phone.sip.port()).into());
    (dialog.origin, dialog.session) = (Some(DialogOrigin { udp, invite: None }), None);
    dialog.remote_target = format!("sip:1001@127.0.0.1:{}", free_port());
    let orphan = Box::new(Orphan::Phone { dialog });
    rig.send(Command::EndOrphan { leg: rig.leg.clone(), owner: ConversationHandle(7), orphan });
    phone.accept_bye();
    rig.until("Reaped Ended").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restarted_node_asks_a_trunk_to_retry_its_refresh() {
    let rig = Rig::start().await;
    let mut carrier = super::inbound::carrier(&rig);
    carrier.to += ";tag=earlier";
    let rows = [(60, "INVITE", 491), (60, "INFO", 500), (60, "BYE", 481), (0, "UPDATE", 481)];
    for (cseq, (seconds, method, status)) in (1..).zip(rows) {
        rig.switch.expect_resumes_for(Duration::from_secs(seconds));
        carrier.send(method, cseq, "", "");
        carrier.expect(status, &format!("{cseq} {method}"));
    }
}
