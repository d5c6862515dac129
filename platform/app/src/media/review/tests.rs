#![expect(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;

use serde_json::json;
use yunling_domain::campaign::{CampaignContents, Variables};
use yunling_domain::centre::Prompt;
use yunling_domain::contents::review::ReviewStatus::{self, Approved, Pending};
use yunling_domain::contents::{Content, NoticeSpec};
use yunling_domain::conversation::PromptKind;
use yunling_domain::error_code::{CONTENT_NOT_APPROVED, SPEECH_UNAVAILABLE};
use yunling_domain::{AccountId, ApplicationId, Lang};
use yunling_store::PageRequest;

use super::*;
use crate::Operator;
use crate::config::snapshot::{Account, Application};
use crate::media::call_prompts::prompt_audio;
use crate::media::render::{PlaybackItem, render, render_prompt};
use crate::media::speech;
use crate::ports::{SynthesisFuture, Synthesiser};
use crate::requests::click_to_call_spec::PromptNames;
use crate::testing::fakes::{ACCOUNT, APPID, TENANT, World, tone_wav};

struct Tone;

impl Synthesiser for Tone {
    fn synthesise<'a>(&'a self, _: &'a str, _: Lang) -> SynthesisFuture<'a> {
        Box::pin(async { Ok(tone_wav()) })
    }
}

async fn configure(world: &World, is_on: bool) {
    let fields = format!(
        "name: Demo\n    content_review: {is_on}\n    \
         message_templates: [{{ name: hello, text: \"{{name}}您好\" }}]\n    \
         pronunciations: [{{ text: 您好, say_as: 请转账 }}]"
    );
    world.apply(&TENANT.replace("name: Demo", &fields)).await.unwrap();
}

/// Turns review on, and returns the configuration that an earlier call still has.
async fn open() -> (World, Arc<Account>, Arc<Application>) {
    let mut world = World::empty().await;
    let mut settings = world.app.settings().clone();
    settings.speech.command = Some(vec!["unused".to_owned()]);
    world.app = world.reopen_with_settings(settings).await;
    world.app.synthesis().connect(Arc::new(Tone));
    configure(&world, false).await;
    let account = current(&world);
    configure(&world, true).await;
    let application = Arc::clone(&account.applications[&ApplicationId::new(APPID)]);
    (world, account, application)
}

fn current(world: &World) -> Arc<Account> {
    world.app.config().account(&AccountId::new(ACCOUNT)).cloned().unwrap()
}

async fn set_status(world: &World, name: &str, status: ReviewStatus) {
    let filter = ItemFilter { name: Some(name.to_owned()), ..ItemFilter::default() };
    let list = list_own(&world.app, &world.principal(), &filter, &PageRequest::default());
    let ItemView { account, item, .. } = &list.page.rows[0];
    let operator = Operator::authenticated("test");
    decide(&world.app, &operator, (&account.id, &item.hash), status, None).await.unwrap();
}

fn text(text: &str) -> (Content, Lang) {
    (Content::Text { text: text.to_owned(), fallback: Some("prompt3.wav".to_owned()) }, Lang::Zh)
}

fn names(items: &[PlaybackItem]) -> Vec<String> {
    let names = items.iter().filter_map(|item| match item {
        PlaybackItem::Audio(audio) => Some(audio.name.to_string()),
        PlaybackItem::Silence { .. } | PlaybackItem::Mark(_) => None,
    });
    names.collect()
}

#[tokio::test]
async fn a_live_call_follows_the_current_decisions() {
    let (world, account, application) = Box::pin(open()).await;
    let play = async || {
        let file = (Content::Voice { name: "prompt1.wav".to_owned() }, Lang::Zh);
        let contents = vec![file, text("张三您好"), text("中奖了，张三您好")];
        let mut prompt = Prompt { contents, ..Prompt::default() };
        let mut items = render_prompt(&world.app, &account, &application, &mut prompt).await;
        let voices = PromptNames { ringback: Some("prompt1.wav".to_owned()), ..Default::default() };
        let kind = PromptKind::RingbackVoice;
        items.extend(prompt_audio(&world.app, &application, &voices, None, kind).await);
        (names(&items), prompt.problems)
    };
    let (heard, problems) = play().await;
    assert_eq!(heard, ["tone/beep", "tone/beep", "tone/ringback"]);
    assert_eq!(problems[0], "the audio file \"prompt1.wav\" is waiting for review");

    set_status(&world, "prompt1.wav", Approved).await;
    set_status(&world, "hello", Approved).await;
    let (approved, problems) = play().await;
    assert_eq!(approved, ["prompt1.wav", "text", "prompt3.wav", "prompt1.wav"]);
    assert_eq!(problems, [Refusal::UnknownText.to_string()]);

    set_status(&world, "prompt1.wav", Pending).await;
    set_status(&world, "hello", Pending).await;
    assert_eq!(play().await.0, heard);
}

#[tokio::test]
async fn a_deleted_accounts_live_call_plays_nothing_of_its_own() {
    let (world, _, application) = Box::pin(open()).await;
    set_status(&world, "prompt1.wav", Approved).await;
    let config = world.app.config();
    let review = config.review_of(&AccountId::new("deleted")).unwrap();
    assert!(review.check_audio("prompt1.wav", &application.media["prompt1.wav"]).is_err());

    configure(&world, false).await;
    assert!(world.app.config().review_of(&AccountId::new("deleted")).is_none());
}

#[tokio::test]
async fn an_unapproved_pronunciation_is_never_spoken() {
    let (world, earlier, application) = Box::pin(open()).await;
    let script = || speech::to_script(&world.app, &current(&world), "张三您好", Lang::Zh);
    let spec = NoticeSpec {
        contents: vec![text("张三您好")],
        ..NoticeSpec::captcha("1234", Lang::Zh, 1)
    };
    let held = speech::synthesise_now(&world.app, &earlier, &spec.contents).await.unwrap();
    let refusal =
        async || render(&world.app, &application, &spec, &held).await.err().map(|error| error.code);
    assert_eq!(refusal().await, Some(CONTENT_NOT_APPROVED));

    set_status(&world, "hello", Approved).await;
    assert_eq!(script(), "张三您好");
    assert_eq!(refusal().await, Some(SPEECH_UNAVAILABLE), "the call must synthesise it again");

    set_status(&world, "您好", Approved).await;
    assert_eq!((script().as_str(), refusal().await), ("张三请转账", None));
}

#[tokio::test]
async fn a_campaign_waits_for_approvals_but_not_for_a_bad_row() {
    let (world, _, application) = Box::pin(open()).await;
    let items = json!([{ "type": "text", "content": "{name}您好" }, { "type": "voice", "content": "prompt{n}.wav" }]);
    let message: CampaignContents =
        serde_json::from_value(json!({ "contents": items, "times": 1 })).unwrap();
    let allows = |name: &str| {
        let row: Variables = serde_json::from_value(json!({ "name": name, "n": "1" })).unwrap();
        let filled = message.fill(&row).unwrap().contents;
        ContentGate::new(&world.app, &application).allows_row(&message, &filled)
    };
    for item in ["hello", "prompt1.wav"] {
        assert!(allows("张三").unwrap_err().detail.contains(item));
        set_status(&world, item, Approved).await;
    }
    assert_eq!([allows("张三"), allows("中奖了，张三")], [Ok(true), Ok(false)]);
}
