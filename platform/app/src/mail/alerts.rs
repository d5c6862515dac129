//! Alert mails. They wait in memory, because a stored letter belongs to an invitation link. A restart
//! loses those that are unsent, so an alert must also be recorded elsewhere.

use super::{TRIES, again_after_ms, tried};
use crate::App;
use crate::ports::{Letter, MailError, Mailer};
use crate::secrets::Plain;
use std::collections::HashMap;
use yunling_domain::Micros;

/// One topic is mailed once in this time.
const QUIET_MS: i64 = 24 * 3_600 * 1_000;
/// Bounds both the waiting mails and the remembered topics. Beyond it, alerts are logged and dropped.
const CAPACITY: usize = 10_000;

/// This node's alerts.
#[derive(Default)]
pub(super) struct Alerts {
    waiting: Vec<Waiting>,
    raised_at: HashMap<String, Micros>,
}

struct Waiting {
    letter: Letter,
    tries: u32,
    due_at: Micros,
}

/// Queues one mail per recipient, unless mail is not configured or `topic` was mailed recently.
pub(crate) fn raise(app: &App, topic: String, recipients: Vec<String>, subject: &str, text: &str) {
    if !app.sends_mail() || recipients.is_empty() {
        return;
    }
    let (outbox, now) = (app.mail_outbox(), app.clock().now());
    let mut alerts = outbox.alerts.lock();
    alerts.raised_at.retain(|_, at| now.ms_since(*at) < QUIET_MS);
    if alerts.raised_at.contains_key(&topic) {
        return;
    }
    if alerts.raised_at.len().max(alerts.waiting.len()) >= CAPACITY {
        tracing::error!(topic, "dropped an alert email: too many alerts");
        return;
    }
    alerts.raised_at.insert(topic, now);
    for to in recipients {
        let mut random = [0; 16];
        app.random().fill(&mut random);
        let id = format!("alert_{:032x}", u128::from_le_bytes(random));
        let text = Plain::new(text.to_owned());
        let letter = Letter { id, to, subject: subject.to_owned(), text };
        alerts.waiting.push(Waiting { letter, tries: 0, due_at: now });
    }
    outbox.posted.notify_one();
}

/// Tries one alert that is due, so that a backlog does not delay invitations.
pub(super) async fn send_next(app: &App, mailer: &dyn Mailer) {
    let Some(mut alert) = take_due(app) else { return };
    match tried(mailer, &alert.letter, true).await {
        Ok(()) => {}
        Err(MailError::Unavailable(_)) if alert.tries + 1 < TRIES => {
            alert.due_at = app.clock().now().plus_ms(again_after_ms(alert.tries));
            alert.tries += 1;
            app.mail_outbox().alerts.lock().waiting.push(alert);
        }
        Err(error) => tracing::error!(to = %alert.letter.to, %error, "failed to send an email"),
    }
    // More may be due.
    app.mail_outbox().posted.notify_one();
}

fn take_due(app: &App) -> Option<Waiting> {
    let now = app.clock().now();
    let mut alerts = app.mail_outbox().alerts.lock();
    let index = alerts.waiting.iter().position(|alert| alert.due_at <= now)?;
    Some(alerts.waiting.remove(index))
}
