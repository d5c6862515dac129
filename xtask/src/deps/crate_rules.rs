//! The allowed dependencies of each crate. ARCHITECTURE.md gives the reasons.

use super::graph::Graph;

/// The dependency rules of one workspace crate.
struct CrateRule {
    name: &'static str,
    /// The workspace's crates that it may import.
    imports: &'static [&'static str],
    /// Additional workspace crates that its tests may import.
    test_imports: &'static [&'static str],
    /// Libraries that must not be linked into it, directly or transitively.
    never_links: &'static [&'static str],
}

/// Libraries that pure code must not link: runtimes, databases, HTTP and randomness.
const IMPURE: &[&str] = &["tokio", "sea-orm", "sqlx", "poem", "reqwest", "rand", "getrandom"];

const CRATE_RULES: &[CrateRule] = &[
    CrateRule {
        name: "yunling-domain",
        imports: &[],
        test_imports: &["yunling-carrier-sim", "yunling-fuzz"],
        never_links: IMPURE,
    },
    CrateRule {
        name: "yunling-switch-contract",
        imports: &[],
        test_imports: &[],
        never_links: IMPURE,
    },
    CrateRule {
        name: "yunling-switch",
        imports: &["yunling-switch-contract"],
        test_imports: &["yunling-carrier-sim", "yunling-fuzz", "yunling-test-ports"],
        never_links: &["sea-orm", "sqlx", "poem"],
    },
    CrateRule {
        name: "yunling-carrier-sim",
        imports: &[],
        test_imports: &["yunling-test-ports"],
        never_links: &["rsipstack"],
    },
    CrateRule {
        name: "yunling-store",
        imports: &["yunling-domain"],
        test_imports: &[],
        never_links: &["poem"],
    },
    CrateRule {
        name: "yunling-assets",
        imports: &["yunling-domain"],
        test_imports: &["yunling-fuzz"],
        never_links: &["sea-orm", "poem"],
    },
    CrateRule {
        name: "yunling-app",
        imports: &["yunling-domain", "yunling-store", "yunling-assets"],
        test_imports: &["yunling-fuzz"],
        never_links: &["poem", "rsipstack"],
    },
    CrateRule {
        name: "yunling-workers",
        imports: &["yunling-app", "yunling-store", "yunling-domain"],
        test_imports: &["yunling-testkit"],
        never_links: &["poem", "rsipstack"],
    },
    CrateRule {
        name: "yunling",
        imports: &[
            "yunling-app",
            "yunling-assets",
            "yunling-carrier-sim",
            "yunling-domain",
            "yunling-store",
            "yunling-switch",
            "yunling-switch-contract",
            "yunling-web-build",
            "yunling-workers",
        ],
        test_imports: &["yunling-fuzz", "yunling-test-ports", "yunling-testkit"],
        never_links: &[],
    },
    CrateRule {
        name: "yunling-testkit",
        imports: &["yunling-test-ports"],
        test_imports: &[],
        never_links: &[],
    },
    CrateRule {
        name: "yunling-bench",
        imports: &[
            "yunling-switch",
            "yunling-switch-contract",
            "yunling-domain",
            "yunling-carrier-sim",
        ],
        test_imports: &[],
        never_links: &["sea-orm", "sqlx", "poem"],
    },
    CrateRule {
        name: "yunling-bench-runner",
        imports: &["xtask"],
        test_imports: &[],
        never_links: &["tokio"],
    },
    CrateRule { name: "yunling-fuzz", imports: &[], test_imports: &[], never_links: IMPURE },
    CrateRule { name: "yunling-test-ports", imports: &[], test_imports: &[], never_links: &[] },
    CrateRule {
        name: "yunling-web-build",
        imports: &[],
        test_imports: &[],
        never_links: &["tokio"],
    },
    CrateRule {
        name: "xtask",
        imports: &["yunling-web-build"],
        test_imports: &[],
        never_links: &["tokio"],
    },
];

