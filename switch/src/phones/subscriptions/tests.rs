//! Busy lamps in simulated time.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::time::Duration;

use yunling_switch_contract::Transport;

use super::*;
use crate::sip::compose::Composer;

/// A phone that watches agent 1002.
struct Rig {
    subscriptions: Subscriptions,
    watcher: PhoneId,
    subscriber: Subscriber,
    to: String,
    call_id: usize,
    lamp: Result<Lamp, NoLamp>,
    now: Instant,
}

impl Rig {
    fn new() -> Self {
        let (transport, advertised) = (Transport::Udp, ([192, 0, 2, 1], 5060).into());
        Self {
            subscriptions: Subscriptions::new(IdSource::new(&[1; 32]), Timers::default()),
            watcher: PhoneId { account: "Acme".into(), user: "1001".into() },
            subscriber: Subscriber {
                flow: Target { transport, address: ([192, 0, 2, 2], 5060).into(), listener: 0 },
                local: LocalEndpoint {
                    advertised,
                    transport,
                    user_agent: "x".into(),
                    is_websocket: false,
                },
                credential: "desk".into(),
                registration: Some("boot".into()),
            },
            to: "<sip:1002@pbx>".into(),
            call_id: 0,
            lamp: Ok(Lamp::Busy),
            now: Instant::now(),
        }
    }

    fn watching() -> Self {
        let mut rig = Self::new();
        assert_eq!(rig.subscribe(1, 60), 200);
        let notify = rig.poll(0).unwrap();
        assert_eq!(summary(&notify), "0 confirmed active;expires=60");
        rig.respond(&notify, 200);
        rig.to = notify.header("From").unwrap().into();
        rig
    }

    fn request(&mut self, cseq: u32, headers: &str) -> Status {
        let Self { watcher: PhoneId { account, user }, to, call_id, .. } = &self;
        let request = Message::parse(&format!(
            "SUBSCRIBE sip:1002@pbx SIP/2.0\r\nVia: SIP/2.0/UDP h;branch={cseq}\r\n\
             From: <sip:{user}@{account}>;tag=f\r\nTo: {to}\r\nCall-ID: {call_id}\r\n\
             CSeq: {cseq} SUBSCRIBE\r\nContact: <sip:a@10.0.0.2>\r\n{headers}\r\n\r\n"
        ));
        let lamp_of = |agent: &PhoneId| {
            assert_eq!(agent.account, self.watcher.account);
            if &*agent.user == "1002" { self.lamp.clone() } else { Err(NoLamp::Unknown) }
        };
        let (Ok(status) | Err(status)) = self.subscriptions.subscribe(
            &request,
            &self.watcher,
            self.subscriber.clone(),
            lamp_of,
            self.now,
        );
        status
    }

    fn subscribe(&mut self, cseq: u32, expires_s: u32) -> u16 {
        self.request(cseq, &format!("Event: dialog\r\nExpires: {expires_s}")).code
    }

    fn poll(&mut self, after_s: u64) -> Option<Message> {
        self.now += Duration::from_secs(after_s);
        let mut sent = self.subscriptions.poll(&self.watcher, |_| self.lamp.clone(), self.now);
        let (bytes, flow) = sent.pop()?;
        assert_eq!((sent.len(), flow), (0, self.subscriber.flow));
        Some(Message::parse(str::from_utf8(&bytes).unwrap()))
    }

    fn respond(&mut self, notify: &Message, status: u16) {
        let bytes = Composer::standard_response(notify, status, "").finish();
        self.subscriptions.on_response(&Message::parse(str::from_utf8(&bytes).unwrap()), self.now);
    }

    /// Accepts the next NOTIFY and returns its summary.
    fn next(&mut self, after_s: u64) -> String {
        let notify = self.poll(after_s).unwrap();
        self.respond(&notify, 200);
        summary(&notify)
    }

    fn is_empty(&mut self) -> bool {
        self.poll(0).is_none() && self.subscriptions.watchers().is_empty()
    }
}

/// The version, the dialog's state and the subscription's state.
fn summary(notify: &Message) -> String {
    let body = str::from_utf8(notify.body()).unwrap();
    let after = |start| body.rsplit_once(start).unwrap().1.split(['"', '<']).next().unwrap();
    let state = notify.header("Subscription-State").unwrap();
    format!("{} {} {state}", after("version=\""), after("<state>"))
}

#[test]
fn a_slow_phone_gets_the_latest_state_with_the_next_version() {
    let mut rig = Rig::watching();
    assert!(rig.poll(1).is_none());
    rig.lamp = Ok(Lamp::Ringing { pickup: "**1002".into() });
    let first = rig.poll(0).unwrap();
    for lamp in [Lamp::Busy, Lamp::Idle] {
        rig.lamp = Ok(lamp);
        assert_eq!(summary(&rig.poll(1).unwrap()), "1 early active;expires=59");
    }
    rig.respond(&first, 200);
    rig.poll(0).unwrap();
    // A repeated response does not acknowledge the next NOTIFY.
    rig.respond(&first, 200);
    assert_eq!(rig.next(1), "2 terminated active;expires=57");
    assert!(rig.poll(10).is_none());
}

