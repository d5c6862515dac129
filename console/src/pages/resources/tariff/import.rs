//! Imports a tariff's rates from a spreadsheet.

use leptos::prelude::*;

use crate::api::operations::{
    download_tariff_template, import_tariff_rates, preview_tariff_import,
};
use crate::api::types::TariffImportReport;
use crate::components::{Callout, Form, Load, Mutation, Tone, checkbox, table, toast};
use crate::lang::t;
use crate::pages::billing::rates;
use crate::pages::import::{Import, ImportPreview, ListField};
use crate::pages::resources::Resource;
use crate::router;

#[component]
pub fn ImportForm(
    key: StoredValue<String>,
    resource: Load<Resource>,
    open: RwSignal<bool>,
) -> impl IntoView {
    let (mutation, import, replace) = (Mutation::new(), Import::new(), RwSignal::new(false));
    let mode = move || if replace.get() { "replace" } else { "merge" };
    let on_submit = move |_| {
        let request = import_tariff_rates(&key.get_value()).param("mode", untrack(mode));
        let Some(request) = import.attach(request) else { return };
        mutation.run(request.send(), move |_| {
            open.set(false);
            toast(t("已导入", "Imported"));
            router::set_query(&[("page", ""), ("prefix", "")]);
            resource.reload();
        });
    };
    let request = move || preview_tariff_import(&key.get_value()).param("mode", mode());
    let template = || download_tariff_template().param("language", t("zh", "en"));
    view! {
        <Form mutation submit=t("导入", "Import") on_submit>
            <p class="soft">{t("至少需要“号码前缀”和“单价”两列。每份资费最多 10,000 条费率。", "The file needs the columns Prefix and Price. A tariff holds up to 10,000 rates.")}</p>
            <ListField import mutation label=t("费率表", "Rate table") template/>
            <div on:change=move |event| replace.set(event_target_checked(&event))>
                {checkbox("replace", t("同时删除文件中没有的费率", "Also delete the rates that are not in the file")).view(None)}
            </div>
            {import.show_preview(request, preview)}
            {move || mutation.is_busy().then(|| import.progress(|| None))}
        </Form>
    }
}

fn preview(file: TariffImportReport) -> AnyView {
    let counts = vec![
        (t("新增", "New"), file.added),
        (t("修改", "Changed"), file.changed),
        (t("不变", "Unchanged"), file.unchanged),
        (t("删除", "Deleted"), file.removed),
        (t("重复", "Duplicates"), file.duplicates),
    ];
    let mut warnings = file.warnings.unwrap_or_default();
    if !file.ignored_columns.is_empty() {
        let names = file.ignored_columns.join(t("、", ", "));
        warnings.push(format!("{}{names}", t("以下列将被忽略：", "These columns are ignored: ")));
    }
    let rows = if file.rejected > 0 {
        let text = t(
            "请先更正下列各行，否则整份文件都不会导入。",
            "Nothing can be imported until you correct the rows below.",
        );
        view! { <Callout tone=Tone::Bad>{text}</Callout> }.into_any()
    } else {
        table(&file.rates, &rates::columns(), None)
    };
    view! { <ImportPreview counts rejected=file.rejected reasons=file.reasons warnings=Some(warnings) skipped=file.skipped>{rows}</ImportPreview> }.into_any()
}
