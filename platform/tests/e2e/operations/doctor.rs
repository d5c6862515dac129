//! `yunling doctor` with valid settings, with a running node, and with each kind of broken setting.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::net::{SocketAddr, UdpSocket};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::node::merge;
use crate::support::phones::carrier::Carrier;
use crate::support::ports::Ports;
use crate::support::refused_start::refused_start;
use crate::support::world::World;
use crate::support::{command, tenant};

/// A folder with node settings and a tenant document.
struct Installation {
    folder: TempDir,
    _ports: Ports,
    sip_port: u16,
}

impl Installation {
    fn new(carrier: SocketAddr, overrides: &Value, change: impl FnOnce(&mut Value)) -> Self {
        let (folder, ports) = (tempfile::tempdir().unwrap(), Ports::claim());
        let (http, sip) = (ports.nth(0), ports.nth(2));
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
        merge(&mut settings, overrides);
        let mut tenant = tenant::document(&[carrier], &format!("http://127.0.0.1:{http}/cdr"));
        tenant["trunks"][0]["max_calls"] = json!(5);
        change(&mut tenant);
        let write = |name: &str, value: &Value| {
            std::fs::write(folder.path().join(name), value.to_string()).unwrap();
        };
        write("yunling.yaml", &settings);
        write("tenant.yaml", &tenant);
        Self { folder, _ports: ports, sip_port: sip }
    }

    fn config(&self) -> String {
        self.folder.path().join("yunling.yaml").to_str().unwrap().to_owned()
    }

    fn data_dir(&self) -> std::path::PathBuf {
        let data = self.folder.path().join("data");
        std::fs::create_dir_all(&data).unwrap();
        data
    }
}

async fn doctor(config: &str) -> (bool, Value) {
    let output = command::run(&["doctor", "--json", "--config", config]).await;
    let report = serde_json::from_str(&output.text());
    (output.success, report.unwrap_or_else(|_| panic!("{}", output.stderr)))
}

fn checks(report: &Value) -> &Vec<Value> {
    report["checks"].as_array().unwrap()
}

fn failed_checks(report: &Value) -> Vec<&str> {
    let failed = checks(report).iter().filter(|check| check["verdict"] == "fail");
    failed.map(|check| check["name"].as_str().unwrap()).collect()
}

fn find_check<'a>(report: &'a Value, name: &str) -> &'a Value {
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
async fn valid_setup_passes_before_first_start_and_leaves_no_files() {
    let carrier = Carrier::start(&[]).await;
    let installation = Installation::new(carrier.address(), &json!({}), |_| {});
    let (success, report) = doctor(&installation.config()).await;
    assert!(success, "{report:#}");
    assert_eq!(report["well"], true);
    let trunk = find_check(&report, "trunk carrier-a");
    assert_eq!(trunk["verdict"], "ok", "{trunk}");
    assert!(trunk["found"]["en"].as_str().unwrap().contains("answers 200 over udp"), "{trunk}");
    let media = find_check(&report, "media");
    assert!(media["found"]["en"].as_str().unwrap().contains("packets sent"), "{media}");
    assert_eq!(files(installation.folder.path()), ["tenant.yaml", "yunling.yaml"]);

    let output =
        command::run(&["doctor", "--lang", "zh", "--config", &installation.config()]).await;
    assert!(output.success, "{}", output.stderr);
    assert!(output.text().contains("正常  settings"), "{}", output.text());
}

#[tokio::test]
async fn resource_files_are_validated_after_a_failed_start() {
    let carrier = Carrier::start(&[]).await;
    let settings = json!({ "http": { "public_url": "https://voice.example.com" } });
    let installation = Installation::new(carrier.address(), &settings, |tenant| {
        tenant["operators"] = json!([{ "email": "ops@example.com", "password_env": "YL_UNSET" }]);
    });
    let (_, output) = refused_start(Path::new(&installation.config())).await;
    assert!(output.contains("YL_UNSET"), "{output}");
    let (success, report) = doctor(&installation.config()).await;
    assert!(!success, "{report:#}");
    for (name, verdict, expected) in [
        ("resources", "fail", "YL_UNSET"),
        ("operator", "warn", "no operator can sign in"),
        ("placeholders", "warn", "http.public_url: voice.example.com"),
    ] {
        let check = find_check(&report, name);
        assert_eq!(check["verdict"], verdict, "{check}");
        assert!(check["found"]["en"].as_str().unwrap().contains(expected), "{check}");
    }
}

