//! The do-not-call list: numbers that campaigns never call.

use leptos::prelude::*;

use super::import::{self, Import};
use crate::api::operations::{
    add_do_not_call, list_do_not_call, preview_do_not_call, remove_do_not_call, upload_do_not_call,
};
use crate::api::types::{DoNotCall, DoNotCallPage, NewDoNotCall, UploadedDoNotCall};
use crate::components::{
    Column, FormValues, Load, Mutation, button, column, column_with, cursor, dialog, empty_state,
    filters, form, icon, listing, load, nothing, page_header, text, toast,
};
use crate::lang::t;
use crate::{session, time};

pub fn page() -> AnyView {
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
            <button type="button" on:click=move |_| is_upload_open.set(true)>{icon("export")}{t("导入号码", "Import numbers")}</button>
            <button type="button" class="main" on:click=move |_| is_add_open.set(true)>{icon("plus")}{t("添加号码", "Add a number")}</button>
            {dialog(is_add_open, t("添加号码", "Add a number"), move || add_form(is_add_open, list))}
            {dialog(is_upload_open, t("导入号码", "Import numbers"), move || upload_form(list))}
        }
    });
    let empty_view = || {
        empty_state(
            t("名单为空", "The list is empty"),
            t(
                "添加拒绝来电的号码，所有外呼任务都会跳过这些号码。",
                "Add the numbers of people who opted out. All campaigns skip them.",
            ),
            nothing(),
        )
    };
    let subtitle = t("外呼任务不会呼叫名单中的号码。", "Campaigns never call these numbers.");
    view! {
        {page_header(t("免打扰名单", "Do not call"), subtitle, actions.into_any())}
        {filters(vec![text("number", t("号码", "Number"))])}
        {listing(list, |page| (page.numbers, page.next_cursor), move || columns(can_edit, list), None, empty_view)}
    }
    .into_any()
}

fn columns(can_edit: bool, list: Load<DoNotCallPage>) -> Vec<Column<DoNotCall>> {
    vec![
        column(t("号码", "Number"), "num", |entry: &DoNotCall| entry.number.clone().into_any()),
        column(t("备注", "Note"), "wide", |entry| entry.note.clone().into_any()),
        column(t("添加时间", "Added"), "num", |entry| time::timestamp(&entry.added_at)),
        column(t("添加人", "Added by"), "", |entry| entry.added_by.clone().into_any()),
        column_with("", "", move |entry: &DoNotCall| {
            let number = entry.number.clone();
            let remove = move |mutation: Mutation| {
                mutation.run(remove_do_not_call(&number).send(), move |()| list.reload());
            };
            if can_edit { button("cross", t("移除", "Remove"), remove) } else { nothing() }
        }),
    ]
}

fn add_form(open: RwSignal<bool>, list: Load<DoNotCallPage>) -> AnyView {
    let mutation = Mutation::new();
    let fields = view! {
        {text("number", t("号码", "Number")).placeholder("13800100001").required().view(Some(mutation))}
        {text("note", t("备注", "Note")).view(Some(mutation))}
    };
    form(mutation, fields.into_any(), t("添加", "Add"), move |values: FormValues| {
        let number = NewDoNotCall { number: values.text("number"), note: values.optional("note") };
        mutation.run(add_do_not_call(&number).send(), move |_| {
            open.set(false);
            list.reload();
        });
    })
}

fn upload_form(list: Load<DoNotCallPage>) -> AnyView {
    let (mutation, summary) = (Mutation::new(), RwSignal::new(None::<UploadedDoNotCall>));
    (move || match summary.get() {
        Some(summary) => upload_summary(&summary),
        None => {
            let import = Import::new();
            let fields = view! {
                {import.view(mutation, t("号码表", "Number list"), vec![t("备注", "note").to_owned()], t("备注", "Note"), preview_do_not_call)}
                {move || mutation.is_busy().then(|| import.progress(|| None))}
            };
            form(mutation, fields.into_any(), t("上传", "Upload"), move |_| {
                let Some(request) = import.attach(upload_do_not_call()) else { return };
                mutation.run(request.send(), move |uploaded| {
                    toast(t("已上传", "Uploaded"));
                    summary.set(Some(uploaded));
                    list.reload();
                });
            })
        }
    })
    .into_any()
}

fn upload_summary(summary: &UploadedDoNotCall) -> AnyView {
    let reasons = import::rejected_table(&summary.reasons);
    view! {
        <p class="num">{summary.added}{t(" 个新号码，", " new, ")}{summary.known}{t(" 个已存在，", " already listed, ")}{summary.duplicates}{t(" 个重复，", " duplicates, ")}{summary.rejected}{t(" 行需要检查。", " rows to check.")}</p>
        {reasons}
    }
    .into_any()
}
