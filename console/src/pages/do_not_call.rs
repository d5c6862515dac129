//! The do-not-call list: numbers that campaigns, batches and notices never call.

use leptos::prelude::*;

use super::account::audit::actor;
use super::import::NumbersUpload;
use super::reports::XlsxButton;
use crate::api::operations::{
    add_do_not_call, download_do_not_call_xlsx, list_do_not_call, preview_do_not_call,
    remove_do_not_call, upload_do_not_call,
};
use crate::api::types::{DoNotCall, DoNotCallPage as Entries, NewDoNotCall};
use crate::components::{
    ActionButton, Column, Dialog, EmptyState, Filters, Form, FormValues, Listing, Load, Mutation,
    PageHeader, column, column_with, cursor, icon, load, nothing, text, toast,
};
use crate::lang::t;
use crate::{router, session, time};

#[component]
pub fn DoNotCallPage() -> impl IntoView {
    let list = load(|| {
        list_do_not_call()
            .param("limit", "50")
            .param("cursor", &cursor())
            .router_params(&["number"])
    });
    let can_edit = session::has_scope("notices:send");
    let (is_add_open, is_upload_open) = (RwSignal::new(false), RwSignal::new(false));
    let actions = can_edit.then(|| {
        view! {
            <button type="button" on:click=move |_| is_upload_open.set(true)>{icon("upload")}{t("导入号码", "Import numbers")}</button>
            <button type="button" class="main" on:click=move |_| is_add_open.set(true)>{icon("plus")}{t("添加号码", "Add a number")}</button>
            <Dialog open=is_add_open title=t("添加号码", "Add a number")><AddForm open=is_add_open list/></Dialog>
            <Dialog open=is_upload_open title=t("导入号码", "Import numbers")>
                <NumbersUpload columns=vec![t("备注", "note").to_owned()] texts_title=t("备注", "Note")
                    preview=preview_do_not_call upload=upload_do_not_call on_uploaded=move || list.reload()/>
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
    let subtitle = t(
        "外呼任务、批量通知和语音通知都不会呼叫名单中的号码。",
        "Campaigns, batches and voice notifications never call these numbers.",
    );
    view! {
        <PageHeader title=t("免打扰名单", "Do not call") subtitle>
            <XlsxButton request=download_do_not_call_xlsx/>
            {actions}
        </PageHeader>
        <Filters fields=vec![text("number", t("号码", "Number"))]/>
        <Listing data=list rows=|page: Entries| (page.numbers, page.next_cursor) columns=move || columns(can_edit, list)>
            {empty}
        </Listing>
    }
}

fn columns(can_edit: bool, list: Load<Entries>) -> Vec<Column<DoNotCall>> {
    vec![
        column(t("号码", "Number"), "num", |entry: &DoNotCall| entry.number.clone().into_any()),
        column(t("备注", "Note"), "wide", |entry| entry.note.clone().into_any()),
        column(t("添加时间", "Added"), "num", |entry| time::timestamp(&entry.added_at)),
        column(t("添加人", "Added by"), "", |entry| actor(&entry.added_by, None).into_any()),
        column_with("", "", move |entry: &DoNotCall| {
            let number = entry.number.clone();
            let remove = move |mutation: Mutation| {
                mutation.run(remove_do_not_call(&number).send(), move |()| list.reload());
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
fn AddForm(open: RwSignal<bool>, list: Load<Entries>) -> impl IntoView {
    let mutation = Mutation::new();
    let add = move |values: FormValues| {
        let number = NewDoNotCall { number: values.text("number"), note: values.optional("note") };
        mutation.run(add_do_not_call(&number).send(), move |response| {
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
