#![expect(clippy::unwrap_used, reason = "tests")]
use super::*;
use crate::auth::{ManageUsers, ReadCalls, SignedIn};
use crate::fakes::{ACCOUNT, TENANT, World};
use crate::secrets::Plain;
use yunling_domain::error_code::{
    ACCOUNT_MISMATCH, ACCOUNT_SUSPENDED, CONFLICT, NOT_FOUND, SCOPE_MISSING,
    SECOND_FACTOR_REQUIRED, SESSION_ENDED, SIGN_IN_REFUSED, TOO_MANY_SIGN_INS, UNAUTHORIZED,
};

/// A sub-account, people of every kind, and one person in two accounts.
const PEOPLE: &str = r#"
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

fn wish(email: &str, password: &str) -> Wish {
    Wish { email: email.to_owned(), password: Plain::new(password), code: None, account: None }
}

async fn opened(world: &World, email: &str, password: &str) -> Opened {
    match with_password(&world.app, &wish(email, password), &Client::default()).await.unwrap() {
        Answer::Opened(opened) => *opened,
        Answer::Choose(choices) => panic!("{choices:?}"),
    }
}

async fn signed_in(world: &World, email: &str, password: &str) -> SignedIn {
    check(&world.app, &opened(world, email, password).await.access_token).await.unwrap()
}

/// The code with which an access token is refused.
async fn refused(world: &World, opened: &Opened) -> &'static str {
    check(&world.app, &opened.access_token).await.unwrap_err().code.name
}

#[tokio::test]
async fn a_password_opens_a_session_and_nothing_tells_what_was_wrong() {
    let world = World::open().await;
    world.apply(PEOPLE).await.unwrap();
    let (app, client) = (&world.app, Client::default());
    let admin = opened(&world, " Admin@Example.com ", "change-me").await;
    assert_eq!(
        admin.me.account,
        Some((yunling_domain::AccountId::new(ACCOUNT), "Demo".to_owned()))
    );
    assert!(check(app, &admin.access_token).await.is_ok());
    for (email, password) in [
        ("admin@example.com", "change-me "),
        ("admin@example.com", ""),
        ("nobody@example.com", "change-me"),
        ("invited@example.com", ""),
        ("no address", "change-me"),
        ("", ""),
    ] {
        let refusal = with_password(app, &wish(email, password), &client).await.unwrap_err();
        assert_eq!(refusal.code, SIGN_IN_REFUSED, "{email} {password}");
        assert_eq!(refusal.detail, SIGN_IN_REFUSED.en, "{email} {password}");
    }
    let forged = check(app, "eyJhbGciOiJub25lIn0.e30.").await.unwrap_err();
    assert_eq!(forged.code, UNAUTHORIZED);
}

#[tokio::test]
async fn who_is_a_user_of_several_accounts_chooses() {
    let world = World::open().await;
    world.apply(PEOPLE).await.unwrap();
    let mut wish = wish("both@example.com", "both-secret");
    let client = Client::default();
    let Answer::Choose(choices) = with_password(&world.app, &wish, &client).await.unwrap() else {
        panic!("signed in")
    };
    let mut sids: Vec<_> = choices.iter().map(|choice| choice.account.as_str()).collect();
    sids.sort_unstable();
    assert_eq!(sids, ["elsewhere", "parent"]);
    wish.account = Some("elsewhere".into());
    let answer = with_password(&world.app, &wish, &client).await.unwrap();
    let Answer::Opened(opened) = answer else { panic!("chooses again") };
    assert_eq!(opened.me.account.unwrap().0.as_str(), "elsewhere");
    wish.account = Some(ACCOUNT.into());
    assert!(with_password(&world.app, &wish, &client).await.is_err());
}

