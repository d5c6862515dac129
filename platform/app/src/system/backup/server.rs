//! PostgreSQL's own programs, which copy a database of its.

use std::path::Path;

use tokio::process::Command;
use url::Url;

use super::BackupError;

/// The address of a database, and apart from it the password: arguments can be read by everybody.
pub(super) struct Address {
    pub(super) url: String,
    password: Option<String>,
}

impl Address {
    pub(super) fn of(url: &str) -> Self {
        let Ok(mut parsed) = Url::parse(url) else {
            return Self { url: url.to_owned(), password: None };
        };
        let password = parsed.password().map(percent_decoded);
        // An address without a host cannot hold a password, and needs none taken out.
        let _ = parsed.set_password(None);
        Self { url: parsed.to_string(), password }
    }

    pub(super) fn command(&self, program: &str) -> Command {
        let mut command = Command::new(program);
        if let Some(password) = &self.password {
            command.env("PGPASSWORD", password);
        }
        command.stdin(std::process::Stdio::null());
        command
    }
}

fn percent_decoded(text: &str) -> String {
    let pair = format!("x={text}").replace('+', "%2B");
    url::form_urlencoded::parse(pair.as_bytes())
        .next()
        .map(|(_, value)| value.into_owned())
        .unwrap_or_default()
}

/// Writes the database into a file, in PostgreSQL's custom format, as it is at one moment.
pub(super) async fn dump(url: &str, to: &Path) -> Result<(), BackupError> {
    let address = Address::of(url);
    let mut command = address.command("pg_dump");
    command.args(["--format=custom", "--no-owner", "--no-privileges", "--file"]).arg(to);
    command.arg("--dbname").arg(&address.url);
    let by_hand = format!(
        "pg_dump --format=custom --no-owner --no-privileges --file=yunling.pgdump --dbname='{}'` for \
         the database, and `tar -cf yunling-data.tar DATA_DIR` for the files",
        address.url
    );
    run("pg_dump", command, &by_hand).await.map(drop)
}

/// Runs a client program to its end, and returns its standard output.
pub(super) async fn run(
    program: &'static str,
    mut command: Command,
    by_hand: &str,
) -> Result<Vec<u8>, BackupError> {
    let output = command.output().await.map_err(|error| not_started(program, &error, by_hand))?;
    if output.status.success() {
        return Ok(output.stdout);
    }
    let said = String::from_utf8_lossy(&output.stderr);
    Err(BackupError::Tool { program, said: format!("{}: {}", output.status, said.trim()) })
}

pub(super) fn not_started(
    program: &'static str,
    error: &std::io::Error,
    by_hand: &str,
) -> BackupError {
    let said = format!(
        "cannot be started ({error}): install the PostgreSQL client programs for the server's version (Debian: postgresql-client), or run manually: `{by_hand}"
    );
    BackupError::Tool { program, said }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_password_is_no_argument() {
        let cases = [
            ("postgres://u:p%40ss+1@h:5432/d", "postgres://u@h:5432/d", Some("p@ss+1")),
            ("postgres://u@h/d?sslmode=require", "postgres://u@h/d?sslmode=require", None),
        ];
        for (given, url, password) in cases {
            let address = Address::of(given);
            assert_eq!((address.url.as_str(), address.password.as_deref()), (url, password));
        }
    }
}
