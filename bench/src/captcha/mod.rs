//! Measures the time from the request for a captcha (a verification code call) to its INVITE. The
//! customer and the carrier share a process, so that one clock measures both ends.

mod accepting;
mod whole_batch;

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpStream, UdpSocket};

use crate::callbacks::message_lengths;
use crate::control;
use crate::latency::Latencies;

/// The prefix of captcha numbers. Batch numbers start with 138.
const CAPTCHA_PREFIX: &str = "1390";
const RING_TIME: Duration = Duration::from_millis(300);
/// An INVITE that takes longer counts as missing.
const INVITE_TIMEOUT: Duration = Duration::from_secs(6);
/// The batch runs this long before the first captcha, so that it has calls in every state.
const WARM_UP: Duration = Duration::from_secs(5);
const MAX_DATAGRAM_BYTES: usize = 65_535;

/// Arguments of `captcha`. It answers every call at `--carrier`, submits a batch of `--batch`
/// numbers unless that is 0, sends captchas at a steady rate, and prints the results.
#[derive(clap::Args)]
pub(crate) struct Captcha {
    /// The platform's HTTP address
    #[arg(long)]
    api: SocketAddr,
    /// The account
    #[arg(long)]
    account: String,
    /// The account's token
    #[arg(long)]
    token: String,
    /// The application
    #[arg(long)]
    appid: String,
    /// The recording that the batch plays
    #[arg(long)]
    content: String,
    /// The UDP address that the carrier listens on
    #[arg(long)]
    carrier: SocketAddr,
    /// The size of the batch
    #[arg(long, default_value_t = 0)]
    batch: u32,
    /// The number of captchas
    #[arg(long, default_value_t = 200)]
    captchas: u32,
    /// Captchas per second
    #[arg(long, default_value_t = 5.0)]
    per_s: f64,
    /// Instead of captchas, submit this many batches in turn while sending single notices
    #[arg(long, default_value_t = 0)]
    accepting: u32,
    /// Receive callbacks at this address, and measure until the batch's last callback instead
    #[arg(long)]
    receive: Option<SocketAddr>,
}

/// The calls that the carrier has received.
#[derive(Default)]
struct CarrierLog {
    /// The time of the first INVITE to each number.
    invited_at: HashMap<String, Instant>,
    batch_calls: usize,
    /// The time of the first BYE to each number.
    ended_at: HashMap<String, Instant>,
}

impl Captcha {
    pub(crate) fn run(self) -> Result<()> {
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(self.measure())
    }

    async fn measure(self) -> Result<()> {
        let carrier_log = Arc::<Mutex<CarrierLog>>::default();
        let socket = UdpSocket::bind(self.carrier).await.context("cannot bind the carrier")?;
        // The default buffer drops part of a batch's burst, and a lost INVITE costs 500 ms.
        socket2::SockRef::from(&socket).set_recv_buffer_size(4 << 20)?;
        tokio::spawn(run_carrier(Arc::new(socket), Arc::clone(&carrier_log)));
        control::emit(&json!({ "at": "ready" }));
        if self.accepting > 0 {
            return self.measure_accepting().await;
        }
        if let Some(receive) = self.receive {
            return self.measure_whole_batch(receive, &carrier_log).await;
        }
        let mut accepted_in_ms = None;
        if self.batch > 0 {
            let started = Instant::now();
            let to: Vec<String> = (0..self.batch).map(|n| format!("138{n:08}")).collect();
            let body = json!({
                "appid": self.appid, "to": to.join(","), "times": 1,
                "contents": [{ "type": "voice", "content": self.content }],
            });
            let response = self.post_operation("BatchVoiceNotices", &body).await?;
            ensure!(response["statusCode"] == "0", "the batch was refused: {response}");
            accepted_in_ms = Some(started.elapsed().as_millis() as u64);
            tokio::time::sleep(WARM_UP).await;
        }
        let (mut requests, mut response_times) = (Vec::new(), Latencies::default());
        let (start, calls_before) = (Instant::now(), carrier_log.lock().batch_calls);
        for n in 0..self.captchas {
            let due = start + Duration::from_secs_f64(f64::from(n) / self.per_s);
            tokio::time::sleep_until(due.into()).await;
            let to = format!("{CAPTCHA_PREFIX}{n:07}");
            let body = json!({ "appid": self.appid, "to": to, "code": "1234" });
            let at = Instant::now();
            let response = self.post_operation("VoiceCaptchas", &body).await?;
            ensure!(response["statusCode"] == "0", "a captcha was refused: {response}");
            response_times.add(at.elapsed());
            requests.push((to, at));
        }
        let batch_per_s = {
            let calls = carrier_log.lock().batch_calls - calls_before;
            calls as f64 / start.elapsed().as_secs_f64()
        };
        tokio::time::sleep(INVITE_TIMEOUT).await;
        let (mut invite_latencies, mut missing) = (Latencies::default(), 0);
        for (to, at) in requests {
            match carrier_log.lock().invited_at.get(&to) {
                Some(invited_at) => invite_latencies.add(invited_at.duration_since(at)),
                None => missing += 1,
            }
        }
        control::emit(&json!({
            "at": "measured",
            "batch": self.batch,
            "batch_accepted_in_ms": accepted_in_ms,
            "batch_calls_per_s": batch_per_s,
            "captchas": self.captchas,
            "missing": missing,
            "answer_p99_ms": response_times.quantile_ms(0.99),
            "p50_ms": invite_latencies.quantile_ms(0.5),
            "p99_ms": invite_latencies.quantile_ms(0.99),
            "max_ms": invite_latencies.quantile_ms(1.0),
        }));
        Ok(())
    }

