//! `bench notices`: the cost, the rate and the packet spacing of voice notices.

use std::path::PathBuf;

use anyhow::{Result, bail};
use serde_json::Value;

use super::alone::{Alone, Load, Wanted};
use super::callees::Callees;
use super::peer::Peer;
use super::rounds::Series;
use super::search::Search;
use super::table::{Aim, Row};
use super::whole::{self, Whole};
use super::{Length, NODE_AND_TOOLS, Tools, finish, say};
use crate::workspace::Workspace;
use crate::{postgres, provision};

const PARTS: &[char] = &['a', 'b', 'c', 'd', 'e', 'f', 'g'];

/// Options of `bench notices`.
#[derive(clap::Args)]
pub(super) struct Notices {
    /// A folder with another engine's scripts; its runs alternate with ours
    #[arg(long, value_name = "DIR")]
    peer: Option<PathBuf>,
    /// One round, with fewer calls and fewer steps
    #[arg(long)]
    quick: bool,
    /// Only these parts: a, b, c, d, e, f, g. (b) includes (a), and (a) includes (g)
    #[arg(long, value_delimiter = ',', value_name = "PART,…")]
    only: Vec<char>,
    /// A PostgreSQL database to measure (c) on besides, empty; without it a throwaway server is
    /// started where one is installed
    #[arg(long, value_name = "URL")]
    postgres: Option<String>,
    /// Measure what was built before
    #[arg(long)]
    no_build: bool,
}

