//! Text-to-speech validation, with and without a provider, and previews.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use crate::api::tests::support::world::{
    ACCOUNT, APPID, HttpResponse, SPEECH_SETTINGS, TOKEN, World, basic, notices_path,
};

async fn send(world: &World, method: Method, path: &str, body: Value) -> HttpResponse {
    world.request(method, path, &basic(ACCOUNT, TOKEN), body).await
}

fn text(content: &str) -> Value {
    json!({ "type": "text", "content": content })
}

fn flow(item: &Value) -> Value {
    let steps = json!({ "end": { "hang_up": { "say": [item] } } });
    json!({ "name": "main", "application": APPID, "start": "end", "steps": steps })
}

#[tokio::test]
async fn without_a_provider_text_is_refused_with_the_remedy() {
    let (world, contents) = (World::open().await, [text("你好")]);
    let notice = json!({ "appid": APPID, "to": "13800100001", "contents": contents });
    let queue = json!({ "name": "q", "announcements": [{ "say": contents }] });
    let campaign = json!({ "name": "c", "appid": APPID, "contents": contents });
    let batches_path = format!("/Accounts/{ACCOUNT}/BatchVoiceNotices");
    let draft = json!({ "document": flow(&contents[0]) });
    for (method, path, body, field) in [
        (Method::POST, &*notices_path(), notice.clone(), "contents[0].type"),
        (Method::POST, &*batches_path, notice, "contents[0].type"),
        (Method::POST, "/api/v1/campaigns", campaign, "contents[0].type"),
        (Method::POST, "/api/v1/speech", json!({ "text": "你好" }), "speech_not_set_up"),
        (Method::PUT, "/api/v1/flows/main", flow(&contents[0]), "steps.end.hang_up.say[0].type"),
        (Method::POST, "/api/v1/flow-validations", draft, "steps.end.hang_up.say[0].type"),
        (Method::PUT, "/api/v1/queues/q", queue, "announcements[0].say[0].type"),
    ] {
        let response = send(&world, method, path, body).await.text;
        assert!(
            response.contains("speech.url or speech.command") && response.contains(field),
            "{path}: {response}"
        );
    }
    assert_eq!(world.queued_calls().await, 0);
    assert_eq!(world.get("/api/v1/prompt-packs").await.body["textToSpeech"], false);
}

#[tokio::test]
async fn a_wrong_text_is_refused_with_its_field() {
    let world = World::open_with(SPEECH_SETTINGS).await;
    let long_text = text(&"长".repeat(400));
    let template = json!({ "type": "template", "content": "none" });
    for (contents, variables, field, cause) in [
        (json!([text("{name}您好")]), json!(null), "contents[0].content", "name is not set"),
        (json!([text("{name")]), json!({}), "contents[0].content", "between the braces"),
        (json!([text("{name}")]), json!({ "name": [] }), "variables", "strings or numbers"),
        (
            json!([text("{a}")]),
            json!({ "a": "长".repeat(501) }),
            "contents[0].content",
            "found 501",
        ),
        (json!([text("……")]), json!(null), "contents[0].content", "at least one word"),
        (
            json!([long_text, long_text, long_text]),
            json!(null),
            "contents[2].content",
            "at most 1000",
        ),
        (json!([template]), json!(null), "contents[0].content", "template not found"),
    ] {
        let body = json!({ "appid": APPID, "to": "13800100001", "contents": contents, "variables": variables });
        let response = send(&world, Method::POST, &notices_path(), body).await;
        let [code, message, _, detail] = response.envelope();
        assert!(
            code == "-4" && message.ends_with(field) && detail.contains(cause),
            "{}",
            response.text
        );
    }
    for (item, cause) in [
        (json!({ "type": "text", "content": "你好", "fallback": "gone.wav" }), "gone.wav"),
        (
            json!({ "type": "digits", "content": "1", "fallback": "prompt1.wav" }),
            "only with type text",
        ),
    ] {
        let response = send(&world, Method::PUT, "/api/v1/flows/main", flow(&item)).await;
        assert!(
            response.status.is_client_error() && response.text.contains(cause),
            "{}",
            response.text
        );
    }
}

