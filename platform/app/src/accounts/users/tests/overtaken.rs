//! What somebody had or gave does not outlive the change that took it from them.

use super::*;
use crate::auth::{ManageKeys, Principal, Scope, Scopes};
use crate::{App, accounts};
use yunling_domain::error_code::SECOND_FACTOR_REQUIRED;
use yunling_store::Lane;
use yunling_store::user_facts::{self, UserFacts};

const ONE: &str = "one@example.com";

fn role(role: Role) -> Change {
    Change { role: Some(role), ..Change::default() }
}

async fn invited(app: &App, by: &Granted<ManageUsers>, email: &str, role: Role) -> Invited {
    invite(app, by, email, role, None, None).await.unwrap().outcome
}

async fn reset(app: &App, by: &Granted<ManageUsers>, email: &str) -> Invited {
    reset_password(app, by, email, None).await.unwrap().outcome
}

async fn is_good(world: &World, link: &Invited) -> bool {
    look(&world.app, &acceptance(&link.url, NEW).token).await.is_ok()
}

/// Somebody's rights in the account that they name, or their own.
async fn rights(world: &World, opened: &Opened, named: Option<&str>) -> Granted<ManageUsers> {
    known(world, opened).await.unwrap().grant(&world.app.directory(), named).unwrap()
}

#[tokio::test]
async fn whom_a_file_puts_out_comes_back_by_nothing_that_they_had() {
    let line = "    users: [{ email: admin@example.com, password: \"change-me\", role: admin }]\n";
    let disabled = line.replace("role: admin", "role: admin, disabled: true");
    // A second factor is of somebody who is gone, and stays of somebody who is only out.
    for (instead, again) in [("", Ok(())), (disabled.as_str(), Err(SECOND_FACTOR_REQUIRED))] {
        let world = World::open().await;
        let app = &world.app;
        let opened = signed_in(&world, ADMIN, "change-me").await.unwrap();
        let own = rights(&world, &opened, None).await;
        let second_self = invited(app, &own, LI, Role::Admin).await;
        let reset = reset(app, &world.caller(), ADMIN).await;
        let nobody = UserFacts::none_of(&AccountId::new(ACCOUNT), ADMIN);
        let facts = UserFacts { factor: Some("sealed".to_owned()), ..nobody };
        let writer = app.store().writer();
        let set = writer.write(Lane::Live, move |tx| {
            Box::pin(async move { user_facts::put(tx, &facts).await })
        });
        set.await.unwrap();

        let text = format!("set: tenant.yaml{}", TENANT.replace(line, instead));
        world.prune(&text).await.unwrap();
        assert!(!is_good(&world, &second_self).await, "{instead}");
        world.apply(TENANT).await.unwrap();
        for link in [&second_self, &reset] {
            assert!(!is_good(&world, link).await, "{instead}");
        }
        assert_eq!(known(&world, &opened).await.unwrap_err().code, SESSION_ENDED, "{instead}");
        assert!(sign_in::refresh(app, &opened.refresh_token).await.is_err(), "{instead}");
        let found = signed_in(&world, ADMIN, "change-me").await.map(drop);
        assert_eq!(found.map_err(|refusal| refusal.code), again, "{instead}");
    }
}

#[tokio::test]
async fn who_is_lowered_has_given_no_more_than_they_could_now() {
    let world = World::open().await;
    let (app, caller) = (&world.app, world.caller::<ManageUsers>());
    world
        .apply("set: more\naccounts: [{ sid: part, parent: abcdefghijklmnopqrstuvwxyz012345 }]\n")
        .await
        .unwrap();
    joined(&world, "owner@example.com", Role::Owner).await;
    let one = joined(&world, ONE, Role::Owner).await;
    let (own, part) = (rights(&world, &one, None).await, rights(&world, &one, Some("part")).await);
    let owner = invited(app, &own, "a@example.com", Role::Owner).await;
    let agent = invited(app, &own, "b@example.com", Role::Agent).await;
    let elsewhere = invited(app, &part, "c@example.com", Role::Agent).await;
    for link in [&owner, &agent, &elsewhere] {
        assert!(is_good(&world, link).await, "{}", link.email);
    }
    change(app, &caller, ONE, role(Role::Admin)).await.unwrap();
    assert!(!is_good(&world, &owner).await);
    assert!(is_good(&world, &agent).await, "an admin invites agents too");
    assert!(!is_good(&world, &elsewhere).await, "only owners act in sub-accounts");
    change(app, &caller, ONE, role(Role::Owner)).await.unwrap();
    assert!(!is_good(&world, &owner).await, "withdrawn is withdrawn");
}

