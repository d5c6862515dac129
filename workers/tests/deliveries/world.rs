//! A test application with a real database, a fake clock and callback delivery.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use sqlx::AssertSqlSafe;
use tempfile::TempDir;
use tokio::sync::Notify;
use yunling_app::config::settings::Callbacks;
use yunling_app::ports::{Mailer, OutgoingEmail, SendMailFuture, Wake};
use yunling_app::provisioning::apply::PlanOptions;
use yunling_app::secrets::Keyring;
pub(crate) use yunling_app::testing::shared_fakes::ACCOUNT;
use yunling_app::testing::shared_fakes::{self, APPID, CountingRandom, FakeClock};
use yunling_app::{App, AppParts};
use yunling_domain::{AccountId, ApplicationId};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::db::test_database;
use yunling_store::deliveries::cross_tenant::DeliveryAttempt;
use yunling_store::deliveries::endpoints::Endpoint;
use yunling_store::deliveries::{self, Delivery, DeliveryState, NewDelivery, endpoints};
use yunling_store::{JobPool, PageRequest, TimeRange, WritePriority};
use yunling_workers::{Deliveries, DeliverySettings};

pub(crate) const SECRET: &str = "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3";

const TENANT: &str = r#"
accounts:
  - sid: abcdefghijklmnopqrstuvwxyz012345
    token: "0123456789abcdef0123456789abcdef"
    users:
      - { email: admin@example.com, role: admin }
      - { email: agent@example.com, role: agent }
      - { email: former@example.com, role: owner, disabled: true }
    applications:
      - sid: "11111111111111111111111111111111"
        webhook_secret: "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3"
"#;

struct DeliveryWaker(Arc<Notify>);

impl Wake for DeliveryWaker {
    fn dispatcher(&self) {}
    fn deliveries(&self) {
        self.0.notify_one();
    }
}

/// A fake mail server that stores the emails it receives.
#[derive(Default)]
pub(crate) struct Mailbox(Mutex<Vec<OutgoingEmail>>);

impl Mailbox {
    /// Configures mail for this world.
    pub(crate) fn install(world: &World) -> Arc<Self> {
        let mailbox = Arc::new(Self::default());
        world.app.set_mailer(Arc::<Self>::clone(&mailbox));
        tokio::spawn(yunling_app::mail::run_sender(world.app.clone()));
        mailbox
    }

    /// Waits for mail, and returns all of it.
    pub(crate) async fn emails(&self) -> Vec<OutgoingEmail> {
        until("an email is sent", async || !self.0.lock().unwrap().is_empty()).await;
        self.0.lock().unwrap().clone()
    }
}

impl Mailer for Mailbox {
    fn send<'a>(&'a self, email: &'a OutgoingEmail) -> SendMailFuture<'a> {
        self.0.lock().unwrap().push(email.clone());
        Box::pin(async { Ok(()) })
    }
}

/// The application and its test doubles.
pub(crate) struct World {
    pub(crate) app: App,
    pub(crate) clock: Arc<FakeClock>,
    pub(crate) wake: Arc<Notify>,
    _dir: TempDir,
}

