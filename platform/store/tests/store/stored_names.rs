//! The strings that enums are stored and published as. Renaming a variant must not change them.
use std::fmt::Debug;
use std::str::FromStr;

use yunling_store::accounts::credentials::CredentialKind;
use yunling_store::accounts::invitations::InvitationPurpose;
use yunling_store::batches::BatchState;
use yunling_store::campaigns::CampaignState;
use yunling_store::cdrs::exports::{ExportFormat, ExportState};
use yunling_store::conversations::recordings::{RecordingLocation, RecordingState};
use yunling_store::deliveries::{DeliveryState, UrlSource};
use yunling_store::requests::RequestState;
use yunling_store::{RequestKind, WritePriority};

fn assert_names<T: Copy + Debug + PartialEq + FromStr>(
    as_str: fn(T) -> &'static str,
    names: &[(T, &str)],
) {
    for &(variant, name) in names {
        assert_eq!(as_str(variant), name);
        assert_eq!(name.parse::<T>().ok(), Some(variant));
    }
}

pub(crate) fn assert_unchanged() {
    assert_eq!(
        [
            DeliveryState::Pending,
            DeliveryState::Delivered,
            DeliveryState::Failed,
            DeliveryState::Disabled
        ]
        .map(DeliveryState::as_str),
        ["pending", "delivered", "failed", "disabled"]
    );
    assert_names(
        UrlSource::as_str,
        &[
            (UrlSource::Notice, "notice_url"),
            (UrlSource::Status, "status_url"),
            (UrlSource::Cdr, "cdr_url"),
            (UrlSource::Agent, "agent_url"),
            (UrlSource::Note, "note_url"),
            (UrlSource::Balance, "balance_url"),
            (UrlSource::Recording, "recording_url"),
        ],
    );
    assert_names(
        RecordingState::as_str,
        &[
            (RecordingState::Writing, "writing"),
            (RecordingState::Ready, "ready"),
            (RecordingState::Failed, "failed"),
            (RecordingState::Deleted, "deleted"),
        ],
    );
    assert_names(
        RecordingLocation::as_str,
        &[(RecordingLocation::Disk, "disk"), (RecordingLocation::ObjectStore, "objects")],
    );
    assert_names(
        RequestState::as_str,
        &[
            (RequestState::Accepted, "accepted"),
            (RequestState::Expanding, "expanding"),
            (RequestState::Cancelled, "cancelled"),
            (RequestState::Finished, "finished"),
        ],
    );
    assert_names(
        RequestKind::as_str,
        &[
            (RequestKind::Notice, "notice"),
            (RequestKind::Captcha, "captcha"),
            (RequestKind::Batch, "batch"),
            (RequestKind::ClickToCall, "click"),
            (RequestKind::Inbound, "inbound"),
            (RequestKind::Agent, "agent"),
            (RequestKind::Queue, "queue"),
            (RequestKind::Flow, "flow"),
            (RequestKind::Campaign, "campaign"),
        ],
    );
    assert_names(
        CredentialKind::as_str,
        &[(CredentialKind::Token, "token"), (CredentialKind::ApiKey, "api_key")],
    );
    assert_names(
        InvitationPurpose::as_str,
        &[
            (InvitationPurpose::Invitation, "invitation"),
            (InvitationPurpose::PasswordReset, "password_reset"),
        ],
    );
    assert_names(
        BatchState::as_str,
        &[
            (BatchState::Loading, "loading"),
            (BatchState::Running, "running"),
            (BatchState::Paused, "paused"),
            (BatchState::Cancelled, "cancelled"),
            (BatchState::Finished, "finished"),
        ],
    );
    assert_names(
        CampaignState::as_str,
        &[
            (CampaignState::Draft, "draft"),
            (CampaignState::Loading, "loading"),
            (CampaignState::Running, "running"),
            (CampaignState::Paused, "paused"),
            (CampaignState::Cancelled, "cancelled"),
            (CampaignState::Finished, "finished"),
        ],
    );
    assert_eq!(
        [WritePriority::Live, WritePriority::Normal, WritePriority::Bulk]
            .map(WritePriority::as_str),
        ["live", "record", "bulk"]
    );
    assert_names(
        ExportFormat::as_str,
        &[
            (ExportFormat::Csv, "csv"),
            (ExportFormat::Lines, "jsonl"),
            (ExportFormat::Workbook, "xlsx"),
            (ExportFormat::DatedWorkbook, "xlsx_dates"),
            (ExportFormat::CsvZh, "csv_zh"),
            (ExportFormat::CsvEn, "csv_en"),
            (ExportFormat::WorkbookZh, "xlsx_zh"),
            (ExportFormat::WorkbookEn, "xlsx_en"),
            (ExportFormat::SummaryZh, "xlsx_summary_zh"),
            (ExportFormat::SummaryEn, "xlsx_summary_en"),
            (ExportFormat::Push, "push"),
        ],
    );
    assert_names(
        ExportState::as_str,
        &[
            (ExportState::Waiting, "waiting"),
            (ExportState::Running, "running"),
            (ExportState::Ready, "ready"),
            (ExportState::Failed, "failed"),
            (ExportState::Cancelled, "cancelled"),
            (ExportState::Expired, "expired"),
        ],
    );
}
