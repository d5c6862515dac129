#![expect(clippy::unwrap_used, reason = "tests")]
use yunling_domain::AccountId;
use yunling_domain::error_code::{
    BAD_PARAMETER, CONFLICT, INVITATION_INVALID, LAST_ADMIN, NOT_FOUND, SCOPE_MISSING,
    SESSION_ENDED, SIGN_IN_REFUSED,
};
use yunling_store::accounts::invitations::InvitationPurpose;

use super::*;
use crate::AppError;
use crate::accounts::sign_in;
use crate::accounts::sign_in::{
    ClientInfo, SessionTokens, SignInOutcome, SignInRequest, with_password,
};
use crate::auth::{Granted, ManageUsers, SignedIn};
use crate::config::documents::Role;
use crate::secrets::PlainSecret;
use crate::testing::fakes::{ACCOUNT, TENANT, World};

mod revocation;

const ADMIN: &str = "admin@example.com";
const LI: &str = "li@example.com";
const NEW_PASSWORD: &str = "correct horse";

async fn sign_in_as(world: &World, email: &str, password: &str) -> Result<SessionTokens, AppError> {
    let password = PlainSecret::new(password);
    let request = SignInRequest { email: email.into(), password, code: None, account: None };
    match with_password(&world.app, &request, &ClientInfo::default()).await? {
        SignInOutcome::SignedIn(tokens) => Ok(*tokens),
        SignInOutcome::ChooseAccount(choices) => panic!("{choices:?}"),
    }
}

async fn session_user(world: &World, tokens: &SessionTokens) -> Result<SignedIn, AppError> {
    sign_in::authenticate(&world.app, &tokens.access_token).await
}

async fn admin(world: &World) -> Granted<ManageUsers> {
    let tokens = sign_in_as(world, ADMIN, "change-me").await.unwrap();
    session_user(world, &tokens).await.unwrap().grant(&world.app.config(), None).unwrap()
}

fn accept_request(url: &str, password: &str) -> AcceptRequest {
    let token = PlainSecret::new(url.split_once("#token=").unwrap().1);
    AcceptRequest { token, password: PlainSecret::new(password), name: None, code: None }
}

/// Adds a user with this role through an operator's invitation.
async fn add_user(world: &World, email: &str, role: Role) -> SessionTokens {
    let link =
        invite(&world.app, &world.principal(), email, role, None, None).await.unwrap().outcome;
    accept(&world.app, accept_request(&link.url, NEW_PASSWORD), &ClientInfo::default())
        .await
        .unwrap()
}

#[tokio::test]
async fn an_invitation_is_single_use() {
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
    assert_eq!(states, [(ADMIN, UserState::Active), (LI, UserState::Invited)]);
    assert_eq!(
        list_invitations(app, &admin).await.unwrap().len(),
        1,
        "the second invitation replaces the first"
    );

    let mut request = accept_request(&link.url, "short");
    let info = inspect_link(app, &request.token).await.unwrap();
    assert_eq!(
        (info.account.as_deref(), info.purpose),
        (Some("Demo"), InvitationPurpose::Invitation)
    );
    let client = ClientInfo::default();
    let error = accept(app, request, &client).await.unwrap_err();
    assert_eq!((error.code, error.field.as_deref()), (BAD_PARAMETER, Some("password")));
    request = accept_request(&link.url, NEW_PASSWORD);
    let tokens = accept(app, request, &client).await.unwrap();
    assert_eq!((tokens.me.name.as_deref(), tokens.me.role), (Some("李雷"), Role::Agent));
    for url in [&link.url, &first.url] {
        let error = accept(app, accept_request(url, NEW_PASSWORD), &client).await.unwrap_err();
        assert_eq!(error.code, INVITATION_INVALID);
    }
    assert!(sign_in_as(&world, LI, NEW_PASSWORD).await.is_ok());
    let error = invite(app, &admin, LI, Role::Agent, None, None).await.unwrap_err();
    assert_eq!(error.code, CONFLICT, "an existing user cannot be invited");
}

/// Together with the first user and one more invitation, these rows reach the account's limit.
const OTHERS_INVITED: &str = "INSERT INTO invitation (id, account, email, purpose, role, token_hash, \
    invited_by, created_at, expires_at) \
    WITH RECURSIVE guests (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM guests WHERE n < 998) \
    SELECT 'inv_' || n, 'abcdefghijklmnopqrstuvwxyz012345', n || '@example.com', 'invitation', \
        'agent', 'hash ' || n, 'test', 0, 9000000000000000000 FROM guests";

#[tokio::test]
async fn reinviting_takes_no_further_slot() {
    let world = World::open().await;
    let (app, admin) = (&world.app, admin(&world).await);
    invite(app, &admin, LI, Role::Agent, None, None).await.unwrap();
    world.execute(OTHERS_INVITED).await;
    invite(app, &admin, LI, Role::Agent, None, None).await.unwrap();
    let error = invite(app, &admin, "han@example.com", Role::Agent, None, None).await.unwrap_err();
    assert_eq!(error.code, CONFLICT);
}

#[tokio::test]
async fn links_end_on_expiry_withdrawal_or_disabled_creator() {
    let world = World::open().await;
    let (app, admin) = (&world.app, admin(&world).await);
    let is_valid =
        async |url: &str| inspect_link(app, &accept_request(url, NEW_PASSWORD).token).await.is_ok();
    let withdrawn = invite(app, &admin, LI, Role::Agent, None, None).await.unwrap().outcome;
    withdraw(app, &admin, &withdrawn.id).await.unwrap();
    assert!(!is_valid(&withdrawn.url).await);
    assert_eq!(withdraw(app, &admin, &withdrawn.id).await.unwrap_err().code, NOT_FOUND);

    let late = invite(app, &admin, LI, Role::Agent, None, None).await.unwrap().outcome;
    world.clock.advance_ms(7 * 86_400_000 - 1);
    assert!(is_valid(&late.url).await);
    world.clock.advance_ms(1);
    assert!(!is_valid(&late.url).await);

    add_user(&world, "second@example.com", Role::Admin).await;
    let orphan = invite(app, &admin, LI, Role::Admin, None, None).await.unwrap().outcome;
    let disable = UserUpdate { disabled: Some(true), ..UserUpdate::default() };
    change(app, &world.principal(), ADMIN, disable).await.unwrap();
    assert!(!is_valid(&orphan.url).await, "disabling a user revokes the invitations they sent");
}

