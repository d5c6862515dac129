//! Behaviour common to all HTTP responses.

use poem::http::{Method, StatusCode};
use poem::listener::TcpAcceptor;
use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use yunling_domain::error_code::{INTERNAL, UNKNOWN_PATH};

use super::support::world::{ACCOUNT, TOKEN, World, basic, notices_path, sample};

#[tokio::test]
async fn every_response_has_unique_request_id_and_nosniff() {
    let world = World::open().await;
    let mut request_ids = std::collections::BTreeSet::new();
    for path in ["/docs", "/openapi.json", "/nothing", "/api/v1/calls", &notices_path(), "/panics"]
    {
        let response = world.get(path).await;
        assert_eq!(response.header("x-content-type-options"), Some("nosniff"), "{path}");
        assert!(request_ids.insert(response.header("x-request-id").unwrap().to_owned()), "{path}");
    }
}

#[tokio::test]
async fn panic_returns_500_without_internal_details() {
    let world = World::open().await;
    let response = world.get("/panics").await;
    assert_eq!(response.status, StatusCode::INTERNAL_SERVER_ERROR);
    assert_eq!(response.body["requestId"].as_str(), response.header("x-request-id"));
    assert_eq!((response.body.get("detail"), response.body.get("field")), (None, None));
    assert!(!response.text.contains("panic"), "{}", response.text);
    assert_eq!(
        world.send_notice(&sample()).await.envelope()[0],
        "0",
        "a request after the panic succeeds"
    );
}

#[tokio::test]
async fn panic_in_published_api_returns_its_envelope() {
    let world = World::open().await;
    for path in ["/Accounts/panics/now", "/2013-12-26/Accounts/panics/now"] {
        let response = world.get(path).await;
        let [status_code, statusmsg, error_code, detail] = response.envelope();
        assert_eq!(
            (response.status, status_code, statusmsg),
            (StatusCode::OK, "-5", "call failed")
        );
        assert_eq!(error_code.len(), 5, "{}", response.text);
        assert!(
            !detail.contains("panic") && response.body["requestid"].is_string(),
            "{}",
            response.text
        );
    }
}

#[tokio::test]
async fn unknown_path_returns_404_problem() {
    let world = World::open().await;
    for path in
        ["/nothing", "/accounts/x/VoiceNotices", "/Accounts", "/docs/nothing", "/api/v1", "/%ff"]
    {
        let response = world.request(Method::POST, path, "", json!({})).await;
        assert_eq!(
            (response.status, &response.body["code"]),
            (StatusCode::NOT_FOUND, &json!("unknown_path")),
            "{path}"
        );
    }
}

#[tokio::test]
async fn problem_titles_follow_accept_language() {
    let world = World::open().await;
    let (zh, en) = (UNKNOWN_PATH.zh, UNKNOWN_PATH.en);
    for (accept_language, title) in [
        ("zh", zh),
        ("ZH-cn,zh;q=0.9,en;q=0.8", zh),
        ("fr, en;q=0.5, zh-TW; q=0.8", zh),
        ("en-US,zh;q=0.9", en),
        ("zh;q=0", en),
        ("zh;q=x", en),
        ("fr", en),
        ("*", en),
    ] {
        let headers = [("accept-language", accept_language.as_bytes())];
        let response = world.send(Method::GET, "/api/v1/nothing", &headers, Vec::new()).await;
        assert_eq!(response.body["title"], title, "{accept_language}");
        assert_eq!(response.body["detail"], title, "{accept_language}");
        assert_eq!(response.body["code"], "unknown_path", "{accept_language}");
        assert_eq!(response.header("vary"), Some("Accept-Language"), "{accept_language}");
    }
    assert_eq!(world.get("/api/v1/nothing").await.body["title"], en);

    let headers = [("accept-language", "zh".as_bytes())];
    let response = world.send(Method::GET, "/panics", &headers, Vec::new()).await;
    assert_eq!(response.body["title"], INTERNAL.zh);
}

