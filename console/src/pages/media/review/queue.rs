//! The operator plays each item, and approves or rejects it.

use leptos::prelude::*;

use super::{decision, describe, kind_filter, kind_label};
use crate::api::operations::{decide_review_item, list_review_queue, play_review_item};
use crate::api::types::{ReviewDecision, ReviewItem, ReviewItemPage, ReviewStatus};
use crate::api::{Failure, Raw, Request};
use crate::components::{
    ActionButton, Column, Dialog, EmptyState, Filters, Form, FormValues, Listing, Load, Mutation,
    PageHeader, choice, choice_of, column, column_with, cursor, description_list, listen, load,
    text, textarea, toast,
};
use crate::lang::t;
use crate::names::Kind;
use crate::pages::account::audit::actor;
use crate::router::query_param;
use crate::time;

#[derive(Clone, Copy)]
struct Queue {
    items: Load<ReviewItemPage>,
    /// The item in the dialog.
    selected: StoredValue<ReviewItem>,
    is_open: RwSignal<bool>,
}

#[component]
pub fn ReviewQueuePage() -> impl IntoView {
    let items = load(|| {
        let request = list_review_queue().router_params(&["accountSid", "kind"]);
        let request = request.param("limit", "50").param("cursor", &cursor());
        match query_param("status").as_str() {
            "" => request.param("status", "pending"),
            "all" => request,
            status => request.param("status", status),
        }
    });
    let queue = Queue { items, selected: StoredValue::default(), is_open: RwSignal::new(false) };
    let statuses = [
        ("", describe(ReviewStatus::Pending).1),
        ("approved", describe(ReviewStatus::Approved).1),
        ("rejected", describe(ReviewStatus::Rejected).1),
        ("all", t("全部", "All")),
    ];
    let fields = vec![
        choice("status", t("状态", "Status"), &statuses),
        choice_of("accountSid", t("账号", "Account"), Kind::Account),
        kind_filter(),
        text("sample", t("试听时的变量值", "Sample for variables")),
    ];
    let subtitle = t(
        "开启了内容审核的账号只能播放已通过的内容。内容一经修改，需重新审核。",
        "Accounts under review can play only approved content. Any change needs a new review.",
    );
    let advice = move || match items.get() {
        Some(page) if !page.required => t(
            "请在账号设置中开启内容审核。也可以先在上方选择账号，提前审核其现有内容。",
            "Turn on content review in an account's settings. To review its content beforehand, choose the account above.",
        ),
        _ => "",
    };
    let pending =
        move || Some(format!("{}{}", t("待审核：", "Awaiting review: "), items.get()?.pending));
    view! {
        <PageHeader title=t("内容审核", "Content review") subtitle><span class="soft num">{pending}</span></PageHeader>
        <Filters fields/>
        <Listing data=items rows=|page: ReviewItemPage| (page.items, page.next_cursor) columns=move || queue.columns()>
            <EmptyState title=t("没有符合条件的内容", "No matching content") advice=advice()/>
        </Listing>
        <Dialog open=queue.is_open title=t("审核结果", "Decision")>{queue.form()}</Dialog>
    }
}

fn account_name(item: &ReviewItem) -> AnyView {
    let name = if item.account_name.is_empty() { &item.account_sid } else { &item.account_name };
    name.clone().into_any()
}

fn audio(item: &ReviewItem) -> Request<Raw> {
    play_review_item(&item.account_sid, &item.hash).router_params(&["sample"])
}

fn content(item: &ReviewItem) -> AnyView {
    let variables = (!item.variables.is_empty()).then(|| {
        let limit = t(
            "。变量值不经审核，最多 32 个字符，其中汉字不超过 12 个或单词不超过 4 个。",
            ". Values are not reviewed. Each has up to 32 characters, with at most 12 Chinese characters or 4 words.",
        );
        view! { <small class="soft">{t("变量：", "Variables: ")}{item.variables.join(t("、", ", "))}{limit}</small> }
    });
    let text = item.text.clone().map(|text| view! { <span>{text}</span> });
    let (item, sample) = (StoredValue::new(item.clone()), Memo::new(|_| query_param("sample")));
    let player = move || {
        sample.track();
        listen(move || audio(&item.read_value()))
    };
    view! { <div class="review-cell">{text}{variables}{player}</div> }.into_any()
}