#[tokio::test]
async fn a_refresh_token_is_good_once_and_for_two_tabs_at_once() {
    let world = World::open().await;
    let app = &world.app;
    let first = opened(&world, "admin@example.com", "change-me").await;
    world.clock.advance_ms(540_000);
    // Both tabs show the same cookie; whichever answer comes last leaves the same next one.
    let (one, other) =
        tokio::join!(refresh(app, &first.refresh_token), refresh(app, &first.refresh_token));
    let (one, other) = (one.unwrap(), other.unwrap());
    assert_eq!(one.refresh_token, other.refresh_token);
    assert_ne!(one.refresh_token, first.refresh_token);
    assert!(check(app, &other.access_token).await.is_ok());
    world.clock.advance_ms(540_000);
    let third = refresh(app, &one.refresh_token).await.unwrap();

    let stolen = refresh(app, &first.refresh_token).await.unwrap_err();
    assert_eq!(stolen.code, SESSION_ENDED);
    assert_eq!(refresh(app, &third.refresh_token).await.unwrap_err().code, SESSION_ENDED);
    assert_eq!(refused(&world, &third).await, "session_ended", "at once, not when it expires");
    assert!(refresh(app, &Plain::new("ylr_x.y.z")).await.is_err());
}

#[tokio::test]
async fn sessions_end_by_themselves_and_by_hand() {
    let world = World::open().await;
    let app = &world.app;
    let (here, there) = (
        opened(&world, "admin@example.com", "change-me").await,
        opened(&world, "admin@example.com", "change-me").await,
    );
    let me = check(app, &here.access_token).await.unwrap();
    let sessions = list(app, &me).await.unwrap();
    assert_eq!(sessions.len(), 2);
    let other = sessions.iter().find(|session| session.id != *me.session).unwrap();
    end(app, &me, &other.id).await.unwrap();
    assert_eq!(refused(&world, &there).await, "session_ended");
    assert!(refresh(app, &there.refresh_token).await.is_err());
    assert_eq!(end(app, &me, &other.id).await.unwrap_err().code, NOT_FOUND, "it is over");
    assert_eq!(list(app, &me).await.unwrap().len(), 1);

    world.clock.advance_ms(600_000);
    assert_eq!(refused(&world, &here).await, "session_ended", "after ten minutes");
    let mut last = refresh(app, &here.refresh_token).await.unwrap();
    for _ in 0..6 {
        world.clock.advance_ms(13 * 86_400_000);
        last = refresh(app, &last.refresh_token).await.unwrap();
    }
    world.clock.advance_ms(13 * 86_400_000);
    assert!(refresh(app, &last.refresh_token).await.is_err(), "after ninety days");
    let idle = opened(&world, "admin@example.com", "change-me").await;
    world.clock.advance_ms(14 * 86_400_000);
    assert!(refresh(app, &idle.refresh_token).await.is_err(), "after fourteen days of nothing");
}

#[tokio::test]
async fn a_user_has_a_hundred_sessions_at_most() {
    let world = World::open().await;
    let (app, first) = (&world.app, opened(&world, "admin@example.com", "change-me").await);
    let me = check(app, &first.access_token).await.unwrap();
    for _ in 1..open::MAX_SESSIONS {
        world.clock.advance_ms(1);
        open(app, &me.user, &Client::default(), "test").await.unwrap();
    }
    assert!(check(app, &first.access_token).await.is_ok());
    world.clock.advance_ms(1);
    open(app, &me.user, &Client::default(), "test").await.unwrap();
    assert_eq!(refused(&world, &first).await, "session_ended", "the oldest makes room");
    assert_eq!(list(app, &me).await.unwrap().len() as u64, open::MAX_SESSIONS);
}

