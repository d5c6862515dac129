//! Test suites in other languages, for the SDKs, examples, guides and browser code. Each runs
//! against a freshly started server.
//!
//! A script runs in the repository root with this environment:
//!
//! | Variable | Value |
//! |---|---|
//! | `YUNLING_URL` | the URL of its `yunling dev`, which has an empty database |
//! | `YUNLING_DATA` | that server's data directory |
//! | `YUNLING_OUTPUT` | the file with that server's output: the banner, then call event logs |
//! | `YUNLING_BIN` | the binary, for scripts that start another server |
//! | `YUNLING_TEST_DATABASE` | a PostgreSQL server, if the script needs one |
//! | `YUNLING_SOAK` | set for the long form of the tests |
//!
//! It prints `FAILED NAME` for each failed test and ends with `N passed, N failed`.
//! `xtask/python/checks.py` does this for Python tests, and `xtask/node/reporter.mjs` for Node.js.

use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::Write;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result};

use crate::dev_server::DevServer;
use crate::provision::{self, NODE, PYTHON, Tool};
use crate::tally::Tally;
use crate::workspace::Workspace;
use crate::{packages, test_runner};

const JAVA: Tool = Tool {
    program: "javap",
    probe_args: &[
        "-cp",
        "/usr/share/java/geronimo-annotation-1.3-spec.jar",
        "javax.annotation.Generated",
    ],
    packages: &["default-jdk-headless", "libgeronimo-annotation-1.3-spec-java"],
    purpose: "comes with the JDK, which builds the generated Java client with javax.annotation",
};

/// Import paths for Python scripts: `checks.py` and the SDK.
const PYTHON_PATH: &[&str] = &["xtask/python", "openapi/sdk/python/src"];

/// Compiles the TypeScript SDK to JavaScript, which its tests and the examples import.
const BUILD_SDK: &[&str] =
    &["npm", "--prefix", "openapi/sdk/typescript", "run", "--silent", "build"];

pub(crate) const SCRIPTS: &[Script] = &[
    Script {
        name: "lint",
        group: Some(Group::Compilers),
        commands: &[&["python3", "-m", "checks", "xtask/lint"]],
        tools: &[PYTHON, NODE],
        npm: &["xtask/lint", "phonekit"],
        python: Some("xtask/lint/requirements.txt"),
        postgres: false,
    },
    Script {
        name: "releases",
        group: Some(Group::Releases),
        commands: &[&["python3", "-m", "checks", "platform/tests/releases"]],
        tools: &[PYTHON],
        npm: &[],
        python: None,
        postgres: true,
    },
    Script {
        name: "guides",
        group: Some(Group::Tools),
        commands: &[&["python3", "-m", "checks", "docs"]],
        tools: &[PYTHON],
        npm: &[],
        python: None,
        postgres: false,
    },
    Script {
        name: "description",
        group: Some(Group::Api),
        commands: &[&["python3", "-m", "checks", "openapi/tests"]],
        tools: &[PYTHON],
        npm: &[],
        python: Some("openapi/tests/requirements.txt"),
        postgres: false,
    },
    Script {
        name: "sdk",
        group: Some(Group::Sdk),
        commands: &[
            &["python3", "-m", "checks", "openapi/sdk/python/tests"],
            BUILD_SDK,
            &[
                "node",
                "--test",
                "--test-reporter=./xtask/node/reporter.mjs",
                "openapi/sdk/typescript/test/",
            ],
        ],
        tools: &[PYTHON, NODE],
        npm: &["openapi/sdk/typescript"],
        python: None,
        postgres: false,
    },
    Script {
        name: "clients",
        group: Some(Group::Compilers),
        commands: &[&["python3", "-m", "checks", "openapi/clients/tests"]],
        tools: &[PYTHON, NODE, JAVA],
        npm: &["openapi/clients", "openapi/sdk/typescript"],
        python: Some("openapi/clients/requirements.txt"),
        postgres: false,
    },
    Script {
        name: "phonekit",
        group: Some(Group::Tools),
        commands: &[&[
            "node",
            "--test",
            "--test-reporter=./xtask/node/reporter.mjs",
            "phonekit/test/sdk.test.mjs",
            "phonekit/test/webphone.test.mjs",
            "phonekit/test/devices.test.mjs",
            "phonekit/test/rescue.test.mjs",
            "phonekit/test/toolbar.test.mjs",
            "phonekit/test/shift.test.mjs",
            "phonekit/test/panels.test.mjs",
            "phonekit/test/package.test.mjs",
        ]],
        tools: provision::BROWSER,
        npm: &["phonekit"],
        python: None,
        postgres: false,
    },
    Script {
        name: "webphone",
        group: None,
        commands: &[&[
            "node",
            "--test",
            "--test-reporter=./xtask/node/reporter.mjs",
            "phonekit/test/e2e/main.mjs",
        ]],
        tools: provision::WEBPHONE,
        npm: &["phonekit"],
        python: None,
        postgres: false,
    },
    Script {
        name: "desk_phones",
        group: None,
        commands: &[&["python3", "-m", "checks", "platform/tests/desk_phones"]],
        tools: &[PYTHON],
        npm: &[],
        python: Some("platform/tests/desk_phones/requirements.txt"),
        postgres: false,
    },
    Script {
        name: "cluster",
        group: None,
        commands: &[&["python3", "-m", "checks", "platform/tests/cluster"]],
        tools: provision::CLUSTER_TESTS,
        npm: &["phonekit"],
        python: None,
        postgres: false,
    },
    Script {
        name: "soak",
        group: None,
        commands: &[&["python3", "-m", "checks", "platform/tests/soak"]],
        tools: &[PYTHON],
        npm: &[],
        python: Some("platform/tests/soak/requirements.txt"),
        postgres: false,
    },
    Script {
        name: "speech",
        group: None,
        commands: &[&["python3", "-m", "checks", "platform/tests/speech"]],
        tools: &[PYTHON],
        npm: &[],
        python: Some("platform/tests/speech/requirements.txt"),
        postgres: false,
    },
    Script {
        name: "examples",
        group: Some(Group::Sdk),
        commands: &[
            BUILD_SDK,
            &["npm", "--prefix", "examples/typescript", "run", "--silent", "build"],
            &["python3", "-m", "checks", "examples/tests"],
        ],
        tools: &[PYTHON, NODE],
        npm: &["openapi/sdk/typescript", "examples/typescript"],
        python: None,
        postgres: false,
    },
];

