//! Tests that links and sessions do not outlive the access that created them.

use yunling_domain::error_code::SECOND_FACTOR_REQUIRED;
use yunling_store::WritePriority;
use yunling_store::accounts::user_auth;
use yunling_store::accounts::user_auth::UserAuthState;

use super::*;
use crate::auth::{ManageKeys, Principal, Scope, Scopes};
use crate::{App, accounts};

const ONE: &str = "one@example.com";

fn set_role(role: Role) -> UserUpdate {
    UserUpdate { role: Some(role), ..UserUpdate::default() }
}

async fn invite_user(
    app: &App,
    creator: &Granted<ManageUsers>,
    email: &str,
    role: Role,
) -> IssuedLink {
    invite(app, creator, email, role, None, None).await.unwrap().outcome
}

async fn reset_link(app: &App, creator: &Granted<ManageUsers>, email: &str) -> IssuedLink {
    reset_password(app, creator, email, None).await.unwrap().outcome
}

async fn is_valid(world: &World, link: &IssuedLink) -> bool {
    inspect_link(&world.app, &accept_request(&link.url, NEW_PASSWORD).token).await.is_ok()
}

/// Grants user management in `account`, or else in the user's own account.
async fn grant_in(
    world: &World,
    tokens: &SessionTokens,
    account: Option<&str>,
) -> Granted<ManageUsers> {
    session_user(world, tokens).await.unwrap().grant(&world.app.config(), account).unwrap()
}

#[tokio::test]
async fn removal_by_file_revokes_links_and_sessions() {
    let line = "    users: [{ email: admin@example.com, password: \"change-me\", role: admin }]\n";
    let disabled = line.replace("role: admin", "role: admin, disabled: true");
    // Removing a user deletes their second factor; disabling them keeps it.
    for (replacement, expected) in [("", Ok(())), (disabled.as_str(), Err(SECOND_FACTOR_REQUIRED))]
    {
        let world = World::open().await;
        let app = &world.app;
        let tokens = sign_in_as(&world, ADMIN, "change-me").await.unwrap();
        let own_account = grant_in(&world, &tokens, None).await;
        let own_invitation = invite_user(app, &own_account, LI, Role::Admin).await;
        let reset = reset_link(app, &world.principal(), ADMIN).await;
        let empty_state = UserAuthState::empty(&AccountId::new(ACCOUNT), ADMIN);
        let auth_state = UserAuthState { factor: Some("sealed".to_owned()), ..empty_state };
        let writer = app.store().writer();
        let write = writer.write(WritePriority::Live, move |tx| {
            Box::pin(async move { user_auth::put(tx, &auth_state).await })
        });
        write.await.unwrap();

        let text = format!("set: tenant.yaml{}", TENANT.replace(line, replacement));
        world.prune(&text).await.unwrap();
        assert!(!is_valid(&world, &own_invitation).await, "{replacement}");
        world.apply(TENANT).await.unwrap();
        for link in [&own_invitation, &reset] {
            assert!(!is_valid(&world, link).await, "{replacement}");
        }
        assert_eq!(
            session_user(&world, &tokens).await.unwrap_err().code,
            SESSION_ENDED,
            "{replacement}"
        );
        assert!(sign_in::refresh(app, &tokens.refresh_token).await.is_err(), "{replacement}");
        let result = sign_in_as(&world, ADMIN, "change-me").await.map(drop);
        assert_eq!(result.map_err(|error| error.code), expected, "{replacement}");
    }
}

#[tokio::test]
async fn demotion_revokes_links_above_the_new_role() {
    let world = World::open().await;
    let (app, principal) = (&world.app, world.principal::<ManageUsers>());
    world
        .apply("set: more\naccounts: [{ sid: part, parent: abcdefghijklmnopqrstuvwxyz012345 }]\n")
        .await
        .unwrap();
    add_user(&world, "owner@example.com", Role::Owner).await;
    let one = add_user(&world, ONE, Role::Owner).await;
    let (own_account, sub_account) =
        (grant_in(&world, &one, None).await, grant_in(&world, &one, Some("part")).await);
    let owner = invite_user(app, &own_account, "a@example.com", Role::Owner).await;
    let agent = invite_user(app, &own_account, "b@example.com", Role::Agent).await;
    let elsewhere = invite_user(app, &sub_account, "c@example.com", Role::Agent).await;
    for link in [&owner, &agent, &elsewhere] {
        assert!(is_valid(&world, link).await, "{}", link.email);
    }
    change(app, &principal, ONE, set_role(Role::Admin)).await.unwrap();
    assert!(!is_valid(&world, &owner).await);
    assert!(is_valid(&world, &agent).await, "an admin may still invite agents");
    assert!(!is_valid(&world, &elsewhere).await, "only owners act in sub-accounts");
    change(app, &principal, ONE, set_role(Role::Owner)).await.unwrap();
    assert!(!is_valid(&world, &owner).await, "restoring the role does not restore the link");
}

