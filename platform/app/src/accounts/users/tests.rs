#![expect(clippy::unwrap_used, reason = "tests")]
use super::*;
use crate::AppError;
use crate::accounts::sign_in;
use crate::accounts::sign_in::{Answer, Client, Opened, Wish, with_password};
use crate::auth::{Granted, ManageUsers, SignedIn};
use crate::config::documents::Role;
use crate::fakes::{ACCOUNT, TENANT, World};
use crate::secrets::Plain;
use yunling_domain::AccountId;
use yunling_domain::error_code::{
    BAD_PARAMETER, CONFLICT, INVITATION_INVALID, LAST_ADMIN, NOT_FOUND, SCOPE_MISSING,
    SESSION_ENDED, SIGN_IN_REFUSED,
};
use yunling_store::invitations::Purpose;

mod overtaken;

const ADMIN: &str = "admin@example.com";
const LI: &str = "li@example.com";
const NEW: &str = "correct horse";

async fn signed_in(world: &World, email: &str, password: &str) -> Result<Opened, AppError> {
    let password = Plain::new(password);
    let wish = Wish { email: email.into(), password, code: None, account: None };
    match with_password(&world.app, &wish, &Client::default()).await? {
        Answer::Opened(opened) => Ok(*opened),
        Answer::Choose(choices) => panic!("{choices:?}"),
    }
}

async fn known(world: &World, opened: &Opened) -> Result<SignedIn, AppError> {
    sign_in::check(&world.app, &opened.access_token).await
}

async fn admin(world: &World) -> Granted<ManageUsers> {
    let opened = signed_in(world, ADMIN, "change-me").await.unwrap();
    known(world, &opened).await.unwrap().grant(&world.app.directory(), None).unwrap()
}

fn acceptance(url: &str, password: &str) -> Acceptance {
    let token = Plain::new(url.split_once("#token=").unwrap().1);
    Acceptance { token, password: Plain::new(password), name: None, code: None }
}

/// Somebody with this role, by an invitation of the operator's.
async fn joined(world: &World, email: &str, role: Role) -> Opened {
    let link = invite(&world.app, &world.caller(), email, role, None, None).await.unwrap().outcome;
    accept(&world.app, acceptance(&link.url, NEW), &Client::default()).await.unwrap()
}

#[tokio::test]
async fn an_invitation_makes_a_user_once() {
    let world = World::open().await;
    let (app, admin) = (&world.app, admin(&world).await);
    let first = invite(app, &admin, "LI@example.com ", Role::Agent, Some("李雷"), None)
        .await
        .unwrap()
        .outcome;
    let link = invite(app, &admin, LI, Role::Agent, Some("李雷"), None).await.unwrap().outcome;
    assert!(link.url.starts_with("http://127.0.0.1:8080/welcome#token=yli_"), "{}", link.url);
    let users = list(app, &admin).await.unwrap();
    let states: Vec<_> = users.iter().map(|user| (user.email.as_str(), user.state)).collect();
    assert_eq!(states, [(ADMIN, State::Active), (LI, State::Invited)]);
    assert_eq!(
        invitations(app, &admin).await.unwrap().len(),
        1,
        "the second in the first one's place"
    );

    let mut wish = acceptance(&link.url, "short");
    let looked = look(app, &wish.token).await.unwrap();
    assert_eq!((looked.account.as_deref(), looked.purpose), (Some("Demo"), Purpose::Invitation));
    let client = Client::default();
    let refusal = accept(app, wish, &client).await.unwrap_err();
    assert_eq!((refusal.code, refusal.field.as_deref()), (BAD_PARAMETER, Some("password")));
    wish = acceptance(&link.url, NEW);
    let opened = accept(app, wish, &client).await.unwrap();
    assert_eq!((opened.me.name.as_deref(), opened.me.role), (Some("李雷"), Role::Agent));
    for url in [&link.url, &first.url] {
        let refusal = accept(app, acceptance(url, NEW), &client).await.unwrap_err();
        assert_eq!(refusal.code, INVITATION_INVALID);
    }
    assert!(signed_in(&world, LI, NEW).await.is_ok());
    let refusal = invite(app, &admin, LI, Role::Agent, None, None).await.unwrap_err();
    assert_eq!(refusal.code, CONFLICT, "a user already");
}