#[tokio::test]
async fn cannot_grant_or_change_a_higher_role() {
    let world = World::open().await;
    let (app, admin) = (&world.app, admin(&world).await);
    add_user(&world, "owner@example.com", Role::Owner).await;
    let owner = "owner@example.com";
    let role = |role| UserUpdate { role: Some(role), ..UserUpdate::default() };
    let results = [
        invite(app, &admin, LI, Role::Owner, None, None).await.map(drop),
        invite(app, &admin, LI, Role::Operator, None, None).await.map(drop),
        change(app, &admin, ADMIN, role(Role::Owner)).await,
        change(app, &admin, ADMIN, role(Role::Operator)).await,
        change(app, &admin, owner, role(Role::Agent)).await,
        reset_password(app, &admin, owner, None).await.map(drop),
        remove(app, &admin, owner).await,
        change(app, &admin, "nobody@example.com", role(Role::Agent)).await,
    ];
    let codes = results.map(|outcome| outcome.unwrap_err().code);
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
async fn an_account_keeps_its_last_admin() {
    let world = World::open().await;
    let (app, principal) = (&world.app, world.principal::<ManageUsers>());
    let demote = || UserUpdate { role: Some(Role::Agent), ..UserUpdate::default() };
    assert_eq!(change(app, &principal, ADMIN, demote()).await.unwrap_err().code, LAST_ADMIN);
    add_user(&world, "second@example.com", Role::Admin).await;
    // Only one of two concurrent changes succeeds.
    let (one, other) = tokio::join!(
        change(app, &principal, ADMIN, demote()),
        remove(app, &principal, "second@example.com")
    );
    assert!(one.is_ok() != other.is_ok(), "{one:?} {other:?}");
}

#[tokio::test]
async fn file_managed_user_keeps_console_changes_and_cannot_be_removed() {
    let world = World::open().await;
    let (app, principal) = (&world.app, world.principal::<ManageUsers>());
    add_user(&world, "second@example.com", Role::Owner).await;
    let request =
        UserUpdate { role: Some(Role::Analyst), name: Some("Ann".into()), disabled: None };
    change(app, &principal, ADMIN, request).await.unwrap();
    assert!(
        world.apply(TENANT).await.unwrap().plan.is_empty(),
        "an unchanged file does not undo the edit"
    );
    let config = app.config();
    let user = config.user(&AccountId::new(ACCOUNT), ADMIN).unwrap();
    assert_eq!((user.role, user.name.as_deref()), (Role::Analyst, Some("Ann")));
    let error = remove(app, &principal, ADMIN).await.unwrap_err();
    assert!(error.code == CONFLICT && error.detail.contains("tenant.yaml"), "{error}");
    let error = remove(app, &principal, "second@example.com").await.unwrap_err();
    assert_eq!(error.code, LAST_ADMIN);
}

#[tokio::test]
async fn changing_the_password_ends_other_sessions() {
    let world = World::open().await;
    let (app, client) = (&world.app, ClientInfo::default());
    let (here, there) = (
        sign_in_as(&world, ADMIN, "change-me").await.unwrap(),
        sign_in_as(&world, ADMIN, "change-me").await.unwrap(),
    );
    let me = session_user(&world, &here).await.unwrap();
    let wrong =
        change_password(app, &me, PlainSecret::new("x"), PlainSecret::new(NEW_PASSWORD), &client)
            .await;
    assert_eq!(wrong.unwrap_err().code, SIGN_IN_REFUSED);
    change_password(
        app,
        &me,
        PlainSecret::new("change-me"),
        PlainSecret::new(NEW_PASSWORD),
        &client,
    )
    .await
    .unwrap();
    assert!(session_user(&world, &here).await.is_ok());
    assert_eq!(session_user(&world, &there).await.unwrap_err().code, SESSION_ENDED);
    assert!(sign_in_as(&world, ADMIN, "change-me").await.is_err());
    assert!(
        world.apply(TENANT).await.unwrap().plan.is_empty(),
        "the file only sets the initial password"
    );
    assert!(sign_in_as(&world, ADMIN, NEW_PASSWORD).await.is_ok());

    let link = reset_password(app, &world.principal(), ADMIN, None).await.unwrap().outcome;
    let again = accept(app, accept_request(&link.url, "another one"), &client).await.unwrap();
    assert_eq!(session_user(&world, &here).await.unwrap_err().code, SESSION_ENDED);
    assert!(session_user(&world, &again).await.is_ok());
    assert!(sign_in_as(&world, ADMIN, "another one").await.is_ok());
}

#[tokio::test]
async fn removing_a_user_ends_their_sessions() {
    let world = World::open().await;
    let tokens = add_user(&world, LI, Role::Agent).await;
    remove(&world.app, &world.principal(), LI).await.unwrap();
    assert_eq!(session_user(&world, &tokens).await.unwrap_err().code, SESSION_ENDED);
    assert!(sign_in_as(&world, LI, NEW_PASSWORD).await.is_err());
    assert!(sign_in::refresh(&world.app, &tokens.refresh_token).await.is_err());
}
