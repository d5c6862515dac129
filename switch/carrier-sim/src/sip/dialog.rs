//! The handset's dialog state (RFC 3261 §12.1), and its in-dialog requests.

use crate::sip::address;
use crate::sip::message::Message;

/// The dialog of one received or placed call.
#[derive(Debug, Clone)]
pub(crate) struct Dialog {
    call_id: String,
    /// The From header of our requests, with our tag.
    local: String,
    /// The To header of our requests.
    remote: String,
    remote_target: String,
    routes: Vec<String>,
    contact: String,
    next_cseq: u32,
    /// The CSeq of the peer's last request.
    remote_cseq: Option<u32>,
}

/// The Via of a request that we send.
#[derive(Debug, Clone)]
pub(crate) struct Via {
    pub(crate) transport: &'static str,
    pub(crate) sent_by: String,
    pub(crate) branch: String,
}

impl Dialog {
    /// Creates the UAS dialog from an INVITE, with our `tag` and `contact` URI.
    pub(crate) fn accept(invite: &Message, tag: &str, contact: &str) -> Self {
        let to = invite.header("To").unwrap_or_default();
        let remote = invite.header("From").unwrap_or_default();
        // Without a Contact, From is the only way to reach the caller.
        let target = invite.header("Contact").unwrap_or(remote);
        Self {
            call_id: invite.call_id().to_owned(),
            local: format!("{to};tag={tag}"),
            remote: remote.to_owned(),
            remote_target: address::uri(target).to_owned(),
            // A UAS preserves the order of Record-Route (§12.1.1).
            routes: record_route(invite),
            contact: format!("<{contact}>"),
            next_cseq: 1,
            remote_cseq: invite.cseq().ok(),
        }
    }

    /// Creates the dialog for an initial request to `target`. `from` includes our tag.
    pub(crate) fn originate(call_id: &str, from: &str, target: &str, contact: &str) -> Self {
        Self {
            call_id: call_id.to_owned(),
            local: from.to_owned(),
            remote: format!("<{target}>"),
            remote_target: target.to_owned(),
            routes: Vec::new(),
            contact: format!("<{contact}>"),
            next_cseq: 1,
            remote_cseq: None,
        }
    }

    /// Takes the peer's tag from a final response, and target and routes from a 2xx (§12.1.2).
    pub(crate) fn on_final_response(&mut self, response: &Message) {
        self.remote = response.header("To").unwrap_or_default().to_owned();
        if response.code() < 300 {
            self.refresh_target(response);
            self.routes = record_route(response);
            self.routes.reverse();
        }
    }

    /// Records the CSeq of the peer's new request. Returns false if it is out of order (§12.2.2).
    pub(crate) fn accept_cseq(&mut self, request: &Message) -> bool {
        let is_in_order = request.cseq().ok() > self.remote_cseq;
        self.remote_cseq = self.remote_cseq.max(request.cseq().ok());
        is_in_order
    }

    pub(crate) fn remote_target(&self) -> &str {
        &self.remote_target
    }

    pub(crate) fn contact(&self) -> &str {
        &self.contact
    }

    /// Updates the remote target from the Contact of a re-INVITE or UPDATE (§12.2.2), or of a 2xx.
    pub(crate) fn refresh_target(&mut self, message: &Message) {
        if let Some(contact) = message.header("Contact") {
            self.remote_target = address::uri(contact).to_owned();
        }
    }

    /// The URI to which requests are sent: the first route, else the peer's Contact.
    pub(crate) fn next_hop(&self) -> &str {
        self.routes.first().map_or(&self.remote_target, |route| address::uri(route))
    }

    /// Builds our next request (§12.2.1.1). Only loose routing is supported.
    pub(crate) fn request(&mut self, method: &str, via: &Via) -> Message {
        let cseq = self.next_cseq;
        self.next_cseq += 1;
        self.request_with_cseq(method, cseq, via)
    }

    /// Builds the ACK for our INVITE with this CSeq (§13.2.2.4).
    pub(crate) fn ack(&self, cseq: u32, via: &Via) -> Message {
        self.request_with_cseq("ACK", cseq, via)
    }

    pub(crate) fn request_with_cseq(&self, method: &str, cseq: u32, via: &Via) -> Message {
        let mut request = Message::request(method, &self.remote_target);
        let Via { transport, sent_by, branch } = via;
        request.push("Via", &format!("SIP/2.0/{transport} {sent_by};branch={branch};rport"));
        request.push("Max-Forwards", "70");
        for route in &self.routes {
            request.push("Route", route);
        }
        request.push("From", &self.local);
        request.push("To", &self.remote);
        request.push("Call-ID", &self.call_id);
        request.push("CSeq", &format!("{cseq} {method}"));
        if !matches!(method, "CANCEL" | "MESSAGE") {
            request.push("Contact", &self.contact);
        }
        request
    }
}

/// Returns the Record-Route values. Several may share a line.
fn record_route(message: &Message) -> Vec<String> {
    let routes = message.header_values("Record-Route").flat_map(|line| line.split(','));
    routes.map(|route| route.trim().to_owned()).collect()
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn requests_use_the_dialog_state() {
        let invite = "INVITE sip:2@h SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=z9hG4bK\r\n\
            Record-Route: <sip:p1:1;lr>, <sip:p2;lr>\r\nRecord-Route: <sip:p3;lr>\r\n\
            From: \"A\" <sip:1@x>;tag=theirs\r\nTo: <sip:2@h>\r\nCall-ID: c@h\r\nCSeq: 9 INVITE\r\n\
            Contact: <sip:1@127.0.0.1:6000;transport=tcp>\r\n\r\n";
        let invite = Message::parse(invite.as_bytes()).unwrap();
        let mut dialog = Dialog::accept(&invite, "ours", "sip:127.0.0.1:5070");
        assert_eq!(dialog.next_hop(), "sip:p1:1;lr");
        let via =
            Via { transport: "UDP", sent_by: "127.0.0.1:5070".into(), branch: "z9hG4bKb".into() };
        dialog.request("INFO", &via);
        let bye = String::from_utf8(dialog.request("BYE", &via).to_bytes()).unwrap();
        assert_eq!(
            bye,
            "BYE sip:1@127.0.0.1:6000;transport=tcp SIP/2.0\r\n\
             Via: SIP/2.0/UDP 127.0.0.1:5070;branch=z9hG4bKb;rport\r\nMax-Forwards: 70\r\n\
             Route: <sip:p1:1;lr>\r\nRoute: <sip:p2;lr>\r\nRoute: <sip:p3;lr>\r\n\
             From: <sip:2@h>;tag=ours\r\nTo: \"A\" <sip:1@x>;tag=theirs\r\nCall-ID: c@h\r\n\
             CSeq: 2 BYE\r\nContact: <sip:127.0.0.1:5070>\r\nContent-Length: 0\r\n\r\n"
        );
        let moved = "UPDATE sip:h SIP/2.0\r\nVia: v\r\nFrom: a\r\nTo: b\r\nCall-ID: c@h\r\nCSeq: 10 UPDATE\r\nContact: <sip:new@h>\r\n\r\n";
        dialog.refresh_target(&Message::parse(moved.as_bytes()).unwrap());
        assert_eq!(dialog.request("BYE", &via).start, Message::request("BYE", "sip:new@h").start);
    }
}
