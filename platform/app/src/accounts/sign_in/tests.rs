#![expect(clippy::unwrap_used, reason = "tests")]
use yunling_domain::error_code::{
    ACCOUNT_MISMATCH, ACCOUNT_SUSPENDED, CONFLICT, NOT_FOUND, SCOPE_MISSING,
    SECOND_FACTOR_REQUIRED, SESSION_ENDED, SIGN_IN_REFUSED, TOO_MANY_SIGN_INS, UNAUTHORIZED,
};

use super::*;
use crate::auth::{ManageUsers, ReadCalls, SignedIn};
use crate::secrets::PlainSecret;
use crate::testing::fakes::{ACCOUNT, TENANT, World};

/// A sub-account, users of every kind, and one user in two accounts.
const USERS: &str = r#"
set: people
operators: [{ email: ops@example.com, password: "ops-secret" }]
accounts:
  - sid: parent
    users:
      - { email: owner@example.com, password: "owner-secret", role: owner }
      - { email: admin@parent.example, password: "admin-secret", role: admin }
      - { email: both@example.com, password: "both-secret", role: agent }
      - { email: invited@example.com, role: agent }
  - { sid: child, parent: parent }
  - { sid: closed, parent: parent, status: suspended }
  - sid: elsewhere
    users: [{ email: both@example.com, password: "both-secret", role: analyst }]
"#;

fn sign_in_request(email: &str, password: &str) -> SignInRequest {
    SignInRequest {
        email: email.to_owned(),
        password: PlainSecret::new(password),
        code: None,
        account: None,
    }
}

async fn sign_in_as(world: &World, email: &str, password: &str) -> SessionTokens {
    match with_password(&world.app, &sign_in_request(email, password), &ClientInfo::default())
        .await
        .unwrap()
    {
        SignInOutcome::SignedIn(tokens) => *tokens,
        SignInOutcome::ChooseAccount(choices) => panic!("{choices:?}"),
    }
}

async fn signed_in(world: &World, email: &str, password: &str) -> SignedIn {
    authenticate(&world.app, &sign_in_as(world, email, password).await.access_token).await.unwrap()
}

/// Returns the name of the error with which an access token is rejected.
async fn rejection_code(world: &World, tokens: &SessionTokens) -> &'static str {
    authenticate(&world.app, &tokens.access_token).await.unwrap_err().code.name
}

#[tokio::test]
async fn password_opens_a_session_and_failures_are_indistinguishable() {
    let world = World::open().await;
    world.apply(USERS).await.unwrap();
    let (app, client) = (&world.app, ClientInfo::default());
    let admin = sign_in_as(&world, " Admin@Example.com ", "change-me").await;
    assert_eq!(
        admin.me.account,
        Some((yunling_domain::AccountId::new(ACCOUNT), "Demo".to_owned()))
    );
    assert!(authenticate(app, &admin.access_token).await.is_ok());
    for (email, password) in [
        ("admin@example.com", "change-me "),
        ("admin@example.com", ""),
        ("nobody@example.com", "change-me"),
        ("invited@example.com", ""),
        ("no address", "change-me"),
        ("", ""),
    ] {
        let error =
            with_password(app, &sign_in_request(email, password), &client).await.unwrap_err();
        assert_eq!(error.code, SIGN_IN_REFUSED, "{email} {password}");
        assert_eq!(error.detail, SIGN_IN_REFUSED.en, "{email} {password}");
    }
    let forged = authenticate(app, "eyJhbGciOiJub25lIn0.e30.").await.unwrap_err();
    assert_eq!(forged.code, UNAUTHORIZED);
}

#[tokio::test]
async fn a_user_of_several_accounts_must_choose() {
    let world = World::open().await;
    world.apply(USERS).await.unwrap();
    let mut request = sign_in_request("both@example.com", "both-secret");
    let client = ClientInfo::default();
    let SignInOutcome::ChooseAccount(choices) =
        with_password(&world.app, &request, &client).await.unwrap()
    else {
        panic!("expected an account choice")
    };
    let mut sids: Vec<_> = choices.iter().map(|choice| choice.account.as_str()).collect();
    sids.sort_unstable();
    assert_eq!(sids, ["elsewhere", "parent"]);
    request.account = Some("elsewhere".into());
    let outcome = with_password(&world.app, &request, &client).await.unwrap();
    let SignInOutcome::SignedIn(tokens) = outcome else { panic!("expected a completed sign-in") };
    assert_eq!(tokens.me.account.unwrap().0.as_str(), "elsewhere");
    request.account = Some(ACCOUNT.into());
    assert!(with_password(&world.app, &request, &client).await.is_err());
}

