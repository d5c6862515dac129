//! WebPhones: SIP over a WebSocket, and WebRTC media. A page is a browser tab that runs the phone.

use std::io::{self, Read, Write};
use std::net::UdpSocket;
use std::sync::mpsc;
use std::time::{Duration, Instant};

use str0m::change::SdpOffer;
use str0m::net::{Protocol, Receive};
use str0m::rtp::RtpWrite;
use str0m::{Candidate, Event, Input, Output, Rtc};
use yunling_switch_contract::{Command, Engine, HangUpReason, LegId, WebSocket, WebSocketInput};

use super::sip_phones::{dial, phone_id};
use super::support::phone::{PCMA, Phone};
use super::support::rig::{Rig, peer, wait_for};
use super::support::scripted_peer::{SDP, TIMEOUT};
use super::support::user_agent::{UserAgent, unused_address};

struct Socket(Box<dyn WebSocketInput>, mpsc::Receiver<String>);

impl Read for Socket {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.1.recv_timeout(TIMEOUT).map_err(io::Error::other)?.as_bytes().read(buffer)
    }
}

impl Write for Socket {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        assert!(self.0.receive(bytes));
        Ok(bytes.len())
    }
    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn open(rig: &Rig, page: &str) -> UserAgent {
    let (sender, receiver) = mpsc::sync_channel(64);
    let (remote, send) = (unused_address(), Box::new(move |text| sender.try_send(text).is_ok()));
    let input =
        rig.switch.open_websocket(WebSocket { remote, phone: phone_id(), page: page.into(), send });
    let mut agent = UserAgent::new(Socket(input.unwrap(), receiver), remote);
    agent.register("1001.Acme@crm.example", "secret", "", 200);
    agent
}

fn reconnect(rig: &Rig, page: &str) {
    rig.send(Command::Reconnect { leg: rig.leg.clone(), page: page.into(), auto_answer: true });
}

/// A browser's media, which sends back the audio that it receives.
struct Echo(Rtc, UdpSocket);

impl Echo {
    /// Answers the next INVITE, without candidates.
    fn answer(page: &mut UserAgent) -> Self {
        let invite = page.recv("INVITE");
        let (echo, sdp) = Self::new(&invite);
        page.pick_up(&invite, &sdp);
        echo
    }

    /// Returns the peer and its SDP answer.
    fn new(invite: &str) -> (Self, String) {
        let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
        socket.set_nonblocking(true).unwrap();
        let mut rtc =
            Rtc::builder().set_rtp_mode(true).enable_pcma(true, false).build(Instant::now());
        let offer = SdpOffer::from_sdp_string(invite.split_once("\r\n\r\n").unwrap().1).unwrap();
        let sdp = rtc.sdp_api().accept_offer(offer).unwrap().to_sdp_string();
        rtc.add_local_candidate(Candidate::host(socket.local_addr().unwrap(), "udp").unwrap());
        (Self(rtc, socket), sdp)
    }

    fn connect(&mut self, rig: &Rig) {
        wait_for(|| {
            self.run();
            (rig.count("Answered").0 > 0).then_some(())
        });
    }

    fn run(&mut self) {
        let (Self(rtc, socket), mut buffer) = (self, [0; 2_000]);
        rtc.handle_input(Input::Timeout(Instant::now())).unwrap();
        loop {
            match rtc.poll_output().unwrap() {
                Output::Transmit(packet) => {
                    socket.send_to(&packet.contents, packet.destination).unwrap();
                }
                Output::Event(Event::RtpPacket(packet)) => {
                    let echo = RtpWrite::new(
                        packet.header.payload_type,
                        packet.seq_no,
                        packet.header.timestamp,
                        Instant::now(),
                        packet.payload,
                    );
                    rtc.direct_api().stream_tx_by_mid("0".into(), None).unwrap().write_rtp(echo);
                }
                Output::Event(_) => {}
                Output::Timeout(_) => {
                    let Ok((length, from)) = socket.recv_from(&mut buffer) else { return };
                    let datagram = Receive::new(
                        Protocol::Udp,
                        from,
                        socket.local_addr().unwrap(),
                        &buffer[..length],
                    );
                    rtc.handle_input(Input::Receive(Instant::now(), datagram.unwrap())).unwrap();
                }
            }
        }
    }

