//! One contact centre, used through every node of a cluster.

#![expect(clippy::unwrap_used, reason = "tests")]

use reqwest::Method;
use serde_json::{Value, json};

use crate::support::audio::audio_receiver::{AudioReceiver as _, connected};
use crate::support::centre::{
    self, A, AgentFixture, B, CUSTOMERS, MUSIC, dial, wait_for_conversation,
};
use crate::support::clients::agent::Agent;
use crate::support::clients::conversations::ConversationWorld;
use crate::support::clients::cti::{CtiClient, PASSWORD};
use crate::support::node::Node;
use crate::support::phones::handsets::CALLER_HZ;
use crate::support::records::text;
use crate::support::servers::bot::{BOT_HZ, Bot};
use crate::support::servers::postgres::{Server, wait_until_in};
use crate::support::servers::relay::Relay;
use crate::support::{POLL_INTERVAL, TIMEOUT, until};

const TALKING_CHECKPOINTS: &str = "attempt WHERE checkpoint LIKE '%talking%'";

/// Starts two nodes. The first is the account's ACD owner, and `world.api`
/// points at the second.
async fn two_nodes(server: &Server) -> (ConversationWorld, Node) {
    two_nodes_with(server, server.port(), |_| {}).await
}

/// As [`two_nodes`]. The first node reaches the database through `port`.
async fn two_nodes_with(
    server: &Server,
    port: u16,
    change: impl Fn(&mut Value),
) -> (ConversationWorld, Node) {
    let direct = server.create_database().await;
    let mut url = reqwest::Url::parse(&direct).unwrap();
    url.set_port(Some(port)).unwrap();
    let settings = json!({ "database": { "url": url.as_str() }, "calls": { "drain_s": 120 } });
    let supervisor =
        json!({ "email": "lead@example.com", "password": PASSWORD, "role": "supervisor" });
    let account = json!({
        "users": [supervisor],
        "queues": [centre::queue(json!({ "wrap_up_s": 0 }))],
        "agents": [
            A.document(json!({ "password": PASSWORD })),
            B.document(json!({ "password": PASSWORD, "user": "lead@example.com" })),
        ],
    });
    let mut setup = centre::start_configured(&settings, account, change).await;
    Agent::new(&setup.world, A).wait_for("agentNo", A.number).await;
    setup.world.node.change_settings(&json!({ "database": { "url": direct } }));
    let second = setup.world.node.add_second().await;
    setup.world.api = second.api();
    (setup, second)
}

/// Waits until the node's database has such rows.
async fn wait_for_rows(node: &Node, rows: &str) {
    let condition = format!("EXISTS (SELECT FROM {rows})");
    wait_until_in(text(&node.settings()["database"], "url"), &condition).await;
}

