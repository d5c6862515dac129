//! The operator's home page: what needs attention, then the platform's main metrics.

use leptos::prelude::*;

use super::calendar_switch::summary;
use super::{jobs, system, trunks};
use crate::api::operations::{
    get_national_calendar, get_system, list_accounts, list_applications, list_caller_ids,
    list_dead_letters, list_jobs, list_trunks,
};
use crate::api::types::{
    DeadLetter, JobQueue, NationalCalendar, NodeStatus, SystemStatus, Trunk, TrunkState,
};
use crate::components::{
    Callout, PageHeader, Section, StatCard, Tone, badge, error_view, icon, load, skeleton, table,
};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::{router, time};

/// The time of three missed polls.
const STALE_S: u32 = 15;
const RETIRED_MS: f64 = 7.0 * 86_400_000.0;

/// Something that needs attention, with the page that deals with it.
#[derive(Clone, PartialEq)]
struct Finding {
    tone: Tone,
    title: String,
    advice: String,
    to: String,
}

fn finding(tone: Tone, title: &str, advice: &str, to: &str) -> Finding {
    Finding { tone, title: title.to_owned(), advice: advice.to_owned(), to: to.to_owned() }
}

#[component]
pub fn HealthPage() -> impl IntoView {
    let (status, trunks, queues) =
        (load(get_system).poll(5), load(list_trunks).poll(5), load(list_jobs).poll(10));
    let failed = load(|| list_dead_letters().param("limit", "100")).poll(10);
    let calendar = load(get_national_calendar).poll(60);
    let accounts = load(|| list_accounts().param("limit", "2"));
    let setup_step = RwSignal::new(None);
    let setup_check = move || {
        let accounts: Vec<_> =
            accounts.get()?.resources.into_iter().map(|account| account.key).collect();
        Some(view! { <SetupCheck accounts next_step=setup_step/> })
    };
    let findings = Memo::new(move |_| {
        let mut found = status.get().map(|status| check_system(&status)).unwrap_or_default();
        found.extend(trunks.get().into_iter().flat_map(|list| check_trunks(&list.trunks)));
        found.extend(queues.get().into_iter().flat_map(|list| list.queues).filter_map(check_queue));
        found.extend(failed.get().and_then(|page| check_failed(&page.dead_letters)));
        found.extend(setup_step.get().map(|step| {
            finding(Tone::Warn, t("初始设置尚未完成", "Setup is not finished"), step, "/setup")
        }));
        found.extend(calendar.get().and_then(check_calendar));
        found.sort_by_key(|finding| (finding.tone != Tone::Bad, finding.tone != Tone::Warn));
        found
    });
    // A failed poll keeps the last response, which must not pass for good health.
    let age_s = RwSignal::new(0);
    time::on_interval(1, move || *age_s.write() += 1);
    Effect::new(move |_| {
        if !status.is_busy() {
            age_s.set(0);
        }
    });
    let verdict = Memo::new(move |_| {
        let failure = status
            .failure()
            .or(trunks.failure())
            .or(queues.failure())
            .or(failed.failure())
            .or(calendar.failure())
            .or(accounts.failure());
        let is_loaded = status.is_loaded()
            && trunks.is_loaded()
            && queues.is_loaded()
            && failed.is_loaded()
            && calendar.is_loaded()
            && accounts.is_loaded();
        (failure, is_loaded, age_s.get() > STALE_S, findings.read().is_empty())
    });
    let verdict = move || {
        match verdict.get() {
        (Some(failure), ..) => Some(error_view(&failure, None)),
        (_, _, true, _) => Some(view! { <Callout tone=Tone::Bad>{t("服务器无响应，以下内容可能已过时。", "The server is not responding. This page may be out of date.")}</Callout> }.into_any()),
        (_, false, ..) => Some(skeleton()),
        (.., is_healthy) => is_healthy.then(|| view! { <Callout tone=Tone::Good>{t("一切正常，没有需要处理的问题。", "Nothing needs attention.")}</Callout> }.into_any()),
    }
    };
    let cards = Memo::new(move |_| {
        Some(cards(&status.get()?, &trunks.get()?.trunks, &queues.get()?.queues, &calendar.get()?))
    });
    let cards = move || {
        cards
            .get()
            .into_iter()
            .flatten()
            .map(|(name, value, note, to)| view! { <StatCard name value to>{note}</StatCard> })
            .collect_view()
    };
    let trunk_table = move || {
        let list = trunks.get().filter(|list| !list.trunks.is_empty())?;
        let rows = table(&list.trunks, &trunks::columns(trunks), Some(trunk_path));
        Some(view! { <Section title=t("线路", "Trunks")>{rows}</Section> })
    };
    view! {
        <PageHeader title=t("运行状况", "Platform health") subtitle=t("需要处理的问题，以及节点、线路和后台任务的现状。", "What needs attention, and the state of nodes, trunks and jobs.")/>
        {setup_check}{verdict}
        <ul class="findings" aria-label=t("需要处理", "Needs attention")>{move || findings.get().into_iter().map(finding_view).collect_view()}</ul>
        <div class="figures health-cards">{cards}</div>
        {trunk_table}
    }
}

