#![expect(clippy::unwrap_used, reason = "tests")]
use parking_lot::Mutex;
use yunling_domain::Lang;
use yunling_store::accounts::invitations::InvitationPurpose;

use super::*;
use crate::accounts::users::{IssuedLink, invite, mail_link, withdraw};
use crate::config::documents::Role;
use crate::ports::SendMailFuture;
use crate::testing::fakes::{World, keyring};

/// Returns scripted responses, last first, and records the emails it receives.
struct FakeMailServer {
    responses: Mutex<Vec<Result<(), MailError>>>,
    emails: Mutex<Vec<OutgoingEmail>>,
}

impl FakeMailServer {
    fn with_responses(responses: Vec<Result<(), MailError>>) -> Arc<Self> {
        Arc::new(Self { responses: Mutex::new(responses), emails: Mutex::default() })
    }
}

impl Mailer for FakeMailServer {
    fn send<'a>(&'a self, email: &'a OutgoingEmail) -> SendMailFuture<'a> {
        self.emails.lock().push(email.clone());
        let response =
            self.responses.lock().pop().expect("more send attempts than scripted responses");
        Box::pin(async move { response })
    }
}

fn busy() -> Result<(), MailError> {
    Err(MailError::Unavailable("busy".to_owned()))
}

async fn invite_by_email(world: &World) -> IssuedLink {
    world.app.set_mailer(FakeMailServer::with_responses(Vec::new()));
    let principal = world.principal();
    let link = invite(&world.app, &principal, "li@example.com", Role::Agent, None, None).await;
    let link = link.unwrap();
    mail_link(&world.app, &principal, InvitationPurpose::Invitation, &link, Lang::En).await;
    link.outcome
}

/// Polls the outbox for longer than any email is retried.
async fn poll_through_retries(world: &World, app: &App, server: &Arc<FakeMailServer>) {
    let mailer: Arc<dyn Mailer> = Arc::<FakeMailServer>::clone(server);
    for _ in 0..9 {
        send_due(app, &mailer).await.unwrap();
        world.clock.advance_ms(180_000);
    }
}

#[tokio::test]
async fn temporary_failure_is_retried_but_rejection_is_not() {
    let refused = || Err(MailError::Refused("no such mailbox".to_owned()));
    for (responses, unused_responses) in [
        (vec![Ok(()), Ok(()), busy(), busy()], 1),
        (vec![Ok(()), refused(), busy()], 1),
        (vec![Ok(()), busy(), busy(), busy(), busy(), busy()], 1),
    ] {
        let (world, server) = (World::open().await, FakeMailServer::with_responses(responses));
        invite_by_email(&world).await;
        poll_through_retries(&world, &world.app, &server).await;
        assert_eq!(server.responses.lock().len(), unused_responses);
    }
}

#[tokio::test]
async fn sealed_email_survives_restart_and_expires_with_its_link() {
    let world = World::open().await;
    let link = invite_by_email(&world).await;
    let (reader, now) = (world.app.store().reader(), world.app.clock().now());
    let rows = emails::due(reader, now, MAX_CONNECTIONS).await.unwrap();
    assert_eq!(rows.len(), 1);
    assert!(!rows[0].sealed.contains("li@example.com"), "{rows:?}");

    let restarted = world.reopen_with_keyring(keyring()).await.unwrap();
    let server = FakeMailServer::with_responses(vec![Ok(()), busy()]);
    poll_through_retries(&world, &restarted, &server).await;
    let sent = server.emails.lock().clone();
    assert_eq!(sent.len(), 2, "retries stop after the second attempt succeeds");
    assert_eq!(sent[1].to, "li@example.com");
    assert!(sent[1].text.expose().contains(&link.url));

    let link = invite_by_email(&world).await;
    withdraw(&world.app, &world.principal(), &link.id).await.unwrap();
    poll_through_retries(&world, &restarted, &server).await;
    assert_eq!(server.emails.lock().len(), 2, "a withdrawn link is not sent");

    invite_by_email(&world).await;
    world.clock.advance_ms(7 * 86_400_000);
    poll_through_retries(&world, &restarted, &server).await;
    assert_eq!(server.emails.lock().len(), 2, "an expired link is not sent");
}

#[tokio::test]
async fn an_alert_is_retried_and_mailed_once_a_day() {
    let world = World::open().await;
    let server = FakeMailServer::with_responses(vec![Ok(()), Ok(()), busy()]);
    world.app.set_mailer(Arc::<FakeMailServer>::clone(&server));
    let raise = || {
        let recipients = vec!["li@example.com".to_owned()];
        alerts::raise(&world.app, "topic".to_owned(), recipients, "subject", "text");
    };
    for (elapsed_ms, tries) in [(0, 1), (0, 1), (60_000, 2), (60_000, 2), (86_400_000, 3)] {
        world.clock.advance_ms(elapsed_ms);
        raise();
        alerts::send_next(&world.app, &*server).await;
        assert_eq!(server.emails.lock().len(), tries);
    }
}
