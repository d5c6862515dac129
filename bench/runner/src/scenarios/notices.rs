//! `bench notices`: the cost, the rate and the packet spacing of voice notifications (notices).

use anyhow::{Result, bail};
use serde_json::Value;
use xtask::workspace::Workspace;
use xtask::{postgres, provision};

use crate::harness::cost::{Cost, WAKE_UPS_LABEL};
use crate::harness::end_to_end::{self, EndToEndBench};
use crate::harness::engine_only::{ConcurrencyMetrics, EngineBench, Load};
use crate::harness::far_end::FarEnd;
use crate::harness::reference_engine::{PeerOption, ReferenceEngine};
use crate::harness::rounds::Series;
use crate::harness::search::{RateSearch, find_highest_rate};
use crate::harness::table::{Row, Target};
use crate::harness::{NODE_AND_TOOLS, RunLength, Tools, billing, finish, log_progress};

const PARTS: &[char] = &['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

/// Options of `bench notices`.
#[derive(clap::Args)]
pub(super) struct Notices {
    #[command(flatten)]
    peer: PeerOption,
    /// One round, with fewer calls and fewer steps
    #[arg(long)]
    quick: bool,
    /// The number of rounds for (a), (b) and (g) [default: 3], and for (h) [default: 4]
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: Option<u32>,
    /// Only these parts: a, b, c, d, e, f, g, h. (b) includes (a), and (a) includes (g)
    #[arg(long, value_delimiter = ',', value_name = "PART,…")]
    only: Vec<char>,
    /// An empty PostgreSQL database to also measure (c) on; by default a temporary server is
    /// started if PostgreSQL is installed
    #[arg(long, value_name = "URL")]
    postgres: Option<String>,
    /// Use the existing build
    #[arg(long)]
    no_build: bool,
}

impl Notices {
    pub(super) fn run(self, workspace: &Workspace) -> Result<()> {
        if let Some(unknown) = self.only.iter().find(|part| !PARTS.contains(part)) {
            bail!("--only: there is no part `{unknown}`; expected some of a,b,c,d,e,f,g,h");
        }
        provision::ensure(provision::BUILD)?;
        provision::ensure(provision::BENCH)?;
        let targets: &[&str] = if self.no_build { &[] } else { NODE_AND_TOOLS };
        let tools = Tools::build(workspace, targets)?;
        let mut rows = Vec::new();
        let outcome = self.measure(&tools, &mut rows);
        finish(&tools, "notices", rows)?;
        outcome
    }

    fn has_any(&self, parts: &str) -> bool {
        self.only.is_empty() || self.only.iter().any(|part| parts.contains(*part))
    }

    fn run_length(&self) -> RunLength {
        if self.quick { RunLength::Quick } else { RunLength::Full }
    }

    /// Keeps the rows measured so far if a part fails.
    fn measure(&self, tools: &Tools, rows: &mut Vec<Row>) -> Result<()> {
        let reference = if self.has_any("abc") { self.peer.start()? } else { None };
        let mut callees = FarEnd::start(tools)?;
        if self.has_any("abg") {
            rows.extend(self.measure_costs(tools, &mut callees, reference.as_ref())?);
        }
        if self.has_any("de") {
            log_progress("(d) packets, (e) memory");
            let metrics =
                ConcurrencyMetrics { spacing: self.has_any("d"), memory: self.has_any("e") };
            rows.extend(
                EngineBench { tools, callees: &mut callees }
                    .concurrency(self.run_length(), metrics)?,
            );
        }
        if self.has_any("c") {
            rows.extend(self.measure_rates(tools, &mut callees, reference.as_ref())?);
            if self.run_length() == RunLength::Full {
                rows.extend(
                    self.rate_on_postgres(&mut EndToEndBench { tools, callees: &mut callees })?,
                );
            }
        }
        if self.has_any("f") {
            log_progress("(f) requests accepted");
            rows.push(end_to_end::measure_accept_rate(tools, self.run_length())?);
        }
        if self.has_any("h") {
            let load = Load::steady(300.0, 8.0, self.run_length().full_or_quick(500, 100));
            let rounds = self.rounds.unwrap_or(self.run_length().full_or_quick(4, 1));
            let mut bench = EndToEndBench { tools, callees: &mut callees };
            rows.extend(billing::compare(tools, 'h', rounds, |side| {
                bench.billing_cost(load, side)
            })?);
        }
        Ok(())
    }

    /// (a), (b), (g) CPU per notice.
    fn measure_costs<'a>(
        &self,
        tools: &'a Tools,
        callees: &mut FarEnd<'a>,
        reference: Option<&ReferenceEngine>,
    ) -> Result<Vec<Row>> {
        let load = Load::steady(300.0, 8.0, self.run_length().full_or_quick(1_000, 450));
        let [mut bare, mut engine, mut end_to_end, mut reference_costs] = <[Series; 4]>::default();
        let mut counts = Cost::default();
        let rounds = self.rounds.unwrap_or(self.run_length().full_or_quick(3, 1));
        for round in 1..=rounds {
            log_progress(&format!("(a), (b), (g) costs, round {round} of {rounds}"));
            bare.add(EngineBench { tools, callees }.bare_cost(load)?);
            if self.has_any("ab") {
                engine.add(EngineBench { tools, callees }.cost(load)?);
            }
            if self.has_any("b") {
                end_to_end.add(EndToEndBench { tools, callees }.cost(
                    load,
                    None,
                    1,
                    Some(&mut counts),
                )?);
            }
            if let Some(reference) = reference.filter(|_| self.has_any("ab")) {
                reference_costs.add(reference.cost(load, callees)?);
            }
        }
        let ratio =
            |series: Series, part, label, target| Some(series.row(part, label)?.target(target));
        let rows = [
            engine.row('a', "engine: CPU-s per 1,000 notices of 8 s"),
            reference_costs.row('a', "reference: CPU-s per 1,000 notices"),
            ratio(engine.divided_by(&bare), 'a', "engine ÷ bare loop", Target::AtMost(1.5)),
            reference_costs.divided_by(&engine).row('a', "reference ÷ engine"),
            end_to_end.row('b', "request to callback: CPU-s per 1,000 notices"),
            end_to_end.divided_by(&engine).row('b', "request to callback ÷ engine"),
            ratio(
                reference_costs.divided_by(&end_to_end),
                'b',
                "reference ÷ request to callback",
                Target::AtLeast(4.0),
            ),
            counts.control_ms.row('b', "CPU per call outside the media threads: ms"),
            counts.wake_ups.row('b', WAKE_UPS_LABEL).map(|row| row.target(Target::AtMost(25.0))),
            bare.row('g', "bare loop: CPU-s for the packets of 1,000 notices"),
        ];
        let database = counts.database_counts().map(|(label, series)| series.row('b', label));
        Ok(rows.into_iter().chain(database).flatten().collect())
    }

    /// (c) Finds the highest clean rates. The searches alternate, one attempt each.
    fn measure_rates<'a>(
        &self,
        tools: &'a Tools,
        callees: &mut FarEnd<'a>,
        reference: Option<&ReferenceEngine>,
    ) -> Result<Vec<Row>> {
        log_progress("(c) rates");
        let length = self.run_length();
        let steps = [300.0, 450.0, 600.0, 750.0, 900.0, 1_050.0, 1_200.0];
        let mut engine =
            RateSearch::new("engine", length.full_or_quick(&steps[..], &[300.0, 750.0]));
        let mut end_to_end = RateSearch::new("SQLite", self.end_to_end_rates());
        let steps =
            length.full_or_quick(&[150.0, 200.0, 250.0, 300.0, 350.0, 425.0, 500.0][..], &[150.0]);
        let mut reference_search =
            RateSearch::new("reference", if reference.is_some() { steps } else { &[] });
        let mut session = EndToEndBench { tools, callees }.start_for_rates(None)?;
        while !(engine.is_finished() && end_to_end.is_finished() && reference_search.is_finished())
        {
            engine.step(|per_s| EngineBench { tools, callees }.attempt(self.burst(per_s)))?;
            end_to_end.step(|per_s| {
                EndToEndBench { tools, callees }.attempt(&mut session, self.burst(per_s))
            })?;
            if let Some(reference) = reference {
                reference_search.step(|per_s| {
                    reference.attempt(self.burst(per_s), &mut EngineBench { tools, callees })
                })?;
            }
        }
        let (engine, end_to_end, reference_search) =
            (engine.finish(), end_to_end.finish(), reference_search.finish());
        let ratio = |label, value, target| Row::new('c', label, value, Value::Null).target(target);
        let mut rows = vec![
            Row::new('c', "engine, 1 s prompt: clean notices per second", engine.0, engine.1),
            Row::new('c', "request to callback on SQLite: per second", end_to_end.0, end_to_end.1),
        ];
        if engine.0 > 0.0 {
            let label = "request to callback ÷ engine";
            rows.push(ratio(label, end_to_end.0 / engine.0, Target::AtLeast(0.4)));
        }
        if reference.is_some() {
            rows.push(Row::new(
                'c',
                "reference: per second",
                reference_search.0,
                reference_search.1,
            ));
        }
        if reference_search.0 > 0.0 {
            rows.push(ratio(
                "engine ÷ reference",
                engine.0 / reference_search.0,
                Target::AtLeast(3.0),
            ));
        }
        Ok(rows)
    }

    /// Measures the rate on the given database, or else on a temporary server. Returns `None` if
    /// neither is available.
    fn rate_on_postgres(&self, end_to_end: &mut EndToEndBench<'_, '_>) -> Result<Option<Row>> {
        log_progress("(c) the rate on PostgreSQL");
        let server;
        let (name, url) = if let Some(url) = &self.postgres {
            ("PostgreSQL", url.clone())
        } else if provision::find("initdb").is_some() {
            server = postgres::Server::start()?;
            ("PostgreSQL without fsync", server.url())
        } else {
            eprintln!("  not measured: no --postgres, and no server is installed");
            return Ok(None);
        };
        let mut session = end_to_end.start_for_rates(Some(&url))?;
        let (highest, attempts) = find_highest_rate(name, self.end_to_end_rates(), |per_s| {
            end_to_end.attempt(&mut session, self.burst(per_s))
        })?;
        let label = format!("request to callback on {name}: per second");
        Ok(Some(Row::new('c', label, highest, attempts)))
    }

    fn end_to_end_rates(&self) -> &'static [f64] {
        const FULL: &[f64] = &[75.0, 150.0, 225.0, 300.0, 375.0, 450.0, 525.0, 600.0, 750.0];
        self.run_length().full_or_quick(FULL, &[150.0, 300.0])
    }

    /// Returns a few seconds of short notices at this rate.
    fn burst(&self, per_s: f64) -> Load {
        Load {
            calls: (per_s * self.run_length().full_or_quick(6.0, 4.0)) as u32,
            per_s,
            prompt_s: 1.0,
        }
    }
}
