//! `yunling doctor` over good settings, beside a running node, and over every kind of broken ones.

#![expect(clippy::unwrap_used, reason = "a failed set-up is a failed test")]

use std::net::{SocketAddr, UdpSocket};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use crate::support::carrier::Carrier;
use crate::support::command;
use crate::support::node::merge;
use crate::support::ports::Ports;
use crate::support::refused_start::refused_start;
use crate::support::tenant;
use crate::support::world::World;
use serde_json::{Value, json};
use tempfile::TempDir;

/// A folder with settings and a tenant.
struct Place {
    folder: TempDir,
    _ports: Ports,
    sip: u16,
}

impl Place {
    fn new(carrier: SocketAddr, over: &Value, change: impl FnOnce(&mut Value)) -> Self {
        let (folder, ports) = (tempfile::tempdir().unwrap(), Ports::claim());
        let (http, sip) = (ports.named(0), ports.named(2));
        let mut settings = json!({
            "node": "10000",
            "data_dir": "./data",
            "database": { "url": "sqlite://./data/yunling.db" },
            "http": { "listen": format!("127.0.0.1:{http}") },
            "sip": { "listen": [format!("udp:127.0.0.1:{sip}")] },
            "rtp": { "address": "127.0.0.1", "ports": ports.rtp() },
            "callbacks": { "allow": ["127.0.0.0/8"] },
            "resources": ["./tenant.yaml"],
        });
        merge(&mut settings, over);
        let mut tenant = tenant::document(&[carrier], &format!("http://127.0.0.1:{http}/cdr"));
        tenant["trunks"][0]["max_calls"] = json!(5);
        change(&mut tenant);
        let write = |name: &str, value: &Value| {
            std::fs::write(folder.path().join(name), value.to_string()).unwrap();
        };
        write("yunling.yaml", &settings);
        write("tenant.yaml", &tenant);
        Self { folder, _ports: ports, sip }
    }

    fn config(&self) -> String {
        self.folder.path().join("yunling.yaml").to_str().unwrap().to_owned()
    }

    fn data(&self) -> std::path::PathBuf {
        let data = self.folder.path().join("data");
        std::fs::create_dir_all(&data).unwrap();
        data
    }
}

async fn doctor(config: &str) -> (bool, Value) {
    let said = command::run(&["doctor", "--json", "--config", config]).await;
    let report = serde_json::from_str(&said.text());
    (said.success, report.unwrap_or_else(|_| panic!("{}", said.stderr)))
}

fn checks(report: &Value) -> &Vec<Value> {
    report["checks"].as_array().unwrap()
}

fn failed(report: &Value) -> Vec<&str> {
    let failed = checks(report).iter().filter(|check| check["verdict"] == "fail");
    failed.map(|check| check["name"].as_str().unwrap()).collect()
}

fn check<'a>(report: &'a Value, name: &str) -> &'a Value {
    let mut all = checks(report).iter();
    all.find(|check| check["name"].as_str().unwrap().starts_with(name))
        .unwrap_or_else(|| panic!("no check {name}: {report:#}"))
}

fn files(folder: &Path) -> Vec<String> {
    let mut names: Vec<String> = std::fs::read_dir(folder)
        .unwrap()
        .map(|entry| entry.unwrap().file_name().to_string_lossy().into_owned())
        .collect();
    names.sort();
    names
}

#[tokio::test]
async fn a_sound_node_is_found_sound_before_its_first_start_and_nothing_is_left_behind() {
    let carrier = Carrier::start(&[]).await;
    let place = Place::new(carrier.address(), &json!({}), |_| {});
    let (success, report) = doctor(&place.config()).await;
    assert!(success, "{report:#}");
    assert_eq!(report["well"], true);
    let trunk = check(&report, "trunk carrier-a");
    assert_eq!(trunk["verdict"], "ok", "{trunk}");
    assert!(trunk["found"]["en"].as_str().unwrap().contains("answers 200 over udp"), "{trunk}");
    let media = check(&report, "media");
    assert!(media["found"]["en"].as_str().unwrap().contains("packets sent"), "{media}");
    assert_eq!(files(place.folder.path()), ["tenant.yaml", "yunling.yaml"]);

    let said = command::run(&["doctor", "--lang", "zh", "--config", &place.config()]).await;
    assert!(said.success, "{}", said.stderr);
    assert!(said.text().contains("正常  settings"), "{}", said.text());
}

