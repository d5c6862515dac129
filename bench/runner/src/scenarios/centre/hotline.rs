//! A node whose hotline leads through a menu and a queue to signed-in agents.

use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use anyhow::Result;
use serde_json::{Value, json};

use super::parties::{self, Callers, Load, SIP_PASSWORD};
use crate::harness::centre::HOTLINE;
use crate::harness::far_end::free_udp;
use crate::harness::node::{
    ACCOUNT, APPID, CONTENT, CUSTOMER_IP, NodeProcess, NodeSetup, free_tcp,
};
use crate::harness::sipp::Sipp;
use crate::harness::{Tools, api_client};

pub(super) struct Hotline {
    pub(super) node: NodeProcess,
    _phones: Sipp,
    trunk: SocketAddr,
    folder: PathBuf,
    load: Load,
}

impl Hotline {
    /// Hotlines that run at once need different values of `index` and `tools.out_dir`.
    pub(super) fn start(tools: &Tools, index: u8, load: Load) -> Result<Self> {
        let [node_ip, carrier_ip, phone_ip] =
            [20, 30, 40].map(|host| IpAddr::from([127, 0, 77, host + index]));
        let agents: Vec<_> = (0..load.agents()).map(|agent| (2_000 + agent).to_string()).collect();
        let trunk = free_udp(carrier_ip)?;
        let setup = NodeSetup { database: None, trunk, trunk_calls: None, prompt_s: 5.0 };
        let node = NodeProcess::start_at(
            node_ip,
            tools,
            &setup,
            free_tcp(CUSTOMER_IP)?,
            &resources(&agents),
        )?;
        let users: Vec<_> = agents.iter().map(|number| format!("{number}.{ACCOUNT}")).collect();
        let phones = parties::start_phones(&tools.out_dir, phone_ip, node.sip, &users)?;
        let login = json!({ "action": "login", "phoneType": "1", "workStatus": "1" });
        for number in &agents {
            api_client::post(node.http, &format!("/api/v1/agent-states/{number}/actions"), &login)?;
        }
        Ok(Self { node, _phones: phones, trunk, folder: tools.out_dir.clone(), load })
    }

    pub(super) fn call(&self) -> Result<Callers> {
        Callers::start(&self.folder, self.trunk, self.node.sip, self.load)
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
