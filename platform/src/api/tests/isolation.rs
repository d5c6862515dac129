//! Tries every operation with every credential that it must reject. Operations come from the
//! OpenAPI document, so new ones are covered automatically.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::cdrs::exports;
use yunling_app::cdrs::exports::ExportLimits;
use yunling_app::config::documents::ResourceKind;
use yunling_testkit::customer::{CustomerServer, OK};

use super::ctc;
use super::ctc::recordings as ctc_recordings;
use super::support::operations;
use super::support::operations::{Operation, outcome};
use super::support::users::{AGENT, ANALYST, OPERATOR, OTHER_OWNER, OWNER};
use super::support::world::{
    ACCOUNT, APPID, OTHER, OTHER_TOKEN, SUSPENDED, SUSPENDED_TOKEN, TOKEN, World, basic, sample,
};

/// Operations of the admin API that need the scope `notices:send`.
const SEND_OPERATIONS: [&str; 19] = [
    "redialCampaign",
    "previewBatchNumbers",
    "previewCampaignMessage",
    "pauseBatch",
    "resumeBatch",
    "cancelBatch",
    "createCampaign",
    "changeCampaign",
    "uploadCampaignNumbers",
    "addCampaignNumbers",
    "previewCampaignNumbers",
    "startCampaign",
    "pauseCampaign",
    "resumeCampaign",
    "cancelCampaign",
    "addDoNotCall",
    "uploadDoNotCall",
    "previewDoNotCall",
    "removeDoNotCall",
];

/// Operations that require the user's password or code again. The `users` tests cover them.
const REAUTH_OPERATIONS: [&str; 4] =
    ["changeMyPassword", "beginSecondFactor", "confirmSecondFactor", "removeSecondFactor"];

/// Operations that need the scope `calls:dial`.
const DIAL_OPERATIONS: &[&str] = &[
    "createDialLink",
    "createFlowCall",
    "startMediaStream",
    "stopMediaStream",
    "hangUpConversation",
    "performAgentAction",
    "createQueueCall",
    "cancelQueueCall",
    "createConversation",
    "actOnConversation",
    "mintBrowserToken",
];
/// Operations that remove a number. Only the operator may assign or remove an account's numbers.
const NUMBER_REMOVALS: [&str; 4] =
    ["detachCallerId", "deleteCallerId", "detachInboundNumber", "deleteInboundNumber"];

/// Operations that every account may read: the platform's policy and prompt packs.
const SHARED_READS: [&str; 3] = ["getCalendarCoverage", "getPolicy", "listPromptPacks"];

/// The other account's own application.
const OTHER_APPID: &str = "33";

/// Returns the operations that need a credential, ordered so that each can succeed.
fn operations() -> Vec<Operation> {
    let mut operations = operations::all();
    // These run last: they rotate the account's token, delete the recording, the export file and
    // its schedule, and leave a batch that cannot be paused. Campaign operations follow its life
    // cycle.
    let order = [
        "uploadCampaignNumbers",
        "startCampaign",
        "pauseCampaign",
        "resumeCampaign",
        "cancelCampaign",
        "redialCampaign",
        "cancelBatch",
        "cancelCdrExport",
        "deleteCdrExportSchedule",
        "deleteMedia",
        "deleteVoicemail",
        "removeUser",
        // Delete a resource before those it refers to. File-managed resources are detached earlier.
        "deleteInboundNumber",
        "deleteFlow",
        "deleteAgent",
        "deleteQueue",
        "deleteSchedule",
        "deleteSkill",
        "deletePauseReason",
        "deleteCallerIdPool",
        "deleteMessageTemplate",
        "deletePronunciation",
        "deleteApplication",
        "deleteSubAccount",
        "rotateAccountToken",
    ];
    operations.sort_by_key(|operation| order.iter().position(|id| *id == operation.id));
    assert!(operations.len() >= 21);
    operations.retain(|operation| !operation.is_sign_in_step());
    let operator_operations = operations.iter().filter(|operation| operation.is_operator_only());
    assert!(operator_operations.count() >= 5, "apply and the trunk operations are operator-only");
    operations
}

