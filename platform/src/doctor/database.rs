//! Checks the database's reachability, schema version and commit latency.

use std::time::{Duration, Instant};

use yunling_app::config::settings::{Migration, Settings};
use yunling_store::db::prerequisites::UnmetPrerequisites;
use yunling_store::{Migrate, OpenOptions, Store, StoreError};
use yunling_workers::tables;

use super::report::{Report, bilingual};

const SAMPLE_WRITES: usize = 20;
const SLOW_COMMIT: Duration = Duration::from_millis(50);
const TIMEOUT: Duration = Duration::from_secs(10);

/// Options that open the database without migrating it.
pub(super) fn options() -> OpenOptions {
    OpenOptions { migrate: Migrate::Manual, readers: 1, writers: 1, ..OpenOptions::default() }
}

pub(super) async fn check(settings: &Settings, report: &mut Report) {
    let url = &settings.database.url;
    // Check rights first, because missing rights can prevent reading the schema. Other errors recur
    // below.
    let unmet = match tokio::time::timeout(TIMEOUT, Store::check_prerequisites(url)).await {
        Ok(Ok(unmet)) => unmet,
        Ok(Err(_)) | Err(_) => UnmetPrerequisites::default(),
    };
    if let Some(encoding) = &unmet.encoding {
        report.fail(
            "database_encoding",
            bilingual!(
                "数据库编码为 {encoding}，应为 UTF8",
                "the encoding is {encoding}, expected UTF8"
            ),
            bilingual!(
                "新建 UTF8 数据库；已有数据请先备份，再恢复到新库",
                "create a UTF8 database; move existing data with backup and restore"
            ),
        );
    }
    report_missing_rights(&unmet.runtime_grants, report);
    let state = match tokio::time::timeout(TIMEOUT, Store::schema(url)).await {
        Ok(Ok(state)) => state,
        Ok(Err(error)) => {
            report.fail(
                "database",
                bilingual!("{error}", "{error}"),
                bilingual!(
                    "检查 database.url、数据库服务和账号权限；备份恢复见 docs/operations/backup.md",
                    "check database.url, the server and the user's privileges; to restore, see docs/operations/backup.md"
                ),
            );
            return;
        }
        Err(_) => {
            report.fail(
                "database",
                bilingual!("{TIMEOUT:?} 内没有应答", "no response within {TIMEOUT:?}"),
                bilingual!("检查数据库服务和网络", "check the server and the network connection"),
            );
            return;
        }
    };
    let (applied, pending) = (state.applied.len(), state.pending.len());
    if applied == 0 {
        let finding =
            bilingual!("尚未创建，启动时建表", "not created yet; the first start creates it");
        report_pending(settings, &unmet, finding, report);
        return;
    }
    if pending > 0 {
        let finding =
            bilingual!("结构落后 {pending} 个迁移", "the schema is {pending} migrations behind");
        report_pending(settings, &unmet, finding, report);
        return;
    }
    // A failure to read them shows as missing rights above, or as a failed write below.
    if let Ok(pending @ 1..) = pending_job_migrations(url).await {
        let finding = bilingual!(
            "任务表落后 {pending} 个迁移",
            "the job tables are {pending} migrations behind"
        );
        report_pending(settings, &unmet, finding, report);
    } else {
        report.ok(
            "database",
            bilingual!(
                "可连接，结构为最新（{applied} 个迁移）",
                "reachable, schema up to date ({applied} migrations)"
            ),
        );
    }
    match time_writes(url).await {
        Ok([median, slowest]) => {
            let finding = bilingual!(
                "提交延迟：中位 {median:.1?}，最慢 {slowest:.1?}",
                "commit latency {median:.1?} (p50), {slowest:.1?} (max)"
            );
            if median > SLOW_COMMIT {
                let advice = bilingual!(
                    "数据库或其磁盘过慢；见 disk_speed",
                    "the database or its disk is slow; see disk_speed"
                );
                report.warn("database_writes", finding, advice);
            } else {
                report.ok("database_writes", finding);
            }
        }
        Err(error) => report.fail(
            "database_writes",
            bilingual!("不能写入：{error}", "writes fail: {error}"),
            bilingual!(
                "检查磁盘空间、权限，以及是否为只读副本",
                "check disk space and privileges, and that it is not a read-only replica"
            ),
        ),
    }
}

/// Returns 0 on SQLite: only PostgreSQL needs separate rights for these migrations.
async fn pending_job_migrations(url: &str) -> Result<usize, StoreError> {
    if url.starts_with("sqlite:") {
        return Ok(0);
    }
    let store = Store::open(url, options()).await?;
    let pending = tables::pending(&store).await;
    store.close().await?;
    pending
}

fn report_missing_rights(statements: &[String], report: &mut Report) {
    if statements.is_empty() {
        return;
    }
    let statements = statements.join("; ");
    report.fail(
        "database_rights",
        bilingual!(
            "数据库账号缺少权限，或缺少扩展",
            "the role lacks privileges, or extensions are missing"
        ),
        bilingual!("请数据库管理员执行：{statements}", "have an administrator run: {statements}"),
    );
}

fn report_pending(
    settings: &Settings,
    unmet: &UnmetPrerequisites,
    finding: super::Bilingual,
    report: &mut Report,
) {
    let owners = unmet.other_owners.join(", ");
    match settings.database.migrate {
        Migration::Automatic if owners.is_empty() => {
            report.ok("database", finding);
            report_missing_rights(&unmet.migration_grants, report);
        }
        Migration::Automatic => report.fail(
            "database",
            finding,
            bilingual!(
                "以表的所有者（{owners}）身份执行 yunling migrate",
                "run yunling migrate as the owner of the tables ({owners})"
            ),
        ),
        Migration::Manual => report.fail(
            "database",
            finding,
            bilingual!(
                "执行 yunling migrate --config …（database.migrate 为 manual）",
                "run yunling migrate --config … (database.migrate is manual)"
            ),
        ),
    }
}

async fn time_writes(url: &str) -> Result<[Duration; 2], StoreError> {
    let store = Store::open(url, options()).await?;
    let mut times = Vec::with_capacity(SAMPLE_WRITES);
    let mut outcome = Ok(());
    for _ in 0..SAMPLE_WRITES {
        let started = Instant::now();
        outcome = store.ping_writable().await;
        if outcome.is_err() {
            break;
        }
        times.push(started.elapsed());
    }
    store.close().await?;
    outcome?;
    times.sort_unstable();
    Ok([times[SAMPLE_WRITES / 2], times[SAMPLE_WRITES - 1]])
}
