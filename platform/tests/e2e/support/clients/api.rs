//! The tests' only client of the public API.

use reqwest::Method;
use serde_json::{Value, json};

use crate::support::node::merge;
use crate::support::tenant::{ACCOUNT, APPID, CALLER_ID, TOKEN};

/// `SoftVersion` in the paths of click-to-call; callbacks echo it.
pub(crate) const SOFT_VERSION: &str = "2014-06-30";

/// A tenant's client of a node's API.
#[derive(Clone)]
pub(crate) struct Api {
    pub(super) base: String,
    pub(super) client: reqwest::Client,
    account: String,
    password: String,
    /// A user's access token, sent instead of the account's credentials.
    session: Option<String>,
}

/// An HTTP response with any status.
#[derive(Debug)]
pub(crate) struct Reply {
    pub(crate) status: u16,
    /// `null` if the body is not JSON.
    pub(crate) body: Value,
    /// Last, because the test summary shows only the start of a failure's message.
    pub(crate) headers: reqwest::header::HeaderMap,
}

impl Reply {
    async fn from_response(response: reqwest::Response) -> Result<Self, reqwest::Error> {
        let (status, headers) = (response.status().as_u16(), response.headers().clone());
        let bytes = response.bytes().await?;
        Ok(Self { status, body: serde_json::from_slice(&bytes).unwrap_or_default(), headers })
    }
}

/// A request that was accepted with status code `0`.
#[derive(Debug, Clone)]
pub(crate) struct AcceptedNotice {
    pub(crate) request_id: String,
    pub(crate) call_id: String,
}

impl Api {
    /// Creates a client with the sample account's credentials.
    pub(crate) fn new(base: &str) -> Self {
        Self {
            base: base.to_owned(),
            client: reqwest::Client::builder().no_proxy().build().unwrap(),
            account: ACCOUNT.to_owned(),
            password: TOKEN.to_owned(),
            session: None,
        }
    }

    /// Returns a client for another account.
    pub(crate) fn as_account(&self, account: &str, token: &str) -> Self {
        Self { account: account.to_owned(), password: token.to_owned(), ..self.clone() }
    }

    /// Signs a console user in.
    pub(crate) async fn as_user(&self, email: &str, password: &str) -> Self {
        let request = self.client.post(format!("{}/api/v1/sessions", self.base));
        let response = request.json(&json!({ "email": email, "password": password })).send().await;
        let reply = Reply::from_response(response.unwrap()).await.unwrap();
        assert_eq!(reply.status, 201, "{reply:?}");
        Self { session: reply.body["accessToken"].as_str().map(str::to_owned), ..self.clone() }
    }

    /// Sends a request; `path` begins with `/`. Fails if there is no response.
    pub(crate) async fn try_send(
        &self,
        method: Method,
        path: &str,
        body: Option<&Value>,
        headers: &[(&str, &str)],
    ) -> Result<Reply, reqwest::Error> {
        let request = self.client.request(method, format!("{}{path}", self.base));
        let mut request = match &self.session {
            Some(token) => request.bearer_auth(token),
            None => request.basic_auth(&self.account, Some(&self.password)),
        };
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        if let Some(body) = body {
            request = request.json(body);
        }
        Reply::from_response(request.send().await?).await
    }

    /// Sends a request with these headers, no body and no account credentials.
    pub(crate) async fn try_send_without_account_credentials(
        &self,
        method: Method,
        path: &str,
        headers: &[(&str, &str)],
    ) -> Result<Reply, reqwest::Error> {
        let mut request = self.client.request(method, format!("{}{path}", self.base));
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        Reply::from_response(request.send().await?).await
    }

    /// Sends a request to a running node.
    pub(crate) async fn send(&self, method: Method, path: &str, body: Option<&Value>) -> Reply {
        self.try_send(method, path, body, &[]).await.expect("the node answers")
    }

    /// Uploads a file to a running node.
    pub(crate) async fn upload(&self, method: Method, path: &str, file: impl AsRef<[u8]>) -> Reply {
        let request = self.client.request(method, format!("{}{path}", self.base));
        let request = request.basic_auth(&self.account, Some(&self.password));
        let response = request.body(file.as_ref().to_vec()).send().await.expect("the node answers");
        Reply::from_response(response).await.expect("a complete response")
    }