#[tokio::test]
async fn a_refresh_token_is_single_use_but_allows_concurrent_refreshes() {
    let world = World::open().await;
    let app = &world.app;
    let first = sign_in_as(&world, "admin@example.com", "change-me").await;
    world.clock.advance_ms(540_000);
    // Both tabs send the same cookie and get the same next token, whichever response arrives last.
    let (one, other) =
        tokio::join!(refresh(app, &first.refresh_token), refresh(app, &first.refresh_token));
    let (one, other) = (one.unwrap(), other.unwrap());
    assert_eq!(one.refresh_token, other.refresh_token);
    assert_ne!(one.refresh_token, first.refresh_token);
    assert!(authenticate(app, &other.access_token).await.is_ok());
    world.clock.advance_ms(540_000);
    let third = refresh(app, &one.refresh_token).await.unwrap();

    let stolen = refresh(app, &first.refresh_token).await.unwrap_err();
    assert_eq!(stolen.code, SESSION_ENDED);
    assert_eq!(refresh(app, &third.refresh_token).await.unwrap_err().code, SESSION_ENDED);
    assert_eq!(
        rejection_code(&world, &third).await,
        "session_ended",
        "the access token is rejected before it expires"
    );
    assert!(refresh(app, &PlainSecret::new("ylr_x.y.z")).await.is_err());
}

#[tokio::test]
async fn sessions_expire_or_end_on_request() {
    let world = World::open().await;
    let app = &world.app;
    let (here, there) = (
        sign_in_as(&world, "admin@example.com", "change-me").await,
        sign_in_as(&world, "admin@example.com", "change-me").await,
    );
    let me = authenticate(app, &here.access_token).await.unwrap();
    let sessions = list_sessions(app, &me).await.unwrap();
    assert_eq!(sessions.len(), 2);
    let other = sessions.iter().find(|session| session.id != *me.session).unwrap();
    end_session(app, &me, &other.id).await.unwrap();
    assert_eq!(rejection_code(&world, &there).await, "session_ended");
    assert!(refresh(app, &there.refresh_token).await.is_err());
    assert_eq!(
        end_session(app, &me, &other.id).await.unwrap_err().code,
        NOT_FOUND,
        "the session has already ended"
    );
    assert_eq!(list_sessions(app, &me).await.unwrap().len(), 1);

    world.clock.advance_ms(600_000);
    assert_eq!(
        rejection_code(&world, &here).await,
        "session_ended",
        "the access token expires after ten minutes"
    );
    let mut last = refresh(app, &here.refresh_token).await.unwrap();
    for _ in 0..6 {
        world.clock.advance_ms(13 * 86_400_000);
        last = refresh(app, &last.refresh_token).await.unwrap();
    }
    world.clock.advance_ms(13 * 86_400_000);
    assert!(refresh(app, &last.refresh_token).await.is_err(), "a session expires after 90 days");
    let idle = sign_in_as(&world, "admin@example.com", "change-me").await;
    world.clock.advance_ms(14 * 86_400_000);
    assert!(
        refresh(app, &idle.refresh_token).await.is_err(),
        "a session expires after 14 idle days"
    );
}

#[tokio::test]
async fn a_user_has_a_hundred_sessions_at_most() {
    let world = World::open().await;
    let (app, first) = (&world.app, sign_in_as(&world, "admin@example.com", "change-me").await);
    let me = authenticate(app, &first.access_token).await.unwrap();
    for _ in 1..open::MAX_SESSIONS {
        world.clock.advance_ms(1);
        open_session(app, &me.user, &ClientInfo::default(), "test").await.unwrap();
    }
    assert!(authenticate(app, &first.access_token).await.is_ok());
    world.clock.advance_ms(1);
    open_session(app, &me.user, &ClientInfo::default(), "test").await.unwrap();
    assert_eq!(
        rejection_code(&world, &first).await,
        "session_ended",
        "the oldest session is evicted"
    );
    assert_eq!(list_sessions(app, &me).await.unwrap().len() as u64, open::MAX_SESSIONS);
}