    /// Posts to an account operation on a new connection and returns the response body.
    async fn post_operation(&self, operation: &str, body: &Value) -> Result<Value> {
        self.post(&format!("/Accounts/{}/{operation}", self.account), body).await
    }

    async fn post(&self, path: &str, body: &Value) -> Result<Value> {
        let (body, credentials) = (body.to_string(), format!("{}:{}", self.account, self.token));
        let head = format!(
            "POST {path} HTTP/1.1\r\nHost: {}\r\nAuthorization: Basic {}\r\n\
             Content-Type: application/json\r\nContent-Length: {}\r\n\r\n",
            self.api,
            BASE64.encode(credentials),
            body.len()
        );
        let mut stream = TcpStream::connect(self.api).await?;
        stream.set_nodelay(true)?;
        stream.write_all(head.as_bytes()).await?;
        stream.write_all(body.as_bytes()).await?;
        let mut buffer = Vec::new();
        loop {
            if let Some((head, length)) = message_lengths(&buffer) {
                return Ok(serde_json::from_slice(&buffer[head..head + length])?);
            }
            ensure!(stream.read_buf(&mut buffer).await? > 0, "the connection was closed");
        }
    }
}

/// Runs a carrier that answers every call after [`RING_TIME`] and lets the platform hang up.
async fn run_carrier(socket: Arc<UdpSocket>, carrier_log: Arc<Mutex<CarrierLog>>) {
    let mut buffer = vec![0; MAX_DATAGRAM_BYTES];
    loop {
        let Ok((length, from)) = socket.recv_from(&mut buffer).await else { continue };
        let at = Instant::now();
        let text = String::from_utf8_lossy(&buffer[..length]).into_owned();
        let Some(request) = SipRequest::parse(&text) else { continue };
        match request.method {
            "INVITE" => {
                {
                    let mut carrier_log = carrier_log.lock();
                    if !request.user.starts_with(CAPTCHA_PREFIX) {
                        carrier_log.batch_calls += 1;
                    }
                    carrier_log.invited_at.entry(request.user.to_owned()).or_insert(at);
                }
                let (ringing, response) =
                    (request.response(180, "Ringing", ""), request.ok_with_sdp(&socket));
                let socket = Arc::clone(&socket);
                tokio::spawn(async move {
                    // Send errors are ignored: a lost call is reported as missing.
                    let _ = socket.send_to(ringing.as_bytes(), from).await;
                    tokio::time::sleep(RING_TIME).await;
                    let _ = socket.send_to(response.as_bytes(), from).await;
                });
            }
            "ACK" => {}
            method => {
                if let ("BYE", Some(callee)) = (method, request.callee()) {
                    carrier_log.lock().ended_at.entry(callee.to_owned()).or_insert(at);
                }
                let _ = socket.send_to(request.response(200, "OK", "").as_bytes(), from).await;
            }
        }
    }
}

