//! Calls with media, from a scripted caller that inspects every byte.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::net::UdpSocket;

use audio_codec::Decoder;
use audio_codec::pcma::PcmaDecoder;
use audio_codec::pcmu::PcmuDecoder;
use serde_json::Value;

use crate::support::caller::{Caller, body};
use crate::support::{Sim, TIMEOUT};

const A_LAW: (&str, &str) = ("8", "");
const WITH_TELEPHONE_EVENT: (&str, &str) = ("8 101", "a=rtpmap:101 telephone-event/8000\r\n");

#[test]
fn recording_matches_sent_audio_exactly() {
    let sim = Sim::start(&["--answer-after-ms", "0", "--rtp", "43000-43199"]);
    let decode = |payload_type, bytes: &[u8]| match payload_type {
        8 => PcmaDecoder::new().decode(bytes),
        _ => PcmuDecoder::new().decode(bytes),
    };
    for (payload_type, codecs, number) in
        [(8, A_LAW, "13800138000"), (0, ("0 8", ""), "13800138100")]
    {
        let mut caller = Caller::call(sim.address, number, codecs);
        caller.await_answer();
        let frame =
            |number: u8| -> Vec<u8> { (0..160_u8).map(|at| at.wrapping_mul(7) ^ number).collect() };
        let mut expected = Vec::new();
        for number in 0..40 {
            if number == 20 {
                caller.skip_rtp(&frame(number));
                expected.extend([0; 160]);
            } else {
                caller.send_rtp(payload_type, &frame(number));
                expected.extend(decode(payload_type, &frame(number)).iter().copied());
            }
        }
        caller.hang_up();
        let ended = sim.wait_for(number, "ended", 1);
        assert_eq!(ended["identity"], "01080001001");
        assert_eq!(
            (&ended["rtp"]["packets"], &ended["rtp"]["lost"]),
            (&Value::from(39), &Value::from(1))
        );
        assert!(Sim::recording(&ended) == expected, "{number}: recorded and sent audio differ");
    }
}

#[test]
fn spacing_is_measured_where_packets_arrive() {
    let sim = Sim::start(&["--answer-after-ms", "0", "--rtp", "43200-43399"]);
    let mut caller = Caller::call(sim.address, "13800138000", A_LAW);
    caller.await_answer();
    caller.send_audio_for(1_000, 8, |_| 0xD5);
    caller.hang_up();
    let rtp = sim.wait_for("13800138000", "ended", 1)["rtp"].clone();
    let p50 = rtp["spacing_p50_ms"].as_f64().unwrap();
    assert!((17.0..23.0).contains(&p50), "{rtp}");
    assert!(rtp["spacing_max_ms"].as_f64().unwrap() >= rtp["spacing_p99_ms"].as_f64().unwrap());
    assert!(rtp["share_20ms"].as_f64().unwrap() > 0.5, "{rtp}");
}

/// A square wave that is detected as speech.
fn loud_sample(at: usize) -> u8 {
    if (at / 10).is_multiple_of(2) { 0xA5 } else { 0x25 }
}

#[test]
fn a_key_is_pressed_when_the_prompt_falls_silent() {
    let cases: [(&str, &str, (&str, &str)); 4] = [
        ("rfc4733", "rfc4733", WITH_TELEPHONE_EVENT),
        ("rfc4733", "inband", A_LAW),
        ("info", "info", WITH_TELEPHONE_EVENT),
        ("inband", "inband", WITH_TELEPHONE_EVENT),
    ];
    std::thread::scope(|scope| {
        for (index, (dtmf_mode, by, codecs)) in cases.into_iter().enumerate() {
            scope.spawn(move || {
                let ports = format!("{}-{}", 43_400 + index * 10, 43_409 + index * 10);
                let sim =
                    Sim::start(&["--answer-after-ms", "0", "--keys", dtmf_mode, "--rtp", &ports]);
                let mut caller = Caller::call(sim.address, "13800138003", codecs);
                caller.await_answer();
                caller.send_audio_for(1_600, 8, loud_sample);
                let prompt_us =
                    sim.events().last().map_or(0, |event| event["at_us"].as_i64().unwrap());
                caller.send_audio_for(1_600, 8, |_| 0xD5);
                let key_event = sim.wait_for("13800138003", "key", 1);
                assert_eq!(
                    (&key_event["key"], &key_event["by"]),
                    (&Value::from("2"), &Value::from(by))
                );
                assert!(key_event["at_us"].as_i64().unwrap() > prompt_us);
                match by {
                    "rfc4733" => assert_telephone_event(&caller, 2),
                    "info" => {
                        let info = caller.receive_until("INFO ");
                        assert!(
                            info.contains("application/dtmf-relay")
                                && info.contains("Signal=2\r\n"),
                            "{info}"
                        );
                        caller.reply(&info, "200 OK");
                        let answered = sim.wait_for("13800138003", "info_answered", 1);
                        assert_eq!(answered["code"], 200);
                    }
                    _ => assert_tones(&caller, [697.0, 1_336.0]),
                }
                caller.send_audio_for(1_600, 8, loud_sample);
                caller.send_audio_for(1_600, 8, |_| 0xD5);
                assert_eq!(sim.wait_for("13800138003", "key", 2)["key"], "1");
                caller.hang_up();
            });
        }
    });
}

