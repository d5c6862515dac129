//! Registration of SIP phones.

use std::time::Duration;

use md5::{Digest as _, Md5};
use yunling_switch_contract::Engine;

use super::sip_phones::{dial, phone_id};
use super::support::rig::{Rig, config, wait_for};
use super::support::user_agent::{URI, UserAgent, header, unused_address};

impl UserAgent {
    /// Sends a request, and again with CSeq 2 and credentials. Returns the Authorization line.
    pub(crate) fn authenticate(
        &mut self,
        method: &str,
        password: &str,
        headers: &str,
        sdp: &str,
    ) -> String {
        self.send(method, 1, headers, sdp);
        let response = self.expect(401, &format!("1 {method}"));
        let parts: Vec<&str> = header(&response, "WWW-Authenticate").split('"').collect();
        let (realm, nonce, user) =
            (parts[1], parts[3], self.from.split([':', '@']).nth(1).unwrap());
        let algorithm = if response.contains("SHA-256") { "SHA-256" } else { "MD5" };
        let hash = |text: String| match algorithm {
            "MD5" => hex::encode(Md5::digest(text)),
            _ => {
                hex::encode(aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, text.as_bytes()))
            }
        };
        let (a1, a2) =
            (hash(format!("{user}:{realm}:{password}")), hash(format!("{method}:{URI}")));
        let digest = hash(format!("{a1}:{nonce}:00000001:c:auth:{a2}"));
        let line = format!(
            "Authorization: Digest username=\"{user}\", realm=\"{realm}\", nonce=\"{nonce}\", \
             uri=\"{URI}\", response=\"{digest}\", algorithm={algorithm}, qop=auth, \
             nc=00000001, cnonce=\"c\"\r\n"
        );
        self.send(method, 2, &format!("{headers}{line}"), sdp);
        line
    }

    pub(crate) fn identify(&mut self, address: &str) {
        self.new_call();
        (self.from, self.to) = (format!("<sip:{address}>;tag=mock"), format!("<sip:{address}>"));
    }

    #[track_caller]
    pub(crate) fn register(
        &mut self,
        address: &str,
        password: &str,
        headers: &str,
        status: u16,
    ) -> String {
        self.identify(address);
        self.authenticate("REGISTER", password, headers, "");
        self.expect(status, "2 REGISTER")
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_phone_registers_and_unregisters() {
    let rig = Rig::start().await;
    let mut phone = UserAgent::udp(&rig, "127.0.0.1");
    phone.register("1001@Acme", "wrong", "", 403);
    phone.register("1001@Unknown", "", "", 403);
    assert_eq!(
        header(&phone.register("1001@Acme", "secret", "Expires: 59\r\n", 423), "Min-Expires"),
        "60"
    );
    assert!(rig.events.bindings.lock().is_empty());
    for address in ["1001@Acme", "1001.Acme@pbx.example:5060"] {
        let ok = phone.register(address, "secret", "Expires: 9999\r\n", 200);
        assert_eq!(header(&ok, "Contact"), format!("<sip:ua@{}>;expires=3600", phone.address));
        assert_eq!(rig.events.bindings.lock().len(), 1);
    }
    phone.register("1001@Acme", "secret", "Expires: 0\r\n", 200);
    assert!(rig.events.bindings.lock().is_empty());
    dial(&rig, None);
    rig.until("Ended Unreachable").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn sha256_credentials_can_be_retransmitted_but_not_replayed() {
    let mut config = config();
    config.phones.digest_sha256 = true;
    let rig = Rig::with(config).await;
    let mut phone = UserAgent::udp(&rig, "127.0.0.1");
    phone.identify("1001@Acme");
    let credentials = phone.authenticate("REGISTER", "secret", "", "");
    assert!(credentials.contains("SHA-256"));
    phone.expect(200, "2 REGISTER");
    phone.send("REGISTER", 2, &credentials, "");
    phone.expect(200, "2 REGISTER");
    phone.send("REGISTER", 2, &format!("{credentials}Expires: 0\r\n"), "");
    assert!(phone.expect(401, "2 REGISTER").contains("stale=true"));
}

#[tokio::test(flavor = "multi_thread")]
async fn many_phones_register_from_one_address() {
    for connect in [|rig: &Rig| UserAgent::udp(rig, "127.0.0.1"), UserAgent::tcp] {
        let rig = Rig::start().await;
        let mut office = Vec::new();
        for number in 1001..=1200 {
            let mut phone = connect(&rig);
            phone.register("9999@Acme", "wrong", "", 403);
            phone.register(&format!("{number}@Acme"), "secret", "", 200);
            office.push(phone);
        }
        dial(&rig, None);
        assert!(header(&office[0].recv("INVITE"), "To").starts_with("<sip:1001@"));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_binding_behind_a_nat_is_kept_alive_until_it_expires() {
    let mut config = config();
    config.timers.one_second = Duration::from_millis(10);
    let rig = Rig::with(config).await;
    let mut phone = UserAgent::udp(&rig, "127.0.0.1");
    phone.address = unused_address();
    phone.register("1001@Acme", "secret", "Expires: 300\r\n", 200);
    phone.respond_ok("OPTIONS");
    wait_for(|| rig.events.bindings.lock().is_empty().then_some(()));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_binding_ends_with_its_connection() {
    let rig = Rig::start().await;
    let mut phone = UserAgent::tcp(&rig);
    phone.register("1001@Acme", "secret", "", 200);
    assert_eq!(rig.events.bindings.lock()[0].transport, "tcp");
    drop(phone);
    wait_for(|| rig.events.bindings.lock().is_empty().then_some(()));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_binding_is_called() {
    let rig = Rig::start().await;
    let mut phone = UserAgent::udp(&rig, "127.0.0.1");
    phone.register("1001@Acme", "secret", "", 200);
    let stored = rig.events.bindings.lock().clone();
    phone.register("1001@Acme", "secret", "Expires: 0\r\n", 200);
    rig.switch.restore_bindings(phone_id(), stored);
    dial(&rig, None);
    phone.recv("INVITE sip:ua@");
}