    #[track_caller]
    fn assert_echoes(&mut self, customer: &mut Phone, code: u8) {
        wait_for(|| {
            customer.send_frame(PCMA, code);
            std::thread::sleep(Duration::from_millis(10));
            self.run();
            customer.take_received().contains(&(PCMA, vec![code; 160])).then_some(())
        });
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_answered_leg_survives_its_socket_and_moves_between_pages() {
    let (mut rig, mut customer) = (Rig::start().await, Phone::new());
    rig.dial(peer(customer.sip.port()));
    customer.recv_invite();
    customer.respond_with_sdp("200 OK", PCMA);
    let customer_leg = std::mem::replace(&mut rig.leg, LegId::new("CA2"));
    let mut first = open(&rig, "a");
    dial(&rig, Some("a"));
    rig.send(Command::SetAudioSources {
        leg: rig.leg.clone(),
        sources: vec![customer_leg.clone()],
    });
    rig.send(Command::SetAudioSources { leg: customer_leg, sources: vec![rig.leg.clone()] });
    let mut echo = Echo::answer(&mut first);
    drop(first);
    assert!(rig.events.bindings.lock().is_empty());
    echo.assert_echoes(&mut customer, 1);

    let mut second = open(&rig, "b");
    reconnect(&rig, "unknown");
    reconnect(&rig, "b");
    Echo::answer(&mut second).assert_echoes(&mut customer, 2);
    reconnect(&rig, "b");
    second.respond_ok("BYE");
    let invite = second.recv("INVITE");
    second.respond(&invite, "486 Busy Here", "");
    second.recv("ACK");
    reconnect(&rig, "b");
    Echo::answer(&mut second).assert_echoes(&mut customer, 3);
    drop(second);
    rig.hang_up(HangUpReason::Normal);
    rig.until("Ended").await;
    assert_eq!(rig.lines(), ["Answered PCMA 20", "Trying", "Answered PCMA 20", "Ended LocalBye"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_page_whose_media_never_connects_fails_however_often_it_reconnects() {
    let mut config = super::support::rig::config();
    config.timers.one_second = Duration::from_millis(200);
    let rig = Rig::with(config).await;
    let mut page = open(&rig, "a");
    dial(&rig, Some("a"));
    // The page answers every new dialog, until it gets a request that is not for a replaced one.
    wait_for(|| {
        let request = page.recv("");
        if request.starts_with("INVITE") {
            page.respond(&request, "200 OK", &Echo::new(&request).1);
        } else if request.starts_with("ACK") {
            std::thread::sleep(Duration::from_millis(200));
            reconnect(&rig, "a");
        }
        (request.contains("cause=41") || rig.count("Ended").0 > 0).then_some(())
    });
    rig.until("Ended").await;
    rig.assert_ladder(&["Trying", "Ended MediaFailed \"ICE and DTLS did not connect\""]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_ended_before_its_media_connects_is_not_reported_as_answered() {
    let mut rig = Rig::start().await;
    let mut page = open(&rig, "a");
    dial(&rig, Some("a"));
    Echo::answer(&mut page);
    page.send("BYE", 1, "", "");
    rig.until("Ended").await;
    rig.leg = LegId::new("CA2");
    dial(&rig, Some("a"));
    Echo::answer(&mut page);
    rig.hang_up(HangUpReason::Normal);
    page.respond_ok("BYE");
    rig.until_count("Ended", 2).await;
    assert_eq!(
        rig.lines(),
        ["Trying", "Ended MediaFailed", "Trying", "Ended CancelledAfterAnswer"]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_silent_holding_page_is_probed() {
    let mut config = super::support::rig::config();
    config.rtp.silence_timeout = Duration::from_millis(300);
    let rig = Rig::with(config).await;
    let mut page = open(&rig, "a");
    dial(&rig, Some("a"));
    let invite = page.recv("INVITE");
    let (mut echo, sdp) = Echo::new(&invite);
    page.pick_up(&invite, &sdp.replace("a=sendrecv", "a=sendonly"));
    echo.connect(&rig);
    let probe = page.recv("OPTIONS");
    page.respond(&probe, "481 Call Does Not Exist", "");
    rig.until("MediaLost").await;
    assert_eq!(rig.lines(), ["Trying", "Answered PCMA 20", "Held", "MediaLost"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ringing_leg_survives_its_socket_until_it_is_hung_up() {
    let rig = Rig::start().await;
    for (count, name) in [(1, "a"), (2, "b")] {
        let mut page = open(&rig, name);
        if count == 1 {
            dial(&rig, Some(name));
        } else {
            reconnect(&rig, name);
        }
        let invite = page.recv("INVITE");
        page.respond(&invite, "180 Ringing", "");
        rig.until_count("Ringing", count).await;
    }
    rig.hang_up(HangUpReason::Normal);
    rig.until("Ended").await;
    rig.assert_ladder(&["Ringing 180", "Ringing 180", "Ended Cancelled"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_socket_is_limited_to_its_phone_and_to_encrypted_media() {
    let rig = Rig::start().await;
    super::inbound::carrier(&rig);
    let mut page = open(&rig, "a");
    for (method, address) in [("REGISTER", "1002@Acme"), ("INVITE", "13800138000@127.0.0.1")] {
        page.identify(address);
        page.send(method, 1, "", "");
        page.expect(403, &format!("1 {method}"));
    }
    dial(&rig, Some("a"));
    let invite = page.recv("INVITE");
    page.pick_up(&invite, SDP);
    page.respond_ok("BYE");
    rig.until("Ended NoCommonMedia").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_ice_candidate_has_the_configured_address() {
    let mut config = super::support::rig::config();
    config.phones.webrtc_address = Some([127, 0, 0, 9].into());
    let rig = Rig::with(config).await;
    let mut page = open(&rig, "page");
    dial(&rig, Some("page"));
    let invite = page.recv("INVITE");
    let candidate = invite.lines().find(|line| line.starts_with("a=candidate:")).unwrap();
    assert!(candidate.contains(" 127.0.0.9 "), "{candidate}");
}
