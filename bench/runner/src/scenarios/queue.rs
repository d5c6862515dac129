//! `bench queue`: the CPU and memory of waiting callers, and the time to route a call.

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

use crate::harness::centre::{Centre, HOTLINE, Options, TIMEOUT};
use crate::harness::child::ChildProcess;
use crate::harness::engine_only::EngineBench;
use crate::harness::far_end::FarEnd;
use crate::harness::table::{Row, Target};
use crate::harness::{Tools, api_client, log_progress};

// The values of `--only`.
const WAITING_CPU: char = 'a';
const WAITING_MEMORY: char = 'b';
const ROUTING_TIME: char = 'c';

pub(super) fn measure(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    if options.includes_part(WAITING_CPU) || options.includes_part(WAITING_MEMORY) {
        measure_waiting(tools, options, rows)?;
    }
    if options.includes_part(ROUTING_TIME) {
        measure_routing(tools, options, rows)?;
    }
    Ok(())
}

fn measure_waiting(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    let count = options.run_length().full_or_quick(500, 50);
    log_progress(&format!("{count} waiting callers"));
    let centre = Centre::start(tools, 1)?;
    let command =
        format!("callers --listen {} --sip {} --hotline {HOTLINE}", centre.trunk, centre.node.sip);
    let log = tools.out_dir.join("callers.log");
    let mut callers =
        ChildProcess::start_and_wait("the carrier", &tools.bench, command.split(' '), &log)?;
    let (kb, detail) = centre.marginal_kb(count, |count| {
        callers.send_line(&format!("dial {count}"))?;
        callers.wait_for("answered", TIMEOUT).map(drop)
    })?;
    let waiting =
        &api_client::get(centre.node.http, "/api/v1/wallboard")?.0["queues"][0]["waiting"];
    ensure!(*waiting == count, "{waiting} of {count} callers are waiting");
    if options.includes_part(WAITING_MEMORY) {
        rows.push(
            Row::new('b', "memory per waiting caller: KB", kb, detail).target(Target::AtMost(40.0)),
        );
    }
    if !options.includes_part(WAITING_CPU) {
        return Ok(());
    }
    let (node_percent, detail) = centre.cpu_percent(&mut callers, options.window())?;
    rows.push(Row::new('a', format!("{count} waiting callers: % of a core"), node_percent, detail));
    drop((centre, callers));

    log_progress("the bare loop");
    let mut callees = FarEnd::start(tools)?;
    // The carrier polls too. Waking a blocked receiver would inflate the baseline.
    callees.send_command("poll")?;
    let (bare_loop_percent, detail) =
        EngineBench { tools, callees: &mut callees }.bare_percent(count, options.window())?;
    rows.push(Row::new('a', "the bare packet loop: % of a core", bare_loop_percent, detail));
    rows.push(
        Row::new('a', "waiting callers ÷ bare loop", node_percent / bare_loop_percent, Value::Null)
            .target(Target::AtMost(1.5)),
    );
    Ok(())
}

fn measure_routing(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    log_progress("routing with 1,000 agents and 500 waiting callers");
    let decisions = options.run_length().full_or_quick(2_000, 200);
    let command = format!("routing --agents 1000 --callers 500 --decisions {decisions}");
    let log = tools.out_dir.join("routing.log");
    let program = ChildProcess::start("the ACD", &tools.bench, command.split(' '), &log)?;
    let report = program.wait_for("routed", TIMEOUT)?;
    for result in report["strategies"].as_array().context("no strategy was timed")? {
        let p99 = |scenario: &str| result[scenario]["p99_ms"].as_f64().context("p99_ms is missing");
        let worst_p99_ms = p99("all_busy")?.max(p99("all_free")?);
        let label = format!("routing, {}: p99 ms", result["strategy"].as_str().unwrap_or_default());
        rows.push(Row::new('c', label, worst_p99_ms, result.clone()).target(Target::AtMost(1.0)));
    }
    Ok(())
}
