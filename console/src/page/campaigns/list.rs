//! A campaign's list: what was taken of it, and a form for another file.

use leptos::prelude::*;

use crate::api::operations::{
    add_campaign_numbers, download_campaign_rejected, get_campaign, preview_campaign_numbers,
    upload_campaign_numbers,
};
use crate::api::types::Campaign;
use crate::lang::t;
use crate::page::import::Import;
use crate::part::{Load, Tone, Values, Work, badge, choice, download, form, load, toast};

/// `listed` is one more with every list: a corrected one may have as many numbers as the one before, and
/// whoever shows them needs another look all the same.
pub fn view(id: String, campaign: Load<Campaign>, listed: RwSignal<u32>) -> AnyView {
    let work = Work::new();
    let rejected = id.clone();
    let taken = move || {
        let progress = campaign.get()?.progress;
        (progress.total + progress.rejected > 0).then(|| {
            let wanted = rejected.clone();
            let back = (progress.rejected > 0).then(|| {
                download("rejected.csv", t("下载导入失败的行", "Download rejected rows"), "text/csv", move || download_campaign_rejected(&wanted))
            });
            view! {
                <p class="taken">{badge(Tone::Good, &format!("{}{}", progress.total, t(" 个号码", " numbers")))}
                {(progress.duplicates > 0).then(|| badge(Tone::Plain, &format!("{}{}", progress.duplicates, t(" 个重复", " duplicates"))))}
                {(progress.rejected > 0).then(|| badge(Tone::Warn, &format!("{}{}", progress.rejected, t(" 行导入失败", " rejected rows"))))}
                {back}</p>
            }
        })
    };
    let named = campaign.get_untracked().map(|one| super::columns_of(&one)).unwrap_or_default();
    let columns = [vec!["number".to_owned()], named.clone()].concat().join(",");
    let (import, previewed, watched) = (Import::new(), id.clone(), id.clone());
    let (label, texts) = (t("号码表", "Contact list"), t("播报效果", "Spoken as"));
    let field =
        import.view(work, label, named, texts, move || preview_campaign_numbers(&previewed));
    // Polled apart from the page, which would be redrawn when the state becomes `loading`.
    let progress = move || {
        work.is_busy().then(|| {
            let id = watched.clone();
            let now = load(move || get_campaign(&id)).every(1);
            import.progress(move || now.get()?.stored_numbers)
        })
    };
    let fields = view! {
        <p class="soft">{t("必需的列：", "Required columns: ")}<code>{columns}</code></p>
        {field}
        {ways(campaign, work)}
        {progress}
    };
    let send = move |values: Values| {
        let request = match values.text("way").as_str() {
            "add" => add_campaign_numbers(&id),
            _ => upload_campaign_numbers(&id),
        };
        let Some(request) = import.attach(request) else { return };
        work.run(request.send(), move |list| {
            toast(&format!("{}{}", list.added, t(" 个新号码", " new numbers")));
            import.clear();
            listed.update(|lists| *lists += 1);
            campaign.again();
        });
    };
    view! { {taken}{form(work, fields.into_any(), t("上传", "Upload"), send)} }.into_any()
}

/// What is to become of the list that is there. One whose numbers were called keeps them.
fn ways(campaign: Load<Campaign>, work: Work) -> AnyView {
    let stands = Memo::new(move |_| {
        let one = campaign.get()?;
        let is_kept = one.progress.state != "draft" && one.definition.cron.is_none();
        (one.progress.total > 0).then_some(is_kept)
    });
    (move || {
        let is_kept = stands.get()?;
        let add = ("add", t("追加到现有号码表", "Append to the current list"));
        let replace = ("replace", t("替换现有号码表", "Replace the current list"));
        let ways = if is_kept { vec![add] } else { vec![add, replace] };
        let hint =
            t("追加时，已有的号码保持不变。", "Appending leaves existing numbers unchanged.");
        let way = choice("way", t("导入方式", "Import mode"), &ways);
        Some(way.hint(hint).required().view(Some(work)))
    })
    .into_any()
}
