//! The email outbox. Emails are sent in the background, so a slow or unavailable mail server delays
//! no request; it is retried for several minutes.
//!
//! An email is stored until the server accepts or permanently rejects it, and is sealed because it
//! contains a link. It therefore survives a restart, and any node with mail configured can send it.
//! If the process stops during an attempt, the email may be sent twice; mailboxes recognise the
//! duplicate by its ID.

pub(crate) mod alerts;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tokio::sync::Notify;
use tokio::task::JoinSet;
use yunling_domain::Micros;
use yunling_store::accounts::emails;
use yunling_store::accounts::emails::QueuedEmail;
use yunling_store::{StoreError, WritePriority};

use crate::App;
use crate::ports::{MailError, Mailer, OutgoingEmail};
use crate::secrets::{PlainSecret, SealedValue};

const SEND_TIMEOUT: Duration = Duration::from_secs(30);
/// The attempts span only a few minutes, because the recipient is waiting.
const MAX_TRIES: u32 = 5;
/// Concurrent sends per node. Mail servers allow few connections per client.
const MAX_CONNECTIONS: u64 = 4;
/// How often to check for emails that are due or were left by another process.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// This node's mailer and pending alerts.
#[derive(Default)]
pub(crate) struct MailOutbox {
    mailer: OnceLock<Arc<dyn Mailer>>,
    wake: Notify,
    alerts: parking_lot::Mutex<alerts::Alerts>,
}

impl MailOutbox {
    pub(crate) fn set_mailer(&self, mailer: Arc<dyn Mailer>) {
        // A process has one mail server.
        let _ = self.mailer.set(mailer);
    }

    pub(crate) fn is_configured(&self) -> bool {
        self.mailer.get().is_some()
    }
}

/// Queues an email for the link with the same ID, which expires at `expires_at`. Does nothing if
/// mail is not configured.
pub(crate) async fn enqueue(app: &App, email: &OutgoingEmail, expires_at: Micros) {
    if !app.sends_mail() {
        return;
    }
    let text = serde_json::json!([email.to, email.subject, email.text.expose()]);
    let sealed = app.keyring().seal(
        &seal_context(&email.id),
        &PlainSecret::new(text.to_string()),
        app.random(),
    );
    let row = QueuedEmail {
        id: email.id.clone(),
        sealed: sealed.as_stored().to_owned(),
        tries: 0,
        due_at: app.clock().now(),
        expires_at,
    };
    let writer = app.store().writer();
    let stored = writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { emails::insert(tx, &row).await })
        })
        .await;
    match stored {
        Ok(()) => app.mail_outbox().wake.notify_one(),
        Err(error) => tracing::error!(to = %email.to, %error, "dropped an email"),
    }
}

/// Sends queued emails for as long as the node runs. Returns at once if mail is not configured.
pub async fn run_sender(app: App) {
    let Some(mailer) = app.mail_outbox().mailer.get().cloned() else { return };
    loop {
        if let Err(error) = send_due(&app, &mailer).await {
            tracing::warn!(%error, "email delivery is waiting for the database");
        }
        alerts::send_next(&app, &*mailer).await;
        // After a wake-up or a timeout alike, the next query finds any work.
        let _ = tokio::time::timeout(POLL_INTERVAL, app.mail_outbox().wake.notified()).await;
    }
}

async fn send_due(app: &App, mailer: &Arc<dyn Mailer>) -> Result<(), StoreError> {
    loop {
        let due = emails::due(app.store().reader(), app.clock().now(), MAX_CONNECTIONS).await?;
        if due.is_empty() {
            return Ok(());
        }
        let mut sending = JoinSet::new();
        for email in due {
            sending.spawn(send(app.clone(), Arc::clone(mailer), email));
        }
        let mut outcome = Ok(());
        while let Some(ended) = sending.join_next().await {
            if let Ok(Err(error)) = ended {
                outcome = Err(error);
            }
        }
        outcome?;
    }
}

/// Makes one attempt. The retry is scheduled first, so a failure or crash needs no further write.
async fn send(app: App, mailer: Arc<dyn Mailer>, row: QueuedEmail) -> Result<(), StoreError> {
    let (writer, now) = (app.store().writer(), app.clock().now());
    let (to_claim, retry_at) = (row.clone(), now.plus_ms(retry_delay_ms(row.tries)));
    let is_claimed = writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { emails::claim(tx, &to_claim, retry_at).await })
        })
        .await?;
    if !is_claimed {
        return Ok(());
    }
    match unseal_email(&app, &row) {
        Ok(email) => match send_with_timeout(&*mailer, &email, now < row.expires_at).await {
            Ok(()) => {}
            Err(MailError::Unavailable(_)) if row.tries + 1 < MAX_TRIES => return Ok(()),
            Err(error) => tracing::error!(to = %email.to, %error, "failed to send an email"),
        },
        Err(error) => tracing::error!(id = %row.id, %error, "failed to send an email"),
    }
    writer
        .write_with_backpressure(WritePriority::Live, move |tx| {
            Box::pin(async move { emails::delete(tx, &row.id).await })
        })
        .await
}

/// The time between the starts of two attempts. It must exceed `SEND_TIMEOUT`, or two nodes could
/// send the same email.
const fn retry_delay_ms(tries: u32) -> i64 {
    match tries {
        0 | 1 => 60_000,
        2 => 90_000,
        _ => 180_000,
    }
}

async fn send_with_timeout(
    mailer: &dyn Mailer,
    email: &OutgoingEmail,
    is_link_valid: bool,
) -> Result<(), MailError> {
    if !is_link_valid {
        return Err(MailError::Refused("the email's link is no longer valid".to_owned()));
    }
    tokio::time::timeout(SEND_TIMEOUT, mailer.send(email)).await.unwrap_or_else(|_| {
        Err(MailError::Unavailable(format!("no response within {} s", SEND_TIMEOUT.as_secs())))
    })
}

fn unseal_email(app: &App, row: &QueuedEmail) -> Result<OutgoingEmail, String> {
    let sealed = SealedValue::from_stored(row.sealed.as_str());
    let text =
        app.keyring().unseal(&seal_context(&row.id), &sealed).map_err(|error| error.to_string())?;
    // The parse error could quote the link.
    let (to, subject, text) = serde_json::from_str::<(String, String, PlainSecret)>(text.expose())
        .map_err(|_| "the stored email is invalid".to_owned())?;
    Ok(OutgoingEmail { id: row.id.clone(), to, subject, text })
}

/// Binds a sealed email to its link, so that it cannot be unsealed if copied to another.
fn seal_context(id: &str) -> String {
    format!("letter/{id}")
}

#[cfg(test)]
mod tests;
