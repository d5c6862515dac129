//! Configuration pages: each kind of resource as a list, a form and YAML. The differences between
//! kinds come from kinds.rs and the OpenAPI description.

mod delete_account;
mod detail;
mod extra;
mod flow;
mod form;
mod kinds;
mod list;
mod plan;
mod tariff;
mod yaml;

pub use detail::ResourcePage;
pub use extra::SwitchAccount;
pub use flow::{Diagram, templates};
use kinds::ResourceKind;
pub use list::ResourcesPage;
use serde::Deserialize;
use serde_json::{Map, Value, json};
pub use tariff::TariffsPage;
use yunling_console_pure as pure;

use super::account::users;
use crate::api::{Failure, Request};
use crate::lang::t;
use crate::router::encode_component;
use crate::{names, session};

/// A resource of any kind.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Resource {
    key: String,
    owner: String,
    version: i64,
    updated_at: String,
    document: Value,
    secrets: Map<String, Value>,
}

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Resources {
    resources: Vec<Resource>,
    next_cursor: Option<String>,
}

/// The response to creating or updating a resource.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(default)]
struct WriteResult {
    resource: Resource,
    minted: Vec<GeneratedSecret>,
    warnings: Vec<String>,
}

/// A generated secret, which is returned only once.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(default)]
struct GeneratedSecret {
    name: String,
    secret: String,
}

impl Resource {
    fn title(&self) -> String {
        names::display_name(&self.key_label(), &self.document)
    }

    fn key_label(&self) -> String {
        pure::login::label(&self.key, t("工号", "Agent"))
    }

    /// The file set that manages the resource, unless the console does.
    fn file_set(&self) -> Option<&str> {
        self.owner.strip_prefix("file:")
    }
}

impl ResourceKind {
    /// A request to the collection: `GET` lists it, `POST` creates a resource.
    fn collection_request<T>(self, method: &'static str) -> Request<T> {
        self.in_home_account(Request::to(method, &format!("/api/v1/{}", self.path)))
    }

    fn item_request<T>(self, method: &'static str, key: &str, suffix: &str) -> Request<T> {
        self.in_home_account(Request::to(
            method,
            &format!("/api/v1/{}/{}{suffix}", self.path, encode_component(key)),
        ))
    }

    /// Sends sub-account requests as the user's own account, so that the user can switch from one
    /// sub-account to another.
    fn in_home_account<T>(self, request: Request<T>) -> Request<T> {
        match session::home_account().filter(|_| self.path == "sub-accounts") {
            Some(home) => request.in_account(&home),
            None => request,
        }
    }

    fn is_account(self) -> bool {
        self.schema == "AccountDocument"
    }

    /// A number's trunks are the operator's business.
    fn shows_trunks(self) -> bool {
        !self.is_operator_assigned() || session::is_operator()
    }

    /// The document with an identifier, which is derived from its display name if it has none.
    fn identified(self, mut document: Value, others: &[Resource]) -> Value {
        if self.key_field == "name" && document["name"].is_null() {
            let prefix = self.schema.trim_end_matches("Document").to_ascii_lowercase();
            let title = document["title"].as_str().unwrap_or_default();
            let is_taken = |key: &str| others.iter().any(|other| other.key == key);
            document["name"] = json!(pure::identifier(title, &prefix, &is_taken));
        }
        // A number is also its key, which the API wants in national form.
        if let Some(number) = document["number"].as_str().filter(|_| self.is_operator_assigned()) {
            let digits = number.replace([' ', '-', '(', ')', '（', '）'], "");
            document["number"] = json!(pure::national(&digits));
        }
        document
    }

    /// Returns the resources other than `key`. Fails if one of them has this display name, because
    /// pickers could not tell the two apart.
    async fn check_title(self, key: &str, title: &Value) -> Result<Vec<Resource>, Failure> {
        let Some(title) = title.as_str() else { return Ok(Vec::new()) };
        let (mut others, mut cursor) = (Vec::new(), Some(String::new()));
        while let Some(next) = cursor {
            let request = self.collection_request::<Resources>("GET").param("limit", "500");
            let page = request.param("cursor", &next).send().await?;
            others.extend(page.resources.into_iter().filter(|other| other.key != key));
            cursor = page.next_cursor;
        }
        if others.iter().any(|other| other.title() == title) {
            let detail = t("该名称已被使用，请换一个。", "This name is taken. Choose another.");
            let mut failure = Failure::new(t("无法保存", "Cannot save"), detail);
            failure.problem.field = Some("title".to_owned());
            return Err(failure);
        }
        Ok(others)
    }

    /// Creates a resource, unless its key or display name is taken.
    async fn save_new(self, document: Value) -> Result<WriteResult, Failure> {
        if self.generates_key {
            return self.collection_request("POST").json(&document).send().await;
        }
        let others = self.check_title("", &document["title"]).await?;
        let document = self.identified(document, &others);
        let key = document[self.key_field].as_str().unwrap_or_default();
        let request = self.item_request("PUT", key, "").header("If-None-Match", "*");
        request.json(&document).send().await.map_err(|mut failure| {
            if failure.has_code("already_exists") {
                let advice = t("”已被使用，请换一个。", "” is taken. Choose another.");
                failure.problem.detail = Some(format!("“{key}{advice}"));
                failure.problem.field = Some(self.key_field.to_owned());
            }
            failure
        })
    }

    fn can_edit(self) -> bool {
        session::has_scope(self.scope)
    }

    /// Whether the user may edit this resource. A user with more rights cannot be edited.
    fn can_edit_resource(self, item: &Resource) -> bool {
        let role = item.document["role"].as_str().filter(|_| self.path == "user-documents");
        self.can_edit() && role.and_then(users::parse_role).is_none_or(users::can_assign_role)
    }

    /// Whether the user may create, delete and detach resources. Only operators assign numbers.
    fn can_manage(self) -> bool {
        self.can_edit() && (!self.is_operator_assigned() || session::is_operator())
    }

    fn is_operator_assigned(self) -> bool {
        matches!(self.path, "caller-ids" | "inbound-numbers")
    }

    /// Whether to offer creating and deleting here. Users are invited and audio is uploaded on
    /// their own pages.
    fn can_create(self) -> bool {
        self.can_manage() && !matches!(self.path, "user-documents" | "media-documents")
    }
}