#[tokio::test]
async fn resource_files_are_validated_after_a_failed_start() {
    let carrier = Carrier::start(&[]).await;
    let settings = json!({ "http": { "public_url": "https://voice.example.com" } });
    let place = Place::new(carrier.address(), &settings, |tenant| {
        tenant["operators"] = json!([{ "email": "ops@example.com", "password_env": "YL_UNSET" }]);
    });
    let (_, output) = refused_start(Path::new(&place.config())).await;
    assert!(output.contains("YL_UNSET"), "{output}");
    let (success, report) = doctor(&place.config()).await;
    assert!(!success, "{report:#}");
    for (name, verdict, words) in [
        ("resources", "fail", "YL_UNSET"),
        ("operator", "warn", "no operator can sign in"),
        ("placeholders", "warn", "http.public_url: voice.example.com"),
    ] {
        let check = check(&report, name);
        assert_eq!(check["verdict"], verdict, "{check}");
        assert!(check["found"]["en"].as_str().unwrap().contains(words), "{check}");
    }
}

#[tokio::test]
async fn a_running_node_is_asked_and_not_disturbed() {
    let world = World::usual().await;
    let config = world.node.config().to_str().unwrap().to_owned();
    let before = world.node.healthz().await.unwrap().0;
    let (success, report) = doctor(&config).await;
    // The claimed range of a test holds fewer calls than its carrier takes.
    assert_eq!(failed(&report), ["rtp_ports"], "{report:#}");
    assert!(!success);
    for (name, words) in [
        ("node", "running and healthy"),
        ("sip udp", "bound by the running node"),
        ("sip tcp", "bound by the running node"),
        ("database", "schema up to date"),
        ("database_writes", "commit latency"),
        ("secret_key", "only by its owner"),
        ("trunk carrier-a", "answers 200"),
        ("callback 127.0.0.1", "is reachable"),
    ] {
        let found = &check(&report, name)["found"]["en"];
        assert!(found.as_str().unwrap().contains(words), "{name}: {found}");
    }
    assert_eq!((before, world.node.healthz().await.unwrap().0), (200, 200));
    world.api.notice("13800000000", &json!({})).await;
    world.carrier().wait_for("13800000000", "ended").await;
}

