//! sipp as the carrier, with scenarios written as lists of steps.

use std::fmt::Write as _;
use std::net::{TcpListener, UdpSocket};
use std::process::Stdio;
use std::time::Duration;

use tempfile::TempDir;
use tokio::process::{Child, Command};

/// sipp fails the scenario after this time.
const TIMEOUT_S: u32 = 45;

/// One step of a scenario.
#[derive(Clone, Copy)]
pub(crate) enum Step {
    /// Expect a request with this method.
    Recv(&'static str),
    /// Expect a request that matches this regular expression.
    Check(&'static str, &'static str),
    /// Expect a re-INVITE that matches this regular expression.
    CheckReinvite(&'static str),
    /// Expect a response with this status to sipp's request.
    RecvStatus(u16),
    /// Expect a response that matches this regular expression.
    CheckStatus(u16, &'static str),
    /// Respond to the last request: status line, extra headers.
    Respond(&'static str, &'static str),
    /// Respond to the last request: status line, SDP media section.
    RespondSdp(&'static str, &'static str),
    /// Respond to the last request with headers and SDP.
    RespondFull(&'static str, &'static str, &'static str),
    /// Respond to the INVITE even if a later request has arrived.
    RespondToInvite(&'static str, &'static str),
    /// Respond to the INVITE with SDP.
    RespondToInviteSdp(&'static str, &'static str),
    /// Respond to the INVITE with headers and SDP.
    RespondToInviteFull(&'static str, &'static str, &'static str),
    /// Send an in-dialog request: method, CSeq, extra headers.
    Send(&'static str, u32, &'static str),
    /// Send an in-dialog request with a body. The headers must include its Content-Type.
    SendBody(&'static str, u32, &'static str, &'static str),
    /// Wait this many milliseconds.
    Pause(u32),
}

/// A media section that the engine accepts.
pub(crate) const AUDIO: &str = "m=audio [media_port] RTP/AVP 8 101\n\
    a=rtpmap:8 PCMA/8000\na=rtpmap:101 telephone-event/8000\na=ptime:20";

const NEW_TAG: &str = ";tag=callee[call_number]";
const LAST_REQUEST_HEADERS: &str = "[last_Via:]\n[last_CSeq:]\n[last_From:]\n[last_To:]";
const INVITE_HEADERS: &str = "Via:[$invite_via]\nCSeq:[$invite_cseq]\nFrom:[$caller]\nTo:[$called]";

const SDP_HEAD: &str = "v=0\no=- 1 1 IN IP4 [local_ip]\ns=-\nc=IN IP4 [local_ip]\nt=0 0";

/// A running sipp.
pub(crate) struct Carrier {
    child: Child,
    pub port: u16,
    dir: TempDir,
}

impl Carrier {
    pub(crate) async fn start(steps: &[Step]) -> Self {
        Self::launch(steps, "u1", 1).await
    }

    pub(crate) async fn over_tcp(steps: &[Step]) -> Self {
        Self::launch(steps, "t1", 1).await
    }

    /// Starts sipp for `calls` calls. `transport` is `u1` (UDP) or `t1` (one TCP connection).
    pub(crate) async fn launch(steps: &[Step], transport: &str, calls: u32) -> Self {
        loop {
            let mut carrier = Self::spawn(steps, transport, calls, free_port());
            if carrier.wait_until_bound(transport).await {
                return carrier;
            }
            // Another process took the port before sipp could bind it.
            let errors = carrier.errors();
            assert!(errors.contains("Address already in use"), "sipp exited early: {errors}");
        }
    }

    /// Starts sipp on the port of an earlier carrier.
    pub(crate) async fn at_port(steps: &[Step], port: u16) -> Self {
        let mut carrier = Self::spawn(steps, "u1", 1, port);
        assert!(carrier.wait_until_bound("u1").await, "sipp exited early: {}", carrier.errors());
        carrier
    }

    fn spawn(steps: &[Step], transport: &str, calls: u32, port: u16) -> Self {
        // sipp binds four consecutive ports.
        let media_port = *yunling_test_ports::pairs(2).start();
        let dir = tempfile::tempdir().unwrap();
        let scenario = dir.path().join("scenario.xml");
        std::fs::write(&scenario, xml(steps)).unwrap();
        let child = Command::new("sipp")
            .args(["-i", "127.0.0.1", "-mi", "127.0.0.1", "-mp", &media_port.to_string()])
            .args(["-t", transport, "-p", &port.to_string(), "-buff_size", "4000000"])
            .args(["-m", &calls.to_string(), "-nostdin"])
            .args(["-timeout", &format!("{TIMEOUT_S}s"), "-timeout_error"])
            .args(["-trace_err", "-error_file", "errors.log"])
            .args(["-trace_msg", "-message_file", "messages.log"])
            .arg("-sf")
            .arg(&scenario)
            .current_dir(dir.path())
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(std::fs::File::create(dir.path().join("stderr.log")).unwrap())
            .kill_on_drop(true)
            .spawn()
            .unwrap_or_else(|error| panic!("cannot start sipp ({error}): install sip-tester"));
        Self { child, port, dir }
    }

    /// Waits until sipp has bound its port. Returns false if it exited instead.
    async fn wait_until_bound(&mut self, transport: &str) -> bool {
        let address = ("127.0.0.1", self.port);
        loop {
            if self.child.try_wait().unwrap().is_some() {
                return false;
            }
            let free = match transport {
                "u1" => UdpSocket::bind(address).is_ok(),
                _ => TcpListener::bind(address).is_ok(),
            };
            if !free {
                return true;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }

    /// Waits for sipp to exit and asserts that it completed the scenario.
    pub(crate) async fn assert_passed(mut self) {
        let status = self.child.wait().await.unwrap();
        assert!(status.success(), "sipp: {status}\n{}\n{}", self.errors(), self.messages());
    }

    /// Returns sipp's message log.
    pub(crate) fn messages(&self) -> String {
        self.read("messages.log")
    }

    fn errors(&self) -> String {
        self.read("stderr.log") + &self.read("errors.log")
    }

    fn read(&self, name: &str) -> String {
        let bytes = std::fs::read(self.dir.path().join(name)).unwrap_or_default();
        String::from_utf8_lossy(&bytes).into_owned()
    }
}

/// Returns a port that is free for both UDP and TCP.
pub(crate) fn free_port() -> u16 {
    *yunling_test_ports::pairs(1).start()
}

fn xml(steps: &[Step]) -> String {
    let mut xml =
        String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<scenario name=\"carrier\">\n");
    // In-dialog requests already carry our To tag.
    let mut tag = NEW_TAG;
    for step in steps {
        if let Step::Recv(method) | Step::Check(method, _) = *step {
            tag = if matches!(method, "INVITE" | "CANCEL") { NEW_TAG } else { "" };
        } else if let Step::CheckReinvite(_) = *step {
            tag = "";
        }
        match *step {
            Step::Recv(method) => recv(&mut xml, method, ".*"),
            Step::Check(method, pattern) => recv(&mut xml, method, pattern),
            Step::CheckReinvite(pattern) => recv(&mut xml, "INVITE", pattern),
            Step::RecvStatus(status) => recv_status(&mut xml, status, ".*"),
            Step::CheckStatus(status, pattern) => recv_status(&mut xml, status, pattern),
            Step::Respond(status_line, headers) => {
                respond(&mut xml, status_line, (LAST_REQUEST_HEADERS, tag), headers, None)
            }
            Step::RespondSdp(status_line, media) => {
                respond(&mut xml, status_line, (LAST_REQUEST_HEADERS, tag), "", Some(media))
            }
            Step::RespondFull(status_line, headers, media) => {
                respond(&mut xml, status_line, (LAST_REQUEST_HEADERS, tag), headers, Some(media));
            }
            Step::RespondToInvite(status_line, headers) => {
                respond(&mut xml, status_line, (INVITE_HEADERS, tag), headers, None);
            }
            Step::RespondToInviteSdp(status_line, media) => {
                respond(&mut xml, status_line, (INVITE_HEADERS, tag), "", Some(media));
            }
            Step::RespondToInviteFull(status_line, headers, media) => {
                respond(&mut xml, status_line, (INVITE_HEADERS, tag), headers, Some(media));
            }
            Step::Send(method, cseq, headers) => request(&mut xml, method, cseq, headers, None),
            Step::SendBody(method, cseq, headers, body) => {
                request(&mut xml, method, cseq, headers, Some(body));
            }
            Step::Pause(ms) => {
                let _infallible = writeln!(xml, "<pause milliseconds=\"{ms}\"/>");
            }
        }
    }
    // sipp rejects variables that are never read or never set.
    let invite_variables = if xml.contains("invite_cseq") {
        ",contact,caller,called,invite_cseq,invite_via"
    } else {
        ""
    };
    let _infallible =
        write!(xml, "<Reference variables=\"checked{invite_variables}\"/>\n</scenario>\n");
    xml
}

fn recv(xml: &mut String, method: &str, pattern: &str) {
    let _infallible = writeln!(xml, "<recv request=\"{method}\">\n<action>");
    check(xml, pattern);
    if method == "INVITE" {
        for (expression, header, variable) in [
            ("sip:[^&gt;]*", "Contact:", "contact"),
            (".*", "From:", "caller"),
            (".*", "To:", "called"),
            (".*", "CSeq:", "invite_cseq"),
            (".*", "Via:", "invite_via"),
        ] {
            let _infallible = writeln!(
                xml,
                "<ereg regexp=\"{expression}\" search_in=\"hdr\" header=\"{header}\" check_it=\"true\" assign_to=\"{variable}\"/>"
            );
        }
    }
    xml.push_str("</action>\n</recv>\n");
}

fn recv_status(xml: &mut String, status: u16, pattern: &str) {
    let _infallible = writeln!(xml, "<recv response=\"{status}\">\n<action>");
    check(xml, pattern);
    xml.push_str("</action>\n</recv>\n");
}

fn check(xml: &mut String, pattern: &str) {
    let pattern = pattern
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;");
    let _infallible = writeln!(
        xml,
        "<ereg regexp=\"{pattern}\" search_in=\"msg\" check_it=\"true\" assign_to=\"checked\"/>"
    );
}

fn respond(
    xml: &mut String,
    status_line: &str,
    (copied_headers, tag): (&str, &str),
    headers: &str,
    media: Option<&str>,
) {
    let tag = match copied_headers {
        _ if status_line.starts_with("100") => "",
        INVITE_HEADERS => NEW_TAG,
        _ => tag,
    };
    let body = media.map_or_else(String::new, |media| format!("{SDP_HEAD}\n{media}\n"));
    let content_type = if media.is_some() { "Content-Type: application/sdp\n" } else { "" };
    let _infallible = writeln!(
        xml,
        "<send><![CDATA[\nSIP/2.0 {status_line}\n{copied_headers}{tag}\n\
         [last_Call-ID:]\n\
         Contact: <sip:callee@[local_ip]:[local_port];transport=[transport]>\n{headers}{content_type}\
         Content-Length: [len]\n\n{body}]]></send>"
    );
}

fn request(xml: &mut String, method: &str, cseq: u32, headers: &str, body: Option<&str>) {
    let body = body.map_or_else(String::new, |body| format!("{body}\n"));
    let _infallible = writeln!(
        xml,
        "<send><![CDATA[\n{method} [$contact] SIP/2.0\n\
         Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch]\nMax-Forwards: 70\n\
         From: <sip:callee@[local_ip]>;tag=callee[call_number]\nTo:[$caller]\n[last_Call-ID:]\n\
         CSeq: {cseq} {method}\n\
         Contact: <sip:callee@[local_ip]:[local_port];transport=[transport]>\n{headers}\
         Content-Length: [len]\n\n{body}]]></send>"
    );
}
