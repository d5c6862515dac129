//! Configuration: every kind of resource as a list, as a form and as YAML. What differs between kinds is
//! in kinds.rs, and in the API's description.

mod delete_account;
mod extra;
mod flow;
mod form;
mod kinds;
mod plan;
mod yaml;

use leptos::prelude::*;
use serde::Deserialize;
use serde_json::{Map, Value};

use super::users;
use crate::address::part;
use crate::api::Request;
use crate::lang::t;
use crate::part::{
    Column, Tone, badge, button, column, column_with, confirm, copy, cursor, empty, head, id, link,
    listing, load, nothing, tabs, toast,
};
use crate::sheet::{self, value_word};
use crate::{address, session, time};

pub use extra::switch_to;
use kinds::{Kind, kind};

/// A resource, whatever its kind.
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

/// What a change has done.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(default)]
struct Written {
    resource: Resource,
    minted: Vec<Minted>,
    warnings: Vec<String>,
}

/// A secret that is told once.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(default)]
struct Minted {
    name: String,
    secret: String,
}

impl Kind {
    /// For the whole collection: `GET` lists it, `POST` makes one.
    fn all<T>(self, method: &'static str) -> Request<T> {
        self.of_home(Request::to(method, &format!("/api/v1/{}", self.path)))
    }

    fn at<T>(self, method: &'static str, key: &str, below: &str) -> Request<T> {
        self.of_home(Request::to(method, &format!("/api/v1/{}/{}{below}", self.path, part(key))))
    }

