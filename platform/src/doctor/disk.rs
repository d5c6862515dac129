//! Checks the data directory: write access, latency, free space and the key file's permissions.

use std::fs;
use std::io::{self, Write as _};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use yunling_app::config::settings::Settings;
use yunling_app::secrets::Keyring;

use super::report::{Report, bilingual};

/// Below this, a busy node soon fills the disk with CDRs.
const WARN_FREE_MIB: u64 = 1_024;
/// A migration or backup fails with less than this.
const MIN_FREE_MIB: u64 = 100;
/// The number of timed writes. They are small, like commits.
const SAMPLE_WRITES: usize = 50;
const WRITE_BYTES: usize = 4_096;
/// Above this, requests wait noticeably. A call commits about five times before its CDR, and
/// concurrent commits share one write.
const WARN_LATENCY: Duration = Duration::from_millis(20);
/// Above this, writes fall behind under load.
const MAX_LATENCY: Duration = Duration::from_millis(200);

pub(super) async fn check(settings: &Settings, report: &mut Report) {
    let dir = settings.data_dir.clone();
    let display_path = dir.display().to_string();
    if !dir.is_dir() {
        let creatable = tokio::task::spawn_blocking(move || can_create(&dir)).await;
        match creatable {
            Ok(true) => report.ok(
                "data_dir",
                bilingual!(
                    "{display_path}：尚不存在，首次启动时创建",
                    "{display_path}: not created yet; the first start creates it"
                ),
            ),
            _ => report.fail(
                "data_dir",
                bilingual!(
                    "{display_path}：不存在，也无法创建",
                    "{display_path}: does not exist and cannot be created"
                ),
                bilingual!(
                    "创建该目录并归节点的用户所有，或修改 data_dir",
                    "create it with the node's user as its owner, or change data_dir"
                ),
            ),
        }
        return;
    }
    let probe_dir = dir.clone();
    match tokio::task::spawn_blocking(move || time_writes(&probe_dir)).await {
        Ok(Ok([median, p99])) => {
            report.ok("data_dir", bilingual!("{display_path}：可写", "{display_path}: writable"));
            evaluate_speed(median, p99, report);
        }
        Ok(Err(error)) => report.fail(
            "data_dir",
            bilingual!("{display_path}：不可写：{error}", "{display_path}: not writable: {error}"),
            bilingual!(
                "检查目录属主、挂载方式和剩余空间",
                "check its owner, mount options and free space"
            ),
        ),
        Err(_) => report.skip("data_dir", bilingual!("未能测试", "not tested")),
    }
    check_free_space(&dir, report);
    check_key_file(&dir, report);
}

fn can_create(dir: &Path) -> bool {
    let parent = dir.ancestors().find(|parent| parent.is_dir());
    parent.is_some_and(|parent| probe_file(parent).is_ok())
}

/// Creates a temporary file that is deleted on drop.
fn probe_file(dir: &Path) -> io::Result<Probe> {
    let path = dir.join(format!(".yunling-doctor-{}", std::process::id()));
    let file = fs::File::options().create_new(true).write(true).open(&path)?;
    Ok(Probe { file, path })
}

struct Probe {
    file: fs::File,
    path: std::path::PathBuf,
}

impl Drop for Probe {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.path);
    }
}

/// Returns the median and p99 latency of a small synced write.
fn time_writes(dir: &Path) -> io::Result<[Duration; 2]> {
    let mut probe = probe_file(dir)?;
    let mut times = Vec::with_capacity(SAMPLE_WRITES);
    for _ in 0..SAMPLE_WRITES {
        let started = Instant::now();
        probe.file.write_all(&[0; WRITE_BYTES])?;
        probe.file.sync_data()?;
        times.push(started.elapsed());
    }
    times.sort_unstable();
    Ok([times[SAMPLE_WRITES / 2], times[SAMPLE_WRITES * 99 / 100]])
}

fn evaluate_speed(median: Duration, p99: Duration, report: &mut Report) {
    let finding = bilingual!(
        "小块写入并落盘：中位 {median:.1?}，p99 {p99:.1?}",
        "fsync latency {median:.1?} (p50), {p99:.1?} (p99)"
    );
    let advice = bilingual!(
        "使用本地 SSD；网络盘和无掉电保护的盘每次提交都要等待",
        "use a local SSD: network disks and disks without power-loss protection slow every commit"
    );
    if median > MAX_LATENCY {
        report.fail("disk_speed", finding, advice);
    } else if median > WARN_LATENCY || p99 > MAX_LATENCY {
        report.warn("disk_speed", finding, advice);
    } else {
        report.ok("disk_speed", finding);
    }
}

fn check_free_space(dir: &Path, report: &mut Report) {
    let Some(mib) = free_mib(dir) else {
        report.skip(
            "disk_space",
            bilingual!("无法得知（df 不存在或运行失败）", "unknown (df is missing or failed)"),
        );
        return;
    };
    let finding = bilingual!("剩余 {mib} MiB", "{mib} MiB free");
    let advice = bilingual!(
        "清理磁盘或扩容；磁盘满时节点停止受理呼叫",
        "free up disk space: a node with a full disk rejects calls"
    );
    if mib < MIN_FREE_MIB {
        report.fail("disk_space", finding, advice);
    } else if mib < WARN_FREE_MIB {
        report.warn("disk_space", finding, advice);
    } else {
        report.ok("disk_space", finding);
    }
}

/// Reads the available space from POSIX `df -Pk`: line 2, column 4.
fn free_mib(dir: &Path) -> Option<u64> {
    let output = Command::new("df").arg("-Pk").arg(dir).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    let kib: u64 = text.lines().nth(1)?.split_whitespace().nth(3)?.parse().ok()?;
    Some(kib / 1024)
}

fn check_key_file(dir: &Path, report: &mut Report) {
    let path = dir.join(Keyring::FILE_NAME);
    let display_path = path.display().to_string();
    match fs::metadata(&path) {
        Ok(metadata) if metadata.permissions().mode() & 0o077 == 0 => {
            report.ok(
                "secret_key",
                bilingual!("{display_path}：仅属主可读", "{display_path}: readable only by its owner"),
            );
        }
        Ok(metadata) => {
            let mode = metadata.permissions().mode() & 0o777;
            report.fail(
                "secret_key",
                bilingual!(
                    "{display_path}：权限 {mode:o}，其他用户可读",
                    "{display_path}: mode {mode:o}, readable by other users"
                ),
                bilingual!("执行 chmod 600 {display_path}", "chmod 600 {display_path}"),
            );
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => report.ok(
            "secret_key",
            bilingual!(
                "尚不存在，首次启动时生成；请与备份分开保管",
                "not created yet; the first start creates it; store a copy separately from the backups"
            ),
        ),
        Err(error) => report.fail(
            "secret_key",
            bilingual!("{display_path}：{error}", "{display_path}: {error}"),
            bilingual!("以节点的用户运行本命令", "run this as the node's user"),
        ),
    }
}
