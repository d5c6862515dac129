//! The system tools needed besides cargo, and their installation.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Result, bail};
use yunling_web_build::console;

use crate::workspace::run;

/// A program that a command needs.
#[derive(Debug, PartialEq, Eq)]
pub struct Tool {
    /// The executable to find on the PATH.
    pub(crate) program: &'static str,
    /// If not empty, the program must also succeed with these arguments.
    pub(crate) probe_args: &'static [&'static str],
    /// The Debian packages that provide it.
    pub(crate) packages: &'static [&'static str],
    /// Shown to the developer when the tool is missing.
    pub(crate) purpose: &'static str,
}

impl Tool {
    const fn new(
        program: &'static str,
        packages: &'static [&'static str],
        purpose: &'static str,
    ) -> Self {
        Self { program, probe_args: &[], packages, purpose }
    }

    fn is_installed(&self) -> bool {
        let Some(file) = find(self.program) else { return false };
        let mut command = Command::new(file);
        command
            .args(self.probe_args)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null());
        self.probe_args.is_empty() || command.status().is_ok_and(|status| status.success())
    }
}

/// For every build. SQLite and the cryptographic library compile C. They ship prebuilt bindings and
/// assembly, so cmake, perl and libclang are not needed.
pub const BUILD: &[Tool] =
    &[Tool::new("cc", &["gcc", "libc6-dev"], "compiles SQLite and the cryptographic library")];

const SIPP: Tool = Tool::new("sipp", &["sip-tester"], "simulates the carrier in the SIP tests");

const NGINX: Tool = Tool::new("nginx", &["nginx-light"], "runs the sample proxy configurations");

pub const POSTGRES: Tool = Tool::new(
    "initdb",
    &["postgresql", "postgresql-client"],
    "makes a temporary PostgreSQL server",
);

pub const PYTHON: Tool = Tool {
    program: "python3",
    probe_args: &["-c", "import ensurepip, venv"],
    packages: &["python3", "python3-venv"],
    purpose: "runs the scripts that are written in Python",
};

const KAMAILIO: Tool = Tool::new("kamailio", &["kamailio"], "is the SIP edge of a cluster");
const OPENSSL: Tool = Tool::new("openssl", &["openssl"], "generates a certificate for nginx");

/// For `cargo xtask cluster`.
pub(crate) const CLUSTER: &[Tool] = &[PYTHON, POSTGRES, KAMAILIO, NGINX, OPENSSL];

/// For the tests of `deploy/cluster`.
pub(crate) const CLUSTER_TESTS: &[Tool] = &[
    PYTHON,
    POSTGRES,
    KAMAILIO,
    NGINX,
    OPENSSL,
    SIPP,
    HEADLESS_SHELL,
    NODE,
    Tool::new("promtool", &["prometheus"], "checks the alert rules and the dashboard's queries"),
    Tool::new("docker-compose", &["docker-compose"], "checks the compose file"),
];

/// For the tests.
pub(crate) const TESTS: &[Tool] = &[
    SIPP,
    Tool::new("baresip", &["baresip-core"], "is a caller and an agent's SIP phone in the tests"),
    Tool::new("twinkle-console", &["twinkle-console"], "is a second SIP phone in the tests"),
    NGINX,
    Tool::new("curl", &["curl"], "runs the commands that `yunling dev` prints"),
    POSTGRES,
];

/// For PhoneKit, and suites that are written in TypeScript or for a browser.
pub(crate) const NODE: Tool =
    Tool::new("npm", &["nodejs", "npm"], "builds PhoneKit and runs the JavaScript tests");

const CHROMIUM: Tool =
    Tool::new("chromium", &["chromium", "fonts-noto-cjk"], "is the browser of the tests");

const HEADLESS_SHELL: Tool = Tool::new(
    "chromium-headless-shell",
    &["chromium-headless-shell", "fonts-noto-cjk"],
    "is the browser of the console's tests",
);

/// For the console's browser tests.
pub(crate) const BROWSER: &[Tool] = &[HEADLESS_SHELL, NODE];

/// For PhoneKit's tests with real calls.
pub(crate) const WEBPHONE: &[Tool] = &[
    CHROMIUM,
    NODE,
    Tool::new("firefox-esr", &["firefox-esr"], "is the second browser of the WebPhone tests"),
    Tool::new("turnserver", &["coturn"], "relays a WebPhone's audio"),
];

/// For the console, if rustup has no wasm standard library: Debian's compiler and its sources.
pub(crate) const WASM: &[Tool] = &[Tool::new(
    console::DEBIAN_LINKER,
    console::DEBIAN_PACKAGES,
    "links the console, together with Debian's compiler",
)];

/// For the benchmarks.
pub const BENCH: &[Tool] = &[SIPP];

/// For the speech quality benchmark.
pub const PESQ: &[Tool] = &[
    PYTHON,
    Tool::new("python3-config", &["python3-dev"], "provides the headers needed to build `pesq`"),
];

/// For the CDR benchmark.
pub const DUMPS: &[Tool] = &[
    Tool::new("sqlite3", &["sqlite3"], "exports a SQLite table as CSV for comparison"),
    Tool::new("psql", &["postgresql-client"], "exports a PostgreSQL table as CSV for comparison"),
];

