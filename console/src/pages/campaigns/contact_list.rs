//! A campaign's contact list: the import counts and the upload form.

use leptos::prelude::*;

use crate::api::operations::{
    add_campaign_numbers, download_campaign_rejected, get_campaign, preview_campaign_numbers,
    upload_campaign_numbers,
};
use crate::api::types::Campaign;
use crate::components::{
    FormValues, Load, Mutation, Tone, badge, choice, download, form, load, toast,
};
use crate::lang::t;
use crate::pages::import::Import;

/// Each upload increments `revision`, so that dependent views reload even if the count of numbers
/// is unchanged.
pub fn view(id: String, campaign: Load<Campaign>, revision: RwSignal<u32>) -> AnyView {
    let mutation = Mutation::new();
    let rejected_id = id.clone();
    let counts = move || {
        let progress = campaign.get()?.progress;
        (progress.total + progress.rejected > 0).then(|| {
            let campaign_id = rejected_id.clone();
            let download_rejected = (progress.rejected > 0).then(|| {
                download("rejected.csv", t("下载导入失败的行", "Download rejected rows"), "text/csv", move || download_campaign_rejected(&campaign_id))
            });
            view! {
                <p class="list-summary">{badge(Tone::Good, &format!("{}{}", progress.total, t(" 个号码", " numbers")))}
                {(progress.duplicates > 0).then(|| badge(Tone::Neutral, &format!("{}{}", progress.duplicates, t(" 个重复", " duplicates"))))}
                {(progress.rejected > 0).then(|| badge(Tone::Warn, &format!("{}{}", progress.rejected, t(" 行导入失败", " rejected rows"))))}
                {download_rejected}</p>
            }
        })
    };
    let message_columns =
        campaign.get_untracked().map(|current| super::list_columns(&current)).unwrap_or_default();
    let columns = [vec!["number".to_owned()], message_columns.clone()].concat().join(",");
    let (import, preview_id, poll_id) = (Import::new(), id.clone(), id.clone());
    let (label, texts) = (t("号码表", "Contact list"), t("播报效果", "Spoken as"));
    let field = import.view(mutation, label, message_columns, texts, move || {
        preview_campaign_numbers(&preview_id)
    });
    // Polled apart from the page, which would be redrawn when the state becomes `loading`.
    let progress = move || {
        mutation.is_busy().then(|| {
            let id = poll_id.clone();
            let polled_campaign = load(move || get_campaign(&id)).poll(1);
            import.progress(move || polled_campaign.get()?.stored_numbers)
        })
    };
    let fields = view! {
        <p class="soft">{t("必需的列：", "Required columns: ")}<code>{columns}</code></p>
        {field}
        {mode_field(campaign, mutation)}
        {progress}
    };
    let send = move |values: FormValues| {
        let request = match values.text("way").as_str() {
            "add" => add_campaign_numbers(&id),
            _ => upload_campaign_numbers(&id),
        };
        let Some(request) = import.attach(request) else { return };
        mutation.run(request.send(), move |list| {
            toast(&format!("{}{}", list.added, t(" 个新号码", " new numbers")));
            import.clear();
            revision.update(|count| *count += 1);
            campaign.reload();
        });
    };
    view! { {counts}{form(mutation, fields.into_any(), t("上传", "Upload"), send)} }.into_any()
}

/// The choice between appending and replacing. A list whose numbers have been called cannot be
/// replaced.
fn mode_field(campaign: Load<Campaign>, mutation: Mutation) -> AnyView {
    let append_only = Memo::new(move |_| {
        let current = campaign.get()?;
        let is_append_only = current.progress.state != "draft" && current.definition.cron.is_none();
        (current.progress.total > 0).then_some(is_append_only)
    });
    (move || {
        let is_append_only = append_only.get()?;
        let add = ("add", t("追加到现有号码表", "Append to the current list"));
        let replace = ("replace", t("替换现有号码表", "Replace the current list"));
        let modes = if is_append_only { vec![add] } else { vec![add, replace] };
        let hint =
            t("追加时，已有的号码保持不变。", "Appending leaves existing numbers unchanged.");
        let field = choice("way", t("导入方式", "Import mode"), &modes);
        Some(field.hint(hint).required().view(Some(mutation)))
    })
    .into_any()
}