impl World {
    pub(crate) async fn open() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let url = test_database::migrated(dir.path()).await;
        let extra = "callbacks: { allow: [127.0.0.0/8] }\n";
        let settings = shared_fakes::settings(dir.path(), &url, extra);
        let keyring = Keyring::open(dir.path(), &CountingRandom::default()).unwrap();
        let (clock, wake) = (Arc::new(FakeClock::default()), Arc::new(Notify::new()));
        let parts = AppParts {
            clock: clock.clone(),
            wake: Arc::new(DeliveryWaker(Arc::clone(&wake))),
            ..shared_fakes::parts(shared_fakes::store(&settings).await, settings, keyring)
        };
        let app = App::assemble(parts).await.unwrap();
        let file = dir.path().join("tenant.yaml");
        shared_fakes::apply_text(&app, &file, TENANT, PlanOptions::default()).await;
        Self { app, clock, wake, _dir: dir }
    }

    /// Allows loopback and polls the outbox constantly. The timeout stays long because it runs in
    /// real time, and the fake clock would never reach the retry.
    pub(crate) fn settings() -> DeliverySettings {
        let callbacks = Callbacks {
            allow: vec![yunling_app::config::yaml::Parsed("127.0.0.0/8".parse().unwrap())],
            ..Callbacks::default()
        };
        DeliverySettings { callbacks, sweep_ms: 20, stop_timeout_ms: 0 }
    }

    pub(crate) fn start(&self) -> Deliveries {
        self.start_with(&Self::settings())
    }

    pub(crate) fn start_with(&self, settings: &DeliverySettings) -> Deliveries {
        Deliveries::start(self.app.clone(), Arc::clone(&self.wake), settings).unwrap()
    }

    /// Builds an event like the one sent at the end of a call.
    pub(crate) fn event(&self, id: &str, url: &str) -> NewDelivery {
        NewDelivery {
            id: format!("msg_{id}"),
            application: ApplicationId::new(APPID),
            conversation_id: None,
            seq: 0,
            kind: "notice.result".to_owned(),
            url: url.to_owned(),
            url_source: None,
            body: format!("{{\"id\":\"{id}\",\"name\":\"云铃\"}}"),
            created_at: self.app.clock().now(),
        }
    }

    pub(crate) async fn enqueue(&self, events: Vec<NewDelivery>) {
        self.app
            .store()
            .writer()
            .write(WritePriority::Live, move |tx| {
                Box::pin(async move {
                    for event in &events {
                        deliveries::insert(tx, &AccountId::new(ACCOUNT), event).await?;
                    }
                    Ok(())
                })
            })
            .await
            .unwrap();
        self.wake.notify_one();
    }

    pub(crate) async fn delivery(&self, id: &str) -> (Delivery, Vec<DeliveryAttempt>) {
        let id = format!("msg_{id}");
        deliveries::get(self.app.store().reader(), &AccountId::new(ACCOUNT), &id)
            .await
            .unwrap()
            .expect("the delivery exists")
    }

    /// Waits until `count` attempts of the delivery are stored.
    pub(crate) async fn wait_for_attempts(
        &self,
        id: &str,
        count: usize,
    ) -> (Delivery, Vec<DeliveryAttempt>) {
        until(&format!("{count} attempts at {id}"), async || {
            self.delivery(id).await.1.len() >= count
        })
        .await;
        // The row was read before its attempts, so read both again now that they are written.
        let found = self.delivery(id).await;
        assert_eq!(found.1.len(), count, "{found:?}");
        found
    }

    pub(crate) async fn wait_delivered(&self, ids: &[String]) {
        for id in ids {
            until(&format!("{id} is delivered"), async || {
                self.delivery(id).await.0.state == DeliveryState::Delivered
            })
            .await;
        }
    }

    pub(crate) async fn endpoint(&self, url: &str) -> Endpoint {
        let account = AccountId::new(ACCOUNT);
        let all = endpoints::list(self.app.store().reader(), &account).await.unwrap();
        all.into_iter().find(|endpoint| endpoint.url == url).expect("the endpoint exists")
    }

    /// Makes every application's secret unreadable, as if sealed with another key. Returns the
    /// original documents.
    pub(crate) async fn damage_secrets(&self) -> Vec<(String, String)> {
        let keys = self.query_strings("SELECT key FROM resource WHERE kind = 'application'").await;
        let mut docs = Vec::new();
        let mut damaged = Vec::new();
        for key in keys {
            let sql = format!(
                "SELECT CAST(doc AS TEXT) FROM resource WHERE kind = 'application' AND key = '{key}'"
            );
            let doc: serde_json::Value =
                serde_json::from_str(&self.query_strings(&sql).await[0]).unwrap();
            let doc = doc.to_string();
            let (head, sealed) =
                doc.split_once("\"sealed\":\"").expect("the document has a sealed secret");
            let (sealed, tail) = sealed.split_once('"').expect("the secret has a closing quote");
            let sealed: String = sealed.chars().rev().collect();
            damaged.push((key.clone(), format!("{head}\"sealed\":\"{sealed}\"{tail}")));
            docs.push((key, doc));
        }
        self.restore_secrets(damaged).await;
        docs
    }

    pub(crate) async fn restore_secrets(&self, docs: Vec<(String, String)>) {
        for (key, doc) in docs {
            let doc = doc.replace('\'', "''");
            let sql = format!(
                "UPDATE resource SET doc = '{doc}' WHERE kind = 'application' AND key = '{key}'"
            );
            assert_eq!(self.execute(&sql).await, 1);
        }
        self.app.reload().await.unwrap();
    }

    /// Executes SQL directly and returns the number of rows changed.
    pub(crate) async fn execute(&self, sql: &str) -> u64 {
        let sql = AssertSqlSafe(sql.to_owned());
        match self.app.store().job_pool() {
            JobPool::Sqlite(pool) => sqlx::query(sql).execute(pool).await.unwrap().rows_affected(),
            JobPool::Postgres(pool) => {
                sqlx::query(sql).execute(pool).await.unwrap().rows_affected()
            }
        }
    }

    /// Runs a single-column query and returns its values.
    pub(crate) async fn query_strings(&self, sql: &str) -> Vec<String> {
        let sql = AssertSqlSafe(sql.to_owned());
        match self.app.store().job_pool() {
            JobPool::Sqlite(pool) => sqlx::query_scalar(sql).fetch_all(pool).await.unwrap(),
            JobPool::Postgres(pool) => sqlx::query_scalar(sql).fetch_all(pool).await.unwrap(),
        }
    }

    /// Counts the rows of `table` that match `condition`.
    pub(crate) async fn count(&self, table: &str, condition: &str) -> i64 {
        let sql = format!("SELECT CAST(COUNT(*) AS TEXT) FROM {table} WHERE {condition}");
        self.query_strings(&sql).await[0].parse().unwrap()
    }

    pub(crate) fn jobs_table(&self) -> &'static str {
        match self.app.store().job_pool() {
            JobPool::Sqlite(_) => "Jobs",
            JobPool::Postgres(_) => "apalis.jobs",
        }
    }

    /// Returns the endpoint row of a URL's origin.
    pub(crate) async fn receiver(&self, url: &str) -> Endpoint {
        let origin = url.split('/').take(3).collect::<Vec<_>>().join("/");
        self.endpoint(&origin).await
    }

    /// Returns the deliverer's audit entries, newest first.
    pub(crate) async fn audit(&self) -> Vec<AuditEntry> {
        let page = PageRequest { limit: 100, after: None };
        let account = AccountId::new(ACCOUNT);
        let page = audit::list(self.app.store().reader(), &account, TimeRange::default(), &page);
        let mut rows = page.await.unwrap().rows;
        rows.retain(|row| row.actor == "deliveries");
        rows
    }
}

/// Polls until `condition` holds. Panics after 60 s.
pub(crate) async fn until(description: &str, mut condition: impl AsyncFnMut() -> bool) {
    let polling = async {
        while !condition().await {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), polling)
        .await
        .unwrap_or_else(|_| panic!("timed out waiting until {description}"));
}
