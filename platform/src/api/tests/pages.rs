//! The OpenAPI document and the documentation pages.

use poem::http::{Method, StatusCode};

use super::support::world::World;
use crate::api::spec;

#[tokio::test]
async fn served_openapi_document_matches_spec() {
    let world = World::open().await;
    let response = world.get("/openapi.json").await;
    assert!(response.body == spec());
}

#[tokio::test]
async fn docs_pages_forbid_framing_and_load_no_external_resources() {
    let world = World::open().await;
    for path in ["/docs", "/docs/errors"] {
        let response = world.get(path).await;
        assert_eq!(response.status, StatusCode::OK, "{path}");
        assert!(response.header("content-type").unwrap().starts_with("text/html"), "{path}");
        assert!(
            response.header("content-security-policy").unwrap().contains("frame-ancestors 'none'"),
            "{path}"
        );
        for external in ["src=\"http", "href=\"http", "src=\"//", "url(http"] {
            assert!(!response.text.contains(external), "{path} has {external}");
        }
    }
    let script = world.get("/docs/scalar.js").await;
    assert!(script.header("content-type").unwrap().starts_with("text/javascript"));
}

#[tokio::test]
async fn the_reference_is_in_the_chosen_language_or_else_the_browsers() {
    let world = World::open().await;
    let (zh, en) = ("发送语音通知", "Send a voice notification");
    for (path, accept_language, summary) in [
        ("/docs", "zh-CN", zh),
        ("/docs", "en-US", en),
        ("/docs?lang=zh", "en-US", zh),
        ("/docs?lang=en", "zh-CN", en),
        ("/docs?lang=fr", "zh-CN", zh),
    ] {
        let headers = [("accept-language", accept_language.as_bytes())];
        let page = world.send(Method::GET, path, &headers, Vec::new()).await.text;
        let url = page.split("data-url=\"").nth(1).unwrap().split('"').next().unwrap();
        let document = world.get(url).await.body;
        let notice = &document["paths"]["/Accounts/{accountSid}/VoiceNotices"]["post"];
        assert_eq!(notice["summary"], summary, "{path} {accept_language}");
    }
}

#[tokio::test]
async fn api_routes_do_not_shadow_other_routes() {
    let world = World::open().await;
    for path in ["/", "/api/v1/calls", "/Accounts/x/Calls"] {
        assert_eq!(world.get(path).await.status, StatusCode::OK, "{path}");
    }
    assert_eq!(world.get("/").await.text, "home");
}
