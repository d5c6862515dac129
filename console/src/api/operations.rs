//! Long because `cargo xtask openapi` writes it from openapi/openapi.json: change the API, not this file.

use super::request::{Raw, Request, part};
use super::types::*;

/// List conversations
pub fn list_conversations(account_sid: &str, application_sid: &str) -> Request<ConversationsAnswer> {
    Request::new("GET", format!("/Accounts/{}/Applications/{}/ctc/Conversations", part(account_sid), part(application_sid)))
}

/// Start a click-to-call
pub fn create_conversation(account_sid: &str, application_sid: &str, body: &NewConversation) -> Request<ConversationEnvelope> {
    Request::new("POST", format!("/Accounts/{}/Applications/{}/ctc/Conversations", part(account_sid), part(application_sid))).json(body)
}

/// Get a conversation
pub fn read_conversation(account_sid: &str, application_sid: &str, conversation_sid: &str) -> Request<ConversationAnswer> {
    Request::new("GET", format!("/Accounts/{}/Applications/{}/ctc/Conversations/{}", part(account_sid), part(application_sid), part(conversation_sid)))
}

/// Cancel a conversation or add a third party
pub fn act_on_conversation(account_sid: &str, application_sid: &str, conversation_sid: &str, body: &ConversationAction) -> Request<ConversationEnvelope> {
    Request::new("POST", format!("/Accounts/{}/Applications/{}/ctc/Conversations/{}", part(account_sid), part(application_sid), part(conversation_sid))).json(body)
}

/// Stream a conversation's events
pub fn follow_conversation(account_sid: &str, application_sid: &str, conversation_sid: &str) -> Request<ConversationEnvelope> {
    Request::new("GET", format!("/Accounts/{}/Applications/{}/ctc/Conversations/{}/events", part(account_sid), part(application_sid), part(conversation_sid)))
}

/// Send a batch voice notification
pub fn create_batch_voice_notice(account_sid: &str, body: &BatchNoticeRequest) -> Request<Envelope> {
    Request::new("POST", format!("/Accounts/{}/BatchVoiceNotices", part(account_sid))).json(body)
}

/// List calls
pub fn list_account_calls(account_sid: &str) -> Request<CallsAnswer> {
    Request::new("GET", format!("/Accounts/{}/Calls", part(account_sid)))
}

/// Get a call
pub fn get_account_call(account_sid: &str, callid: &str) -> Request<CallAnswer> {
    Request::new("GET", format!("/Accounts/{}/Calls/{}", part(account_sid), part(callid)))
}

/// Send a voice verification code
pub fn create_voice_captcha(account_sid: &str, body: &CaptchaRequest) -> Request<Envelope> {
    Request::new("POST", format!("/Accounts/{}/VoiceCaptchas", part(account_sid))).json(body)
}

/// Send a voice notification
pub fn create_voice_notice(account_sid: &str, body: &NoticeRequest) -> Request<Envelope> {
    Request::new("POST", format!("/Accounts/{}/VoiceNotices", part(account_sid))).json(body)
}

/// Get a voice notification
pub fn get_voice_notice(account_sid: &str, requestid: &str) -> Request<NoticeAnswer> {
    Request::new("GET", format!("/Accounts/{}/VoiceNotices/{}", part(account_sid), part(requestid)))
}

/// List accounts
pub fn list_accounts() -> Request<AccountResources> {
    Request::new("GET", "/api/v1/accounts".to_owned())
}

/// Create an account
pub fn create_account(body: &NewAccount) -> Request<AccountWritten> {
    Request::new("POST", "/api/v1/accounts".to_owned()).json(body)
}

/// Get a conversation's SIP trace as the operator
pub fn get_account_conversation_sip(account_sid: &str, conversation_id: &str) -> Request<ConversationSip> {
    Request::new("GET", format!("/api/v1/accounts/{}/conversations/{}/sip", part(account_sid), part(conversation_id)))
}

/// Delete an account
pub fn delete_account(account: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/accounts/{}", part(account)))
}

/// Get an account
pub fn get_account(account: &str) -> Request<AccountResource> {
    Request::new("GET", format!("/api/v1/accounts/{}", part(account)))
}

/// Create or update an account
pub fn put_account(account: &str, body: &AccountDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/accounts/{}", part(account))).json(body)
}

/// Detach an account from its file set
pub fn detach_account(account: &str) -> Request<AccountResource> {
    Request::new("POST", format!("/api/v1/accounts/{}/detach", part(account)))
}

/// Get an agent's state
pub fn get_agent_state(agent_no: &str) -> Request<AgentState> {
    Request::new("GET", format!("/api/v1/agent-states/{}", part(agent_no)))
}

/// Perform an agent operation
pub fn perform_agent_action(agent_no: &str, body: &AgentAction) -> Request<AgentActionResult> {
    Request::new("POST", format!("/api/v1/agent-states/{}/actions", part(agent_no))).json(body)
}

/// List agents
pub fn list_agents() -> Request<AgentResources> {
    Request::new("GET", "/api/v1/agents".to_owned())
}

/// Delete an agent
pub fn delete_agent(agent_number: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/agents/{}", part(agent_number)))
}

/// Get an agent
pub fn get_agent(agent_number: &str) -> Request<AgentResource> {
    Request::new("GET", format!("/api/v1/agents/{}", part(agent_number)))
}

