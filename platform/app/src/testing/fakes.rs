//! Fixtures for this crate's tests.

use std::sync::Arc;

use tempfile::TempDir;
use yunling_domain::AccountId;
use yunling_domain::trunk_health::TrunkObservation;
use yunling_store::db::test_database;

use super::shared_fakes::{self, CountingWake, FakeClock};
pub(crate) use super::shared_fakes::{ACCOUNT, APPID, CountingRandom, TOKEN};
use crate::auth::{Granted, Operator, ScopeKind};
use crate::config::documents;
use crate::config::documents::DocumentFile;
use crate::config::settings::Settings;
use crate::ports::Clock as _;
use crate::provisioning::apply::{ApplyError, ApplyReport, PlanOptions, apply};
use crate::secrets::Keyring;
use crate::{App, AppParts, AssembleError};

/// A keyring that is the same in every test.
pub(crate) fn keyring() -> Keyring {
    Keyring::parse("secret.key", &format!("test {}\n", "2a".repeat(32))).expect("a well-formed key")
}

/// An app on a real database in a temporary directory, with the sample tenant applied.
pub(crate) struct World {
    pub(crate) app: App,
    pub(crate) clock: Arc<FakeClock>,
    pub(crate) wake: Arc<CountingWake>,
    pub(crate) folder: TempDir,
}

/// The sample tenant, with a second application and a second account.
pub(crate) const TENANT: &str = r#"
trunks:
  - { name: carrier-a, uri: "sip:127.0.0.1:5070;transport=udp", max_calls: 500, max_cps: 50 }
  - { name: carrier-b, uri: "sip:127.0.0.1:5071;transport=tcp", username: u, password: trunk-pass }
accounts:
  - sid: abcdefghijklmnopqrstuvwxyz012345
    token: "0123456789abcdef0123456789abcdef"
    name: Demo
    limits: { queue_max_len: 3 }
    users: [{ email: admin@example.com, password: "change-me", role: admin }]
    caller_ids:
      - { number: "01080001001", trunks: [carrier-a, carrier-b] }
      - { number: "01080001002", trunk: carrier-b, applications: ["22"] }
    applications:
      - sid: "11111111111111111111111111111111"
        name: demo
        webhook_secret: "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3"
        notice_url: "http://127.0.0.1:9000/cdr"
        media: [{ name: prompt1.wav, file: ./prompt1.wav }, { name: prompt3.wav, file: ./prompt1.wav }]
      - sid: "22"
        destinations: [mobile, foreign]
  - sid: other
    token: "ffffffffffffffffffffffffffffffff"
    applications: [{ sid: "33" }]
"#;

impl World {
    /// Creates a world with [`TENANT`] applied as `tenant.yaml`.
    pub(crate) async fn open() -> Self {
        let world = Self::empty().await;
        let report = world.apply(TENANT).await.expect("the sample tenant can be applied");
        assert!(report.plan.problems.is_empty());
        world
    }

    /// Creates a world with nothing configured.
    pub(crate) async fn empty() -> Self {
        let folder = tempfile::tempdir().expect("a folder for the test");
        std::fs::write(folder.path().join("prompt1.wav"), tone_wav()).expect("a file for the test");
        let url = test_database::migrated(folder.path()).await;
        let settings = shared_fakes::settings(folder.path(), &url, "");
        let parts = shared_fakes::parts(shared_fakes::store(&settings).await, settings, keyring());
        let (clock, wake) = (Arc::new(FakeClock::default()), Arc::new(CountingWake::default()));
        let parts = AppParts { clock: clock.clone(), wake: wake.clone(), ..parts };
        let app = App::assemble(parts).await.expect("an empty database can be read");
        Self { app, clock, wake, folder }
    }

    /// Executes a statement directly, bypassing the use cases.
    pub(crate) async fn execute(&self, sql: &'static str) {
        use yunling_store::ConnectionTrait as _;
        let writer = self.app.store().writer();
        let done = writer.write(yunling_store::WritePriority::Live, move |tx| {
            Box::pin(async move { Ok(tx.execute_unprepared(sql).await.map(drop)?) })
        });
        done.await.expect("a valid SQL statement");
    }

    /// Opens a second app on the same database with this keyring.
    pub(crate) async fn reopen_with_keyring(&self, keyring: Keyring) -> Result<App, AssembleError> {
        self.reopen(self.app.settings().clone(), keyring).await
    }

    /// Opens a second app on the same database with these settings.
    pub(crate) async fn reopen_with_settings(&self, settings: Settings) -> App {
        Box::pin(self.reopen(settings, keyring())).await.expect("the database reopens")
    }

    async fn reopen(&self, settings: Settings, keyring: Keyring) -> Result<App, AssembleError> {
        let parts = shared_fakes::parts(self.app.store().clone(), settings, keyring);
        App::assemble(AppParts { clock: self.clock.clone(), wake: self.wake.clone(), ..parts })
            .await
    }

    /// Parses this text as `tenant.yaml`.
    pub(crate) fn document(&self, text: &str) -> DocumentFile {
        documents::read("tenant.yaml", text, self.folder.path(), &|_| None)
            .expect("a valid document")
    }

    /// Applies this text as `tenant.yaml`.
    pub(crate) async fn apply(&self, text: &str) -> Result<ApplyReport, ApplyError> {
        let operator = Operator::authenticated("test");
        apply(&self.app, &operator, &[self.document(text)], PlanOptions::default()).await
    }

    /// Applies this text and removes the set's other resources.
    pub(crate) async fn prune(&self, text: &str) -> Result<ApplyReport, ApplyError> {
        let (operator, options) =
            (Operator::authenticated("test"), PlanOptions { prune: true, force: false });
        apply(&self.app, &operator, &[self.document(text)], options).await
    }

    /// Reports unresponsive calls until the trunk is down.
    pub(crate) fn trunk_down(&self, trunk: &str) {
        while !self.app.trunks().known_down().contains(trunk) {
            self.app.trunks().record_observation(
                trunk,
                TrunkObservation::CallNoResponse,
                self.clock.now(),
            );
        }
    }

    /// Reports a response from the trunk.
    pub(crate) fn trunk_up(&self, trunk: &str) {
        self.app.trunks().record_observation(
            trunk,
            TrunkObservation::CallResponded,
            self.clock.now(),
        );
    }

    /// Returns a principal with scope `S` in the sample account.
    pub(crate) fn principal<S: ScopeKind>(&self) -> Granted<S> {
        Operator::authenticated("test").in_account(AccountId::new(ACCOUNT))
    }
}

/// One second of a sawtooth tone, 8 kHz, 16-bit.
pub(crate) fn tone_wav() -> Vec<u8> {
    let samples: Vec<u8> =
        (0..8_000_i32).flat_map(|n| ((n * 661 % 12_000 - 6_000) as i16).to_le_bytes()).collect();
    let mut file = b"RIFF".to_vec();
    file.extend_from_slice(&(36 + 16_000_u32).to_le_bytes());
    file.extend_from_slice(b"WAVEfmt ");
    file.extend_from_slice(&16_u32.to_le_bytes());
    for half in [1_u16, 1] {
        file.extend_from_slice(&half.to_le_bytes());
    }
    for word in [8_000_u32, 16_000] {
        file.extend_from_slice(&word.to_le_bytes());
    }
    for half in [2_u16, 16] {
        file.extend_from_slice(&half.to_le_bytes());
    }
    file.extend_from_slice(b"data");
    file.extend_from_slice(&16_000_u32.to_le_bytes());
    file.extend_from_slice(&samples);
    file
}
