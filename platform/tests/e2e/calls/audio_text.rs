//! Text to speech over real calls, checked by the tones that callees hear.

#![expect(clippy::unwrap_used, reason = "tests")]

use reqwest::Method;
use serde_json::{Value, json};

use crate::support::audio::audio_receiver::AudioReceiver;
use crate::support::audio::speech::{
    FAILS, HANGS, HttpProvider, LI_HZ, OTHER_HZ, SILENT, ZHANG_HZ, command_provider,
};
use crate::support::centre::{self, GOODBYE, PROMPT, assert_has, call_in, flow, merged, queue};
use crate::support::clients::batch;
use crate::support::clients::campaign::{any_hour_settings, change, limit_channels, wait_until};
use crate::support::clients::conversations::ConversationWorld;
use crate::support::phones::handsets::{CALLEE_HZ, Handset};
use crate::support::tenant::{ACCOUNT, APPID};
use crate::support::world::World;
use crate::support::{TIMEOUT, command, until};

fn text(content: &str) -> Value {
    json!({ "type": "text", "content": content })
}

fn text_fields(content: &str) -> Value {
    json!({ "times": 1, "contents": [text(content)] })
}

async fn callee(world: &World, index: usize) -> Handset<'_> {
    let number = format!("1380010007{index}");
    Handset::new(world.carrier(), number, CALLEE_HZ, json!({ "ring_ms": 100 })).await
}

async fn heard_tones(callee: &Handset<'_>) -> Vec<u16> {
    callee.wait_for("ended").await;
    callee.tones()
}

/// Waits for a call to end and returns the `rule` in its CDR.
async fn wait_for_rule(world: &World, request: &str) -> Value {
    world.customer.wait_for_result(request).await;
    world.api.get(&format!("/api/v1/calls?requestId={request}")).await.body["calls"][0]["rule"]
        .take()
}

#[tokio::test]
async fn a_notice_and_a_batch_speak_texts_and_templates() {
    let provider = HttpProvider::start().await;
    let ConversationWorld { world, .. } =
        &ConversationWorld::start(json!({ "speech": provider.settings() }), |document| {
            let account = &mut document["accounts"][0];
            account["pronunciations"] = json!([{ "text": "单先生", "say_as": "善先生" }]);
            account["message_templates"] =
                json!([{ "name": "bill", "text": "{name}应付{amount}元" }]);
        })
        .await;
    let notice_callee = callee(world, 0).await;
    let contents = json!([
        text("张三和{who}，尾号8001"),
        { "type": "voice", "content": PROMPT.name },
        { "type": "text", "content": "Code 42", "lang": "en" },
    ]);
    let fields = json!({ "times": 1, "contents": contents, "variables": { "who": "单先生" } });
    world.api.notice(&notice_callee.number, &fields).await;
    assert_eq!(heard_tones(&notice_callee).await, [ZHANG_HZ, PROMPT.hz, OTHER_HZ]);
    let request = |input: &str, voice: &str| json!({ "model": "mock", "input": input, "voice": voice, "response_format": "wav" });
    let expected = [request("张三和善先生，尾号八零零一", "mei"), request("Code forty two", "amy")];
    assert_eq!(provider.requests(), expected);

    let batch_callees = [callee(world, 1).await, callee(world, 2).await, callee(world, 3).await];
    let fields = json!({
        "times": 1, "contents": [{ "type": "template", "content": "bill" }],
        "variables": { "name": "李四", "amount": 2.5 },
    });
    batch::send(&world.api, &batch_callees.clone().map(|callee| callee.number), &fields).await;
    for callee in &batch_callees {
        assert_eq!(heard_tones(callee).await, [LI_HZ]);
    }
    assert_eq!(provider.texts()[2..], ["李四应付两元五角"], "one request serves the batch");
    assert!(world.node.metrics().await.contains("yunling_speech_requests_total{outcome=\"ok\"} 3"));
}