    /// Sub-accounts are the home account's, in whichever of them the reader works: so one gets from one
    /// to the next.
    fn of_home<T>(self, request: Request<T>) -> Request<T> {
        match session::home().filter(|_| self.path == "sub-accounts") {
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
    fn create(self, document: &Value) -> Request<Written> {
        let name = document[self.named_by].as_str().unwrap_or_default();
        let request = if self.mints {
            self.all("POST")
        } else {
            self.at("PUT", name, "").header("If-None-Match", "*")
        };
        request.json(document)
    }

    fn may_change(self) -> bool {
        session::may(self.scope)
    }

    /// The same for one of them: nobody changes a user who may do more.
    fn may_change_one(self, one: &Resource) -> bool {
        let role = one.document["role"].as_str().filter(|_| self.path == "user-documents");
        self.may_change() && role.and_then(users::role_named).is_none_or(users::may_give)
    }

    /// Whether the reader may give, take away and take over: numbers are lent by the operator.
    fn may_give(self) -> bool {
        self.may_change() && (!self.is_lent() || session::is_operator())
    }

    fn is_lent(self) -> bool {
        matches!(self.path, "caller-ids" | "inbound-numbers")
    }

    /// The same for making and deleting: users are invited and recordings uploaded, on pages of their own.
    fn may_make(self) -> bool {
        self.may_give() && !matches!(self.path, "user-documents" | "media-documents")
    }
}

/// The list of a collection; nothing where the address is none of ours.
pub fn page(path: &str) -> Option<AnyView> {
    let kind = kind(path)?;
    let found =
        load(move || kind.all::<Resources>("GET").with("limit", "50").with("cursor", &cursor()));
    let make = move || {
        if !kind.may_make() {
            return nothing();
        }
        link(&format!("/{}/~new", kind.path), "plus", t("新建", "New"))
    };
    let next = match (kind.may_make(), kind.is_lent()) {
        (true, _) => t("点击“新建”添加第一项。", "Select New to add the first one."),
        (false, true) => t(
            "号码由平台运营方分配。如需号码，请联系运营方。",
            "The platform operator assigns numbers. Contact your operator to get one.",
        ),
        (false, false) => "",
    };
    let none = move || empty(t("暂无数据", "No items yet"), next, make());
    let rows = move |page: Resources| {
        let rows = page.resources.into_iter().map(|one| (kind.path, one));
        (rows.collect::<Vec<_>>(), page.next_cursor)
    };
    let open: fn(&(&'static str, Resource)) -> String =
        |(path, one)| format!("/{path}/{}", part(&one.key));
    let list = view! {
        {head(kind.many, kind.about, make())}
        {listing(found, rows, move || columns(kind), Some(open), none)}
    };
    Some(list.into_any())
}

fn columns(kind: Kind) -> Vec<Column<(&'static str, Resource)>> {
    let name = match kind.named_by {
        "sid" => "SID",
        "number" => t("号码", "Number"),
        "prefix" => t("号码前缀", "Prefix"),
        "email" => t("邮箱", "Email"),
        _ => t("标识", "Name"),
    };
    let mut columns: Vec<Column<(&'static str, Resource)>> =
        vec![column(name, "mono", |(_, one): &(&'static str, Resource)| {
            if one.key.len() > 16 { id(&one.key) } else { one.key.clone().into_any() }
        })];
    columns.extend(kind.shown.iter().map(|(field, zh, en)| {
        column_with(t(zh, en), "brief", move |(_, one): &(&'static str, Resource)| {
            let default = sheet::default(kind.schema, field);
            let is_word = matches!(*field, "status" | "strategy" | "phone" | "role");
            match one.document.get(*field) {
                None if !default.is_empty() => value_word(default).to_owned(),
                Some(Value::String(word)) if is_word => value_word(word).to_owned(),
                value => brief(value),
            }
            .into_any()
        })
    }));
    columns.push(column(t("管理方式", "Managed by"), "", |(_, one)| owner(&one.owner)));
    columns
        .push(column(t("更新时间", "Updated"), "num", |(_, one)| time::when(&one.updated_at)));
    if matches!(kind.path, "accounts" | "sub-accounts") {
        columns.push(column("", "", |(_, one)| extra::enter(one)));
    }
    columns
}

/// A value in a few words.
fn brief(value: Option<&Value>) -> String {
    match value {
        None | Some(Value::Null) => "—".to_owned(),
        Some(Value::String(text)) => text.clone(),
        Some(Value::Array(items)) => {
            let items: Vec<String> = items.iter().map(|item| brief(Some(item))).collect();
            items.join(t("、", ", "))
        }
        // `{queue: support}`: what it leads to. Several: their names.
        Some(Value::Object(fields)) if fields.len() == 1 => {
            fields.iter().map(|(name, value)| format!("{name} {value}").replace('"', "")).collect()
        }
        Some(Value::Object(fields)) => {
            fields.keys().map(String::as_str).collect::<Vec<_>>().join(t("、", ", "))
        }
        Some(other) => other.to_string(),
    }
}

fn owner(owner: &str) -> AnyView {
    match owner.strip_prefix("file:") {
        Some(set) => badge(Tone::Plain, &format!("{}{set}", t("文件 ", "file "))),
        None => badge(Tone::Good, t("控制台", "Console")),
    }
}

/// One resource, or a new one.
pub fn one(path: &str, key: &str) -> Option<AnyView> {
    let kind = kind(path)?;
    if key == "~new" {
        return Some(form::new(kind));
    }
    let (key, wanted) = (key.to_owned(), key.to_owned());
    let resource = load(move || kind.at::<Resource>("GET", &wanted, ""));
    let above = move |one: Resource| {
        let title = ["title", "name"].iter().find_map(|field| one.document.get(*field)?.as_str());
        let title = title.filter(|title| !title.is_empty()).unwrap_or(&one.key).to_owned();
        let gone = one.key.clone();
        let delete = kind.may_make().then(|| {
            if matches!(kind.path, "accounts" | "sub-accounts") {
                return delete_account::view(kind, &one.key, &title);
            }
            let what = t("将删除该项及其包含的全部内容。仍被引用时无法删除。", "This deletes the item and everything it contains. An item that is still in use cannot be deleted.");
            confirm(t("删除", "Delete"), what, move |work, open| {
                work.run(kind.at::<()>("DELETE", &gone, "").send(), move |()| {
                    open.set(false);
                    address::go(&format!("/{}", kind.path));
                });
            })
        });
        let credentials =
            (kind.path == "applications").then(|| super::credentials::card(Some(one.key.as_str())));
        let may = kind.may_give() && kind.may_change_one(&one);
        let detach = one.owner.strip_prefix("file:").filter(|_| may).map(|set| {
            let key = one.key.clone();
            let detach = button("", t("改由控制台管理", "Manage in console"), move |work| {
                work.run(kind.at::<Resource>("POST", &key, "/detach").send(), move |now| {
                    toast(t("已改由控制台管理", "Now managed in the console"));
                    resource.put(now);
                });
            });
            view! { <p class="managed">{t("由配置文件集 ", "Managed by the file set ")}<code>{set.to_owned()}</code>{t(" 管理。下次执行 yunling apply 时会保留此处的更改，两边都修改过的字段将报告冲突。", ". The next yunling apply keeps changes made here and reports a conflict for fields changed in both places.")}{detach}</p> }
        });
        view! {
            {head(&title, "", view! { {extra::actions(kind.path, &one)}{delete} }.into_any())}
            <p class="summary soft stack"><code>{one.key.clone()}</code>{copy(&one.key)}{owner(&one.owner)}{t("更新于 ", "Updated ")}{time::when(&one.updated_at)}</p>{detach}{credentials}
        }
        .into_any()
    };
    let mut views = kind.editors();
    views.extend(kind.is_flow().then(|| ("versions", t("版本", "Versions"))));
    let below = tabs(views, move |tab| match tab {
        "diagram" if kind.is_flow() => flow::view(kind, resource),
        "versions" if kind.is_flow() => flow::versions(kind, resource),
        "yaml" => yaml::view(kind, key.clone(), resource),
        _ => form::view(kind, resource),
    });
    Some(view! { {resource.show(above)}{below} }.into_any())
}