/// Create or update an agent
pub fn put_agent(agent_number: &str, body: &AgentDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/agents/{}", part(agent_number))).json(body)
}

/// Detach an agent from its file set
pub fn detach_agent(agent_number: &str) -> Request<AgentResource> {
    Request::new("POST", format!("/api/v1/agents/{}/detach", part(agent_number)))
}

/// List an agent's state history
pub fn list_agent_history(agent_number: &str) -> Request<AgentHistory> {
    Request::new("GET", format!("/api/v1/agents/{}/history", part(agent_number)))
}

/// List API keys
pub fn list_api_keys() -> Request<ApiKeyList> {
    Request::new("GET", "/api/v1/api-keys".to_owned())
}

/// Create an API key
pub fn mint_api_key(body: &NewApiKey) -> Request<MintedApiKey> {
    Request::new("POST", "/api/v1/api-keys".to_owned()).json(body)
}

/// Revoke an API key
pub fn revoke_api_key(key_id: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/api-keys/{}", part(key_id)))
}

/// List applications
pub fn list_applications() -> Request<ApplicationResources> {
    Request::new("GET", "/api/v1/applications".to_owned())
}

/// Create an application
pub fn create_application(body: &NewApplication) -> Request<ApplicationWritten> {
    Request::new("POST", "/api/v1/applications".to_owned()).json(body)
}

/// Delete an application
pub fn delete_application(appid: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/applications/{}", part(appid)))
}

/// Get an application
pub fn get_application(appid: &str) -> Request<ApplicationResource> {
    Request::new("GET", format!("/api/v1/applications/{}", part(appid)))
}

/// Create or update an application
pub fn put_application(appid: &str, body: &ApplicationDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/applications/{}", part(appid))).json(body)
}

/// Detach an application from its file set
pub fn detach_application(appid: &str) -> Request<ApplicationResource> {
    Request::new("POST", format!("/api/v1/applications/{}/detach", part(appid)))
}

/// List audio files
pub fn list_media(appid: &str) -> Request<MediaPage> {
    Request::new("GET", format!("/api/v1/applications/{}/media", part(appid)))
}

/// Delete an audio file
pub fn delete_media(appid: &str, media_name: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/applications/{}/media/{}", part(appid), part(media_name)))
}

/// Get an audio file
pub fn get_media(appid: &str, media_name: &str) -> Request<Media> {
    Request::new("GET", format!("/api/v1/applications/{}/media/{}", part(appid), part(media_name)))
}

/// Upload an audio file
pub fn upload_media(appid: &str, media_name: &str) -> Request<Media> {
    Request::new("PUT", format!("/api/v1/applications/{}/media/{}", part(appid), part(media_name)))
}

/// Download an audio file
pub fn download_media(appid: &str, media_name: &str) -> Request<Raw> {
    Request::new("GET", format!("/api/v1/applications/{}/media/{}/original", part(appid), part(media_name)))
}

/// Play an audio file
pub fn preview_media(appid: &str, media_name: &str) -> Request<Raw> {
    Request::new("GET", format!("/api/v1/applications/{}/media/{}/preview.wav", part(appid), part(media_name)))
}

/// Send a test event
pub fn send_test_event(appid: &str, body: &TestEventRequest) -> Request<TestEventResult> {
    Request::new("POST", format!("/api/v1/applications/{}/test-event", part(appid))).json(body)
}

/// Retire the old signing secret
pub fn retire_webhook_secret(appid: &str) -> Request<()> {
    Request::new("POST", format!("/api/v1/applications/{}/webhook-secret/retire", part(appid)))
}

/// Rotate a signing secret
pub fn rotate_webhook_secret(appid: &str) -> Request<RotatedSecret> {
    Request::new("POST", format!("/api/v1/applications/{}/webhook-secret/rotate", part(appid)))
}

/// Create a browser token
pub fn mint_browser_token(application_sid: &str, body: &NewBrowserToken) -> Request<BrowserToken> {
    Request::new("POST", format!("/api/v1/applications/{}/browser-tokens", part(application_sid))).json(body)
}

/// Apply resource documents
pub fn apply(body: &ApplyRequest) -> Request<ApplyAnswer> {
    Request::new("POST", "/api/v1/apply".to_owned()).json(body)
}

/// List audit log entries
pub fn list_audit() -> Request<AuditPage> {
    Request::new("GET", "/api/v1/audit".to_owned())
}

/// Read a file of numbers for a batch
pub fn preview_batch_numbers() -> Request<ListPreview> {
    Request::new("POST", "/api/v1/batch-numbers/preview".to_owned())
}

/// List batches
pub fn list_batches() -> Request<BatchPage> {
    Request::new("GET", "/api/v1/batches".to_owned())
}

/// Get a batch
pub fn get_batch(batch_id: &str) -> Request<Batch> {
    Request::new("GET", format!("/api/v1/batches/{}", part(batch_id)))
}

/// Cancel a batch
pub fn cancel_batch(batch_id: &str) -> Request<Batch> {
    Request::new("POST", format!("/api/v1/batches/{}/cancel", part(batch_id)))
}

/// Pause a batch
pub fn pause_batch(batch_id: &str) -> Request<Batch> {
    Request::new("POST", format!("/api/v1/batches/{}/pause", part(batch_id)))
}