#[tokio::test]
async fn each_fault_is_named_with_what_to_do() {
    let carrier = Carrier::start(&[]).await;
    let deaf = Carrier::start(&["--options", "silent"]).await;
    let refusing = Carrier::start(&["--options", "refuse"]).await;
    type Break = fn(&Place);
    let nothing: Break = |_| {};
    let no_change: fn(&mut Value) = |_| {};
    let large: fn(&mut Value) = |tenant| tenant["trunks"][0]["max_calls"] = json!(50_000);
    let closed: fn(&mut Value) = |tenant| {
        tenant["accounts"][0]["applications"][0]["notice_url"] = json!("http://10.0.0.1:9/cdr");
    };
    let nowhere: fn(&mut Value) = |tenant| {
        tenant["accounts"][0]["applications"][0]["notice_url"] =
            json!("http://nowhere.invalid/cdr");
    };
    let typing_error: fn(&mut Value) = |tenant| tenant["trunks"][0]["uri"] = json!("sip:");
    let open_key: Break = |place| {
        let key = place.data().join("secret.key");
        std::fs::write(&key, "test 00\n").unwrap();
        std::fs::set_permissions(&key, std::fs::Permissions::from_mode(0o644)).unwrap();
    };
    let no_database: Break = |place| {
        std::fs::write(place.data().join("yunling.db"), "this is no database at all".repeat(99))
            .unwrap();
    };
    let run_out: Break = |place| {
        let pem = include_str!("../fixtures/run_out.pem");
        std::fs::write(place.folder.path().join("own.pem"), pem).unwrap();
    };
    let over_tls = json!({ "sip": {
        "listen": ["udp:127.0.0.1:0", "tls:127.0.0.1:0"],
        "tls": { "certificate": "own.pem", "key": "own.pem" },
    }});
    // name, carrier, settings, tenant, what else is broken, check, words of what was found and advised
    let cases: [(&str, SocketAddr, Value, fn(&mut Value), Break, &str, &str, &str); 17] = [
        (
            "a wrong key",
            carrier.address(),
            json!({ "htpp": {} }),
            no_change,
            nothing,
            "settings",
            "htpp",
            "deploy/yunling.yaml",
        ),
        (
            "a wrong document",
            carrier.address(),
            json!({}),
            typing_error,
            nothing,
            "configuration",
            "trunks[0].uri",
            "fix the reported documents",
        ),
        (
            "no such folder",
            carrier.address(),
            json!({ "data_dir": "/proc/nothing" }),
            no_change,
            nothing,
            "data_dir",
            "cannot be created",
            "change data_dir",
        ),
        (
            "a key that others read",
            carrier.address(),
            json!({}),
            no_change,
            open_key,
            "secret_key",
            "mode 644",
            "chmod 600",
        ),
        (
            "no database",
            carrier.address(),
            json!({}),
            no_change,
            no_database,
            "database",
            "database",
            "database.url",
        ),
        (
            "a foreign address",
            carrier.address(),
            json!({ "sip": { "listen": ["udp:203.0.113.5:5060"] } }),
            no_change,
            nothing,
            "sip udp",
            "cannot be bound",
            "address of this machine",
        ),
        (
            "a foreign media address",
            carrier.address(),
            json!({ "rtp": { "address": "203.0.113.5" } }),
            no_change,
            nothing,
            "rtp_address",
            "cannot be bound",
            "rtp.public_address",
        ),
        (
            "too few ports",
            carrier.address(),
            json!({}),
            large,
            nothing,
            "rtp_ports",
            "the trunks allow 50000",
            "widen rtp.ports",
        ),
        (
            "a wildcard",
            carrier.address(),
            json!({ "rtp": { "address": "0.0.0.0" } }),
            no_change,
            nothing,
            "address rtp",
            "advertised address 0.0.0.0",
            "rtp.public_address",
        ),
        (
            "a deaf carrier",
            deaf.address(),
            json!({}),
            no_change,
            nothing,
            "trunk carrier-a",
            "does not answer",
            "firewalls",
        ),
        (
            "a carrier that refuses",
            refusing.address(),
            json!({}),
            no_change,
            nothing,
            "trunk carrier-a",
            "answers 503",
            "contact the carrier",
        ),
        (
            "a closed receiver",
            carrier.address(),
            json!({}),
            closed,
            nothing,
            "callback 10.0.0.1",
            "private",
            "callbacks.allow",
        ),
        (
            "an unknown receiver",
            carrier.address(),
            json!({}),
            nowhere,
            nothing,
            "callback nowhere.invalid",
            "cannot be resolved",
            "DNS servers",
        ),
        (
            "a mail server that is away",
            carrier.address(),
            json!({ "mail": { "server": "smtp://127.0.0.1:9", "from": "voice@example.com" } }),
            no_change,
            nothing,
            "mail",
            "cannot be used",
            "port and certificate",
        ),
        (
            "a mail server that nobody named",
            carrier.address(),
            json!({ "mail": { "server_env": "YL_NO_SUCH_MAIL", "from": "voice@example.com" } }),
            no_change,
            nothing,
            "mail",
            "YL_NO_SUCH_MAIL",
            "doctor needs the environment variable",
        ),
        (
            "a certificate of ours that has run out",
            carrier.address(),
            over_tls.clone(),
            no_change,
            run_out,
            "certificate sip.tls",
            "expired on 2021-01-01",
            "restart the node",
        ),
        (
            "no certificate of ours",
            carrier.address(),
            over_tls,
            no_change,
            nothing,
            "certificate sip.tls",
            "No such file",
            "sip.tls.certificate",
        ),
    ];
    for (what, carrier, over, change, break_it, name, found, advice) in cases {
        let place = Place::new(carrier, &over, change);
        break_it(&place);
        let (success, report) = doctor(&place.config()).await;
        assert!(!success, "{what}: {report:#}");
        let check = check(&report, name);
        assert_eq!(check["verdict"], "fail", "{what}: {check}");
        let said = |field: &str| check[field]["en"].as_str().unwrap().to_owned();
        assert!(said("found").contains(found), "{what}: {}", said("found"));
        assert!(said("advice").contains(advice), "{what}: {}", said("advice"));
        assert!(!check["advice"]["zh"].as_str().unwrap().is_empty());
    }

    let place = Place::new(carrier.address(), &json!({}), |_| {});
    let _another = UdpSocket::bind(("127.0.0.1", place.sip)).unwrap();
    let (_, report) = doctor(&place.config()).await;
    assert_eq!(failed(&report), [format!("sip udp:127.0.0.1:{}", place.sip)], "{report:#}");
}