#[tokio::test]
async fn revoking_a_key_revokes_its_invitations() {
    let world = World::open().await;
    let (app, principal) = (&world.app, world.principal::<ManageKeys>());
    let scopes = [Scope::ManageUsers].into();
    let issued = accounts::issue_api_key(app, &principal, "x", &scopes, &[], None).await;
    let id = issued.unwrap().outcome.id;
    let account = AccountId::new(ACCOUNT);
    let key = Principal { account, credential: id.as_str().into(), scopes: Scopes::All };
    let link = invite_user(app, &key.grant().unwrap(), LI, Role::Agent).await;
    assert!(is_valid(&world, &link).await);
    accounts::revoke_api_key(app, &principal, &id).await.unwrap();
    assert!(!is_valid(&world, &link).await);
}

#[tokio::test]
async fn role_or_password_change_revokes_reset_links() {
    let world = World::open().await;
    let (app, principal, client) =
        (&world.app, world.principal::<ManageUsers>(), ClientInfo::default());
    let li = add_user(&world, LI, Role::Agent).await;
    let admin = admin(&world).await;
    let early = reset_link(app, &admin, LI).await;
    change(app, &principal, LI, set_role(Role::Owner)).await.unwrap();
    assert!(!is_valid(&world, &early).await, "an admin's reset link must not work for an owner");

    // Simulates a link created during the change, while the user still appeared to be an agent.
    let late = reset_link(app, &principal, LI).await;
    world.execute("UPDATE invitation SET role = 'agent'").await;
    let error = accept(app, accept_request(&late.url, "another one"), &client).await.unwrap_err();
    assert_eq!(error.code, INVITATION_INVALID);

    let pending = reset_link(app, &principal, LI).await;
    let me = session_user(&world, &li).await.unwrap();
    change_password(
        app,
        &me,
        PlainSecret::new(NEW_PASSWORD),
        PlainSecret::new("another one"),
        &client,
    )
    .await
    .unwrap();
    assert!(!is_valid(&world, &pending).await, "a password change revokes pending reset links");
    let renamed = reset_link(app, &principal, LI).await;
    let name = UserUpdate { name: Some("Li".into()), ..UserUpdate::default() };
    change(app, &principal, LI, name).await.unwrap();
    assert!(is_valid(&world, &renamed).await, "renaming a user does not revoke the link");
}

#[tokio::test]
async fn invitations_count_towards_the_user_limit() {
    let world = World::open().await;
    let (app, principal) = (&world.app, world.principal());
    // One user and 998 invitations.
    world
        .execute(
            "INSERT INTO invitation (id, account, email, purpose, role, token_hash, invited_by, created_at, expires_at) \
             WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 998) \
             SELECT 'inv_' || i, 'abcdefghijklmnopqrstuvwxyz012345', i || '@example.com', 'invitation', 'agent', \
             'hash' || i, 'test', 0, 9000000000000000 FROM n",
        )
        .await;
    invite_user(app, &principal, LI, Role::Agent).await;
    let error = invite(app, &principal, ONE, Role::Agent, None, None).await.unwrap_err();
    assert!(error.code == CONFLICT && error.detail.contains("1000 users"), "{error}");
    withdraw(app, &principal, "inv_1").await.unwrap();
    invite_user(app, &principal, ONE, Role::Agent).await;
}

#[tokio::test]
async fn password_reset_revokes_access_gained_with_the_old_password() {
    let world = World::open().await;
    let app = &world.app;
    let stolen = sign_in_as(&world, ADMIN, "change-me").await.unwrap();
    let user = session_user(&world, &stolen).await.unwrap().user;
    let invited_admin =
        invite_user(app, &grant_in(&world, &stolen, None).await, LI, Role::Admin).await;
    let link = reset_link(app, &world.principal(), ADMIN).await;
    accept(app, accept_request(&link.url, NEW_PASSWORD), &ClientInfo::default()).await.unwrap();
    assert!(!is_valid(&world, &invited_admin).await);

    // A sign-in whose password was checked just before the reset.
    let late = sign_in::open_session(app, &user, &ClientInfo::default(), "password").await;
    assert_eq!(late.unwrap_err().code, SIGN_IN_REFUSED);
}
