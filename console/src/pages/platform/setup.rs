//! The operator's checklist from a new installation to a first call. It stores nothing: each step
//! is done when the API has what the step creates.

use leptos::prelude::*;

use crate::api::operations::{
    list_accounts, list_applications, list_caller_ids, list_cdrs, list_trunks,
};
use crate::api::types::{AccountResources, TrunkList, TrunkState};
use crate::components::{
    ButtonLink, Load, PageHeader, Tone, badge, error_view, load, nothing, skeleton,
};
use crate::lang::t;
use crate::pages::resources::SwitchAccount;
use crate::{router, session};

/// Makes a form return to this page.
const RETURN_QUERY: &str = "?then=setup";

/// The path that a form returns to, if the checklist opened it.
pub fn return_path() -> Option<&'static str> {
    router::query_untracked()
        .iter()
        .any(|(name, to)| name == "then" && to == "setup")
        .then_some("/setup")
}

#[component]
pub fn SetupPage() -> impl IntoView {
    load(|| list_accounts().param("limit", "500"))
        .show(|accounts| view! { <Checklist accounts/> }.into_any())
}

/// The setup steps that an account has completed.
#[derive(Clone, Default, PartialEq)]
struct Progress {
    caller_id: Option<String>,
    application: Option<String>,
    has_call: bool,
}

/// Shows the progress of the current account, or else of the first one.
#[component]
fn Checklist(accounts: AccountResources) -> impl IntoView {
    let mut accounts = accounts.resources.into_iter().map(|resource| {
        (
            resource.key.clone(),
            resource.document.name.filter(|name| !name.is_empty()).unwrap_or(resource.key),
        )
    });
    let current = session::acting_account();
    let account = accounts.find(|(sid, _)| current.as_ref().is_none_or(|current| current == sid));
    let trunks = load(list_trunks).poll(5);
    let content = match account {
        None => trunks.show(|trunks| steps(&trunks, None, &Progress::default())),
        Some(account) => view! { <AccountSteps trunks account/> }.into_any(),
    };
    let subtitle = t(
        "完成以下五步，即可拨出第一通电话。",
        "Complete these five steps to place your first call.",
    );
    view! { <PageHeader title=t("初始设置", "Setup") subtitle/>{content} }.into_any()
}

#[component]
fn AccountSteps(trunks: Load<TrunkList>, account: (String, String)) -> impl IntoView {
    let sid = StoredValue::new(account.0.clone());
    let numbers =
        load(move || list_caller_ids().param("limit", "500").in_account(&sid.get_value()));
    let applications =
        load(move || list_applications().param("limit", "1").in_account(&sid.get_value()));
    let answered_calls_request = move || list_cdrs().param("result", "0").param("limit", "1");
    let calls = load(move || answered_calls_request().in_account(&sid.get_value()))
        .poll_while(2, |page| page.cdrs.is_empty());
    let progress = Memo::new(move |_| {
        let mut numbers = numbers.get()?.resources.into_iter();
        let usable =
            numbers.find(|resource| resource.document.trunks.iter().flatten().next().is_some());
        let application = applications.get()?.resources.into_iter().next();
        Some(Progress {
            caller_id: usable.map(|resource| resource.key),
            application: application.map(|resource| resource.document.name.unwrap_or(resource.key)),
            has_call: !calls.get()?.cdrs.is_empty(),
        })
    });
    trunks.show(move |trunks| {
        let failure = numbers.failure().or(applications.failure()).or(calls.failure());
        match (failure, progress.get()) {
            (Some(failure), _) => error_view(&failure, None),
            (None, None) => skeleton(),
            (None, Some(progress)) => steps(&trunks, Some(&account), &progress),
        }
    })
}

struct Step {
    title: &'static str,
    description: &'static str,
    /// What was created, once the step is done.
    done: Option<AnyView>,
    action: AnyView,
}

