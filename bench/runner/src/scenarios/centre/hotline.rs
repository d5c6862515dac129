//! An engine whose hotline leads through a menu and a queue to signed-in agents.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

use anyhow::Result;
use serde_json::{Value, json};

use super::parties::{self, Callers, HeldCalls, Load, SIP_PASSWORD};
use super::records::{self, Recording};
use crate::harness::centre::HOTLINE;
use crate::harness::far_end::free_udp;
use crate::harness::node::{
    ACCOUNT, APPID, CONTENT, CUSTOMER_IP, NodeProcess, NodeSetup, free_tcp,
};
use crate::harness::reference_engine::{self, ReferenceEngine};
use crate::harness::sipp::Sipp;
use crate::harness::{Tools, api_client};

/// Gives the carrier's address in bench/peers/centre/pjsip.conf.
const REFERENCE_INDEX: u8 = 9;

#[derive(Clone, Copy)]
pub(super) enum Engine<'a> {
    /// Nodes that run at once need different indexes, and different values of `Tools::out_dir`.
    Node(u8),
    /// The reference engine, with the folder of its scripts.
    Reference(&'a Path),
}

enum Process {
    Node(NodeProcess),
    Reference(ReferenceEngine),
}

pub(super) struct Hotline {
    process: Process,
    _phones: Sipp,
    sip: SocketAddr,
    trunk: SocketAddr,
    folder: PathBuf,
}

impl Hotline {
    /// The agents' audio goes to `echo`, or else to sipp's own echo.
    pub(super) fn start(
        tools: &Tools,
        engine: Engine<'_>,
        agents: u32,
        echo: Option<SocketAddr>,
    ) -> Result<Self> {
        let index = if let Engine::Node(index) = engine { index } else { REFERENCE_INDEX };
        let [node_ip, carrier_ip, phone_ip] =
            [20, 30, 40].map(|host| IpAddr::from([127, 0, 77, host + index]));
        let numbers: Vec<_> = (0..agents).map(|agent| (2_000 + agent).to_string()).collect();
        let trunk = free_udp(carrier_ip)?;
        let (sip, users, process) = if let Engine::Reference(folder) = engine {
            let reference = ReferenceEngine::start_centre(folder, agents)?;
            (reference_engine::SIP_ADDRESS, numbers.clone(), Process::Reference(reference))
        } else {
            let setup = NodeSetup { database: None, trunk, trunk_calls: None, prompt_s: 5.0 };
            let receiver = free_tcp(CUSTOMER_IP)?;
            let node =
                NodeProcess::start_at(node_ip, tools, &setup, receiver, &resources(&numbers))?;
            let users = numbers.iter().map(|number| format!("{number}.{ACCOUNT}")).collect();
            (node.sip, users, Process::Node(node))
        };
        let phones = parties::start_phones(&tools.out_dir, phone_ip, sip, &users, echo)?;
        if let Process::Node(node) = &process {
            let login = json!({ "action": "login", "phoneType": "1", "workStatus": "1" });
            for number in &numbers {
                let path = format!("/api/v1/agent-states/{number}/actions");
                api_client::post(node.http, &path, &login)?;
            }
        }
        Ok(Self { process, _phones: phones, sip, trunk, folder: tools.out_dir.clone() })
    }

    pub(super) fn node(&self) -> Option<&NodeProcess> {
        if let Process::Node(node) = &self.process { Some(node) } else { None }
    }

    pub(super) fn pid(&self) -> u32 {
        match &self.process {
            Process::Node(node) => node.pid(),
            Process::Reference(reference) => reference.pid,
        }
    }

    pub(super) fn call(&self, load: Load) -> Result<Callers> {
        Callers::start(&self.folder, self.trunk, self.sip, load)
    }

    pub(super) fn hold_calls(&self, media: SocketAddr) -> Result<HeldCalls> {
        HeldCalls::start(&self.folder, self.trunk, self.sip, media)
    }

    /// Waits a while for `calls` CDRs. Returns each CDR's recording, or what is wrong with it.
    pub(super) fn records(&self, calls: u32) -> Result<Vec<Result<Recording>>> {
        match &self.process {
            Process::Node(node) => records::of_node(node.http, calls),
            Process::Reference(reference) => records::of_reference(&reference.data_folder(), calls),
        }
    }
}

fn resources(agents: &[String]) -> [(&'static str, Value); 4] {
    let say = json!([{ "type": "voice", "content": CONTENT }]);
    let steps = json!({
        "menu": { "menu": { "say": say, "keys": { "1": "support" }, "otherwise": "end" } },
        "support": { "queue": { "queue": "support" } },
        "end": { "hang_up": {} },
    });
    let number = json!({ "number": HOTLINE, "application": APPID, "to": { "flow": "main" } });
    let queue =
        json!({ "name": "support", "application": APPID, "music": CONTENT, "wrap_up_s": 1 });
    let agent = |number| json!({ "number": number, "sip_password": SIP_PASSWORD, "queues": { "support": 1 } });
    [
        ("inbound_numbers", json!([number])),
        (
            "flows",
            json!([{ "name": "main", "application": APPID, "start": "menu", "steps": steps }]),
        ),
        ("queues", json!([queue])),
        ("agents", agents.iter().map(agent).collect()),
    ]
}