/// Asserts that the next DTMF key is `event`, with one timestamp, a growing duration and three end
/// packets.
fn assert_telephone_event(caller: &Caller, event: u8) {
    let is_key = |packet: &(u8, bool, u16, u32, Vec<u8>)| packet.0 == 101;
    let first = std::iter::repeat_with(|| caller.receive_rtp()).find(is_key).unwrap();
    let packets: Vec<_> =
        std::iter::once(first).chain((0..6).map(|_| caller.receive_rtp())).collect();
    let (start, sequence) = (packets[0].3, packets[0].2);
    for (index, (payload_type, marker, packet_sequence, timestamp, payload)) in
        (0_u16..).zip(&packets)
    {
        assert_eq!((*payload_type, *marker, *timestamp), (101, index == 0, start));
        assert_eq!(*packet_sequence, sequence.wrapping_add(index));
        let duration = u16::from_be_bytes([payload[2], payload[3]]);
        assert_eq!(
            (payload[0], payload[1] & 0x80 != 0, duration),
            (event, index >= 4, (index + 1).min(5) * 160)
        );
    }
    let (payload_type, _, _, timestamp, _) = caller.receive_rtp();
    assert_eq!(
        (payload_type, timestamp),
        (8, start.wrapping_add(7 * 160)),
        "audio resumes at the expected RTP timestamp"
    );
}

/// Asserts that some frame contains both tones.
fn assert_tones(caller: &Caller, tones_hz: [f32; 2]) {
    let heard = std::iter::repeat_with(|| caller.receive_rtp()).any(|(_, _, _, _, payload)| {
        let samples = PcmaDecoder::new().decode(&payload);
        tones_hz.iter().all(|hz| {
            let (mut real, mut imaginary) = (0.0_f32, 0.0_f32);
            for (at, sample) in samples.iter().enumerate() {
                let angle = std::f32::consts::TAU * hz * at as f32 / 8_000.0;
                real += f32::from(*sample) * angle.cos();
                imaginary += f32::from(*sample) * angle.sin();
            }
            real.hypot(imaginary) / samples.len() as f32 > 2_000.0
        })
    });
    assert!(heard);
}

#[test]
fn early_media_is_the_ringback_tone() {
    let sim = Sim::start(&["--answer-after-ms", "1500", "--rtp", "43500-43599"]);
    let caller = Caller::call(sim.address, "13800138015", A_LAW);
    let progress = caller.receive_until("SIP/2.0 183");
    assert!(progress.contains("m=audio "), "{progress}");
    assert_tones(&caller, [450.0, 450.0]);
    caller.receive_until("SIP/2.0 200");
}

#[test]
fn media_timeout_sends_bye_in_the_dialog() {
    let sim =
        Sim::start(&["--answer-after-ms", "0", "--media-timeout-s", "1", "--rtp", "43600-43699"]);
    let mut caller = Caller::call(sim.address, "13800138000", A_LAW);
    caller.await_answer();
    let bye = caller.receive_until("BYE sip:caller@127.0.0.1:");
    assert!(bye.contains(";tag=caller\r\n") && bye.contains("CSeq: 1 BYE\r\n"), "{bye}");
    assert_eq!(caller.receive_until("BYE "), bye, "BYE is retransmitted until answered");
    caller.reply(&bye, "200 OK");
    assert_eq!(sim.wait_for("13800138000", "bye_answered", 1)["code"], 200);
    assert_eq!(sim.wait_for("13800138000", "ended", 1)["by"], "media_timeout");
}

#[test]
fn an_answer_is_repeated_until_it_is_acknowledged() {
    let sim = Sim::start(&["--answer-after-ms", "0", "--rtp", "43700-43799"]);
    let mut caller = Caller::call(sim.address, "13800138000", A_LAW);
    let first = caller.receive_until("SIP/2.0 200");
    assert_eq!(caller.receive_until("SIP/2.0 200"), first);
    caller.update_dialog(&first);
    caller.send("ACK", 1, "ack", "");
    sim.wait_for("13800138000", "acked", 1);
    caller.hang_up();
}

