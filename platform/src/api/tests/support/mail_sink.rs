//! A test SMTP server that accepts and stores every email.

use std::net::SocketAddr;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

/// Long enough for delivery on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) struct MailSink {
    pub(crate) address: SocketAddr,
    emails: UnboundedReceiver<String>,
}

pub(crate) struct ReceivedEmail {
    /// The SMTP commands that preceded the email, followed by its headers.
    pub(crate) head: String,
    pub(crate) text: String,
}

impl MailSink {
    pub(crate) async fn open() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let (sender, emails) = unbounded_channel();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(serve(stream, sender.clone()));
            }
        });
        Self { address, emails }
    }

    /// Waits for the next email.
    pub(crate) async fn next(&mut self) -> ReceivedEmail {
        let email = tokio::time::timeout(TIMEOUT, self.emails.recv()).await;
        let email = email.expect("no email arrived").unwrap();
        let (head, body) = email.split_once("\n\n").unwrap();
        let text = if head.contains("Transfer-Encoding: base64") {
            BASE64.decode(body.replace('\n', "")).unwrap()
        } else {
            decode_quoted_printable(&body.replace("=\n", ""))
        };
        ReceivedEmail { head: head.to_owned(), text: String::from_utf8(text).unwrap() }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.emails.is_empty()
    }
}

/// RFC 2045 §6.7: `=` and two hex digits encode a byte. 7-bit text without `=` is unchanged.
fn decode_quoted_printable(text: &str) -> Vec<u8> {
    let mut parts = text.split('=');
    let mut bytes = parts.next().unwrap().as_bytes().to_vec();
    for part in parts {
        bytes.push(u8::from_str_radix(&part[..2], 16).unwrap());
        bytes.extend_from_slice(&part.as_bytes()[2..]);
    }
    bytes
}

async fn serve(mut stream: TcpStream, emails: UnboundedSender<String>) -> std::io::Result<()> {
    let (reader, mut writer) = stream.split();
    let mut lines = BufReader::new(reader).lines();
    let mut email = String::new();
    writer.write_all(b"220 sink\r\n").await?;
    while let Some(line) = lines.next_line().await? {
        email += &format!("{line}\n");
        let response = match line.split(' ').next() {
            Some("EHLO") => "250-sink\r\n250 AUTH PLAIN\r\n",
            Some("AUTH") => "235 welcome\r\n",
            Some("DATA") => {
                writer.write_all(b"354 go on\r\n").await?;
                while let Some(line) = lines.next_line().await?.filter(|line| line != ".") {
                    // Undo dot-stuffing (RFC 5321 §4.5.2).
                    email += &format!("{}\n", line.strip_prefix('.').unwrap_or(&line));
                }
                let _ = emails.send(std::mem::take(&mut email));
                "250 taken\r\n"
            }
            Some("QUIT") => "221 bye\r\n",
            _ => "250 fine\r\n",
        };
        writer.write_all(response.as_bytes()).await?;
    }
    Ok(())
}
