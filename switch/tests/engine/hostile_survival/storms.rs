//! Storms of mutated packets against an engine with live calls.

use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_fuzz::{Mutator, Rng};
use yunling_switch::FloodLimits;
use yunling_switch_contract::LegId;

use super::counters;
use super::phone::{Phone, PhoneCall, key_press};
use super::rig::{Rig, TIMEOUT, ping, socket, unique_address};

const SIP_DATAGRAMS: usize = 100_000;
const MEDIA_PACKETS: usize = 1_000_000;
/// The storm needs a minimum duration, because the sockets drop most packets that arrive faster
/// than they are read.
const MIN_MEDIA_STORM: Duration = Duration::from_secs(8);

/// The allowed growth of resident memory, for the allocator's reserves and the retransmit caches of
/// ended calls.
const MAX_GROWTH_BYTES: usize = 48 << 20;

/// The allowed growth in the second half of a storm, where a per-packet leak would show.
const MAX_LATE_GROWTH_BYTES: usize = 8 << 20;

/// Datagrams between two barriers: fewer than the socket's buffer holds.
const BATCH: usize = 400;

/// Returns the random seed.
fn seed() -> u64 {
    let seed = std::env::var("YUNLING_FUZZ_SEED").map_or(4_475, |text| text.parse().unwrap());
    eprintln!("YUNLING_FUZZ_SEED={seed}");
    seed
}

/// Resident memory of this process.
fn resident_bytes() -> usize {
    let pages = std::fs::read_to_string("/proc/self/statm").unwrap();
    pages.split(' ').nth(1).unwrap().parse::<usize>().unwrap() * 4_096
}

async fn answered_call(rig: &Rig, leg: &LegId) -> PhoneCall {
    let phone = Phone::new();
    rig.dial(leg, phone.port());
    let phone = tokio::task::spawn_blocking(|| phone.answer()).await.unwrap();
    rig.until_answered(leg).await;
    phone
}

/// Waits until the engine has read all earlier datagrams, by awaiting the response to a new
/// request.
fn barrier(from: &UdpSocket, engine: SocketAddr, number: usize) {
    let call_id = format!("barrier-{number}-end");
    let request = ping(&call_id, from.local_addr().unwrap());
    let since = Instant::now();
    let mut buffer = [0; 65_536];
    loop {
        from.send_to(request.as_bytes(), engine).unwrap();
        while let Ok(length) = from.recv(&mut buffer) {
            if String::from_utf8_lossy(&buffer[..length]).contains(&call_id) {
                return;
            }
        }
        assert!(since.elapsed() < TIMEOUT, "the engine stopped responding");
    }
}

/// Returns requests and responses of a live call, as seeds for mutation.
fn messages(phone: &PhoneCall) -> Vec<Vec<u8>> {
    let (via, from, to) = (phone.header("Via"), phone.header("From"), phone.header("To"));
    let (call_id, cseq) = (phone.header("Call-ID"), phone.header("CSeq"));
    let sdp = "v=0\r\no=- 1 2 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
        m=audio 9 RTP/AVP 8 101\r\na=rtpmap:101 telephone-event/8000\r\n";
    let reply = |line: &str, tag: &str, cseq: &str, body: &str| {
        format!(
            "SIP/2.0 {line}\r\n{via}\r\n{from}\r\n{to};tag={tag}\r\n{call_id}\r\n{cseq}\r\n\
             Contact: <sip:x@127.0.0.1:9>\r\nContent-Type: application/sdp\r\n\
             Content-Length: {}\r\n\r\n{body}",
            body.len()
        )
    };
    let request = |method: &str, cseq: u32, headers: &str, body: &str| {
        format!(
            "{method} sip:x@127.0.0.1 SIP/2.0\r\nVia: SIP/2.0/UDP 127.0.0.1:9;branch=z9hG4bK{cseq}\r\n\
             Max-Forwards: 70\r\n{};tag=phone\r\n{}\r\n{call_id}\r\nCSeq: {cseq} {method}\r\n\
             Contact: <sip:x@127.0.0.1:9>\r\n{headers}Content-Length: {}\r\n\r\n{body}",
            to.replacen("To", "From", 1),
            from.replacen("From", "To", 1),
            body.len()
        )
    };
    let info = "Content-Type: application/dtmf-relay\r\n";
    [
        reply("180 Ringing", "phone", &cseq, ""),
        reply("200 OK", "phone", &cseq, sdp),
        reply("200 OK", "other", &cseq, sdp),
        reply("401 Unauthorized", "phone", &cseq, ""),
        reply("503 Service Unavailable", "phone", &cseq, ""),
        reply("200 OK", "phone", "CSeq: 2 BYE", ""),
        request("INVITE", 5, "Content-Type: application/sdp\r\n", sdp),
        request("ACK", 5, "", ""),
        request("INFO", 6, info, "Signal=5\r\nDuration=160\r\n"),
        request("UPDATE", 7, "Session-Expires: 90;refresher=uac\r\n", ""),
        request("OPTIONS", 8, "", ""),
        request("REGISTER", 9, "", ""),
    ]
    .map(String::into_bytes)
    .to_vec()
}

