//! `bench streams`: the delay between RTP and a media stream's WebSocket, in each direction.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use xtask::provision;

use crate::harness::centre::{Options, TIMEOUT};
use crate::harness::child::ChildProcess;
use crate::harness::far_end::{Codec, FarEnd, MediaMode};
use crate::harness::node::{APPID, CUSTOMER_IP, NodeProcess, NodeSetup, free_tcp};
use crate::harness::table::{Row, Target};
use crate::harness::{Tools, api_client, log_progress};

const TARGET_P99_MS: f64 = 40.0;
/// A run that loses more audio than this would understate the delay.
const MIN_RECEIVED_SHARE: f64 = 0.95;
const WARM_UP: Duration = Duration::from_secs(2);

pub(super) fn measure(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    provision::ensure(provision::BENCH)?;
    let count: u32 = options.run_length().full_or_quick(100, 20);
    log_progress(&format!("{count} two-way streams"));
    let address = free_tcp(CUSTOMER_IP)?;
    let (arguments, log) =
        (["bot", "--listen", &address.to_string()], tools.out_dir.join("bot.log"));
    let mut bot = ChildProcess::start_and_wait("the bot", &tools.bench, arguments, &log)?;
    // µ-law, so that the timestamps in the payloads are not transcoded.
    let mut phones = FarEnd::start_named(tools, "callee", MediaMode::Talker)?;
    phones.set_codec(Codec::Pcmu);
    phones.send_command("pcmu")?;
    let sipp = phones.answer(count)?;
    let stream = json!({ "url": format!("ws://{address}"), "next": ["end"], "otherwise": "end" });
    let steps = json!({ "bot": { "stream": stream }, "end": { "hang_up": {} } });
    let flows = [("flows", json!([{ "name": "bot", "start": "bot", "steps": steps }]))];
    let setup = NodeSetup { database: None, trunk: sipp.address, trunk_calls: None, prompt_s: 1.0 };
    let node = NodeProcess::start_with(tools, &setup, free_tcp(CUSTOMER_IP)?, &flows)?;
    for index in 0..count {
        let call = json!({ "appSid": APPID, "flow": "bot", "to": format!("138{index:08}") });
        api_client::post(node.http, "/api/v1/flow-calls", &call)?;
    }
    let deadline = Instant::now() + TIMEOUT;
    while report(&mut bot)?["streams"] != count {
        ensure!(Instant::now() < deadline, "not all streams were connected");
        std::thread::sleep(Duration::from_millis(100));
    }
    std::thread::sleep(WARM_UP);
    phones.send_command("talk")?;
    std::thread::sleep(WARM_UP);
    bot.send_line("reset")?;
    phones.reset()?;
    let before = node.usage()?;
    std::thread::sleep(options.window() * 2);
    let (bot_stats, phone_stats, cpu) =
        (report(&mut bot)?, phones.media_stats()?, node.usage()? - before);
    ensure!(bot_stats["streams"] == count, "a stream broke: {bot_stats}");

    let number = |value: &Value| value.as_f64().context("a measurement is missing");
    let delays = &bot_stats["delays"];
    let directions = [
        ('a', "caller to server", &delays["p99_ms"], &delays["count"], &phone_stats, delays),
        (
            'b',
            "server to caller",
            &phone_stats["round_trip_p99_ms"],
            &phone_stats["returned"],
            &bot_stats,
            &phone_stats,
        ),
    ];
    for (part, name, p99, received, sender, detail) in directions {
        let share = number(received)? / number(&sender["sent"])?;
        ensure!(
            share >= MIN_RECEIVED_SHARE,
            "{name}: only {:.0}% of the audio arrived",
            100.0 * share
        );
        let label = format!("{count} streams, {name}: p99 ms");
        rows.push(
            Row::new(part, label, number(p99)?, detail.clone())
                .target(Target::AtMost(TARGET_P99_MS)),
        );
    }
    rows.push(Row::new(
        'c',
        format!("{count} streams: % of a core"),
        100.0 * cpu.core_share(),
        Value::Null,
    ));
    Ok(())
}

fn report(bot: &mut ChildProcess) -> Result<Value> {
    bot.send_line("report")?;
    bot.wait_for("report", TIMEOUT)
}
