use super::super::pages::PageReader;
use super::*;

fn read_ids(world: &World, export: &Export, pages_per_slice: u32) -> PageReader<Vec<String>> {
    let limits = ExportLimits { pages_per_slice, ..SMALL_LIMITS };
    PageReader::spawn(&world.app, &export.request, None, limits, 4, |records| {
        records.map(|record| record.conversation_sid).collect()
    })
}

#[tokio::test]
async fn pages_arrive_in_order_and_end_with_the_slice() {
    let world = world().await;
    let export = create_export(&world, ExportFormat::Csv).await;
    for (pages_per_slice, records) in [(1, 2), (2, 4), (5, 10), (100, CALLS)] {
        let (mut pages, mut ids) = (read_ids(&world, &export, pages_per_slice), Vec::new());
        while let Ok(page) = pages.next().await {
            ids.extend(page.content);
        }
        let expected: Vec<_> = (0..records).map(|n| format!("CV{}", 1124 - n)).collect();
        assert_eq!(ids, expected);
    }
}

#[tokio::test]
async fn an_error_takes_the_place_of_its_page() {
    let world = world().await;
    world.execute("UPDATE \"call\" SET kind = 'unknown' WHERE call_id = 'CA1121-1'").await;
    let mut pages = read_ids(&world, &create_export(&world, ExportFormat::Csv).await, 100);
    assert_eq!(pages.next().await.unwrap().content, ["CV1124", "CV1123"]);
    assert!(matches!(pages.next().await, Err(yunling_store::StoreError::Undecodable { .. })));
}

#[tokio::test]
async fn a_request_wakes_the_worker_once() {
    let world = world().await;
    let is_woken =
        async || tokio::time::timeout(Duration::ZERO, requested(&world.app)).await.is_ok();
    assert!(!is_woken().await);
    create_export(&world, ExportFormat::Csv).await;
    assert!(is_woken().await);
    assert!(!is_woken().await);
}
