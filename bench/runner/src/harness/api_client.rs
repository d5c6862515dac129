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
    let (body, elapsed) = request(http, "GET", path, "")?;
    Ok((serde_json::from_slice(&body)?, elapsed))
}

/// Sends a GET for something other than JSON.
pub(crate) fn get_bytes(http: SocketAddr, path: &str) -> Result<Vec<u8>> {
    Ok(request(http, "GET", path, "")?.0)
}

pub(crate) fn post(http: SocketAddr, path: &str, body: &Value) -> Result<Value> {
    Ok(serde_json::from_slice(&request(http, "POST", path, &body.to_string())?.0)?)
}

fn request(http: SocketAddr, method: &str, path: &str, body: &str) -> Result<(Vec<u8>, Duration)> {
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