    pub(crate) async fn get(&self, path: &str) -> Reply {
        self.send(Method::GET, path, None).await
    }

    /// Polls `path` until its body satisfies `condition`, and returns that body.
    pub(crate) async fn poll(&self, path: &str, condition: impl Fn(&Value) -> bool) -> Value {
        let deadline = std::time::Instant::now() + crate::support::TIMEOUT;
        loop {
            let reply = self.get(path).await;
            assert_eq!(reply.status, 200, "{path}: {}", reply.body);
            if condition(&reply.body) {
                return reply.body;
            }
            assert!(std::time::Instant::now() < deadline, "{path} is still {}", reply.body);
            tokio::time::sleep(crate::support::POLL_INTERVAL * 10).await;
        }
    }

    /// Posts this body unchanged to VoiceNotices.
    pub(crate) async fn post_notice(&self, body: &Value) -> Reply {
        let path = format!("/Accounts/{}/VoiceNotices", self.account);
        self.send(Method::POST, &path, Some(body)).await
    }

    /// Requests a notice, with `fields` merged over the sample request. It must be accepted.
    pub(crate) async fn notice(&self, to: &str, fields: &Value) -> AcceptedNotice {
        let reply = self.post_notice(&notice_body(to, fields)).await;
        AcceptedNotice::from_reply(to, &reply)
    }

    /// Requests a notice that must be refused.
    pub(crate) async fn notice_refused(&self, to: &str, fields: &Value) -> Reply {
        let reply = self.post_notice(&notice_body(to, fields)).await;
        assert_ne!(reply.body["statusCode"], "0", "the notice to {to} was accepted: {reply:?}");
        reply
    }

    /// Posts this body unchanged as a click2call request.
    pub(crate) async fn post_click_to_call(&self, body: &Value) -> Reply {
        self.send(Method::POST, &self.conversations_path(), Some(body)).await
    }

    /// Starts a click-to-call, with `fields` merged over the request, and returns its
    /// `conversationSid`. It must be accepted.
    pub(crate) async fn click_to_call(&self, caller: &str, callee: &str, fields: &Value) -> String {
        let mut body = json!({ "action": "click2call", "caller": caller, "callee": callee });
        merge(&mut body, fields);
        let reply = self.post_click_to_call(&body).await;
        assert_eq!(reply.body["statusCode"], "00000", "{caller} to {callee}: {reply:?}");
        reply.body["conversationSid"].as_str().expect("an accepted call has a SID").to_owned()
    }

    /// Sends a command to a conversation.
    pub(crate) async fn ctc_command(&self, sid: &str, action: &str, fields: &Value) -> Reply {
        let mut body = json!({ "action": action });
        if !fields.is_null() {
            merge(&mut body, fields);
        }
        let path = format!("{}/{sid}", self.conversations_path());
        self.send(Method::POST, &path, Some(&body)).await
    }

    fn conversations_path(&self) -> String {
        let account = &self.account;
        format!("/{SOFT_VERSION}/Accounts/{account}/Applications/{APPID}/ctc/Conversations")
    }

    /// Returns a call's record, which is complete once its `state` is `ended`.
    pub(crate) async fn call(&self, call_id: &str) -> Value {
        let reply = self.get(&format!("/Accounts/{}/Calls/{call_id}", self.account)).await;
        assert_eq!(reply.body["statusCode"], "0", "no record of {call_id}: {reply:?}");
        reply.body["call"].clone()
    }
}

impl AcceptedNotice {
    /// Parses a response whose status code must be `0`.
    pub(crate) fn from_reply(to: &str, reply: &Reply) -> Self {
        let body = &reply.body;
        assert_eq!(body["statusCode"], "0", "the notice to {to} was refused: {reply:?}");
        let text = |field: &str| body[field].as_str().unwrap_or_default().to_owned();
        Self { request_id: text("requestid"), call_id: text("callid") }
    }
}

/// The sample request with a shorter text, and `fields` merged over it.
pub(crate) fn notice_body(to: &str, fields: &Value) -> Value {
    let mut body = json!({
        "appid": APPID,
        "from": CALLER_ID,
        "to": to,
        "contents": [
            { "type": "voice", "content": "prompt1.wav" },
            { "type": "digits", "content": "12" },
        ],
    });
    merge(&mut body, fields);
    body
}