/// Opens a page as soon as a node serves the agent.
async fn reconnect(node: &Node, agent: AgentFixture) -> CtiClient {
    let deadline = std::time::Instant::now() + TIMEOUT;
    loop {
        if let Some((page, _)) = CtiClient::open(node, agent).await {
            return page;
        }
        assert!(std::time::Instant::now() < deadline, "no node serves the agent");
        tokio::time::sleep(POLL_INTERVAL * 10).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_voicemail_is_deleted_through_another_node() {
    let server = Server::start().await;
    let settings = json!({ "database": { "url": server.create_database().await } });
    let voicemail = json!({ "say": centre::say(centre::PROMPT), "max_s": 5, "next": "end" });
    let steps = json!({ "start": { "voicemail": voicemail }, "end": { "hang_up": {} } });
    let account = json!({ "flows": [centre::flow(steps)] });
    let ConversationWorld { world, .. } =
        &centre::start_configured(&settings, account, |_| {}).await;
    let (second, _caller) = (world.node.add_second().await, dial(world, 0, json!({})).await);
    let (api, path) = (second.api(), "/api/v1/voicemails");
    let inbox = api.poll(path, |inbox| inbox["voicemails"][0].is_object()).await;
    let message = format!("{path}/{}", text(&inbox["voicemails"][0], "recordingId"));
    let reply = api.send(Method::DELETE, &message, None).await;
    assert_eq!(reply.status, 204, "{reply:?}");
    assert_eq!(world.api.get(path).await.body["voicemails"], json!([]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn callers_and_agents_on_different_nodes_share_one_queue() {
    let server = Server::start().await;
    let (ConversationWorld { world, .. }, second) = &two_nodes(&server).await;
    let first_caller = dial(world, 0, json!({ "address": second.sip() })).await;
    first_caller.has_heard(MUSIC.hz).await;
    let second_caller = dial(world, 1, json!({})).await;
    second_caller.has_heard(MUSIC.hz).await;
    world.api.poll("/api/v1/wallboard", |board| board["queues"][0]["waiting"] == 2).await;

    let (a, b) = (A.answering_phone(world).await, B.answering_phone(world).await);
    let (mut page, _) = CtiClient::open(second, A).await.unwrap();
    page.request("login", json!({})).await.unwrap();
    let event = page.until(|frame| frame["name"] == "call").await.unwrap();
    assert_eq!(event["data"]["userNumber"], CUSTOMERS[0]);
    connected((&first_caller, CALLER_HZ), (&a, A.hz)).await;
    second_caller.hang_up().await;
    wait_for_conversation(world, "from", CUSTOMERS[1]).await.wait_for_cdr().await;

    let supervisor = Agent::login(world, B).await;
    supervisor.act_with("monitor", json!({ "agentNo": A.number })).await;
    b.hears_only(&[CALLER_HZ, A.hz]).await;
    supervisor.act("hangup").await;
    supervisor.wait_for("activity", "ready").await;
    page.request("transfer", json!({ "agentNo": B.number })).await.unwrap();
    first_caller.hears_only(&[B.hz]).await;
    first_caller.hang_up().await;
    wait_for_conversation(world, "from", CUSTOMERS[0]).await.wait_for_cdr().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_draining_acd_owner_keeps_its_calls_and_hands_its_agents_over() {
    let server = Server::start().await;
    let (ConversationWorld { mut world, _library }, second) = two_nodes(&server).await;
    {
        let world = &world;
        let a = A.answering_phone(world).await;
        let (mut page, _) = CtiClient::open(&second, A).await.unwrap();
        page.request("login", json!({})).await.unwrap();
        let talking_caller = dial(world, 0, json!({})).await;
        connected((&talking_caller, CALLER_HZ), (&a, A.hz)).await;
        let waiting_caller = dial(world, 1, json!({})).await;
        waiting_caller.has_heard(MUSIC.hz).await;

        world.node.process().signal("TERM");
        while !world.node.log().contains("handed a contact centre over") {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        // This call arrives at the draining node and is queued at its successor.
        let later_caller = dial(world, 2, json!({})).await;
        later_caller.has_heard(MUSIC.hz).await;
        connected((&talking_caller, CALLER_HZ), (&a, A.hz)).await;
        assert_eq!(a.count("invite"), 1, "the agent is offered no second call");

        Agent::new(world, A).act("hangup").await;
        waiting_caller.hears_only(&[A.hz]).await;
        later_caller.hears_only(&[MUSIC.hz]).await;
        waiting_caller.hang_up().await;
        later_caller.hears_only(&[A.hz]).await;
        assert_eq!(
            page.until(|_| false).await,
            None,
            "the CTI socket closes so that the client reconnects"
        );
        let (_, state) = CtiClient::open(&second, A).await.unwrap();
        assert_eq!(state["workStatus"], "1");
        assert_eq!(a.count("invite"), 3);
    }
    // Only wait: a second SIGTERM would stop the node at once.
    while world.node.exited().is_none() {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    assert!(world.node.exited().unwrap().success());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn agents_survive_their_acd_owner_and_get_no_second_call() {
    let server = Server::start().await;
    let (ConversationWorld { mut world, _library }, second) = two_nodes(&server).await;
    {
        let a = A.answering_phone(&world).await;
        Agent::login(&world, A).await;
        let talking_caller = dial(&world, 0, json!({})).await;
        connected((&talking_caller, CALLER_HZ), (&a, A.hz)).await;
        Agent::login(&world, B).await;
    }
    wait_for_rows(&second, TALKING_CHECKPOINTS).await;
    wait_for_rows(&second, &format!("agent_period WHERE agent = '{}'", B.number)).await;
    world.node.kill_9();
    reconnect(&second, B).await;
    let (a, b) = (A.answering_phone(&world).await, B.answering_phone(&world).await);
    let caller = dial(&world, 1, json!({ "address": second.sip() })).await;
    connected((&caller, CALLER_HZ), (&b, B.hz)).await;
    let waiting_caller = dial(&world, 2, json!({ "address": second.sip() })).await;
    waiting_caller.has_heard(MUSIC.hz).await;
    until("the agent is rung again", || a.count("answered") == 2).await;
    centre::customer_phone(&world, 0).await.hears_only(&[A.hz]).await;
    waiting_caller.hears_only(&[MUSIC.hz]).await;
    assert_eq!(a.count("invite"), 2, "the agent is rung only for the rescued call");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_at_the_limit_survives_its_former_home_and_then_its_rescuer() {
    let server = Server::start().await;
    let limit = |document: &mut Value| document["accounts"][0]["limits"]["max_calls"] = json!(2);
    let (ConversationWorld { mut world, _library }, mut second) =
        two_nodes_with(&server, server.port(), limit).await;
    {
        let a = A.answering_phone(&world).await;
        Agent::login(&world, A).await;
        connected((&dial(&world, 0, json!({})).await, CALLER_HZ), (&a, A.hz)).await;
    }
    wait_for_rows(&second, TALKING_CHECKPOINTS).await;
    world.node.process().signal("TERM");
    until("the home moves", || world.node.log().contains("handed a contact centre over")).await;
    world.node.kill_9();
    world.node.restart().await;
    world.api = world.node.api();

    let (caller, a) = (centre::customer_phone(&world, 0).await, A.answering_phone(&world).await);
    until("the agent is rung again", || a.count("answered") == 2).await;
    connected((&caller, CALLER_HZ), (&a, A.hz)).await;
    assert_eq!(second.metric("switch_legs_live").await, 2.0, "the call is on the new home");

    second.kill_9();
    until("the agent is rung a third time", || a.count("answered") == 3).await;
    connected((&caller, CALLER_HZ), (&a, A.hz)).await;
    assert_eq!((caller.count("session_changed"), caller.count("ended")), (2, 0));
    caller.hang_up().await;
    wait_for_conversation(&world, "from", CUSTOMERS[0]).await.wait_for_cdr().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_home_without_the_database_releases_its_agent_and_later_borrows_them() {
    let server = Server::start().await;
    let route = Relay::start(server.port()).await;
    let (ConversationWorld { world, .. }, second) =
        &two_nodes_with(&server, route.port, |_| {}).await;
    let a = A.answering_phone(world).await;
    Agent::login(world, A).await;
    let talking_caller = dial(world, 0, json!({})).await;
    connected((&talking_caller, CALLER_HZ), (&a, A.hz)).await;
    let waiting_caller = dial(world, 1, json!({})).await;
    waiting_caller.has_heard(MUSIC.hz).await;
    let mut page = reconnect(second, A).await;

    let silent = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    route.point_at(silent.local_addr().unwrap().port());
    server.disconnect_all();
    until("the home moves", || world.node.log().contains("has taken over a contact centre")).await;
    page.request("holdCall", json!({})).await.unwrap();
    let later_caller = dial(world, 2, json!({})).await;
    world.api.poll("/api/v1/wallboard", |board| board["queues"][0]["waiting"] == 2).await;
    assert_eq!(a.count("invite"), 1, "the busy agent is offered no second call");
    let mut page = reconnect(second, A).await;
    page.request("hangup", json!({})).await.unwrap();
    later_caller.hears_only(&[A.hz]).await;
    let last_caller = dial(world, 3, json!({})).await;
    last_caller.has_heard(MUSIC.hz).await;

    route.point_at(server.port());
    drop(silent);
    wait_for_conversation(world, "from", CUSTOMERS[0]).await.wait_for_cdr().await;
    until("the agent is asked for", || second.log().contains("reserving agents")).await;
    // The former home's delayed "ready" must not replace this.
    wait_for_rows(second, "agent_period WHERE ended_at IS NULL AND activity = 'talking'").await;
    let mut page = reconnect(second, A).await;
    later_caller.hang_up().await;
    assert_eq!(page.until(|_| false).await, None, "the page follows the agent");
    let event = reconnect(second, A).await.until(|frame| frame["name"] == "call").await.unwrap();
    assert_eq!(event["data"]["userNumber"], CUSTOMERS[1]);
    waiting_caller.hears_only(&[A.hz]).await;
    waiting_caller.hang_up().await;
    last_caller.hears_only(&[A.hz]).await;
    assert_eq!((a.count("invite"), waiting_caller.count("session_changed")), (4, 0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_node_starts_and_stops_a_media_stream() {
    let (server, bot) = (Server::start().await, Bot::start().await);
    let (ConversationWorld { world, .. }, _second) = &two_nodes(&server).await;
    let caller = dial(world, 0, json!({})).await;
    caller.has_heard(MUSIC.hz).await;
    let call = wait_for_conversation(world, "from", CUSTOMERS[0]).await;
    let streams = format!("/api/v1/conversations/{}/streams", call.sid);

    let started = world.api.send(Method::POST, &streams, Some(&json!({ "url": bot.url() }))).await;
    assert_eq!(started.status, 201, "{started:?}");
    let session = bot.session(0).await;
    session.hears("inbound", CALLER_HZ).await;
    session.send_tone(100, "long");
    caller.hears_only(&[BOT_HZ]).await;

    session.send(json!({ "event": "clear" }));
    let stop = format!("{streams}/{}/stop", text(&started.body, "streamSid"));
    let to = json!({ "to": { "queue": "support" } });
    assert_eq!(world.api.send(Method::POST, &stop, Some(&to)).await.status, 204);
    session.wait_for("stop", 0).await;
    caller.hears_only(&[MUSIC.hz]).await;
    assert_eq!(bot.connections(), 1);
}
