use proptest::prelude::*;

use super::*;

const fn limits(max_calls: Option<u32>, max_cps: Option<u32>) -> Limits {
    Limits { max_calls, max_cps }
}

const fn at_ms(ms: i64) -> Micros {
    Micros(ms * 1_000)
}

#[test]
fn limits_concurrent_calls() {
    let mut limiter = Limiter::new(limits(Some(2), None));
    assert_eq!(limiter.try_take(at_ms(0)), Ok(()));
    assert_eq!(limiter.try_take(at_ms(0)), Ok(()));
    assert_eq!(limiter.try_take(at_ms(0)), Err(Wait::ForRelease));
    limiter.release();
    assert_eq!(limiter.try_take(at_ms(0)), Ok(()));
    assert_eq!(limiter.in_use(), 2);
    for _ in 0..5 {
        limiter.release();
    }
    assert_eq!(limiter.in_use(), 0);
}

#[test]
fn a_limiter_rebuilt_over_its_limit_waits_for_calls_to_end() {
    let mut limiter = Limiter::with_in_use(limits(Some(2), None), 3);
    assert_eq!(limiter.check(at_ms(0)), Err(Wait::ForRelease));
    limiter.release();
    assert_eq!(limiter.check(at_ms(0)), Err(Wait::ForRelease));
    limiter.release();
    assert_eq!(limiter.check(at_ms(0)), Ok(()));
}

#[test]
fn invites_released_by_a_slow_commit_are_paced() {
    for (nodes, interval_ms) in [(1, 200), (2, 400)] {
        let mut limiter = Limiter::new(limits(None, Some(5)));
        for call in 0..10 {
            assert_eq!(limiter.try_take(at_ms(call * 200)), Ok(()));
        }
        for call in 0..10 {
            let at = limiter.send_at(at_ms(2_000));
            assert_eq!(at, at_ms(2_000 + call * interval_ms));
            limiter.count_send(at, nodes);
        }
        let caught_up = at_ms(2_000 + 10 * interval_ms - SEND_BACKLOG_MS);
        assert_eq!(
            limiter.check(at_ms(2_000)),
            Err(Wait::Until(caught_up)),
            "new calls wait for the send backlog"
        );
    }
}

#[test]
fn limits_calls_per_second() {
    // (time in ms, expected result)
    let script = [
        (0, Ok(())),
        (0, Err(Wait::Until(at_ms(200)))),
        (199, Err(Wait::Until(at_ms(200)))),
        (200, Ok(())),
        (200, Err(Wait::Until(at_ms(400)))),
        // Idle time does not accumulate.
        (5_000, Ok(())),
        (5_000, Err(Wait::Until(at_ms(5_200)))),
        (5_200, Ok(())),
    ];
    let mut limiter = Limiter::new(limits(None, Some(5)));
    for (ms, expected) in script {
        assert_eq!(limiter.try_take(at_ms(ms)), expected, "at {ms} ms");
    }
}

#[test]
fn intervals_are_rounded_up() {
    let mut limiter = Limiter::new(limits(None, Some(3)));
    assert_eq!(limiter.try_take(at_ms(0)), Ok(()));
    assert_eq!(limiter.try_take(at_ms(0)), Err(Wait::Until(Micros(333_334))));
}

#[test]
fn burst_is_a_tenth_of_the_rate() {
    let mut limiter = Limiter::new(limits(None, Some(50)));
    let burst = (0..50).take_while(|_| limiter.try_take(at_ms(0)).is_ok()).count();
    assert_eq!(burst, 5);
    assert_eq!(limiter.try_take(at_ms(0)), Err(Wait::Until(at_ms(20))));
}

#[test]
fn limits_can_change_and_0_lets_nothing_through() {
    let mut limiter = Limiter::new(Limits::default());
    for _ in 0..1_000 {
        assert_eq!(limiter.try_take(at_ms(0)), Ok(()));
    }
    limiter.set_limits(limits(None, Some(0)));
    assert_eq!(limiter.try_take(at_ms(0)), Err(Wait::ForRelease));
    limiter.set_limits(limits(Some(1_000), None));
    assert_eq!(limiter.try_take(at_ms(0)), Err(Wait::ForRelease));
    assert_eq!(limiter.limits().max_calls, Some(1_000));
    limiter.set_limits(limits(Some(1_001), Some(1)));
    assert_eq!(limiter.try_take(at_ms(0)), Ok(()));
}

