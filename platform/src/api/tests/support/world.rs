//! A test application with two tenants, and a client for its HTTP APIs.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Instant;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use poem::endpoint::BoxEndpoint;
use poem::http::{HeaderMap, Method, StatusCode};
use poem::test::TestClient;
use poem::{Response, Route, get, handler};
use serde_json::{Value, json};
use tempfile::TempDir;
use yunling_app::conversations::finish::{ConversationDetails, LegRecord};
use yunling_app::conversations::sip_trace::TraceStart;
use yunling_app::ports::Clock;
use yunling_app::provisioning::apply::PlanOptions;
use yunling_app::testing::shared_fakes;
pub(crate) use yunling_app::testing::shared_fakes::{ACCOUNT, APPID, TOKEN};
use yunling_app::{App, AppParts, conversations};
use yunling_domain::conversation::{Party, Summary};
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::records::call_cause::CallCause;
use yunling_domain::sip_trace::{Direction, SipMessage, Transport};
use yunling_domain::trunk_health::TrunkObservation;
use yunling_domain::{AccountId, CallId, Fault, Micros};
use yunling_store::attempts::{self, Attempt, DialPriority};
use yunling_store::db::test_database;

use crate::adapters::speech_provider::Provider;
use crate::api::OperatorToken;
use crate::clock::{SystemClock, SystemRandom};
use crate::{ports, server};

/// An application with `semantic_status`: its errors have HTTP error statuses instead of 200.
pub(crate) const SEMANTIC_APPID: &str = "22222222222222222222222222222222";
/// Another account and its token.
pub(crate) const OTHER: &str = "other";
pub(crate) const OTHER_TOKEN: &str = "ffffffffffffffffffffffffffffffff";
/// A suspended account and its token.
pub(crate) const SUSPENDED: &str = "suspended";
pub(crate) const SUSPENDED_TOKEN: &str = "eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee";

/// Settings with a text-to-speech provider that returns the same tone for every text.
pub(crate) const SPEECH_SETTINGS: &str = "speech: { command: [cat, \"FOLDER/prompt.wav\"] }\n";

pub(crate) const TENANTS: &str = r#"
trunks:
  - { name: carrier-a, uri: "sip:127.0.0.1:5070;transport=udp" }
accounts:
  - sid: abcdefghijklmnopqrstuvwxyz012345
    token: "0123456789abcdef0123456789abcdef"
    limits: { queue_max_len: 3 }
    caller_ids: [{ number: "01080001001", trunks: [carrier-a] }]
    applications:
      - sid: "11111111111111111111111111111111"
        webhook_secret: "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3"
        notice_url: "http://127.0.0.1:9000/cdr"
        media:
          - { name: prompt1.wav, file: ./prompt.wav }
          - { name: prompt2.wav, file: ./prompt.wav }
          - { name: prompt3.wav, file: ./prompt.wav }
      - { sid: "22222222222222222222222222222222", semantic_status: true }
  - { sid: other, token: "ffffffffffffffffffffffffffffffff", applications: [{ sid: "33" }] }
  - { sid: suspended, token: "eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee", status: suspended }
"#;

/// The wall clock plus an offset that tests can change.
#[derive(Default)]
pub(crate) struct ShiftedClock(AtomicI64);

impl ShiftedClock {
    pub(crate) fn shift_ms(&self, ms: i64) {
        self.0.fetch_add(ms, Ordering::Relaxed);
    }
}

impl Clock for ShiftedClock {
    fn now(&self) -> Micros {
        SystemClock.now().plus_ms(self.0.load(Ordering::Relaxed))
    }
}

/// A node's database and HTTP APIs.
pub(crate) struct World {
    pub(crate) app: App,
    pub(crate) clock: Arc<ShiftedClock>,
    pub(crate) folder: TempDir,
    /// The root endpoint, with all routes.
    pub(crate) endpoint: Arc<BoxEndpoint<'static, Response>>,
    client: TestClient<Arc<BoxEndpoint<'static, Response>>>,
}

