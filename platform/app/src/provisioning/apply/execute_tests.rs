#![expect(clippy::unwrap_used, reason = "tests")]
use yunling_domain::{AccountId, ApplicationId};
use yunling_store::{PageRequest, TimeRange};

use super::*;
use crate::testing::fakes::{ACCOUNT, APPID, TENANT, World};

#[tokio::test]
async fn apply_fills_the_snapshot_and_audit_log_and_is_idempotent() {
    let world = World::open().await;
    let config = world.app.config();
    let (account, appid) = (AccountId::new(ACCOUNT), ApplicationId::new(APPID));
    let application = config.application(&account, &appid).unwrap();
    assert_eq!(application.notice_url.as_deref(), Some("http://127.0.0.1:9000/cdr"));
    assert_eq!(application.webhook_secrets[0].key(), b"0123456789abcdef01234567");
    assert_eq!(application.media.keys().collect::<Vec<_>>(), ["prompt1.wav", "prompt3.wav"]);
    let allowed: Vec<bool> =
        application.caller_ids.iter().map(|id| id.allowed_for_application).collect();
    assert_eq!(allowed, [true, false], "the second caller ID belongs to the other application");
    assert_eq!(application.caller_ids[0].trunks, ["carrier-a", "carrier-b"]);
    let login = config.trunk("carrier-b").unwrap().login.clone().unwrap();
    assert_eq!((login.username.as_str(), login.password.expose()), ("u", "trunk-pass"));
    let generated = config.application(&account, &ApplicationId::new("22")).unwrap();
    assert_eq!(generated.webhook_secrets.len(), 1, "a missing secret is generated");

    let page = PageRequest { after: None, limit: 100 };
    let entries = audit::list(world.app.store().reader(), &account, TimeRange::default(), &page)
        .await
        .unwrap();
    assert_eq!(
        entries.rows.len(),
        8,
        "account, user, two applications, two caller IDs, two media files"
    );
    assert!(
        entries.rows.iter().all(|entry| entry.actor == "test" && entry.action == "resource.create")
    );
    let output = format!("{entries:?}");
    assert!(
        !output.contains("change-me") && !output.contains("0123456789abcdef0123456789abcdef"),
        "no secret in audit rows"
    );

    let version = config.version();
    let again = world.apply(TENANT).await.unwrap();
    assert!(again.plan.is_empty() && again.generated.is_empty(), "{again}");
    assert_eq!(world.app.config().version(), version);
}

#[tokio::test]
async fn no_secret_is_stored_in_plain_text() {
    let world = World::open().await;
    let rows = resources::load_all(world.app.store().reader()).await.unwrap();
    let output: String =
        rows.iter().map(|row| format!("{} {:?}\n", row.doc, row.applied)).collect();
    for secret in [
        "trunk-pass",
        "change-me",
        crate::testing::fakes::TOKEN,
        "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3",
    ] {
        assert!(!output.contains(secret), "{secret} is stored in plaintext");
    }
    assert!(output.contains("$argon2id$"));
}

#[tokio::test]
async fn external_change_is_detected_by_version() {
    let world = World::open().await;
    assert!(!world.app.reload_if_changed().await.unwrap());
    world
        .app
        .store()
        .writer()
        .write(WritePriority::Live, |tx| {
            Box::pin(async move { resources::delete(tx, "trunk", "", "carrier-a").await })
        })
        .await
        .unwrap();
    assert!(world.app.reload_if_changed().await.unwrap());
    assert!(world.app.config().trunk("carrier-a").is_none());
}

#[tokio::test]
async fn a_problem_blocks_the_whole_apply() {
    let world = World::empty().await;
    std::fs::write(world.folder.path().join("noise.wav"), "no audio").unwrap();
    let text = "trunks: [{ name: t, uri: \"sip:x\" }]\n\
                accounts: [{ sid: a, applications: [{ sid: x, media: [{ name: n, file: noise.wav }] }] }]\n";
    let error = world.apply(text).await.unwrap_err();
    assert!(matches!(&error, ApplyError::Problems(_)));
    let output = error.to_string();
    assert!(
        output.contains("tenant.yaml:2:55 accounts[0].applications[0].media[0].file: "),
        "{output}"
    );
    assert!(world.app.config().trunk("t").is_none());
    assert_eq!(resources::load_all(world.app.store().reader()).await.unwrap(), []);
}

