//! `bench quality`: speech quality in recorded three-party calls over impaired networks.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use xtask::workspace::Workspace;
use xtask::{packages, provision};

use super::bridge::Conversations;
use crate::harness::child::ChildProcess;
use crate::harness::network::{FRAME_MS, Network};
use crate::harness::reference_engine::{PeerOption, ReferenceEngine};
use crate::harness::rounds::Series;
use crate::harness::table::{Row, Target};
use crate::harness::{Tools, far_end, finish, log_progress};

/// 3 s of silence, in which a jitter buffer can adapt to the network.
const LEAD_FRAMES: u32 = 150;
/// 14 s of speech.
const SPEECH_FRAMES: u32 = 700;
/// 1 s of silence, in which the end of the speech arrives.
const TAIL_FRAMES: u32 = 50;
/// The limit on a clean network.
const MAX_MIXER_DELAY_MS: f64 = 60.0;
/// A sender that is more than one frame late adds an impairment of its own.
const MAX_SENDER_LATENESS_MS: f64 = FRAME_MS;
/// With more concurrent calls, the reference engine's scores would reflect a shortage of CPU.
const MAX_REFERENCE_CALLS: usize = 8;
const TIMEOUT: Duration = Duration::from_secs(600);

/// A network with its lowest acceptable PESQ scores.
struct Case {
    part: char,
    name: &'static str,
    network: Network,
    min_listener_pesq: f64,
    min_recording_pesq: f64,
}

const CASES: [Case; 4] = [
    Case {
        part: 'a',
        name: "clean",
        network: Network::Clean,
        min_listener_pesq: 4.42,
        min_recording_pesq: 4.44,
    },
    Case {
        part: 'b',
        name: "jitter",
        network: Network::Jitter,
        min_listener_pesq: 4.42,
        min_recording_pesq: 4.44,
    },
    Case {
        part: 'c',
        name: "Wi-Fi stalls",
        network: Network::Stalls,
        min_listener_pesq: 3.8,
        min_recording_pesq: 4.35,
    },
    Case {
        part: 'd',
        name: "3 % loss",
        network: Network::Loss,
        min_listener_pesq: 3.5,
        min_recording_pesq: 3.5,
    },
];

/// Options of `bench quality`.
#[derive(clap::Args)]
pub(super) struct Quality {
    #[command(flatten)]
    peer: PeerOption,
    /// Calls per network, each with its own speech and impairment
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u32).range(1..=25))]
    seeds: u32,
    /// Use the existing build
    #[arg(long)]
    no_build: bool,
}

impl Quality {
    pub(super) fn run(self, workspace: &Workspace) -> Result<()> {
        provision::ensure(provision::BUILD)?;
        provision::ensure(provision::PESQ)?;
        let folder = workspace.root().join("bench/quality");
        let python = packages::python(workspace, &folder.join("requirements.txt"))?;
        let targets: &[&str] = if self.no_build { &[] } else { &["--bin", "yunling-bench"] };
        let tools = Tools::build(workspace, targets)?;
        let parties = |calls: &[Value]| {
            let plan = tools.out_dir.join("quality_plan.json");
            std::fs::write(&plan, build_plan(workspace.root(), calls).to_string())
                .with_context(|| format!("cannot write {}", plan.display()))?;
            let arguments = [Path::new("-B"), &folder.join("main.py"), &plan];
            Parties::start(
                &python.join("bin/python"),
                &arguments,
                tools.out_dir.join("quality.log"),
            )
        };
        let calls = self.calls();
        let mut reference_scores = None;
        if let Some(reference) = self.peer.start()? {
            let scores: &mut Scores = reference_scores.get_or_insert_default();
            for calls in calls.chunks(MAX_REFERENCE_CALLS) {
                scores.append(run_on_reference(&reference, parties(calls)?, calls.len() as u32)?);
            }
        }
        let ours = run_on_engine(&tools, parties(&calls)?, calls.len() as u32)?;
        finish(&tools, "quality", rows(&ours, reference_scores.as_ref())?)
    }

    /// Ordered by seed, then by case.
    fn calls(&self) -> Vec<Value> {
        let frames = LEAD_FRAMES + SPEECH_FRAMES + TAIL_FRAMES;
        // Spread over one frame, to sample every phase of the mixer's clock.
        let step_ms = FRAME_MS / f64::from(self.seeds) / CASES.len() as f64;
        let call = |(index, (seed, case)): (usize, (u32, &Case))| {
            json!({
                "seed": seed,
                "offset_ms": index as f64 * step_ms,
                "delays_ms": case.network.delays_ms(seed.into(), frames),
            })
        };
        let pairs = (1..=self.seeds).flat_map(|seed| CASES.iter().map(move |case| (seed, case)));
        pairs.enumerate().map(call).collect()
    }
}