/// Resume a batch
pub fn resume_batch(batch_id: &str) -> Request<Batch> {
    Request::new("POST", format!("/api/v1/batches/{}/resume", part(batch_id)))
}

/// List callback deliveries
pub fn list_callback_deliveries() -> Request<DeliveryPage> {
    Request::new("GET", "/api/v1/callback-deliveries".to_owned())
}

/// Resend callbacks in bulk
pub fn resend_callback_deliveries(body: &ResendRequest) -> Request<Resent> {
    Request::new("POST", "/api/v1/callback-deliveries/resend".to_owned()).json(body)
}

/// Get a callback delivery
pub fn get_callback_delivery(delivery_id: &str) -> Request<CallbackDelivery> {
    Request::new("GET", format!("/api/v1/callback-deliveries/{}", part(delivery_id)))
}

/// Resend a callback
pub fn resend_callback_delivery(delivery_id: &str) -> Request<Resent> {
    Request::new("POST", format!("/api/v1/callback-deliveries/{}/resend", part(delivery_id)))
}

/// List caller ID pools
pub fn list_caller_id_pools() -> Request<CallerIdPoolResources> {
    Request::new("GET", "/api/v1/caller-id-pools".to_owned())
}

/// Delete a caller ID pool
pub fn delete_caller_id_pool(pool: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/caller-id-pools/{}", part(pool)))
}

/// Get a caller ID pool
pub fn get_caller_id_pool(pool: &str) -> Request<CallerIdPoolResource> {
    Request::new("GET", format!("/api/v1/caller-id-pools/{}", part(pool)))
}

/// Create or update a caller ID pool
pub fn put_caller_id_pool(pool: &str, body: &CallerIdPoolDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/caller-id-pools/{}", part(pool))).json(body)
}

/// Detach a caller ID pool from its file set
pub fn detach_caller_id_pool(pool: &str) -> Request<CallerIdPoolResource> {
    Request::new("POST", format!("/api/v1/caller-id-pools/{}/detach", part(pool)))
}

/// List caller IDs
pub fn list_caller_ids() -> Request<CallerIdResources> {
    Request::new("GET", "/api/v1/caller-ids".to_owned())
}

/// Delete a caller ID
pub fn delete_caller_id(caller_id: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/caller-ids/{}", part(caller_id)))
}

/// Get a caller ID
pub fn get_caller_id(caller_id: &str) -> Request<CallerIdResource> {
    Request::new("GET", format!("/api/v1/caller-ids/{}", part(caller_id)))
}

/// Create or update a caller ID
pub fn put_caller_id(caller_id: &str, body: &CallerIdDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/caller-ids/{}", part(caller_id))).json(body)
}

/// Detach a caller ID from its file set
pub fn detach_caller_id(caller_id: &str) -> Request<CallerIdResource> {
    Request::new("POST", format!("/api/v1/caller-ids/{}/detach", part(caller_id)))
}

/// List call records
pub fn list_calls() -> Request<CallPage> {
    Request::new("GET", "/api/v1/calls".to_owned())
}

/// Get a call record
pub fn get_call(call_id: &str) -> Request<Call> {
    Request::new("GET", format!("/api/v1/calls/{}", part(call_id)))
}

/// List campaigns
pub fn list_campaigns() -> Request<CampaignPage> {
    Request::new("GET", "/api/v1/campaigns".to_owned())
}

/// Create a campaign
pub fn create_campaign(body: &NewCampaign) -> Request<Campaign> {
    Request::new("POST", "/api/v1/campaigns".to_owned()).json(body)
}

/// Get a campaign
pub fn get_campaign(campaign_id: &str) -> Request<Campaign> {
    Request::new("GET", format!("/api/v1/campaigns/{}", part(campaign_id)))
}

/// Update a campaign
pub fn change_campaign(campaign_id: &str, body: &NewCampaign) -> Request<Campaign> {
    Request::new("PUT", format!("/api/v1/campaigns/{}", part(campaign_id))).json(body)
}

/// Cancel a campaign
pub fn cancel_campaign(campaign_id: &str) -> Request<Campaign> {
    Request::new("POST", format!("/api/v1/campaigns/{}/cancel", part(campaign_id)))
}

/// List a campaign's numbers
pub fn list_campaign_numbers(campaign_id: &str) -> Request<CampaignNumberPage> {
    Request::new("GET", format!("/api/v1/campaigns/{}/numbers", part(campaign_id)))
}

/// Add to a contact list
pub fn add_campaign_numbers(campaign_id: &str) -> Request<UploadedList> {
    Request::new("POST", format!("/api/v1/campaigns/{}/numbers", part(campaign_id)))
}

/// Upload a contact list
pub fn upload_campaign_numbers(campaign_id: &str) -> Request<UploadedList> {
    Request::new("PUT", format!("/api/v1/campaigns/{}/numbers", part(campaign_id)))
}

/// Download a campaign's numbers
pub fn download_campaign_numbers(campaign_id: &str) -> Request<Raw> {
    Request::new("GET", format!("/api/v1/campaigns/{}/numbers.csv", part(campaign_id)))
}

/// Preview a contact list
pub fn preview_campaign_numbers(campaign_id: &str) -> Request<ListPreview> {
    Request::new("POST", format!("/api/v1/campaigns/{}/numbers/preview", part(campaign_id)))
}