#[tokio::test]
async fn details_follow_accept_language_and_fixed_messages_do_not() {
    let world = World::open().await;
    for (accept_language, detail) in
        [("zh", "地址不能包含 %00"), ("en", "the URL must not contain %00")]
    {
        let headers = [("accept-language", accept_language.as_bytes())];
        let response = world.send(Method::GET, "/api/v1/calls?to=%00", &headers, Vec::new()).await;
        assert_eq!(response.body["detail"], detail);
        let response =
            world.send(Method::GET, "/Accounts/x/Calls?to=%00", &headers, Vec::new()).await;
        assert_eq!(response.body["errorDetail"], detail);
        assert_eq!(response.body["statusmsg"], "bad parameter");
    }
}

#[tokio::test]
async fn parameter_errors_list_the_valid_values() {
    let world = World::open().await;
    let authorization = basic(ACCOUNT, TOKEN);
    for (path, field, en, zh) in [
        ("cdrs", "announcement", "expected one of switched_off, ", "应为以下之一：switched_off"),
        ("campaigns/x/numbers", "status", "expected one of ", "应为以下之一："),
        ("calls", "limit", "expected a whole number from 1 to 500", "应为 1 到 500 的整数"),
        ("cdrs", "summary", "expected true or false", "应为 true 或 false"),
    ] {
        for (language, start) in [("en", en), ("zh", zh)] {
            let headers = [
                ("accept-language", language.as_bytes()),
                ("authorization", authorization.as_bytes()),
            ];
            let url = format!("/api/v1/{path}?{field}=x");
            let problem = world.send(Method::GET, &url, &headers, Vec::new()).await.body;
            assert_eq!(problem["field"], field);
            assert!(problem["detail"].as_str().unwrap().starts_with(start), "{problem}");
        }
    }
}

#[tokio::test]
async fn database_outage_is_server_error_without_internal_details() {
    let world = World::open().await;
    world.app.store().clone().close().await.unwrap();
    let response = world.send_notice(&sample()).await;
    assert_eq!(
        (response.status, response.envelope()[0]),
        (StatusCode::OK, "-5"),
        "{}",
        response.text
    );
    let response = world.get("/api/v1/calls").await;
    assert!(response.status.is_server_error(), "{}", response.text);
    let fields: Vec<&String> = response.body.as_object().unwrap().keys().collect();
    assert_eq!(fields, ["code", "errorCode", "requestId", "status", "title", "type"]);
    for internal_term in ["sql", "sqlite", "store", "pool"] {
        assert!(!response.text.to_lowercase().contains(internal_term), "{}", response.text);
    }
}

/// Like most HTTP libraries, the client reads only after it has sent everything.
#[tokio::test]
async fn a_client_that_is_still_sending_gets_the_refusal() {
    let world = World::open().await;
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let server = poem::Server::new_with_acceptor(TcpAcceptor::from_tokio(listener).unwrap());
    tokio::spawn(server.run(world.endpoint.clone()));

    // More than the sockets' buffers hold.
    let body = " ".repeat(32 << 20);
    let size = body.len();
    for rest in [
        format!("Content-Length: {size}\r\n\r\n{body}"),
        format!("Expect: 100-continue\r\nContent-Length: {size}\r\n\r\n{body}"),
        format!("Transfer-Encoding: chunked\r\n\r\n{size:x}\r\n{body}\r\n0\r\n\r\n"),
    ] {
        for (path, token, status) in
            [("campaigns", TOKEN, 413), ("campaigns", "wrong", 401), ("nothing", TOKEN, 404)]
        {
            let request = format!(
                "POST /api/v1/{path} HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n\
                 Content-Type: application/json\r\nAuthorization: {}\r\n{rest}",
                basic(ACCOUNT, token)
            );
            let (mut client, mut response) =
                (TcpStream::connect(address).await.unwrap(), String::new());
            client.write_all(request.as_bytes()).await.unwrap();
            client.read_to_string(&mut response).await.unwrap();
            assert!(response.contains(&format!("HTTP/1.1 {status}")), "{response}");
            assert!(response.contains("\"title\""), "{response}");
        }
    }
}
