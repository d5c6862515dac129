//! The console's journeys in a real browser, against `yunling dev` (docs/CONSOLE.md). Each is a file in
//! console/tests/journeys/; `cargo xtask test console` installs what it needs.

#![expect(clippy::unwrap_used, reason = "a failed set-up is a failed test")]

use std::path::Path;
use std::process::Command;
use std::time::Instant;

use crate::support::process::Process;
use crate::support::{LOOK, PATIENCE};

/// How the banner of `yunling dev` names where it is.
const ADDRESS: &str = "http://127.0.0.1:";

macro_rules! journeys {
    ($($name:ident)+) => {$(
        #[test]
        fn $name() {
            travel(stringify!($name));
        }
    )+};
}

journeys! {
    first_sign_in
    a_notice_is_tried_and_watched
    call_records_are_searched_both_ways_and_exported
    a_failing_callback_is_found_and_sent_again
    an_invitation_leads_to_a_first_sign_in
    a_role_finds_only_what_it_may
    an_owner_works_in_a_sub_account
    an_operator_takes_in_a_customer
    a_campaign_goes_from_its_list_to_its_report
    settings_are_changed_after_a_look_at_the_changes
    forms_save_what_they_show
    callbacks_are_recovered_from_the_overview
    the_keyboard_is_enough
    every_page_looks_right
}

/// The tests of what needs no browser. The console is a workspace of its own, with a target directory of
/// its own.
#[test]
fn what_needs_no_browser() {
    let console = Path::new(env!("CARGO_MANIFEST_DIR")).join("../console");
    let tested = Command::new(env!("CARGO"))
        .args(["test", "--locked", "--package", "yunling-console-pure"])
        .current_dir(console)
        .env("CARGO_TARGET_DIR", Path::new(env!("CARGO_TARGET_TMPDIR")).join("console-pure"))
        .output()
        .unwrap();
    assert!(tested.status.success(), "{}", String::from_utf8_lossy(&tested.stdout));
}

/// Runs a journey with a product and a browser of its own.
fn travel(journey: &str) {
    let folder = tempfile::tempdir().unwrap();
    let data = folder.path().join("data");
    let arguments = ["dev", "--http", "127.0.0.1:0", "--data", data.to_str().unwrap()];
    // Two that start at once would both find port 5060 free.
    let starting =
        std::fs::File::create(Path::new(env!("CARGO_TARGET_TMPDIR")).join("dev.lock")).unwrap();
    starting.lock().unwrap();
    let mut product = Process::start("yunling dev", &arguments, &folder.path().join("output"));
    let url = address(&mut product);
    drop(starting);
    let tests = Path::new(env!("CARGO_MANIFEST_DIR")).join("../console/tests");
    let pictures = Path::new(env!("CARGO_TARGET_TMPDIR")).join("console");
    let travelled = Command::new("node")
        .args(["run.mjs", journey, &url])
        .arg(&pictures)
        .current_dir(tests)
        .output()
        .expect("node is there: `cargo xtask test console` installs it");
    // A killed `yunling dev` would leave its carrier simulator running.
    tokio::runtime::Runtime::new().unwrap().block_on(product.terminate());
    assert!(
        travelled.status.success(),
        "{}{}",
        String::from_utf8_lossy(&travelled.stdout),
        String::from_utf8_lossy(&travelled.stderr)
    );
}

/// Where the product says that it is.
fn address(product: &mut Process) -> String {
    let patience = Instant::now() + PATIENCE;
    loop {
        product.assert_running();
        let output = product.output();
        if let Some((_, behind)) = output.split_once(ADDRESS) {
            let port: String = behind.chars().take_while(char::is_ascii_digit).collect();
            // The whole number is there once something stands behind it.
            if port.len() < behind.len() {
                return format!("{ADDRESS}{port}");
            }
        }
        assert!(Instant::now() < patience, "`yunling dev` does not say where it is: {output}");
        std::thread::sleep(LOOK);
    }
}
