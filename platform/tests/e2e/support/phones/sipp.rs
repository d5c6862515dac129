//! sipp, an independent user agent, as one side of a call. It follows a strict sequence of steps.
//! Its SDP points at a separate [`super::rtp_endpoint`], so sipp handles no media.

use std::fmt::Write as _;
use std::net::UdpSocket;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::atomic::{AtomicU32, Ordering};

use tokio::process::{Child, Command};

use super::rtp_endpoint::DTMF_PAYLOAD_TYPE;

/// One step of a scenario, from sipp's point of view.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SippStep {
    /// Calls `to`, expects the final response `code`, and acknowledges it.
    Call {
        from: &'static str,
        to: &'static str,
        code: u16,
    },
    ReceiveInvite,
    /// Sends a provisional or final response without a body.
    Respond(u16),
    /// Sends a response with SDP.
    RespondWithSdp(u16),
    /// Refuses the call with this Reason header (RFC 3326).
    Refuse(u16, &'static str),
    ReceiveAck,
    /// Expects CANCEL, responds to it, sends 487 for the INVITE, and expects the ACK.
    ReceiveCancel,
    /// Sends BYE and expects 200.
    Bye,
    /// Expects BYE and responds with 200.
    ReceiveBye,
    /// Sends a re-INVITE with the first direction, and expects a 200 with the second.
    Reinvite(&'static str, &'static str),
    /// Causes glare (RFC 3261 §14.2): sends a re-INVITE without an offer, then an UPDATE with one
    /// before the ACK. Expects 491 for the UPDATE, and 200 for its retry.
    Glare,
    /// Sends a DTMF key by INFO, as gateways do, and expects 200.
    Info(char),
    /// Waits for [`Sipp::cue`].
    Cue,
    /// Milliseconds.
    Pause(u32),
}

fn sdp_body(port: u16, direction: &str, version: u32) -> String {
    format!(
        "v=0\no=sipp 1 {version} IN IP4 [local_ip]\ns=-\nc=IN IP4 [local_ip]\nt=0 0\n\
         m=audio {port} RTP/AVP 8 {DTMF_PAYLOAD_TYPE}\na=rtpmap:{DTMF_PAYLOAD_TYPE} telephone-event/8000\n\
         a={direction}\n"
    )
}

/// Responds to the initial INVITE, regardless of later requests.
fn respond_to_invite(code: u16, extra_headers: &str, body: &str) -> String {
    send_response(code, "Via: [$6]\nFrom: [$4]", "[$7]", extra_headers, body)
}

/// Responds to the last request received. `method` goes into CSeq.
fn respond_to_last(code: u16, method: &str) -> String {
    let cseq = format!("[last_cseq_number] {method}");
    send_response(code, "[last_Via:]\n[last_From:]", &cseq, "", "")
}

fn send_response(code: u16, head: &str, cseq: &str, extra_headers: &str, body: &str) -> String {
    let content_type = if body.is_empty() { "" } else { SDP_CONTENT_TYPE };
    format!(
        "<send><![CDATA[\n\nSIP/2.0 {code} Test\n{head}\nTo: [$3];tag=[call_number]\n\
         [last_Call-ID:]\nCSeq: {cseq}\n\
         Contact: <sip:sipp@[local_ip]:[local_port];transport=[transport]>\n\
         {extra_headers}{content_type}Content-Length: [len]\n\n{body}]]></send>\n"
    )
}

const SDP_CONTENT_TYPE: &str = "Content-Type: application/sdp\n";

/// Sends an in-dialog request.
fn request(method: &str, cseq: u32, body: &str) -> String {
    request_with(method, cseq, if body.is_empty() { "" } else { SDP_CONTENT_TYPE }, body)
}

fn request_with(method: &str, cseq: u32, content_type: &str, body: &str) -> String {
    let retransmit = if method == "ACK" { "" } else { " retrans=\"500\"" };
    format!(
        "<send{retransmit}><![CDATA[\n\n{method} [$2] SIP/2.0\n\
         Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch]\n\
         From: [$3];tag=[call_number]\nTo: [$4]\n[last_Call-ID:]\nCSeq: {cseq} {method}\n\
         Contact: <sip:sipp@[local_ip]:[local_port];transport=[transport]>\nMax-Forwards: 70\n\
         {content_type}Content-Length: [len]\n\n{body}]]></send>\n"
    )
}

