//! The real nginx on loopback, with deploy/nginx.conf and a self-signed certificate.

use std::net::TcpStream;
use std::path::Path;
use std::process::Command;

use reqwest::{Certificate, Client, redirect};
use tempfile::TempDir;

use crate::support::node::Node;
use crate::support::process::Process;
use crate::support::{TIMEOUT, until};

const SAMPLE_CONFIG: &str = include_str!("../../../../../deploy/nginx.conf");
/// One process that writes only to its own folder.
const MAIN_CONFIG: &str =
    "daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
http {
    access_log off;
    client_body_temp_path body; proxy_temp_path proxy;
    fastcgi_temp_path fastcgi; scgi_temp_path scgi; uwsgi_temp_path uwsgi;
    include yunling.conf;
}";

/// A running nginx; killed when dropped.
pub(crate) struct Nginx {
    /// Trusts its certificate and follows no redirects.
    pub(crate) client: Client,
    _process: Process,
    _folder: TempDir,
}

impl Nginx {
    /// Proxies `prefix` on `port` to the node, editing only what an operator would.
    pub(crate) async fn start(port: u16, prefix: &str, node: &Node) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let self_signed = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
        let certificate = self_signed.cert.pem();
        let mut site = SAMPLE_CONFIG.to_owned();
        for (from, to) in [
            ("listen 443", format!("listen 127.0.0.1:{port}")),
            ("server 127.0.0.1:8080", node.url().replace("http://", "server ")),
            ("location / {", format!("location {prefix}/ {{")),
            ("/etc/ssl/certs/", String::new()),
            ("/etc/ssl/private/", String::new()),
        ] {
            assert!(site.contains(from), "the sample has no {from:?}");
            site = site.replace(from, &to);
        }
        for (name, text) in [
            ("nginx.conf", MAIN_CONFIG),
            ("yunling.conf", site.as_str()),
            ("yunling.pem", certificate.as_str()),
            ("yunling.key", self_signed.signing_key.serialize_pem().as_str()),
        ] {
            std::fs::write(folder.path().join(name), text).unwrap();
        }
        // Debian's nginx is not on an ordinary user's PATH.
        let debian = "/usr/sbin/nginx";
        let mut command = Command::new(if Path::new(debian).exists() { debian } else { "nginx" });
        command.args(["-e", "stderr", "-c", "nginx.conf", "-p"]).arg(folder.path());
        let mut process = Process::spawn("nginx", &mut command, &folder.path().join("output"));
        until("nginx listens", || {
            process.assert_running();
            TcpStream::connect(("127.0.0.1", port)).is_ok()
        })
        .await;
        let client = Client::builder()
            .no_proxy()
            .tls_certs_only([Certificate::from_pem(certificate.as_bytes()).unwrap()])
            .redirect(redirect::Policy::none())
            .timeout(TIMEOUT)
            .build()
            .unwrap();
        Self { client, _process: process, _folder: folder }
    }
}