#[tokio::test]
async fn a_campaign_speaks_each_row_with_a_command() {
    let folder = tempfile::tempdir().unwrap();
    let settings =
        merged(any_hour_settings(), &json!({ "speech": command_provider(folder.path()) }));
    let ConversationWorld { world, .. } = &ConversationWorld::start(settings, |_| {}).await;
    let (api, zhang, wang) = (&world.api, callee(world, 0).await, callee(world, 1).await);
    let body = merged(
        text_fields("{name}您好，账单{amount}元"),
        &json!({ "name": "bills", "appid": APPID }),
    );
    let created = api.send(Method::POST, "/api/v1/campaigns", Some(&body)).await;
    let id = created.body["progress"]["campaignId"].as_str().unwrap();
    let list = format!(
        "number,name,amount\n{},张三,128.50\n{},王五; $HOME,64\n",
        zhang.number, wang.number
    );
    api.upload(Method::PUT, &format!("/api/v1/campaigns/{id}/numbers"), list).await;
    change(api, id, "start").await;
    assert_eq!(
        (heard_tones(&zhang).await, heard_tones(&wang).await),
        (vec![ZHANG_HZ], vec![OTHER_HZ])
    );
    let texts = std::fs::read_to_string(folder.path().join("texts")).unwrap();
    let mut texts: Vec<&str> = texts.lines().collect();
    texts.sort_unstable();
    assert_eq!(texts, ["张三您好，账单一百二十八元五角", "王五; $HOME您好，账单六十四元"]);

    let config = world.node.config();
    let report = command::run(&["doctor", "--json", "--config", config.to_str().unwrap()]).await;
    let report: Value = serde_json::from_str(&report.text()).unwrap();
    let checks = report["checks"].as_array().unwrap().iter();
    let speech = checks.filter(|check| check["name"] == "speech").map(|check| &check["verdict"]);
    assert_eq!(speech.collect::<Vec<_>>(), ["ok", "ok"], "{report:#}");
}

#[tokio::test]
async fn a_call_whose_text_fails_is_not_dialled() {
    let provider = HttpProvider::start().await;
    let speech = merged(provider.settings(), &json!({ "retry_s": 1 }));
    let settings = json!({ "speech": speech, "calls": { "queue_max_wait": { "notices_s": 4 } } });
    let ConversationWorld { world, .. } =
        &ConversationWorld::start(merged(any_hour_settings(), &settings), |_| {}).await;
    let (api, callee) = (&world.api, callee(world, 0).await);
    let mut requests = Vec::new();
    for trigger in [FAILS, SILENT, HANGS] {
        requests.push(api.notice(&callee.number, &text_fields(trigger)).await.request_id);
    }
    let fields = text_fields(&format!("{FAILS}{{code}}"));
    let id = crate::support::clients::campaign::start(
        api,
        std::slice::from_ref(&callee.number),
        &fields,
    )
    .await;
    for request in requests.iter().chain([&id]) {
        assert_eq!(wait_for_rule(world, request).await, "speech_unavailable");
    }
    let done =
        wait_until(api, &id, "finished", TIMEOUT, |progress| progress["state"] == "finished").await;
    assert_eq!(done["counts"]["refused"], 1, "{done}");
    assert_eq!(callee.count("invite"), 0);
}

#[tokio::test]
async fn a_stuck_provider_holds_no_channel_and_delays_no_other_call() {
    let provider = HttpProvider::start().await;
    let speech = merged(provider.settings(), &json!({ "timeout_s": 600 }));
    let settings = json!({ "speech": speech, "calls": { "queue_max_wait": { "notices_s": 600 } } });
    let ConversationWorld { world, .. } =
        &ConversationWorld::start(settings, limit_channels(1)).await;
    let (stuck_callee, captcha_callee, prompt_callee) =
        (callee(world, 0).await, callee(world, 1).await, callee(world, 2).await);
    for index in 0..12 {
        world.api.notice(&stuck_callee.number, &text_fields(&format!("{HANGS}{index}"))).await;
    }
    until("every slot is taken", || provider.texts().len() == 2).await;
    let body = json!({ "appid": APPID, "to": captcha_callee.number, "code": "1234" });
    world.api.send(Method::POST, &format!("/Accounts/{ACCOUNT}/VoiceCaptchas"), Some(&body)).await;
    captcha_callee.wait_for("answered").await;
    captcha_callee.hang_up().await;
    let contents = json!([{ "type": "voice", "content": PROMPT.name }]);
    world.api.notice(&prompt_callee.number, &json!({ "times": 1, "contents": contents })).await;
    assert_eq!(heard_tones(&prompt_callee).await, [PROMPT.hz]);
    assert_eq!((stuck_callee.count("invite"), provider.texts().len()), (0, 2));
}

#[tokio::test]
async fn a_campaign_that_waits_for_speech_delays_no_recorded_batch() {
    let provider = HttpProvider::start().await;
    let speech = merged(provider.settings(), &json!({ "timeout_s": 600 }));
    let settings = merged(any_hour_settings(), &json!({ "speech": speech }));
    let ConversationWorld { world, .. } = &ConversationWorld::start(settings, |_| {}).await;
    let numbers: Vec<String> = (0..100).map(|index| format!("1380020{index:02}00")).collect();
    let fields = text_fields(&format!("{HANGS}{{code}}"));
    crate::support::clients::campaign::start(&world.api, &numbers, &fields).await;
    until("the provider receives a request", || !provider.texts().is_empty()).await;
    let batch_callees = [callee(world, 0).await, callee(world, 1).await];
    let fields = json!({ "times": 1, "contents": [{ "type": "voice", "content": PROMPT.name }] });
    batch::send(&world.api, &batch_callees.clone().map(|callee| callee.number), &fields).await;
    for callee in &batch_callees {
        assert_eq!(heard_tones(callee).await, [PROMPT.hz]);
    }
    assert!(numbers.iter().all(|number| world.carrier().count(number, "invite") == 0));
}