#[test]
fn number_19_ignores_invite_and_cancel() {
    let sim = Sim::start(&[]);
    let caller = Caller::call(sim.address, "13800138019", A_LAW);
    sim.wait_for("13800138019", "ignored", 1);
    caller.send("CANCEL", 1, "one", "");
    sim.wait_for("13800138019", "ended", 1);
    // Any earlier response would arrive before the response to this OPTIONS.
    caller.send("OPTIONS", 3, "ping", "");
    let response = caller.receive();
    assert!(
        response.starts_with("SIP/2.0 200") && response.contains("CSeq: 3 OPTIONS"),
        "{response}"
    );
}

#[test]
fn simulated_loss_applies_both_ways() {
    let sim =
        Sim::start(&["--answer-after-ms", "0", "--loss-percent", "50", "--rtp", "43800-43899"]);
    let mut caller = Caller::call(sim.address, "13800138020", A_LAW);
    caller.await_answer();
    caller.send_audio_for(2_000, 8, loud_sample);
    caller.hang_up();
    let rtp = sim.wait_for("13800138020", "ended", 1)["rtp"].clone();
    for (lost, delivered) in [("dropped", "packets"), ("sent_dropped", "sent")] {
        let (lost, delivered) = (rtp[lost].as_f64().unwrap(), rtp[delivered].as_f64().unwrap());
        assert!((0.3..0.7).contains(&(lost / (lost + delivered))), "{rtp}");
    }
}

#[test]
fn accepts_session_changes_and_refuses_unmatched_requests() {
    let sim = Sim::start(&["--answer-after-ms", "0", "--rtp", "43900-43999"]);
    let mut caller = Caller::call(sim.address, "13800138000", A_LAW);
    caller.await_answer();
    let offer = |port: u16, direction: &str| {
        let sdp = format!(
            "v=0\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nm=audio {port} RTP/AVP 8\r\na={direction}\r\n"
        );
        format!("Content-Type: application/sdp\r\n{}", body(&sdp))
    };
    caller.send("INVITE", 5, "hold", &offer(9, "sendonly"));
    let held = caller.receive_until("SIP/2.0 200");
    assert!(held.contains("a=recvonly\r\n"), "{held}");
    caller.send("ACK", 5, "hold-ack", "");
    sim.wait_for("13800138000", "acked", 2);
    caller.send("UPDATE", 6, "resume", &offer(9, "sendrecv"));
    assert!(caller.receive_until("SIP/2.0 200").contains("a=sendrecv\r\n"));
    caller.send("SUBSCRIBE", 7, "subscribe", "");
    caller.receive_until("SIP/2.0 405");
    caller.hang_up();
    caller.send("BYE", 8, "again", "");
    caller.receive_until("SIP/2.0 481");
    caller.send("CANCEL", 1, "never", "");
    caller.receive_until("SIP/2.0 481");
}

/// Sends a handset command by MESSAGE, and returns the status line.
fn send_command(sim: &Sim, number: &str, command: &str) -> String {
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    socket.set_read_timeout(Some(TIMEOUT)).unwrap();
    let (sim, local) = (sim.address, socket.local_addr().unwrap());
    let message = format!(
        "MESSAGE sip:{number}@{sim} SIP/2.0\r\nVia: SIP/2.0/UDP {local};branch=z9hG4bK{}\r\n\
         From: <sip:test@{local}>;tag=t\r\nTo: <sip:{number}@{sim}>\r\nCall-ID: m@{local}\r\n\
         CSeq: 1 MESSAGE\r\nContent-Type: application/json\r\n{}",
        local.port(),
        body(command),
    );
    socket.send_to(message.as_bytes(), sim).unwrap();
    let mut buffer = [0; 2_048];
    let (length, _) = socket.recv_from(&mut buffer).unwrap();
    String::from_utf8_lossy(&buffer[..length]).lines().next().unwrap_or_default().to_owned()
}