/// Receives the INVITE and saves its Contact, To, From, Via and CSeq.
const RECEIVE_INVITE: &str = "<recv request=\"INVITE\"><action>
<ereg regexp=\"&lt;(.*)&gt;\" search_in=\"hdr\" header=\"Contact:\" assign_to=\"1,2\"/>
<ereg regexp=\"[^ ].*\" search_in=\"hdr\" header=\"To:\" assign_to=\"3\"/>
<ereg regexp=\"[^ ].*\" search_in=\"hdr\" header=\"From:\" assign_to=\"4\"/>
<ereg regexp=\"[^ ].*\" search_in=\"hdr\" header=\"Via:\" assign_to=\"6\"/>
<ereg regexp=\"[^ ].*\" search_in=\"hdr\" header=\"CSeq:\" assign_to=\"7\"/>
<log message=\"[call_id]\"/>
</action></recv>\n<Reference variables=\"1,2,3,4,6,7\"/>\n";

/// Places a call, and saves the dialog in the same variables as [`RECEIVE_INVITE`].
fn call(from: &str, to: &str, code: u16, media_port: u16) -> String {
    let uri = format!("sip:{to}@[remote_ip]:[remote_port]");
    let invite = request("INVITE", 1, &sdp_body(media_port, "sendrecv", 1))
        .replace("[$2]", &uri)
        .replace("[$3]", &format!("<sip:{from}@[local_ip]>"))
        .replace("[$4]", &format!("<{uri}>"))
        .replace("[last_Call-ID:]", "Call-ID: [call_id]");
    let mut ack = request("ACK", 1, "");
    if code >= 300 {
        // This ACK belongs to the INVITE's transaction, three steps earlier.
        ack = ack.replace("[$2]", &uri).replace("[branch]", "[branch-3]");
    }
    format!(
        r#"{invite}<recv response="100" optional="true"/>
<recv response="{code}"><action>
<ereg regexp="&lt;(.*)&gt;" search_in="hdr" header="Contact:" assign_to="1,2"/>
<ereg regexp="&lt;.*&gt;" search_in="hdr" header="From:" assign_to="3"/>
<ereg regexp="[^ ].*" search_in="hdr" header="To:" assign_to="4"/>
<log message="[call_id]"/>
</action></recv>
{ack}<Reference variables="1,2,3,4"/>
"#
    )
}

/// Expects this response, optionally after a 100.
fn expect_response(code: u16) -> String {
    format!("<recv response=\"100\" optional=\"true\"/>\n<recv response=\"{code}\"/>\n")
}

fn scenario(steps: &[SippStep], media_port: u16) -> String {
    let mut xml =
        String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<scenario name=\"ladder\">\n");
    let mut cseq = 0;
    for step in steps {
        let fragment = match step {
            SippStep::Call { from, to, code } => {
                cseq += 1;
                call(from, to, *code, media_port)
            }
            SippStep::ReceiveInvite => RECEIVE_INVITE.to_owned(),
            SippStep::Respond(code) => respond_to_invite(*code, "", ""),
            SippStep::RespondWithSdp(code) => {
                respond_to_invite(*code, "", &sdp_body(media_port, "sendrecv", 1))
            }
            SippStep::Refuse(code, reason) => {
                respond_to_invite(*code, &format!("Reason: {reason}\n"), "")
            }
            SippStep::ReceiveAck => "<recv request=\"ACK\"/>\n".to_owned(),
            SippStep::ReceiveCancel => {
                let (ok, end) = (respond_to_last(200, "CANCEL"), respond_to_invite(487, "", ""));
                format!("<recv request=\"CANCEL\"/>\n{ok}{end}<recv request=\"ACK\"/>\n")
            }
            SippStep::Bye => {
                cseq += 1;
                request("BYE", cseq, "") + &expect_response(200)
            }
            SippStep::ReceiveBye => {
                "<recv request=\"BYE\"/>\n".to_owned() + &respond_to_last(200, "BYE")
            }
            SippStep::Reinvite(ours, theirs) => {
                cseq += 1;
                let offer = request("INVITE", cseq, &sdp_body(media_port, ours, cseq + 1));
                let ack = request("ACK", cseq, "");
                format!(
                    "{offer}<recv response=\"100\" optional=\"true\"/>\n<recv response=\"200\">\
                     <action><ereg regexp=\"a={theirs}\" search_in=\"body\" check_it=\"true\" \
                     assign_to=\"5\"/></action></recv>\n<Reference variables=\"5\"/>\n{ack}"
                )
            }
            SippStep::Glare => {
                let first = cseq + 1;
                cseq += 3;
                let ours = sdp_body(media_port, "sendrecv", cseq);
                [
                    request("INVITE", first, "") + &expect_response(200),
                    request("UPDATE", first + 1, &ours) + &expect_response(491),
                    request("ACK", first, &ours),
                    request("UPDATE", cseq, &sdp_body(media_port, "sendrecv", cseq + 1))
                        + &expect_response(200),
                ]
                .concat()
            }
            SippStep::Info(key) => {
                cseq += 1;
                let content_type = "Content-Type: application/dtmf-relay\n";
                let body = format!("Signal={key}\nDuration=160\n");
                request_with("INFO", cseq, content_type, &body) + &expect_response(200)
            }
            SippStep::Cue => "<nop><action><log message=\"waits\"/></action></nop>\n\
                          <recv request=\"MESSAGE\"/>\n"
                .to_owned(),
            SippStep::Pause(ms) => format!("<pause milliseconds=\"{ms}\"/>\n"),
        };
        write!(xml, "{fragment}").unwrap();
    }
    xml.push_str("</scenario>\n");
    xml
}