#[test]
fn takes_all_permits_or_none() {
    let mut account = Limiter::new(limits(Some(1), None));
    let mut trunk = Limiter::new(limits(None, Some(1)));
    assert_eq!(try_take_all(&mut [&mut account, &mut trunk], at_ms(0)), Ok(()));
    account.release();
    // The trunk refuses, so the account's permit is not taken either.
    let wait = Err(Wait::Until(at_ms(1_000)));
    assert_eq!(try_take_all(&mut [&mut account, &mut trunk], at_ms(1)), wait);
    assert_eq!((account.in_use(), trunk.in_use()), (0, 1));
    // Both refuse, and the time of the next release is unknown.
    let mut full = Limiter::with_in_use(limits(Some(1), None), 1);
    assert_eq!(try_take_all(&mut [&mut trunk, &mut full], at_ms(1)), Err(Wait::ForRelease));
    // Both are rate limited, so the later time applies.
    let mut slower = Limiter::new(limits(None, Some(1)));
    assert_eq!(slower.try_take(at_ms(500)), Ok(()));
    let wait = Err(Wait::Until(at_ms(1_500)));
    assert_eq!(try_take_all(&mut [&mut trunk, &mut slower], at_ms(600)), wait);
    assert_eq!(try_take_all(&mut [&mut trunk, &mut slower], at_ms(1_500)), Ok(()));
}

proptest! {
    #[test]
    fn no_second_sees_more_than_the_rate_and_its_burst(
        cps in 1_u32..200,
        steps in prop::collection::vec(0_i64..30_000, 1..400),
    ) {
        let mut limiter = Limiter::new(limits(None, Some(cps)));
        let mut now = 0;
        let mut taken = Vec::new();
        for step in steps {
            now += step;
            match limiter.try_take(Micros(now)) {
                Ok(()) => taken.push(now),
                Err(Wait::Until(until)) => prop_assert!(until.0 > now),
                Err(Wait::ForRelease) => prop_assert!(false, "no concurrency limit is set"),
            }
        }
        let max = (cps + (cps / BURST_DIVISOR).max(1)) as usize;
        for (index, first) in taken.iter().enumerate() {
            let within = taken[index..].iter().take_while(|at| **at < first + MICROS_PER_S).count();
            prop_assert!(within <= max, "{within} of {max}");
        }
    }

    #[test]
    fn retry_at_the_returned_time_succeeds(cps in 1_u32..5_000, calls in 1_usize..200) {
        let mut limiter = Limiter::new(limits(None, Some(cps)));
        let mut now = Micros(0);
        for _ in 0..calls {
            if let Err(Wait::Until(until)) = limiter.try_take(now) {
                now = until;
                prop_assert_eq!(limiter.try_take(now), Ok(()));
            }
        }
        // The total wait is no longer than the rate requires, apart from rounding.
        let max_us = (calls as i64) * (MICROS_PER_S / i64::from(cps) + 1);
        prop_assert!(now.0 <= max_us);
    }
}

#[test]
fn reserve_never_takes_the_whole_limit() {
    // (limit, percent reserved, remainder)
    for (limit, percent, rest) in [
        (0, 10, 0),
        (1, 10, 1),
        (2, 10, 1),
        (10, 10, 9),
        (11, 10, 9),
        (500, 10, 450),
        (500, 0, 500),
        (500, 100, 1),
        (u32::MAX, 50, u32::MAX / 2),
    ] {
        let limits = Limits { max_calls: Some(limit), max_cps: Some(limit) }.minus_reserve(percent);
        assert_eq!(
            limits,
            Limits { max_calls: Some(rest), max_cps: Some(rest) },
            "{limit} {percent}"
        );
    }
    assert_eq!(
        Limits::default().minus_reserve(10),
        Limits::default(),
        "nothing is reserved without a limit"
    );
}

/// Nodes that lease from one ledger. Times are milliseconds.
struct Nodes {
    limits: Limits,
    ledger: Ledger,
    /// Each node's lease and calls.
    nodes: Vec<(Lease, u32)>,
}

impl Nodes {
    fn new(limits: Limits, count: usize) -> Self {
        Self { limits, ledger: Ledger::default(), nodes: vec![Default::default(); count] }
    }

