//! On a busy node, a recording starts before its row is stored.

use yunling_store::Urgency;

use super::*;
use crate::conversations::live::LiveEventLog;

/// The node is busy for as long as the result lives.
fn make_busy(world: &World) -> Vec<LiveEventLog> {
    let logs = world.app.live_event_logs();
    (0..)
        .take_while(|_| logs.write_urgency() == Urgency::Now)
        .map(|n| logs.begin(&account(), &ConversationId::new(format!("CVbusy{n}"))))
        .collect()
}

#[tokio::test]
async fn a_recording_that_ends_before_its_row_is_stored_is_published_or_discarded() {
    let world = World::open().await;
    let _calls = make_busy(&world);
    let discarded = begin_recording(&world, "CV1").await.recording;
    discard(&world.app, &account(), &discarded).await.unwrap();
    let published = publish_recording(&world, "CV2").await;
    assert_eq!((published.state, published.bytes), (RecordingState::Ready, 100));
    assert_eq!(rows::get(world.app.store().reader(), &account(), &discarded).await.unwrap(), None);
}

#[test]
fn a_folder_check_covers_one_folder_for_a_second() {
    let context = context::RecordingContext::default();
    let at = |ms| yunling_domain::Micros(0).plus_ms(ms);
    context.mark_folder_checked(Path::new("a"), at(0));
    let checked = [("a", 999), ("a", 1_000), ("a", -1), ("b", 0)]
        .map(|(folder, ms)| context.is_folder_checked(Path::new(folder), at(ms)));
    assert_eq!(checked, [true, false, false, false]);
}