/// The parts of a SIP request that a response needs (RFC 3261 §8.2.6).
struct SipRequest<'t> {
    method: &'t str,
    /// The user part of the Request-URI.
    user: &'t str,
    /// The Via, From, To, Call-ID and CSeq lines, verbatim.
    copied_headers: Vec<&'t str>,
}

impl<'t> SipRequest<'t> {
    fn parse(text: &'t str) -> Option<Self> {
        let mut lines = text.split("\r\n");
        let (method, rest) = lines.next()?.split_once(' ')?;
        let user = rest.strip_prefix("sip:")?.split(['@', ';', ' ']).next()?;
        let copied = ["via:", "from:", "to:", "call-id:", "cseq:"];
        let is_copied = |line: &&str| {
            let line = line.to_ascii_lowercase();
            copied.iter().any(|name| line.starts_with(name))
        };
        let copied = lines.take_while(|line| !line.is_empty()).filter(is_copied).collect();
        Some(Self { method, user, copied_headers: copied })
    }

    /// Returns the user part of the To header.
    fn callee(&self) -> Option<&'t str> {
        let to =
            self.copied_headers.iter().find(|line| line.to_ascii_lowercase().starts_with("to:"))?;
        to.split_once("sip:")?.1.split('@').next()
    }

    fn response(&self, code: u16, reason: &str, rest: &str) -> String {
        let mut response = format!("SIP/2.0 {code} {reason}\r\n");
        for line in &self.copied_headers {
            response.push_str(line);
            let is_to = line.to_ascii_lowercase().starts_with("to:");
            if is_to && !line.contains("tag=") {
                response.push_str(";tag=carrier");
            }
            response.push_str("\r\n");
        }
        if rest.is_empty() {
            response.push_str("Content-Length: 0\r\n\r\n");
        } else {
            response.push_str(rest);
        }
        response
    }

    /// Builds a 200 response whose SDP sends media to the discard port.
    fn ok_with_sdp(&self, socket: &UdpSocket) -> String {
        let address = socket.local_addr().ok();
        let (ip, port) =
            address.map_or(("127.0.0.1".to_owned(), 0), |at| (at.ip().to_string(), at.port()));
        let sdp = format!(
            "v=0\r\no=- 1 1 IN IP4 {ip}\r\ns=-\r\nc=IN IP4 {ip}\r\nt=0 0\r\n\
             m=audio 9 RTP/AVP 8\r\na=rtpmap:8 PCMA/8000\r\n"
        );
        let rest = format!(
            "Contact: <sip:carrier@{ip}:{port}>\r\nContent-Type: application/sdp\r\n\
             Content-Length: {}\r\n\r\n{sdp}",
            sdp.len()
        );
        self.response(200, "OK", &rest)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn response_copies_request_headers() {
        let invite = "INVITE sip:13900000001@127.0.0.1 SIP/2.0\r\nVia: SIP/2.0/UDP a\r\nTo: <sip:x>\r\n\
                      From: <sip:y>;tag=1\r\nCall-ID: c\r\nCSeq: 1 INVITE\r\nMax-Forwards: 70\r\n\r\nv=0";
        let request = SipRequest::parse(invite).unwrap();
        assert_eq!((request.method, request.user), ("INVITE", "13900000001"));
        assert_eq!(
            request.response(180, "Ringing", ""),
            "SIP/2.0 180 Ringing\r\nVia: SIP/2.0/UDP a\r\nTo: <sip:x>;tag=carrier\r\n\
             From: <sip:y>;tag=1\r\nCall-ID: c\r\nCSeq: 1 INVITE\r\nContent-Length: 0\r\n\r\n"
        );
        assert!(SipRequest::parse("SIP/2.0 200 OK\r\n\r\n").is_none());
    }
}
