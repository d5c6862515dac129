//! Test users and sign-in helpers.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::provisioning::apply::{PlanOptions, apply};

use super::world::{ACCOUNT, HttpResponse, TOKEN, World, basic};

/// The password of every test user.
pub(crate) const PASSWORD: &str = "open sesame";
// Four users in the sample account, then an operator and another account's owner.
pub(crate) const OWNER: &str = "owner@example.com";
pub(crate) const ADMIN: &str = "admin@example.com";
pub(crate) const ANALYST: &str = "analyst@example.com";
pub(crate) const AGENT: &str = "agent@example.com";
pub(crate) const OPERATOR: &str = "operator@example.com";
pub(crate) const OTHER_OWNER: &str = "owner@other.example";

const USERS: &str = r#"
set: people
operators: [{ email: operator@example.com, password: "open sesame" }]
accounts:
  - sid: abcdefghijklmnopqrstuvwxyz012345
    users:
      - { email: owner@example.com, password: "open sesame", role: owner, name: Owner }
      - { email: admin@example.com, password: "open sesame", role: admin }
      - { email: analyst@example.com, password: "open sesame", role: analyst }
      - { email: agent@example.com, password: "open sesame", role: agent }
  - sid: other
    users: [{ email: owner@other.example, password: "open sesame", role: owner }]
  - { sid: part, parent: abcdefghijklmnopqrstuvwxyz012345 }
"#;

impl World {
    /// Opens a world with the test users.
    pub(crate) async fn with_users() -> Self {
        Self::with_users_and_settings("").await
    }

    pub(crate) async fn with_users_and_settings(settings: &str) -> Self {
        let world = Self::open_with(settings).await;
        let file = documents::read("people.yaml", USERS, world.folder.path(), &|_| None).unwrap();
        apply(&world.app, &Operator::authenticated("test"), &[file], PlanOptions::default())
            .await
            .unwrap();
        world
    }

    pub(crate) async fn sign_in(&self, email: &str, password: &str) -> HttpResponse {
        let body = json!({ "email": email, "password": password });
        self.request(Method::POST, "/api/v1/sessions", "", body).await
    }

    /// Adds `email` to the sample account and invites a second user. Returns the pending
    /// invitation's ID.
    pub(crate) async fn add_user_and_invitation(&self, email: &str) -> String {
        let invite = async |email: &str| {
            let body = json!({ "email": email, "role": "agent" });
            let authorization = basic(ACCOUNT, TOKEN);
            self.request(Method::POST, "/api/v1/invitations", &authorization, body).await.body
        };
        let url = invite(email).await["url"].as_str().unwrap().to_owned();
        let (_, token) = url.split_once("#token=").unwrap();
        let body = json!({ "token": token, "password": PASSWORD });
        let got = self.request(Method::POST, "/api/v1/invitations/accept", "", body).await;
        assert_eq!(got.status, StatusCode::CREATED, "{}", got.text);
        invite("wang@example.com").await["id"].as_str().unwrap().to_owned()
    }

    /// Signs the user in and returns their `Authorization` header.
    pub(crate) async fn bearer(&self, email: &str) -> String {
        let got = self.sign_in(email, PASSWORD).await;
        assert_eq!(got.status, StatusCode::CREATED, "{}", got.text);
        format!("Bearer {}", got.body["accessToken"].as_str().unwrap())
    }

    /// Returns an `Authorization` header whose token has expired.
    pub(crate) async fn expired_bearer(&self, email: &str) -> String {
        self.clock.shift_ms(-601_000);
        let bearer = self.bearer(email).await;
        self.clock.shift_ms(601_000);
        bearer
    }

    /// Returns an `Authorization` header whose session has ended.
    pub(crate) async fn ended_bearer(&self, email: &str) -> String {
        let bearer = self.bearer(email).await;
        let path = "/api/v1/sessions/current";
        let got = self.request(Method::DELETE, path, &bearer, Value::Null).await;
        assert_eq!(got.status, StatusCode::NO_CONTENT, "{}", got.text);
        bearer
    }
}