#[test]
fn handset_executes_commands() {
    let sim = Sim::start(&["--packets", "--rtp", "44000-44099"]);
    let number = "13800138011";
    let behave =
        r#"{"behave":{"ring":"early_media","early_hz":1250,"voice_hz":650,"codec":"pcma"}}"#;
    assert_eq!(send_command(&sim, number, r#""answer""#), "SIP/2.0 404 Not Found");
    assert_eq!(send_command(&sim, number, "sing"), "SIP/2.0 400 Bad Request");
    assert_eq!(send_command(&sim, number, behave), "SIP/2.0 200 OK");

    let mut caller = Caller::call(sim.address, number, ("0 8 101", WITH_TELEPHONE_EVENT.1));
    let progress = caller.receive_until("SIP/2.0 183");
    assert!(progress.contains("m=audio ") && progress.contains("PCMA"), "{progress}");
    assert_tones(&caller, [1_250.0; 2]);
    assert_eq!(send_command(&sim, number, r#""hang_up""#), "SIP/2.0 480 Not Up");
    assert_eq!(send_command(&sim, number, r#""answer""#), "SIP/2.0 200 OK");
    caller.await_answer();
    assert_tones(&caller, [650.0; 2]);
    caller.send_audio_for(200, 8, loud_sample);

    assert_eq!(send_command(&sim, number, r#""hold""#), "SIP/2.0 200 OK");
    let hold = caller.receive_until("INVITE sip:caller@127.0.0.1:");
    assert!(hold.contains("a=sendonly\r\n") && hold.contains("CSeq: 1 INVITE\r\n"), "{hold}");
    assert_eq!(
        send_command(&sim, number, r#""retrieve""#),
        "SIP/2.0 480 Already Up",
        "a command is rejected while a re-INVITE is pending"
    );
    caller.send("UPDATE", 6, "glare", "");
    caller.receive_until("SIP/2.0 491");
    caller.reply(&hold, "488 Not Acceptable Here");
    let ack = caller.receive_until("ACK ");
    let branch = |message: &str| message.split("branch=").nth(1).unwrap()[..20].to_owned();
    assert_eq!(branch(&ack), branch(&hold), "a non-2xx ACK reuses the INVITE's branch");
    assert!(ack.contains("CSeq: 1 ACK\r\n"), "{ack}");
    let changed = sim.wait_for(number, "change_answered", 1);
    assert_eq!((&changed["code"], &changed["direction"]), (&488.into(), &"sendrecv".into()));

    assert_eq!(send_command(&sim, number, r#""hang_up""#), "SIP/2.0 200 OK");
    caller.receive_until("BYE ");
    let wav = sim.wait_for(number, "ended", 1)["wav"].as_str().unwrap().to_owned();
    let packet_log = std::fs::read_to_string(wav.replace(".wav", ".packets")).unwrap();
    assert_eq!(packet_log.lines().count(), 10, "the log has one line per packet");
    let payload: String = (0..160).map(|at| format!("{:02x}", loud_sample(at))).collect();
    assert!(packet_log.lines().all(|line| line.ends_with(&payload)), "{packet_log}");
}

#[test]
fn handset_refuses_on_command_with_code_and_reason() {
    let sim = Sim::start(&["--rtp", "44100-44199"]);
    assert_eq!(
        send_command(&sim, "13800138000", r#"{"behave":{"ring":"nothing"}}"#),
        "SIP/2.0 200 OK"
    );
    let caller = Caller::call(sim.address, "13800138000", A_LAW);
    caller.receive_until("SIP/2.0 100");
    let command = r#"{"refuse":{"code":480,"reason":"Q.850;cause=18"}}"#;
    assert_eq!(send_command(&sim, "13800138000", command), "SIP/2.0 200 OK");
    let refusal = caller.receive();
    assert!(refusal.starts_with("SIP/2.0 480 Temporarily Unavailable"), "{refusal}");
    assert!(refusal.contains("Reason: Q.850;cause=18\r\n"), "{refusal}");
}

#[test]
fn a_reinvite_moves_the_call_unless_it_is_out_of_order_or_refused() {
    let (sim, number) = (Sim::start(&["--answer-after-ms", "0"]), "13800138000");
    let mut caller = Caller::call(sim.address, number, A_LAW);
    caller.await_answer();
    let offer = caller.relocate();
    let rows = [("INVITE", 1, 500), ("INVITE", 9, 200), ("INVITE", 9, 500), ("BYE", 2, 500)];
    for (row, (method, cseq, code)) in rows.into_iter().enumerate() {
        caller.send(method, cseq, &format!("row{row}"), &offer);
        caller.receive_until(&format!("SIP/2.0 {code}"));
    }
    sim.wait_for(number, "out_of_order", 3);
    caller.receive_rtp();
    send_command(&sim, number, r#"{"behave":{"refuse_reinvites":488}}"#);
    caller.send("INVITE", 10, "refused", &offer);
    caller.receive_until("SIP/2.0 488");
    send_command(&sim, number, r#""hang_up""#);
    caller.receive_until("BYE");
}
