//! `bench cdr`: searching, deep pages and exports of many call records, on SQLite and PostgreSQL.

use std::io::{BufRead as _, BufReader};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};
use xtask::workspace::{Workspace, run};
use xtask::{postgres, provision};

use crate::harness::node::{ACCOUNT, APPID, NodeProcess, NodeSetup};
use crate::harness::table::{Row, Target};
use crate::harness::{Tools, api_client, finish, log_progress};

/// Requests per page measured.
const SAMPLES: u64 = 15;
const PAGE_SIZE: u32 = 100;
/// The interval for polling an export's progress.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// A slower export or dump counts as stalled.
const MIN_ROWS_PER_S: u64 = 1_000;
/// Earlier than 99% of the records that `fill_cdrs` writes (one year, ending on 2026-11-24).
const DEEP_PAGE_TIME: &str = "2025-11-28T00:00:00Z";
/// This benchmark places no calls and sends no callbacks.
const UNUSED_ADDRESS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(127, 0, 77, 9)), 9);

/// Options of `bench cdr`.
#[derive(clap::Args)]
pub(super) struct Cdrs {
    /// Call record rows, one per leg
    #[arg(long, default_value_t = 1_000_000)]
    rows: u64,
    /// Export formats
    #[arg(long, value_delimiter = ',', default_value = "csv,jsonl,xlsx")]
    formats: Vec<Format>,
    /// Measure only this database
    #[arg(long)]
    only: Option<Only>,
    /// An empty PostgreSQL database; by default a temporary server is started if PostgreSQL is
    /// installed
    #[arg(long, value_name = "URL")]
    postgres: Option<String>,
    /// Use the existing build
    #[arg(long)]
    no_build: bool,
}

/// A database.
#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Only {
    Sqlite,
    Postgresql,
}

/// An export format.
#[derive(Clone, Copy, clap::ValueEnum)]
enum Format {
    Csv,
    Jsonl,
    Xlsx,
}

impl Format {
    /// Returns the format's part letter in the table and its name in the API.
    fn part_and_name(self) -> (char, &'static str) {
        match self {
            Self::Csv => ('d', "csv"),
            Self::Jsonl => ('e', "jsonl"),
            Self::Xlsx => ('f', "xlsx"),
        }
    }
}

/// A filled database and a node that uses it.
struct CdrBench<'a> {
    name: &'a str,
    url: &'a str,
    rows: u64,
    node: &'a NodeProcess,
}