/// A fully read response.
#[derive(Debug)]
pub(crate) struct HttpResponse {
    pub(crate) status: StatusCode,
    pub(crate) headers: HeaderMap,
    bytes: Vec<u8>,
    pub(crate) text: String,
    /// `null` if the response is not JSON.
    pub(crate) body: Value,
}

impl HttpResponse {
    /// Returns the XML of every part of an .xlsx response.
    pub(crate) fn workbook_xml(&self) -> String {
        let mut zip = zip::ZipArchive::new(std::io::Cursor::new(&self.bytes)).unwrap();
        (0..zip.len())
            .map(|part| std::io::read_to_string(zip.by_index(part).unwrap()).unwrap())
            .collect()
    }

    /// Returns the `/Accounts` API's `statusCode`, `statusmsg`, `errorCode` and `errorDetail`.
    pub(crate) fn envelope(&self) -> [&str; 4] {
        ["statusCode", "statusmsg", "errorCode", "errorDetail"]
            .map(|name| self.body[name].as_str().unwrap_or(""))
    }

    pub(crate) fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name).map(|value| value.to_str().unwrap())
    }
}

#[handler]
fn panicking() -> String {
    panic!("this test's handler panics")
}

#[handler]
fn home() -> &'static str {
    "home"
}

impl World {
    /// Opens a world with [`TENANTS`] applied.
    pub(crate) async fn open() -> Self {
        Self::open_with("").await
    }

    /// Like `open`, with extra settings.
    pub(crate) async fn open_with(settings: &str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        write_prompt(&folder);
        let url = test_database::migrated(folder.path()).await;
        let extra = settings.replace("FOLDER", &folder.path().display().to_string());
        let parts = ports::test_parts(shared_fakes::settings(folder.path(), &url, &extra)).await;
        let operator = OperatorToken::open(&parts.settings.data_dir, &SystemRandom).unwrap();
        let clock = Arc::new(ShiftedClock::default());
        let app = App::assemble(AppParts { clock: clock.clone(), ..parts }).await.unwrap();
        if let Some(provider) = Provider::from_settings(&app.settings().speech).unwrap() {
            app.synthesis().connect(Arc::new(provider));
        }
        let file = folder.path().join("tenants.yaml");
        shared_fakes::apply_text(&app, &file, TENANTS, PlanOptions::default()).await;
        let routes = Route::new()
            .at("/", get(home))
            .at("/panics", get(panicking))
            .at("/Accounts/panics/now", get(panicking));
        let endpoint = Arc::new(server::endpoint(routes, app.clone(), operator));
        let client = TestClient::new(Arc::clone(&endpoint));
        Self { app, clock, folder, endpoint, client }
    }

    /// Reports unanswered INVITEs until the trunk is marked down.
    pub(crate) fn trunk_down(&self, trunk: &str) {
        while !self.app.trunks().known_down().contains(trunk) {
            self.app.trunks().record_observation(
                trunk,
                TrunkObservation::CallNoResponse,
                SystemClock.now(),
            );
        }
    }

    /// Reports a response from the trunk, which marks it up.
    pub(crate) fn trunk_up(&self, trunk: &str) {
        self.app.trunks().record_observation(
            trunk,
            TrunkObservation::CallResponded,
            SystemClock.now(),
        );
    }

    pub(crate) fn operator_token(&self) -> String {
        let file = self.app.settings().data_dir.join("operator.token");
        std::fs::read_to_string(file).unwrap().trim().to_owned()
    }

    /// Sends a request with these headers and a raw body.
    pub(crate) async fn send(
        &self,
        method: Method,
        path: &str,
        headers: &[(&str, &[u8])],
        body: Vec<u8>,
    ) -> HttpResponse {
        let mut request = self.client.request(method, path);
        for (name, value) in headers {
            request = request.header(*name, poem::http::HeaderValue::from_bytes(value).unwrap());
        }
        let response = request.body(body).send().await.0;
        let (status, headers) = (response.status(), response.headers().clone());
        // Recordings are not valid UTF-8.
        let bytes = response.into_body().into_vec().await.unwrap();
        let text = String::from_utf8_lossy(&bytes).into_owned();
        let body = serde_json::from_str(&text).unwrap_or_default();
        HttpResponse { status, headers, bytes, text, body }
    }

