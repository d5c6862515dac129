#![expect(clippy::unwrap_used, reason = "tests")]
use super::*;
use crate::accounts::users::{Invited, invite, mail_link, withdraw};
use crate::config::documents::Role;
use crate::fakes::{World, keyring};
use crate::ports::Sending;
use parking_lot::Mutex;
use yunling_domain::Lang;
use yunling_store::invitations::Purpose;

/// Answers as it was told, from the back, and keeps what it was sent.
struct Server {
    answers: Mutex<Vec<Result<(), MailError>>>,
    letters: Mutex<Vec<Letter>>,
}

impl Server {
    fn answering(answers: Vec<Result<(), MailError>>) -> Arc<Self> {
        Arc::new(Self { answers: Mutex::new(answers), letters: Mutex::default() })
    }
}

impl Mailer for Server {
    fn send<'a>(&'a self, letter: &'a Letter) -> Sending<'a> {
        self.letters.lock().push(letter.clone());
        let answer = self.answers.lock().pop().expect("one try more than there are answers");
        Box::pin(async move { answer })
    }
}

fn busy() -> Result<(), MailError> {
    Err(MailError::Unavailable("busy".to_owned()))
}

/// Invites somebody by mail.
async fn invited(world: &World) -> Invited {
    world.app.send_mail_by(Server::answering(Vec::new()));
    let caller = world.caller();
    let link = invite(&world.app, &caller, "li@example.com", Role::Agent, None, None).await;
    let link = link.unwrap();
    mail_link(&world.app, &caller, Purpose::Invitation, &link, Lang::En).await;
    link.outcome
}

/// Looks for letters again and again, for longer than any is tried.
async fn look_for_long(world: &World, app: &App, server: &Arc<Server>) {
    let mailer: Arc<dyn Mailer> = Arc::<Server>::clone(server);
    for _ in 0..9 {
        send_due(app, &mailer).await.unwrap();
        world.clock.advance_ms(180_000);
    }
}

#[tokio::test]
async fn what_may_still_come_is_tried_again_and_what_is_refused_is_not() {
    let refused = || Err(MailError::Refused("no such mailbox".to_owned()));
    for (answers, left) in [
        (vec![Ok(()), Ok(()), busy(), busy()], 1),
        (vec![Ok(()), refused(), busy()], 1),
        (vec![Ok(()), busy(), busy(), busy(), busy(), busy()], 1),
    ] {
        let (world, server) = (World::open().await, Server::answering(answers));
        invited(&world).await;
        look_for_long(&world, &world.app, &server).await;
        assert_eq!(server.answers.lock().len(), left);
    }
}

#[tokio::test]
async fn a_letter_outlives_the_process_sealed_and_not_its_link() {
    let world = World::open().await;
    let link = invited(&world).await;
    let (reader, now) = (world.app.store().reader(), world.app.clock().now());
    let rows = letters::due(reader, now, CONNECTIONS).await.unwrap();
    assert_eq!(rows.len(), 1);
    assert!(!rows[0].sealed.contains("li@example.com"), "{rows:?}");

    let next = world.reopened_with(keyring()).await.unwrap();
    let server = Server::answering(vec![Ok(()), busy()]);
    look_for_long(&world, &next, &server).await;
    let sent = server.letters.lock().clone();
    assert_eq!(sent.len(), 2, "the second try is the last");
    assert_eq!(sent[1].to, "li@example.com");
    assert!(sent[1].text.expose().contains(&link.url));

    let link = invited(&world).await;
    withdraw(&world.app, &world.caller(), &link.id).await.unwrap();
    look_for_long(&world, &next, &server).await;
    assert_eq!(server.letters.lock().len(), 2, "a link that was withdrawn is not sent");

    invited(&world).await;
    world.clock.advance_ms(7 * 86_400_000);
    look_for_long(&world, &next, &server).await;
    assert_eq!(server.letters.lock().len(), 2, "nor one that has run out");
}

#[tokio::test]
async fn an_alert_is_retried_and_mailed_once_a_day() {
    let world = World::open().await;
    let server = Server::answering(vec![Ok(()), Ok(()), busy()]);
    world.app.send_mail_by(Arc::<Server>::clone(&server));
    let raise = || {
        let recipients = vec!["li@example.com".to_owned()];
        alerts::raise(&world.app, "topic".to_owned(), recipients, "subject", "text");
    };
    for (passed_ms, tries) in [(0, 1), (0, 1), (60_000, 2), (60_000, 2), (86_400_000, 3)] {
        world.clock.advance_ms(passed_ms);
        raise();
        alerts::send_next(&world.app, &*server).await;
        assert_eq!(server.letters.lock().len(), tries);
    }
}
