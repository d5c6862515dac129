//! A test DNS server with the SRV and A records of one zone.

use std::net::{Ipv4Addr, SocketAddr};

use hickory_resolver::proto::op::{Message, OpCode};
use hickory_resolver::proto::rr::rdata::{A, SRV};
use hickory_resolver::proto::rr::{Name, RData, Record, RecordType};
use tokio::net::UdpSocket;
use tokio::task::JoinHandle;

/// Stops when dropped.
pub(crate) struct NameServer {
    pub address: SocketAddr,
    task: JoinHandle<()>,
}

impl Drop for NameServer {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Service, priority and port.
pub(crate) type SrvRecord = (&'static str, u16, u16);

impl NameServer {
    /// Starts the server. Every SRV target is `server.test`, which resolves to loopback.
    pub(crate) async fn start(servers: Vec<SrvRecord>) -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let address = socket.local_addr().unwrap();
        let task = tokio::spawn(async move {
            let mut buffer = [0; 1_500];
            loop {
                let (length, from) = socket.recv_from(&mut buffer).await.unwrap();
                let request = Message::from_vec(&buffer[..length]).unwrap();
                let response = build_response(&request, &servers).to_vec().unwrap();
                socket.send_to(&response, from).await.unwrap();
            }
        });
        Self { address, task }
    }
}

fn build_response(request: &Message, servers: &[SrvRecord]) -> Message {
    let mut response = Message::response(request.metadata.id, OpCode::Query);
    let host = Name::from_ascii("server.test.").unwrap();
    for query in &request.queries {
        response.add_query(query.clone());
        let name = query.name.to_ascii().to_ascii_lowercase();
        match query.query_type {
            RecordType::SRV => {
                for (service, priority, port) in servers {
                    if name == format!("{service}.") {
                        let record = SRV::new(*priority, 1, *port, host.clone());
                        let data = RData::SRV(record);
                        response.add_answer(Record::from_rdata(query.name.clone(), 60, data));
                    }
                }
            }
            RecordType::A if name == "server.test." => {
                let data = RData::A(A(Ipv4Addr::LOCALHOST));
                response.add_answer(Record::from_rdata(query.name.clone(), 60, data));
            }
            _ => {}
        }
    }
    response
}
