//! `bench cluster`: (a) the CPU per call of three nodes against one, and (b) the takeover time.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use serde_json::json;
use xtask::postgres::Server;
use xtask::provision;

use crate::harness::centre::Options;
use crate::harness::end_to_end::EndToEndBench;
use crate::harness::engine_only::Load;
use crate::harness::far_end::FarEnd;
use crate::harness::node::{NodeSetup, Testbed};
use crate::harness::rounds::Series;
use crate::harness::table::{Row, Target};
use crate::harness::{Tools, log_progress};

// The values of `--only`.
const CPU_PER_CALL: char = 'a';
const TAKEOVER_TIME: char = 'b';

const NODES: u8 = 3;
/// The number of calls on the node that is killed.
const ORPHANED_CALLS: u32 = 30;
/// Less than the 120 s for which the callees wait for a BYE.
const TIMEOUT: Duration = Duration::from_secs(115);

pub(super) fn measure(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    provision::ensure(provision::BENCH)?;
    provision::ensure(&[provision::POSTGRES])?;
    let mut callees = FarEnd::start(tools)?;
    if options.includes_part(CPU_PER_CALL) {
        rows.extend(measure_costs(&mut EndToEndBench { tools, callees: &mut callees }, options)?);
    }
    if options.includes_part(TAKEOVER_TIME) {
        log_progress("(b) takeover");
        rows.push(measure_takeover(tools, &mut callees)?);
    }
    Ok(())
}

fn measure_costs(bench: &mut EndToEndBench<'_, '_>, options: &Options) -> Result<Vec<Row>> {
    let (concurrent, calls, rounds) =
        options.run_length().full_or_quick((300.0, 900, 3), (30.0, 45, 1));
    let full_load = Load::steady(concurrent, 8.0, calls);
    let third_of_load = Load::steady(concurrent / f64::from(NODES), 8.0, calls / u32::from(NODES));
    let [mut one_node, mut three_nodes, mut one_node_light_load] = <[Series; 3]>::default();
    for round in 1..=rounds {
        log_progress(&format!("(a) costs, round {round} of {rounds}"));
        for (series, load, nodes) in [
            (&mut one_node, full_load, 1),
            (&mut three_nodes, full_load, NODES),
            (&mut one_node_light_load, third_of_load, 1),
        ] {
            let database = Server::start()?;
            series.add(bench.cost(load, Some(&database.url()), nodes, None)?);
        }
    }
    let same_load =
        three_nodes.divided_by(&one_node).row('a', "three nodes ÷ one, same total load");
    let rows = [
        one_node.row('a', "one node: CPU-s per 1,000 notices"),
        three_nodes.row('a', "three nodes: CPU-s per 1,000 notices"),
        same_load.map(|row| row.target(Target::AtMost(1.15))),
        three_nodes
            .divided_by(&one_node_light_load)
            .row('a', "three nodes ÷ one, same load per node"),
    ];
    Ok(rows.into_iter().flatten().collect())
}

fn measure_takeover(tools: &Tools, callees: &mut FarEnd<'_>) -> Result<Row> {
    let database = Server::start()?;
    let url = database.url();
    let sipp = callees.answer(ORPHANED_CALLS)?;
    let setup =
        NodeSetup { database: Some(&url), trunk: sipp.address, trunk_calls: None, prompt_s: 300.0 };
    // The others join later, so that the first node has all the calls.
    let mut testbed = Testbed::start(tools, &setup)?;
    testbed.customer.send_line(&format!("{ORPHANED_CALLS} 20 13800 -"))?;
    wait_until("all callees receive audio", || {
        Ok(callees.media_stats()?["streams"] == ORPHANED_CALLS)
    })?;
    let _others = (1..NODES).map(|index| testbed.join(tools, index)).collect::<Result<Vec<_>>>()?;
    ensure!(sipp.stats()?.successful == 0, "a call ended before its node was killed");
    let killed_at = Instant::now();
    testbed.kill_first();
    wait_until("all callees receive a BYE", || {
        // sipp may be writing the file.
        Ok(sipp.stats().is_ok_and(|stats| stats.successful == u64::from(ORPHANED_CALLS)))
    })?;
    let label = "from kill -9 until the node's last call is hung up, s";
    let row =
        Row::new('b', label, killed_at.elapsed().as_secs_f64(), json!({ "calls": ORPHANED_CALLS }));
    Ok(row.target(Target::AtMost(35.0)))
}

fn wait_until(description: &str, mut condition: impl FnMut() -> Result<bool>) -> Result<()> {
    let start = Instant::now();
    while !condition()? {
        ensure!(
            start.elapsed() < TIMEOUT,
            "timed out after {} s waiting until {description}",
            TIMEOUT.as_secs()
        );
        std::thread::sleep(Duration::from_millis(100));
    }
    Ok(())
}
