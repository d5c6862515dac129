//! Suites that are programs in another language: tests of the SDKs, the examples, the guides, of
//! what a browser sees. Each has a product of its own to talk to, freshly started.
//!
//! A script is run in the clone's root and finds in its environment:
//!
//! | variable | |
//! |---|---|
//! | `YUNLING_URL` | where its `yunling dev` answers, with an empty database of its own |
//! | `YUNLING_DATA` | that product's data folder |
//! | `YUNLING_OUTPUT` | the file with what it has printed: the banner, then the calls' stories |
//! | `YUNLING_BIN` | the program, for scripts that start another |
//! | `YUNLING_TEST_DATABASE` | a PostgreSQL server, if the script asks for one |
//! | `YUNLING_SOAK` | set for the long form |
//!
//! It prints `FAILED NAME` for each failed test and closes with `N passed, N failed`. For tests in
//! Python `xtask/python/checks.py` does that, for those of node `xtask/node/reporter.mjs`.

use crate::dev_server::DevServer;
use crate::packages;
use crate::provision::{self, NODE, PYTHON, Tool};
use crate::tally::Tally;
use crate::watched;
use crate::workspace::Workspace;
use anyhow::{Context, Result};
use std::ffi::OsString;
use std::process::Command;
use std::time::Duration;

const JAVA: Tool = Tool {
    program: "javap",
    answers: &[
        "-cp",
        "/usr/share/java/geronimo-annotation-1.3-spec.jar",
        "javax.annotation.Generated",
    ],
    packages: &["default-jdk-headless", "libgeronimo-annotation-1.3-spec-java"],
    why: "comes with the JDK, which builds the generated Java client with javax.annotation",
};

/// What scripts in Python may import besides their packages: `checks.py` and the SDK.
const PYTHON_PATH: &[&str] = &["xtask/python", "openapi/sdk/python/src"];

/// The TypeScript SDK as JavaScript, which its tests and the examples import.
const BUILD_SDK: &[&str] =
    &["npm", "--prefix", "openapi/sdk/typescript", "run", "--silent", "build"];

/// The table of them.
pub(crate) const SCRIPTS: &[Script] = &[
    Script {
        name: "lint",
        commands: &[&["python3", "-m", "checks", "xtask/lint"]],
        tools: &[PYTHON, NODE],
        npm: &["xtask/lint", "phonekit"],
        python: Some("xtask/lint/requirements.txt"),
        postgres: false,
    },
    Script {
        name: "releases",
        commands: &[&["python3", "-m", "checks", "platform/tests/releases"]],
        tools: &[PYTHON],
        npm: &[],
        python: None,
        postgres: true,
    },
    Script {
        name: "guides",
        commands: &[&["python3", "-m", "checks", "docs"]],
        tools: &[PYTHON],
        npm: &[],
        python: None,
        postgres: false,
    },
    Script {
        name: "description",
        commands: &[&["python3", "-m", "checks", "openapi/tests"]],
        tools: &[PYTHON],
        npm: &[],
        python: Some("openapi/tests/requirements.txt"),
        postgres: false,
    },
    Script {
        name: "sdk",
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
        commands: &[&["python3", "-m", "checks", "openapi/clients/tests"]],
        tools: &[PYTHON, NODE, JAVA],
        npm: &["openapi/clients", "openapi/sdk/typescript"],
        python: Some("openapi/clients/requirements.txt"),
        postgres: false,
    },
    Script {
        name: "phonekit",
        commands: &[&[
            "node",
            "--test",
            "--test-reporter=./xtask/node/reporter.mjs",
            "phonekit/test/sdk.test.mjs",
            "phonekit/test/webphone.test.mjs",
            "phonekit/test/devices.test.mjs",
            "phonekit/test/toolbar.test.mjs",
            "phonekit/test/package.test.mjs",
        ]],
        tools: &[NODE],
        npm: &["phonekit"],
        python: None,
        postgres: false,
    },
    Script {
        name: "webphone",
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
        commands: &[&["python3", "-m", "checks", "platform/tests/desk_phones"]],
        tools: &[PYTHON],
        npm: &[],
        python: Some("platform/tests/desk_phones/requirements.txt"),
        postgres: false,
    },
    Script {
        name: "cluster",
        commands: &[&["python3", "-m", "checks", "platform/tests/cluster"]],
        tools: provision::CLUSTER_TESTS,
        npm: &["phonekit"],
        python: None,
        postgres: false,
    },
    Script {
        name: "soak",
        commands: &[&["python3", "-m", "checks", "platform/tests/soak"]],
        tools: &[PYTHON],
        npm: &[],
        python: Some("platform/tests/soak/requirements.txt"),
        postgres: false,
    },
    Script {
        name: "speech",
        commands: &[&["python3", "-m", "checks", "platform/tests/speech"]],
        tools: &[PYTHON],
        npm: &[],
        python: Some("platform/tests/speech/requirements.txt"),
        postgres: false,
    },
    Script {
        name: "examples",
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

/// The `PYTHONPATH` of scripts.
pub(crate) fn python_path(workspace: &Workspace) -> Result<OsString> {
    Ok(std::env::join_paths(PYTHON_PATH.iter().map(|folder| workspace.root().join(folder)))?)
}

/// A suite that is a program, or several.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Script {
    /// What the developer calls it.
    pub(crate) name: &'static str,
    /// Programs with their arguments, run one after the other.
    commands: &'static [&'static [&'static str]],
    /// What has to be installed for it.
    tools: &'static [Tool],
    /// Folders with a `package-lock.json`, whose packages it uses.
    npm: &'static [&'static str],
    /// The `requirements.txt` with the Python packages that it uses, all pinned.
    python: Option<&'static str>,
    /// Whether it needs the tests' PostgreSQL server.
    pub(crate) postgres: bool,
}

impl Script {
    /// Installs what it needs, so that a missing package is told before anything is built.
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

    /// Runs it against a product of its own.
    pub(crate) fn run(
        &self,
        workspace: &Workspace,
        env: &[(&str, String)],
        limit: Duration,
    ) -> Result<Tally> {
        let server = DevServer::start(&workspace.build_yunling()?)?;
        let python_path = python_path(workspace)?;
        let mut tally = Tally::default();
        for words in self.commands {
            let (program, arguments) = words.split_first().context("a command has a program")?;
            let mut command = Command::new(program);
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
            tally.add(&watched::run(&mut command, limit, Tally::read_script_line)?);
        }
        if let Some(end) = server.stop()? {
            tally.fail(end);
        }
        Ok(tally)
    }
}
