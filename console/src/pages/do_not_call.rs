//! The do-not-call lists of an account and of the platform.

use leptos::prelude::*;

use super::account::audit::actor;
use super::import::NumbersUpload;
use super::reports::XlsxButton;
use crate::api::types::{
    AddedDoNotCall, DoNotCall, DoNotCallPage as Entries, ListPreview, NewDoNotCall,
    UploadedDoNotCall,
};
use crate::api::{Raw, Request, operations};
use crate::components::{
    ActionButton, Column, Dialog, EmptyState, Filters, Form, FormValues, Listing, Load, Mutation,
    PageHeader, column, column_with, cursor, icon, load, nothing, text, toast,
};
use crate::lang::t;
use crate::{router, session, time};

/// The operations of one list.
#[derive(Clone, Copy)]
struct ListApi {
    list: fn() -> Request<Entries>,
    download: fn() -> Request<Raw>,
    add: fn(&NewDoNotCall) -> Request<AddedDoNotCall>,
    preview: fn() -> Request<ListPreview>,
    upload: fn() -> Request<UploadedDoNotCall>,
    remove: fn(&str) -> Request<()>,
}

#[component]
pub fn DoNotCallPage() -> impl IntoView {
    let api = ListApi {
        list: operations::list_do_not_call,
        download: operations::download_do_not_call_xlsx,
        add: operations::add_do_not_call,
        preview: operations::preview_do_not_call,
        upload: operations::upload_do_not_call,
        remove: operations::remove_do_not_call,
    };
    let subtitle = t(
        "外呼任务、批量通知和语音通知都不会呼叫名单中的号码。",
        "Campaigns, batches and voice notifications never call these numbers.",
    );
    view! { <NumberList api title=t("免打扰名单", "Do not call") subtitle/> }
}

#[component]
pub fn PlatformDoNotCallPage() -> impl IntoView {
    let api = ListApi {
        list: operations::list_platform_do_not_call,
        download: operations::download_platform_do_not_call_xlsx,
        add: operations::add_platform_do_not_call,
        preview: operations::preview_platform_do_not_call,
        upload: operations::upload_platform_do_not_call,
        remove: operations::remove_platform_do_not_call,
    };
    let subtitle = t(
        "任何账号都不能呼叫名单中的号码，语音验证码也不例外。",
        "No account can call these numbers, even with a verification code.",
    );
    view! { <NumberList api title=t("平台禁呼名单", "Platform do not call") subtitle/> }
}

#[component]
fn NumberList(api: ListApi, title: &'static str, subtitle: &'static str) -> impl IntoView {
    let list = load(move || {
        (api.list)().param("limit", "50").param("cursor", &cursor()).router_params(&["number"])
    });
    let can_edit = session::has_scope("notices:send");
    let (is_add_open, is_upload_open) = (RwSignal::new(false), RwSignal::new(false));
    let actions = can_edit.then(|| {
        view! {
            <button type="button" on:click=move |_| is_upload_open.set(true)>{icon("upload")}{t("导入号码", "Import numbers")}</button>
            <button type="button" class="main" on:click=move |_| is_add_open.set(true)>{icon("plus")}{t("添加号码", "Add a number")}</button>
            <Dialog open=is_add_open title=t("添加号码", "Add a number")><AddForm api open=is_add_open list/></Dialog>
            <Dialog open=is_upload_open title=t("导入号码", "Import numbers")>
                <NumbersUpload columns=vec![t("备注", "note").to_owned()] texts_title=t("备注", "Note")
                    preview=api.preview upload=api.upload on_uploaded=move || list.reload()/>
            </Dialog>
        }
    });
    let empty = || {
        if !router::query_param("number").is_empty() {
            return view! { <EmptyState title=t("该号码不在名单中", "This number is not on the list")/> }.into_any();
        }
        let advice = t("添加拒绝来电的客户号码。", "Add the numbers of people who opted out.");
        view! { <EmptyState title=t("名单为空", "The list is empty") advice/> }.into_any()
    };
    view! {
        <PageHeader title subtitle>
            <XlsxButton request=api.download/>
            {actions}
        </PageHeader>
        <Filters fields=vec![text("number", t("号码", "Number"))]/>
        <Listing data=list rows=|page: Entries| (page.numbers, page.next_cursor) columns=move || columns(api, can_edit, list)>
            {empty}
        </Listing>
    }
}

fn columns(api: ListApi, can_edit: bool, list: Load<Entries>) -> Vec<Column<DoNotCall>> {
    vec![
        column(t("号码", "Number"), "num", |entry: &DoNotCall| entry.number.clone().into_any()),
        column(t("备注", "Note"), "wide", |entry| entry.note.clone().into_any()),
        column(t("添加时间", "Added"), "num", |entry| time::timestamp(&entry.added_at)),
        column(t("添加人", "Added by"), "", |entry| actor(&entry.added_by, None).into_any()),
        column_with("", "", move |entry: &DoNotCall| {
            let number = entry.number.clone();
            let remove = move |mutation: Mutation| {
                mutation.run((api.remove)(&number).send(), move |()| list.reload());
            };
            if can_edit {
                view! { <ActionButton icon="cross" label=t("移除", "Remove") on_click=remove/> }
                    .into_any()
            } else {
                nothing()
            }
        }),
    ]
}

#[component]
fn AddForm(api: ListApi, open: RwSignal<bool>, list: Load<Entries>) -> impl IntoView {
    let mutation = Mutation::new();
    let add = move |values: FormValues| {
        let number = NewDoNotCall { number: values.text("number"), note: values.optional("note") };
        mutation.run((api.add)(&number).send(), move |response| {
            open.set(false);
            list.reload();
            if !response.added {
                toast(t("该号码已在名单中", "This number is already on the list"));
            }
        });
    };
    view! {
        <Form mutation submit=t("添加", "Add") on_submit=add>
            {text("number", t("号码", "Number")).placeholder("13800100001").required().view(Some(mutation))}
            {text("note", t("备注", "Note")).view(Some(mutation))}
        </Form>
    }
}