#[tokio::test]
async fn who_may_not_sign_in_any_more_is_out_at_once_and_for_good() {
    let closed = |text: &str, change: (&str, &str)| text.replace(change.0, change.1);
    let user = "{ email: admin@example.com, password: \"change-me\", role: admin }";
    for (change, why) in [
        ((user, &*user.replace("role: admin", "role: admin, disabled: true")), SIGN_IN_REFUSED),
        (("    name: Demo", "    name: Demo\n    status: suspended"), ACCOUNT_SUSPENDED),
    ] {
        let world = World::open().await;
        let before = opened(&world, "admin@example.com", "change-me").await;
        assert!(check(&world.app, &before.access_token).await.is_ok());
        world.apply(&closed(TENANT, change)).await.unwrap();
        assert_eq!(refused(&world, &before).await, "session_ended", "{change:?}");
        let again = wish("admin@example.com", "change-me");
        let refusal = with_password(&world.app, &again, &Client::default()).await.unwrap_err();
        assert_eq!(refusal.code, why);
        world.apply(TENANT).await.unwrap();
        assert_eq!(refused(&world, &before).await, "session_ended", "signs in anew");
        assert!(refresh(&world.app, &before.refresh_token).await.is_err());
    }
}

#[tokio::test]
async fn each_role_acts_where_it_belongs() {
    let world = World::open().await;
    world.apply(PEOPLE).await.unwrap();
    let directory = world.app.directory();
    let people = [
        signed_in(&world, "ops@example.com", "ops-secret").await,
        signed_in(&world, "owner@example.com", "owner-secret").await,
        signed_in(&world, "admin@parent.example", "admin-secret").await,
    ];
    // For an operator, an owner and an admin: the account that they act in, or why not.
    let cases = [
        (None, [Err(SCOPE_MISSING), Ok("parent"), Ok("parent")]),
        (Some("parent"), [Ok("parent"), Ok("parent"), Ok("parent")]),
        (Some("child"), [Ok("child"), Ok("child"), Err(ACCOUNT_MISMATCH)]),
        (Some("closed"), [Ok("closed"), Err(ACCOUNT_SUSPENDED), Err(ACCOUNT_MISMATCH)]),
        (Some("elsewhere"), [Ok("elsewhere"), Err(ACCOUNT_MISMATCH), Err(ACCOUNT_MISMATCH)]),
        (Some("nowhere"), [Err(ACCOUNT_MISMATCH); 3]),
        (Some(""), [Err(ACCOUNT_MISMATCH); 3]),
    ];
    for (named, expected) in cases {
        for (person, expected) in people.iter().zip(expected) {
            let granted = person.grant::<ManageUsers>(&directory, named);
            let found = granted.as_ref().map(|to| to.account().as_str()).map_err(|no| no.code);
            assert_eq!(found, expected, "{} in {named:?}", person.user.email);
        }
    }
    let owner = people[1].grant::<ReadCalls>(&directory, None).unwrap();
    assert_eq!(owner.who(), "user owner@example.com");
    assert_eq!(people.map(|person| person.operator().is_some()), [true, false, false]);
}

#[tokio::test]
async fn sub_accounts_have_one_level_and_operators_stand_apart() {
    let world = World::open().await;
    let cases = [
        ("accounts: [{ sid: a, parent: nowhere }]", "not found"),
        ("accounts: [{ sid: a, parent: a }]", "cannot be nested"),
        (
            "accounts: [{ sid: a }, { sid: b, parent: a }, { sid: c, parent: b }]",
            "cannot be nested",
        ),
    ];
    for (text, said) in cases {
        let error = world.apply(text).await.unwrap_err().to_string();
        assert!(error.contains(said), "{text}: {error}");
    }
    let text = "accounts: [{ sid: a, users: [{ email: a@b.c, role: operator }] }]";
    let error =
        crate::config::documents::read("f", text, world.folder.path(), &|_| None).unwrap_err();
    assert!(error.to_string().contains("list them under `operators:`"), "{error}");
}

