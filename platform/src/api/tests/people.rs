//! Users who sign in.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::provisioning::apply::{Options, apply};

use super::world::{ACCOUNT, Got, TOKEN, World, basic};

/// Everybody's password.
pub(super) const PASSWORD: &str = "open sesame";
/// One of each kind in the sample account, and others elsewhere.
pub(super) const OWNER: &str = "owner@example.com";
pub(super) const ADMIN: &str = "admin@example.com";
pub(super) const ANALYST: &str = "analyst@example.com";
pub(super) const AGENT: &str = "agent@example.com";
pub(super) const OPERATOR: &str = "operator@example.com";
pub(super) const FOREIGN: &str = "owner@other.example";

const PEOPLE: &str = r#"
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
    /// The same, with people.
    pub(super) async fn with_people() -> Self {
        Self::with_people_and("").await
    }

    /// The same, with more settings.
    pub(super) async fn with_people_and(settings: &str) -> Self {
        let world = Self::open_with(settings).await;
        let file = documents::read("people.yaml", PEOPLE, world.folder.path(), &|_| None).unwrap();
        apply(&world.app, &Operator::proven("test"), &[file], Options::default()).await.unwrap();
        world
    }

    /// Signs somebody in.
    pub(super) async fn sign_in(&self, email: &str, password: &str) -> Got {
        let body = json!({ "email": email, "password": password });
        self.ask(Method::POST, "/api/v1/sessions", "", body).await
    }

    /// Has somebody join the sample account, and invites somebody else. Gives that invitation's id.
    pub(super) async fn invited(&self, email: &str) -> String {
        let invite = async |email: &str| {
            let body = json!({ "email": email, "role": "agent" });
            let own = basic(ACCOUNT, TOKEN);
            self.ask(Method::POST, "/api/v1/invitations", &own, body).await.body
        };
        let url = invite(email).await["url"].as_str().unwrap().to_owned();
        let (_, token) = url.split_once("#token=").unwrap();
        let body = json!({ "token": token, "password": PASSWORD });
        let got = self.ask(Method::POST, "/api/v1/invitations/accept", "", body).await;
        assert_eq!(got.status, StatusCode::CREATED, "{}", got.text);
        invite("wang@example.com").await["id"].as_str().unwrap().to_owned()
    }

    /// The `Authorization` header of somebody who has signed in.
    pub(super) async fn bearer(&self, email: &str) -> String {
        let got = self.sign_in(email, PASSWORD).await;
        assert_eq!(got.status, StatusCode::CREATED, "{}", got.text);
        format!("Bearer {}", got.body["accessToken"].as_str().unwrap())
    }

    /// The same for a token that has expired by now.
    pub(super) async fn expired_bearer(&self, email: &str) -> String {
        self.clock.shift_ms(-601_000);
        let bearer = self.bearer(email).await;
        self.clock.shift_ms(601_000);
        bearer
    }

    /// The same for a session that was ended.
    pub(super) async fn ended_bearer(&self, email: &str) -> String {
        let bearer = self.bearer(email).await;
        let path = "/api/v1/sessions/current";
        let got = self.ask(Method::DELETE, path, &bearer, Value::Null).await;
        assert_eq!(got.status, StatusCode::NO_CONTENT, "{}", got.text);
        bearer
    }
}
