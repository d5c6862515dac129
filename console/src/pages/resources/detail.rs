//! The page of one resource.

use leptos::prelude::*;

use super::delete_account::DeleteAccount;
use super::form::{NewResource, ResourceForm};
use super::kinds::{ResourceKind, find_kind};
use super::tariff::RatesTab;
use super::yaml::YamlTab;
use super::{Resource, extra, flow};
use crate::api::Failure;
use crate::components::{
    ActionButton, Confirm, Load, Mutation, PageHeader, Tabs, copy, load, toast,
};
use crate::forms::field_label;
use crate::lang::t;
use crate::pages::account::credentials;
use crate::pages::agents::{AgentLogin, QueueMembers};
use crate::pages::errors::NotFound;
use crate::pages::media::review::{self, ReviewNotice};
use crate::{router, session, time};

/// Shows the creation form if `id` is `~new`.
#[component]
pub fn ResourcePage(collection: String, id: String) -> impl IntoView {
    let Some(kind) = find_kind(&collection) else { return view! { <NotFound/> }.into_any() };
    if id == "~new" {
        return view! { <NewResource kind/> }.into_any();
    }
    let key = StoredValue::new(id);
    let resource = load(move || kind.item_request::<Resource>("GET", &key.get_value(), ""));
    let header = resource.show(move |item| view! { <Header kind item resource/> }.into_any());
    // The header shows the error, which each tab would repeat.
    let has_failed = move || resource.failure().is_some();
    let extra_tab = match kind.path {
        "flows" => {
            return view! { {header}<div hidden=has_failed><flow::FlowEditor kind resource/></div> }
                .into_any();
        }
        "queues" => Some(("members", t("成员", "Members"))),
        "agents" if session::has_scope("users:manage") => Some(("login", t("登录账号", "Login"))),
        _ => None,
    };
    let rates_tab = (kind.path == "tariffs").then(|| ("rates", t("费率", "Rates")));
    let tabs = [rates_tab, Some(("form", t("表单", "Form"))), extra_tab, Some(("yaml", "YAML"))]
        .into_iter()
        .flatten();
    let on_change = Callback::new(move |()| resource.reload());
    let show = move |tab: &str| match (kind.path, tab) {
        ("queues", "members") => view! { <QueueMembers queue=key.get_value()/> }.into_any(),
        ("agents", "login") => view! { <AgentLogin number=key.get_value() on_change/> }.into_any(),
        ("tariffs", "rates") => view! { <RatesTab kind key resource/> }.into_any(),
        (_, "yaml") => view! { <YamlTab kind key=key.get_value() resource/> }.into_any(),
        _ => view! { <ResourceForm kind resource/> }.into_any(),
    };
    view! { {header}<div hidden=has_failed><Tabs tabs=tabs.collect() show/></div> }.into_any()
}

#[component]
fn Header(kind: ResourceKind, item: Resource, resource: Load<Resource>) -> impl IntoView {
    let (title, key) = (item.title(), StoredValue::new(item.key.clone()));
    let delete_button = kind.can_create().then(|| {
        if kind.is_account() {
            return view! { <DeleteAccount kind sid=item.key.clone() name=title.trim().to_owned()/> }.into_any();
        }
        let consequence = t(
            "”及其包含的全部内容。仍在使用时无法删除。",
            "” and everything it contains. It cannot be deleted while it is in use.",
        );
        let message = format!("{}{title}{consequence}", t("将删除“", "This deletes “"));
        let on_confirm = move |mutation: Mutation, open: RwSignal<bool>| {
            mutation.run(delete(kind, key.get_value()), move |()| {
                open.set(false);
                router::navigate(&format!("/{}", kind.path));
            });
        };
        view! { <Confirm label=t("删除", "Delete") message on_confirm/> }.into_any()
    });
    let detach = move |mutation: Mutation| {
        let request = kind.item_request::<Resource>("POST", &key.get_value(), "/detach");
        mutation.run(request.send(), move |updated| {
            toast(t("已改由控制台管理", "Now managed in the console"));
            resource.set(updated);
        });
    };
    let file_note = item.file_set().map(|set| {
        let button = (kind.can_manage() && kind.can_edit_resource(&item))
            .then(|| view! { <ActionButton label=t("改由控制台管理", "Manage in console") on_click=detach/> });
        view! { <p class="managed"><span>{t("由配置文件集 ", "Managed by the file set ")}<code>{set.to_owned()}</code>{t(" 管理。下次执行 yunling apply 时会保留此处的更改，两边都修改过的字段将报告冲突。", ". The next yunling apply keeps changes made here and reports a conflict for fields changed in both places.")}</span>{button}</p> }
    });
    // Lists show the keys that people use: numbers, and what API requests have to name.
    let shown_key = (kind.list_fields.contains(&kind.key_field) && item.key_label() != title).then(|| {
        view! { {field_label(kind.schema, kind.key_field)}<code>{item.key_label()}</code>{copy(&item.key)} }
    });
    let credentials = (kind.path == "applications").then(|| credentials::card(Some(&item.key)));
    let review =
        review::kind_of(kind.path).map(|kind| view! { <ReviewNotice kind name=item.key.clone()/> });
    let actions = extra::actions(kind.path, &item);
    view! {
        <PageHeader title>{actions}{delete_button}</PageHeader>
        <p class="summary soft stack">{shown_key}{t("更新于 ", "Updated ")}{time::timestamp(&item.updated_at)}</p>
        {file_note}{review}{credentials}
    }
}

/// The API's refusal ends with the key of a resource that uses this one. This gives its name.
async fn delete(kind: ResourceKind, key: String) -> Result<(), Failure> {
    let Err(mut failure) = kind.item_request::<()>("DELETE", &key, "").send().await else {
        return Ok(());
    };
    let message = failure.message();
    let referrers = [
        (t("正被队列 ", "in use by queue "), "queues"),
        (t("正被语音导航 ", "in use by flow "), "flows"),
        (t("正被号码池 ", "in use by caller_id_pool "), "caller-id-pools"),
    ];
    for (prefix, collection) in referrers {
        if let Some(key) = message.strip_prefix(prefix).and_then(|rest| rest.split(' ').next())
            && let Some(kind) = find_kind(collection)
            && let Ok(referrer) = kind.item_request::<Resource>("GET", key, "").send().await
        {
            let (open, close) = (t("“", " “"), t("”正在使用此项。", "” uses this item."));
            failure.problem.detail =
                Some(format!("{}{open}{}{close}", kind.singular, referrer.title()));
        }
    }
    Err(failure)
}
