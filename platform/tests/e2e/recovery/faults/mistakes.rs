//! Mistakes in a small node's two configuration files, and the error that each must produce.

use std::path::Path;

use crate::support::ports::Ports;

/// Minimal node settings.
const NODE_YAML: &str = r#"node: "10000"
data_dir: ./data
database: { url: "sqlite://./data/yunling.db" }
http: { listen: "127.0.0.1:HTTP" }
sip: { listen: ["udp:127.0.0.1:SIP"] }
rtp: { address: "127.0.0.1", ports: "RTP" }
resources: ["./tenant.yaml"]
"#;

/// A minimal tenant document.
const TENANT_YAML: &str = r#"trunks:
  - name: carrier-a
    uri: "sip:127.0.0.1:5070;transport=udp"
accounts:
  - sid: demo
    token: "0123456789abcdef0123456789abcdef"
    caller_ids: [{ number: "01080001001", trunk: carrier-a }]
    applications:
      - sid: "1111"
        notice_url: "http://127.0.0.1:9000/cdr"
"#;

/// Writes both files with these ports, applying `change` to one of them.
pub(super) fn write_configuration(folder: &Path, ports: &Ports, change: &Mistake) {
    let fill = |text: &str| {
        text.replace("HTTP", &ports.nth(0).to_string())
            .replace("SIP", &ports.nth(2).to_string())
            .replace("RTP", &ports.rtp())
    };
    for (file, text) in [("yunling.yaml", NODE_YAML), ("tenant.yaml", TENANT_YAML)] {
        let mut text = text.to_owned();
        if file == change.file {
            assert!(text.contains(change.from), "{:?} is missing from {file}", change.from);
            text = text.replace(change.from, change.to);
        }
        std::fs::write(folder.join(file), fill(&text)).unwrap();
    }
}

/// A configuration mistake: `from` is replaced with `to` in `file`.
pub(super) struct Mistake {
    pub(super) file: &'static str,
    pub(super) from: &'static str,
    pub(super) to: &'static str,
    /// The location that the error must give.
    pub(super) location: &'static str,
    /// Other text that the error must contain, such as the field and the expected value.
    pub(super) fragments: &'static [&'static str],
}

pub(super) const fn mistake(
    location: &'static str,
    file: &'static str,
    from: &'static str,
    to: &'static str,
    fragments: &'static [&'static str],
) -> Mistake {
    Mistake { file, from, to, location, fragments }
}

const NODE_FILE: &str = "yunling.yaml";
const TENANT_FILE: &str = "tenant.yaml";

pub(super) const MISTAKES: &[Mistake] = &[
    mistake(
        "yunling.yaml:1:",
        NODE_FILE,
        r#""10000""#,
        "\"123\"",
        &["node", "exactly five digits"],
    ),
    mistake("yunling.yaml:4:", NODE_FILE, "http:", "htpp:", &["htpp", "expected one of"]),
    mistake(
        "yunling.yaml:4:",
        NODE_FILE,
        "127.0.0.1:HTTP",
        "localhost",
        &["http.listen", "expected an address and a port"],
    ),
    mistake(
        "yunling.yaml:5:",
        NODE_FILE,
        "udp:127",
        "sctp:127",
        &["sip.listen[0]", "expected a listener"],
    ),
    mistake(
        "yunling.yaml:6:",
        NODE_FILE,
        "\"RTP\"",
        "\"20001-29999\"",
        &["rtp.ports", "expected ports such as"],
    ),
    mistake("yunling.yaml:", NODE_FILE, "[\"./tenant.yaml\"]", "[\"./tenant.yaml\"", &["expected"]),
    mistake(
        "nowhere.yaml",
        NODE_FILE,
        "./tenant.yaml",
        "./nowhere.yaml",
        &["cannot be read", "No such file"],
    ),
    mistake(
        "tenant.yaml:7:",
        TENANT_FILE,
        "01080001001",
        "0108000100",
        &["accounts[0].caller_ids[0].number", "expected a mobile"],
    ),
    mistake(
        "tenant.yaml:7:",
        TENANT_FILE,
        "trunk: carrier-a",
        "trunk: carrier-b",
        &["accounts[0].caller_ids[0]", "carrier-b"],
    ),
    mistake(
        "tenant.yaml:3:",
        TENANT_FILE,
        "sip:127",
        "sip:user@127",
        &["trunks[0].uri", "expected a URI such as"],
    ),
    mistake(
        "tenant.yaml:6:",
        TENANT_FILE,
        "0123456789abcdef0123456789abcdef",
        "short",
        &["accounts[0].token", "expected 16 to 256"],
    ),
    mistake(
        "tenant.yaml:6:",
        TENANT_FILE,
        "token:",
        "tokn:",
        &["accounts[0]", "tokn", "expected one of"],
    ),
    mistake(
        "tenant.yaml:10:",
        TENANT_FILE,
        "http://127",
        "ftp://127",
        &["notice_url", "expected an http:// or https:// URL"],
    ),
    mistake("tenant.yaml:", TENANT_FILE, "carrier-a }]", "carrier-a }", &["expected"]),
];
