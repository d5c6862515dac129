//! Importing a list of numbers: the size check, the preview and the progress bar.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlInputElement;

use crate::api::Request;
use crate::api::types::{ListPreview, PreviewColumn, PreviewRow, RejectedLine};
use crate::lang::t;
use crate::part::{Tone, badge, column, column_with, facts, load, nothing, table};

/// The server's limit for a list.
const MAX_BYTES: f64 = 16.0 * 1024.0 * 1024.0;

/// The file of an upload form.
#[derive(Clone, Copy)]
pub struct Import {
    /// The file field, once a file is chosen.
    input: RwSignal<Option<HtmlInputElement>, LocalStorage>,
    /// How many numbers the preview found.
    numbers: RwSignal<Option<u64>>,
}

impl Import {
    pub fn new() -> Self {
        Self { input: RwSignal::new_local(None), numbers: RwSignal::new(None) }
    }

    /// A file field with the preview of its file. `texts` heads the column beside the numbers.
    pub fn view(
        self,
        field: AnyView,
        texts: &'static str,
        ask: impl Fn() -> Request<ListPreview> + Send + Sync + 'static,
    ) -> AnyView {
        let choose = move |event: web_sys::Event| {
            let Some(input) = input_of(&event) else { return };
            let is_large = file_of(&input).is_some_and(|file| file.size() > MAX_BYTES);
            // The browser does not submit an invalid form.
            input.set_custom_validity(if is_large { too_large() } else { "" });
            self.numbers.set(None);
            self.input.set(Some(input));
        };
        // Choosing the same file again, after correcting it, fires no change otherwise.
        let reopen = move |event: web_sys::MouseEvent| {
            if input_of(&event).is_some() {
                self.clear();
            }
        };
        let preview = move || {
            let Some(file) = self.input.get().as_ref().and_then(file_of) else { return nothing() };
            if file.size() > MAX_BYTES {
                return view! { <small class="wrong" role="alert">{too_large()}</small> }
                    .into_any();
            }
            let request = ask().body(&file.into(), "text/csv");
            let found = load(move || request.clone());
            Effect::new(move |_| self.numbers.set(found.get().map(|found| found.numbers)));
            found.show(move |found| draw(&found, texts))
        };
        view! { <div on:change=choose on:click=reopen>{field}</div>{preview} }.into_any()
    }

    /// Empties the field and removes the preview.
    pub fn clear(self) {
        if let Some(Some(input)) = self.input.try_update(Option::take) {
            input.set_value("");
            input.set_custom_validity("");
        }
    }

    /// The bar of a running import. It is indeterminate until `stored` gives a count.
    pub fn progress(self, stored: impl Fn() -> Option<u32> + Send + Sync + 'static) -> AnyView {
        let label = t("正在导入", "Importing");
        let bar = move || {
            let all = self.numbers.get();
            let done = all.and(stored());
            let count = match (done, all) {
                (Some(done), Some(all)) => format!(" {done} / {all}"),
                (_, all) => all.map(|all| format!(" ({all})")).unwrap_or_default(),
            };
            let (max, value) = (all.map(|all| all.to_string()), done.map(|done| done.to_string()));
            view! { <p class="soft num">{label}{count}</p><progress aria-label=label max=max value=value></progress> }
        };
        view! { <div class="progress">{bar}</div> }.into_any()
    }
}

fn too_large() -> &'static str {
    t(
        "文件超过 16 MiB，请拆分后再上传。",
        "The file is larger than 16 MiB. Split it into smaller files.",
    )
}

fn input_of(event: &web_sys::Event) -> Option<HtmlInputElement> {
    event.target()?.dyn_into().ok()
}

fn file_of(input: &HtmlInputElement) -> Option<web_sys::File> {
    input.files()?.get(0)
}

fn draw(found: &ListPreview, texts: &'static str) -> AnyView {
    let count = |count: u64| view! { <span class="num">{count}</span> }.into_any();
    let counts = facts(vec![
        (t("有效号码", "Valid numbers"), count(found.numbers)),
        (t("重复", "Duplicates"), count(found.duplicates)),
        (t("导入失败的行", "Rejected rows"), count(found.rejected)),
    ]);
    let named = found.columns.iter().filter(|one| !one.name.is_empty()).map(role).collect_view();
    let columns = vec![
        column(t("号码", "Number"), "num", |row: &PreviewRow| row.number.clone().into_any()),
        column_with(texts, "wide", |row: &PreviewRow| row.texts.join(" · ").into_any()),
    ];
    let rows = (!found.rows.is_empty()).then(|| table(&found.rows, &columns, None));
    let cut = (found.rejected > found.reasons.len() as u64).then(|| {
        view! { <p class="soft">{t("仅显示前 100 行。", "Only the first 100 are shown.")}</p> }
    });
    view! {
        <section class="import" aria-label=t("导入预览", "Import preview")>
            {counts}<p class="taken">{named}</p>{rows}{reasons(&found.reasons)}{cut}
        </section>
    }
    .into_any()
}

fn role(one: &PreviewColumn) -> AnyView {
    let (tone, word) = match one.role.as_str() {
        "number" => (Tone::Good, t("号码", "numbers")),
        "content" => (Tone::Good, t("播报内容", "message")),
        "userdata" => (Tone::Good, t("用户数据", "user data")),
        "area" => (Tone::Good, t("区号", "area code")),
        "note" => (Tone::Good, t("备注", "note")),
        _ => (Tone::Plain, t("忽略", "ignored")),
    };
    badge(tone, &format!("{} → {word}", one.name))
}

/// Rejected rows with their reasons.
pub fn reasons(lines: &[RejectedLine]) -> AnyView {
    let columns = vec![
        column(t("行", "Line"), "num", |line: &RejectedLine| line.line.into_any()),
        column(t("原因", "Reason"), "wide", |line| line.reason.clone().into_any()),
    ];
    if lines.is_empty() { nothing() } else { table(lines, &columns, None) }
}