/// Debian installs the PostgreSQL server programs here, in one directory per version.
const POSTGRES_VERSIONS_DIR: &str = "/usr/lib/postgresql";
/// Controls whether Debian's package creates and starts its own server.
const POSTGRES_CREATECLUSTER_CONF: &str = "/etc/postgresql-common/createcluster.conf";

/// Packages that start a service on installation, with the service's name.
const SERVICES: &[(&str, &str)] = &[
    ("nginx-light", "nginx"),
    ("kamailio", "kamailio"),
    ("prometheus", "prometheus"),
    ("coturn", "coturn"),
];

/// Installs any missing `tools` with apt. If that is not possible for this user, fails with
/// instructions.
pub fn ensure(tools: &[Tool]) -> Result<()> {
    let missing: Vec<&Tool> = tools.iter().filter(|tool| !tool.is_installed()).collect();
    if missing.is_empty() {
        return Ok(());
    }
    for tool in &missing {
        eprintln!(
            "xtask: `{}` is missing, too old or incomplete; it {}",
            tool.program, tool.purpose
        );
    }
    let packages: Vec<&str> = missing.iter().flat_map(|tool| tool.packages).copied().collect();
    if !on_path("apt-get") {
        bail!(
            "install the programs named above with this system's package manager (Debian calls the packages {}), then run this command again",
            packages.join(", ")
        );
    }
    if !is_root() {
        bail!(
            "install what is missing, then run this command again:\n    sudo apt-get update && sudo apt-get install --no-install-recommends {}",
            packages.join(" ")
        );
    }
    eprintln!("xtask: installing with apt: {}", packages.join(" "));
    if packages.contains(&"postgresql") {
        disable_default_postgres_cluster();
    }
    run(apt().arg("update"))?;
    run(apt().args(["install", "--no-install-recommends"]).args(&packages))?;
    for (_, service) in SERVICES.iter().filter(|(package, _)| packages.contains(package)) {
        disable_service(service);
    }
    for tool in missing {
        if !tool.is_installed() {
            bail!(
                "{} did not provide `{}`: install it manually, then run this command again",
                tool.packages.join(", "),
                tool.program
            );
        }
    }
    Ok(())
}

fn apt() -> Command {
    let mut command = Command::new("apt-get");
    command
        .args(["--quiet", "--yes", "-o", "Dpkg::Options::=--force-confold"])
        .env("DEBIAN_FRONTEND", "noninteractive")
        .stdin(Stdio::null());
    command
}

/// Stops Debian's package from creating a server, because the tests start their own. If the file
/// cannot be written, that server just runs idle.
fn disable_default_postgres_cluster() {
    let file = Path::new(POSTGRES_CREATECLUSTER_CONF);
    if !file.exists()
        && let Some(dir) = file.parent()
        && std::fs::create_dir_all(dir).is_ok()
    {
        let _ = std::fs::write(file, "create_main_cluster = false\n");
    }
}

/// The package that was just installed starts a server, but the tests run their own.
/// Without systemd there is no unit to disable, so a failure is ignored.
fn disable_service(name: &str) {
    let _ = Command::new("systemctl").args(["disable", "--now", name]).output();
}

/// Finds a program on the PATH, in `/usr/sbin`, or in the newest PostgreSQL installation.
pub fn find(program: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let versions = std::fs::read_dir(POSTGRES_VERSIONS_DIR).into_iter().flatten().flatten();
    let mut servers: Vec<PathBuf> = versions.map(|entry| entry.path().join("bin")).collect();
    servers.sort();
    let dirs = std::env::split_paths(&path)
        .chain([PathBuf::from("/usr/sbin")])
        .chain(servers.into_iter().rev());
    dirs.map(|dir| dir.join(program)).find(|file| is_executable(file))
}

fn on_path(program: &str) -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path).any(|dir| is_executable(&dir.join(program)))
}

fn is_executable(file: &Path) -> bool {
    use std::os::unix::fs::PermissionsExt;
    std::fs::metadata(file)
        .is_ok_and(|meta| meta.is_file() && meta.permissions().mode() & 0o111 != 0)
}

/// Returns whether the user is root, who may install packages but may not run PostgreSQL.
pub(crate) fn is_root() -> bool {
    Command::new("id").arg("-u").output().is_ok_and(|output| output.stdout.trim_ascii() == b"0")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_on_the_path_is_found_and_an_unknown_one_is_not() {
        assert!(on_path("sh") && find("sh").is_some());
        assert!(!on_path("no-such-program-anywhere"));
        assert_eq!(find("no-such-program-anywhere"), None);
    }

    #[test]
    fn tool_that_fails_its_probe_is_missing() {
        let sh =
            |probe_args| Tool { probe_args, ..Tool::new("sh", &["dash"], "is always installed") };
        assert!(sh(&["-c", "exit 0"]).is_installed() && !sh(&["-c", "exit 1"]).is_installed());
    }

    #[test]
    fn ensure_succeeds_when_nothing_is_missing() {
        assert!(ensure(&[Tool::new("sh", &["dash"], "is always installed")]).is_ok());
    }
}