    /// Opens an event stream, and returns its unread body.
    pub(crate) async fn open_stream(&self, path: &str, authorization: &str) -> poem::Body {
        self.client.get(path).header("authorization", authorization).send().await.0.into_body()
    }

    /// GETs a binary resource and returns its media type and bytes.
    pub(crate) async fn get_bytes(
        &self,
        path: &str,
        headers: &[(&str, &[u8])],
    ) -> (String, Vec<u8>) {
        let mut request = self.client.request(Method::GET, path);
        for (name, value) in headers {
            request = request.header(*name, poem::http::HeaderValue::from_bytes(value).unwrap());
        }
        let response = request.send().await.0;
        assert_eq!(response.status(), StatusCode::OK, "{path}");
        let media_type = response.content_type().unwrap_or("").to_owned();
        (media_type, response.into_body().into_vec().await.unwrap())
    }

    /// Sends a JSON request with this `Authorization` header.
    pub(crate) async fn request(
        &self,
        method: Method,
        path: &str,
        authorization: &str,
        body: Value,
    ) -> HttpResponse {
        let body = if body.is_null() { Vec::new() } else { body.to_string().into_bytes() };
        let header = [("authorization", authorization.as_bytes())];
        self.send(method, path, if authorization.is_empty() { &[] } else { &header }, body).await
    }

    /// Uploads the sample prompt to `path`.
    pub(crate) async fn upload(&self, path: &str, authorization: &str) -> HttpResponse {
        let file = std::fs::read(self.folder.path().join("prompt.wav")).unwrap();
        let header = [("authorization", authorization.as_bytes())];
        self.send(Method::PUT, path, if authorization.is_empty() { &[] } else { &header }, file)
            .await
    }

    /// GETs as the sample account.
    pub(crate) async fn get(&self, path: &str) -> HttpResponse {
        self.request(Method::GET, path, &basic(ACCOUNT, TOKEN), Value::Null).await
    }

    /// Sends a notice as the sample account.
    pub(crate) async fn send_notice(&self, body: &Value) -> HttpResponse {
        self.request(Method::POST, &notices_path(), &basic(ACCOUNT, TOKEN), body.clone()).await
    }

    /// Reads a call's attempt row.
    pub(crate) async fn attempt(&self, call_id: &str) -> Attempt {
        let account = AccountId::new(ACCOUNT);
        attempts::for_call(self.app.store().reader(), &account, &CallId::new(call_id))
            .await
            .unwrap()
            .unwrap()
    }

    /// Counts the sample account's queued calls of every priority.
    pub(crate) async fn queued_calls(&self) -> u64 {
        let (reader, account) = (self.app.store().reader(), AccountId::new(ACCOUNT));
        let mut waiting = 0;
        for priority in DialPriority::ALL {
            waiting += attempts::queue_len(reader, &account, priority).await.unwrap();
        }
        waiting
    }

    /// Sends a notice and finishes its call as answered and confirmed. Returns its attempt row.
    pub(crate) async fn finished_notice(&self) -> Attempt {
        let got = self.send_notice(&sample()).await;
        let attempt = self.attempt(got.body["callid"].as_str().unwrap()).await;
        self.finish(attempt.clone()).await;
        attempt
    }

