//! Area codes by mobile prefix: the operator's corrections to the built-in table.

use leptos::prelude::*;

use crate::api::operations::{
    clear_mobile_areas, delete_mobile_area, import_mobile_areas, list_mobile_areas, put_mobile_area,
};
use crate::api::types::{MobileArea, MobileAreaImport, MobileAreaPage, NewMobileArea};
use crate::components::{
    Callout, Column, Confirm, Dialog, EmptyState, Filters, Form, FormValues, Load, Mutation,
    PageHeader, Tone, checkbox, column, column_with, cursor, icon, load, pager, table, text, toast,
};
use crate::lang::t;
use crate::pages::import::{Import, ImportPreview, ListField};
use crate::{router, time};

#[component]
pub fn MobileAreasPage() -> impl IntoView {
    let list = load(|| {
        list_mobile_areas()
            .param("limit", "50")
            .param("cursor", &cursor())
            .router_params(&["prefix"])
    });
    let (is_editing, is_importing) = (RwSignal::new(false), RwSignal::new(false));
    let edited = StoredValue::new(MobileArea::default());
    let edit = Callback::new(move |area| {
        edited.set_value(area);
        is_editing.set(true);
    });
    let import_title = t("导入号段", "Import prefixes");
    let subtitle = t(
        "用于外地手机加拨 0、选择本地显示号码和显示来电归属地，保存后立即生效。",
        "Used to dial 0 before out-of-area mobiles, choose local caller IDs and show callers' areas.",
    );
    view! {
        <PageHeader title=t("号码归属地", "Mobile areas") subtitle>
            <button type="button" on:click=move |_| is_importing.set(true)>{icon("upload")}{import_title}</button>
            <button type="button" class="main" on:click=move |_| edit.run(MobileArea::default())>{icon("plus")}{t("添加号段", "Add prefix")}</button>
        </PageHeader>
        <Callout tone=Tone::Neutral>{t(
            "内置号段表不含 16x、19x、171、172 和 175 号段，170 和 176 至 178 也不完整。请向运营商索取号段表并导入，否则这些手机号不显示归属地，并按外地号码呼叫。",
            "The built-in table lacks 16x, 19x, 171, 172 and 175, and much of 170 and 176 to 178. Unless you import a table from your carrier, these mobiles show no area and count as out-of-area.",
        )}</Callout>
        <Filters fields=vec![text("prefix", t("查询手机号或号段", "Look up a number or prefix"))]/>
        {list.show(move |page| view! { <Areas page list edit/> }.into_any())}
        <Dialog open=is_editing title=t("设置归属地", "Set the area")><AreaForm area=edited.get_value() list open=is_editing/></Dialog>
        <Dialog open=is_importing title=import_title wide=true><ImportForm list open=is_importing/></Dialog>
    }
}

#[component]
fn Areas(
    page: MobileAreaPage,
    list: Load<MobileAreaPage>,
    edit: Callback<MobileArea>,
) -> impl IntoView {
    let is_found = page.effective.is_some();
    let effective = page.effective.map(|area| {
        let source = match area.source.as_str() {
            "stored" => t("（自定义号段）", " (from your prefixes)"),
            "settings" => t("（来自配置文件）", " (from the settings file)"),
            _ => t("（来自内置号段表）", " (from the built-in table)"),
        };
        let text = format!(
            "{}{}{} {}{source}",
            area.prefix,
            t(" 的归属地：", " is in area "),
            area.area_code,
            area.place.unwrap_or_default()
        );
        view! { <Callout tone=Tone::Good>{text}</Callout> }
    });
    let rows = if !page.areas.is_empty() || !cursor().is_empty() {
        let mut columns = columns();
        columns.push(column_with("", "", move |area: &MobileArea| {
            view! { <RowActions area=area.clone() list edit/> }.into_any()
        }));
        Some(view! { {table(&page.areas, &columns, None)}{pager(page.next_cursor)} }.into_any())
    } else {
        let (title, advice) = if router::query_param("prefix").is_empty() {
            (
                t("正在使用内置号段表", "The built-in table is in use"),
                t(
                    "遇到新号段或归属地有误时，可以逐个添加，也可以导入完整的号段表。",
                    "If a prefix is new or has the wrong area, add it here, or import a whole table.",
                ),
            )
        } else {
            (
                t("未查到归属地", "No area found"),
                t(
                    "查询内置号段表至少需要前 7 位。归属地未知的手机号按外地号码呼叫。",
                    "The built-in table needs the first 7 digits. Mobiles of unknown areas are dialled as out-of-area.",
                ),
            )
        };
        (!is_found).then(|| view! { <EmptyState title advice/> }.into_any())
    };
    let clear = move |mutation: Mutation, open: RwSignal<bool>| {
        mutation.run(clear_mobile_areas().send(), move |()| {
            open.set(false);
            router::set_query(&[("page", "")]);
            list.reload();
        });
    };
    let total = (page.stored > 0).then(|| view! {
        <header>
            <p class="soft num">{t("自定义号段共 ", "Your prefixes: ")}{page.stored}{t(" 个，优先于内置号段表。更新于 ", ". They override the built-in table. Updated ")}{time::timestamp_opt(page.updated_at.as_ref())}</p>
            <Confirm label=t("全部删除", "Delete all") on_confirm=clear
                message=t("将删除全部自定义号段，而不只是当前的查询结果。之后使用配置文件和内置号段表。", "All your prefixes are deleted, not only those shown. The settings file and the built-in table then apply.")/>
        </header>
    });
    let configured = (page.configured > 0).then(|| view! {
        <p class="soft">{t("配置文件中另有 ", "The settings file has ")}{page.configured}{t(" 个号段。较长的号段优先；号段相同时，以本页为准。", " more. The longest prefix wins, and this page wins a tie.")}</p>
    });
    view! { <div class="mobile-areas">{effective}{total}{configured}{rows}</div> }
}

