//! The simulator against sipp, an independent user agent, over UDP and TCP.

#![expect(clippy::unwrap_used, clippy::expect_used, reason = "tests")]

use std::fmt::Write as _;
use std::process::Command;

use yunling_carrier_sim::{Client, Dial};

use crate::support::Sim;

/// One step of a sipp scenario.
#[derive(Debug, Clone, Copy)]
enum Step {
    Invite,
    /// A required response.
    Receive(u16),
    /// An optional response.
    MayReceive(u16),
    /// ACK of a 2xx.
    Ack,
    /// ACK of any other final response: same branch as the INVITE.
    AckFailure,
    Cancel,
    Bye,
    /// Expects the simulator's BYE and responds with 200.
    ReceiveBye,
    Pause(u32),
}

use Step::{Ack, AckFailure, Bye, Cancel, Invite, MayReceive, Pause, Receive, ReceiveBye};

/// Port 9 (discard): sipp itself takes no part in the media.
const OFFER: &str = "v=0
o=user 1 1 IN IP4 [local_ip]
s=-
c=IN IP4 [local_ip]
t=0 0
m=audio 9 RTP/AVP 8 101
a=rtpmap:101 telephone-event/8000
";

fn request(method: &str, branch: &str, to_tag: &str, cseq: u32, body: &str) -> String {
    let content_type = if body.is_empty() { "" } else { "Content-Type: application/sdp\n" };
    format!(
        "<send{retransmit}><![CDATA[

{method} sip:[service]@[remote_ip]:[remote_port] SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];branch={branch}
From: <sip:sipp@[local_ip]:[local_port]>;tag=[call_number]
To: <sip:[service]@[remote_ip]:[remote_port]>{to_tag}
Call-ID: [call_id]
CSeq: {cseq} {method}
Contact: <sip:sipp@[local_ip]:[local_port];transport=[transport]>
Max-Forwards: 70
{content_type}Content-Length: [len]

{body}]]></send>\n",
        retransmit = if method == "ACK" { "" } else { " retrans=\"500\"" },
    )
}

fn scenario(steps: &[Step]) -> String {
    // sipp's own branch changes with each send, so the INVITE's is fixed here, for reuse by CANCEL
    // and the ACK of a failure.
    let invite_branch = "z9hG4bK-[call_id]-one";
    let mut xml =
        String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<scenario name=\"case\">\n");
    for step in steps {
        let fragment = match step {
            Invite => request("INVITE", invite_branch, "", 1, OFFER),
            Receive(code) => format!("<recv response=\"{code}\"/>\n"),
            MayReceive(code) => format!("<recv response=\"{code}\" optional=\"true\"/>\n"),
            Ack => request("ACK", "[branch]", "[peer_tag_param]", 1, ""),
            AckFailure => request("ACK", invite_branch, "[peer_tag_param]", 1, ""),
            Cancel => request("CANCEL", invite_branch, "", 1, ""),
            Bye => request("BYE", "[branch]", "[peer_tag_param]", 2, ""),
            ReceiveBye => "<recv request=\"BYE\"/>\n<send><![CDATA[\n\nSIP/2.0 200 OK\n[last_Via:]\n[last_From:]\n\
                 [last_To:]\n[last_Call-ID:]\n[last_CSeq:]\nContent-Length: 0\n\n]]></send>\n"
                .to_owned(),
            Pause(ms) => format!("<pause milliseconds=\"{ms}\"/>\n"),
        };
        write!(xml, "{fragment}").unwrap();
    }
    xml.push_str("</scenario>\n");
    xml
}

/// The first of four reserved ports: sipp's own search races with other instances.
fn free_port() -> String {
    yunling_test_ports::pairs(2).start().to_string()
}

