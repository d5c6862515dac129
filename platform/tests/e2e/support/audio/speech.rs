//! Text-to-speech providers that return tones, so that a test can identify which text was played.

use std::f64::consts::TAU;
use std::io::Cursor;
use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use poem::http::StatusCode;
use poem::listener::TcpAcceptor;
use poem::{Request, Response, Route, Server};
use serde_json::{Value, json};
use tokio::task::JoinHandle;

pub(crate) const ZHANG_HZ: u16 = 1_250;
pub(crate) const LI_HZ: u16 = 1_450;
pub(crate) const OTHER_HZ: u16 = 1_050;
/// A text with this word gets a 500.
pub(crate) const FAILS: &str = "故障";
/// A text with this word gets a 400.
pub(crate) const REJECTED: &str = "违禁";
/// A text with this word gets no response.
pub(crate) const HANGS: &str = "卡住";
/// A text with this word gets silence.
pub(crate) const SILENT: &str = "无声";
/// The `Retry-After` of a refusal, in seconds.
pub(crate) const RETRY_AFTER_S: u64 = 3;
const KEY: &str = "mock-key";

/// A `/v1/audio/speech` endpoint: [`ZHANG_HZ`] for a text with 张三, [`LI_HZ`] for one with 李四,
/// else [`OTHER_HZ`].
pub(crate) struct HttpProvider {
    url: String,
    state: Arc<Mutex<State>>,
    server: JoinHandle<std::io::Result<()>>,
}

#[derive(Default)]
struct State {
    requests: Vec<(Instant, Value)>,
    refusal: Option<StatusCode>,
}

impl HttpProvider {
    pub(crate) async fn start() -> Self {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/v1/audio/speech", listener.local_addr().unwrap());
        let state = Arc::<Mutex<State>>::default();
        let shared = Arc::clone(&state);
        let endpoint = poem::endpoint::make(move |request| respond(request, Arc::clone(&shared)));
        let routes = Route::new().at("/v1/audio/speech", poem::post(endpoint));
        let server = Server::new_with_acceptor(TcpAcceptor::from_tokio(listener).unwrap());
        Self { url, state, server: tokio::spawn(server.run(routes)) }
    }

    /// The node's `speech` section.
    pub(crate) fn settings(&self) -> Value {
        json!({ "url": self.url, "api_key": KEY, "model": "mock", "voice": "mei", "voices": { "en": "amy" } })
    }

    pub(crate) fn requests(&self) -> Vec<Value> {
        self.state.lock().requests.iter().map(|(_, body)| body.clone()).collect()
    }

    pub(crate) fn request_times(&self) -> Vec<Instant> {
        self.state.lock().requests.iter().map(|(at, _)| *at).collect()
    }

    /// Responds to every later request with this status, or normally if `None`.
    pub(crate) fn refuse(&self, status: Option<StatusCode>) {
        self.state.lock().refusal = status;
    }

    /// The texts received, in order.
    pub(crate) fn texts(&self) -> Vec<String> {
        self.requests().iter().map(|body| body["input"].as_str().unwrap().to_owned()).collect()
    }
}

impl Drop for HttpProvider {
    fn drop(&mut self) {
        self.server.abort();
    }
}

async fn respond(request: Request, state: Arc<Mutex<State>>) -> Response {
    if request.header("authorization") != Some(format!("Bearer {KEY}").as_str()) {
        return StatusCode::UNAUTHORIZED.into();
    }
    let body: Value = request.into_body().into_json().await.unwrap();
    let refusal = {
        let mut state = state.lock();
        state.requests.push((Instant::now(), body.clone()));
        state.refusal
    };
    if let Some(status) = refusal {
        let response = Response::builder().status(status);
        let is_throttled = status == StatusCode::TOO_MANY_REQUESTS;
        return if is_throttled { response.header("retry-after", RETRY_AFTER_S) } else { response }
            .finish();
    }
    let contains_word = |word: &str| body["input"].as_str().unwrap().contains(word);
    if contains_word(FAILS) {
        return StatusCode::INTERNAL_SERVER_ERROR.into();
    }
    if contains_word(REJECTED) {
        return StatusCode::BAD_REQUEST.into();
    }
    if contains_word(HANGS) {
        std::future::pending::<()>().await;
    }
    let tones = [("张三", ZHANG_HZ), ("李四", LI_HZ), (SILENT, 0)];
    let hz = tones.into_iter().find(|(word, _)| contains_word(word)).map_or(OTHER_HZ, |(_, hz)| hz);
    Response::builder().content_type("audio/wav").body(tone(hz))
}

/// The `speech` section for a program in `folder`: [`ZHANG_HZ`] for a text with 张三, else
/// [`OTHER_HZ`]. It appends each text to `folder/texts`.
pub(crate) fn command_provider(folder: &Path) -> Value {
    std::fs::write(folder.join("zhang.wav"), tone(ZHANG_HZ)).unwrap();
    std::fs::write(folder.join("other.wav"), tone(OTHER_HZ)).unwrap();
    let script =
        r#"cd "$1"; case $(tee -a texts) in *张三*) cat zhang.wav;; *) cat other.wav;; esac"#;
    json!({ "command": ["sh", "-c", script, "say", folder] })
}

/// 0.8 s at 24 kHz, the rate of common models.
fn tone(hz: u16) -> Vec<u8> {
    let spec = hound::WavSpec {
        channels: 1,
        sample_rate: 24_000,
        bits_per_sample: 16,
        sample_format: hound::SampleFormat::Int,
    };
    let mut file = Cursor::new(Vec::new());
    let mut writer = hound::WavWriter::new(&mut file, spec).unwrap();
    for at in 0..19_200 {
        let angle = TAU * f64::from(hz) * f64::from(at) / 24_000.0;
        writer.write_sample((4_500.0 * angle.sin()) as i16).unwrap();
    }
    writer.finalize().unwrap();
    file.into_inner()
}
