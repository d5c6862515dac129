//! Blocked and VIP callers: their page, and the buttons on a call's page.

use leptos::prelude::*;

use crate::api::operations::{
    add_listed_caller, download_listed_callers_xlsx, list_listed_callers, preview_listed_callers,
    remove_listed_caller, upload_listed_callers,
};
use crate::api::types::{CallerList, ListedCaller, ListedCallerPage, NewListedCaller};
use crate::components::{
    ActionButton, Column, Dialog, EmptyState, Filters, Form, FormValues, Listing, Load, Mutation,
    PageHeader, Tabs, Tone, badge, column, column_with, cursor, datetime, icon, load, nothing,
    text, toast,
};
use crate::lang::t;
use crate::pages::account::audit::actor;
use crate::pages::import::NumbersUpload;
use crate::pages::reports::XlsxButton;
use crate::{router, session, time};

/// The entries on display, and the dialog that adds or changes one.
#[derive(Clone, Copy)]
struct Editor {
    entries: Load<ListedCallerPage>,
    open: RwSignal<bool>,
    /// A new entry has no ID.
    entry: StoredValue<ListedCaller>,
    can_edit: bool,
}

impl Editor {
    fn new(entries: Load<ListedCallerPage>) -> Self {
        let can_edit = untrack(|| session::has_scope("calls:dial"));
        Self { entries, open: RwSignal::new(false), entry: StoredValue::default(), can_edit }
    }

    fn edit(self, entry: ListedCaller) {
        self.entry.set_value(entry);
        self.open.set(true);
    }

    fn save(self, mutation: Mutation, new: &NewListedCaller) {
        mutation.run(add_listed_caller(new).send(), move |saved| {
            self.open.set(false);
            self.entries.reload();
            toast(match (saved.previous_list, saved.caller.list) {
                (Some(before), after) if before == after => t("已更新该号码", "Entry updated"),
                (None, CallerList::Vip) => t("已设为 VIP", "Added to the VIP list"),
                (None, _) => t("已加入黑名单", "Caller blocked"),
                (_, CallerList::Vip) => {
                    t("已移出黑名单并设为 VIP", "Unblocked, and added to the VIP list")
                }
                _ => t("已取消 VIP 并加入黑名单", "Removed from the VIP list, and blocked"),
            });
        });
    }

    fn buttons(self, entry: &ListedCaller) -> AnyView {
        if !self.can_edit {
            return nothing();
        }
        let (entry, id) = (entry.clone(), entry.id.clone());
        let remove = move |mutation: Mutation| {
            mutation.run(remove_listed_caller(&id).send(), move |()| self.entries.reload());
        };
        view! {
            <span class="caller-actions">
                <button type="button" on:click=move |_| self.edit(entry.clone())>{t("修改", "Edit")}</button>
                <ActionButton icon="cross" label=t("移除", "Remove") on_click=remove/>
            </span>
        }
        .into_any()
    }

    fn dialog(self) -> AnyView {
        view! { <Dialog open=self.open title=t("名单号码", "Listed number")><EntryForm editor=self/></Dialog> }.into_any()
    }
}

fn shown_list() -> CallerList {
    if router::query_param("tab") == "vip" { CallerList::Vip } else { CallerList::Blocked }
}

fn list_badge(list: CallerList) -> AnyView {
    if list == CallerList::Vip {
        badge(Tone::Good, "VIP")
    } else {
        badge(Tone::Bad, t("黑名单", "Blocked"))
    }
}

#[component]
pub fn CallerListsPage() -> impl IntoView {
    let name = || shown_list().as_str();
    let editor = Editor::new(load(move || {
        list_listed_callers()
            .param("list", name())
            .param("cursor", &cursor())
            .router_params(&["search"])
    }));
    let is_upload_open = RwSignal::new(false);
    let add = move |_| editor.edit(ListedCaller { list: shown_list(), ..ListedCaller::default() });
    let actions = editor.can_edit.then(|| {
        view! {
            <button type="button" on:click=move |_| is_upload_open.set(true)>{icon("upload")}{t("导入号码", "Import numbers")}</button>
            <button type="button" class="main" on:click=add>{icon("plus")}{t("添加号码", "Add a number")}</button>
            {editor.dialog()}
            <Dialog open=is_upload_open title=t("导入号码", "Import numbers")>
                <p class="caller-list-name">{list_badge(shown_list())}</p>
                <NumbersUpload columns=vec![t("备注", "remark").to_owned(), t("到期时间", "expires").to_owned()]
                    texts_title=t("备注和到期时间", "Remark and expiry")
                    preview=move || preview_listed_callers().param("list", name())
                    upload=move || upload_listed_callers().param("list", name())
                    on_uploaded=move || editor.entries.reload()/>
            </Dialog>
        }
    });
    let subtitle = t(
        "黑名单中的来电在接听前即被拒绝，VIP 来电优先排队。",
        "Blocked callers are rejected before the call is answered. VIPs go first in queues.",
    );
    let tabs = vec![("blocked", t("黑名单", "Blocked")), ("vip", "VIP")];
    let show = move |_: &str| {
        view! {
            <Filters fields=vec![text("search", t("号码或备注", "Number or remark"))]/>
            <Listing data=editor.entries rows=|page: ListedCallerPage| (page.callers, page.next_cursor) columns=move || columns(editor)>
                {empty_state}
            </Listing>
        }
        .into_any()
    };
    view! {
        <PageHeader title=t("黑名单与 VIP", "Caller lists") subtitle>
            <XlsxButton request=move || download_listed_callers_xlsx().param("list", name())/>
            {actions}
        </PageHeader>
        <Tabs tabs show/>
    }
}

