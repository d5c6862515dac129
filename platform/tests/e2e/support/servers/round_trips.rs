//! A TCP relay that counts a node's round trips to PostgreSQL.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};

/// Only the writer's connection sends this.
const WRITER_MARKER: &[u8] = b"commit_receipt (token";

#[derive(Default)]
pub(crate) struct RoundTrips {
    pub(crate) writer: AtomicUsize,
    pub(crate) others: AtomicUsize,
}

impl RoundTrips {
    /// Returns the counters, and the URL that leads to `database` through the relay.
    pub(crate) async fn start(database: &str) -> (Arc<Self>, String) {
        let mut url = reqwest::Url::parse(database).unwrap();
        let server = format!("{}:{}", url.host_str().unwrap(), url.port().unwrap_or(5_432));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        url.set_host(Some("127.0.0.1")).unwrap();
        url.set_port(Some(listener.local_addr().unwrap().port())).unwrap();
        url.query_pairs_mut().append_pair("sslmode", "disable");
        let counts = Arc::new(Self::default());
        let shared = Arc::clone(&counts);
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                let server = TcpStream::connect(&server).await.unwrap();
                tokio::spawn(Arc::clone(&shared).relay(client, server));
            }
        });
        (counts, url.into())
    }

    /// Counts each time that the client sends after the server has responded.
    async fn relay(self: Arc<Self>, mut client: TcpStream, mut server: TcpStream) {
        client.set_nodelay(true).unwrap();
        server.set_nodelay(true).unwrap();
        let ((mut from_client, mut to_client), (mut from_server, mut to_server)) =
            (client.split(), server.split());
        let has_response = AtomicBool::new(true);
        let requests = async {
            let (mut buffer, mut is_writer) = (vec![0; 65_536], false);
            while let count @ 1.. = from_client.read(&mut buffer).await? {
                let sent = &buffer[..count];
                is_writer = is_writer
                    || sent.windows(WRITER_MARKER.len()).any(|window| window == WRITER_MARKER);
                if has_response.swap(false, Ordering::Relaxed) {
                    if is_writer { &self.writer } else { &self.others }
                        .fetch_add(1, Ordering::Relaxed);
                }
                to_server.write_all(sent).await?;
            }
            std::io::Result::Ok(())
        };
        let responses = async {
            let mut buffer = vec![0; 65_536];
            while let count @ 1.. = from_server.read(&mut buffer).await? {
                has_response.store(true, Ordering::Relaxed);
                to_client.write_all(&buffer[..count]).await?;
            }
            std::io::Result::Ok(())
        };
        // Either side may close.
        tokio::select! {
            _ = requests => {}
            _ = responses => {}
        }
    }
}