/// The storm uses one call's identifiers and may end that call. The other call's media is measured.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_calls_continue_during_a_signalling_storm() {
    let rig = Rig::start(FloodLimits::default()).await;
    let (target, other) = (LegId::new("CAtarget"), LegId::new("CAother"));
    let (target_phone, other_phone) =
        (answered_call(&rig, &target).await, answered_call(&rig, &other).await);
    let (mut seeds, engine) = (messages(&target_phone), rig.udp());
    seeds.extend(torture_messages());
    let before = resident_bytes();
    let sip = Arc::clone(&target_phone.sip);
    let storm = tokio::task::spawn_blocking(move || {
        let mut rng = Rng::with_seed(seed());
        let mutator = Mutator::new(&["\r\n", "Via: ", ";tag=", "sip:", "127.0.0.1"], 4_000);
        // The senders: another port at the peer's known address, the peer itself, and two unknown
        // peers.
        let neighbour = UdpSocket::bind("127.0.0.1:0").unwrap();
        neighbour.set_read_timeout(Some(Duration::from_millis(500))).unwrap();
        let unknown_peers = [socket(unique_address(), 0), socket(unique_address(), 0)];
        let started_at = Instant::now();
        let mut halfway_bytes = 0;
        for number in 0..SIP_DATAGRAMS {
            let datagram = mutator.mutate(&seeds, &mut rng);
            let from = match rng.usize(..10) {
                0 => &unknown_peers[0],
                1 => &unknown_peers[1],
                2 => &*sip,
                _ => &neighbour,
            };
            let _too_long = from.send_to(&datagram, engine);
            if number % BATCH == 0 {
                barrier(&neighbour, engine, number);
            }
            if number == SIP_DATAGRAMS / 2 {
                halfway_bytes = resident_bytes();
            }
        }
        barrier(&neighbour, engine, SIP_DATAGRAMS);
        eprintln!("{SIP_DATAGRAMS} datagrams in {:?}", started_at.elapsed());
        halfway_bytes
    });
    let memory = [before, storm.await.unwrap(), resident_bytes()];
    let phone_stats = other_phone.stop();
    rig.hang_up(&other);
    rig.hang_up(&target);
    rig.until_ended(&target).await;
    check_after(&rig, &memory, &phone_stats).await;
    target_phone.stop();
    assert!(counters::dropped_for("malformed") > 100, "{:?}", counters::dropped());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_calls_continue_during_a_media_storm() {
    let rig = Rig::start(FloodLimits::default()).await;
    let (target, other) = (LegId::new("CAtarget"), LegId::new("CAother"));
    let (target_phone, other_phone) =
        (answered_call(&rig, &target).await, answered_call(&rig, &other).await);
    // The peer sends first, so that none of the storm's sources is mistaken for it.
    for phone in [&target_phone, &other_phone] {
        phone.press(1, 1);
    }
    let before = resident_bytes();
    let (rtp, rtcp) = (Arc::clone(&target_phone.rtp), Arc::clone(&target_phone.rtcp));
    let (target_media, other_media) = (target_phone.media, other_phone.media);
    let storm = tokio::task::spawn_blocking(move || {
        let mut rng = Rng::with_seed(seed());
        let mutator = Mutator::new(&[], 1_700);
        let mut seeds: Vec<Vec<u8>> = key_press(5, 9).into_iter().collect();
        seeds.push([&[0x80, 8, 0, 1, 0, 0, 0, 160, 9, 9, 9, 9][..], &[0xD5; 160]].concat());
        seeds.push(vec![
            0x81, 201, 0, 7, 0, 0, 0, 9, 1, 2, 3, 4, 5, 6, 7, 8, 0, 0, 0, 5, 0, 0, 0, 6, 0, 0, 0,
            7, 1, 2, 3, 4,
        ]);
        let unknown_peer = socket(unique_address(), 0);
        let packets: Vec<Vec<u8>> = (0..20_000).map(|_| mutator.mutate(&seeds, &mut rng)).collect();
        let started_at = Instant::now();
        let mut halfway_bytes = 0;
        let continues =
            |number: &usize| *number < MEDIA_PACKETS || started_at.elapsed() < MIN_MEDIA_STORM;
        for number in (0..).take_while(continues) {
            let packet = &packets[rng.usize(..packets.len())];
            let rtcp_address = |media: SocketAddr| SocketAddr::new(media.ip(), media.port() + 1);
            // Oversized packets fail to send and a full buffer drops packets. Both are expected.
            let _lost = match rng.usize(..8) {
                0 => unknown_peer.send_to(packet, target_media),
                1 => unknown_peer.send_to(packet, rtcp_address(target_media)),
                2 => unknown_peer.send_to(packet, other_media),
                3 => rtcp.send_to(packet, rtcp_address(target_media)),
                4 => rtp.send_to(packet, rtcp_address(other_media)),
                _ => rtp.send_to(packet, target_media),
            };
            if number == MEDIA_PACKETS / 2 {
                halfway_bytes = resident_bytes();
            }
        }
        eprintln!("at least {MEDIA_PACKETS} packets in {:?}", started_at.elapsed());
        halfway_bytes
    });
    let memory = [before, storm.await.unwrap(), resident_bytes()];
    let phone_stats = other_phone.stop();
    rig.hang_up(&other);
    rig.hang_up(&target);
    let stats = rig.until_ended(&target).await;
    eprintln!(
        "{} packets received, {} from unknown sources",
        stats.received_packets, stats.foreign_packets
    );
    assert!(stats.received_packets > 1_000 && stats.foreign_packets > 1_000, "{stats:?}");
    check_after(&rig, &memory, &phone_stats).await;
    target_phone.stop();
}