/// Pause a campaign
pub fn pause_campaign(campaign_id: &str) -> Request<Campaign> {
    Request::new("POST", format!("/api/v1/campaigns/{}/pause", part(campaign_id)))
}

/// Dry-run a campaign
pub fn plan_campaign(campaign_id: &str) -> Request<CampaignPlan> {
    Request::new("GET", format!("/api/v1/campaigns/{}/plan", part(campaign_id)))
}

/// Play a campaign's message
pub fn preview_campaign_message(campaign_id: &str, body: &CampaignSample) -> Request<Raw> {
    Request::new("POST", format!("/api/v1/campaigns/{}/preview.wav", part(campaign_id))).json(body)
}

/// Download rejected rows
pub fn download_campaign_rejected(campaign_id: &str) -> Request<Raw> {
    Request::new("GET", format!("/api/v1/campaigns/{}/rejected.csv", part(campaign_id)))
}

/// Get a campaign report
pub fn get_campaign_report(campaign_id: &str) -> Request<CampaignReport> {
    Request::new("GET", format!("/api/v1/campaigns/{}/report", part(campaign_id)))
}

/// Download a campaign report
pub fn download_campaign_report(campaign_id: &str) -> Request<Raw> {
    Request::new("GET", format!("/api/v1/campaigns/{}/report.csv", part(campaign_id)))
}

/// Resume a campaign
pub fn resume_campaign(campaign_id: &str) -> Request<Campaign> {
    Request::new("POST", format!("/api/v1/campaigns/{}/resume", part(campaign_id)))
}

/// Start a campaign
pub fn start_campaign(campaign_id: &str) -> Request<Campaign> {
    Request::new("POST", format!("/api/v1/campaigns/{}/start", part(campaign_id)))
}

/// List export schedules
pub fn list_cdr_export_schedules() -> Request<CdrExportSchedules> {
    Request::new("GET", "/api/v1/cdr-export-schedules".to_owned())
}

/// Create an export schedule
pub fn create_cdr_export_schedule(body: &CdrExportScheduleOrder) -> Request<CdrExportSchedule> {
    Request::new("POST", "/api/v1/cdr-export-schedules".to_owned()).json(body)
}

/// Delete an export schedule
pub fn delete_cdr_export_schedule(schedule_id: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/cdr-export-schedules/{}", part(schedule_id)))
}

/// List exports
pub fn list_cdr_exports() -> Request<CdrExportPage> {
    Request::new("GET", "/api/v1/cdr-exports".to_owned())
}

/// Export CDRs
pub fn create_cdr_export(body: &CdrExportOrder) -> Request<CdrExport> {
    Request::new("POST", "/api/v1/cdr-exports".to_owned()).json(body)
}

/// Get an export
pub fn get_cdr_export(export_id: &str) -> Request<CdrExport> {
    Request::new("GET", format!("/api/v1/cdr-exports/{}", part(export_id)))
}

/// Cancel an export
pub fn cancel_cdr_export(export_id: &str) -> Request<CdrExport> {
    Request::new("POST", format!("/api/v1/cdr-exports/{}/cancel", part(export_id)))
}

/// Download an export
pub fn get_cdr_export_file(export_id: &str) -> Request<Raw> {
    Request::new("GET", format!("/api/v1/cdr-exports/{}/file", part(export_id)))
}

/// Search CDRs
pub fn list_cdrs() -> Request<CdrPage> {
    Request::new("GET", "/api/v1/cdrs".to_owned())
}

/// Resend CDRs in bulk
pub fn push_cdrs(body: &CdrPush) -> Request<CdrPushed> {
    Request::new("POST", "/api/v1/cdrs/push".to_owned()).json(body)
}

/// Get a CDR
pub fn get_cdr(cdr_id: &str) -> Request<CallDetailRecord> {
    Request::new("GET", format!("/api/v1/cdrs/{}", part(cdr_id)))
}

/// Resend a CDR
pub fn push_cdr(cdr_id: &str) -> Request<CdrPushed> {
    Request::new("POST", format!("/api/v1/cdrs/{}/push", part(cdr_id)))
}

/// Get a conversation's events
pub fn get_conversation(conversation_id: &str) -> Request<Conversation> {
    Request::new("GET", format!("/api/v1/conversations/{}", part(conversation_id)))
}

/// Stream a conversation's timeline
pub fn follow_timeline(conversation_id: &str) -> Request<Raw> {
    Request::new("GET", format!("/api/v1/conversations/{}/events", part(conversation_id)))
}

/// Hang up a conversation
pub fn hang_up_conversation(conversation_id: &str) -> Request<()> {
    Request::new("POST", format!("/api/v1/conversations/{}/hang-up", part(conversation_id)))
}

/// Get a conversation's SIP trace
pub fn get_conversation_sip(conversation_id: &str) -> Request<ConversationSip> {
    Request::new("GET", format!("/api/v1/conversations/{}/sip", part(conversation_id)))
}

/// Start a media stream
pub fn start_media_stream(conversation_id: &str, body: &NewMediaStream) -> Request<MediaStream> {
    Request::new("POST", format!("/api/v1/conversations/{}/streams", part(conversation_id))).json(body)
}

