//! `bench streams`: the delay between RTP and a media stream's WebSocket, in each direction.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};

use super::callees::{Callees, Codec, Media};
use super::centre::{Options, TIMEOUT};
use super::child::Program;
use super::node::{APPID, CUSTOMER, Platform, SetUp, free_tcp};
use super::table::{Aim, Row};
use super::{Tools, ask, say};
use crate::provision;

const LIMIT_MS: f64 = 40.0;
/// A run that loses more audio than this would understate the delay.
const MIN_RECEIVED: f64 = 0.95;
const WARM_UP: Duration = Duration::from_secs(2);

pub(super) fn measure(tools: &Tools, options: &Options, rows: &mut Vec<Row>) -> Result<()> {
    provision::ensure(provision::BENCH)?;
    let count: u32 = options.length().of(100, 20);
    say(&format!("{count} two-way streams"));
    let address = free_tcp(CUSTOMER)?;
    let (arguments, log) = (["bot", "--listen", &address.to_string()], tools.out.join("bot.log"));
    let mut bot = Program::ready("the bot", &tools.bench, arguments, &log)?;
    // µ-law, so that the times in the payloads survive.
    let mut phones = Callees::side(tools, "callee", Media::Talker)?;
    phones.speaks(Codec::Pcmu);
    phones.tell("pcmu")?;
    let answering = phones.answer(count)?;
    let stream = json!({ "url": format!("ws://{address}"), "next": ["end"], "otherwise": "end" });
    let steps = json!({ "bot": { "stream": stream }, "end": { "hang_up": {} } });
    let flows = [("flows", json!([{ "name": "bot", "start": "bot", "steps": steps }]))];
    let set_up = SetUp { database: None, trunk: answering.at, trunk_calls: None, prompt_s: 1.0 };
    let node = Platform::start_with(tools, &set_up, free_tcp(CUSTOMER)?, &flows)?;
    for index in 0..count {
        let call = json!({ "appSid": APPID, "flow": "bot", "to": format!("138{index:08}") });
        ask::post(node.http, "/api/v1/flow-calls", &call)?;
    }
    let deadline = Instant::now() + TIMEOUT;
    while report(&mut bot)?["streams"] != count {
        ensure!(Instant::now() < deadline, "not all streams were connected");
        std::thread::sleep(Duration::from_millis(100));
    }
    std::thread::sleep(WARM_UP);
    phones.tell("talk")?;
    std::thread::sleep(WARM_UP);
    bot.tell("reset")?;
    phones.reset()?;
    let before = node.usage()?;
    std::thread::sleep(options.window() * 2);
    let (at_bot, at_phones, spent) = (report(&mut bot)?, phones.heard()?, node.usage()? - before);
    ensure!(at_bot["streams"] == count, "a stream broke: {at_bot}");

    let figure = |value: &Value| value.as_f64().context("a figure is missing");
    let delays = &at_bot["delays"];
    let directions = [
        ('a', "caller to server", &delays["p99_ms"], &delays["count"], &at_phones, delays),
        (
            'b',
            "server to caller",
            &at_phones["round_trip_p99_ms"],
            &at_phones["returned"],
            &at_bot,
            &at_phones,
        ),
    ];
    for (part, name, p99, received, sender, detail) in directions {
        let share = figure(received)? / figure(&sender["sent"])?;
        ensure!(share >= MIN_RECEIVED, "{name}: only {:.0}% of the audio arrived", 100.0 * share);
        let what = format!("{count} streams, {name}: p99 ms");
        rows.push(Row::new(part, what, figure(p99)?, detail.clone()).aim(Aim::AtMost(LIMIT_MS)));
    }
    rows.push(Row::new(
        'c',
        format!("{count} streams: % of a core"),
        100.0 * spent.share(),
        Value::Null,
    ));
    Ok(())
}

fn report(bot: &mut Program) -> Result<Value> {
    bot.tell("report")?;
    bot.wait_for("report", TIMEOUT)
}