/// With the first user and one more that is invited these are as many as an account may have.
const OTHERS_INVITED: &str = "INSERT INTO invitation (id, account, email, purpose, role, token_hash, \
    invited_by, created_at, expires_at) \
    WITH RECURSIVE guests (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM guests WHERE n < 998) \
    SELECT 'inv_' || n, 'abcdefghijklmnopqrstuvwxyz012345', n || '@example.com', 'invitation', \
        'agent', 'hash ' || n, 'test', 0, 9000000000000000000 FROM guests";

#[tokio::test]
async fn who_is_invited_again_takes_no_more_room() {
    let world = World::open().await;
    let (app, admin) = (&world.app, admin(&world).await);
    invite(app, &admin, LI, Role::Agent, None, None).await.unwrap();
    world.execute(OTHERS_INVITED).await;
    invite(app, &admin, LI, Role::Agent, None, None).await.unwrap();
    let refusal =
        invite(app, &admin, "han@example.com", Role::Agent, None, None).await.unwrap_err();
    assert_eq!(refusal.code, CONFLICT);
}

#[tokio::test]
async fn links_end_with_time_by_hand_and_with_who_made_them() {
    let world = World::open().await;
    let (app, admin) = (&world.app, admin(&world).await);
    let is_good = async |url: &str| look(app, &acceptance(url, NEW).token).await.is_ok();
    let withdrawn = invite(app, &admin, LI, Role::Agent, None, None).await.unwrap().outcome;
    withdraw(app, &admin, &withdrawn.id).await.unwrap();
    assert!(!is_good(&withdrawn.url).await);
    assert_eq!(withdraw(app, &admin, &withdrawn.id).await.unwrap_err().code, NOT_FOUND);

    let late = invite(app, &admin, LI, Role::Agent, None, None).await.unwrap().outcome;
    world.clock.advance_ms(7 * 86_400_000 - 1);
    assert!(is_good(&late.url).await);
    world.clock.advance_ms(1);
    assert!(!is_good(&late.url).await);

    joined(&world, "second@example.com", Role::Admin).await;
    let orphan = invite(app, &admin, LI, Role::Admin, None, None).await.unwrap().outcome;
    let out = Change { disabled: Some(true), ..Change::default() };
    change(app, &world.caller(), ADMIN, out).await.unwrap();
    assert!(!is_good(&orphan.url).await, "who is out brings nobody in");
}

#[tokio::test]
async fn nobody_gives_or_changes_more_than_they_have() {
    let world = World::open().await;
    let (app, admin) = (&world.app, admin(&world).await);
    joined(&world, "owner@example.com", Role::Owner).await;
    let owner = "owner@example.com";
    let role = |role| Change { role: Some(role), ..Change::default() };
    let found = [
        invite(app, &admin, LI, Role::Owner, None, None).await.map(drop),
        invite(app, &admin, LI, Role::Operator, None, None).await.map(drop),
        change(app, &admin, ADMIN, role(Role::Owner)).await,
        change(app, &admin, ADMIN, role(Role::Operator)).await,
        change(app, &admin, owner, role(Role::Agent)).await,
        reset_password(app, &admin, owner, None).await.map(drop),
        remove(app, &admin, owner).await,
        change(app, &admin, "nobody@example.com", role(Role::Agent)).await,
    ];
    let codes = found.map(|outcome| outcome.unwrap_err().code);
    let expected = [
        SCOPE_MISSING,
        BAD_PARAMETER,
        SCOPE_MISSING,
        BAD_PARAMETER,
        SCOPE_MISSING,
        SCOPE_MISSING,
        SCOPE_MISSING,
        NOT_FOUND,
    ];
    assert_eq!(codes, expected);
}

