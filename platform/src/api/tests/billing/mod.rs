//! Tariffs, balances and statements.

mod alerts;
mod balance;
mod configuration;
mod funds;
mod statements;
mod tariff_imports;
mod tariffs;

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use super::support::world::{HttpResponse, World};

impl World {
    /// Posts to an account's `top-ups` or `adjustments` as the operator.
    pub(crate) async fn post_entry(&self, account: &str, kind: &str, body: Value) -> HttpResponse {
        let path = format!("/api/v1/system/balances/{account}/{kind}");
        self.request(Method::POST, &path, &format!("Bearer {}", self.operator_token()), body).await
    }

    pub(crate) async fn top_up(&self, account: &str, amount: &str, reference: &str) {
        let body = json!({ "amount": amount, "reference": reference });
        let response = self.post_entry(account, "top-ups", body).await;
        assert_eq!(response.status, StatusCode::CREATED, "{}", response.text);
    }
}
