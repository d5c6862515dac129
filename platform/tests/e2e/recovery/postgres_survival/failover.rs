//! A primary and a synchronous standby behind one address.

use super::*;
use crate::support::servers::relay::Relay;

/// The time allowed from a writable server to the first accepted request on every node.
const MAX_RECOVERY_TIME: Duration = Duration::from_secs(10);

struct ReplicatedCluster {
    world: World,
    second: Node,
    /// The relay that listens on the address in `database.url`.
    address: Relay,
    replication: Relay,
    standby: Server,
    primary: Server,
}

impl ReplicatedCluster {
    async fn start() -> Self {
        let primary = Server::start().await;
        let (address, replication) =
            (Relay::start(primary.port()).await, Relay::start(primary.port()).await);
        let mut url = reqwest::Url::parse(&primary.create_database().await).unwrap();
        url.set_port(Some(address.port)).unwrap();
        let config = WorldConfig {
            settings: settings_for(url.as_str()),
            tenant: Some(&raise_limits),
            ..WorldConfig::default()
        };
        let world = World::start(config).await;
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
            let accepted =
                tokio::time::timeout(MAX_RECOVERY_TIME, post_until_accepted(&api, &to)).await;
            (to, accepted.expect("a notice is accepted in time"))
        });
    }
    notices.wait_until_accepted().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn commits_that_the_promoted_standby_lacks_are_not_reported_as_accepted() {
    let ReplicatedCluster { world, second, address, replication, standby, mut primary } =
        ReplicatedCluster::start().await;
    let mut notices = Notices::new();
    notices.post(&world.api, 10);
    notices.post(&second.api(), 10);
    notices.wait_until_accepted().await;

    // From here on, commits wait for the standby and never reach it.
    drop(replication);
    notices.post(&world.api, 20);
    notices.post(&second.api(), 20);
    let commits_are_waiting_sql =
        "(SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep') >= 2";
    primary.wait_until(commits_are_waiting_sql).await;
    primary.stop(StopMode::Immediate).await;
    standby.run("SELECT pg_promote()");
    // Other sessions take the transaction IDs of the lost commits.
    standby
        .run("DO $$ BEGIN FOR i IN 1..200 LOOP PERFORM txid_current(); COMMIT; END LOOP; END $$");
    address.point_at(standby.port());

    assert_both_accept_soon([&world.node, &second], &mut notices).await;
    notices.verify(&world, 20).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_leave_a_read_only_server_and_count_its_refusals() {
    let cluster = ReplicatedCluster::start().await;
    let ReplicatedCluster { world, second, address, standby, primary, .. } = &cluster;
    address.point_at(standby.port());
    primary.disconnect_all();
    for api in [&world.api, &second.api()] {
        let reply = api.notice_refused("13900000055", &json!({})).await;
        assert_eq!(reply.body["errorCode"], DATABASE_UNAVAILABLE, "{reply:?}");
    }
    // Give every pool time to connect to the standby.
    tokio::time::sleep(Duration::from_secs(3)).await;
    address.point_at(primary.port());

    let mut notices = Notices::new();
    assert_both_accept_soon([&world.node, second], &mut notices).await;
    notices.verify(world, 0).await;
    standby
        .wait_until("NOT EXISTS (SELECT FROM pg_stat_activity WHERE application_name ~ 'yunling')")
        .await;
    assert!(world.node.metric("yunling_store_refused_transactions_total").await > 0.0);
}