#[tokio::test]
async fn an_account_keeps_somebody_who_manages_it() {
    let world = World::open().await;
    let (app, caller) = (&world.app, world.caller::<ManageUsers>());
    let lower = || Change { role: Some(Role::Agent), ..Change::default() };
    assert_eq!(change(app, &caller, ADMIN, lower()).await.unwrap_err().code, LAST_ADMIN);
    joined(&world, "second@example.com", Role::Admin).await;
    // Both at once: one of them stays.
    let (one, other) = tokio::join!(
        change(app, &caller, ADMIN, lower()),
        remove(app, &caller, "second@example.com")
    );
    assert!(one.is_ok() != other.is_ok(), "{one:?} {other:?}");
}

#[tokio::test]
async fn a_files_user_keeps_what_the_console_changed_and_cannot_be_removed() {
    let world = World::open().await;
    let (app, caller) = (&world.app, world.caller::<ManageUsers>());
    joined(&world, "second@example.com", Role::Owner).await;
    let wish = Change { role: Some(Role::Analyst), name: Some("Ann".into()), disabled: None };
    change(app, &caller, ADMIN, wish).await.unwrap();
    assert!(world.apply(TENANT).await.unwrap().plan.is_empty(), "the file did not change");
    let directory = app.directory();
    let user = directory.user(&AccountId::new(ACCOUNT), ADMIN).unwrap();
    assert_eq!((user.role, user.name.as_deref()), (Role::Analyst, Some("Ann")));
    let refusal = remove(app, &caller, ADMIN).await.unwrap_err();
    assert!(refusal.code == CONFLICT && refusal.detail.contains("tenant.yaml"), "{refusal}");
    let refusal = remove(app, &caller, "second@example.com").await.unwrap_err();
    assert_eq!(refusal.code, LAST_ADMIN);
}

#[tokio::test]
async fn another_password_ends_the_other_sessions() {
    let world = World::open().await;
    let (app, client) = (&world.app, Client::default());
    let (here, there) = (
        signed_in(&world, ADMIN, "change-me").await.unwrap(),
        signed_in(&world, ADMIN, "change-me").await.unwrap(),
    );
    let me = known(&world, &here).await.unwrap();
    let wrong = change_password(app, &me, Plain::new("x"), Plain::new(NEW), &client).await;
    assert_eq!(wrong.unwrap_err().code, SIGN_IN_REFUSED);
    change_password(app, &me, Plain::new("change-me"), Plain::new(NEW), &client).await.unwrap();
    assert!(known(&world, &here).await.is_ok());
    assert_eq!(known(&world, &there).await.unwrap_err().code, SESSION_ENDED);
    assert!(signed_in(&world, ADMIN, "change-me").await.is_err());
    assert!(world.apply(TENANT).await.unwrap().plan.is_empty(), "an initial value only");
    assert!(signed_in(&world, ADMIN, NEW).await.is_ok());

    let link = reset_password(app, &world.caller(), ADMIN, None).await.unwrap().outcome;
    let again = accept(app, acceptance(&link.url, "another one"), &client).await.unwrap();
    assert_eq!(known(&world, &here).await.unwrap_err().code, SESSION_ENDED);
    assert!(known(&world, &again).await.is_ok());
    assert!(signed_in(&world, ADMIN, "another one").await.is_ok());
}

#[tokio::test]
async fn who_is_removed_is_out_at_once() {
    let world = World::open().await;
    let opened = joined(&world, LI, Role::Agent).await;
    remove(&world.app, &world.caller(), LI).await.unwrap();
    assert_eq!(known(&world, &opened).await.unwrap_err().code, SESSION_ENDED);
    assert!(signed_in(&world, LI, NEW).await.is_err());
    assert!(sign_in::refresh(&world.app, &opened.refresh_token).await.is_err());
}
