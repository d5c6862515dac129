//! `bench queue`: the CPU and memory of waiting callers, and the time to route a call.

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

use super::alone::Alone;
use super::callees::Callees;
use super::centre::{Centre, HOTLINE, Options, TIMEOUT};
use super::child::Program;
use super::table::{Aim, Row};
use super::{Tools, ask, say};

pub(super) fn measure(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    if options.has('a') || options.has('b') {
        waiting(tools, options, rows)?;
    }
    if options.has('c') {
        routing(tools, options, rows)?;
    }
    Ok(())
}

fn waiting(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    let count = options.length().of(500, 50);
    say(&format!("{count} waiting callers"));
    let centre = Centre::start(tools, 1)?;
    let command =
        format!("callers --listen {} --sip {} --hotline {HOTLINE}", centre.trunk, centre.node.sip);
    let log = tools.out.join("callers.log");
    let mut callers = Program::ready("the carrier", &tools.bench, command.split(' '), &log)?;
    let (kb, detail) = centre.marginal_kb(count, |count| {
        callers.tell(&format!("dial {count}"))?;
        callers.wait_for("answered", TIMEOUT).map(drop)
    })?;
    let waiting = &ask::get(centre.node.http, "/api/v1/wallboard")?.0["queues"][0]["waiting"];
    ensure!(*waiting == count, "{waiting} of {count} callers are waiting");
    if options.has('b') {
        rows.push(
            Row::new('b', "memory per waiting caller: KB", kb, detail).aim(Aim::AtMost(40.0)),
        );
    }
    if !options.has('a') {
        return Ok(());
    }
    let (node, detail) = centre.cpu_percent(&mut callers, options.window())?;
    rows.push(Row::new('a', format!("{count} waiting callers: % of a core"), node, detail));
    drop((centre, callers));

    say("the bare loop");
    let mut callees = Callees::start(tools)?;
    // The carrier polls too. Waking a blocked receiver would inflate the baseline.
    callees.tell("poll")?;
    let (bare, detail) =
        Alone { tools, callees: &mut callees }.bare_percent(count, options.window())?;
    rows.push(Row::new('a', "the bare packet loop: % of a core", bare, detail));
    rows.push(
        Row::new('a', "waiting callers ÷ bare loop", node / bare, Value::Null)
            .aim(Aim::AtMost(1.5)),
    );
    Ok(())
}

fn routing(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    say("routing with 1,000 agents and 500 waiting callers");
    let decisions = options.length().of(2_000, 200);
    let command = format!("routing --agents 1000 --callers 500 --decisions {decisions}");
    let log = tools.out.join("routing.log");
    let program = Program::start("the ACD", &tools.bench, command.split(' '), &log)?;
    let routed = program.wait_for("routed", TIMEOUT)?;
    for seen in routed["strategies"].as_array().context("no strategy was timed")? {
        let p99 = |scenario: &str| seen[scenario]["p99_ms"].as_f64().context("p99_ms is missing");
        let slower = p99("all_busy")?.max(p99("all_free")?);
        let what = format!("routing, {}: p99 ms", seen["strategy"].as_str().unwrap_or_default());
        rows.push(Row::new('c', what, slower, seen.clone()).aim(Aim::AtMost(1.0)));
    }
    Ok(())
}
