//! Alert emails. They are queued in memory, because a stored email belongs to an invitation link. A
//! restart loses unsent alerts, so each must also be recorded elsewhere.

use std::collections::HashMap;

use yunling_domain::Micros;

use super::{MAX_TRIES, retry_delay_ms, send_with_timeout};
use crate::App;
use crate::ports::{MailError, Mailer, OutgoingEmail};
use crate::secrets::PlainSecret;

/// Each topic is emailed at most once in this interval.
const REPEAT_INTERVAL_MS: i64 = 24 * 3_600 * 1_000;
/// Bounds both the pending emails and the remembered topics. Beyond it, alerts are logged and
/// dropped.
const CAPACITY: usize = 10_000;

/// This node's alerts.
#[derive(Default)]
pub(super) struct Alerts {
    pending: Vec<PendingAlert>,
    raised_at: HashMap<String, Micros>,
}

struct PendingAlert {
    email: OutgoingEmail,
    tries: u32,
    due_at: Micros,
}

/// Queues one email per recipient, unless mail is not configured or `topic` was emailed recently.
pub(crate) fn raise(app: &App, topic: String, recipients: Vec<String>, subject: &str, text: &str) {
    if !app.sends_mail() || recipients.is_empty() {
        return;
    }
    let (outbox, now) = (app.mail_outbox(), app.clock().now());
    let mut alerts = outbox.alerts.lock();
    alerts.raised_at.retain(|_, at| now.ms_since(*at) < REPEAT_INTERVAL_MS);
    if alerts.raised_at.contains_key(&topic) {
        return;
    }
    if alerts.raised_at.len().max(alerts.pending.len()) >= CAPACITY {
        tracing::error!(topic, "dropped an alert email: too many alerts");
        return;
    }
    alerts.raised_at.insert(topic, now);
    for to in recipients {
        let mut random = [0; 16];
        app.random().fill(&mut random);
        let id = format!("alert_{:032x}", u128::from_le_bytes(random));
        let text = PlainSecret::new(text.to_owned());
        let email = OutgoingEmail { id, to, subject: subject.to_owned(), text };
        alerts.pending.push(PendingAlert { email, tries: 0, due_at: now });
    }
    outbox.wake.notify_one();
}

/// Sends only one due alert, so that a backlog does not delay invitations.
pub(super) async fn send_next(app: &App, mailer: &dyn Mailer) {
    let Some(mut alert) = take_due(app) else { return };
    match send_with_timeout(mailer, &alert.email, true).await {
        Ok(()) => {}
        Err(MailError::Unavailable(_)) if alert.tries + 1 < MAX_TRIES => {
            alert.due_at = app.clock().now().plus_ms(retry_delay_ms(alert.tries));
            alert.tries += 1;
            app.mail_outbox().alerts.lock().pending.push(alert);
        }
        Err(error) => tracing::error!(to = %alert.email.to, %error, "failed to send an email"),
    }
    // More may be due.
    app.mail_outbox().wake.notify_one();
}

fn take_due(app: &App) -> Option<PendingAlert> {
    let now = app.clock().now();
    let mut alerts = app.mail_outbox().alerts.lock();
    let index = alerts.pending.iter().position(|alert| alert.due_at <= now)?;
    Some(alerts.pending.remove(index))
}