/// Finds the next setup step after the trunk. A platform with several accounts is past its setup.
#[component]
fn SetupCheck(accounts: Vec<String>, next_step: RwSignal<Option<&'static str>>) -> impl IntoView {
    next_step.set(accounts.is_empty().then(|| t("下一步：创建账号。", "Next, create an account.")));
    if let [account] = &accounts[..] {
        let account = StoredValue::new(account.clone());
        let numbers =
            load(move || list_caller_ids().param("limit", "1").in_account(&account.get_value()));
        let applications =
            load(move || list_applications().param("limit", "1").in_account(&account.get_value()));
        Effect::new(move |_| {
            let lacks_number = numbers.get().is_some_and(|page| page.resources.is_empty());
            let lacks_application =
                applications.get().is_some_and(|page| page.resources.is_empty());
            let step =
                lacks_number.then(|| t("下一步：分配显示号码。", "Next, assign a caller ID."));
            next_step.set(step.or(
                lacks_application.then(|| t("下一步：创建应用。", "Next, create an application.")),
            ));
        });
    }
}

fn finding_view(Finding { tone, title, advice, to }: Finding) -> AnyView {
    let level = match tone {
        Tone::Bad => t("故障", "Problem"),
        Tone::Warn => t("注意", "Warning"),
        _ => t("建议", "Tip"),
    };
    view! {
        <li><a href=router::href(&to)>{badge(tone, level)}<div><strong>{title}</strong><p class="soft">{advice}</p></div>{icon("right")}</a></li>
    }
    .into_any()
}

fn check_system(status: &SystemStatus) -> Vec<Finding> {
    let mut found = Vec::new();
    let mut add =
        |tone, title: &str, advice: &str| found.push(finding(tone, title, advice, "/system"));
    let (alive, dead): (Vec<_>, Vec<_>) = status.nodes.iter().partition(|node| node.is_alive);
    // A node that crashed and was never started again stays in the list.
    let is_recent =
        |node: &&NodeStatus| time::now() - time::parse_ms(&node.lease_until) < RETIRED_MS;
    for node in dead.into_iter().filter(is_recent) {
        let title =
            format!("{}{}{}", t("节点 ", "Node "), node.node, t(" 无响应", " is not responding"));
        add(
            Tone::Bad,
            &title,
            t(
                "请检查该节点的进程及其数据库连接。",
                "Check its process and its database connection.",
            ),
        );
    }
    for (role, title, advice) in [
        (
            "calls",
            t("没有节点处理通话", "No node handles calls"),
            t("无法呼入或呼出。", "Calls cannot be placed or received."),
        ),
        (
            "workers",
            t("没有节点运行后台任务", "No node runs jobs"),
            t("回调、导出和数据清理均已停止。", "Callbacks, exports and clean-up have stopped."),
        ),
    ] {
        if !alive.iter().flat_map(|node| &node.roles).any(|known| known == role) {
            add(Tone::Bad, title, advice);
        }
    }
    if alive.windows(2).any(|pair| pair[0].version != pair[1].version) {
        add(
            Tone::Warn,
            t("各节点的版本不一致", "Nodes run different versions"),
            t("请完成其余节点的升级。", "Finish upgrading the other nodes."),
        );
    }
    if let Some(disk) = &status.disk {
        let used = 1.0 - disk.free as f64 / disk.total as f64;
        if used > system::HIGH_DISK_USE {
            let title = format!(
                "{}{}",
                t("磁盘空间仅剩 ", "Disk space is down to "),
                system::format_bytes(disk.free)
            );
            add(
                if used > 0.95 { Tone::Bad } else { Tone::Warn },
                &title,
                t(
                    "请扩容，或缩短录音和话单的保留时间。",
                    "Add space, or shorten the retention of recordings and call records.",
                ),
            );
        }
    }
    found
}

fn trunk_path(trunk: &Trunk) -> String {
    format!("/trunks/{}", router::encode_component(&trunk.name))
}

