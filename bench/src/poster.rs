//! A bare HTTP client whose connections each post and await the response in a loop. It gives the
//! machine's baseline for callback delivery.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Instant;

use anyhow::{Result, ensure};
use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use crate::{callbacks, control};

/// Arguments of `poster`.
#[derive(clap::Args)]
pub(crate) struct Poster {
    /// The server's address
    #[arg(long)]
    to: SocketAddr,
    /// The number of requests
    #[arg(long)]
    count: u32,
    /// The number of connections
    #[arg(long, default_value_t = 64)]
    connections: u32,
}

impl Poster {
    pub(crate) fn run(self) -> Result<()> {
        tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(self.post())
    }

    async fn post(self) -> Result<()> {
        let (started, next) = (Instant::now(), Arc::new(AtomicU32::new(0)));
        let workers: Vec<_> = (0..self.connections)
            .map(|_| tokio::spawn(run_connection(self.to, self.count, Arc::clone(&next))))
            .collect();
        for worker in workers {
            worker.await??;
        }
        let per_s = f64::from(self.count) / started.elapsed().as_secs_f64();
        control::emit(&json!({ "at": "posted", "per_s": per_s }));
        Ok(())
    }
}

async fn run_connection(to: SocketAddr, count: u32, next: Arc<AtomicU32>) -> Result<()> {
    let mut stream = TcpStream::connect(to).await?;
    stream.set_nodelay(true)?;
    let mut buffer = Vec::new();
    loop {
        let n = next.fetch_add(1, Ordering::Relaxed);
        if n >= count {
            return Ok(());
        }
        let body = format!("{{\"callid\":\"CAbare{n:09}\",\"userdata\":\"{:450}\"}}", "");
        let request = format!(
            "POST /bare HTTP/1.1\r\nHost: {to}\r\nContent-Type: application/json\r\n\
             Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        stream.write_all(request.as_bytes()).await?;
        let (head, length) = loop {
            if let Some(lengths) = callbacks::message_lengths(&buffer) {
                break lengths;
            }
            ensure!(stream.read_buf(&mut buffer).await? > 0, "the connection was closed");
        };
        buffer.drain(..head + length);
    }
}