fn empty_state() -> AnyView {
    if !router::query_param("search").is_empty() {
        return view! { <EmptyState title=t("名单中没有匹配的号码", "No entry matches")/> }
            .into_any();
    }
    let advice = t(
        "添加或导入号码，也可以在通话详情中一键加入。",
        "Add or import numbers, or add a caller from a call's page.",
    );
    view! { <EmptyState title=t("名单为空", "The list is empty") advice/> }.into_any()
}

fn expiry(entry: &ListedCaller) -> String {
    let at = entry.expires_at.as_deref();
    at.map(|at| time::format_datetime(time::parse_ms(at))).unwrap_or_default()
}

fn columns(editor: Editor) -> Vec<Column<ListedCaller>> {
    vec![
        column(t("号码", "Number"), "num", |entry: &ListedCaller| {
            entry.number.clone().into_any()
        }),
        column(t("备注", "Remark"), "wide", |entry| entry.remark.clone().into_any()),
        column(t("到期时间", "Expires"), "num", |entry| match entry.expires_at {
            Some(_) => expiry(entry).into_any(),
            None => t("永久", "Never").into_any(),
        }),
        column(t("添加时间", "Added"), "num", |entry| time::timestamp(&entry.added_at)),
        column(t("添加人", "Added by"), "", |entry| actor(&entry.added_by, None).into_any()),
        column_with("", "", move |entry| editor.buttons(entry)),
    ]
}

#[component]
fn EntryForm(editor: Editor) -> impl IntoView {
    let (mutation, entry) = (Mutation::new(), editor.entry.get_value());
    let is_new = entry.id.is_empty();
    let number = text("number", t("号码", "Number")).value(&entry.number).required();
    let fields = [
        if is_new {
            number.hint(t("座机请带区号。", "Give a landline with its area code."))
        } else {
            number.read_only()
        },
        text("remark", t("备注", "Remark")).value(&entry.remark),
        datetime("expiresAt", t("到期时间", "Expires"))
            .value(expiry(&entry).replace(' ', "T").get(..16).unwrap_or_default())
            .hint(t("留空为永久有效。", "Leave empty for a permanent entry.")),
    ];
    let list = entry.list;
    let on_submit = move |values: FormValues| {
        let new = NewListedCaller {
            list,
            number: is_new.then(|| values.text("number")),
            id: (!is_new).then(|| editor.entry.get_value().id),
            conversation_id: None,
            remark: values.optional("remark"),
            expires_at: time::from_input(&values.text("expiresAt")),
        };
        editor.save(mutation, &new);
    };
    view! {
        <p class="caller-list-name">{list_badge(list)}</p>
        <Form mutation submit=t("保存", "Save") on_submit>{fields.map(|field| field.view(Some(mutation)))}</Form>
    }
}

/// The list that a call's customer is on, or else buttons that add them. It names the call, never
/// the number, which may be masked.
#[component]
pub fn CustomerListing(conversation_id: String) -> impl IntoView {
    let id = StoredValue::new(conversation_id);
    let editor =
        Editor::new(load(move || list_listed_callers().param("conversationId", &id.get_value())));
    let button = move |list, label| {
        let new = NewListedCaller {
            list,
            conversation_id: Some(id.get_value()),
            ..NewListedCaller::default()
        };
        view! { <ActionButton label on_click=move |mutation| editor.save(mutation, &new)/> }
            .into_any()
    };
    let content = move || {
        Some(match editor.entries.get()?.callers.first() {
            Some(entry) => {
                let until = if entry.expires_at.is_some() { t("至 ", "until ") } else { "" };
                let details = format!("{} {until}{}", entry.remark, expiry(entry));
                vec![list_badge(entry.list), details.into_any(), editor.buttons(entry)]
            }
            None if editor.can_edit => vec![
                button(CallerList::Vip, t("设为 VIP", "Mark as VIP")),
                button(CallerList::Blocked, t("加入黑名单", "Block caller")),
            ],
            None => vec!["—".into_any()],
        })
    };
    view! { <span class="stack customer-listing">{content}</span>{editor.dialog()} }
}