/// Returns the `PYTHONPATH` for scripts.
pub fn python_path(workspace: &Workspace) -> Result<OsString> {
    Ok(std::env::join_paths(PYTHON_PATH.iter().map(|folder| workspace.root().join(folder)))?)
}

/// Groups run side by side, and the suites of a group in order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Group {
    Api,
    Compilers,
    Releases,
    /// Includes every suite that runs [`BUILD_SDK`], because they share its output.
    Sdk,
    Tools,
}

/// A suite that consists of one or more external commands.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Script {
    /// The suite's name on the command line.
    pub(crate) name: &'static str,
    /// `None` for a suite that judges audio in real time, and so needs the machine to itself.
    pub(crate) group: Option<Group>,
    /// Programs with their arguments, run in order.
    commands: &'static [&'static [&'static str]],
    /// The system tools that it needs.
    tools: &'static [Tool],
    /// Directories with a `package-lock.json` whose packages it uses.
    npm: &'static [&'static str],
    /// The `requirements.txt` with the Python packages that it uses, all pinned.
    python: Option<&'static str>,
    /// Whether it needs the tests' PostgreSQL server.
    pub(crate) postgres: bool,
}

impl Script {
    /// Whether it runs beside the timed Rust tests, at the lowest priority. Such a suite is
    /// CPU-bound and tolerates delays.
    pub(crate) fn is_background(&self) -> bool {
        matches!(self.group, Some(Group::Api | Group::Compilers))
    }

    /// Returns a command for `program` with the suite's CPU priority.
    pub(crate) fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new("nice");
        command.args(["-n", if self.is_background() { "19" } else { "0" }]).arg(program);
        command
    }

    /// Installs the suite's dependencies, so that a missing package is reported before any build.
    pub(crate) fn provision(&self, workspace: &Workspace) -> Result<()> {
        provision::ensure(self.tools)?;
        for folder in self.npm {
            packages::npm(&workspace.root().join(folder))?;
        }
        if let Some(requirements) = self.python {
            packages::python(workspace, &workspace.root().join(requirements))?;
        }
        Ok(())
    }

    /// Runs the suite against `server`, and then stops that server.
    pub(crate) fn run(
        &self,
        workspace: &Workspace,
        server: DevServer,
        env: &[(&str, String)],
        timeout: Duration,
    ) -> Result<Tally> {
        let python_path = python_path(workspace)?;
        let mut tally = Tally::default();
        // The output of suites that run side by side is printed at their end, so it does not mix.
        let log = server.output().with_file_name("suite.txt");
        let heading = format!("\n── {}\n", self.name);
        if self.group.is_none() {
            print!("{heading}");
        }
        for argv in self.commands {
            let (program, arguments) = argv.split_first().context("a command has a program")?;
            let mut command = self.command(program);
            command
                .args(arguments)
                .current_dir(workspace.root())
                .env("PYTHONPATH", &python_path)
                .env("PYTHONDONTWRITEBYTECODE", "1")
                .env("YUNLING_BIN", workspace.binary("debug"))
                .env("YUNLING_URL", server.url())
                .env("YUNLING_DATA", server.data())
                .env("YUNLING_OUTPUT", server.output());
            if let Some(requirements) = self.python {
                let packages = packages::python(workspace, &workspace.root().join(requirements))?;
                command.env("PATH", packages::path_with(&packages.join("bin"))?);
            }
            command.envs(env.iter().cloned());
            let echo: Box<dyn Write + Send> = match self.group {
                Some(_) => Box::new(File::options().create(true).append(true).open(&log)?),
                None => Box::new(std::io::stdout()),
            };
            tally.add(&test_runner::run(&mut command, timeout, Tally::read_script_line, echo)?);
        }
        if self.group.is_some() {
            print!("{heading}{}", String::from_utf8_lossy(&std::fs::read(&log)?));
        }
        if let Some(failure) = server.stop()? {
            tally.fail(failure);
        }
        Ok(tally)
    }
}