/// Libraries that only the listed crates may depend on directly.
const LIBRARY_OWNERS: &[(&str, &[&str])] = &[
    ("apalis", &["yunling-workers"]),
    ("lettre", &["yunling"]),
    ("poem", &["yunling"]),
    ("poem-openapi", &["yunling"]),
    ("rsipstack", &["yunling-switch"]),
    ("rusqlite", &["yunling-store"]),
    ("sea-orm", &["yunling-store"]),
    ("sea-orm-migration", &["yunling-store"]),
    ("rtc-srtp", &["yunling-switch"]),
    ("str0m", &["yunling-switch", "yunling-bench"]),
];

/// Returns the number of crates with rules.
pub(crate) fn count() -> usize {
    CRATE_RULES.len()
}

/// Returns a message for each dependency that the rules forbid.
pub(crate) fn violations(graph: &Graph) -> Vec<String> {
    let mut violations = Vec::new();
    for (name, member) in &graph.members {
        let Some(rule) = CRATE_RULES.iter().find(|rule| rule.name == name) else {
            violations.push(format!(
                "{name} is not in the table of crates: add it to xtask/src/deps/crate_rules.rs"
            ));
            continue;
        };
        for dependency in
            member.dependencies.iter().filter(|dependency| graph.members.contains_key(*dependency))
        {
            if !rule.imports.contains(&dependency.as_str()) {
                violations.push(format!(
                    "{name} imports {dependency}; it may import {}",
                    format_list(rule.imports)
                ));
            }
        }
        for dependency in member
            .dev_dependencies
            .iter()
            .filter(|dependency| graph.members.contains_key(*dependency))
        {
            if !rule.imports.contains(&dependency.as_str())
                && !rule.test_imports.contains(&dependency.as_str())
            {
                violations.push(format!(
                    "the tests of {name} import {dependency}, which is not in the table"
                ));
            }
        }
        for banned in rule.never_links.iter().filter(|banned| member.linked.contains(**banned)) {
            violations.push(format!(
                "{name} links {banned}, directly or transitively: `cargo tree -p {name} -e normal -i {banned}` shows how"
            ));
        }
        for (library, owners) in LIBRARY_OWNERS {
            let is_declared = member.dependencies.contains(*library)
                || member.dev_dependencies.contains(*library);
            if is_declared && !owners.contains(&name.as_str()) {
                violations.push(format!(
                    "{name} names {library} in its manifest; only {} may",
                    format_list(owners)
                ));
            }
        }
    }
    violations
}

fn format_list(names: &[&str]) -> String {
    if names.is_empty() { "no crate of the workspace".to_owned() } else { names.join(", ") }
}

#[cfg(test)]
mod tests {
    use super::super::graph::Crate;
    use super::*;

    /// Builds a graph in which only `name` has dependencies, given as space-separated lists.
    fn graph(name: &str, uses: &str, links: &str) -> Graph {
        let set = |names: &str| names.split_whitespace().map(str::to_owned).collect();
        let mut graph = Graph::default();
        for rule in CRATE_RULES {
            graph.members.insert(rule.name.to_owned(), Crate::default());
        }
        let member = Crate { dependencies: set(uses), linked: set(links), ..Crate::default() };
        graph.members.insert(name.to_owned(), member);
        graph
    }

    #[test]
    fn each_rule_catches_its_violation() {
        let cases = [
            ("yunling-store", "yunling-domain sea-orm", "tokio", None),
            ("yunling-store", "yunling-app", "", Some("yunling-store imports yunling-app")),
            ("yunling-app", "yunling", "", Some("yunling-app imports yunling;")),
            ("yunling-domain", "", "tokio", Some("yunling-domain links tokio")),
            ("yunling-app", "sea-orm", "", Some("only yunling-store")),
            ("yunling-extra", "", "", Some("not in the table of crates")),
        ];
        for (name, uses, links, expected) in cases {
            let found = violations(&graph(name, uses, links));
            match expected {
                None => assert!(found.is_empty(), "{name}: {found:?}"),
                Some(part) => {
                    assert!(found.len() == 1 && found[0].contains(part), "{name}: {found:?}")
                }
            }
        }
    }

    #[test]
    fn no_crate_may_import_the_binary() {
        assert!(CRATE_RULES.iter().all(|rule| !rule.imports.contains(&"yunling")));
    }
}