/// Stop a media stream
pub fn stop_media_stream(conversation_id: &str, stream_sid: &str, body: &MediaStreamHandover) -> Request<()> {
    Request::new("POST", format!("/api/v1/conversations/{}/streams/{}/stop", part(conversation_id), part(stream_sid))).json(body)
}

/// Get a conversation's timeline
pub fn get_timeline(conversation_id: &str) -> Request<ConversationTimeline> {
    Request::new("GET", format!("/api/v1/conversations/{}/timeline", part(conversation_id)))
}

/// List do-not-call numbers
pub fn list_do_not_call() -> Request<DoNotCallPage> {
    Request::new("GET", "/api/v1/do-not-call".to_owned())
}

/// Add a do-not-call number
pub fn add_do_not_call(body: &NewDoNotCall) -> Request<AddedDoNotCall> {
    Request::new("POST", "/api/v1/do-not-call".to_owned()).json(body)
}

/// Preview a do-not-call file
pub fn preview_do_not_call() -> Request<ListPreview> {
    Request::new("POST", "/api/v1/do-not-call/preview".to_owned())
}

/// Upload do-not-call numbers
pub fn upload_do_not_call() -> Request<UploadedDoNotCall> {
    Request::new("POST", "/api/v1/do-not-call/upload".to_owned())
}

/// Remove a do-not-call number
pub fn remove_do_not_call(number: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/do-not-call/{}", part(number)))
}

/// Dial a customer into a flow
pub fn create_flow_call(body: &NewFlowCall) -> Request<AcceptedFlowCall> {
    Request::new("POST", "/api/v1/flow-calls".to_owned()).json(body)
}

/// Simulate a call through a flow
pub fn simulate_flow(body: &FlowSimulationRequest) -> Request<FlowSimulation> {
    Request::new("POST", "/api/v1/flow-simulations".to_owned()).json(body)
}

/// Validate a flow
pub fn validate_flow(body: &FlowDraft) -> Request<FlowValidation> {
    Request::new("POST", "/api/v1/flow-validations".to_owned()).json(body)
}

/// List flows
pub fn list_flows() -> Request<FlowResources> {
    Request::new("GET", "/api/v1/flows".to_owned())
}

/// Delete a flow
pub fn delete_flow(flow: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/flows/{}", part(flow)))
}

/// Get a flow
pub fn get_flow(flow: &str) -> Request<FlowResource> {
    Request::new("GET", format!("/api/v1/flows/{}", part(flow)))
}

/// Create or update a flow
pub fn put_flow(flow: &str, body: &FlowDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/flows/{}", part(flow))).json(body)
}

/// Detach a flow from its file set
pub fn detach_flow(flow: &str) -> Request<FlowResource> {
    Request::new("POST", format!("/api/v1/flows/{}/detach", part(flow)))
}

/// Roll back a flow
pub fn roll_back_flow(flow: &str, body: &FlowRollback) -> Request<FlowVersion> {
    Request::new("POST", format!("/api/v1/flows/{}/rollback", part(flow))).json(body)
}

/// List a flow's versions
pub fn list_flow_versions(flow: &str) -> Request<FlowVersionList> {
    Request::new("GET", format!("/api/v1/flows/{}/versions", part(flow)))
}

/// List inbound numbers
pub fn list_inbound_numbers() -> Request<InboundNumberResources> {
    Request::new("GET", "/api/v1/inbound-numbers".to_owned())
}

/// Delete an inbound number
pub fn delete_inbound_number(inbound_number: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/inbound-numbers/{}", part(inbound_number)))
}

/// Get an inbound number
pub fn get_inbound_number(inbound_number: &str) -> Request<InboundNumberResource> {
    Request::new("GET", format!("/api/v1/inbound-numbers/{}", part(inbound_number)))
}

/// Create or update an inbound number
pub fn put_inbound_number(inbound_number: &str, body: &InboundNumberDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/inbound-numbers/{}", part(inbound_number))).json(body)
}

/// Detach an inbound number from its file set
pub fn detach_inbound_number(inbound_number: &str) -> Request<InboundNumberResource> {
    Request::new("POST", format!("/api/v1/inbound-numbers/{}/detach", part(inbound_number)))
}

/// List invitations
pub fn list_invitations() -> Request<InvitationList> {
    Request::new("GET", "/api/v1/invitations".to_owned())
}

/// Invite a user
pub fn invite_user(body: &NewInvitation) -> Request<InvitationLink> {
    Request::new("POST", "/api/v1/invitations".to_owned()).json(body)
}

/// Accept a link
pub fn accept_link(body: &Acceptance) -> Request<SignedIn> {
    Request::new("POST", "/api/v1/invitations/accept".to_owned()).json(body)
}

/// Inspect a link
pub fn look_at_link(body: &LinkToken) -> Request<Link> {
    Request::new("POST", "/api/v1/invitations/look".to_owned()).json(body)
}

/// Revoke an invitation
pub fn withdraw_invitation(invitation_id: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/invitations/{}", part(invitation_id)))
}

/// List job queues
pub fn list_jobs() -> Request<JobQueues> {
    Request::new("GET", "/api/v1/jobs".to_owned())
}

/// List dead letters
pub fn list_dead_letters() -> Request<DeadLetterPage> {
    Request::new("GET", "/api/v1/jobs/dead-letters".to_owned())
}

/// Delete a dead letter
pub fn delete_dead_letter(dead_letter_id: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/jobs/dead-letters/{}", part(dead_letter_id)))
}