impl Queue {
    fn columns(self) -> Vec<Column<ReviewItem>> {
        vec![
            column(t("账号", "Account"), "brief", account_name),
            column(t("名称", "Name"), "brief", |item| {
                view! { <div class="review-cell">{item.name.clone()}<small class="soft">{kind_label(item.kind)}</small></div> }.into_any()
            }),
            column(t("内容", "Content"), "brief review-content", content),
            column(t("状态", "Status"), "brief", |item| {
                let decided = item.decided_by.as_ref().map(|who| {
                    view! { <small class="soft">{actor(who, None)}" "{time::timestamp_opt(item.decided_at.as_ref())}</small> }
                });
                view! { <div class="review-cell">{decision(item)}{decided}</div> }.into_any()
            }),
            column_with("", "", move |item| self.actions(item)),
        ]
    }

    fn actions(self, item: &ReviewItem) -> AnyView {
        let (is_pending, item) =
            (item.status == ReviewStatus::Pending, StoredValue::new(item.clone()));
        let approve =
            move |mutation| self.decide(mutation, &item.read_value(), ReviewStatus::Approved, None);
        let open = move |_| {
            self.selected.set_value(item.get_value());
            self.is_open.set(true);
        };
        view! {
            <span class="row-actions">
                {is_pending.then(|| view! { <ActionButton icon="check" label=t("通过", "Approve") on_click=approve/> })}
                <button type="button" on:click=open>{if is_pending { t("驳回…", "Reject…") } else { t("更改…", "Change…") }}</button>
            </span>
        }
        .into_any()
    }

    fn form(self) -> AnyView {
        let (mutation, item) = (Mutation::new(), self.selected.get_value());
        let facts = description_list(vec![
            (t("账号", "Account"), account_name(&item)),
            (kind_label(item.kind), item.name.clone().into_any()),
        ]);
        let options = [
            ("rejected", t("驳回", "Reject")),
            ("approved", t("通过", "Approve")),
            ("pending", t("退回待审核", "Return to the queue")),
        ];
        let initial = if item.status == ReviewStatus::Rejected { "approved" } else { "rejected" };
        let fields = [
            choice("status", t("结果", "Result"), &options).value(initial),
            textarea("reason", t("原因", "Reason"), 3).hint(t(
                "驳回时必填。客户可见，最多 200 字。",
                "Required for a rejection. The customer can read it. Up to 200 characters.",
            )),
        ];
        let content = content(&item);
        let on_submit = move |values: FormValues| {
            let status =
                ReviewStatus::ALL.iter().find(|status| status.as_str() == values.text("status"));
            self.decide(
                mutation,
                &item,
                status.copied().unwrap_or_default(),
                values.optional("reason"),
            );
        };
        view! { <Form mutation submit=t("保存", "Save") on_submit>{facts}{content}{fields.map(|field| field.view(Some(mutation)))}</Form> }.into_any()
    }

    fn decide(
        self,
        mutation: Mutation,
        item: &ReviewItem,
        status: ReviewStatus,
        reason: Option<String>,
    ) {
        let request =
            decide_review_item(&item.account_sid, &item.hash, &ReviewDecision { status, reason });
        let deciding = async move {
            request.send().await.map_err(|failure| {
                if !failure.has_code("not_found") {
                    return failure;
                }
                let detail = t(
                    "客户已修改或删除该内容，请刷新页面后重新审核。",
                    "The customer has changed or deleted this content. Reload the page and review it again.",
                );
                Failure::new(t("无法保存", "Cannot save"), detail)
            })
        };
        mutation.run(deciding, move |_| {
            self.is_open.set(false);
            toast(describe(status).1);
            // Items with the same content share the decision.
            self.items.reload();
        });
    }
}
