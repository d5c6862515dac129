//! Reloads the certificates of `http.tls` and `sip.tls` when their files change, and on SIGHUP.
//! Open connections and calls are not touched.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context as _;
use tokio::signal::unix::{Signal, SignalKind, signal};
use yunling_app::config::settings::Settings;
use yunling_switch::Switch;

use super::Tls;
use crate::node::load_tls_identity;

/// Polling also sees a replaced symlink or mount, which a file watch can miss.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The bytes of a certificate file and a key file; empty if unreadable.
type Contents = [Vec<u8>; 2];

struct WatchedCertificate {
    setting: &'static str,
    files: [PathBuf; 2],
    /// The contents at the last load (`loaded`) and at the last poll (`seen`).
    loaded: Contents,
    seen: Contents,
}

/// Watches a node's certificates.
pub(crate) struct CertificateWatcher {
    sighup: Signal,
    http: Option<WatchedCertificate>,
    sip: Option<WatchedCertificate>,
}

impl CertificateWatcher {
    /// Creates the watcher. Call this before the certificates are first loaded, so that no change
    /// is missed. From then on SIGHUP does not end the process.
    pub(crate) fn new(settings: &Settings) -> anyhow::Result<Self> {
        let (http, sip) = (settings.http.tls.as_ref(), settings.sip.tls.as_ref());
        Ok(Self {
            sighup: signal(SignalKind::hangup()).context("cannot listen for SIGHUP")?,
            http: http.map(|tls| WatchedCertificate::new("http.tls", &tls.certificate, &tls.key)),
            sip: sip.map(|tls| WatchedCertificate::new("sip.tls", &tls.certificate, &tls.key)),
        })
    }

    /// Reloads changed certificates until the future is dropped.
    pub(crate) async fn watch(
        mut self,
        settings: Settings,
        tls: Option<Tls>,
        switch: Option<Switch>,
    ) {
        loop {
            let is_forced = tokio::time::timeout(POLL_INTERVAL, self.sighup.recv()).await.is_ok();
            if let (Some(watched), Some(tls), Some(files)) =
                (&mut self.http, &tls, &settings.http.tls)
            {
                watched.poll(is_forced, || tls.reload(files)).await;
            }
            if let (Some(watched), Some(switch), Some(files)) =
                (&mut self.sip, &switch, &settings.sip.tls)
            {
                watched
                    .poll(is_forced, || Ok(switch.replace_certificate(&load_tls_identity(files)?)?))
                    .await;
            }
        }
    }
}

impl WatchedCertificate {
    fn new(setting: &'static str, certificate: &Path, key: &Path) -> Self {
        let files = [certificate.to_owned(), key.to_owned()];
        let contents = read(&files);
        Self { setting, files, loaded: contents.clone(), seen: contents }
    }

    async fn poll(&mut self, is_forced: bool, reload: impl FnOnce() -> anyhow::Result<()>) {
        let files = self.files.clone();
        let Ok(contents) = tokio::task::spawn_blocking(move || read(&files)).await else { return };
        // A renewal writes two files, so a change counts once it has lasted for one poll.
        let is_changed = contents == self.seen && contents != self.loaded;
        self.seen = contents;
        if !is_changed && !is_forced {
            return;
        }
        self.loaded.clone_from(&self.seen);
        let outcome = match reload() {
            Ok(()) => {
                tracing::info!(setting = self.setting, "reloaded a certificate");
                "ok"
            }
            Err(error) => {
                tracing::warn!(
                    error = format!("{error:#}"),
                    "failed to reload a certificate; the old one stays in use"
                );
                "failed"
            }
        };
        metrics::counter!("yunling_certificate_reloads_total", "outcome" => outcome).increment(1);
    }
}

fn read(files: &[PathBuf; 2]) -> Contents {
    files.each_ref().map(|file| std::fs::read(file).unwrap_or_default())
}
