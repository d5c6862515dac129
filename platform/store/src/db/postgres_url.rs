//! Connection options from a PostgreSQL URL.
use std::str::FromStr;
use std::sync::LazyLock;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use sqlx::ConnectOptions;
use sqlx::postgres::{PgConnectOptions, PgSslMode};

use crate::StoreError;

/// The system's root certificates as PEM; sqlx has only a compiled-in list. `SSL_CERT_FILE` and
/// `SSL_CERT_DIR` select them.
static SYSTEM_ROOTS: LazyLock<String> = LazyLock::new(|| {
    let loaded = rustls_native_certs::load_native_certs();
    for error in &loaded.errors {
        tracing::warn!(%error, "failed to load some of the system's root certificates");
    }
    let mut pem = String::new();
    // sqlx fails the connection if any root is unusable.
    for root in loaded.certs.iter().filter(|root| webpki::anchor_from_trusted_cert(root).is_ok()) {
        let text = BASE64.encode(&root[..]);
        pem.push_str(&format!("-----BEGIN CERTIFICATE-----\n{text}\n-----END CERTIFICATE-----\n"));
    }
    pem
});

pub(crate) fn options(url: &str) -> Result<PgConnectOptions, StoreError> {
    let options = match PgConnectOptions::from_str(url) {
        Ok(options) if !options.get_host().contains(',') => options,
        Err(error) if !names_several_hosts(url) => {
            return Err(StoreError::Configuration {
                detail: format!("url: {error}"),
                expected: "postgres://user:password@host:port/database",
            });
        }
        _ => {
            return Err(StoreError::Configuration {
                detail: "url names several hosts".to_owned(),
                expected: "one address that leads to the primary, such as a DNS name or a proxy",
            });
        }
    };
    // PgBouncer refuses this startup parameter, and the server's default loses no precision.
    let options = options.disable_statement_logging().extra_float_digits(None::<i8>);
    let verifies = matches!(options.get_ssl_mode(), PgSslMode::VerifyCa | PgSslMode::VerifyFull);
    let has_own_roots = std::env::var_os("PGSSLROOTCERT").is_some()
        || parameters(url)
            .any(|(name, _)| matches!(name, "sslrootcert" | "ssl-root-cert" | "ssl-ca"));
    if verifies && !has_own_roots {
        return Ok(options.ssl_root_cert_from_pem(SYSTEM_ROOTS.as_bytes().to_vec()));
    }
    Ok(options)
}

fn parameters(url: &str) -> impl Iterator<Item = (&str, &str)> {
    let query = url.split_once('?').map_or("", |(_, query)| query);
    query.split('&').filter_map(|pair| pair.split_once('='))
}

fn names_several_hosts(url: &str) -> bool {
    let authority = url.split(['/', '?']).nth(2).unwrap_or_default();
    authority.rsplit('@').next().is_some_and(|hosts| hosts.contains(','))
        || parameters(url).any(|(name, value)| name == "host" && value.contains(','))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn several_hosts_are_refused_by_name() {
        for url in [
            "postgres://u:secret@a:5432,b:5432/d",
            "postgres://u:secret@a,b/d",
            "postgres:///d?host=a,b&port=1,2",
        ] {
            let error = options(url).unwrap_err().to_string();
            assert!(error.contains("one address") && !error.contains("secret"), "{url}: {error}");
        }
        assert_eq!(options("postgres://u:a,b@host/d").unwrap().get_host(), "host");
        assert!(options("postgres://u@host:x/d").unwrap_err().to_string().contains("port number"));
    }

    #[test]
    fn the_systems_roots_are_used_unless_the_url_names_others() {
        for (query, expected) in [
            ("sslmode=verify-full", "ssl_root_cert: Some(Inline("),
            ("sslmode=verify-full&sslrootcert=ca.pem", "ssl_root_cert: Some(File("),
            ("sslmode=require", "ssl_root_cert: None"),
        ] {
            let actual = format!("{:?}", options(&format!("postgres://u@h/d?{query}")).unwrap());
            assert!(actual.contains(expected), "{query}");
            assert!(actual.contains("extra_float_digits: None"), "{query}");
        }
    }
}
