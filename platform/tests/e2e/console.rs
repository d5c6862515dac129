//! The console's user journeys in a real browser, against `yunling dev`
//! (docs/development/console.md). Each is a file in console/tests/journeys/. `cargo xtask test
//! console` installs the dependencies.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::path::Path;
use std::process::Command;

use serde_json::json;

use crate::audio_notice::assert_hears_902;
use crate::first_start::{EMAIL, Installation, assert_succeeds, printed_password};
use crate::support::audio::speech::command_provider;
use crate::support::dev::Dev;
use crate::support::node::Node;
use crate::support::phones::carrier::Carrier;
use crate::support::tenant::{ACCOUNT, APPID, TOKEN};

macro_rules! journeys {
    ($($name:ident)+) => {$(
        #[test]
        fn $name() {
            run_journey(stringify!($name));
        }
    )+};
}

journeys! {
    first_sign_in
    a_link_dials_only_when_pressed
    a_notice_is_tried_and_watched
    call_records_are_searched_both_ways_and_exported
    a_supervisor_hears_a_call_by_its_last_digits
    a_failing_callback_is_found_and_sent_again
    an_invitation_leads_to_a_first_sign_in
    a_role_finds_only_what_it_may
    an_owner_works_in_a_sub_account
    an_operator_takes_in_a_customer
    an_operator_sets_holidays_and_areas
    an_announcement_is_labelled_and_recognised
    a_campaign_goes_from_its_list_to_its_report
    a_tenant_is_charged_and_reviewed
    settings_are_changed_after_a_look_at_the_changes
    settings_have_chinese_names
    forms_save_what_they_show
    a_batch_is_created_and_a_call_hung_up
    callbacks_are_recovered_from_the_overview
    a_flow_is_edited_simulated_and_rolled_back
    a_hotline_is_set_up_from_nothing
    a_voicemail_reaches_the_inbox
    every_page_agrees_with_a_scripted_shift
    an_agent_takes_a_call_and_supervises_another
    an_agent_serves_a_vip_by_keyboard
    agents_are_imported_and_sign_in_by_number
    errors_are_shown_in_chinese
    the_keyboard_is_enough
    the_logs_use_display_names
    every_page_looks_right
}

/// Runs the console's tests that need no browser. The console is a separate workspace, with its own
/// target directory.
#[test]
fn what_needs_no_browser() {
    let console = Path::new(env!("CARGO_MANIFEST_DIR")).join("../console");
    let output = Command::new(env!("CARGO"))
        .args(["test", "--locked", "--package", "yunling-console-pure"])
        .current_dir(console)
        .env("CARGO_TARGET_DIR", Path::new(env!("CARGO_TARGET_TMPDIR")).join("console-pure"))
        .output()
        .unwrap();
    let (stdout, stderr) =
        (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{stdout}{stderr}");
}

#[tokio::test]
async fn everything_works_under_a_path_prefix() {
    let owner = json!({ "email": "admin@example.com", "password": "change-me", "role": "owner" });
    let account = json!({
        "sid": ACCOUNT, "token": TOKEN, "users": [owner], "applications": [{ "sid": APPID }],
    });
    let settings = json!({ "http": { "public_url": "http://127.0.0.1/voice" } });
    let node = Node::start(&settings, &json!({ "accounts": [account] })).await;
    run_journey_at(&node.url(), "everything_works_under_a_path_prefix");
}

#[test]
fn a_text_is_heard_and_saved() {
    let folder = tempfile::tempdir().unwrap();
    let dev = Dev::start_with(&["--speech", &command_provider(folder.path()).to_string()]);
    let texts = folder.path().join("texts");
    run_journey_with_env(
        &dev.url,
        "a_text_is_heard_and_saved",
        &[("TEXTS", texts.to_str().unwrap())],
    );
}

#[tokio::test]
async fn the_checklist_leads_to_a_first_call() {
    let (installation, carrier) = (Installation::new(), Carrier::start(&[]).await);
    let password = printed_password(&assert_succeeds(&mut installation.init()));
    let _server = installation.serve().await;
    let (url, trunk) =
        (format!("http://{}", installation.http()), format!("sip:{}", carrier.address()));
    let env = [("EMAIL", EMAIL), ("PASSWORD", password.as_str()), ("TRUNK", trunk.as_str())];
    run_journey_with_env(&url, "the_checklist_leads_to_a_first_call", &env);

    let ended = carrier.wait_for("13800100000", "ended").await;
    assert_hears_902("the test call", &Carrier::recording(&ended));
}

/// Runs a journey with its own server and browser.
fn run_journey(journey: &str) {
    let dev = Dev::start();
    run_journey_at(&dev.url, journey);
}

fn run_journey_at(url: &str, journey: &str) {
    run_journey_with_env(url, journey, &[]);
}

/// Runs a journey. `env` passes it values such as a generated password.
fn run_journey_with_env(url: &str, journey: &str, env: &[(&str, &str)]) {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR")).join("../console/tests");
    let screenshots = Path::new(env!("CARGO_TARGET_TMPDIR")).join("console");
    let output = Command::new("node")
        .args(["run.mjs", journey, url])
        .arg(&screenshots)
        .envs(env.iter().copied())
        .current_dir(tests)
        .output()
        .expect("Node.js is installed: `cargo xtask test console` installs it");
    assert!(
        output.status.success(),
        "{}{}",
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr)
    );
}