    fn sync(&mut self, node: usize, ms: i64, unlisted: u32) {
        let context = LeaseContext {
            process: &node.to_string(),
            limits: self.limits,
            in_use: self.nodes[node].1,
            unlisted,
            now: at_ms(ms),
            clock_offset_us: 0,
        };
        let (lease, in_use) = &mut self.nodes[node];
        let grant = lease.plan(&mut self.ledger, &context);
        lease.commit(grant, *in_use, at_ms(ms));
    }

    fn take(&mut self, node: usize, ms: i64) -> Result<(), Shortage> {
        let (lease, in_use) = &mut self.nodes[node];
        lease.check_channel(self.limits, at_ms(ms))?;
        lease.check_rate(self.limits, at_ms(ms))?;
        lease.take(at_ms(ms));
        *in_use += 1;
        Ok(())
    }

    /// Retries until the result is final, syncing every node between attempts.
    fn call(&mut self, node: usize, ms: i64) -> Result<(), Shortage> {
        for round in 0..40 {
            match self.take(node, ms + round * 10) {
                Err(Shortage::Leasing) => {}
                outcome => return outcome,
            }
            (0..self.nodes.len()).for_each(|node| self.sync(node, ms + round * 10, 0));
        }
        Err(Shortage::Leasing)
    }

    fn release(&mut self, node: usize) {
        self.nodes[node].0.release();
        self.nodes[node].1 -= 1;
    }
}

#[test]
fn nodes_share_exactly_the_limit_wherever_calls_start() {
    for (limit, count) in [(0, 2), (1, 2), (2, 2), (7, 2), (500, 1), (500, 3)] {
        for spread in [1, count] {
            let mut nodes = Nodes::new(limits(Some(limit), None), count);
            for call in 0..limit {
                let (node, ms) = (call as usize % spread, i64::from(call) * 500);
                assert_eq!(nodes.call(node, ms), Ok(()), "call {call} of {limit}");
            }
            for node in 0..count {
                let refused = nodes.call(node, i64::from(limit) * 500);
                assert_eq!(refused, Err(Shortage::Wait(Wait::ForRelease)), "{limit}");
            }
        }
    }
}

#[test]
fn channels_of_a_node_without_a_lease_are_not_taken() {
    for (unlisted, expected) in [(3, Ok(())), (4, Err(Shortage::Wait(Wait::ForRelease)))] {
        let mut nodes = Nodes::new(limits(Some(4), None), 1);
        assert_eq!(nodes.take(0, 0), Err(Shortage::Leasing));
        nodes.sync(0, 0, unlisted);
        assert_eq!(nodes.take(0, 1), expected);
    }
}

#[test]
fn a_freed_channel_goes_to_the_waiting_node_that_holds_fewer() {
    let mut nodes = Nodes::new(limits(Some(3), None), 2);
    (0..3).for_each(|_| assert_eq!(nodes.call(0, 0), Ok(())));
    assert_eq!(nodes.call(1, 100), Err(Shortage::Wait(Wait::ForRelease)));
    nodes.release(0);
    assert_eq!(nodes.take(0, 200), Err(Shortage::Leasing));
    (0..2).for_each(|node| nodes.sync(node, 200, 0));
    assert!(nodes.take(0, 210).is_err());
    assert_eq!(nodes.take(1, 210), Ok(()));
}

#[test]
fn nodes_share_one_call_rate() {
    for cps in [1, 5, 50] {
        let mut nodes = Nodes::new(limits(None, Some(cps)), 3);
        let mut started = 0;
        for ms in (0..10_000).step_by(5) {
            for node in 0..3 {
                started += u32::from(nodes.take(node, ms).is_ok());
                nodes.sync(node, ms, 0);
            }
        }
        assert!((cps * 9..=cps * 10 + cps.div_ceil(10)).contains(&started), "{started} at {cps}/s");
    }
}

proptest! {
    #[test]
    fn leases_never_exceed_the_limit(
        limit in 0..60_u32,
        steps in prop::collection::vec((0..3_usize, 0..4_u8, 0..300_i64), 0..400),
    ) {
        let (mut nodes, mut ms) = (Nodes::new(limits(Some(limit), None), 3), 0);
        for (node, action, pause) in steps {
            ms += pause;
            match action {
                0 => nodes.sync(node, ms, 0),
                1 if nodes.nodes[node].1 > 0 => nodes.release(node),
                _ => _ = nodes.take(node, ms),
            }
            let in_use: u32 = nodes.nodes.iter().map(|node| node.1).sum();
            prop_assert!(in_use <= nodes.ledger.channels() && nodes.ledger.channels() <= limit);
        }
    }
}