fn check_trunks(trunks: &[Trunk]) -> Vec<Finding> {
    if !trunks.iter().any(|trunk| trunk.enabled) {
        let advice = t("添加或启用一条线路后才能通话。", "Calls need at least one enabled trunk.");
        return vec![finding(
            Tone::Bad,
            t("没有可用的线路", "No trunk is enabled"),
            advice,
            if trunks.is_empty() { "/setup" } else { "/trunks" },
        )];
    }
    let found = trunks.iter().filter(|trunk| trunk.enabled).filter_map(|trunk| {
        let (tone, state, advice) = if trunk.draining {
            (
                Tone::Warn,
                t("已停止新呼叫", " is draining"),
                t("维护结束后请恢复。", "Resume it when the maintenance is over."),
            )
        } else if trunk.state == TrunkState::Down {
            (
                Tone::Bad,
                t("已中断", " is down"),
                t(
                    "请查看中断原因，必要时联系运营商。",
                    "See the cause, and contact the carrier if needed.",
                ),
            )
        } else if trunk.load.max_calls.is_some_and(|max| trunk.load.calls >= max - max / 10) {
            (
                Tone::Warn,
                t("接近并发上限", " is nearly full"),
                t("达到上限后，新呼叫将等待或失败。", "At the limit, new calls wait or fail."),
            )
        } else {
            return None;
        };
        let title =
            format!("{}“{}”{state}", t("线路", "Trunk "), names::of(Kind::Trunk, &trunk.name));
        Some(finding(tone, &title, advice, &trunk_path(trunk)))
    });
    found.collect()
}

fn check_queue(queue: JobQueue) -> Option<Finding> {
    let wait =
        time::format_duration(queue.oldest_waiting_s.filter(|wait| *wait > jobs::LATE_S)? as f64);
    let title =
        format!("{}{}", t("后台任务积压：", "Jobs are waiting: "), jobs::queue_label(&queue.name));
    Some(finding(
        Tone::Warn,
        &title,
        &format!("{}{wait}", t("最长已等待 ", "Longest wait: ")),
        "/jobs",
    ))
}

fn check_failed(failed: &[DeadLetter]) -> Option<Finding> {
    let mut labels: Vec<_> = failed.iter().map(|job| jobs::queue_label(&job.queue)).collect();
    labels.sort_unstable();
    labels.dedup();
    (!failed.is_empty()).then(|| {
        finding(
            Tone::Bad,
            t("后台任务反复失败", "Jobs keep failing"),
            &labels.join(t("、", ", ")),
            "/jobs?tab=letters",
        )
    })
}

fn check_calendar(calendar: NationalCalendar) -> Option<Finding> {
    let (tone, advice) = match calendar.coverage.state.as_str() {
        "current" => return None,
        "expiring" => (
            Tone::Warn,
            t(
                "请在年底前补充，否则元旦将按平日处理。",
                "Add them before the year ends, or New Year's Day will count as an ordinary day.",
            ),
        ),
        _ if calendar.schedules == 0 && calendar.years.is_empty() => (
            Tone::Neutral,
            t(
                "设置后，客户的工作时间和外呼任务才能遵循法定节假日。",
                "Add them so that schedules and campaigns can follow the national calendar.",
            ),
        ),
        _ => (
            Tone::Bad,
            t(
                "热线和外呼任务会把节假日按平日处理。",
                "Hotlines and campaigns treat them as ordinary days.",
            ),
        ),
    };
    Some(finding(tone, &summary(&calendar.coverage), advice, "/calendar"))
}

/// Each card's name, value, note and page.
fn cards(
    status: &SystemStatus,
    trunks: &[Trunk],
    queues: &[JobQueue],
    calendar: &NationalCalendar,
) -> [(&'static str, String, String, &'static str); 5] {
    let alive = status.nodes.iter().filter(|node| node.is_alive).count();
    let enabled = || trunks.iter().filter(|trunk| trunk.enabled);
    let usable =
        enabled().filter(|trunk| !trunk.draining && trunk.state != TrunkState::Down).count();
    let sum = |count: fn(&JobQueue) -> u64| queues.iter().map(count).sum::<u64>();
    let covered = if calendar.coverage.state == "missing" {
        t("未设置", "Not set").to_owned()
    } else {
        format!(
            "{}{}{}",
            t("至 ", "To end of "),
            calendar.coverage.missing_year - 1,
            t(" 年底", "")
        )
    };
    let free =
        status.disk.as_ref().map_or_else(|| "—".to_owned(), |disk| system::format_bytes(disk.free));
    [
        (
            t("在线节点", "Nodes online"),
            format!("{alive} / {}", status.nodes.len()),
            format!("{}{}", t("版本 ", "Version "), status.version),
            "/system",
        ),
        (
            t("可用线路", "Trunks available"),
            format!("{usable} / {}", enabled().count()),
            format!("{}{}", t("正在通话 ", "Live calls: "), status.calls_now),
            "/trunks",
        ),
        (
            t("等待中的任务", "Jobs waiting"),
            sum(|queue| queue.waiting).to_string(),
            format!("{}{}", t("进行中 ", "Running: "), sum(|queue| queue.running)),
            "/jobs",
        ),
        (
            t("磁盘可用空间", "Free disk space"),
            free,
            format!(
                "{}{}",
                t("数据库 ", "Database: "),
                system::format_bytes(status.database.bytes)
            ),
            "/system",
        ),
        (
            t("法定节假日", "National calendar"),
            covered,
            format!(
                "{}{}{}",
                t("", "Schedules using it: "),
                calendar.schedules,
                t(" 个工作时间在使用", "")
            ),
            "/calendar",
        ),
    ]
}