#[tokio::test]
async fn disabling_or_suspending_ends_sessions_permanently() {
    let patched = |text: &str, change: (&str, &str)| text.replace(change.0, change.1);
    let user = "{ email: admin@example.com, password: \"change-me\", role: admin }";
    for (change, expected_code) in [
        ((user, &*user.replace("role: admin", "role: admin, disabled: true")), SIGN_IN_REFUSED),
        (("    name: Demo", "    name: Demo\n    status: suspended"), ACCOUNT_SUSPENDED),
    ] {
        let world = World::open().await;
        let before = sign_in_as(&world, "admin@example.com", "change-me").await;
        assert!(authenticate(&world.app, &before.access_token).await.is_ok());
        world.apply(&patched(TENANT, change)).await.unwrap();
        assert_eq!(rejection_code(&world, &before).await, "session_ended", "{change:?}");
        let again = sign_in_request("admin@example.com", "change-me");
        let error = with_password(&world.app, &again, &ClientInfo::default()).await.unwrap_err();
        assert_eq!(error.code, expected_code);
        world.apply(TENANT).await.unwrap();
        assert_eq!(
            rejection_code(&world, &before).await,
            "session_ended",
            "the old session is not restored"
        );
        assert!(refresh(&world.app, &before.refresh_token).await.is_err());
    }
}

#[tokio::test]
async fn each_role_acts_only_in_its_permitted_accounts() {
    let world = World::open().await;
    world.apply(USERS).await.unwrap();
    let config = world.app.config();
    let people = [
        signed_in(&world, "ops@example.com", "ops-secret").await,
        signed_in(&world, "owner@example.com", "owner-secret").await,
        signed_in(&world, "admin@parent.example", "admin-secret").await,
    ];
    // For an operator, an owner and an admin: the account that they act in, or the error.
    let cases = [
        (None, [Err(SCOPE_MISSING), Ok("parent"), Ok("parent")]),
        (Some("parent"), [Ok("parent"), Ok("parent"), Ok("parent")]),
        (Some("child"), [Ok("child"), Ok("child"), Err(ACCOUNT_MISMATCH)]),
        (Some("closed"), [Ok("closed"), Err(ACCOUNT_SUSPENDED), Err(ACCOUNT_MISMATCH)]),
        (Some("elsewhere"), [Ok("elsewhere"), Err(ACCOUNT_MISMATCH), Err(ACCOUNT_MISMATCH)]),
        (Some("nowhere"), [Err(ACCOUNT_MISMATCH); 3]),
        (Some(""), [Err(ACCOUNT_MISMATCH); 3]),
    ];
    for (requested, expected) in cases {
        for (person, expected) in people.iter().zip(expected) {
            let granted = person.grant::<ManageUsers>(&config, requested);
            let result =
                granted.as_ref().map(|to| to.account().as_str()).map_err(|error| error.code);
            assert_eq!(result, expected, "{} in {requested:?}", person.user.email);
        }
    }
    let owner = people[1].grant::<ReadCalls>(&config, None).unwrap();
    assert_eq!(owner.actor(), "user owner@example.com");
    assert_eq!(people.map(|person| person.operator().is_some()), [true, false, false]);
}

#[tokio::test]
async fn rejects_nested_sub_accounts_and_operators_in_accounts() {
    let world = World::open().await;
    let cases = [
        ("accounts: [{ sid: a, parent: nowhere }]", "not found"),
        ("accounts: [{ sid: a, parent: a }]", "cannot be nested"),
        (
            "accounts: [{ sid: a }, { sid: b, parent: a }, { sid: c, parent: b }]",
            "cannot be nested",
        ),
    ];
    for (text, message) in cases {
        let error = world.apply(text).await.unwrap_err().to_string();
        assert!(error.contains(message), "{text}: {error}");
    }
    let text = "accounts: [{ sid: a, users: [{ email: a@b.c, role: operator }] }]";
    let error =
        crate::config::documents::read("f", text, world.folder.path(), &|_| None).unwrap_err();
    assert!(error.to_string().contains("list them under `operators:`"), "{error}");
}

