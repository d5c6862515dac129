//! Configuration pages: each kind of resource as a list, a form and YAML. The differences between
//! kinds come from kinds.rs and the OpenAPI description.

mod delete_account;
mod extra;
mod flow;
mod form;
mod kinds;
mod plan;
mod yaml;

pub use extra::switch_to;
use kinds::{ResourceKind, find_kind};
use leptos::prelude::*;
use serde::Deserialize;
use serde_json::{Map, Value};

use super::account::users;
use crate::api::Request;
use crate::components::{
    Column, Tone, badge, button, column, column_with, confirm, copy, cursor, empty_state, id_chip,
    link, listing, load, nothing, page_header, tabs, toast,
};
use crate::forms::{self, value_label};
use crate::lang::t;
use crate::router::encode_component;
use crate::{router, session, time};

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

    fn is_flow(self) -> bool {
        self.path == "flows"
    }

    /// The tabs in which a document can be edited.
    fn editors(self) -> Vec<(&'static str, &'static str)> {
        let diagram = self.is_flow().then(|| ("diagram", t("流程图", "Diagram")));
        diagram.into_iter().chain([("form", t("表单", "Form")), ("yaml", "YAML")]).collect()
    }

    /// Creates a resource, unless its name is taken.
    fn create(self, document: &Value) -> Request<WriteResult> {
        let name = document[self.key_field].as_str().unwrap_or_default();
        let request = if self.generates_key {
            self.collection_request("POST")
        } else {
            self.item_request("PUT", name, "").header("If-None-Match", "*")
        };
        request.json(document)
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

/// The list page of a collection, or `None` if the path names no known kind.
pub fn page(path: &str) -> Option<AnyView> {
    let kind = find_kind(path)?;
    let resources = load(move || {
        kind.collection_request::<Resources>("GET").param("limit", "50").param("cursor", &cursor())
    });
    let new_link = move || {
        if !kind.can_create() {
            return nothing();
        }
        link(&format!("/{}/~new", kind.path), "plus", t("新建", "New"))
    };
    let advice = match (kind.can_create(), kind.is_operator_assigned()) {
        (true, _) => t("点击“新建”添加第一项。", "Select New to add the first one."),
        (false, true) => t(
            "号码由平台运营方分配。如需号码，请联系运营方。",
            "The platform operator assigns numbers. Contact your operator to get one.",
        ),
        (false, false) => "",
    };
    let empty_view = move || empty_state(t("暂无数据", "No items yet"), advice, new_link());
    let rows = move |page: Resources| {
        let rows = page.resources.into_iter().map(|item| (kind.path, item));
        (rows.collect::<Vec<_>>(), page.next_cursor)
    };
    let open: fn(&(&'static str, Resource)) -> String =
        |(path, item)| format!("/{path}/{}", encode_component(&item.key));
    let list = view! {
        {page_header(kind.plural, kind.description, new_link())}
        {listing(resources, rows, move || columns(kind), Some(open), empty_view)}
    };
    Some(list.into_any())
}

fn columns(kind: ResourceKind) -> Vec<Column<(&'static str, Resource)>> {
    let name = match kind.key_field {
        "sid" => "SID",
        "number" => t("号码", "Number"),
        "prefix" => t("号码前缀", "Prefix"),
        "email" => t("邮箱", "Email"),
        _ => t("标识", "Name"),
    };
    let mut columns: Vec<Column<(&'static str, Resource)>> =
        vec![column(name, "mono", |(_, item): &(&'static str, Resource)| {
            if item.key.len() > 16 { id_chip(&item.key) } else { item.key.clone().into_any() }
        })];
    columns.extend(kind.list_fields.iter().map(|(field, zh, en)| {
        column_with(t(zh, en), "brief", move |(_, item): &(&'static str, Resource)| {
            let default = forms::default(kind.schema, field);
            let is_enum = matches!(*field, "status" | "strategy" | "phone" | "role");
            match item.document.get(*field) {
                None if !default.is_empty() => value_label(default).to_owned(),
                Some(Value::String(variant)) if is_enum => value_label(variant).to_owned(),
                value => brief(value),
            }
            .into_any()
        })
    }));
    columns.push(column(t("管理方式", "Managed by"), "", |(_, item)| owner_badge(&item.owner)));
    columns.push(column(t("更新时间", "Updated"), "num", |(_, item)| {
        time::timestamp(&item.updated_at)
    }));
    if matches!(kind.path, "accounts" | "sub-accounts") {
        columns.push(column("", "", |(_, item)| extra::switch_button(item)));
    }
    columns
}

/// A short summary of a value.
fn brief(value: Option<&Value>) -> String {
    match value {
        None | Some(Value::Null) => "—".to_owned(),
        Some(Value::String(text)) => text.clone(),
        Some(Value::Array(items)) => {
            let items: Vec<String> = items.iter().map(|item| brief(Some(item))).collect();
            items.join(t("、", ", "))
        }
        // One field, such as `{queue: support}`, is shown with its value; several by name only.
        Some(Value::Object(fields)) if fields.len() == 1 => {
            fields.iter().map(|(name, value)| format!("{name} {value}").replace('"', "")).collect()
        }
        Some(Value::Object(fields)) => {
            fields.keys().map(String::as_str).collect::<Vec<_>>().join(t("、", ", "))
        }
        Some(other) => other.to_string(),
    }
}

fn owner_badge(owner: &str) -> AnyView {
    match owner.strip_prefix("file:") {
        Some(set) => badge(Tone::Neutral, &format!("{}{set}", t("文件 ", "file "))),
        None => badge(Tone::Good, t("控制台", "Console")),
    }
}

/// The page of one resource, or the creation form if `key` is `~new`.
pub fn detail_page(path: &str, key: &str) -> Option<AnyView> {
    let kind = find_kind(path)?;
    if key == "~new" {
        return Some(form::new(kind));
    }
    let (key, resource_key) = (key.to_owned(), key.to_owned());
    let resource = load(move || kind.item_request::<Resource>("GET", &resource_key, ""));
    let header = move |item: Resource| {
        let title = ["title", "name"].iter().find_map(|field| item.document.get(*field)?.as_str());
        let title = title.filter(|title| !title.is_empty()).unwrap_or(&item.key).to_owned();
        let delete_key = item.key.clone();
        let delete = kind.can_create().then(|| {
            if matches!(kind.path, "accounts" | "sub-accounts") {
                return delete_account::view(kind, &item.key, &title);
            }
            let message = t("将删除该项及其包含的全部内容。仍被引用时无法删除。", "This deletes the item and everything it contains. An item that is still in use cannot be deleted.");
            confirm(t("删除", "Delete"), message, move |mutation, open| {
                mutation.run(kind.item_request::<()>("DELETE", &delete_key, "").send(), move |()| {
                    open.set(false);
                    router::navigate(&format!("/{}", kind.path));
                });
            })
        });
        let credentials = (kind.path == "applications")
            .then(|| super::account::credentials::card(Some(item.key.as_str())));
        let can_detach = kind.can_manage() && kind.can_edit_resource(&item);
        let detach = item.owner.strip_prefix("file:").filter(|_| can_detach).map(|set| {
            let key = item.key.clone();
            let detach = button("", t("改由控制台管理", "Manage in console"), move |mutation| {
                mutation.run(kind.item_request::<Resource>("POST", &key, "/detach").send(), move |updated| {
                    toast(t("已改由控制台管理", "Now managed in the console"));
                    resource.set(updated);
                });
            });
            view! { <p class="managed">{t("由配置文件集 ", "Managed by the file set ")}<code>{set.to_owned()}</code>{t(" 管理。下次执行 yunling apply 时会保留此处的更改，两边都修改过的字段将报告冲突。", ". The next yunling apply keeps changes made here and reports a conflict for fields changed in both places.")}{detach}</p> }
        });
        view! {
            {page_header(&title, "", view! { {extra::actions(kind.path, &item)}{delete} }.into_any())}
            <p class="summary soft stack"><code>{item.key.clone()}</code>{copy(&item.key)}{owner_badge(&item.owner)}{t("更新于 ", "Updated ")}{time::timestamp(&item.updated_at)}</p>{detach}{credentials}
        }
        .into_any()
    };
    let mut views = kind.editors();
    views.extend(kind.is_flow().then(|| ("versions", t("版本", "Versions"))));
    let tab_view = tabs(views, move |tab| match tab {
        "diagram" if kind.is_flow() => flow::view(kind, resource),
        "versions" if kind.is_flow() => flow::versions(kind, resource),
        "yaml" => yaml::view(kind, key.clone(), resource),
        _ => form::view(kind, resource),
    });
    Some(view! { {resource.show(header)}{tab_view} }.into_any())
}
