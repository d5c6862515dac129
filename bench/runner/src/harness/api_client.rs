//! A minimal JSON client for a node's API, with one connection per request.

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

use super::node::NodeProcess;

/// Basic credentials (RFC 7617) for the account and token in node.rs.
const AUTHORIZATION: &str = "Basic YWJjZGVmZ2hpamtsbW5vcHFyc3R1dnd4eXowMTIzNDU6\
                             MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
const TIMEOUT: Duration = Duration::from_secs(60);

/// Sends a GET. Returns the response body and the time from connecting to its last byte.
pub(crate) fn get(http: SocketAddr, path: &str) -> Result<(Value, Duration)> {
    let (body, elapsed) = request(http, AUTHORIZATION, "GET", path, "")?;
    Ok((serde_json::from_slice(&body)?, elapsed))
}

/// Sends a GET for something other than JSON.
pub(crate) fn get_bytes(http: SocketAddr, path: &str) -> Result<Vec<u8>> {
    Ok(request(http, AUTHORIZATION, "GET", path, "")?.0)
}

pub(crate) fn post(http: SocketAddr, path: &str, body: &Value) -> Result<Value> {
    Ok(serde_json::from_slice(&request(http, AUTHORIZATION, "POST", path, &body.to_string())?.0)?)
}

pub(crate) fn send_as_operator(
    node: &NodeProcess,
    method: &str,
    path: &str,
    body: &str,
) -> Result<Value> {
    let token = std::fs::read_to_string(node.folder.join("data/operator.token"))?;
    let authorization = format!("Bearer {}", token.trim());
    Ok(serde_json::from_slice(&request(node.http, &authorization, method, path, body)?.0)?)
}

fn request(
    http: SocketAddr,
    authorization: &str,
    method: &str,
    path: &str,
    body: &str,
) -> Result<(Vec<u8>, Duration)> {
    let started = Instant::now();
    let mut stream = TcpStream::connect(http)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    // With HTTP/1.0, the response ends when the connection closes.
    let head = format!(
        "{method} {path} HTTP/1.0\r\nHost: {http}\r\nAuthorization: {authorization}\r\n\
         Content-Type: application/json\r\nContent-Length: {}\r\n\r\n",
        body.len()
    );
    stream.write_all(head.as_bytes())?;
    stream.write_all(body.as_bytes())?;
    let mut response = Vec::new();
    stream.read_to_end(&mut response).with_context(|| format!("no response to {path}"))?;
    let elapsed = started.elapsed();
    let status = response.split(u8::is_ascii_whitespace).nth(1).unwrap_or_default();
    ensure!(
        status.starts_with(b"2"),
        "{method} {path} returned {}",
        String::from_utf8_lossy(&response)
    );
    let head_bytes = response.windows(4).position(|bytes| bytes == b"\r\n\r\n");
    Ok((response.split_off(head_bytes.context("the response has no body")? + 4), elapsed))
}