#[tokio::test]
async fn flows_and_queues_speak_texts_or_their_fallbacks() {
    let provider = HttpProvider::start().await;
    let with_fallback =
        |content: &str, fallback: &str| merged(text(content), &json!({ "fallback": fallback }));
    let steps = json!({
        "start": { "play": { "say": [text("张三欢迎您")], "next": "broken" } },
        "broken": { "play": { "say": [with_fallback(&format!("{FAILS}{{caller}}"), PROMPT.name)], "next": "slow" } },
        "slow": { "play": { "say": [with_fallback(&format!("{HANGS}{{caller}}"), GOODBYE.name)], "next": "wait" } },
        "wait": { "queue": { "queue": "support" } },
    });
    let announcement =
        json!({ "after_s": 1, "every_s": 10, "say": [text("李四排第{position}位")] });
    let account = json!({
        "flows": [flow(steps)], "queues": [queue(json!({ "announcements": [announcement] }))],
    });
    let speech = merged(provider.settings(), &json!({ "live_timeout_ms": 1_500 }));
    let settings = json!({ "speech": speech });
    let ConversationWorld { world, .. } =
        &centre::start_configured(&settings, account, |_| {}).await;
    until("the fixed text is requested", || provider.texts() == ["张三欢迎您"]).await;
    let (caller, conversation) = call_in(world, 0).await;
    caller.has_heard(LI_HZ).await;
    assert_eq!(caller.tones()[..3], [ZHANG_HZ, PROMPT.hz, GOODBYE.hz]);
    let texts = provider.texts();
    assert_eq!(texts[1], format!("{FAILS}一三八零零一零零零五一"));
    assert_eq!(texts[3..], ["李四排第一位"]);
    caller.hang_up().await;
    conversation.wait_for_cdr().await;
    let expected = json!({ "why": "The text-to-speech provider failed or timed out" });
    assert_has(&conversation.timeline("voice_missing").await[1], expected);
}

#[tokio::test]
async fn a_key_interrupts_a_prompt_that_is_still_being_synthesised() {
    let provider = HttpProvider::start().await;
    let say = [text(&format!("{HANGS}{{caller}}"))];
    let steps = json!({
        "start": { "menu": { "say": say, "keys": { "1": "end" }, "otherwise": "end" } },
        "end": { "hang_up": { "say": centre::say(GOODBYE) } },
    });
    let speech =
        merged(provider.settings(), &json!({ "live_timeout_ms": 30_000, "timeout_s": 600 }));
    let (settings, account) = (json!({ "speech": speech }), json!({ "flows": [flow(steps)] }));
    let ConversationWorld { world, .. } =
        &centre::start_configured(&settings, account, |_| {}).await;
    let (caller, conversation) = call_in(world, 0).await;
    until("the text is requested", || provider.texts().len() == 1).await;
    caller.wait_for("answered").await;
    caller.command(json!({ "press": "1" })).await;
    conversation.wait_for_cdr().await;
    assert_eq!(heard_tones(&caller).await, [GOODBYE.hz]);
    assert_eq!(
        conversation.timeline("voice_missing").await.len(),
        0,
        "the key interrupts the prompt before synthesis times out"
    );
}

#[tokio::test]
async fn a_call_that_starts_in_a_flow_waits_for_its_texts() {
    let provider = HttpProvider::start().await;
    let steps = json!({ "start": { "hang_up": { "say": [text("{code}号李四")] } } });
    let settings = json!({ "speech": provider.settings() });
    let account = json!({ "flows": [flow(steps)] });
    let ConversationWorld { world, .. } =
        &centre::start_configured(&settings, account, |_| {}).await;
    let callee = Handset::new(world.carrier(), "13800100070", CALLEE_HZ, json!({})).await;
    let fields = json!({ "flow": "main", "contents": [], "finishkey": null });
    crate::support::clients::campaign::start(
        &world.api,
        std::slice::from_ref(&callee.number),
        &fields,
    )
    .await;
    callee.wait_for("invite").await;
    assert_eq!(provider.texts(), ["零号李四"], "synthesised before the answer");
    callee.answer().await;
    assert_eq!((heard_tones(&callee).await, provider.texts().len()), (vec![LI_HZ], 1));
}