/// A filter's name, and a function that builds its query string, varied by sample where possible.
type Filter = (&'static str, fn(u64) -> String);

/// Filters that an index serves.
const INDEXED: &[Filter] = &[
    ("none", |_| String::new()),
    ("to", |sample| format!("&to={}", callee(sample))),
    ("from", |sample| format!("&from=01080001{}", 100 + sample % 10)),
    ("agent", |sample| format!("&agent={}", 1_000 + sample)),
    ("queue", |sample| format!("&queue=queue-{}", sample % 10)),
    ("application", |_| format!("&application={APPID}")),
    ("requestId", |sample| format!("&requestId=RQ1000020260101000000{sample:013}")),
    ("until", |sample| format!("&until=2026-0{}-01T00:00:00Z", 1 + sample % 9)),
    ("to, since", |sample| format!("&to={}&since={DEEP_PAGE_TIME}", callee(sample))),
];

/// Filters that scan rows. Some match nothing, so that they scan as many rows as a page allows.
const SCANNED: &[Filter] = &[
    ("trunk with no matches", |_| "&trunk=nowhere".to_owned()),
    ("trunk matching 0.1 %", |_| "&trunk=rare".to_owned()),
    ("cause with no matches", |_| "&cause=time-out".to_owned()),
    ("callType with no matches", |_| "&callType=captcha".to_owned()),
    ("result", |_| "&result=1".to_owned()),
    ("byeType", |_| "&byeType=2".to_owned()),
    ("application, trunk with no matches", |_| format!("&application={APPID}&trunk=nowhere")),
    ("from, result, callType", |sample| {
        format!("&from=01080001{}&result=1&callType=captcha", 100 + sample % 10)
    }),
    ("agent, another queue", |sample| format!("&agent={}&queue=nowhere", 1_000 + sample)),
    ("application, another caller ID", |_| format!("&application={APPID}&from=01080001999")),
];

/// The filters whose first and deep pages are compared.
const PAGED: &[&str] = &["none", "from", "queue", "application"];

/// Returns a number that some of the generated calls were made to.
fn callee(sample: u64) -> String {
    format!("138{:08}", (sample * 4 * 2_654_435_761) % 1_000_000)
}

impl Cdrs {
    pub(super) fn run(self, workspace: &Workspace) -> Result<()> {
        provision::ensure(provision::BUILD)?;
        provision::ensure(provision::DUMPS)?;
        let targets: &[&str] =
            if self.no_build { &[] } else { &["--bin", "yunling", "--example", "fill_cdrs"] };
        let tools = Tools::build(workspace, targets)?;
        let mut rows = Vec::new();
        let outcome = self.measure(&tools, &mut rows);
        finish(&tools, "cdr", rows)?;
        outcome
    }

    /// Keeps the rows measured so far on failure.
    fn measure(&self, tools: &Tools, rows: &mut Vec<Row>) -> Result<()> {
        if self.only != Some(Only::Postgresql) {
            self.measure_sqlite(tools, rows)?;
        }
        if self.only == Some(Only::Sqlite) {
            return Ok(());
        }
        if let Some(url) = &self.postgres {
            self.measure_database("PostgreSQL", url, tools, rows)
        } else if provision::find("initdb").is_some() {
            let server = postgres::Server::start()?;
            self.measure_database("PostgreSQL without fsync", &server.url(), tools, rows)
        } else {
            eprintln!("  not measured: no --postgres, and no server is installed");
            Ok(())
        }
    }

    fn measure_sqlite(&self, tools: &Tools, rows: &mut Vec<Row>) -> Result<()> {
        let folder = tools.out_dir.join("cdr");
        let _ = std::fs::remove_dir_all(&folder);
        std::fs::create_dir_all(&folder)?;
        let file = folder.join("yunling.db");
        let result =
            self.measure_database("SQLite", &format!("sqlite://{}", file.display()), tools, rows);
        // The database takes gigabytes, and the next run recreates it.
        let _ = std::fs::remove_dir_all(&folder);
        result
    }

    fn measure_database(
        &self,
        name: &str,
        url: &str,
        tools: &Tools,
        rows: &mut Vec<Row>,
    ) -> Result<()> {
        log_progress(&format!("{name}: inserted {} rows", self.rows));
        let filler = tools.yunling.with_file_name("examples").join("fill_cdrs");
        run(Command::new(filler).args([url, &self.rows.to_string(), ACCOUNT, APPID]))?;
        // Flush first: writing back gigabytes would delay the reads.
        run(&mut Command::new("sync"))?;
        let setup = NodeSetup {
            database: Some(url),
            trunk: UNUSED_ADDRESS,
            trunk_calls: None,
            prompt_s: 0.1,
        };
        let node = NodeProcess::start(tools, &setup, UNUSED_ADDRESS)?;
        let bench = CdrBench { name, url, rows: self.rows, node: &node };
        log_progress(&format!("{name}: searches"));
        rows.push(bench.first_pages('a', "a condition with an index", INDEXED, 100.0)?);
        rows.push(bench.first_pages('b', "any condition", SCANNED, 250.0)?);
        rows.push(bench.deep_pages()?);
        log_progress(&format!("{name}: the database's own dump"));
        let dumped_per_s = bench.dump(&tools.out_dir.join("cdr.dump"))?;
        for (part, format) in self.formats.iter().map(|format| format.part_and_name()) {
            log_progress(&format!("{name}: an export as {format}"));
            rows.extend(bench.export(part, format, dumped_per_s)?);
        }
        Ok(())
    }
}

impl CdrBench<'_> {
    /// Measures the slowest first page over all `conditions`.
    fn first_pages(
        &self,
        part: char,
        label: &str,
        conditions: &[Filter],
        target_ms: f64,
    ) -> Result<Row> {
        let (mut slowest_ms, mut details) = (0.0_f64, Vec::new());
        for (name, query) in conditions {
            let (mut took_ms, mut records) = (Vec::new(), 0);
            for sample in 0..SAMPLES {
                let (page, ms) = self.page(&query(sample))?;
                records += page["cdrs"].as_array().map_or(0, Vec::len);
                took_ms.push(ms);
            }
            let first_ms = took_ms[0];
            took_ms.sort_by(f64::total_cmp);
            slowest_ms = slowest_ms.max(took_ms[took_ms.len() - 1]);
            details.push(json!({
                "conditions": name, "first_ms": first_ms, "p50_ms": took_ms[took_ms.len() / 2],
                "max_ms": took_ms[took_ms.len() - 1], "records": records,
            }));
        }
        let label = format!("{}: first page by {label}, the slowest, ms", self.name);
        Ok(Row::new(part, label, slowest_ms, json!(details)).target(Target::AtMost(target_ms)))
    }

    /// Compares the median time of a page 99% deep with that of the first page.
    fn deep_pages(&self) -> Result<Row> {
        let (mut slowest_deep_ms, mut first_page_ms, mut details) = (0.0_f64, 0.0, Vec::new());
        for (name, query) in INDEXED.iter().filter(|(name, _)| PAGED.contains(name)) {
            let query = query(0);
            let (page, _) = self.page(&format!("{query}&until={DEEP_PAGE_TIME}"))?;
            let cursor = page["nextCursor"].as_str().context("too few records for a deep page")?;
            let median = |query: &str| {
                let mut took_ms = Vec::new();
                for _ in 0..SAMPLES {
                    took_ms.push(self.page(query)?.1);
                }
                took_ms.sort_by(f64::total_cmp);
                anyhow::Ok(took_ms[took_ms.len() / 2])
            };
            let (first, deep) = (median(&query)?, median(&format!("{query}&cursor={cursor}"))?);
            if deep >= slowest_deep_ms {
                (slowest_deep_ms, first_page_ms) = (deep, first);
            }
            details.push(json!({ "conditions": name, "first_ms": first, "deep_ms": deep }));
        }
        let label =
            format!("{}: a page after 99 % of the records (reference: the first), ms", self.name);
        Ok(Row::new('c', label, slowest_deep_ms, json!(details)).reference(Some(first_page_ms)))
    }

    fn page(&self, query: &str) -> Result<(Value, f64)> {
        let path = format!("/api/v1/cdrs?limit={PAGE_SIZE}{query}");
        let (page, took) = api_client::get(self.node.http, &path)?;
        Ok((page, took.as_secs_f64() * 1_000.0))
    }

    /// Returns the rows per second at which the database's own client dumps the raw table.
    fn dump(&self, to: &Path) -> Result<f64> {
        let started = Instant::now();
        match self.url.strip_prefix("sqlite://") {
            Some(file) => {
                let output = std::fs::File::create(to)?;
                let mut dump = Command::new("sqlite3");
                dump.args(["-readonly", "-header", "-csv", file, "SELECT * FROM \"call\""]);
                run(dump.stdout(output))?;
            }
            None => {
                let copy = format!("\\copy \"call\" TO '{}' CSV HEADER", to.display());
                run(Command::new("psql").args(["-X", "-q", "-d", self.url, "-c", &copy]))?;
            }
        }
        let took_s = started.elapsed().as_secs_f64();
        let lines = count_lines(to)?;
        let _ = std::fs::remove_file(to);
        ensure!(lines == self.rows + 1, "the dump has {lines} lines");
        Ok(self.rows as f64 / took_s)
    }

    /// Measures an export's rows per second, from the request to the finished file.
    fn export(&self, part: char, format: &str, dumped_per_s: f64) -> Result<Vec<Row>> {
        let http = self.node.http;
        let (started, before) = (Instant::now(), self.node.usage()?);
        let created = api_client::post(http, "/api/v1/cdr-exports", &json!({ "format": format }))?;
        let id = created["id"].as_str().context("the export has no ID")?;
        let timeout = Duration::from_secs(60 + self.rows / MIN_ROWS_PER_S);
        let mut peak_kb = before.rss_kb;
        let export = loop {
            let (export, _) = api_client::get(http, &format!("/api/v1/cdr-exports/{id}"))?;
            peak_kb = peak_kb.max(self.node.usage()?.rss_kb);
            match export["state"].as_str() {
                Some("ready") => break export,
                Some("waiting" | "running") => ensure!(started.elapsed() < timeout, "{export}"),
                _ => bail!("the export ended: {export}"),
            }
            std::thread::sleep(POLL_INTERVAL);
        };
        let took_s = started.elapsed().as_secs_f64();
        let cpu = self.node.usage()? - before;
        let file = self.node.folder.join(format!("data/exports/{id}.{format}"));
        if format == "csv" {
            let lines = count_lines(&file)?;
            ensure!(lines == self.rows + 1, "the export has {lines} lines");
        }
        std::fs::remove_file(&file).with_context(|| format!("no file {}", file.display()))?;
        let detail = json!({
            "took_s": took_s, "cpu_s": cpu.cpu_s(), "records": export["records"],
            "octets": export["octets"], "rss_kb_before": before.rss_kb, "rss_kb_peak": peak_kb,
        });
        let label =
            format!("{}: export as {format}, rows/s (the dump: {dumped_per_s:.0})", self.name);
        let per_s = self.rows as f64 / took_s;
        let mut rows = vec![Row::new(part, label, per_s, detail)];
        if format == "csv" {
            let label = format!("{}: CSV export ÷ dump", self.name);
            let ratio = Row::new(part, label, per_s / dumped_per_s, Value::Null);
            rows.push(ratio.target(Target::AtLeast(0.4)));
        }
        Ok(rows)
    }
}

fn count_lines(file: &Path) -> Result<u64> {
    let mut reader = BufReader::with_capacity(1 << 20, std::fs::File::open(file)?);
    let mut lines = 0;
    loop {
        let bytes = reader.fill_buf()?;
        if bytes.is_empty() {
            return Ok(lines);
        }
        lines += bytes.iter().filter(|byte| **byte == b'\n').count() as u64;
        let length = bytes.len();
        reader.consume(length);
    }
}
