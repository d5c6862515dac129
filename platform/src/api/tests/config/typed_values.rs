//! Dates and phone numbers as people type them.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::provisioning::apply::stored_problems;

use crate::api::tests::support::world::{
    ACCOUNT, APPID, HttpResponse, TOKEN, World, basic, sample_with,
};

const CHOOSE: &str = include_str!("../../../../app/fixtures/flow-choose-typed-number.yaml");
const SHORT_YEAR: &str = include_str!("../../../../app/fixtures/schedule-short-year.yaml");
const SLASHES: &str = include_str!("../../../../app/fixtures/schedule-slashes.yaml");

async fn put_yaml(world: &World, path: &str, file: &str) -> HttpResponse {
    let authorization = basic(ACCOUNT, TOKEN);
    let headers =
        [("authorization", authorization.as_bytes()), ("content-type", b"application/yaml")];
    world.send(Method::PUT, &format!("/api/v1/{path}"), &headers, file.into()).await
}

async fn post(world: &World, path: &str, body: Value) -> HttpResponse {
    world.request(Method::POST, &format!("/api/v1/{path}"), &basic(ACCOUNT, TOKEN), body).await
}

fn assert_refused(response: &HttpResponse, field: &str, cause: &str) {
    assert_eq!(response.status, StatusCode::BAD_REQUEST, "{}", response.text);
    assert!(response.text.contains(field) && response.text.contains(cause), "{}", response.text);
}

#[tokio::test]
async fn a_typed_number_matches_or_its_case_is_refused() {
    let world = World::open().await;
    put_yaml(&world, "flows/typed-number", CHOOSE).await;
    let call = json!({ "flow": "typed-number", "caller": "01080001021" });
    let simulated = post(&world, "flow-simulations", call).await;
    assert!(simulated.text.contains("\"vip\""), "{}", simulated.text);

    let refused = put_yaml(&world, "flows/typed-number", &CHOOSE.replace("8000", "****")).await;
    assert_refused(&refused, "steps.who.choose.cases", "010-****1021");
}

#[tokio::test]
async fn dates_are_read_unless_the_year_is_short() {
    let calendar = "calls: { national_calendar: { workdays: [2027/2/6, 27-02-07] } }\n";
    let world = World::open_with(calendar).await;
    assert!(world.app.config().tables().calendar.is_make_up_day("2027-02-06".parse().unwrap()));
    assert_eq!(stored_problems(&world.app).await.unwrap()[0].at, "calls.national_calendar");

    let saved = put_yaml(&world, "schedules/slashes", SLASHES).await;
    assert_eq!(saved.body["resource"]["document"]["special_days"][0]["from"], "2027-02-05");
    let refused = put_yaml(&world, "schedules/short-year", SHORT_YEAR).await;
    assert_refused(&refused, "special_days[0].from", "four-digit year");

    let create = async |date: &str| {
        let contents = json!([{ "type": "voice", "content": "prompt1.wav" }]);
        let campaign =
            json!({ "name": date, "appid": APPID, "contents": contents, "holidays": [date] });
        post(&world, "campaigns", campaign).await
    };
    assert!(create("2027年2月5日").await.text.contains("[\"2027-02-05\"]"));
    assert_refused(&create("27-02-05").await, "holidays[0]", "2027-10-01");
}

#[tokio::test]
async fn a_privacy_number_is_allowed_where_mobiles_are() {
    let world = World::open().await;
    let response = world.send_notice(&sample_with(&json!({ "to": "700-1234-5678-9012" }))).await;
    assert_eq!(world.queued_calls().await, 1, "{}", response.text);
}
