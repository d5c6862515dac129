//! `bench cluster`: (a) the CPU per call of three nodes against one, and (b) the takeover time.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use serde_json::json;

use super::alone::Load;
use super::callees::Callees;
use super::centre::Options;
use super::node::{Node, SetUp};
use super::rounds::Series;
use super::table::{Aim, Row};
use super::whole::Whole;
use super::{Tools, say};
use crate::postgres::Server;
use crate::provision;

const NODES: u8 = 3;
/// The calls that the killed node has.
const ORPHANS: u32 = 30;
/// Less than the 120 s for which the callees wait for a BYE.
const TIMEOUT: Duration = Duration::from_secs(115);

pub(super) fn measure(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    provision::ensure(provision::BENCH)?;
    provision::ensure(&[provision::POSTGRES])?;
    let mut callees = Callees::start(tools)?;
    if options.has('a') {
        rows.extend(costs(&mut Whole { tools, callees: &mut callees }, options)?);
    }
    if options.has('b') {
        say("(b) takeover");
        rows.push(takeover(tools, &mut callees)?);
    }
    Ok(())
}

fn costs(whole: &mut Whole<'_, '_>, options: &Options) -> Result<Vec<Row>> {
    let (concurrent, calls, rounds) = options.length().of((300.0, 900, 3), (30.0, 45, 1));
    let all = Load::steady(concurrent, 8.0, calls);
    let third = Load::steady(concurrent / f64::from(NODES), 8.0, calls / u32::from(NODES));
    let [mut one, mut three, mut light] = <[Series; 3]>::default();
    for round in 1..=rounds {
        say(&format!("(a) costs, round {round} of {rounds}"));
        for (series, load, nodes) in
            [(&mut one, all, 1), (&mut three, all, NODES), (&mut light, third, 1)]
        {
            let database = Server::start()?;
            series.add(whole.cost(load, Some(&database.url()), nodes)?);
        }
    }
    let same_load = three.over(&one).row('a', "three nodes ÷ one, same total load");
    let rows = [
        one.row('a', "one node: CPU-s per 1,000 notices"),
        three.row('a', "three nodes: CPU-s per 1,000 notices"),
        same_load.map(|row| row.aim(Aim::AtMost(1.15))),
        three.over(&light).row('a', "three nodes ÷ one, same load per node"),
    ];
    Ok(rows.into_iter().flatten().collect())
}

fn takeover(tools: &Tools, callees: &mut Callees<'_>) -> Result<Row> {
    let database = Server::start()?;
    let url = database.url();
    let answering = callees.answer(ORPHANS)?;
    let set_up =
        SetUp { database: Some(&url), trunk: answering.at, trunk_calls: None, prompt_s: 300.0 };
    // The others join later, so that the first node has all the calls.
    let mut node = Node::start(tools, &set_up)?;
    node.customer.tell(&format!("{ORPHANS} 20 13800 -"))?;
    wait_until("all callees hear audio", || Ok(callees.heard()?["streams"] == ORPHANS))?;
    let _others = (1..NODES).map(|index| node.join(tools, index)).collect::<Result<Vec<_>>>()?;
    ensure!(answering.so_far()?.ended_well == 0, "a call ended before its node was killed");
    let killed = Instant::now();
    node.kill_first();
    wait_until("all callees have a BYE", || {
        // sipp may be writing the file.
        Ok(answering.so_far().is_ok_and(|seen| seen.ended_well == u64::from(ORPHANS)))
    })?;
    let what = "from kill -9 until the node's last call is hung up, s";
    let row = Row::new('b', what, killed.elapsed().as_secs_f64(), json!({ "calls": ORPHANS }));
    Ok(row.aim(Aim::AtMost(35.0)))
}

fn wait_until(what: &str, mut is_so: impl FnMut() -> Result<bool>) -> Result<()> {
    let start = Instant::now();
    while !is_so()? {
        ensure!(start.elapsed() < TIMEOUT, "not within {} s: {what}", TIMEOUT.as_secs());
        std::thread::sleep(Duration::from_millis(100));
    }
    Ok(())
}
