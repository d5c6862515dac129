//! A minimal JSON client for a node's API, with one connection per request.

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

/// Basic credentials (RFC 7617) for the account and token in node.rs.
const AUTHORIZATION: &str = "Basic YWJjZGVmZ2hpamtsbW5vcHFyc3R1dnd4eXowMTIzNDU6\
                             MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
const TIMEOUT: Duration = Duration::from_secs(60);

/// Sends a GET. Returns the response body and the time from connecting to its last byte.
pub(crate) fn get(http: SocketAddr, path: &str) -> Result<(Value, Duration)> {
    request(http, "GET", path, "")
}

pub(crate) fn post(http: SocketAddr, path: &str, body: &Value) -> Result<Value> {
    Ok(request(http, "POST", path, &body.to_string())?.0)
}

fn request(http: SocketAddr, method: &str, path: &str, body: &str) -> Result<(Value, Duration)> {
    let started = Instant::now();
    let mut stream = TcpStream::connect(http)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    // With HTTP/1.0, the response ends when the connection closes.
    let head = format!(
        "{method} {path} HTTP/1.0\r\nHost: {http}\r\nAuthorization: {AUTHORIZATION}\r\n\
         Content-Type: application/json\r\nContent-Length: {}\r\n\r\n",
        body.len()
    );
    stream.write_all(head.as_bytes())?;
    stream.write_all(body.as_bytes())?;
    let mut response = String::new();
    stream.read_to_string(&mut response).with_context(|| format!("no response to {path}"))?;
    let elapsed = started.elapsed();
    let status = response.split_ascii_whitespace().nth(1).unwrap_or_default();
    ensure!(status.starts_with('2'), "{method} {path} returned {response}");
    let (_, body) = response.split_once("\r\n\r\n").context("the response has no body")?;
    Ok((serde_json::from_str(body)?, elapsed))
}