#[tokio::test]
async fn running_node_is_checked_without_disruption() {
    let world = World::start_default().await;
    let config = world.node.config().to_str().unwrap().to_owned();
    let before = world.node.healthz().await.unwrap().0;
    let (success, report) = doctor(&config).await;
    // The test's RTP port range holds fewer calls than its trunk allows.
    assert_eq!(failed_checks(&report), ["rtp_ports"], "{report:#}");
    assert!(!success);
    for (name, expected) in [
        ("node", "running and healthy"),
        ("sip udp", "bound by the running node"),
        ("sip tcp", "bound by the running node"),
        ("database", "schema up to date"),
        ("database_writes", "commit latency"),
        ("secret_key", "only by its owner"),
        ("trunk carrier-a", "answers 200"),
        ("callback 127.0.0.1", "is reachable"),
    ] {
        let found = &find_check(&report, name)["found"]["en"];
        assert!(found.as_str().unwrap().contains(expected), "{name}: {found}");
    }
    assert_eq!((before, world.node.healthz().await.unwrap().0), (200, 200));
    world.api.notice("13800000000", &json!({})).await;
    world.carrier().wait_for("13800000000", "ended").await;
}

#[tokio::test]
async fn each_fault_is_reported_with_advice() {
    let carrier = Carrier::start(&[]).await;
    let unresponsive = Carrier::start(&["--options", "silent"]).await;
    let refusing = Carrier::start(&["--options", "refuse"]).await;
    type Damage = fn(&Installation);
    let no_damage: Damage = |_| {};
    let no_change: fn(&mut Value) = |_| {};
    let raise_max_calls: fn(&mut Value) = |tenant| tenant["trunks"][0]["max_calls"] = json!(50_000);
    let blocked_url: fn(&mut Value) = |tenant| {
        tenant["accounts"][0]["applications"][0]["notice_url"] = json!("http://10.0.0.1:9/cdr");
    };
    let unresolvable_url: fn(&mut Value) = |tenant| {
        tenant["accounts"][0]["applications"][0]["notice_url"] =
            json!("http://nowhere.invalid/cdr");
    };
    let bad_uri: fn(&mut Value) = |tenant| tenant["trunks"][0]["uri"] = json!("sip:");
    let readable_key: Damage = |installation| {
        let key = installation.data_dir().join("secret.key");
        std::fs::write(&key, "test 00\n").unwrap();
        std::fs::set_permissions(&key, std::fs::Permissions::from_mode(0o644)).unwrap();
    };
    let corrupt_database: Damage = |installation| {
        std::fs::write(
            installation.data_dir().join("yunling.db"),
            "this is no database at all".repeat(99),
        )
        .unwrap();
    };
    let expired_certificate: Damage = |installation| {
        let pem = include_str!("../../fixtures/run_out.pem");
        std::fs::write(installation.folder.path().join("own.pem"), pem).unwrap();
    };
    let over_tls = json!({ "sip": {
        "listen": ["udp:127.0.0.1:0", "tls:127.0.0.1:0"],
        "tls": { "certificate": "own.pem", "key": "own.pem" },
    }});
    // (name, carrier, settings, tenant change, other damage, check, expected finding, expected
    // advice)
    let cases: [(&str, SocketAddr, Value, fn(&mut Value), Damage, &str, &str, &str); 17] = [
        (
            "an unknown settings key",
            carrier.address(),
            json!({ "htpp": {} }),
            no_change,
            no_damage,
            "settings",
            "htpp",
            "deploy/yunling.yaml",
        ),
        (
            "an invalid document",
            carrier.address(),
            json!({}),
            bad_uri,
            no_damage,
            "configuration",
            "trunks[0].uri",
            "fix the reported documents",
        ),
        (
            "no such folder",
            carrier.address(),
            json!({ "data_dir": "/proc/nothing" }),
            no_change,
            no_damage,
            "data_dir",
            "cannot be created",
            "change data_dir",
        ),
        (
            "a key file readable by other users",
            carrier.address(),
            json!({}),
            no_change,
            readable_key,
            "secret_key",
            "mode 644",
            "chmod 600",
        ),
        (
            "no database",
            carrier.address(),
            json!({}),
            no_change,
            corrupt_database,
            "database",
            "database",
            "database.url",
        ),
        (
            "a non-local SIP address",
            carrier.address(),
            json!({ "sip": { "listen": ["udp:203.0.113.5:5060"] } }),
            no_change,
            no_damage,
            "sip udp",
            "cannot be bound",
            "address of this machine",
        ),
        (
            "a non-local media address",
            carrier.address(),
            json!({ "rtp": { "address": "203.0.113.5" } }),
            no_change,
            no_damage,
            "rtp_address",
            "cannot be bound",
            "rtp.public_address",
        ),
        (
            "too few ports",
            carrier.address(),
            json!({}),
            raise_max_calls,
            no_damage,
            "rtp_ports",
            "the trunks allow 50000",
            "widen rtp.ports",
        ),
        (
            "a wildcard",
            carrier.address(),
            json!({ "rtp": { "address": "0.0.0.0" } }),
            no_change,
            no_damage,
            "address rtp",
            "advertised address 0.0.0.0",
            "rtp.public_address",
        ),
        (
            "an unresponsive carrier",
            unresponsive.address(),
            json!({}),
            no_change,
            no_damage,
            "trunk carrier-a",
            "does not answer",
            "firewalls",
        ),
        (
            "a carrier that rejects the probe",
            refusing.address(),
            json!({}),
            no_change,
            no_damage,
            "trunk carrier-a",
            "answers 503",
            "contact the carrier",
        ),
        (
            "a blocked callback receiver",
            carrier.address(),
            json!({}),
            blocked_url,
            no_damage,
            "callback 10.0.0.1",
            "private",
            "callbacks.allow",
        ),
        (
            "an unresolvable callback receiver",
            carrier.address(),
            json!({}),
            unresolvable_url,
            no_damage,
            "callback nowhere.invalid",
            "cannot be resolved",
            "DNS servers",
        ),
        (
            "an unreachable mail server",
            carrier.address(),
            json!({ "mail": { "server": "smtp://127.0.0.1:9", "from": "voice@example.com" } }),
            no_change,
            no_damage,
            "mail",
            "cannot be used",
            "port and certificate",
        ),
        (
            "an unset mail server variable",
            carrier.address(),
            json!({ "mail": { "server_env": "YL_NO_SUCH_MAIL", "from": "voice@example.com" } }),
            no_change,
            no_damage,
            "mail",
            "YL_NO_SUCH_MAIL",
            "doctor needs the environment variable",
        ),
        (
            "an expired server certificate",
            carrier.address(),
            over_tls.clone(),
            no_change,
            expired_certificate,
            "certificate sip.tls",
            "expired on 2021-01-01",
            "restart the node",
        ),
        (
            "a missing server certificate",
            carrier.address(),
            over_tls,
            no_change,
            no_damage,
            "certificate sip.tls",
            "No such file",
            "sip.tls.certificate",
        ),
    ];
    for (case, carrier, overrides, change, damage, name, found, advice) in cases {
        let installation = Installation::new(carrier, &overrides, change);
        damage(&installation);
        let (success, report) = doctor(&installation.config()).await;
        assert!(!success, "{case}: {report:#}");
        let check = find_check(&report, name);
        assert_eq!(check["verdict"], "fail", "{case}: {check}");
        let text_of = |field: &str| check[field]["en"].as_str().unwrap().to_owned();
        assert!(text_of("found").contains(found), "{case}: {}", text_of("found"));
        assert!(text_of("advice").contains(advice), "{case}: {}", text_of("advice"));
        assert!(!check["advice"]["zh"].as_str().unwrap().is_empty());
    }

    let installation = Installation::new(carrier.address(), &json!({}), |_| {});
    let _port_holder = UdpSocket::bind(("127.0.0.1", installation.sip_port)).unwrap();
    let (_, report) = doctor(&installation.config()).await;
    assert_eq!(
        failed_checks(&report),
        [format!("sip udp:127.0.0.1:{}", installation.sip_port)],
        "{report:#}"
    );
}
