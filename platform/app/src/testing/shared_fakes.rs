//! Fake ports and the app set-up that the tests of several crates share.
//!
//! This module is always compiled. Behind a feature, it would make Cargo build this crate and its
//! dependents twice: once for the server and once for the tests.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicU32, Ordering};

use yunling_assets::PromptPacks;
use yunling_domain::event::ConversationEvent;
use yunling_domain::ids::format_id;
use yunling_domain::{ConversationId, IdKind, Micros};
use yunling_store::{OpenOptions, Store};

use crate::auth::Operator;
use crate::config::documents;
use crate::config::settings::Settings;
use crate::ports::{Clock, Events, Ids, Random, Wake};
use crate::provisioning::apply::{PlanOptions, apply};
use crate::secrets::Keyring;
use crate::{App, AppParts};

/// The published specification's sample account.
pub const ACCOUNT: &str = "abcdefghijklmnopqrstuvwxyz012345";
/// The sample account's token.
pub const TOKEN: &str = "0123456789abcdef0123456789abcdef";
/// The sample account's application.
pub const APPID: &str = "11111111111111111111111111111111";

/// Returns the settings of a node in `dir`, extended by the YAML lines in `extra`.
pub fn settings(dir: &Path, database_url: &str, extra: &str) -> Settings {
    let text = format!(
        "{extra}node: \"10000\"\ndata_dir: ./data\ndatabase: {{ url: \"{database_url}\" }}\n\
         http: {{ listen: \"127.0.0.1:8080\" }}\nsip: {{ listen: [\"udp:127.0.0.1:5060\"] }}\n\
         rtp: {{ address: 127.0.0.1, ports: 20000-20999 }}\n"
    );
    Settings::from_text("yunling.yaml", &text, dir).expect("valid settings")
}

/// Opens and migrates the database.
pub async fn store(settings: &Settings) -> Store {
    Store::open(&settings.database.url, OpenOptions::default()).await.expect("a usable database")
}

/// Returns an app's parts with a fake for every port. Tests replace those that they observe.
pub fn parts(store: Store, settings: Settings, keyring: Keyring) -> AppParts {
    AppParts {
        store,
        packs: PromptPacks::default(),
        settings,
        keyring,
        clock: Arc::new(FakeClock::default()),
        ids: Arc::new(CountingIds::default()),
        random: Arc::new(CountingRandom::default()),
        wake: Arc::new(CountingWake::default()),
        events: Arc::new(NoEvents),
    }
}

/// Applies `text` as if it were the file at `path`.
pub async fn apply_text(app: &App, path: &Path, text: &str, options: PlanOptions) {
    let name = path.file_name().expect("a file name").to_string_lossy();
    let dir = path.parent().expect("a directory");
    let files = [documents::read(&name, text, dir, &|_| None).expect("valid documents")];
    apply(app, &Operator::authenticated("test"), &files, options).await.expect("a valid plan");
}

/// Produces bytes that never repeat within a test.
#[derive(Debug, Default)]
pub struct CountingRandom {
    next: AtomicU32,
}

impl Random for CountingRandom {
    fn fill(&self, bytes: &mut [u8]) {
        let count = self.next.fetch_add(1, Ordering::Relaxed).to_le_bytes();
        for (byte, count_byte) in bytes.iter_mut().zip(count.iter().cycle()) {
            *byte = count_byte ^ 0x5a;
        }
    }
}

/// A manually advanced clock. It starts at 2026-11-24 14:00:00 in Shanghai.
#[derive(Debug)]
pub struct FakeClock {
    now: AtomicI64,
}

impl Default for FakeClock {
    fn default() -> Self {
        Self { now: AtomicI64::new(1_795_500_000_000_000) }
    }
}

impl FakeClock {
    pub fn set(&self, now: Micros) {
        self.now.store(now.0, Ordering::Relaxed);
    }

    pub fn advance_ms(&self, ms: i64) {
        self.now.fetch_add(ms * 1_000, Ordering::Relaxed);
    }
}

impl Clock for FakeClock {
    fn now(&self) -> Micros {
        Micros(self.now.load(Ordering::Relaxed))
    }
}

/// Generates IDs 1, 2, 3… in the public API's format.
#[derive(Debug, Default)]
struct CountingIds {
    next: AtomicU32,
}

impl Ids for CountingIds {
    fn generate(&self, kind: IdKind) -> String {
        let sequence = self.next.fetch_add(1, Ordering::Relaxed) + 1;
        let node = "10000".parse().expect("five digits");
        format_id(kind, node, FakeClock::default().now(), chrono_tz::Asia::Shanghai, sequence)
    }
}

/// Counts wake-ups.
#[derive(Debug, Default)]
pub struct CountingWake {
    pub dispatcher: AtomicU32,
    pub deliveries: AtomicU32,
}

impl Wake for CountingWake {
    fn dispatcher(&self) {
        self.dispatcher.fetch_add(1, Ordering::Relaxed);
    }

    fn deliveries(&self) {
        self.deliveries.fetch_add(1, Ordering::Relaxed);
    }
}

/// Discards events.
#[derive(Debug, Default)]
struct NoEvents;

impl Events for NoEvents {
    fn publish(&self, _: &ConversationId, _: &ConversationEvent) {}
}
