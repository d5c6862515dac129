#![expect(clippy::unwrap_used, reason = "tests")]

use parking_lot::Mutex;
use yunling_domain::AccountId;

use super::*;
use crate::ports::{SynthesisError, SynthesisFuture, Synthesiser};
use crate::testing::fakes::{ACCOUNT, World, tone_wav};

/// Never responds to "hang", rejects "reject", and fails the first time on "flaky".
#[derive(Default)]
struct FakeProvider(Mutex<Vec<String>>);

impl Synthesiser for FakeProvider {
    fn synthesise<'a>(&'a self, text: &'a str, _: Lang) -> SynthesisFuture<'a> {
        let is_first = !self.0.lock().iter().any(|requested| requested == text);
        self.0.lock().push(text.to_owned());
        Box::pin(async move {
            match text {
                _ if text.starts_with("hang") => std::future::pending().await,
                "reject" => Err(SynthesisError::Rejected(String::new())),
                "flaky" if is_first => Err(SynthesisError::Unavailable(String::new())),
                _ => Ok(tone_wav()),
            }
        })
    }
}

async fn open() -> (World, Arc<Account>, Arc<FakeProvider>) {
    let (world, provider) = (World::open().await, Arc::<FakeProvider>::default());
    world.app.synthesis().connect(Arc::<FakeProvider>::clone(&provider));
    let account = world.app.config().account(&AccountId::new(ACCOUNT)).cloned().unwrap();
    (world, account, provider)
}

fn text(text: &str) -> [(Content, Lang); 1] {
    [(Content::Text { text: text.to_owned(), fallback: None }, Lang::Zh)]
}

#[tokio::test]
async fn a_text_is_expanded_and_synthesised_once() {
    let (world, account, provider) = open().await;
    let contents = text("尾号8001");
    let synthesise = || synthesise_for_call(&world.app, &account, &contents, Urgency::Bulk);
    let (first, second) = tokio::join!(synthesise(), synthesise());
    assert!(
        [first, second, synthesise().await]
            .into_iter()
            .all(|result| result.unwrap().covers(&contents))
    );
    assert_eq!(*provider.0.lock(), ["尾号八零零一"]);
}

#[tokio::test]
async fn only_a_failure_is_retried() {
    let (world, account, provider) = open().await;
    let (flaky, rejected) = (text("flaky"), text("reject"));
    synthesise_for_call(&world.app, &account, &flaky, Urgency::Notice).await.unwrap();
    let error = synthesise_for_call(&world.app, &account, &rejected, Urgency::Notice).await;
    assert_eq!(error.unwrap_err().code, TEXT_REJECTED);
    assert_eq!(*provider.0.lock(), ["flaky", "flaky", "reject", test_text(Lang::Zh)]);
}

#[tokio::test]
async fn a_stuck_campaign_leaves_a_slot_to_callers() {
    let (world, account, provider) = open().await;
    for name in ["hang a", "hang b", "hang c"] {
        let (app, account) = (world.app.clone(), Arc::clone(&account));
        tokio::spawn(async move {
            synthesise_for_call(&app, &account, &text(name), Urgency::Bulk).await
        });
    }
    while provider.0.lock().is_empty() {
        tokio::task::yield_now().await;
    }
    synthesise_now(&world.app, &account, &text("caller")).await.unwrap();
    assert_eq!(*provider.0.lock(), ["hang a", "caller"]);
}

#[tokio::test]
async fn characters_are_limited_per_minute() {
    let (world, account, _) = open().await;
    let (limits, now) = (limits::Limits::new(1), world.app.clock().now());
    let charge = |chars, urgency, after_s: i64| {
        let charged = limits.charge(&[&*account], chars, urgency, now.plus_ms(after_s * 1_000));
        charged.map_err(|error| error.retry_after_s.unwrap())
    };
    assert_eq!(charge(10_000, Urgency::Bulk, 0), Ok(()));
    assert_eq!(charge(1_000, Urgency::Bulk, 0), Err(4), "a campaign gets half the burst");
    assert_eq!(charge(10_000, Urgency::Live, 0), Ok(()));
    assert_eq!(charge(1_000, Urgency::Live, 0), Err(4));
    assert_eq!(charge(1_000, Urgency::Live, 3), Ok(()));
    limits.refund(&[&*account], 1_000);
    assert_eq!(charge(1_000, Urgency::Live, 3), Ok(()));
    assert_eq!(
        charge(50_000, Urgency::Bulk, 63),
        Ok(()),
        "an oversized text is allowed once the budget has refilled"
    );
}
