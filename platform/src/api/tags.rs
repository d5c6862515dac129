/// The sections of the API reference.
#[derive(poem_openapi::Tags)]
pub(super) enum Tags {
    /// Published API: send a voice notification to one or many numbers.
    #[oai(rename = "Voice notices")]
    VoiceNotices,
    /// Published API: send a voice verification code to one number.
    #[oai(rename = "Voice captchas")]
    VoiceCaptchas,
    /// Published API: query call results.
    Calls,
    /// Admin API: track, pause, resume and cancel batch notifications.
    Batches,
    /// Admin API: outbound campaigns, their reports and the do-not-call list.
    Campaigns,
    /// Published API: connect two phones and add a third party.
    #[oai(rename = "Click to call")]
    ClickToCall,
    /// Admin API: call recordings.
    Recordings,
    /// Admin API: tokens that let web pages place calls.
    #[oai(rename = "Browser tokens")]
    BrowserTokens,
    /// Admin API: call records and timelines.
    #[oai(rename = "Call records")]
    CallRecords,
    /// Admin API: inspect and resend callbacks and their delivery attempts.
    #[oai(rename = "Callback deliveries")]
    CallbackDeliveries,
    /// Admin API: user sign-in and sessions.
    #[oai(rename = "Sign-in")]
    SignIn,
    /// Admin API: users and their roles.
    Users,
    /// Admin API: keys with a subset of the account token's permissions.
    #[oai(rename = "API keys")]
    ApiKeys,
    /// Admin API: rotate account tokens and signing secrets.
    Secrets,
    /// Admin API: the audit log and the API request log.
    Audit,
    /// Admin API: audio files for notifications.
    #[oai(rename = "Media library")]
    Media,
    /// Admin API: applications and their callback URLs.
    Applications,
    /// Admin API: caller IDs and inbound numbers.
    Numbers,
    /// Admin API: agents, queues and IVR flows.
    #[oai(rename = "Contact centre")]
    ContactCentre,
    /// Admin API: tenants and their limits.
    Accounts,
    /// Admin API: tariffs, balances, the ledger and statements.
    Billing,
    /// Admin API: configuration as code. For platform operators only.
    Configuration,
    /// Admin API: node, database and disk status. For platform operators only.
    System,
    /// Admin API: trunk state, load and draining. For platform operators only.
    Trunks,
    /// Admin API: background jobs and dead letters. For platform operators only.
    Jobs,
}