#[tokio::test]
async fn two_accounts_cannot_share_a_token() {
    let world = World::open().await;
    let text = format!(
        "set: more\naccounts: [{{ sid: thief, token: {} }}]\n",
        crate::testing::fakes::TOKEN
    );
    assert!(matches!(world.apply(&text).await, Err(ApplyError::TokenUsed)));
    assert!(world.app.config().account(&AccountId::new("thief")).is_none());
}

#[tokio::test]
async fn pruning_an_account_revokes_its_credentials() {
    let world = World::open().await;
    let operator = Operator::authenticated("test");
    let options = PlanOptions { prune: true, ..PlanOptions::default() };
    let file = world.document("set: tenant.yaml\naccounts: []\n");
    let report = apply(&world.app, &operator, &[file], options).await.unwrap();
    assert_eq!(report.plan.count(Action::Delete), 12, "every resource is deleted: {report}");
    let header = "Basic YWJjZGVmZ2hpamtsbW5vcHFyc3R1dnd4eXowMTIzNDU6MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
    let failure =
        crate::auth::authenticate_basic(&world.app, Some(header), ACCOUNT, None).unwrap_err();
    assert_eq!(failure, crate::auth::AuthFailure::Unknown);
}

#[tokio::test]
async fn generated_secrets_are_shown_once_and_never_in_a_report() {
    let world = World::empty().await;
    let report = world.apply("accounts: [{ sid: a, applications: [{ sid: x }] }]\n").await.unwrap();
    let token = report
        .generated
        .iter()
        .find(|generated| generated.name == SecretName::Token)
        .unwrap()
        .secret
        .clone();
    assert_eq!(report.generated.len(), 2);
    assert!(report.generated_text().contains(token.expose()));
    assert!(!format!("{report} {report:?}").contains(token.expose()));
    let hash = world.app.keyring().hash_token(&token);
    assert_eq!(world.app.config().credential(&hash).unwrap().account, AccountId::new("a"));

    let file = report.save_generated(world.folder.path()).unwrap().unwrap();
    assert_eq!(std::fs::read_to_string(&file).unwrap(), report.generated_text());
    let mode =
        std::os::unix::fs::PermissionsExt::mode(&std::fs::metadata(&file).unwrap().permissions());
    assert_eq!(mode & 0o777, 0o600);
    let again = world.apply("accounts: [{ sid: a, applications: [{ sid: x }] }]\n").await.unwrap();
    assert!(again.generated.is_empty());
}

#[tokio::test]
async fn documents_import_audio_and_preserve_api_uploads() {
    use crate::media;
    use crate::media::upload::{Precondition, Upload};
    let world = World::empty().await;
    let mp3: &[u8] = include_bytes!("../../../../assets/tests/fixtures/speech.mp3");
    std::fs::write(world.folder.path().join("hello.mp3"), mp3).unwrap();
    let document = |file: &str| {
        format!(
            "set: tenant\naccounts: [{{ sid: a, applications: [{{ sid: b, media: [{{ name: x, {file} }}] }}] }}]\n"
        )
    };
    let sha256 = || {
        let config = world.app.config();
        let application = config.application(&AccountId::new("a"), &ApplicationId::new("b"));
        application.unwrap().media["x"].sha256.to_string()
    };
    let report = world.apply(&document("file: hello.mp3")).await.unwrap();
    assert!(report.to_string().contains("2 channels were mixed"), "{report}");
    let normalised = sha256();
    assert_eq!(normalised, media_blobs::content_hash(mp3));
    let explicit_default =
        world.apply(&document("file: hello.mp3, normalise: true")).await.unwrap();
    assert!(
        explicit_default.plan.is_empty(),
        "stating the default is not a change: {explicit_default}"
    );
    world.apply(&document("file: hello.mp3, normalise: false")).await.unwrap();
    assert_ne!(sha256(), normalised, "turning normalisation off changes the hash");

    // An invalid audio file is reported at its field.
    std::fs::write(world.folder.path().join("short.mp3"), &mp3[..5000]).unwrap();
    let error = world.apply(&document("file: short.mp3")).await.unwrap_err();
    let ApplyError::Problems(plan) = error else { panic!("the file is truncated") };
    assert!(plan.problems[0].at.ends_with("media[0].file"), "{plan}");
    assert!(plan.problems[0].problem.contains("truncated"), "{plan}");

    // An upload through the API stays in place until the document changes.
    let principal = Operator::authenticated("test").in_account(AccountId::new("a"));
    let upload = Upload {
        application: ApplicationId::new("b"),
        name: "x".to_owned(),
        bytes: crate::testing::fakes::tone_wav().into(),
        level: yunling_assets::LevelMode::Normalised,
        condition: Precondition::Unconditional,
    };
    media::upload(&world.app, &principal, upload).await.unwrap();
    let uploaded = sha256();
    world.apply(&document("file: hello.mp3, normalise: false")).await.unwrap();
    assert_eq!(sha256(), uploaded);
}

