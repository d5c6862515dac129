//! A primary and a synchronous standby behind one address.

use super::*;
use crate::support::relay::Relay;

/// From a writable server to the first accepted request of every node.
const RECOVERY: Duration = Duration::from_secs(10);

struct Pair {
    world: World,
    second: Node,
    /// What `database.url` names.
    address: Relay,
    replication: Relay,
    standby: Server,
    primary: Server,
}

impl Pair {
    async fn start() -> Self {
        let primary = Server::start().await;
        let (address, replication) =
            (Relay::to(primary.port()).await, Relay::to(primary.port()).await);
        let mut url = reqwest::Url::parse(&primary.database().await).unwrap();
        url.set_port(Some(address.port)).unwrap();
        let plan = Plan { settings: on(url.as_str()), tenant: Some(&unlimited), ..Plan::default() };
        let world = World::start(plan).await;
        let second = world.node.add_second().await;
        let standby = primary.add_standby(replication.port).await;
        Self { world, second, address, replication, standby, primary }
    }
}

async fn assert_both_accept_soon(nodes: [&Node; 2], notices: &mut Notices) {
    for (index, node) in nodes.into_iter().enumerate() {
        let (api, to) = (node.api(), format!("1399{index:05}10"));
        notices.posted += 1;
        notices.posts.spawn(async move {
            let accepted = tokio::time::timeout(RECOVERY, ask_until_accepted(&api, &to)).await;
            (to, accepted.expect("a notice is accepted in time"))
        });
    }
    notices.all_accepted().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn commits_that_the_promoted_standby_lacks_are_not_reported_as_accepted() {
    let Pair { world, second, address, replication, standby, mut primary } = Pair::start().await;
    let mut notices = Notices::new();
    notices.post(&world.api, 10);
    notices.post(&second.api(), 10);
    notices.all_accepted().await;

    // From here on, commits wait for the standby and never reach it.
    drop(replication);
    notices.post(&world.api, 20);
    notices.post(&second.api(), 20);
    let waiting = "(SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep') >= 2";
    primary.wait_until(waiting).await;
    primary.stop(Stop::Immediate).await;
    standby.run("SELECT pg_promote()");
    // Other sessions take the transaction IDs of the lost commits.
    standby
        .run("DO $$ BEGIN FOR i IN 1..200 LOOP PERFORM txid_current(); COMMIT; END LOOP; END $$");
    address.point_at(standby.port());

    assert_both_accept_soon([&world.node, &second], &mut notices).await;
    notices.judge(&world, 20).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_leave_a_read_only_server_and_count_its_refusals() {
    let pair = Pair::start().await;
    let Pair { world, second, address, standby, primary, .. } = &pair;
    address.point_at(standby.port());
    primary.disconnect_everybody();
    for api in [&world.api, &second.api()] {
        let reply = api.notice_refused("13900000055", &json!({})).await;
        assert_eq!(reply.body["errorCode"], DATABASE_UNAVAILABLE, "{reply:?}");
    }
    // Every pool has time to connect to the standby.
    tokio::time::sleep(Duration::from_secs(3)).await;
    address.point_at(primary.port());

    let mut notices = Notices::new();
    assert_both_accept_soon([&world.node, second], &mut notices).await;
    notices.judge(world, 0).await;
    standby
        .wait_until("NOT EXISTS (SELECT FROM pg_stat_activity WHERE application_name ~ 'yunling')")
        .await;
    assert!(world.node.metric("yunling_store_refused_transactions_total").await > 0.0);
}
