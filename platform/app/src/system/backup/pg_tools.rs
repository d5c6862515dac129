//! Runs PostgreSQL's client programs.

use std::path::Path;

use tokio::process::Command;
use url::Url;

use super::BackupError;

/// A database URL with the password separated, because any user can read a process's arguments.
pub(super) struct DatabaseAddress {
    pub(super) url: String,
    password: Option<String>,
}

impl DatabaseAddress {
    pub(super) fn parse(url: &str) -> Self {
        let Ok(mut parsed) = Url::parse(url) else {
            return Self { url: url.to_owned(), password: None };
        };
        let password = parsed.password().map(percent_decoded);
        // This fails only for a URL without a host, which cannot contain a password.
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

/// Writes a snapshot of the database to a file, in PostgreSQL's custom format.
pub(super) async fn dump(url: &str, to: &Path) -> Result<(), BackupError> {
    let address = DatabaseAddress::parse(url);
    let mut command = address.command("pg_dump");
    command.args(["--format=custom", "--no-owner", "--no-privileges", "--file"]).arg(to);
    command.arg("--dbname").arg(&address.url);
    let manual_command = format!(
        "pg_dump --format=custom --no-owner --no-privileges --file=yunling.pgdump --dbname='{}'` for \
         the database, and `tar -cf yunling-data.tar DATA_DIR` for the files",
        address.url
    );
    run("pg_dump", command, &manual_command).await.map(drop)
}

/// Runs a client program to its end, and returns its standard output.
pub(super) async fn run(
    program: &'static str,
    mut command: Command,
    manual_command: &str,
) -> Result<Vec<u8>, BackupError> {
    let output =
        command.output().await.map_err(|error| not_started(program, &error, manual_command))?;
    if output.status.success() {
        return Ok(output.stdout);
    }
    let message = String::from_utf8_lossy(&output.stderr);
    Err(BackupError::Tool { program, message: format!("{}: {}", output.status, message.trim()) })
}

pub(super) fn not_started(
    program: &'static str,
    error: &std::io::Error,
    manual_command: &str,
) -> BackupError {
    let message = format!(
        "cannot be started ({error}): install the PostgreSQL client programs for the server's version (Debian: postgresql-client), or run manually: `{manual_command}"
    );
    BackupError::Tool { program, message }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn password_is_not_passed_as_an_argument() {
        let cases = [
            ("postgres://u:p%40ss+1@h:5432/d", "postgres://u@h:5432/d", Some("p@ss+1")),
            ("postgres://u@h/d?sslmode=require", "postgres://u@h/d?sslmode=require", None),
        ];
        for (given, url, password) in cases {
            let address = DatabaseAddress::parse(given);
            assert_eq!((address.url.as_str(), address.password.as_deref()), (url, password));
        }
    }
}
