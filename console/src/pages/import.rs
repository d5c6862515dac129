//! Importing a list of numbers: a file or pasted text, the template, the preview and the progress bar.

use std::time::Duration;

use leptos::prelude::*;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::HtmlInputElement;
use yunling_console_pure::lists;

use crate::api::Request;
use crate::api::types::{ListPreview, PreviewColumn, PreviewRow, RejectedLine};
use crate::components::{
    Mutation, Tone, badge, column, column_with, description_list, file, icon, load, nothing,
    save_file, table,
};
use crate::lang::t;

/// The server's limit for a list.
const MAX_BYTES: f64 = 16.0 * 1024.0 * 1024.0;

/// How long typing must pause before pasted text is previewed.
const DEBOUNCE: Duration = Duration::from_millis(400);

/// The list of an upload form.
#[derive(Clone, Copy)]
pub struct Import {
    /// The file field, once a file is chosen.
    input: RwSignal<Option<HtmlInputElement>, LocalStorage>,
    pasted: RwSignal<String>,
    /// The preview of the current list, once it has loaded.
    preview: RwSignal<Option<ListPreview>>,
}

impl Import {
    pub fn new() -> Self {
        let (pasted, preview) = (RwSignal::default(), RwSignal::default());
        Self { input: RwSignal::new_local(None), pasted, preview }
    }

    /// The list's field and preview. `columns` are those of the template besides the number, and
    /// `texts_title` heads the preview's column beside the numbers.
    pub fn view(
        self,
        mutation: Mutation,
        label: &'static str,
        columns: Vec<String>,
        texts_title: &'static str,
        preview_request: impl Fn() -> Request<ListPreview> + Send + Sync + 'static,
    ) -> AnyView {
        let is_pasting = RwSignal::new(false);
        let modes =
            [(false, t("选择文件", "Choose a file")), (true, t("粘贴号码", "Paste numbers"))];
        let modes = modes.map(|(mode, mode_label)| {
            let choose = move |_| {
                if is_pasting.get_untracked() != mode {
                    self.clear();
                    is_pasting.set(mode);
                }
            };
            view! { <button type="button" class="ghost" aria-pressed=move || (is_pasting.get() == mode).to_string() on:click=choose>{mode_label}</button> }
        });
        let columns = [vec![t("号码", "number").to_owned()], columns].concat();
        let download_template = move |_| {
            let name = t("号码表模板.csv", "contact-list-template.csv");
            save_file(name, lists::template(&columns).as_bytes(), "text/csv");
        };
        let field = move || {
            if is_pasting.get() { self.text_field(label) } else { self.file_field(mutation, label) }
        };
        let debounced = RwSignal::new(String::new());
        Effect::new(move |_| {
            let text = self.pasted.get();
            let delay = if text.is_empty() { Duration::ZERO } else { DEBOUNCE };
            if let Ok(timer) = set_timeout_with_handle(move || debounced.set(text), delay) {
                on_cleanup(move || timer.clear());
            }
        });
        let preview = move || {
            let file = self.input.get().as_ref().and_then(file_of);
            if file.as_ref().is_some_and(|file| file.size() > MAX_BYTES) {
                return view! { <small class="wrong" role="alert">{too_large()}</small> }
                    .into_any();
            }
            let text = debounced.get();
            let Some(body) = body(file, &text) else { return nothing() };
            let request = preview_request().body(&body, "text/csv");
            let list_preview = load(move || request.clone());
            Effect::new(move |_| {
                self.preview.set(list_preview.get().filter(|_| *self.pasted.read() == text))
            });
            list_preview.show(move |list_preview| render(&list_preview, texts_title))
        };
        view! {
            <div class="sources">
                {modes.collect_view()}
                <button type="button" class="ghost" on:click=download_template>{icon("export")}{t("下载模板", "Download template")}</button>
            </div>
            {field}{preview}
        }
        .into_any()
    }

    fn file_field(self, mutation: Mutation, label: &'static str) -> AnyView {
        let choose = move |event: web_sys::Event| {
            let Some(input) = input_of(&event) else { return };
            let is_large = file_of(&input).is_some_and(|file| file.size() > MAX_BYTES);
            // The browser does not submit an invalid form.
            input.set_custom_validity(if is_large { too_large() } else { "" });
            self.preview.set(None);
            self.input.set(Some(input));
        };
        // Choosing the same file again, after correcting it, fires no change otherwise.
        let reopen = move |event: web_sys::MouseEvent| {
            if input_of(&event).is_some() {
                self.clear();
            }
        };
        let hint = t(
            "支持 CSV、文本和 Excel（.xlsx），最大 16 MiB。",
            "CSV, text or Excel (.xlsx), up to 16 MiB.",
        );
        let field = file("file", label).hint(hint).required().view(Some(mutation));
        view! { <div on:change=choose on:click=reopen>{field}</div> }.into_any()
    }