#[tokio::test]
async fn whoever_had_a_key_that_is_revoked_brings_nobody_in() {
    let world = World::open().await;
    let (app, caller) = (&world.app, world.caller::<ManageKeys>());
    let scopes = [Scope::ManageUsers].into();
    let minted = accounts::mint_api_key(app, &caller, "x", &scopes, &[], None).await;
    let id = minted.unwrap().outcome.id;
    let account = AccountId::new(ACCOUNT);
    let key = Principal { account, credential: id.as_str().into(), scopes: Scopes::All };
    let link = invited(app, &key.grant().unwrap(), LI, Role::Agent).await;
    assert!(is_good(&world, &link).await);
    accounts::revoke_api_key(app, &caller, &id).await.unwrap();
    assert!(!is_good(&world, &link).await);
}

#[tokio::test]
async fn a_link_to_set_a_password_ends_with_the_role_and_the_password_that_it_was_for() {
    let world = World::open().await;
    let (app, caller, client) = (&world.app, world.caller::<ManageUsers>(), Client::default());
    let li = joined(&world, LI, Role::Agent).await;
    let admin = admin(&world).await;
    let early = reset(app, &admin, LI).await;
    change(app, &caller, LI, role(Role::Owner)).await.unwrap();
    assert!(!is_good(&world, &early).await, "an admin would be an owner by it");

    // Made at the moment of the change, by who still saw an agent.
    let late = reset(app, &caller, LI).await;
    world.execute("UPDATE invitation SET role = 'agent'").await;
    let refusal = accept(app, acceptance(&late.url, "another one"), &client).await.unwrap_err();
    assert_eq!(refusal.code, INVITATION_INVALID);

    let pending = reset(app, &caller, LI).await;
    let me = known(&world, &li).await.unwrap();
    change_password(app, &me, Plain::new(NEW), Plain::new("another one"), &client).await.unwrap();
    assert!(!is_good(&world, &pending).await, "whoever had it copied would have the last word");
    let renamed = reset(app, &caller, LI).await;
    let name = Change { name: Some("Li".into()), ..Change::default() };
    change(app, &caller, LI, name).await.unwrap();
    assert!(is_good(&world, &renamed).await, "another name takes nothing away");
}

#[tokio::test]
async fn an_account_invites_no_more_than_it_can_look_over() {
    let world = World::open().await;
    let (app, caller) = (&world.app, world.caller());
    // One user and 998 who are invited.
    world
        .execute(
            "INSERT INTO invitation (id, account, email, purpose, role, token_hash, invited_by, created_at, expires_at) \
             WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 998) \
             SELECT 'inv_' || i, 'abcdefghijklmnopqrstuvwxyz012345', i || '@example.com', 'invitation', 'agent', \
             'hash' || i, 'test', 0, 9000000000000000 FROM n",
        )
        .await;
    invited(app, &caller, LI, Role::Agent).await;
    let refusal = invite(app, &caller, ONE, Role::Agent, None, None).await.unwrap_err();
    assert!(refusal.code == CONFLICT && refusal.detail.contains("1000 users"), "{refusal}");
    withdraw(app, &caller, "inv_1").await.unwrap();
    invited(app, &caller, ONE, Role::Agent).await;
}

#[tokio::test]
async fn a_password_reset_ends_what_a_thief_began_with_the_old_password() {
    let world = World::open().await;
    let app = &world.app;
    let stolen = signed_in(&world, ADMIN, "change-me").await.unwrap();
    let user = known(&world, &stolen).await.unwrap().user;
    let accomplice = invited(app, &rights(&world, &stolen, None).await, LI, Role::Admin).await;
    let link = reset(app, &world.caller(), ADMIN).await;
    accept(app, acceptance(&link.url, NEW), &Client::default()).await.unwrap();
    assert!(!is_good(&world, &accomplice).await);

    // A sign-in whose password was checked just before the reset.
    let late = sign_in::open(app, &user, &Client::default(), "password").await;
    assert_eq!(late.unwrap_err().code, SIGN_IN_REFUSED);
}
