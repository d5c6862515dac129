//! The national calendar and the mobile-area table. The dates are not real arrangements.

use chrono::Datelike;
use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use crate::api::tests::support::world::{ACCOUNT, APPID, HttpResponse, TOKEN, World, basic};

async fn operator(world: &World, method: Method, path: &str, body: &str) -> HttpResponse {
    let bearer = format!("Bearer {}", world.operator_token());
    let headers = [("authorization", bearer.as_bytes())];
    world.send(method, &format!("/api/v1/{path}"), &headers, body.into()).await
}

async fn tenant(world: &World, method: Method, path: &str, body: Value) -> Value {
    let response =
        world.request(method, &format!("/api/v1/{path}"), &basic(ACCOUNT, TOKEN), body).await;
    assert!(response.status.is_success(), "{}", response.text);
    response.body
}

async fn import(world: &World, path: &str, file: &str) -> Value {
    let response = operator(world, Method::POST, path, file).await;
    assert_eq!(response.status, StatusCode::OK, "{}", response.text);
    response.body
}

#[tokio::test]
async fn schedules_and_campaigns_warn_about_years_that_the_calendar_lacks() {
    let world = World::open().await;
    let year = world.app.today().year();
    let office = json!({ "name": "office", "hours": [{ "from": "09:00", "to": "18:00" }], "national_calendar": true });
    for path in ["schedules/office?plan=true", "schedules/office"] {
        let saved = tenant(&world, Method::PUT, path, office.clone()).await;
        assert!(saved["warnings"][0].to_string().contains("does not cover"), "{saved}");
    }
    let file = format!("date\n{year}-10-01\n{}-10-01", year + 1);
    for (query, state) in [("?preview=true", "missing"), ("", "current")] {
        import(&world, &format!("national-calendar/import{query}"), &file).await;
        assert_eq!(world.get("/api/v1/national-calendar/coverage").await.body["state"], state);
    }
    assert_eq!(tenant(&world, Method::PUT, "schedules/office", office).await.get("warnings"), None);

    for (national, schedule, years, warns) in [
        (true, "", 1, false),
        (true, "", 2, true),
        (false, "office", 2, true),
        (false, "", 2, false),
    ] {
        let campaign = json!({
            "name": "spring", "appid": APPID, "contents": [{ "type": "voice", "content": "prompt1.wav" }],
            "nationalCalendar": national, "schedule": schedule,
            "endsAt": format!("{}-06-01T00:00:00Z", year + years),
        });
        let created = tenant(&world, Method::POST, "campaigns", campaign).await;
        assert_eq!(created.get("warnings").is_some(), warns, "{created}");
    }
}

#[tokio::test]
async fn a_stored_year_replaces_only_that_year_of_the_setting() {
    let world = World::open_with(
        "calls: { national_calendar: { holidays: [{ from: 2040-05-01 }, { from: 2041-05-01 }] } }\n",
    )
    .await;
    let holidays = || {
        ["2040-05-01", "2041-05-01", "2041-10-01"]
            .map(|date| world.app.config().tables().calendar.is_holiday(date.parse().unwrap()))
    };
    let path = "national-calendar/years/2041";
    let holiday = json!({ "name": "国庆节", "kind": "holiday", "from": "2041-10-01" });
    for (from, field) in [
        ("2041-10-01", "periods[1].from"),
        ("2042-03-01", "periods[1].to"),
        ("soon", "periods[1].from"),
    ] {
        let body = json!({ "periods": [holiday, { "kind": "workday", "from": from }] }).to_string();
        assert_eq!(operator(&world, Method::PUT, path, &body).await.body["field"], field);
    }
    let body = json!({ "periods": [holiday] }).to_string();
    for _ in 0..2 {
        assert_eq!(operator(&world, Method::PUT, path, &body).await.body["version"], 1);
    }
    assert_eq!(holidays(), [true, false, true]);

    let bearer = format!("Bearer {}", world.operator_token());
    let stale = [("authorization", bearer.as_bytes()), ("if-match", &b"0"[..])];
    let refused = world.send(Method::PUT, &format!("/api/v1/{path}"), &stale, body.into()).await;
    assert_eq!(refused.body["field"], "If-Match");

    for status in [StatusCode::NO_CONTENT, StatusCode::NOT_FOUND] {
        assert_eq!(operator(&world, Method::DELETE, path, "").await.status, status);
    }
    assert_eq!(holidays(), [true, true, false]);
}

#[tokio::test]
async fn mobile_areas_are_imported_and_the_longest_prefix_wins() {
    let world =
        World::open_with("calls: { mobile_areas: { '1380571': '020', '138057199': '022' } }\n")
            .await;
    let list = async |query: &str| {
        operator(&world, Method::GET, &format!("mobile-areas?{query}"), "").await.body
    };
    let counts = |report: &Value| {
        json!(["added", "changed", "removed", "duplicates", "rejected"].map(|name| &report[name]))
    };
    let file = "号段表\n号段;城市;区号\n1380571;上海;21\n1921000.0;北京;010\n1921000;;10\n1921000;;021\n1921001;;310000";
    for (query, stored) in [("?preview=true", 0), ("", 2)] {
        let report = import(&world, &format!("mobile-areas/import{query}"), file).await;
        assert_eq!(counts(&report), json!([2, 0, 0, 1, 2]));
        assert_eq!(
            report["reasons"][0],
            json!({ "line": 6, "reason": "1921000 has the area code 010 on line 4" })
        );
        assert_eq!(list("").await["stored"], stored);
    }
    for (number, code, source) in [
        ("13805710001", "021", "stored"),
        ("13805719901", "022", "settings"),
        ("13800100001", "010", "built_in"),
    ] {
        let area = &list(&format!("prefix={number}")).await["effective"];
        assert_eq!([&area["areaCode"], &area["source"]], [code, source]);
    }
    let first = list("limit=1").await;
    let second = list(&format!("limit=1&cursor={}", first["nextCursor"].as_str().unwrap())).await;
    assert_eq!(
        (&second["areas"][0]["prefix"], second.get("nextCursor")),
        (&json!("1921000"), None)
    );

    let replace = "mobile-areas/import?replace=true";
    for file in ["", "prefix,area code", "prefix,area code\nx,y"] {
        assert_eq!(operator(&world, Method::POST, replace, file).await.body["field"], "body");
    }
    let report =
        import(&world, replace, "prefix,phone,city_code,area_code\n192,1921000,0531,370100").await;
    assert_eq!(counts(&report), json!([0, 1, 1, 0, 0]));
    assert_eq!(list("prefix=13805710001").await["effective"]["areaCode"], "020");
    operator(&world, Method::POST, "mobile-areas/clear", "").await;
    assert_eq!(list("").await["stored"], 0);
}