#[test]
fn a_refresh_extends_the_subscription_until_it_expires() {
    let mut rig = Rig::watching();
    assert!(rig.poll(50).is_none());
    let response = rig.request(3, "Event: dialog\r\nExpires: 3600");
    assert!(response.headers.contains(&("Expires", "300".into())));
    assert_eq!(rig.next(0), "1 confirmed active;expires=300");
    assert_eq!(rig.subscribe(2, 0), 500);
    assert!(rig.poll(299).is_none());
    assert_eq!(rig.next(1), "2 confirmed terminated;reason=timeout");
    assert!(rig.is_empty());
    assert_eq!(rig.subscribe(4, 60), 481);
}

#[test]
fn an_unsubscribe_or_fetch_gets_one_notify_even_if_retransmitted() {
    for (version, mut rig) in [Rig::new(), Rig::watching()].into_iter().enumerate() {
        assert_eq!([rig.subscribe(2, 0), rig.subscribe(2, 0)], [200, 200]);
        assert_eq!(rig.next(0), format!("{version} confirmed terminated;reason=timeout"));
        assert!(rig.is_empty());
    }
}

#[test]
fn a_subscription_that_we_end_puts_the_lamp_out() {
    let rows: [(fn(&mut Rig), &str); 4] = [
        (|rig| rig.lamp = Err(NoLamp::Unknown), "noresource"),
        (|rig| rig.lamp = Err(NoLamp::Unavailable), "deactivated"),
        (|rig| rig.subscriptions.close(), "probation;retry-after=10"),
        (
            |rig| {
                let new = PhoneCredential { id: "new".into(), password: String::new() };
                rig.subscriptions.check_credentials(&rig.watcher, &[new]);
            },
            "rejected",
        ),
    ];
    for (cause, reason) in rows {
        let mut rig = Rig::watching();
        cause(&mut rig);
        assert_eq!(rig.next(0), format!("1 terminated terminated;reason={reason}"));
        assert!(rig.is_empty());
    }
}

#[test]
fn a_failed_notify_is_repeated_or_ends_the_subscription() {
    for status in [100, 481, 500] {
        let mut rig = Rig::watching();
        rig.lamp = Ok(Lamp::Idle);
        let notify = rig.poll(0).unwrap();
        rig.respond(&notify, status);
        assert!(rig.poll(0).is_none());
        assert_eq!((rig.poll(32).is_some(), rig.is_empty()), (status == 500, status != 500));
    }
}

#[test]
fn lamps_follow_their_own_phone_to_a_new_port() {
    let mut rig = Rig::watching();
    rig.subscriber.flow.address.set_port(6000);
    rig.subscriptions.on_registered(&rig.watcher, "other device", rig.subscriber.flow, rig.now);
    assert!(rig.poll(0).is_none());
    rig.subscriptions.on_registered(&rig.watcher, "boot", rig.subscriber.flow, rig.now);
    assert_eq!(rig.next(0), "1 confirmed active;expires=60");
    rig.subscriber.flow.address.set_port(7000);
    rig.subscribe(2, 60);
    assert_eq!(rig.next(0), "2 confirmed active;expires=60");
}

#[test]
fn requests_are_validated() {
    let long = format!("1002@{}", "h".repeat(512));
    for (to, headers, status) in [
        ("1002.Acme@pbx", "o: dialog", 200),
        ("1002@Other", "Event: dialog\r\nAccept: a/b, Application/*;q=1", 200),
        ("1002.Other@pbx", "Event: dialog", 404),
        ("1003@pbx", "Event: dialog", 404),
        ("1002@pbx", "Event: message-summary", 489),
        ("1002@pbx", "Expires: 60", 489),
        ("1002@pbx", "Event: dialog\r\nAccept: application/pidf+xml", 406),
        ("1002@pbx", "Event: dialog\r\nRequire: eventlist", 420),
        ("1002@pbx", "Event: dialog\r\nExpires: 29", 423),
        (&long, "Event: dialog", 400),
    ] {
        let mut rig = Rig { to: format!("<sip:{to}>"), ..Rig::new() };
        assert_eq!(rig.request(1, headers).code, status, "{to} {headers}");
        assert_eq!(rig.is_empty(), status != 200);
    }
}

#[test]
fn another_agent_cannot_take_over_a_subscription() {
    let mut rig = Rig::watching();
    rig.watcher.user = "1003".into();
    assert_eq!(rig.subscribe(2, 60), 481);
}

#[test]
fn a_notify_has_the_phones_route_event_id_and_escaped_uri() {
    let mut rig = Rig { to: "<sip:1002@pbx;a=\"&<\">".into(), ..Rig::new() };
    rig.request(1, "Event: dialog;id=7\r\nRecord-Route: <sip:proxy;lr>");
    let text = rig.poll(0).unwrap().to_text(|_| None);
    for part in ["Event: dialog;id=7\r", "Route: <sip:proxy;lr>", "@pbx;a=&quot;&amp;&lt;&quot;\">"]
    {
        assert!(text.contains(part), "{part} in {text}");
    }
}

#[test]
fn agents_and_accounts_have_limits() {
    let mut rig = Rig::new();
    for agent in 0..MAX_PER_ACCOUNT / MAX_PER_AGENT {
        rig.watcher.user = format!("2{agent:03}").into();
        for lamp in 0..=MAX_PER_AGENT {
            rig.call_id = lamp;
            assert_eq!(rig.subscribe(1, 60), if lamp < MAX_PER_AGENT { 200 } else { 403 });
        }
    }
    rig.watcher.user = "1001".into();
    assert_eq!(rig.subscribe(1, 60), 403);
    rig.watcher.account = "Other".into();
    assert_eq!(rig.subscribe(1, 60), 200);
}
