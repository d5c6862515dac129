//! The display names of skills.

use poem::http::{Method, StatusCode};
use serde_json::json;

use super::resources::{put, send};
use crate::api::tests::support::world::World;

#[tokio::test]
async fn a_skill_needs_no_display_name_but_keeps_it_while_in_use() {
    let world = World::open().await;
    put(&world, "/api/v1/queues/any", &json!({ "name": "any" })).await;
    let (skill, skills) = ("/api/v1/skills/yue", json!({ "yue": 3 }));
    let steps = json!({ "wait": { "queue": { "queue": "any", "skills": skills } } });
    for (path, document) in [
        ("/api/v1/agents/2001", json!({ "number": "2001", "skills": skills })),
        ("/api/v1/queues/south", json!({ "name": "south", "skills": skills })),
        ("/api/v1/flows/south", json!({ "name": "south", "start": "wait", "steps": steps })),
    ] {
        let created = put(&world, path, &document).await;
        assert_eq!(created.status, StatusCode::CREATED, "{}", created.text);
        put(&world, skill, &json!({ "name": "yue", "title": "粤语" })).await;

        let refused = send(&world, Method::DELETE, skill, &[], "").await;
        assert!(refused.text.contains("in use by"), "{path}: {}", refused.text);
        assert_eq!(world.get(skill).await.body["document"]["title"], "粤语");

        for unused in [path, skill] {
            let deleted = send(&world, Method::DELETE, unused, &[], "").await;
            assert_eq!(deleted.status, StatusCode::NO_CONTENT, "{}", deleted.text);
        }
    }
}
