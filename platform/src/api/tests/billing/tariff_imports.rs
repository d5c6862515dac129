//! Rates from and to spreadsheets.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use super::tariffs::{document, operator, put_rates, succeeded};
use crate::api::tests::support::world::{HttpResponse, World};

async fn import(world: &World, suffix: &str, file: impl Into<Vec<u8>>) -> HttpResponse {
    let (token, path) = (operator(world), format!("/api/v1/tariffs/t/import{suffix}"));
    world.send(Method::POST, &path, &[("authorization", token.as_bytes())], file.into()).await
}

async fn stored_rates(world: &World) -> Value {
    document(world, "tariffs/t").await["rates"].take()
}

fn counts(response: HttpResponse) -> [u64; 4] {
    let report = succeeded(response);
    ["added", "changed", "removed", "unchanged"].map(|name| report[name].as_u64().unwrap())
}

#[tokio::test]
async fn untidy_cells_are_read_and_a_preview_stores_nothing() {
    let world = World::open().await;
    let file = "报价单\n地区,字冠,费率（元/分）,接续费,计费周期,呼叫方向,生效时间
联通,130、１３１,￥0.08,-,,,
北京,'010,0.1元/分钟,0.05元/次,60+6,外呼,2027年1月5日
香港,00852,0.30000000000000004,,1分钟,,2027/1/5 0:00
,全部,免费,,,呼入,
联通,130.0,\"0,08\",,,,
以上价格含税";
    let preview = succeeded(import(&world, "/preview", file).await);
    assert_eq!(preview["reasons"], json!([]));
    assert_eq!(preview["ignoredColumns"], json!(["地区"]));
    assert_eq!([&preview["duplicates"], &preview["skipped"][0]["line"]], [1, 8]);
    assert_eq!(stored_rates(&world).await, Value::Null);
    assert_eq!(succeeded(import(&world, "", file).await), preview);
    let expected = json!([
        { "prefix": "+86130", "price": "0.08" },
        { "prefix": "+86131", "price": "0.08" },
        {
            "prefix": "+8610", "direction": "outbound", "price": "0.10", "connection_fee": "0.05",
            "first_block_s": 60, "increment_s": 6, "effective_from": "2027-01-05",
        },
        { "prefix": "+852", "price": "0.30", "increment_s": 60, "effective_from": "2027-01-05" },
        { "prefix": "*", "direction": "inbound", "price": "0.00" },
    ]);
    assert_eq!(stored_rates(&world).await, expected);
    assert_eq!(counts(import(&world, "", file).await), [0, 0, 0, 5]);
}

#[tokio::test]
async fn one_invalid_row_stops_the_import() {
    let world = World::open().await;
    for (row, cause) in [
        ("10,1", "lost its leading zero"),
        ("951,1", "lost its leading zero"),
        ("931,1", "0931 for an area"),
        (",1", "prefix is missing"),
        ("138,", "price is missing"),
        ("138,$0.1", "yuan"),
        ("138,8分", "yuan"),
        ("138,\"1,000\"", "yuan"),
        ("138,0.0833333", "6 decimals"),
        ("138,1,0", "1 to 3600"),
        ("138,1,,01/02/2027", "year first"),
        ("+86139,2", "different rate on line 2"),
    ] {
        let file = format!("prefix,price,increment_s,effective_from\n139,1\n{row}");
        let refused = import(&world, "", file).await;
        assert_eq!(refused.status, StatusCode::BAD_REQUEST, "{row}");
        assert!(
            refused.text.contains("line 3: ") && refused.text.contains(cause),
            "{}",
            refused.text
        );
    }
    for (file, cause) in [
        ("139,1", "no header row"),
        ("prefix,price", "the file is empty"),
        ("前缀,单价（分/分钟）\n139,8", "another unit"),
        ("前缀,单价（元/6秒）\n139,0.01", "another unit"),
        ("Prefix,Rate (USD)\n139,1", "another unit"),
        ("前缀,单价,首段（分钟）\n139,1,3", "another unit"),
        ("前缀,单价（成本）,单价（售价）\n139,1,2", "both prices"),
    ] {
        let refused = import(&world, "?mode=replace", file).await;
        assert!(refused.text.contains(cause), "{file}: {}", refused.text);
    }
    assert_eq!(stored_rates(&world).await, Value::Null);
}

#[tokio::test]
async fn merging_keeps_what_replacing_removes() {
    let world = World::open().await;
    let rates =
        json!([{ "prefix": "139", "price": 1, "increment_s": 6 }, { "prefix": "*", "price": 1 }]);
    succeeded(put_rates(&world, "t", rates).await);
    let file = "Prefix,Price\n139,2\n138,3";
    assert_eq!(counts(import(&world, "", file).await), [1, 1, 0, 0]);
    assert_eq!(stored_rates(&world).await[0]["increment_s"], 6);
    assert_eq!(counts(import(&world, "?mode=replace", file).await), [0, 1, 1, 1]);
    assert_eq!(
        stored_rates(&world).await,
        json!([{ "prefix": "+86139", "price": "2.00" }, { "prefix": "+86138", "price": "3.00" }])
    );
}

#[tokio::test]
async fn a_download_imports_back_unchanged() {
    let world = World::open().await;
    let rates = json!([
        { "prefix": "*", "direction": "inbound", "price": 0, "first_block_s": 0, "increment_s": 1 },
        { "prefix": "010", "price": "999.999999", "connection_fee": 0.000_001 },
        { "prefix": "10", "price": 0.085, "effective_from": "2027-01-05" },
        { "prefix": "+1", "price": 1 },
    ]);
    succeeded(put_rates(&world, "t", rates).await);
    let (before, token) = (stored_rates(&world).await, operator(&world));
    for language in ["zh", "en"] {
        let path = format!("/api/v1/tariffs/t/rates.xlsx?language={language}");
        let (_, file) = world.get_bytes(&path, &[("authorization", token.as_bytes())]).await;
        assert_eq!(counts(import(&world, "?mode=replace", file).await), [0, 0, 0, 4]);
        assert_eq!(stored_rates(&world).await, before);
    }
}
