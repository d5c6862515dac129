//! A TCP relay in front of PostgreSQL that delays and counts round trips.

use std::collections::HashMap;
use std::io::{self, BufReader, Read, Write as _};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use anyhow::Result;

/// Statements that share a prefix of this length are counted together.
const LABEL_CHARS: usize = 48;
/// The label of the driver's connection check, which has no statement.
const PING: &str = "(ping)";

/// Relays until the process ends.
pub(crate) struct Relay {
    pub(crate) address: SocketAddr,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    delay: Duration,
    counts: HashMap<String, u64>,
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
}

impl Relay {
    /// Starts the relay. Clients must not request TLS.
    pub(crate) fn start(server: SocketAddr) -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let relay = Self { address: listener.local_addr()?, state: Arc::default() };
        let state = Arc::clone(&relay.state);
        std::thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let state = Arc::clone(&state);
                // An error means that one side has closed.
                std::thread::spawn(move || serve(client, server, &state).ok());
            }
        });
        Ok(relay)
    }

    /// Clears the counts, and adds `delay` to each later round trip.
    pub(crate) fn reset(&self, delay: Duration) {
        *lock(&self.state) = State { delay, counts: HashMap::new() };
    }

    /// Round trips by statement, the most frequent first.
    pub(crate) fn counts(&self) -> Vec<(String, u64)> {
        let mut counts: Vec<_> = lock(&self.state).counts.clone().into_iter().collect();
        counts.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
        counts
    }
}

fn serve(client: TcpStream, server: SocketAddr, state: &Mutex<State>) -> io::Result<()> {
    let server = TcpStream::connect(server)?;
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;
    let (mut from_server, mut to_client) = (server.try_clone()?, client.try_clone()?);
    std::thread::spawn(move || {
        let _ = io::copy(&mut from_server, &mut to_client);
        to_client.shutdown(Shutdown::Both).ok()
    });
    let forwarded = forward(BufReader::new(client), &server, state);
    server.shutdown(Shutdown::Both).and(forwarded)
}

/// Buffers a client's messages until it waits for a response (PostgreSQL manual, Message Formats).
fn forward(mut client: impl Read, mut server: &TcpStream, state: &Mutex<State>) -> io::Result<()> {
    // The startup message has no type.
    server.write_all(&read_sized(&mut client)?)?;
    let (mut buffered, mut prepared_statements, mut statement) =
        (Vec::new(), HashMap::new(), PING.to_owned());
    loop {
        let mut kind = [0];
        client.read_exact(&mut kind)?;
        let message = read_sized(&mut client)?;
        let mut texts = message[4..].split(|byte| *byte == 0).map(String::from_utf8_lossy);
        let (first, second) = (texts.next().unwrap_or_default(), texts.next().unwrap_or_default());
        match kind[0] {
            b'P' => {
                prepared_statements.insert(first.into_owned(), label(&second));
                statement = "(prepare)".to_owned();
            }
            b'B' => {
                statement = prepared_statements.get(second.as_ref()).cloned().unwrap_or_default()
            }
            b'Q' => statement = label(&first),
            _ => {}
        }
        buffered.extend(kind);
        buffered.extend(&message);
        // Sync, query, password and terminate.
        if matches!(kind[0], b'S' | b'Q' | b'p' | b'X') {
            let delay = {
                let mut state = lock(state);
                let sent_statement = std::mem::replace(&mut statement, PING.to_owned());
                *state.counts.entry(sent_statement).or_default() += 1;
                state.delay
            };
            std::thread::sleep(delay);
            server.write_all(&buffered)?;
            buffered.clear();
        }
    }
}

/// Reads a length-prefixed message. The length includes its own four bytes.
fn read_sized(from: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut length = [0; 4];
    from.read_exact(&mut length)?;
    let mut message = length.to_vec();
    message.resize((u32::from_be_bytes(length) as usize).max(4), 0);
    from.read_exact(&mut message[4..])?;
    Ok(message)
}

fn label(sql: &str) -> String {
    sql.split_whitespace().collect::<Vec<_>>().join(" ").chars().take(LABEL_CHARS).collect()
}
