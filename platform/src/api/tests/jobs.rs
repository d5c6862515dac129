//! Background work in the admin API.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::jobs::{self, JobError};
use yunling_store::jobs::JobInfo;
use yunling_workers::tables;

use super::support::world::{ACCOUNT, HttpResponse, TOKEN, World, basic};

async fn send_as_operator(world: &World, method: Method, path: &str) -> HttpResponse {
    let bearer = format!("Bearer {}", world.operator_token());
    world.request(method, path, &bearer, Value::Null).await
}

async fn queue(world: &World, name: &str) -> Value {
    let body = send_as_operator(world, Method::GET, "/api/v1/jobs").await.body;
    let queues = body["queues"].as_array().unwrap().clone();
    queues.into_iter().find(|queue| queue["name"] == name).unwrap()
}

#[tokio::test]
async fn job_runs_on_demand_once_worker_tables_exist() {
    let world = World::open().await;
    assert_eq!(queue(&world, "retention").await["everyS"], 3_600);
    let run_path = "/api/v1/jobs/retention/run";
    let early = send_as_operator(&world, Method::POST, run_path).await;
    assert_eq!(
        (early.status, &early.body["code"]),
        (503.try_into().unwrap(), &json!("no_workers"))
    );
    tables::migrate(world.app.store()).await.unwrap();
    assert_eq!(send_as_operator(&world, Method::POST, run_path).await.status, StatusCode::ACCEPTED);
    let retention_queue = queue(&world, "retention").await;
    assert_eq!((&retention_queue["waiting"], &retention_queue["running"]), (&json!(1), &json!(0)));
    assert!(retention_queue["oldestWaitingS"].as_u64() < Some(60), "{retention_queue}");
    let unknown = send_as_operator(&world, Method::POST, "/api/v1/jobs/nonsense/run").await;
    assert_eq!(unknown.status, StatusCode::NOT_FOUND);
    assert!(unknown.body["detail"].as_str().unwrap().contains("retention"), "{}", unknown.text);
}

#[tokio::test]
async fn dead_letter_is_listed_rerun_and_deleted() {
    let world = World::open().await;
    tables::migrate(world.app.store()).await.unwrap();
    for subject in ["a", "b"] {
        let work = JobInfo {
            queue: "retention".to_owned(),
            subject: subject.to_owned(),
            payload: json!({ "id": subject }),
            checkpoint: String::new(),
        };
        let failing_job =
            async { Err::<(), _>(JobError::Permanent("disk unavailable".to_owned())) };
        jobs::attempt(&world.app, work, failing_job).await.unwrap_err();
    }
    let path = "/api/v1/jobs/dead-letters";
    let first = send_as_operator(&world, Method::GET, &format!("{path}?limit=1")).await.body;
    let next = first["nextCursor"].as_str().unwrap();
    let second =
        send_as_operator(&world, Method::GET, &format!("{path}?limit=1&cursor={next}")).await.body;
    let [b, a] = [&first, &second].map(|page| &page["deadLetters"][0]);
    assert_eq!((&b["payload"], &a["payload"]), (&json!({ "id": "b" }), &json!({ "id": "a" })));
    assert_eq!((&a["queue"], &a["attempts"]), (&json!("retention"), &json!(1)));
    assert_eq!((&a["error"], &a["held"]), (&json!("disk unavailable"), &json!(false)));
    assert_eq!(queue(&world, "retention").await["lastError"], "disk unavailable");

    let [a, b] = [a, b].map(|dead_letter| dead_letter["id"].as_str().unwrap());
    let again = send_as_operator(&world, Method::POST, &format!("{path}/{a}/run")).await;
    assert_eq!(again.status, StatusCode::ACCEPTED);
    assert_eq!(queue(&world, "retention").await["waiting"], 1);
    let deleted = send_as_operator(&world, Method::DELETE, &format!("{path}/{b}")).await;
    assert_eq!(deleted.status, StatusCode::NO_CONTENT);
    assert_eq!(
        send_as_operator(&world, Method::GET, path).await.body,
        json!({ "deadLetters": [] })
    );
    for (method, path) in
        [(Method::POST, format!("{path}/{a}/run")), (Method::DELETE, format!("{path}/{b}"))]
    {
        assert_eq!(send_as_operator(&world, method, &path).await.status, StatusCode::NOT_FOUND);
    }
}

#[tokio::test]
async fn schedules_of_all_accounts_are_listed() {
    let world = World::open().await;
    let request = json!({ "format": "csv", "cron": "0 2 * * *" });
    let path = "/api/v1/cdr-export-schedules";
    let created = world.request(Method::POST, path, &basic(ACCOUNT, TOKEN), request).await.body;
    let schedule_page = send_as_operator(&world, Method::GET, "/api/v1/jobs/schedules").await.body;
    let schedule = &schedule_page["schedules"][0];
    assert_eq!((&schedule["id"], &schedule["kind"]), (&created["id"], &json!("cdr_export")));
    assert_eq!(
        (&schedule["accountSid"], &schedule["cron"]),
        (&json!(ACCOUNT), &json!("0 2 * * *"))
    );
}