    /// Adds a SIP message to a call's trace, as if the conversation were still live.
    pub(crate) fn trace_sip(&self, attempt: &Attempt) {
        let (at, now) = (attempt.queued.created_at, Instant::now());
        let traces = self.app.sip_traces();
        traces.open(TraceStart {
            key: 1,
            conversation: attempt.queued.conversation_id.clone(),
            account: attempt.queued.account.clone(),
            clocks: (at, now),
        });
        let message = SipMessage {
            at,
            leg: attempt.queued.call_id.clone(),
            attempt: 0,
            direction: Direction::Received,
            transport: Transport::Udp,
            local: "192.0.2.1:5060".parse().unwrap(),
            remote: "192.0.2.2:5060".parse().unwrap(),
            text: "SIP/2.0 486 Busy Here\r\nCSeq: 1 INVITE\r\n\r\n".into(),
        };
        traces.add(1, now, message);
    }

    /// Finishes a call as answered and confirmed.
    pub(crate) async fn finish(&self, attempt: Attempt) {
        let at = attempt.queued.created_at;
        let ringing = EventBody::Ringing { code: 180, early_media: false };
        let events = [
            ConversationEvent { seq: 0, at, party: None, body: EventBody::Trying },
            ConversationEvent { seq: 1, at, party: None, body: ringing },
        ];
        self.finish_with_events(attempt, &events).await;
    }

    /// Like `finish`, with the given timeline events.
    pub(crate) async fn finish_with_events(&self, attempt: Attempt, events: &[ConversationEvent]) {
        let start = attempt.queued.created_at;
        let leg = LegRecord {
            attempts: 1,
            ring_at: Some(start.plus_ms(1_000)),
            answered_at: Some(start.plus_ms(5_000)),
            ended_at: start.plus_ms(20_000),
            trunk: Some("carrier-a".into()),
            caller_id: "+861080001001".to_owned(),
            media_stats: Some(json!({ "jitter_ms": 1 })),
            cause: CallCause::Completed,
            ..LegRecord::undialled(&attempt.queued, Party::FIRST, start, Fault::None)
        };
        let input =
            ConversationDetails::new(attempt, Summary::Notice { input_key: Some('1') }, vec![leg]);
        assert!(conversations::finish(&self.app, &input, events).await.unwrap());
    }

    /// Creates an API key with these scopes. Returns its ID and the key.
    pub(crate) async fn create_key(&self, scopes: &[&str]) -> (String, String) {
        let body = json!({ "label": "test", "scopes": scopes });
        let got =
            self.request(Method::POST, "/api/v1/api-keys", &basic(ACCOUNT, TOKEN), body).await;
        assert_eq!(got.status, StatusCode::CREATED, "{}", got.text);
        let text = |name: &str| got.body[name].as_str().unwrap().to_owned();
        (text("id"), text("key"))
    }
}

pub(crate) fn notices_path() -> String {
    format!("/Accounts/{ACCOUNT}/VoiceNotices")
}

pub(crate) fn basic(user: &str, token: &str) -> String {
    format!("Basic {}", BASE64.encode(format!("{user}:{token}")))
}

/// Returns the published document's sample notice.
pub(crate) fn sample() -> Value {
    json!({
        "appid": APPID, "from": "01080001001", "to": "13800100001",
        "contents": [
            { "type": "voice", "content": "prompt1.wav" },
            { "type": "digits", "content": "123" },
            { "type": "voice", "content": "prompt2.wav" },
        ],
        "finishkey": "1", "repeatkey": "2", "finishvoice": "prompt3.wav",
    })
}

/// Returns the sample notice with `changes` applied.
pub(crate) fn sample_with(changes: &Value) -> Value {
    let mut body = sample();
    body.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    body
}

pub(crate) fn write_prompt(folder: &TempDir) {
    let spec = hound::WavSpec {
        channels: 1,
        sample_rate: 8_000,
        bits_per_sample: 16,
        sample_format: hound::SampleFormat::Int,
    };
    let mut wav = hound::WavWriter::create(folder.path().join("prompt.wav"), spec).unwrap();
    for n in 0..4_000_u16 {
        wav.write_sample(((f64::from(n) * 0.345).sin() * 6_000.0) as i16).unwrap();
    }
    wav.finalize().unwrap();
}
