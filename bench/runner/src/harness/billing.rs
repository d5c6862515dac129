//! The cost of billing: the same calls on new nodes, with billing off and on in turn.

use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use super::cost::{Cost, Snapshot};
use super::node::{ACCOUNT, NodeProcess};
use super::table::{Row, Target};
use super::{Tools, api_client, log_progress};

/// In yuan per started minute, and so per call.
const PRICE: u32 = 2;
const CARRIER_PRICE: u32 = 1;
/// More than any run spends, in yuan.
const FUNDS: u32 = 1_000_000;
/// Lets a new node's first jobs finish.
const SETTLE_TIME: Duration = Duration::from_secs(1);

/// One side of the comparison.
pub(crate) struct Side<'a> {
    tools: &'a Tools,
    is_billed: bool,
    cost: Cost,
}

impl Side<'_> {
    /// Prepares a new node, and measures it while `place_calls` completes `calls` answered calls.
    pub(crate) fn measure(
        &mut self,
        node: &NodeProcess,
        calls: u32,
        place_calls: impl FnOnce() -> Result<()>,
    ) -> Result<()> {
        configure(self.tools, node, self.is_billed)?;
        std::thread::sleep(SETTLE_TIME);
        let before = Snapshot::take(node)?;
        place_calls()?;
        self.cost.add_round(&before, &Snapshot::take(node)?, calls);
        if self.is_billed { check_charges(node, calls) } else { Ok(()) }
    }
}

/// Runs both sides in each round. They take turns to go first, so that a steady change in the
/// machine's speed cancels out.
pub(crate) fn compare(
    tools: &Tools,
    part: char,
    rounds: u32,
    mut run: impl FnMut(&mut Side<'_>) -> Result<()>,
) -> Result<Vec<Row>> {
    let mut sides = [false, true].map(|is_billed| Side { tools, is_billed, cost: Cost::default() });
    for round in 1..=rounds {
        log_progress(&format!("({part}) billing off and on, round {round} of {rounds}"));
        sides.iter_mut().try_for_each(&mut run)?;
        sides.reverse();
    }
    sides.sort_by_key(|side| side.is_billed);
    let [off, on] = sides.map(|side| side.cost);
    let ratios = on.cpu_ms.divided_by(&off.cpu_ms);
    let (least, most) = ratios.range();
    let label = format!("CPU per call, billing on ÷ off ({least:.2} to {most:.2})");
    let mut rows = vec![ratios.row(part, &label).map(|row| row.target(Target::AtMost(1.1)))];
    for (name, cost) in [("off", &off), ("on", &on)] {
        let cpu = [
            ("CPU per call, ms", &cost.cpu_ms),
            ("CPU per call outside the media threads, ms", &cost.control_ms),
        ];
        for (label, series) in cpu.into_iter().chain(cost.database_counts()) {
            rows.push(series.row(part, &format!("billing {name}: {label}")));
        }
    }
    Ok(rows.into_iter().flatten().collect())
}

/// Both sides get the tariffs and the funds, so that their nodes are equally warm. Only the billed
/// side uses them.
fn configure(tools: &Tools, node: &NodeProcess, is_billed: bool) -> Result<()> {
    let file = node.folder.join("tenant.yaml");
    let mut tenant: Value = serde_json::from_slice(&std::fs::read(&file)?)?;
    tenant["tariffs"] = json!([tariff("retail", PRICE), tariff("carrier", CARRIER_PRICE)]);
    if is_billed {
        tenant["trunks"][0]["cost_tariff"] = "carrier".into();
        tenant["accounts"][0]["billing"] = json!({
            "tariff": "retail",
            "daily_limit": FUNDS,
            "monthly_limit": FUNDS,
            "low_balance": PRICE,
        });
    }
    std::fs::write(&file, tenant.to_string())?;
    let mut apply = Command::new(&tools.yunling);
    apply.args(["apply", "-f"]).arg(file).arg("--config").arg(node.config_file());
    xtask::workspace::run(apply.stdout(Stdio::null()))?;
    let top_up = json!({ "amount": FUNDS.to_string(), "reference": "bench" }).to_string();
    let path = format!("/api/v1/system/balances/{ACCOUNT}/top-ups");
    api_client::send_as_operator(node, "POST", &path, &top_up).map(drop)
}

/// Builds a tariff with a rate for each four-digit mobile prefix.
fn tariff(name: &str, price: u32) -> Value {
    let rates = (1_300..2_000).map(|prefix| {
        json!({
            "prefix": format!("+86{prefix}"),
            "price": price,
            "first_block_s": 60,
            "increment_s": 60,
        })
    });
    json!({ "name": name, "rates": rates.collect::<Value>() })
}

fn check_charges(node: &NodeProcess, calls: u32) -> Result<()> {
    let (balance, _) = api_client::get(node.http, "/api/v1/billing/balance")?;
    let report = api_client::send_as_operator(node, "GET", "/api/v1/system/revenue", "")?;
    for (name, found, yuan) in [
        ("balance", &balance["amount"], FUNDS - calls * PRICE),
        ("reserved amount", &balance["reserved"], 0),
        ("revenue", &report["total"]["revenue"], calls * PRICE),
        ("cost", &report["total"]["cost"], calls * CARRIER_PRICE),
    ] {
        ensure!(*found == format!("{yuan}.00"), "the {name} is {found}, expected {yuan} yuan");
    }
    Ok(())
}
