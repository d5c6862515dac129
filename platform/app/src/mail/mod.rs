//! Letters on their way. Whoever caused one has had their answer by then: a mail server that is slow or
//! away holds nobody up, and is tried again for some minutes.
//!
//! A letter is a row until the server takes it or refuses it for good, sealed, for it holds a link. So it
//! outlives the process, and any node that sends mail goes on with it. One whose process stops in the
//! midst of a try may be sent twice; mailboxes know the second by its id.

pub(crate) mod alerts;

use crate::App;
use crate::ports::{Letter, MailError, Mailer};
use crate::secrets::{Plain, Sealed};
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::sync::Notify;
use tokio::task::JoinSet;
use yunling_domain::Micros;
use yunling_store::letters::{self, WaitingLetter};
use yunling_store::{Lane, StoreError};

/// How long one try may take.
const TRY: Duration = Duration::from_secs(30);
/// How often a letter is tried: for some minutes in all, for somebody waits.
const TRIES: u32 = 5;
/// Letters of this node that are tried at once: mail servers take few connections of one client.
const CONNECTIONS: u64 = 4;
/// How often rows are looked at whose time has come, or that another process left.
const LOOK: Duration = Duration::from_secs(5);

/// Who sends letters here.
#[derive(Default)]
pub(crate) struct MailOutbox {
    mailer: OnceLock<Arc<dyn Mailer>>,
    posted: Notify,
    alerts: parking_lot::Mutex<alerts::Alerts>,
}

impl MailOutbox {
    pub(crate) fn send_by(&self, mailer: Arc<dyn Mailer>) {
        // A process has one mail server.
        let _ = self.mailer.set(mailer);
    }

    pub(crate) fn is_open(&self) -> bool {
        self.mailer.get().is_some()
    }
}

/// Stores a letter that brings the link of its id, which holds until then; it is sent later. Does nothing
/// where no mail is set up.
pub(crate) async fn post(app: &App, letter: &Letter, until: Micros) {
    if !app.sends_mail() {
        return;
    }
    let text = serde_json::json!([letter.to, letter.subject, letter.text.expose()]);
    let sealed =
        app.keyring().seal(&place(&letter.id), &Plain::new(text.to_string()), app.random());
    let row = WaitingLetter {
        id: letter.id.clone(),
        sealed: sealed.as_stored().to_owned(),
        tries: 0,
        due_at: app.clock().now(),
        expires_at: until,
    };
    let writer = app.store().writer();
    let stored = writer
        .write(Lane::Live, move |tx| Box::pin(async move { letters::insert(tx, &row).await }))
        .await;
    match stored {
        Ok(()) => app.mail_outbox().posted.notify_one(),
        Err(error) => tracing::error!(to = %letter.to, %error, "dropped an email"),
    }
}

/// Sends what waits, for as long as the node lives. Ends at once where no mail is set up.
pub async fn keep(app: App) {
    let Some(mailer) = app.mail_outbox().mailer.get().cloned() else { return };
    loop {
        if let Err(error) = send_due(&app, &mailer).await {
            tracing::warn!(%error, "email delivery is waiting for the database");
        }
        alerts::send_next(&app, &*mailer).await;
        // Whether one was posted or it is time to look: the rows tell.
        let _ = tokio::time::timeout(LOOK, app.mail_outbox().posted.notified()).await;
    }
}

async fn send_due(app: &App, mailer: &Arc<dyn Mailer>) -> Result<(), StoreError> {
    loop {
        let due = letters::due(app.store().reader(), app.clock().now(), CONNECTIONS).await?;
        if due.is_empty() {
            return Ok(());
        }
        let mut sending = JoinSet::new();
        for letter in due {
            sending.spawn(send(app.clone(), Arc::clone(mailer), letter));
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

/// Tries once. The row says before it when the next try is due, so that nothing is left to do where this one
/// fails or its process ends.
async fn send(app: App, mailer: Arc<dyn Mailer>, row: WaitingLetter) -> Result<(), StoreError> {
    let (writer, now) = (app.store().writer(), app.clock().now());
    let (read, again_at) = (row.clone(), now.plus_ms(again_after_ms(row.tries)));
    let is_ours = writer
        .write(Lane::Live, move |tx| {
            Box::pin(async move { letters::take(tx, &read, again_at).await })
        })
        .await?;
    if !is_ours {
        return Ok(());
    }
    match opened(&app, &row) {
        Ok(letter) => match tried(&*mailer, &letter, now < row.expires_at).await {
            Ok(()) => {}
            Err(MailError::Unavailable(_)) if row.tries + 1 < TRIES => return Ok(()),
            Err(error) => tracing::error!(to = %letter.to, %error, "failed to send an email"),
        },
        Err(error) => tracing::error!(id = %row.id, %error, "failed to send an email"),
    }
    writer
        .write_patiently(Lane::Live, move |tx| {
            Box::pin(async move { letters::delete(tx, &row.id).await })
        })
        .await
}

/// From the beginning of one try to that of the next: longer than a try, or two nodes would send one letter.
const fn again_after_ms(tries: u32) -> i64 {
    match tries {
        0 | 1 => 60_000,
        2 => 90_000,
        _ => 180_000,
    }
}

async fn tried(mailer: &dyn Mailer, letter: &Letter, holds: bool) -> Result<(), MailError> {
    if !holds {
        return Err(MailError::Refused("the email's link is no longer valid".to_owned()));
    }
    tokio::time::timeout(TRY, mailer.send(letter)).await.unwrap_or_else(|_| {
        Err(MailError::Unavailable(format!("no response within {} s", TRY.as_secs())))
    })
}

fn opened(app: &App, row: &WaitingLetter) -> Result<Letter, String> {
    let sealed = Sealed::of_stored(row.sealed.as_str());
    let text = app.keyring().unseal(&place(&row.id), &sealed).map_err(|error| error.to_string())?;
    // The error's own words may quote the link.
    let (to, subject, text) = serde_json::from_str::<(String, String, Plain)>(text.expose())
        .map_err(|_| "the stored email is invalid".to_owned())?;
    Ok(Letter { id: row.id.clone(), to, subject, text })
}

/// Where a sealed letter belongs: copied to another link it does not open.
fn place(id: &str) -> String {
    format!("letter/{id}")
}

#[cfg(test)]
mod tests;