/// Retry a dead letter
pub fn run_dead_letter(dead_letter_id: &str) -> Request<()> {
    Request::new("POST", format!("/api/v1/jobs/dead-letters/{}/run", part(dead_letter_id)))
}

/// List cron schedules
pub fn list_job_schedules() -> Request<JobSchedulePage> {
    Request::new("GET", "/api/v1/jobs/schedules".to_owned())
}

/// Run a job now
pub fn run_job(job_queue: &str) -> Request<()> {
    Request::new("POST", format!("/api/v1/jobs/{}/run", part(job_queue)))
}

/// List live conversations
pub fn list_live_conversations() -> Request<LiveConversations> {
    Request::new("GET", "/api/v1/live-conversations".to_owned())
}

/// Get the current user
pub fn get_me() -> Request<Me> {
    Request::new("GET", "/api/v1/me".to_owned())
}

/// Get a PhoneKit token for my agent
pub fn mint_agent_token() -> Request<AgentToken> {
    Request::new("POST", "/api/v1/me/agent-token".to_owned())
}

/// Change your password
pub fn change_my_password(body: &NewPassword) -> Request<()> {
    Request::new("PUT", "/api/v1/me/password".to_owned()).json(body)
}

/// Turn off two-factor authentication
pub fn remove_second_factor(body: &OwnPassword) -> Request<()> {
    Request::new("DELETE", "/api/v1/me/second-factor".to_owned()).json(body)
}

/// Set up two-factor authentication
pub fn begin_second_factor(body: &OwnPassword) -> Request<SecondFactor> {
    Request::new("POST", "/api/v1/me/second-factor".to_owned()).json(body)
}

/// Confirm two-factor authentication
pub fn confirm_second_factor(body: &FirstCode) -> Request<RecoveryCodes> {
    Request::new("POST", "/api/v1/me/second-factor/confirm".to_owned()).json(body)
}

/// List audio file documents
pub fn list_media_documents() -> Request<MediaResources> {
    Request::new("GET", "/api/v1/media-documents".to_owned())
}

/// Get an audio file document
pub fn get_media_document(recording: &str) -> Request<MediaResource> {
    Request::new("GET", format!("/api/v1/media-documents/{}", part(recording)))
}

/// Create or update an audio file document
pub fn put_media_document(recording: &str, body: &MediaDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/media-documents/{}", part(recording))).json(body)
}

/// Detach an audio file document from its file set
pub fn detach_media_document(recording: &str) -> Request<MediaResource> {
    Request::new("POST", format!("/api/v1/media-documents/{}/detach", part(recording)))
}

/// List message templates
pub fn list_message_templates() -> Request<MessageTemplateResources> {
    Request::new("GET", "/api/v1/message-templates".to_owned())
}

/// Delete a message template
pub fn delete_message_template(template: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/message-templates/{}", part(template)))
}

/// Get a message template
pub fn get_message_template(template: &str) -> Request<MessageTemplateResource> {
    Request::new("GET", format!("/api/v1/message-templates/{}", part(template)))
}

/// Create or update a message template
pub fn put_message_template(template: &str, body: &MessageTemplateDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/message-templates/{}", part(template))).json(body)
}

/// Detach a message template from its file set
pub fn detach_message_template(template: &str) -> Request<MessageTemplateResource> {
    Request::new("POST", format!("/api/v1/message-templates/{}/detach", part(template)))
}

/// Complete single sign-on
pub fn finish_oidc(name: &str) -> Request<()> {
    Request::new("GET", format!("/api/v1/oidc/{}/callback", part(name)))
}

/// Start single sign-on
pub fn start_oidc(name: &str) -> Request<()> {
    Request::new("GET", format!("/api/v1/oidc/{}/start", part(name)))
}

/// Reset an operator's two-factor authentication
pub fn remove_operator_second_factor(email: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/operators/{}/second-factor", part(email)))
}

/// Get the account overview
pub fn get_overview() -> Request<Overview> {
    Request::new("GET", "/api/v1/overview".to_owned())
}

/// Request a password reset
pub fn request_password_reset(body: &ForgottenPassword) -> Request<()> {
    Request::new("POST", "/api/v1/password-resets".to_owned()).json(body)
}

/// Get effective limits
pub fn get_policy() -> Request<Policy> {
    Request::new("GET", "/api/v1/policy".to_owned())
}

/// List prompt packs
pub fn list_prompt_packs() -> Request<PromptPacks> {
    Request::new("GET", "/api/v1/prompt-packs".to_owned())
}

/// List pronunciations
pub fn list_pronunciations() -> Request<PronunciationResources> {
    Request::new("GET", "/api/v1/pronunciations".to_owned())
}

/// Delete a pronunciation
pub fn delete_pronunciation(word: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/pronunciations/{}", part(word)))
}

/// Get a pronunciation
pub fn get_pronunciation(word: &str) -> Request<PronunciationResource> {
    Request::new("GET", format!("/api/v1/pronunciations/{}", part(word)))
}

/// Create or update a pronunciation
pub fn put_pronunciation(word: &str, body: &PronunciationDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/pronunciations/{}", part(word))).json(body)
}

/// Detach a pronunciation from its file set
pub fn detach_pronunciation(word: &str) -> Request<PronunciationResource> {
    Request::new("POST", format!("/api/v1/pronunciations/{}/detach", part(word)))
}