/// `deploy/tenant.yaml`, with the commented examples under the account enabled.
fn example_tenant() -> String {
    let text = include_str!("../../../../../deploy/tenant.yaml");
    let is_yaml = |line: &str| {
        let key = line.split_once(':').map_or("", |(key, _)| key);
        line.starts_with("  ")
            || !key.is_empty() && key.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_')
    };
    let (before, examples) = text.split_at(text.find("    # caller_id_pools:").unwrap());
    let examples = examples.lines().filter_map(|line| line.strip_prefix("    # "));
    let examples = examples.filter(|line| is_yaml(line)).map(|line| format!("    {line}\n"));
    let media = "        media: [{ name: prompt1.wav, file: ./prompt1.wav }]\n";
    format!("{before}{media}{}", examples.collect::<String>())
        .replace("token_env: YUNLING_DEMO_TOKEN", "token: 0123456789abcdef0123456789abcdef")
        .replace("password_env: AGENT_1001_PASSWORD", "password: change-me")
        .replace("numbers: [\"01080001001\", \"01080001002\"]", "numbers: [\"01080001001\"]")
}

#[tokio::test]
async fn example_contact_centre_applies_unchanged() {
    let world = World::empty().await;
    let report = world.apply(&example_tenant()).await.unwrap();
    for kind in [
        ResourceKind::CallerIdPool,
        ResourceKind::Skill,
        ResourceKind::PauseReason,
        ResourceKind::Pronunciation,
        ResourceKind::MessageTemplate,
        ResourceKind::InboundNumber,
        ResourceKind::Schedule,
        ResourceKind::Queue,
        ResourceKind::Agent,
        ResourceKind::Flow,
    ] {
        assert!(report.plan.steps.iter().any(|step| step.kind == kind), "{kind}");
    }
    let rows = resources::load_all(world.app.store().reader()).await.unwrap();
    assert!(rows.iter().all(|row| !row.doc.to_string().contains("change-me")));
    let again = world.apply(&example_tenant()).await.unwrap();
    assert!(again.plan.is_empty(), "{again}");
}

#[tokio::test]
async fn another_file_can_extend_an_existing_account() {
    let world = World::open().await;
    let more = |fields: &str| {
        format!(
            "set: more\naccounts: [{{ sid: {ACCOUNT}, existing: true, {fields}queues: [{{ name: q }}] }}]\n"
        )
    };
    let report = world.apply(&more("")).await.unwrap();
    assert_eq!(report.plan.count(Action::Create), 1, "{report}");
    assert_eq!(world.app.config().account(&AccountId::new(ACCOUNT)).unwrap().name, "Demo");
    assert!(
        world.apply(TENANT).await.unwrap().plan.is_empty(),
        "the first file's resources are unchanged"
    );
    let nowhere = more("").replace(ACCOUNT, "nowhere");
    let error = world.apply(&nowhere).await.unwrap_err().to_string();
    assert!(error.contains("account \"nowhere\" not found"), "{error}");
    let file = crate::config::documents::read(
        "more.yaml",
        &more("name: x, "),
        world.folder.path(),
        &|_| None,
    );
    assert!(file.unwrap_err().to_string().contains("accounts[0].name: with `existing: true`"));
}
