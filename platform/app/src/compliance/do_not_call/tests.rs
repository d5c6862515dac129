#![expect(clippy::unwrap_used, reason = "tests")]
use yunling_domain::error_code::{BAD_NUMBER, NOT_FOUND};
use yunling_store::PageRequest;

use super::*;
use crate::auth::{ReadCalls, SendNotices};
use crate::testing::fakes::World;

const PAGE: PageRequest = PageRequest { after: None, limit: 10 };

#[tokio::test]
async fn adds_and_removes_numbers_in_any_format() {
    let world = World::open().await;
    let (editor, reader) = (world.principal::<SendNotices>(), world.principal::<ReadCalls>());
    let app = &world.app;
    assert!(add_number(app, &editor, "138 0010 0001", " asked us by mail ").await.unwrap());
    assert!(!add_number(app, &editor, "+8613800100001", "again").await.unwrap());
    let found = list_numbers(app, &reader, Some("013800100001"), &PAGE).await.unwrap().rows;
    assert_eq!(found.len(), 1);
    assert_eq!(
        (found[0].number.as_str(), found[0].note.as_str()),
        ("+8613800100001", "asked us by mail")
    );
    remove_number(app, &editor, "0086 13800100001").await.unwrap();
    let again = remove_number(app, &editor, "13800100001").await.unwrap_err();
    assert_eq!(again.code, NOT_FOUND);
    let invalid = add_number(app, &editor, "x", "").await.unwrap_err();
    assert_eq!((invalid.code, invalid.field.as_deref()), (BAD_NUMBER, Some("number")));
}

#[tokio::test]
async fn upload_accepts_or_rejects_each_line() {
    let world = World::open().await;
    let (editor, reader) = (world.principal::<SendNotices>(), world.principal::<ReadCalls>());
    let app = &world.app;
    add_number(app, &editor, "13800100001", "").await.unwrap();
    let mut file =
        String::from("number,note\n13800100001,x\n13800100002,\"by mail, twice\"\nabc\n");
    for n in 0..1_200 {
        file.push_str(&format!("139{n:08}\n"));
    }
    file.push_str("13900000000\n");
    let uploaded = upload::upload_numbers(app, &editor, file.into_bytes().into()).await.unwrap();
    assert_eq!((uploaded.added, uploaded.known, uploaded.rejected), (1_201, 1, 2));
    assert_eq!(uploaded.reasons.iter().map(|(line, _)| *line).collect::<Vec<_>>(), [1, 4]);
    let found = list_numbers(app, &reader, Some("13800100002"), &PAGE).await.unwrap().rows;
    assert_eq!(found[0].note, "by mail, twice");
    let error =
        upload::upload_numbers(app, &editor, vec![0xff, 0xff, 0xff].into()).await.unwrap_err();
    assert_eq!(error.field.as_deref(), Some("body"));
}

#[tokio::test]
async fn every_number_of_an_untidy_file_is_listed() {
    let world = World::open().await;
    let (editor, reader) = (world.principal::<SendNotices>(), world.principal::<ReadCalls>());
    let cases = [
        ("cr-line-ends.csv", 3),
        ("direction-marks.csv", 3),
        ("ditto-marks.csv", 4),
        ("fullwidth-commas.txt", 3),
        ("id-in-first-column.csv", 3),
        ("number-in-second-column.csv", 3),
        ("one-line.txt", 5),
        ("stray-quotes.csv", 5),
        ("tabs.txt", 3),
        ("two-columns.csv", 4),
        ("workbook.xlsx", 3),
    ];
    for (name, numbers) in cases {
        let path = format!("{}/fixtures/dnc-{name}", env!("CARGO_MANIFEST_DIR"));
        let file = std::fs::read(path).unwrap();
        let uploaded = upload::upload_numbers(&world.app, &editor, file.into()).await.unwrap();
        assert_eq!(uploaded.added, numbers, "{name}: {uploaded:?}");
        assert!(
            uploaded.reasons.iter().all(|(_, reason)| reason == "header row"),
            "{name}: {uploaded:?}"
        );
    }
    let page = PageRequest { limit: 100, ..PAGE };
    let listed = list_numbers(&world.app, &reader, None, &page).await.unwrap().rows;
    assert_eq!(listed.iter().filter(|entry| entry.number.starts_with("+861380100")).count(), 39);

    let one_line: String = (0..1_000).map(|n| format!("139{:08},", n / 2)).collect();
    let uploaded =
        upload::upload_numbers(&world.app, &editor, one_line.into_bytes().into()).await.unwrap();
    assert_eq!((uploaded.added, uploaded.duplicates, uploaded.rejected), (500, 500, 0));
}