/// List pending queue calls
pub fn get_queue_calls() -> Request<QueueCalls> {
    Request::new("GET", "/api/v1/queue-calls".to_owned())
}

/// Dial a customer into a queue
pub fn create_queue_call(body: &NewQueueCall) -> Request<AcceptedQueueCall> {
    Request::new("POST", "/api/v1/queue-calls".to_owned()).json(body)
}

/// Cancel a queue call
pub fn cancel_queue_call(queue_call_id: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/queue-calls/{}", part(queue_call_id)))
}

/// List queues
pub fn list_queues() -> Request<QueueResources> {
    Request::new("GET", "/api/v1/queues".to_owned())
}

/// Delete a queue
pub fn delete_queue(queue: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/queues/{}", part(queue)))
}

/// Get a queue
pub fn get_queue(queue: &str) -> Request<QueueResource> {
    Request::new("GET", format!("/api/v1/queues/{}", part(queue)))
}

/// Create or update a queue
pub fn put_queue(queue: &str, body: &QueueDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/queues/{}", part(queue))).json(body)
}

/// Detach a queue from its file set
pub fn detach_queue(queue: &str) -> Request<QueueResource> {
    Request::new("POST", format!("/api/v1/queues/{}/detach", part(queue)))
}

/// List recordings
pub fn list_recordings() -> Request<RecordingPage> {
    Request::new("GET", "/api/v1/recordings".to_owned())
}

/// Get a recording
pub fn get_recording(recording_id: &str) -> Request<Recording> {
    Request::new("GET", format!("/api/v1/recordings/{}", part(recording_id)))
}

/// Download a recording
pub fn get_recording_audio(recording_id: &str) -> Request<Raw> {
    Request::new("GET", format!("/api/v1/recordings/{}/audio", part(recording_id)))
}

/// Get the agent report
pub fn get_agent_report() -> Request<AgentReport> {
    Request::new("GET", "/api/v1/reports/agents".to_owned())
}

/// Download the agent report
pub fn download_agent_report() -> Request<Raw> {
    Request::new("GET", "/api/v1/reports/agents.csv".to_owned())
}

/// Get the queue report
pub fn get_queue_report() -> Request<QueueReport> {
    Request::new("GET", "/api/v1/reports/queues".to_owned())
}

/// Download the queue report
pub fn download_queue_report() -> Request<Raw> {
    Request::new("GET", "/api/v1/reports/queues.csv".to_owned())
}

/// List API requests
pub fn list_requests() -> Request<LoggedRequestPage> {
    Request::new("GET", "/api/v1/requests".to_owned())
}

/// List routes
pub fn list_routes() -> Request<RouteResources> {
    Request::new("GET", "/api/v1/routes".to_owned())
}

/// Delete a route
pub fn delete_route(prefix: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/routes/{}", part(prefix)))
}

/// Get a route
pub fn get_route(prefix: &str) -> Request<RouteResource> {
    Request::new("GET", format!("/api/v1/routes/{}", part(prefix)))
}

/// Create or update a route
pub fn put_route(prefix: &str, body: &RouteDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/routes/{}", part(prefix))).json(body)
}

/// Detach a route from its file set
pub fn detach_route(prefix: &str) -> Request<RouteResource> {
    Request::new("POST", format!("/api/v1/routes/{}/detach", part(prefix)))
}

/// List schedules
pub fn list_schedules() -> Request<ScheduleResources> {
    Request::new("GET", "/api/v1/schedules".to_owned())
}

/// Delete a schedule
pub fn delete_schedule(schedule: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/schedules/{}", part(schedule)))
}

/// Get a schedule
pub fn get_schedule(schedule: &str) -> Request<ScheduleResource> {
    Request::new("GET", format!("/api/v1/schedules/{}", part(schedule)))
}

/// Create or update a schedule
pub fn put_schedule(schedule: &str, body: &ScheduleDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/schedules/{}", part(schedule))).json(body)
}

/// Detach a schedule from its file set
pub fn detach_schedule(schedule: &str) -> Request<ScheduleResource> {
    Request::new("POST", format!("/api/v1/schedules/{}/detach", part(schedule)))
}

/// List your sessions
pub fn list_sessions() -> Request<SessionList> {
    Request::new("GET", "/api/v1/sessions".to_owned())
}

/// Sign in
pub fn sign_in(body: &Credentials) -> Request<SignedIn> {
    Request::new("POST", "/api/v1/sessions".to_owned()).json(body)
}

/// Refresh the session
pub fn refresh_session() -> Request<SignedIn> {
    Request::new("POST", "/api/v1/sessions/refresh".to_owned())
}

/// Sign out
pub fn end_session(session_id: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/sessions/{}", part(session_id)))
}

/// List sign-in options
pub fn get_sign_in_options() -> Request<SignInOptions> {
    Request::new("GET", "/api/v1/sign-in-options".to_owned())
}

/// Synthesise a text
pub fn preview_speech(body: &SpeechRequest) -> Request<Raw> {
    Request::new("POST", "/api/v1/speech".to_owned()).json(body)
}

/// List sub-accounts
pub fn list_sub_accounts() -> Request<AccountResources> {
    Request::new("GET", "/api/v1/sub-accounts".to_owned())
}