/// Creates a downloadable export and an export schedule, and returns their IDs.
async fn create_export_and_schedule(world: &World) -> (String, String) {
    let create = async |path: &str, body: Value| {
        let response = world.request(Method::POST, path, &basic(ACCOUNT, TOKEN), body).await;
        response.body["id"].as_str().unwrap_or_else(|| panic!("{}", response.text)).to_owned()
    };
    let export = create("/api/v1/cdr-exports", json!({ "format": "csv" })).await;
    exports::write_due(&world.app, &ExportLimits::default()).await.unwrap();
    let schedule_request = json!({ "format": "csv", "cron": "0 2 * * *" });
    (export, create("/api/v1/cdr-export-schedules", schedule_request).await)
}

#[tokio::test]
async fn every_operation_rejects_unauthorised_credentials() {
    let world = World::with_users_and_settings(super::support::world::SPEECH_SETTINGS).await;
    let attempt = world.finished_notice().await;
    let delivery = format!("msg_{}", attempt.queued.call_id);
    world.trace_sip(&attempt);
    let click = ctc::start_click_to_call(&world, &json!({})).await;
    ctc::finish_click_to_call(&world, &click).await;
    let recording_id = ctc_recordings::create_recording(&world).await.0;
    let voicemail = super::centre::voicemails::leave_voicemail(&world).await.recording.to_string();
    let missed_call = super::centre::missed_calls::miss_call(&world).await;
    let (revoked_id, revoked_key) = world
        .create_key(&[
            "notices:send",
            "calls:read",
            "deliveries:read",
            "deliveries:resend",
            "keys:manage",
        ])
        .await;
    let path = format!("/api/v1/api-keys/{revoked_id}");
    world.request(Method::DELETE, &path, &basic(ACCOUNT, TOKEN), Value::Null).await;
    let (key_id, _) = world.create_key(&["calls:read"]).await;
    let media_path = format!("/api/v1/applications/{APPID}/media/own.wav");
    world.upload(&media_path, &basic(ACCOUNT, TOKEN)).await;
    let own_media = format!("{APPID}%2Fown.wav");
    let media_document = world.get(&format!("/api/v1/media-documents/{own_media}")).await;
    let path = format!("/Accounts/{ACCOUNT}/BatchVoiceNotices");
    let batch_response = world.request(Method::POST, &path, &basic(ACCOUNT, TOKEN), sample()).await;
    let batch = batch_response.body["requestid"].as_str().unwrap().to_owned();
    let campaign = super::campaigns::create_draft(&world).await;
    let current_campaign = world.get(&format!("/api/v1/campaigns/{campaign}")).await;
    let (export, schedule) = create_export_and_schedule(&world).await;
    let invitation = world.add_user_and_invitation("li@example.com").await;
    super::config::resources::create_examples(&world).await;
    super::config::resources::create_sub_account(&world).await;
    crate::calls::ContactCentres::without_calls(&world.app);
    let send = async |method: Method, path: &str, body: Value| {
        let response = world.request(method, path, &basic(ACCOUNT, TOKEN), body).await;
        assert!(response.status.is_success(), "{}", response.text);
        response
    };
    send(Method::PUT, "/api/v1/agents/2001", json!({ "number": "2001", "user": AGENT })).await;
    let queue_call = send(
        Method::POST,
        "/api/v1/queue-calls",
        json!({ "appSid": APPID, "queue": "support", "to": "13900100002" }),
    )
    .await;
    let (_, send_only_key) = world.create_key(&["notices:send"]).await;
    let (_, read_only_key) = world.create_key(&["calls:read"]).await;
    let (expired_bearer, ended_bearer) =
        (world.expired_bearer(OWNER).await, world.ended_bearer(OWNER).await);
    let (agent, analyst) = (world.bearer(AGENT).await, world.bearer(ANALYST).await);
    let (foreign_user, operator) = (world.bearer(OTHER_OWNER).await, world.bearer(OPERATOR).await);

    let receiver = CustomerServer::start_with(OK).await;

    for mut operation in operations() {
        if operation.id == "sendTestEvent" {
            super::test_events::save_url(&world, &receiver.url("/ok"), "").await;
        }
        if operation.id == "putMediaDocument" {
            // The example refers to a file that the account does not have.
            operation.body = media_document.body["document"].clone();
        }
        if operation.id == "redialCampaign" {
            super::campaigns::close_cancelled_numbers(&world).await;
        }
        if operation.id == "changeCampaign" {
            operation.body = current_campaign.body["definition"].clone();
        }
        let recording_id =
            if operation.id.ends_with("Voicemail") { &voicemail } else { &recording_id };
        let is_missed = operation.id.ends_with("MissedCall");
        let conversation = if is_missed { &missed_call } else { &attempt.queued.conversation_id };
        let ids = [
            ("requestid", attempt.queued.request_id.as_str()),
            ("callid", attempt.queued.call_id.as_str()),
            ("callId", attempt.queued.call_id.as_str()),
            ("conversationId", conversation.as_str()),
            ("deliveryId", delivery.as_str()),
            ("keyId", key_id.as_str()),
            ("appid", APPID),
            ("batchId", batch.as_str()),
            ("campaignId", campaign.as_str()),
            ("number", "13800100001"),
            ("entry", "13800100001"),
            ("cdrId", attempt.queued.call_id.as_str()),
            ("exportId", export.as_str()),
            ("scheduleId", schedule.as_str()),
            ("applicationSid", APPID),
            ("conversationSid", click.as_str()),
            ("recordingId", recording_id.as_str()),
            ("name", "carrier-a"),
            ("mediaName", "own.wav"),
            // The published name of the key parameter of `/media-documents`.
            ("recording", own_media.as_str()),
            ("sessionId", "current"),
            ("email", "li@example.com"),
            ("invitationId", invitation.as_str()),
            ("jobQueue", "retention"),
            ("deadLetterId", "job_1"),
            ("callerId", "01080001001"),
            ("pool", "north"),
            ("template", "bill"),
            ("word", "SQL"),
            ("skill", "cantonese"),
            ("pauseReason", "lunch"),
            ("inboundNumber", "01080002000"),
            ("agentNumber", "1001"),
            ("agentNo", "1001"),
            ("queueCallId", queue_call.body["conversationSid"].as_str().unwrap()),
            ("streamSid", "MZ1"),
            ("queue", "support"),
            ("flow", "main"),
            ("schedule", "office"),
            ("subAccount", "branch"),
            ("account", ACCOUNT),
            ("trunk", "carrier-a"),
            ("prefix", "139"),
            ("year", "2027"),
            ("sampleId", "0"),
            ("tariff", "standard"),
            ("sid", ACCOUNT),
            ("hash", "0"),
        ];
        let path_in = |account: &'static str| {
            let mut values = vec![("accountSid", account)];
            values.extend(ids);
            operation.path(&values)
        };
        let own = path_in(ACCOUNT);
        for (credential, authorization) in [
            ("none", String::new()),
            ("unknown", basic(ACCOUNT, "not the token")),
            ("unknown bearer", "Bearer ylk_unknown".to_owned()),
            ("another account's token with our account SID", basic(ACCOUNT, OTHER_TOKEN)),
            ("revoked", basic(ACCOUNT, &revoked_key)),
            ("revoked bearer", format!("Bearer {revoked_key}")),
            ("the token as a bearer", format!("Bearer {TOKEN}")),
            ("suspended", basic(SUSPENDED, SUSPENDED_TOKEN)),
            ("an owner's expired token", expired_bearer.clone()),
            ("the token of an owner's session that was ended", ended_bearer.clone()),
        ] {
            let actual = outcome(&world, &operation, &own, &authorization).await;
            assert_eq!(actual, "unauthenticated", "{} with {credential}", operation.id);
        }

        let needs_send_scope = operation.id.starts_with("createVoice")
            || operation.id == "createBatchVoiceNotice"
            || SEND_OPERATIONS.contains(&operation.id.as_str());
        let underprivileged = if needs_send_scope { &read_only_key } else { &send_only_key };
        let actual = outcome(&world, &operation, &own, &basic(ACCOUNT, underprivileged)).await;
        assert_eq!(actual, "forbidden", "{} with an underprivileged key", operation.id);

        if operation.is_user_only() {
            if REAUTH_OPERATIONS.contains(&operation.id.as_str()) {
                continue;
            }
            let own = outcome(&world, &operation, &own, &world.bearer(AGENT).await).await;
            assert_eq!(own, "success", "{} with a user's own session", operation.id);
            continue;
        }
        // Agents may dial, and analysts may read.
        let needs_dial_scope = DIAL_OPERATIONS.contains(&operation.id.as_str());
        let underprivileged = if needs_dial_scope { &analyst } else { &agent };
        let actual = outcome(&world, &operation, &own, underprivileged).await;
        assert_eq!(actual, "forbidden", "{} with an underprivileged role", operation.id);

        // Another account, with its own valid credential.
        let other_authorization = basic(OTHER, OTHER_TOKEN);
        if operation.is_operator_only() {
            assert_eq!(outcome(&world, &operation, &own, &other_authorization).await, "forbidden");
            assert_eq!(outcome(&world, &operation, &own, &foreign_user).await, "forbidden");
            assert_eq!(
                outcome(&world, &operation, &own, &basic(ACCOUNT, TOKEN)).await,
                "forbidden"
            );
            continue;
        }
        if operation.is_accounts_api() {
            assert_eq!(
                outcome(&world, &operation, &own, &other_authorization).await,
                "unauthenticated",
                "{}",
                operation.id
            );
        }
        if operation.is_accounts_api() || operation.path.contains('{') {
            let actual = outcome(&world, &operation, &own, &foreign_user).await;
            let foreign_outcome =
                if operation.is_accounts_api() { "unauthenticated" } else { "not found" };
            assert_eq!(actual, foreign_outcome, "{} with another account's owner", operation.id);
        }
        if !operation.is_accounts_api() {
            let actual = outcome(&world, &operation, &own, &operator).await;
            assert_eq!(
                actual, "forbidden",
                "{} for an operator who named no account",
                operation.id
            );
        }
        let names_an_object = operation.path.replace("{accountSid}", "").contains('{');
        if names_an_object {
            let actual = outcome(&world, &operation, &path_in(OTHER), &other_authorization).await;
            assert_eq!(actual, "not found", "{} of another account", operation.id);
        } else if operation.path.ends_with(".xlsx") {
            let response =
                world.request(Method::GET, &own, &other_authorization, Value::Null).await;
            let xml = response.workbook_xml();
            for cell in [">support<", ">1001<", ">13800100001<", ">01080001001<", ">语音通知<"]
            {
                assert!(!xml.contains(cell), "{} shows another account's {cell}", operation.id);
            }
        } else if operation.path.ends_with(".csv") {
            let response =
                world.request(Method::GET, &own, &other_authorization, Value::Null).await;
            assert_eq!(
                (response.status, response.text.lines().count()),
                (StatusCode::OK, 1),
                "the CSV has only its header: {}",
                response.text
            );
        } else if operation.method == Method::GET && !SHARED_READS.contains(&&*operation.id) {
            let response = world
                .request(Method::GET, &path_in(OTHER), &other_authorization, Value::Null)
                .await;
            let rows = response.body.as_object().unwrap().values().find_map(Value::as_array);
            // The other account has its own application, and its own user in a different email
            // domain.
            let is_empty = match operation.id.as_str() {
                "listUsers" | "listUserDocuments" => !response.text.contains("@example.com"),
                // The overview lists every hour, even without calls.
                "getOverview" => response.body["today"]["calls"] == 0,
                "getUsage" => {
                    response.body["total"]["calls"] == 0 && response.body["callTypes"] == json!([])
                }
                // Its log has entries for its own documents, but only the first account has created
                // keys.
                "listAudit" => !response.text.contains("api_key.mint"),
                "getBalance" => response.body["accountSid"] == OTHER,
                "getStatement" => response.body["legs"] == 0 && !response.text.contains(ACCOUNT),
                _ => rows.unwrap().iter().all(|row| row["key"] == OTHER_APPID),
            };
            assert!(is_empty, "{} shows another account's rows: {}", operation.id, response.text);
        }

        // The right credential must succeed, or the rejections above prove nothing.
        let actual = outcome(&world, &operation, &own, &basic(ACCOUNT, TOKEN)).await;
        if operation.id.ends_with("MediaStream") {
            // The conversation has ended. The `streams` suite tests live ones.
            assert!(
                actual.starts_with("409"),
                "{} with the account's token: {actual}",
                operation.id
            );
            continue;
        }
        let expected =
            if NUMBER_REMOVALS.contains(&operation.id.as_str()) { "forbidden" } else { "success" };
        assert_eq!(actual, expected, "{} with the account's token", operation.id);
        if operation.id == "deleteInboundNumber" {
            super::config::resources::delete_as_operator(
                &world,
                ResourceKind::InboundNumber,
                "01080002000",
            )
            .await;
        }
    }
}
