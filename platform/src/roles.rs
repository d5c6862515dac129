//! What a node does of all that a node can do.

use std::fmt;
use std::str::FromStr;

use yunling_store::Sleeper;

/// The parts that `--roles` names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Roles {
    /// Serves the HTTP interfaces.
    pub(crate) api: bool,
    /// Dials.
    pub(crate) calls: bool,
    /// Runs jobs and delivers callbacks.
    pub(crate) workers: bool,
}

impl Roles {
    /// Everything in one process.
    pub(crate) const ALL: Self = Self { api: true, calls: true, workers: true };

    /// Whether this one sleeps here.
    pub(crate) const fn has(self, sleeper: Sleeper) -> bool {
        match sleeper {
            Sleeper::Dispatcher => self.calls,
            Sleeper::Deliveries => self.workers,
        }
    }
}

/// As `--roles` names them.
impl fmt::Display for Roles {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { api, calls, workers } = *self;
        let named = [(api, "api"), (calls, "calls"), (workers, "workers")];
        let names: Vec<&str> = named.iter().filter(|(is_on, _)| *is_on).map(|one| one.1).collect();
        f.write_str(&names.join(","))
    }
}

impl FromStr for Roles {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut roles = Self { api: false, calls: false, workers: false };
        for name in text.split(',') {
            match name.trim() {
                "api" => roles.api = true,
                "calls" => roles.calls = true,
                "workers" => roles.workers = true,
                other => {
                    return Err(format!(
                        "unknown role {other:?}: expected a comma-separated list of api, calls and workers"
                    ));
                }
            }
        }
        Ok(roles)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn roles_are_read_and_unknown_ones_named() {
        assert_eq!("api,calls,workers".parse(), Ok(Roles::ALL));
        assert_eq!(Roles::ALL.to_string(), "api,calls,workers");
        let some = "workers, api".parse();
        assert_eq!(some, Ok(Roles { api: true, calls: false, workers: true }));
        for (text, named) in [("api,dial", "\"dial\""), ("", "\"\"")] {
            let problem = text.parse::<Roles>().err().unwrap_or_default();
            assert!(problem.contains(named), "{text:?}: {problem}");
        }
    }
}