#[tokio::test]
async fn a_second_factor_is_asked_for_and_its_codes_are_good_once() {
    let world = World::open().await;
    let (app, client) = (&world.app, Client::default());
    let me = signed_in(&world, "admin@example.com", "change-me").await;
    let code_at = |secret: &str, world: &World| totp::code_now(secret, app_now(world));
    let begin =
        async |password: &str| begin_second_factor(app, &me, Plain::new(password), &client).await;
    assert_eq!(begin("x").await.unwrap_err().code, SIGN_IN_REFUSED, "a token is not enough");
    let begun = begin("change-me").await.unwrap();
    assert!(confirm_second_factor(app, &me, "000000").await.is_err());
    let recovery = confirm_second_factor(app, &me, &code_at(&begun.secret, &world)).await.unwrap();
    assert_eq!(recovery.len(), 10);
    assert!(me_of(&world, &me).await.second_factor);
    assert_eq!(begin("change-me").await.unwrap_err().code, CONFLICT, "remove it first");

    let with = async |code: Option<&str>| {
        let code = code.map(str::to_owned);
        let wish = Wish { code, ..wish("admin@example.com", "change-me") };
        with_password(app, &wish, &client).await.map(drop).map_err(|refusal| refusal.code)
    };
    for _ in 0..40 {
        // The console's first question. As many as this from one place would be too many guesses.
        assert_eq!(with(None).await, Err(SECOND_FACTOR_REQUIRED));
    }
    assert_eq!(
        with(Some(&code_at(&begun.secret, &world))).await,
        Err(SIGN_IN_REFUSED),
        "it was used"
    );
    world.clock.advance_ms(30_000);
    let code = code_at(&begun.secret, &world);
    // The same code twice at the same moment: one is in.
    let (one, other) = tokio::join!(with(Some(&code)), with(Some(&code)));
    assert!(one.is_ok() != other.is_ok(), "{one:?} {other:?}");
    assert_eq!(with(Some(&recovery[3].to_uppercase())).await, Ok(()));
    assert_eq!(with(Some(&recovery[3])).await, Err(SIGN_IN_REFUSED), "it was used");

    let wrong = remove_second_factor(app, &me, Plain::new("x"), &client).await.unwrap_err();
    assert_eq!(wrong.code, SIGN_IN_REFUSED);
    remove_second_factor(app, &me, Plain::new("change-me"), &client).await.unwrap();
    assert_eq!(with(None).await, Ok(()));
}

#[tokio::test]
async fn guessing_becomes_slow_alike_for_users_and_nobody() {
    let world = World::open().await;
    let from = |address: &str| Client { address: address.to_owned(), ..Client::default() };
    for email in ["admin@example.com", "nobody@example.com"] {
        let client = from("192.0.2.7");
        let tried = async |password: &str, client: &Client| {
            with_password(&world.app, &wish(email, password), client).await.map(drop)
        };
        for _ in 0..5 {
            assert_eq!(tried("guess", &client).await.unwrap_err().code, SIGN_IN_REFUSED);
        }
        let refusal = tried("change-me", &client).await.unwrap_err();
        assert_eq!((refusal.code, refusal.retry_after_s), (TOO_MANY_SIGN_INS, Some(2)), "{email}");
        let elsewhere = tried("change-me", &from("192.0.2.8")).await;
        assert_eq!(elsewhere.is_ok(), email.starts_with("admin"), "others are not locked out");
        world.clock.advance_ms(2_000);
        assert_eq!(tried("change-me", &client).await.is_ok(), email.starts_with("admin"));
    }
    let page = yunling_store::PageRequest { limit: 50, after: None };
    let account = yunling_domain::AccountId::new(ACCOUNT);
    let (reader, always) = (world.app.store().reader(), yunling_store::TimeRange::default());
    let audit = yunling_store::audit::list(reader, &account, always, &page).await.unwrap();
    let actions: Vec<_> = audit.rows.into_iter().map(|row| row.action).collect();
    assert_eq!(actions.iter().filter(|action| *action == "session.refuse").count(), 5);
    assert_eq!(actions.iter().filter(|action| *action == "session.begin").count(), 2);
}

fn app_now(world: &World) -> yunling_domain::Micros {
    world.app.clock().now()
}

async fn me_of(world: &World, signed_in: &SignedIn) -> Me {
    me(&world.app, signed_in).await.unwrap()
}