fn run_sipp(sim: &Sim, number: &str, transport: &str, steps: &[Step]) {
    let file = sim.folder.path().join(format!("{number}.xml"));
    std::fs::write(&file, scenario(steps)).unwrap();
    let output = Command::new("sipp")
        .current_dir(sim.folder.path())
        .arg("-sf")
        .arg(&file)
        .args(["-s", number, "-i", "127.0.0.1", "-m", "1", "-l", "1", "-t", transport])
        .args(["-p", &free_port(), "-mp", &free_port()])
        .args(["-timeout", "20s", "-timeout_error", "-nostdin", "-trace_err"])
        .arg(sim.address.to_string())
        .output()
        .expect("sipp is installed (Debian package sip-tester)");
    assert!(
        output.status.success(),
        "{number} over {transport}: sipp reported {}\n{}\n{:#?}",
        output.status,
        String::from_utf8_lossy(&output.stderr),
        sim.events()
    );
}

#[tokio::test]
async fn places_calls_to_the_built_in_uas() {
    let sim = Sim::start(&[]);
    let (client, port) = (Client::new(sim.address), free_port());
    let address = format!("127.0.0.1:{port}").parse().unwrap();
    let _sipp = tokio::process::Command::new("sipp")
        .current_dir(sim.folder.path())
        .args(["-sn", "uas", "-i", "127.0.0.1", "-rtp_echo", "-nostdin"])
        .args(["-p", &port, "-mp", &free_port()])
        .stdout(std::process::Stdio::null())
        .kill_on_drop(true)
        .spawn()
        .expect("sipp is installed (Debian package sip-tester)");
    for (to, late_offer) in [("4001", false), ("4002", true)] {
        let dial = Dial { late_offer, voice_hz: Some(650), ..Dial::new(address, to) };
        client.dial("139", dial).await.unwrap();
        assert_eq!(sim.wait_for(to, "answered", 1)["codec"], "PCMU");
        crate::placing::hears_sound(client, "139").await;
        client.hang_up("139").await.unwrap();
        assert_eq!(sim.wait_for(to, "bye_answered", 1)["code"], 200);
    }
}

#[test]
fn each_number_behaves_over_udp_and_tcp() {
    let cases: [(&str, &[Step], &[&str]); 8] = [
        (
            "00",
            &[Invite, Receive(100), Receive(180), Receive(200), Ack, Pause(200), Bye, Receive(200)],
            &["invite", "ringing", "answered", "acked", "bye_received", "ended"],
        ),
        (
            "10",
            &[Invite, MayReceive(100), Receive(486), AckFailure],
            &["invite", "refused", "ended", "acked"],
        ),
        (
            "11",
            &[
                Invite,
                Receive(100),
                Receive(180),
                Pause(200),
                Cancel,
                Receive(200),
                Receive(487),
                AckFailure,
            ],
            &["invite", "ringing", "cancel", "refused", "ended", "acked"],
        ),
        (
            "12",
            &[Invite, Receive(100), Receive(180), Receive(603), AckFailure],
            &["invite", "ringing", "refused", "ended", "acked"],
        ),
        (
            "13",
            &[Invite, Receive(100), Receive(404), AckFailure],
            &["invite", "refused", "ended", "acked"],
        ),
        (
            "14",
            &[Invite, Receive(100), Receive(503), AckFailure],
            &["invite", "refused", "ended", "acked"],
        ),
        (
            "15",
            &[Invite, Receive(100), Receive(183), Receive(200), Ack, Bye, Receive(200)],
            &["invite", "ringing", "answered", "acked", "bye_received", "ended"],
        ),
        (
            "16",
            &[Invite, Receive(100), Receive(180), Receive(200), Ack, ReceiveBye],
            &["invite", "ringing", "answered", "acked", "bye_sent", "ended", "bye_answered"],
        ),
    ];
    // sipp's names for UDP and TCP.
    let sims = ["u1", "t1"].map(|transport| {
        let sim = Sim::start(&["--answer-after-ms", "300", "--rtp", "42000-42999"]);
        (transport, sim)
    });
    std::thread::scope(|scope| {
        for (transport, sim) in &sims {
            for (digits, steps, expected_events) in cases {
                scope.spawn(move || {
                    let number = format!("138001380{digits}");
                    run_sipp(sim, &number, transport, steps);
                    sim.wait_for(&number, expected_events.last().unwrap(), 1);
                    assert_eq!(
                        sim.event_kinds(&number),
                        expected_events,
                        "{number} over {transport}"
                    );
                });
            }
        }
    });
}