    fn text_field(self, label: &'static str) -> AnyView {
        let hint = t(
            "每行一个号码或用逗号分隔，也可以从 Excel 连同表头一起复制。",
            "One number per line or separated by commas. You can also paste cells from Excel, with their header.",
        );
        view! {
            <div class="field">
                <label for="pasted">{label}</label>
                <textarea id="pasted" rows="6" required spellcheck="false" prop:value=move || self.pasted.get()
                    on:input=move |event| self.pasted.set(event_target_value(&event))></textarea>
                <small>{hint}</small>
            </div>
        }
        .into_any()
    }

    /// A request with the list as its body, if there is a list.
    pub fn attach<T>(self, request: Request<T>) -> Option<Request<T>> {
        let file = self.input.get_untracked().as_ref().and_then(file_of);
        Some(request.body(&body(file, &self.pasted.get_untracked())?, "text/csv"))
    }

    /// The preview of the current list, untracked.
    pub fn preview(self) -> Option<ListPreview> {
        self.preview.get_untracked()
    }

    /// Empties the field and removes the preview.
    pub fn clear(self) {
        let _ = (self.pasted.try_set(String::new()), self.preview.try_set(None));
        if let Some(Some(input)) = self.input.try_update(Option::take) {
            input.set_value("");
            input.set_custom_validity("");
        }
    }

    /// The bar of a running import. It is indeterminate until `stored` gives a count.
    pub fn progress(self, stored: impl Fn() -> Option<u32> + Send + Sync + 'static) -> AnyView {
        let label = t("正在导入", "Importing");
        let bar = move || {
            let total = self.preview.get().map(|preview| preview.numbers);
            let done = total.and(stored());
            let count = match (done, total) {
                (Some(done), Some(total)) => format!(" {done} / {total}"),
                (_, total) => total.map(|total| format!(" ({total})")).unwrap_or_default(),
            };
            let (max, value) =
                (total.map(|total| total.to_string()), done.map(|done| done.to_string()));
            view! { <p class="soft num">{label}{count}</p><progress aria-label=label max=max value=value></progress> }
        };
        view! { <div class="progress">{bar}</div> }.into_any()
    }
}

fn body(file: Option<web_sys::File>, pasted: &str) -> Option<JsValue> {
    file.map(JsValue::from)
        .or_else(|| (!pasted.is_empty()).then(|| lists::normalise_pasted(pasted).into()))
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

fn render(preview: &ListPreview, texts_title: &'static str) -> AnyView {
    let count = |count: u64| view! { <span class="num">{count}</span> }.into_any();
    let counts = description_list(vec![
        (t("有效号码", "Valid numbers"), count(preview.numbers)),
        (t("重复", "Duplicates"), count(preview.duplicates)),
        (t("导入失败的行", "Rejected rows"), count(preview.rejected)),
    ]);
    let column_badges = preview
        .columns
        .iter()
        .filter(|column_info| !column_info.name.is_empty())
        .map(role_badge)
        .collect_view();
    let columns = vec![
        column(t("号码", "Number"), "num", |row: &PreviewRow| row.number.clone().into_any()),
        column_with(texts_title, "wide", |row: &PreviewRow| row.texts.join(" · ").into_any()),
    ];
    let rows = (!preview.rows.is_empty()).then(|| table(&preview.rows, &columns, None));
    let truncated = (preview.rejected > preview.reasons.len() as u64).then(|| {
        view! { <p class="soft">{t("仅显示前 100 行。", "Only the first 100 are shown.")}</p> }
    });
    view! {
        <section class="import" aria-label=t("导入预览", "Import preview")>
            {counts}<p class="list-summary">{column_badges}</p>{rows}{rejected_table(&preview.reasons)}{truncated}
        </section>
    }
    .into_any()
}

fn role_badge(column_info: &PreviewColumn) -> AnyView {
    let (tone, label) = match column_info.role.as_str() {
        "number" => (Tone::Good, t("号码", "numbers")),
        "content" => (Tone::Good, t("播报内容", "message")),
        "userdata" => (Tone::Good, t("用户数据", "user data")),
        "area" => (Tone::Good, t("区号", "area code")),
        "note" => (Tone::Good, t("备注", "note")),
        _ => (Tone::Neutral, t("忽略", "ignored")),
    };
    badge(tone, &format!("{} → {label}", column_info.name))
}

/// Rejected rows with their reasons.
pub fn rejected_table(lines: &[RejectedLine]) -> AnyView {
    let columns = vec![
        column(t("行", "Line"), "num", |line: &RejectedLine| line.line.into_any()),
        column(t("原因", "Reason"), "wide", |line| line.reason.clone().into_any()),
    ];
    if lines.is_empty() { nothing() } else { table(lines, &columns, None) }
}