/// Create a sub-account
pub fn create_sub_account(body: &NewAccount) -> Request<AccountWritten> {
    Request::new("POST", "/api/v1/sub-accounts".to_owned()).json(body)
}

/// Delete a sub-account
pub fn delete_sub_account(sub_account: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/sub-accounts/{}", part(sub_account)))
}

/// Get a sub-account
pub fn get_sub_account(sub_account: &str) -> Request<AccountResource> {
    Request::new("GET", format!("/api/v1/sub-accounts/{}", part(sub_account)))
}

/// Create or update a sub-account
pub fn put_sub_account(sub_account: &str, body: &AccountDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/sub-accounts/{}", part(sub_account))).json(body)
}

/// Detach a sub-account from its file set
pub fn detach_sub_account(sub_account: &str) -> Request<AccountResource> {
    Request::new("POST", format!("/api/v1/sub-accounts/{}/detach", part(sub_account)))
}

/// Get the system status
pub fn get_system() -> Request<SystemStatus> {
    Request::new("GET", "/api/v1/system".to_owned())
}

/// List audit log entries as the operator
pub fn list_system_audit() -> Request<AuditPage> {
    Request::new("GET", "/api/v1/system/audit".to_owned())
}

/// Rotate the account token
pub fn rotate_account_token() -> Request<RotatedToken> {
    Request::new("POST", "/api/v1/token/rotate".to_owned())
}

/// List trunk documents
pub fn list_trunk_documents() -> Request<TrunkResources> {
    Request::new("GET", "/api/v1/trunk-documents".to_owned())
}

/// Delete a trunk document
pub fn delete_trunk_document(trunk: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/trunk-documents/{}", part(trunk)))
}

/// Get a trunk document
pub fn get_trunk_document(trunk: &str) -> Request<TrunkResource> {
    Request::new("GET", format!("/api/v1/trunk-documents/{}", part(trunk)))
}

/// Create or update a trunk document
pub fn put_trunk_document(trunk: &str, body: &TrunkDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/trunk-documents/{}", part(trunk))).json(body)
}

/// Detach a trunk document from its file set
pub fn detach_trunk_document(trunk: &str) -> Request<TrunkResource> {
    Request::new("POST", format!("/api/v1/trunk-documents/{}/detach", part(trunk)))
}

/// List trunks
pub fn list_trunks() -> Request<TrunkList> {
    Request::new("GET", "/api/v1/trunks".to_owned())
}

/// Get a trunk
pub fn get_trunk(name: &str) -> Request<Trunk> {
    Request::new("GET", format!("/api/v1/trunks/{}", part(name)))
}

/// Drain a trunk
pub fn drain_trunk(name: &str) -> Request<Trunk> {
    Request::new("POST", format!("/api/v1/trunks/{}/drain", part(name)))
}

/// Resume a trunk
pub fn resume_trunk(name: &str) -> Request<Trunk> {
    Request::new("POST", format!("/api/v1/trunks/{}/resume", part(name)))
}

/// Get monthly usage
pub fn get_usage() -> Request<MonthlyUsage> {
    Request::new("GET", "/api/v1/usage".to_owned())
}

/// List user documents
pub fn list_user_documents() -> Request<UserResources> {
    Request::new("GET", "/api/v1/user-documents".to_owned())
}

/// Get a user document
pub fn get_user_document(email: &str) -> Request<UserResource> {
    Request::new("GET", format!("/api/v1/user-documents/{}", part(email)))
}

/// Create or update a user document
pub fn put_user_document(email: &str, body: &UserDocument) -> Request<serde_json::Value> {
    Request::new("PUT", format!("/api/v1/user-documents/{}", part(email))).json(body)
}

/// Detach a user document from its file set
pub fn detach_user_document(email: &str) -> Request<UserResource> {
    Request::new("POST", format!("/api/v1/user-documents/{}/detach", part(email)))
}

/// List users
pub fn list_users() -> Request<UserList> {
    Request::new("GET", "/api/v1/users".to_owned())
}

/// Delete a user
pub fn remove_user(email: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/users/{}", part(email)))
}

/// Update a user
pub fn change_user(email: &str, body: &UserChange) -> Request<()> {
    Request::new("PATCH", format!("/api/v1/users/{}", part(email))).json(body)
}

/// Create a password reset link
pub fn reset_user_password(email: &str) -> Request<PasswordReset> {
    Request::new("POST", format!("/api/v1/users/{}/password-reset", part(email)))
}

/// Reset a user's two-factor authentication
pub fn remove_user_second_factor(email: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/users/{}/second-factor", part(email)))
}

/// List voicemail
pub fn list_voicemails() -> Request<VoicemailPage> {
    Request::new("GET", "/api/v1/voicemails".to_owned())
}

/// Delete a voicemail
pub fn delete_voicemail(recording_id: &str) -> Request<()> {
    Request::new("DELETE", format!("/api/v1/voicemails/{}", part(recording_id)))
}

/// Mark a voicemail as heard or unheard
pub fn update_voicemail(recording_id: &str, body: &VoicemailUpdate) -> Request<Voicemail> {
    Request::new("PUT", format!("/api/v1/voicemails/{}", part(recording_id))).json(body)
}

/// Get the wallboard
pub fn get_wallboard() -> Request<Wallboard> {
    Request::new("GET", "/api/v1/wallboard".to_owned())
}