fn steps(trunks: &TrunkList, account: Option<&(String, String)>, progress: &Progress) -> AnyView {
    let open = |path: &str, text| {
        view! { <ButtonLink to=format!("{path}{RETURN_QUERY}") icon="right" label=text/> }
            .into_any()
    };
    let open_in_account = |path: &str, text| {
        account.map_or_else(nothing, |(sid, name)| {
            view! { <SwitchAccount label=text account=sid.clone() name=name.clone() page=format!("{path}{RETURN_QUERY}")/> }.into_any()
        })
    };
    let name_view = |name: &String| name.clone().into_any();
    let steps = [
        Step {
            title: t("添加线路", "Add a trunk"),
            description: t(
                "填写运营商的 SIP 地址；如需注册，再填写用户名和密码。",
                "Enter your carrier's SIP address, and its username and password if it requires them.",
            ),
            done: trunk(trunks),
            action: open("/trunk-documents/~new", t("添加线路", "Add trunk")),
        },
        Step {
            title: t("创建账号", "Create an account"),
            description: t(
                "每个客户一个账号，拥有独立的应用、号码和话单。",
                "Each customer has an account with its own applications, numbers and call records.",
            ),
            done: account.map(|(_, name)| name_view(name)),
            action: open("/accounts/~new", t("创建账号", "Create account")),
        },
        Step {
            title: t("分配显示号码", "Assign a caller ID"),
            description: t(
                "被叫看到的号码，须是运营商在该线路上允许使用的号码。",
                "The number that callees see. Your carrier must allow it on the trunk.",
            ),
            done: progress.caller_id.as_ref().map(name_view),
            action: open_in_account("/caller-ids/~new", t("分配显示号码", "Assign caller ID")),
        },
        Step {
            title: t("创建应用", "Create an application"),
            description: t(
                "每次呼叫都属于一个应用。回调地址可以稍后填写。",
                "Every call belongs to an application. You can add callback URLs later.",
            ),
            done: progress.application.as_ref().map(name_view),
            action: open_in_account("/applications/~new", t("创建应用", "Create application")),
        },
        Step {
            title: t("发起测试呼叫", "Make a test call"),
            description: t(
                "呼叫您自己的手机。接听并结束通话后，此步即完成。",
                "Call your own phone. This step is done when an answered call ends.",
            ),
            done: progress.has_call.then(|| t("已接通", "Answered").into_any()),
            action: open_in_account("/try", t("发起测试呼叫", "Make a test call")),
        },
    ];
    render(steps.into(), open_in_account("/hotline", t("开通热线", "Set up a hotline")))
}

/// The first enabled trunk, with a link to its diagnosis if it is down.
fn trunk(trunks: &TrunkList) -> Option<AnyView> {
    let trunk = trunks.trunks.iter().find(|trunk| trunk.enabled)?;
    let down_link = (trunk.state == TrunkState::Down).then(|| {
        let to = router::href(&format!("/trunks/{}", router::encode_component(&trunk.name)));
        view! { <a href=to>{badge(Tone::Bad, t("线路故障，查看原因", "Trunk down: see why"))}</a> }
    });
    Some(view! { {super::trunks::title(trunk)}{down_link} }.into_any())
}

fn render(steps: Vec<Step>, next_action: AnyView) -> AnyView {
    let (total, done) = (steps.len(), steps.iter().filter(|step| step.done.is_some()).count());
    let next = steps.iter().position(|step| step.done.is_none());
    let items = steps.into_iter().enumerate().map(|(index, step)| {
        let is_next = next == Some(index);
        let state = match step.done {
            Some(created) => view! { {created}{badge(Tone::Good, t("已完成", "Done"))} }.into_any(),
            None if is_next => step.action,
            None => badge(Tone::Neutral, t("未开始", "To do")),
        };
        view! {
            <li aria-current=is_next.then_some("step")>
                <div><h2>{index + 1}". "{step.title}</h2><p class="soft">{step.description}</p></div>
                <span class="stack">{state}</span>
            </li>
        }
        .into_any()
    });
    let completion_note = next.is_none().then(|| {
        view! {
            <p class="call-to-action" role="status">
                {t("设置已完成。接下来可以开通热线、邀请用户，或接入业务系统。", "Setup is complete. Next, set up a hotline, invite users or integrate your system.")}
                {next_action}
                <ButtonLink to="/accounts" icon="account" label=t("账号管理", "Accounts")/>
            </p>
        }
    });
    view! {
        <p class="progress-row"><progress max=total value=done aria-label=t("进度", "Progress")></progress><span class="num">{done}" / "{total}</span></p>
        <ol class="checklist">{items.collect_view()}</ol>
        {completion_note}
    }
    .into_any()
}
