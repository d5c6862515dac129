//! A campaign's contact list: the import counts and the upload form.

use leptos::prelude::*;

use super::{CampaignId, SCOPE};
use crate::api::operations::{
    add_campaign_numbers, download_campaign_rejected_xlsx, get_campaign, preview_campaign_numbers,
    upload_campaign_numbers,
};
use crate::api::types::Campaign;
use crate::components::{Form, FormValues, Load, Mutation, Tone, badge, choice, load, toast};
use crate::lang::t;
use crate::pages::import::{Import, NumbersField, warning_list};
use crate::pages::reports::XlsxButton;
use crate::session;

/// Each upload increments `revision`, so that dependent views reload even if the count of numbers
/// is unchanged.
#[component]
pub fn ContactList(
    id: CampaignId,
    campaign: Load<Campaign>,
    revision: RwSignal<u32>,
) -> impl IntoView {
    let mutation = Mutation::new();
    let counts = move || {
        let progress = campaign.get()?.progress;
        (progress.total + progress.rejected > 0).then(|| {
            let download_rejected = (progress.rejected > 0).then(|| {
                let request = move || download_campaign_rejected_xlsx(&id.get_value());
                view! { <XlsxButton label=t("下载导入失败的行", "Download rejected rows") request/> }
            });
            view! {
                <p class="list-summary">{badge(Tone::Good, &format!("{}{}", progress.total, t(" 个号码", " numbers")))}
                {(progress.duplicates > 0).then(|| badge(Tone::Neutral, &format!("{}{}", progress.duplicates, t(" 个重复", " duplicates"))))}
                {(progress.rejected > 0).then(|| badge(Tone::Warn, &format!("{}{}", progress.rejected, t(" 行导入失败", " rejected rows"))))}
                {download_rejected}</p>
            }
        })
    };
    let columns =
        campaign.get_untracked().map(|current| super::list_columns(&current)).unwrap_or_default();
    let required =
        [vec![t("号码", "number").to_owned()], columns.clone()].concat().join(t("、", ", "));
    let other_columns = t(
        "。姓名等其他列随结果显示，最多 20 列，每格 200 字。",
        ". Other columns, such as the name, appear in the results: up to 20, with 200 characters per cell.",
    );
    let import = Import::for_numbers();
    let preview = move || preview_campaign_numbers(&id.get_value());
    // Polled apart from the page, which would be redrawn when the state becomes `loading`.
    let progress = move || {
        mutation.is_busy().then(|| {
            let polled_campaign = load(move || get_campaign(&id.get_value())).poll(1);
            import.progress(move || polled_campaign.get()?.stored_numbers)
        })
    };
    // The upload clears the preview, which the user may not have waited for.
    let warnings = RwSignal::new(None);
    let last_warnings = move || warning_list(warnings.get().filter(|_| import.is_empty()));
    let send = move |values: FormValues| {
        let request = match values.text("way").as_str() {
            "add" => add_campaign_numbers(&id.get_value()),
            _ => upload_campaign_numbers(&id.get_value()),
        };
        let Some(request) = import.attach(request) else { return };
        mutation.run(request.send(), move |list| {
            toast(&format!("{}{}", list.added, t(" 个新号码", " new numbers")));
            import.clear();
            warnings.set(list.warnings);
            revision.update(|count| *count += 1);
            campaign.reload();
        });
    };
    let form = session::has_scope(SCOPE).then(|| {
        view! {
            <Form mutation submit=t("上传", "Upload") on_submit=send>
                <p class="soft">{t("必需的列：", "Required columns: ")}<strong>{required}</strong>{other_columns}</p>
                <NumbersField import mutation label=t("号码表", "Contact list") columns texts_title=t("播报效果", "Spoken as") preview/>
                <ModeField campaign mutation/>
                {progress}
            </Form>
        }
    });
    view! { {counts}{last_warnings}{form} }
}

/// The choice between appending and replacing. A list whose numbers have been called cannot be
/// replaced.
#[component]
fn ModeField(campaign: Load<Campaign>, mutation: Mutation) -> impl IntoView {
    let append_only = Memo::new(move |_| {
        let current = campaign.get()?;
        let is_append_only = current.progress.state != "draft" && current.definition.cron.is_none();
        (current.progress.total > 0).then_some(is_append_only)
    });
    move || {
        let is_append_only = append_only.get()?;
        let add = ("add", t("追加到现有号码表", "Append to the current list"));
        let replace = ("replace", t("替换现有号码表", "Replace the current list"));
        let modes = if is_append_only { vec![add] } else { vec![add, replace] };
        let hint =
            t("追加时，已有的号码保持不变。", "Appending leaves existing numbers unchanged.");
        let field = choice("way", t("导入方式", "Import mode"), &modes);
        Some(field.hint(hint).required().view(Some(mutation)))
    }
}
