//! The built-in voices for numbers, amounts, dates and times.

use leptos::prelude::*;

use crate::api::operations::list_prompt_packs;
use crate::api::types::PromptPack;
use crate::components::{Section, Tone, badge, column, load, nothing, table};
use crate::lang::t;

#[component]
pub fn BuiltInVoices() -> impl IntoView {
    let columns = || {
        vec![
            column(t("语言", "Language"), "", |pack: &PromptPack| match pack.lang.as_str() {
                "zh" => t("中文", "Chinese").into_any(),
                "en" => t("英文", "English").into_any(),
                other => other.to_owned().into_any(),
            }),
            column(t("语音包", "Voice pack"), "mono", |pack| pack.source.clone().into_any()),
            column(t("音色", "Voice"), "", |pack| or_none(&pack.voice)),
            column(t("许可", "Licence"), "", |pack| or_none(&pack.licence)),
            column(t("警告", "Warnings"), "wide", |pack| match pack.warnings.as_slice() {
                [] => nothing(),
                warnings => {
                    let count = format!("{}{}", warnings.len(), t(" 条", " to review"));
                    view! { <span title=warnings.join("\n")>{badge(Tone::Warn, &count)}</span> }
                        .into_any()
                }
            }),
        ]
    };
    let packs = load(list_prompt_packs);
    let subtitle = t(
        "号码、数值、金额和时间由内置语音播报，无需上传语音文件。",
        "Built-in voices read out digits, numbers, amounts and times. No audio files are needed.",
    );
    let no_provider = t(
        "平台未启用语音合成。如需播报任意文本，请联系平台运营方开通。",
        "Text to speech is not configured. To speak any text, ask the platform operator to set it up.",
    );
    let content = view! {
        <p class="soft">{subtitle}</p>
        {packs.show(move |list| {
            let no_provider_note = (!list.text_to_speech).then(|| view! { <p class="soft">{no_provider}</p> });
            view! {
                {no_provider_note}
                <details class="more"><summary>{t("语音包详情", "Voice pack details")}</summary>{table(&list.prompt_packs, &columns(), None)}</details>
            }
            .into_any()
        })}
    };
    view! { <Section title=t("内置语音", "Built-in voices")>{content}</Section> }
}

fn or_none(text: &str) -> AnyView {
    if text.is_empty() { "—".into_any() } else { text.to_owned().into_any() }
}