impl Notices {
    pub(super) fn run(self, workspace: &Workspace) -> Result<()> {
        if let Some(unknown) = self.only.iter().find(|part| !PARTS.contains(part)) {
            bail!("--only: there is no part `{unknown}`; expected some of a,b,c,d,e,f,g");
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

    fn length(&self) -> Length {
        if self.quick { Length::Quick } else { Length::Full }
    }

    /// Rows that were measured before a part failed are kept.
    fn measure(&self, tools: &Tools, rows: &mut Vec<Row>) -> Result<()> {
        let folder = self.peer.as_deref().filter(|_| self.has_any("abc"));
        let peer = folder.map(|folder| Peer::start(folder, &tools.out)).transpose()?;
        let mut callees = Callees::start(tools)?;
        if self.has_any("abg") {
            rows.extend(self.costs(tools, &mut callees, peer.as_ref())?);
        }
        if self.has_any("de") {
            say("(d) packets, (e) memory");
            let wanted = Wanted { spacing: self.has_any("d"), memory: self.has_any("e") };
            rows.extend(Alone { tools, callees: &mut callees }.concurrency(self.length(), wanted)?);
        }
        if self.has_any("c") {
            rows.extend(self.rates(tools, &mut callees, peer.as_ref())?);
            if self.length() == Length::Full {
                rows.extend(self.rate_on_postgres(&mut Whole { tools, callees: &mut callees })?);
            }
        }
        if self.has_any("f") {
            say("(f) requests accepted");
            rows.push(whole::accepted(tools, self.length())?);
        }
        Ok(())
    }

    /// (a), (b), (g) CPU per notice.
    fn costs<'a>(
        &self,
        tools: &'a Tools,
        callees: &mut Callees<'a>,
        peer: Option<&Peer>,
    ) -> Result<Vec<Row>> {
        let load = Load::steady(300.0, 8.0, self.length().of(1_000, 450));
        let [mut bare, mut engine, mut whole, mut other] = <[Series; 4]>::default();
        let rounds = self.length().of(3, 1);
        for round in 1..=rounds {
            say(&format!("(a), (b), (g) costs, round {round} of {rounds}"));
            bare.add(Alone { tools, callees }.bare_cost(load)?);
            if self.has_any("ab") {
                engine.add(Alone { tools, callees }.cost(load)?);
            }
            if self.has_any("b") {
                whole.add(Whole { tools, callees }.cost(load, None, 1)?);
            }
            if let Some(peer) = peer.filter(|_| self.has_any("ab")) {
                other.add(peer.cost(load)?);
            }
        }
        let ratio = |series: Series, part, what, aim| Some(series.row(part, what)?.aim(aim));
        let rows = [
            engine.row('a', "engine: CPU-s per 1,000 notices of 8 s"),
            other.row('a', "peer: CPU-s per 1,000 notices"),
            ratio(engine.over(&bare), 'a', "engine ÷ bare loop", Aim::AtMost(1.35)),
            other.over(&engine).row('a', "peer ÷ engine"),
            whole.row('b', "request to callback: CPU-s per 1,000 notices"),
            ratio(whole.over(&engine), 'b', "request to callback ÷ engine", Aim::AtMost(1.4)),
            ratio(other.over(&whole), 'b', "peer ÷ request to callback", Aim::AtLeast(4.0)),
            bare.row('g', "bare loop: CPU-s for the packets of 1,000 notices"),
        ];
        Ok(rows.into_iter().flatten().collect())
    }

    /// (c) The highest clean rates. The searches take turns, one attempt each.
    fn rates<'a>(
        &self,
        tools: &'a Tools,
        callees: &mut Callees<'a>,
        peer: Option<&Peer>,
    ) -> Result<Vec<Row>> {
        say("(c) rates");
        let length = self.length();
        let steps = [300.0, 450.0, 600.0, 750.0, 900.0, 1_050.0, 1_200.0];
        let mut engine = Search::new("engine", length.of(&steps[..], &[300.0, 750.0]));
        let mut whole = Search::new("SQLite", self.whole_steps());
        let steps = length.of(&[150.0, 200.0, 250.0, 300.0, 350.0, 425.0, 500.0][..], &[150.0]);
        let mut other = Search::new("peer", if peer.is_some() { steps } else { &[] });
        let mut node = Whole { tools, callees }.start_for_rates(None)?;
        while !(engine.is_over() && whole.is_over() && other.is_over()) {
            engine.step(|per_s| Alone { tools, callees }.attempt(self.burst(per_s)))?;
            whole.step(|per_s| Whole { tools, callees }.attempt(&mut node, self.burst(per_s)))?;
            if let Some(peer) = peer {
                other
                    .step(|per_s| peer.attempt(self.burst(per_s), &mut Alone { tools, callees }))?;
            }
        }
        let (engine, whole, other) = (engine.finish(), whole.finish(), other.finish());
        let ratio = |what, figure, least| Row::new('c', what, figure, Value::Null).aim(least);
        let mut rows = vec![
            Row::new('c', "engine, 1 s prompt: clean notices per second", engine.0, engine.1),
            Row::new('c', "request to callback on SQLite: per second", whole.0, whole.1),
        ];
        if engine.0 > 0.0 {
            let what = "request to callback ÷ engine";
            rows.push(ratio(what, whole.0 / engine.0, Aim::AtLeast(0.4)));
        }
        if peer.is_some() {
            rows.push(Row::new('c', "peer: per second", other.0, other.1));
        }
        if other.0 > 0.0 {
            rows.push(ratio("engine ÷ peer", engine.0 / other.0, Aim::AtLeast(3.0)));
        }
        Ok(rows)
    }

    /// On the database that was named, or on a server made for this, or not at all.
    fn rate_on_postgres(&self, whole: &mut Whole<'_, '_>) -> Result<Option<Row>> {
        say("(c) the rate on PostgreSQL");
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
        let mut node = whole.start_for_rates(Some(&url))?;
        let (highest, attempts) = super::search::climb(name, self.whole_steps(), |per_s| {
            whole.attempt(&mut node, self.burst(per_s))
        })?;
        let what = format!("request to callback on {name}: per second");
        Ok(Some(Row::new('c', what, highest, attempts)))
    }

    fn whole_steps(&self) -> &'static [f64] {
        const FULL: &[f64] = &[75.0, 150.0, 225.0, 300.0, 375.0, 450.0, 525.0, 600.0, 750.0];
        self.length().of(FULL, &[150.0, 300.0])
    }

    /// A few seconds of short notices at this rate.
    fn burst(&self, per_s: f64) -> Load {
        Load { calls: (per_s * self.length().of(6.0, 4.0)) as u32, per_s, prompt_s: 1.0 }
    }
}