/// The input of `main.py`.
fn build_plan(root: &Path, calls: &[Value]) -> Value {
    json!({
        "ip": far_end::MEDIA_IP,
        "phrases": root.join("platform/assets/packs/zh/phrases"),
        "lead_frames": LEAD_FRAMES,
        "speech_frames": SPEECH_FRAMES,
        "calls": calls,
    })
}

fn run_on_engine(tools: &Tools, mut parties: Parties, calls: u32) -> Result<Scores> {
    log_progress(&format!("{calls} calls on the engine"));
    let folder = tools.out_dir.join("recordings");
    let sides = (parties.speakers.as_str(), parties.listeners.as_str());
    let conversations = Conversations::start(tools, sides, calls, 3, Some(&folder))?;
    let lateness_ms = parties.send_speech()?;
    conversations.end()?;
    parties.score(&folder, lateness_ms)
}

fn run_on_reference(
    reference: &ReferenceEngine,
    mut parties: Parties,
    calls: u32,
) -> Result<Scores> {
    log_progress(&format!("{calls} calls on the reference engine"));
    let folder = reference.start_conferences((&parties.speakers, &parties.listeners), calls)?;
    let lateness_ms = parties.send_speech()?;
    reference.hang_up()?;
    parties.score(&folder, lateness_ms)
}

/// The process that answers the calls, speaks, and computes the scores.
struct Parties {
    process: ChildProcess,
    log: PathBuf,
    speakers: String,
    listeners: String,
}

impl Parties {
    fn start(python: &Path, arguments: &[&Path], log: PathBuf) -> Result<Self> {
        let process = ChildProcess::start("main.py", python, arguments, &log)?;
        let mut parties = Self { process, log, speakers: String::new(), listeners: String::new() };
        let ready = parties.wait_for("ready")?;
        let address = |side: &str| ready[side].as_str().context("main.py reported no address");
        parties.speakers = address("speakers")?.to_owned();
        parties.listeners = address("listeners")?.to_owned();
        Ok(parties)
    }

    fn wait_for(&self, step: &str) -> Result<Value> {
        let line = self.process.wait_for(step, TIMEOUT);
        line.with_context(|| format!("the parties failed; see {}", self.log.display()))
    }

    /// Sends the speech. Returns the worst lateness of a sent packet, in milliseconds.
    fn send_speech(&mut self) -> Result<f64> {
        self.process.send_line("talk")?;
        self.wait_for("spoken")?["lateness_ms"].as_f64().context("main.py reported no lateness")
    }

    fn score(mut self, recordings: &Path, lateness_ms: f64) -> Result<Scores> {
        self.process.send_line(&recordings.to_string_lossy())?;
        let calls = serde_json::from_value(self.wait_for("scored")?["calls"].take())?;
        Ok(Scores { calls, lateness_ms })
    }
}

/// One engine's results.
#[derive(Default)]
struct Scores {
    /// In the order of the plan.
    calls: Vec<Value>,
    lateness_ms: f64,
}

impl Scores {
    fn append(&mut self, other: Self) {
        self.calls.extend(other.calls);
        self.lateness_ms = self.lateness_ms.max(other.lateness_ms);
    }

    /// Returns one metric of a case, with a value for each seed.
    fn series(&self, case: usize, metric: &str) -> Result<Series> {
        let mut series = Series::default();
        for call in self.calls.iter().skip(case).step_by(CASES.len()) {
            let value = call[metric].as_f64().with_context(|| format!("no {metric} in {call}"))?;
            series.add((value, call.clone()));
        }
        Ok(series)
    }
}

fn rows(ours: &Scores, reference: Option<&Scores>) -> Result<Vec<Row>> {
    let mut rows = Vec::new();
    for (index, case) in CASES.iter().enumerate() {
        let row = |metric: &str, label: &str| {
            let series = ours.series(index, metric)?;
            let (low, high) = series.range();
            let label = format!("{}: {label} ({low:.2} to {high:.2})", case.name);
            let reference =
                reference.map(|reference| reference.series(index, metric)).transpose()?;
            let row = series.row(case.part, &label).context("no call was scored")?;
            anyhow::Ok(row.reference(reference.and_then(|reference| reference.median())))
        };
        rows.push(
            row("heard", "PESQ, third party")?.target(Target::AtLeast(case.min_listener_pesq)),
        );
        rows.push(
            row("recorded", "PESQ, recording")?.target(Target::AtLeast(case.min_recording_pesq)),
        );
        let delay = row("delay_ms", "delay, ms")?;
        let is_clean = case.network == Network::Clean;
        rows.push(if is_clean { delay.target(Target::AtMost(MAX_MIXER_DELAY_MS)) } else { delay });
    }
    rows.extend(ours.series(0, "g711")?.row('e', "PESQ of G.711 alone"));
    let lateness = Row::new('e', "the sender's worst lateness, ms", ours.lateness_ms, Value::Null);
    rows.push(
        lateness
            .target(Target::AtMost(MAX_SENDER_LATENESS_MS))
            .reference(reference.map(|scores| scores.lateness_ms)),
    );
    Ok(rows)
}