#[tokio::test]
async fn campaign_copies_its_template_and_previews_the_text() {
    let world = World::open_with(SPEECH_SETTINGS).await;
    let pronunciation = json!({ "text": "单", "say_as": "善" });
    let response =
        send(&world, Method::PUT, "/api/v1/pronunciations/%E5%8D%95", pronunciation).await;
    assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    let template = json!({ "name": "bill", "text": "{name}，{amount}元" });
    send(&world, Method::PUT, "/api/v1/message-templates/bill", template).await;
    let contents = json!([{ "type": "template", "content": "bill" }]);
    let campaign = json!({ "name": "c", "appid": APPID, "contents": contents });
    let created = send(&world, Method::POST, "/api/v1/campaigns", campaign).await.body;
    assert_eq!(created["definition"]["contents"][0]["content"], "{name}，{amount}元");

    let path = format!("/api/v1/campaigns/{}", created["progress"]["campaignId"].as_str().unwrap());
    let authorization = basic(ACCOUNT, TOKEN);
    let headers = [("authorization", authorization.as_bytes())];
    let list = "number,name,amount\n13800100001,单先生,12\n".into();
    let response =
        world.send(Method::POST, &format!("{path}/numbers/preview"), &headers, list).await;
    assert_eq!(response.body["rows"][0]["texts"], json!(["善先生，十二元"]), "{}", response.text);
    let sample = json!({ "variables": { "name": "单先生", "amount": "12" } });
    let response = send(&world, Method::POST, &format!("{path}/preview.wav"), sample).await;
    assert!(
        response.text.starts_with("RIFF") && response.text.len() > 8_000,
        "{}",
        response.status
    );
}

#[tokio::test]
async fn only_new_texts_count_towards_the_limit() {
    let world = World::open_with(&SPEECH_SETTINGS.replace(" }", ", chars_per_min: 1 }")).await;
    let preview = async |text: &str| {
        send(&world, Method::POST, "/api/v1/speech", json!({ "text": text })).await
    };
    for _ in 0..2 {
        assert_eq!(preview("您好").await.header("content-type"), Some("audio/wav"));
    }
    let response = preview("再见").await;
    assert_eq!(
        (response.status.as_u16(), &response.body["code"]),
        (429, &json!("speech_at_limit"))
    );
    assert!(response.header("retry-after").is_some());
    world.clock.shift_ms(120_000);
    assert_eq!(preview("再见").await.status, StatusCode::OK);
}

#[tokio::test]
async fn a_placeholder_in_another_notation_is_refused_wherever_a_text_is_taken() {
    let world = World::open_with(SPEECH_SETTINGS).await;
    let batches_path = format!("/Accounts/{ACCOUNT}/BatchVoiceNotices");
    for written in ["验证码｛code｝", "验证码{{code}}", "验证码#code#", "验证码%s"] {
        let contents = [text(written)];
        let notice = json!({ "appid": APPID, "to": "13800100001", "contents": contents });
        let campaign = json!({ "name": "c", "appid": APPID, "contents": contents });
        let queue = json!({ "name": "q", "announcements": [{ "say": contents }] });
        let template = json!({ "name": "t", "text": written });
        for (method, path, body, field) in [
            (Method::POST, &*notices_path(), notice.clone(), "contents[0].content"),
            (Method::POST, &*batches_path, notice, "contents[0].content"),
            (Method::POST, "/api/v1/campaigns", campaign, "contents[0].content"),
            (Method::POST, "/api/v1/speech", json!({ "text": written }), "text"),
            (Method::POST, "/api/v1/speech/words", json!({ "text": written }), "text"),
            (Method::PUT, "/api/v1/flows/main", flow(&contents[0]), "hang_up.say[0].content"),
            (Method::PUT, "/api/v1/queues/q", queue, "announcements[0].say[0].content"),
            (Method::PUT, "/api/v1/message-templates/t", template, "text"),
        ] {
            let response = send(&world, method, path, body).await.text;
            assert!(
                response.contains("as {name}") && response.contains(field),
                "{path}: {response}"
            );
        }
    }
    assert_eq!(world.queued_calls().await, 0);
}

#[tokio::test]
async fn a_value_has_the_same_words_whether_typed_or_filled_in() {
    let world = World::open().await;
    for (value, words) in [
        ("3.85%", "百分之三点八五"),
        ("0217", "零二一七"),
        ("¥-35.50", "负三十五元五角"),
        ("(35.50)", "负三十五点五零"),
        ("2027/1/5", "二零二七年一月五日"),
        ("1 1/2", "一又二分之一"),
    ] {
        for written in [value, "{v}", "${v}"] {
            let body = json!({ "text": format!("结果为{written}"), "variables": { "v": value } });
            let response = send(&world, Method::POST, "/api/v1/speech/words", body).await;
            assert_eq!(response.body["words"], format!("结果为{words}"), "{}", response.text);
        }
    }
}

#[tokio::test]
async fn cached_audio_is_not_used_once_the_words_change() {
    // Only the first synthesis is within the limit, so a later success comes from the cache.
    let world = World::open_with(&SPEECH_SETTINGS.replace(" }", ", chars_per_min: 1 }")).await;
    let preview = async || {
        send(&world, Method::POST, "/api/v1/speech", json!({ "text": "SQL" })).await.status
    };
    assert_eq!([preview().await, preview().await], [StatusCode::OK; 2]);
    let pronunciation = json!({ "text": "SQL", "say_as": "sequel" });
    send(&world, Method::PUT, "/api/v1/pronunciations/SQL", pronunciation).await;
    assert_eq!(preview().await, StatusCode::TOO_MANY_REQUESTS);
}