fn columns() -> Vec<Column<MobileArea>> {
    vec![
        column(t("号段", "Prefix"), "num", |area: &MobileArea| area.prefix.clone().into_any()),
        column(t("区号", "Area code"), "num", |area| area.area_code.clone().into_any()),
        column(t("归属地", "Place"), "wide", |area| {
            area.place.as_deref().unwrap_or("—").to_owned().into_any()
        }),
    ]
}

#[component]
fn RowActions(
    area: MobileArea,
    list: Load<MobileAreaPage>,
    edit: Callback<MobileArea>,
) -> impl IntoView {
    let prefix = area.prefix.clone();
    let message =
        format!("{prefix}{}", t(" 将恢复使用默认的归属地。", " goes back to its default area."));
    let on_confirm = move |mutation: Mutation, open: RwSignal<bool>| {
        mutation.run(delete_mobile_area(&prefix).send(), move |()| {
            open.set(false);
            list.reload();
        });
    };
    view! {
        <span class="row-actions">
            <button type="button" on:click=move |_| edit.run(area.clone())>{t("编辑", "Edit")}</button>
            <Confirm label=t("删除", "Delete") message on_confirm/>
        </span>
    }
}

#[component]
fn AreaForm(area: MobileArea, list: Load<MobileAreaPage>, open: RwSignal<bool>) -> impl IntoView {
    let (mutation, is_new) = (Mutation::new(), area.prefix.is_empty());
    let prefix = text("prefix", t("号段", "Prefix")).value(&area.prefix).required().hint(t(
        "手机号的前 3 至 11 位，通常为前 7 位。",
        "The first 3 to 11 digits of a mobile number, usually 7.",
    ));
    let prefix = if is_new { prefix } else { prefix.read_only() };
    let code = text("areaCode", t("区号", "Area code"))
        .value(&area.area_code)
        .required()
        .hint(t("例如 010 或 0571。", "For example, 010 or 0571."));
    let on_submit = move |values: FormValues| {
        let area = NewMobileArea { area_code: values.text("areaCode") };
        mutation.run(put_mobile_area(&values.raw("prefix"), &area).send(), move |saved| {
            open.set(false);
            toast(t("已保存", "Saved"));
            // A new row is rarely on the page that is shown.
            if is_new {
                router::set_query(&[("page", ""), ("prefix", &saved.prefix)]);
            }
            list.reload();
        });
    };
    view! { <Form mutation submit=t("保存", "Save") on_submit>{prefix.view(Some(mutation))}{code.view(Some(mutation))}</Form> }
}

#[component]
fn ImportForm(list: Load<MobileAreaPage>, open: RwSignal<bool>) -> impl IntoView {
    let (mutation, import, replace) =
        (Mutation::new(), Import::with_max_mib(64), RwSignal::new(false));
    let on_submit = move |_: FormValues| {
        let request = import_mobile_areas().param("replace", &replace.get_untracked().to_string());
        let Some(request) = import.attach(request) else { return };
        mutation.run(request.send(), move |imported| {
            open.set(false);
            router::set_query(&[("page", ""), ("prefix", "")]);
            list.reload();
            super::toast_imported(imported.rejected);
        });
    };
    // Always previewed as a replacement, so that the checkbox does not upload the file again.
    let request = || import_mobile_areas().param("preview", "true").param("replace", "true");
    let preview = move |file: MobileAreaImport| {
        let counts = vec![
            (t("新增", "New"), file.added),
            (t("修改", "Changed"), file.changed),
            (t("不变", "Unchanged"), file.unchanged),
            (t("删除", "Deleted"), if replace.get() { file.removed } else { 0 }),
            (t("重复", "Duplicates"), file.duplicates),
        ];
        let rows = (!file.rows.is_empty()).then(|| table(&file.rows, &columns(), None));
        view! { <ImportPreview counts rejected=file.rejected reasons=file.reasons warnings=file.warnings>{rows}</ImportPreview> }.into_any()
    };
    view! {
        <Form mutation submit=t("导入", "Import") on_submit>
            <p class="soft">{t("需要“号段”和“区号”两列，其他列会被忽略。", "The file needs the columns Prefix and Area code. Others are ignored.")}</p>
            <ListField import mutation label=t("号段表", "Prefix table") template_name=t("号段模板.csv", "mobile-areas-template.csv")
                columns=vec![t("号段", "Prefix").to_owned(), t("区号", "Area code").to_owned()]/>
            <div on:change=move |event| replace.set(event_target_checked(&event))>
                {checkbox("replace", t("同时删除文件中没有的自定义号段", "Also delete my prefixes that are not in the file")).view(None)}
            </div>
            {import.show_preview(request, preview)}
            {move || mutation.is_busy().then(|| import.progress(|| None))}
        </Form>
    }
}