/// Checks that memory (before, halfway through and after the storm) is bounded, that the other
/// call's audio continued, and that a new call works.
async fn check_after(rig: &Rig, memory: &[usize; 3], phone_stats: &super::phone::PhoneStats) {
    eprintln!(
        "resident {:?} MiB; {} gaps, worst {:?}, {:.1} % within 30 ms",
        memory.iter().map(|bytes| bytes >> 20).collect::<Vec<_>>(),
        phone_stats.gaps.len(),
        phone_stats.max_gap(),
        phone_stats.fraction_within(30) * 100.0
    );
    let [before, halfway_bytes, end] = *memory;
    let (growth, late_growth) = (end.saturating_sub(before), end.saturating_sub(halfway_bytes));
    assert!(growth < MAX_GROWTH_BYTES, "{} MiB more", growth >> 20);
    assert!(late_growth <= MAX_LATE_GROWTH_BYTES, "{late_growth} bytes more in the second half");
    assert!(
        phone_stats.gaps.len() > 50,
        "the other call received too few packets: {}",
        phone_stats.gaps.len()
    );
    // The storm's and the phone's threads share the machine with the engine, so this checks only
    // for starvation, not for the spacing of a quiet node.
    assert!(
        phone_stats.fraction_within(60) > 0.9,
        "only {:.3} of packet gaps are within 60 ms",
        phone_stats.fraction_within(60)
    );
    assert!(phone_stats.max_gap() < Duration::from_secs(1), "{:?}", phone_stats.max_gap());
    rig.until_idle().await;
    let leg = LegId::new("CAafter");
    let phone = answered_call(rig, &leg).await;
    rig.play(&leg, 1);
    rig.hang_up(&leg);
    rig.until_ended(&leg).await;
    phone.stop();
    rig.until_idle().await;
    assert!(rig.switch.is_healthy());
    counters::assert_nothing_panicked();
}

fn torture_messages() -> Vec<Vec<u8>> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/engine/hostile_survival/rfc4475");
    let mut files: Vec<_> =
        std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    files.sort();
    files.iter().map(|file| std::fs::read(file).unwrap()).collect()
}