#[tokio::test]
async fn second_factor_is_required_and_codes_are_single_use() {
    let world = World::open().await;
    let (app, client) = (&world.app, ClientInfo::default());
    let me = signed_in(&world, "admin@example.com", "change-me").await;
    let code_at = |secret: &str, world: &World| totp::code_now(secret, app_now(world));
    let begin = async |password: &str| {
        begin_second_factor(app, &me, PlainSecret::new(password), &client).await
    };
    assert_eq!(begin("x").await.unwrap_err().code, SIGN_IN_REFUSED, "setup requires the password");
    let setup = begin("change-me").await.unwrap();
    assert!(confirm_second_factor(app, &me, "000000").await.is_err());
    let recovery = confirm_second_factor(app, &me, &code_at(&setup.secret, &world)).await.unwrap();
    assert_eq!(recovery.len(), 10);
    assert!(profile(&world, &me).await.second_factor);
    assert_eq!(
        begin("change-me").await.unwrap_err().code,
        CONFLICT,
        "a second factor is already set up"
    );

    let sign_in_with_code = async |code: Option<&str>| {
        let code = code.map(str::to_owned);
        let request = SignInRequest { code, ..sign_in_request("admin@example.com", "change-me") };
        with_password(app, &request, &client).await.map(drop).map_err(|error| error.code)
    };
    for _ in 0..40 {
        // The console's first request has no code. These 40 would exceed the throttle if they
        // counted.
        assert_eq!(sign_in_with_code(None).await, Err(SECOND_FACTOR_REQUIRED));
    }
    assert_eq!(
        sign_in_with_code(Some(&code_at(&setup.secret, &world))).await,
        Err(SIGN_IN_REFUSED),
        "a TOTP code works only once"
    );
    world.clock.advance_ms(30_000);
    let code = code_at(&setup.secret, &world);
    // Of two concurrent uses of one code, only one succeeds.
    let (one, other) = tokio::join!(sign_in_with_code(Some(&code)), sign_in_with_code(Some(&code)));
    assert!(one.is_ok() != other.is_ok(), "{one:?} {other:?}");
    assert_eq!(sign_in_with_code(Some(&recovery[3].to_uppercase())).await, Ok(()));
    assert_eq!(
        sign_in_with_code(Some(&recovery[3])).await,
        Err(SIGN_IN_REFUSED),
        "a recovery code works only once"
    );

    let wrong = remove_second_factor(app, &me, PlainSecret::new("x"), &client).await.unwrap_err();
    assert_eq!(wrong.code, SIGN_IN_REFUSED);
    remove_second_factor(app, &me, PlainSecret::new("change-me"), &client).await.unwrap();
    assert_eq!(sign_in_with_code(None).await, Ok(()));
}

#[tokio::test]
async fn throttles_known_and_unknown_users_alike() {
    let world = World::open().await;
    let from = |address: &str| ClientInfo { address: address.to_owned(), ..ClientInfo::default() };
    for email in ["admin@example.com", "nobody@example.com"] {
        let client = from("192.0.2.7");
        let attempt = async |password: &str, client: &ClientInfo| {
            with_password(&world.app, &sign_in_request(email, password), client).await.map(drop)
        };
        for _ in 0..5 {
            assert_eq!(attempt("guess", &client).await.unwrap_err().code, SIGN_IN_REFUSED);
        }
        let error = attempt("change-me", &client).await.unwrap_err();
        assert_eq!((error.code, error.retry_after_s), (TOO_MANY_SIGN_INS, Some(2)), "{email}");
        let elsewhere = attempt("change-me", &from("192.0.2.8")).await;
        assert_eq!(
            elsewhere.is_ok(),
            email.starts_with("admin"),
            "other addresses are not locked out"
        );
        world.clock.advance_ms(2_000);
        assert_eq!(attempt("change-me", &client).await.is_ok(), email.starts_with("admin"));
    }
    let page = yunling_store::PageRequest { limit: 50, after: None };
    let account = yunling_domain::AccountId::new(ACCOUNT);
    let (reader, all_time) = (world.app.store().reader(), yunling_store::TimeRange::default());
    let audit =
        yunling_store::accounts::audit::list(reader, &account, all_time, &page).await.unwrap();
    let actions: Vec<_> = audit.rows.into_iter().map(|row| row.action).collect();
    assert_eq!(actions.iter().filter(|action| *action == "session.refuse").count(), 5);
    assert_eq!(actions.iter().filter(|action| *action == "session.begin").count(), 2);
}

fn app_now(world: &World) -> yunling_domain::Micros {
    world.app.clock().now()
}

async fn profile(world: &World, signed_in: &SignedIn) -> Me {
    get_profile(&world.app, signed_in).await.unwrap()
}
