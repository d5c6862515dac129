//! Numbers that no campaign calls.

use leptos::prelude::*;

use super::import::{self, Import};
use crate::api::operations::{
    add_do_not_call, list_do_not_call, preview_do_not_call, remove_do_not_call, upload_do_not_call,
};
use crate::api::types::{DoNotCall, DoNotCallPage, NewDoNotCall, UploadedDoNotCall};
use crate::lang::t;
use crate::part::{
    Column, Load, Values, Work, button, column, column_with, cursor, dialog, empty, filters, form,
    head, icon, listing, load, nothing, text, toast,
};
use crate::{session, time};

pub fn page() -> AnyView {
    let found = load(|| {
        list_do_not_call().with("limit", "50").with("cursor", &cursor()).with_asked(&["number"])
    });
    let may = session::may("notices:send");
    let (adding, uploading) = (RwSignal::new(false), RwSignal::new(false));
    let actions = may.then(|| {
        view! {
            <button type="button" on:click=move |_| uploading.set(true)>{icon("export")}{t("导入号码", "Import numbers")}</button>
            <button type="button" class="main" on:click=move |_| adding.set(true)>{icon("plus")}{t("添加号码", "Add a number")}</button>
            {dialog(adding, t("添加号码", "Add a number"), move || add(adding, found))}
            {dialog(uploading, t("导入号码", "Import numbers"), move || upload(found))}
        }
    });
    let none = || {
        empty(
            t("名单为空", "The list is empty"),
            t(
                "添加拒绝来电的号码，所有外呼任务都会跳过这些号码。",
                "Add the numbers of people who opted out. All campaigns skip them.",
            ),
            nothing(),
        )
    };
    let about = t("外呼任务不会呼叫名单中的号码。", "Campaigns never call these numbers.");
    view! {
        {head(t("免打扰名单", "Do not call"), about, actions.into_any())}
        {filters(vec![text("number", t("号码", "Number"))])}
        {listing(found, |page| (page.numbers, page.next_cursor), move || columns(may, found), None, none)}
    }
    .into_any()
}

fn columns(may: bool, found: Load<DoNotCallPage>) -> Vec<Column<DoNotCall>> {
    vec![
        column(t("号码", "Number"), "num", |one: &DoNotCall| one.number.clone().into_any()),
        column(t("备注", "Note"), "wide", |one| one.note.clone().into_any()),
        column(t("添加时间", "Added"), "num", |one| time::when(&one.added_at)),
        column(t("添加人", "Added by"), "", |one| one.added_by.clone().into_any()),
        column_with("", "", move |one: &DoNotCall| {
            let number = one.number.clone();
            let away = move |work: Work| {
                work.run(remove_do_not_call(&number).send(), move |()| found.again());
            };
            if may { button("cross", t("移除", "Remove"), away) } else { nothing() }
        }),
    ]
}

fn add(open: RwSignal<bool>, found: Load<DoNotCallPage>) -> AnyView {
    let work = Work::new();
    let fields = view! {
        {text("number", t("号码", "Number")).example("13800100001").required().view(Some(work))}
        {text("note", t("备注", "Note")).view(Some(work))}
    };
    form(work, fields.into_any(), t("添加", "Add"), move |values: Values| {
        let number = NewDoNotCall { number: values.text("number"), note: values.some("note") };
        work.run(add_do_not_call(&number).send(), move |_| {
            open.set(false);
            found.again();
        });
    })
}

fn upload(found: Load<DoNotCallPage>) -> AnyView {
    let (work, done) = (Work::new(), RwSignal::new(None::<UploadedDoNotCall>));
    (move || match done.get() {
        Some(done) => told(&done),
        None => {
            let import = Import::new();
            let fields = view! {
                {import.view(work, t("号码表", "Number list"), vec![t("备注", "note").to_owned()], t("备注", "Note"), preview_do_not_call)}
                {move || work.is_busy().then(|| import.progress(|| None))}
            };
            form(work, fields.into_any(), t("上传", "Upload"), move |_| {
                let Some(request) = import.attach(upload_do_not_call()) else { return };
                work.run(request.send(), move |uploaded| {
                    toast(t("已上传", "Uploaded"));
                    done.set(Some(uploaded));
                    found.again();
                });
            })
        }
    })
    .into_any()
}

fn told(done: &UploadedDoNotCall) -> AnyView {
    let reasons = import::reasons(&done.reasons);
    view! {
        <p class="num">{done.added}{t(" 个新号码，", " new, ")}{done.known}{t(" 个已存在，", " already listed, ")}{done.duplicates}{t(" 个重复，", " duplicates, ")}{done.rejected}{t(" 行需要检查。", " rows to check.")}</p>
        {reasons}
    }
    .into_any()
}