/// Whether this UDP port of 127.0.0.1 is bound. A trial bind could make sipp's own bind fail.
fn is_udp_bound(port: u16) -> bool {
    let sockets = std::fs::read_to_string("/proc/net/udp").unwrap();
    sockets.contains(&format!(": 0100007F:{port:04X} "))
}

/// A running sipp; killed when dropped.
pub(crate) struct Sipp {
    name: String,
    child: Child,
    port: u16,
    /// The file where sipp logs its Call-ID and each cue that it waits for.
    log: PathBuf,
    cues: AtomicU32,
}

impl Sipp {
    /// Starts sipp on a UDP port, for one call with RTP at `media_port`. Its files go into
    /// `folder`. sipp also takes the next five ports for control and its own mandatory media
    /// sockets, because its default ports suffice for only 50 processes.
    ///
    /// Returns once sipp is listening, because the system rejects an INVITE to a closed port.
    pub(crate) async fn start(
        name: &str,
        folder: &Path,
        port: u16,
        media_port: u16,
        steps: &[SippStep],
    ) -> Self {
        let mut sipp =
            Self::spawn(name, folder, port, media_port, steps, &["-i", "127.0.0.1", "-t", "u1"]);
        crate::support::until(&format!("{name} listens"), || {
            let status = sipp.child.try_wait().unwrap();
            assert_eq!(status, None, "{name}: sipp exited; are six ports from {port} free?");
            is_udp_bound(port)
        })
        .await;
        sipp
    }

    /// Starts sipp without waiting. `network_args` sets the local address and transport and, if the
    /// steps begin with [`SippStep::Call`], the address to call.
    pub(crate) fn spawn(
        name: &str,
        folder: &Path,
        port: u16,
        media_port: u16,
        steps: &[SippStep],
        network_args: &[&str],
    ) -> Self {
        let file = folder.join(format!("{name}.xml"));
        std::fs::write(&file, scenario(steps, media_port)).unwrap();
        let log = folder.join(format!("{name}.log"));
        let child = Command::new("sipp")
            .current_dir(folder)
            .arg("-sf")
            .arg(&file)
            .args(network_args)
            .args(["-p", &port.to_string(), "-m", "1"])
            .args(["-cp", &(port + 1).to_string(), "-mp", &(port + 2).to_string()])
            .args(["-timeout", "60s", "-timeout_error", "-nostdin", "-trace_err"])
            .args(["-trace_logs", "-log_file"])
            .arg(&log)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
            .expect("sipp is installed (Debian package sip-tester)");
        Self { name: name.to_owned(), child, port, log, cues: AtomicU32::new(0) }
    }

    /// Waits until sipp reaches [`SippStep::Cue`], and releases it with a MESSAGE in its call,
    /// which gets no response.
    pub(crate) async fn cue(&self) {
        let cseq = self.cues.fetch_add(1, Ordering::Relaxed) + 1;
        let name = format!("{} waits for cue {cseq}", self.name);
        let log = || std::fs::read_to_string(&self.log).unwrap_or_default();
        crate::support::until(&name, || log().matches("waits\n").count() >= cseq as usize).await;
        let log = log();
        let call_id = log.lines().next().expect("SIPp has received a call");
        let message = format!(
            "MESSAGE sip:sipp@127.0.0.1 SIP/2.0\r\nVia: SIP/2.0/UDP 127.0.0.1:9;branch=z9hG4bKcue{cseq}\r\n\
             From: <sip:test@127.0.0.1>;tag=cue\r\nTo: <sip:sipp@127.0.0.1>\r\nCall-ID: {call_id}\r\n\
             CSeq: {cseq} MESSAGE\r\nMax-Forwards: 70\r\nContent-Length: 0\r\n\r\n"
        );
        let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
        socket.send_to(message.as_bytes(), ("127.0.0.1", self.port)).unwrap();
    }

    /// Waits for sipp to exit, and asserts that the scenario succeeded.
    pub(crate) async fn finish(self) {
        let output = self.child.wait_with_output().await.unwrap();
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{}: sipp failed, {}\n{stderr}", self.name, output.status);
    }
}
