//! Importing a list: a file or pasted text, the template, the preview and the progress bar.

use std::time::Duration;

use leptos::prelude::*;
use serde::de::DeserializeOwned;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::HtmlInputElement;
use yunling_console_pure::lists;

use crate::api::types::{ListPreview, PreviewColumn, PreviewRow, RejectedLine, UploadedDoNotCall};
use crate::api::{Raw, Request};
use crate::components::{
    Callout, Download, Form, Load, Mutation, Tone, badge, column, column_with, description_list,
    file, icon, load, nothing, save_file, table, toast,
};
use crate::lang::t;

/// The server's limit for a list.
const MAX_MIB: u32 = 16;

/// How many skipped rows are shown.
const MAX_SKIPPED: usize = 100;

/// How long typing must pause before pasted text is previewed.
const DEBOUNCE: Duration = Duration::from_millis(400);

/// The list of an upload form.
#[derive(Clone, Copy)]
pub struct Import {
    /// The file field, once a file is chosen.
    input: RwSignal<Option<HtmlInputElement>, LocalStorage>,
    pasted: RwSignal<String>,
    /// `pasted`, once typing has paused.
    debounced: RwSignal<String>,
    /// The preview of a [`NumbersField`], once it has loaded.
    preview: RwSignal<Option<ListPreview>>,
    max_mib: u32,
    /// Whether pasted text may be a run of numbers instead of a table.
    is_numbers: bool,
}

impl Import {
    /// Any table, for a [`ListField`].
    pub fn new() -> Self {
        Self::with_max_mib(MAX_MIB)
    }

    pub fn with_max_mib(max_mib: u32) -> Self {
        let (pasted, debounced, preview) = Default::default();
        Self {
            input: RwSignal::new_local(None),
            pasted,
            debounced,
            preview,
            max_mib,
            is_numbers: false,
        }
    }

    /// Phone numbers, for a [`NumbersField`].
    pub fn for_numbers() -> Self {
        Self { is_numbers: true, ..Self::new() }
    }

    /// Sends the list with `request` whenever either changes, and shows the response.
    pub fn show_preview<T: DeserializeOwned + Clone + PartialEq + Send + Sync + 'static>(
        self,
        request: impl Fn() -> Request<T> + Send + Sync + 'static,
        show: impl Fn(T) -> AnyView + Send + Sync + 'static,
    ) -> AnyView {
        let show = Callback::new(show);
        (move || Some(self.load_preview(request())?.show(move |preview| show.run(preview))))
            .into_any()
    }

    /// Tracks the list. Returns `None` if there is none to send.
    fn load_preview<T: DeserializeOwned + Clone + PartialEq + Send + Sync + 'static>(
        self,
        request: Request<T>,
    ) -> Option<Load<T>> {
        let file = self.file().filter(|_| self.size_error().is_none());
        let request = request.body(&self.body(file, &self.debounced.get())?, "text/csv");
        Some(load(move || request.clone()))
    }

    fn file(self) -> Option<web_sys::File> {
        self.input.get()?.files()?.get(0)
    }

    fn size_error(self) -> Option<String> {
        let (limit, start) = (self.max_mib, t("文件超过", "The file is larger than"));
        let advice = t("，请拆分后再上传。", ". Split it into smaller files.");
        (self.file()?.size() > f64::from(limit << 20))
            .then(|| format!("{start} {limit} MiB{advice}"))
    }

    fn body(self, file: Option<web_sys::File>, pasted: &str) -> Option<JsValue> {
        match file {
            Some(file) => Some(file.into()),
            None if pasted.is_empty() => None,
            None if self.is_numbers => Some(lists::normalise_pasted(pasted).into()),
            None => Some(pasted.into()),
        }
    }

    /// A request with the list as its body, if there is a list.
    pub fn attach<T>(self, request: Request<T>) -> Option<Request<T>> {
        let body = untrack(|| self.body(self.file(), &self.pasted.get()))?;
        Some(request.body(&body, "text/csv"))
    }

    /// The preview of the current list, untracked.
    pub fn preview(self) -> Option<ListPreview> {
        self.preview.get_untracked()
    }

    pub fn is_empty(self) -> bool {
        self.file().is_none() && self.pasted.read().is_empty()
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

/// A file or pasted text, with a template to download.
#[component]
pub fn ListField(
    import: Import,
    mutation: Mutation,
    label: &'static str,
    /// The file name of a CSV template with `columns` as its header.
    #[prop(optional)]
    template_name: &'static str,
    #[prop(optional)] columns: Vec<String>,
    /// Fetches the template from the server instead.
    #[prop(optional, into)]
    template: Option<Callback<(), Request<Raw>>>,
) -> impl IntoView {
    let is_pasting = RwSignal::new(false);
    let paste = if import.is_numbers {
        t("粘贴号码", "Paste numbers")
    } else {
        t("粘贴表格", "Paste a table")
    };
    let modes = [(false, t("选择文件", "Choose a file")), (true, paste)].map(|(mode, mode_label)| {
        let choose = move |_| {
            if is_pasting.get_untracked() != mode {
                import.clear();
                is_pasting.set(mode);
            }
        };
        view! { <button type="button" class="ghost" aria-pressed=move || (is_pasting.get() == mode).to_string() on:click=choose>{mode_label}</button> }
    });
    let save = move |_| save_file(template_name, lists::template(&columns).as_bytes(), "text/csv");
    let download = t("下载模板", "Download template");
    let download = match template {
        Some(template) => {
            view! { <Download label=download request=move || template.run(())/> }.into_any()
        }
        None => view! { <button type="button" on:click=save>{icon("export")}{download}</button> }
            .into_any(),
    };
    Effect::new(move |_| {
        let text = import.pasted.get();
        let delay = if text.is_empty() { Duration::ZERO } else { DEBOUNCE };
        if let Ok(timer) = set_timeout_with_handle(move || import.debounced.set(text), delay) {
            on_cleanup(move || timer.clear());
        }
    });
    view! {
        <div class="sources">{modes.collect_view()}{download}</div>
        <Show when=move || is_pasting.get() fallback=move || view! { <FileField import mutation label/> }>
            <PasteField import label/>
        </Show>
    }
}

#[component]
fn FileField(import: Import, mutation: Mutation, label: &'static str) -> impl IntoView {
    let choose = move |event: web_sys::Event| {
        let Some(input) = input_of(&event) else { return };
        import.preview.set(None);
        import.input.set(Some(input.clone()));
        // The browser does not submit an invalid form.
        input.set_custom_validity(&import.size_error().unwrap_or_default());
    };
    // Choosing the same file again, after correcting it, fires no change otherwise.
    let reopen = move |event: web_sys::MouseEvent| {
        if input_of(&event).is_some() {
            import.clear();
        }
    };
    let formats = t("支持 CSV、文本和 Excel（.xlsx），最大", "CSV, text or Excel (.xlsx), up to");
    let help = move || {
        match import.size_error() {
        Some(error) => view! { <small class="wrong" role="alert">{error}</small> }.into_any(),
        None => view! { <small class="soft">{format!("{formats} {} MiB{}", import.max_mib, t("。", "."))}</small> }.into_any(),
    }
    };
    view! { <div on:change=choose on:click=reopen>{file("file", label).required().view(Some(mutation))}{help}</div> }
}

#[component]
fn PasteField(import: Import, label: &'static str) -> impl IntoView {
    let hint = if import.is_numbers {
        t(
            "每行一个号码或用逗号分隔，也可以从 Excel 连同表头一起复制。",
            "One number per line or separated by commas. You can also paste cells from Excel, with their header.",
        )
    } else {
        t("从 Excel 连同表头一起复制。", "Paste cells from Excel, with their header.")
    };
    view! {
        <div class="field">
            <label for="pasted" class="required">{label}</label>
            <textarea id="pasted" rows="6" required spellcheck="false" prop:value=move || import.pasted.get()
                on:input=move |event| import.pasted.set(event_target_value(&event))></textarea>
            <small>{hint}</small>
        </div>
    }
}

fn input_of(event: &web_sys::Event) -> Option<HtmlInputElement> {
    event.target()?.dyn_into().ok()
}

/// What an import would do: its counts and warnings, the children, and the rows left out.
#[component]
pub fn ImportPreview(
    counts: Vec<(&'static str, u64)>,
    rejected: u64,
    reasons: Vec<RejectedLine>,
    #[prop(default = None)] warnings: Option<Vec<String>>,
    #[prop(default = None)] skipped: Option<Vec<RejectedLine>>,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    let counts = counts.into_iter().chain([(t("导入失败的行", "Rejected rows"), rejected)]);
    let counts =
        counts.map(|(name, count)| (name, view! { <span class="num">{count}</span> }.into_any()));
    view! {
        <section class="import" aria-label=t("导入预览", "Import preview")>
            {description_list(counts.collect())}
            {warning_list(warnings)}
            {children.map(|children| children())}
            {titled_lines(t("导入失败的行", "Rejected rows"), &reasons, rejected)}
            {skipped_table(skipped)}
        </section>
    }
}

/// A list of phone numbers with its preview.
#[component]
pub fn NumbersField(
    import: Import,
    mutation: Mutation,
    label: &'static str,
    /// The template's columns besides the number.
    #[prop(optional)]
    columns: Vec<String>,
    /// Heads the preview's column beside the numbers.
    #[prop(optional)]
    texts_title: &'static str,
    #[prop(into)] preview: Callback<(), Request<ListPreview>>,
) -> impl IntoView {
    let columns = [vec![t("号码", "number").to_owned()], columns].concat();
    let preview = move || {
        let (loaded, text) = (import.load_preview(preview.run(()))?, import.debounced.get());
        Effect::new(move |_| {
            import.preview.set(loaded.get().filter(|_| *import.pasted.read() == text))
        });
        Some(loaded.show(move |preview| numbers_preview(preview, texts_title)))
    };
    let template_name = t("号码表模板.csv", "contact-list-template.csv");
    view! { <ListField import mutation label template_name columns/>{preview} }
}

fn numbers_preview(preview: ListPreview, texts_title: &'static str) -> AnyView {
    let counts = vec![
        (t("有效号码", "Valid numbers"), preview.numbers),
        (t("重复", "Duplicates"), preview.duplicates),
    ];
    let stored = preview.stored.unwrap_or_default();
    let named = preview.columns.iter().filter(|column| !column.name.is_empty());
    let roles =
        named.map(|column| role_badge(column, stored.contains(&column.name))).collect_view();
    let mut columns = vec![
        column(t("号码", "Number"), "num", |row: &PreviewRow| row.number.clone().into_any()),
        column_with(texts_title, "wide", |row: &PreviewRow| {
            row.texts.join(" · ").trim_start_matches(" · ").to_owned().into_any()
        }),
    ];
    columns.retain(|column| !column.title.is_empty());
    let rows = (!preview.rows.is_empty()).then(|| table(&preview.rows, &columns, None));
    view! {
        <ImportPreview counts rejected=preview.rejected reasons=preview.reasons warnings=preview.warnings skipped=preview.skipped>
            <p class="list-summary">{roles}</p>
            {rows}
        </ImportPreview>
    }
    .into_any()
}

fn role_badge(column_info: &PreviewColumn, is_stored: bool) -> AnyView {
    let (tone, label) = match column_info.role.as_str() {
        "number" => (Tone::Good, t("号码", "numbers")),
        "content" => (Tone::Good, t("播报内容", "message")),
        "userdata" => (Tone::Good, t("用户数据", "user data")),
        "area" => (Tone::Good, t("区号", "area code")),
        "note" => (Tone::Good, t("备注", "note")),
        "expiry" => (Tone::Good, t("到期时间", "expiry")),
        _ if is_stored => (Tone::Good, t("随结果显示", "shown with results")),
        _ => (Tone::Neutral, t("忽略", "ignored")),
    };
    badge(tone, &format!("{} → {label}", column_info.name))
}

pub fn warning_list(warnings: Option<Vec<String>>) -> AnyView {
    let callout =
        |warning: String| view! { <Callout tone=Tone::Warn>{warning}</Callout> }.into_any();
    warnings.into_iter().flatten().map(callout).collect_view().into_any()
}

/// The rows that an import leaves out on purpose.
pub fn skipped_table(skipped: Option<Vec<RejectedLine>>) -> AnyView {
    let lines = skipped.unwrap_or_default();
    let shown = &lines[..lines.len().min(MAX_SKIPPED)];
    titled_lines(t("跳过的行", "Skipped rows"), shown, lines.len() as u64)
}

fn titled_lines(title: &'static str, lines: &[RejectedLine], total: u64) -> AnyView {
    let title = match lines.len() as u64 {
        0 => return nothing(),
        shown if shown < total => format!(
            "{title}{}{shown}{}",
            t("（仅显示前 ", " (only the first "),
            t(" 行）", " are shown)")
        ),
        _ => title.to_owned(),
    };
    view! { <p class="soft">{title}</p>{rejected_table(lines)} }.into_any()
}

/// Rejected rows with their reasons.
pub fn rejected_table(lines: &[RejectedLine]) -> AnyView {
    let columns = vec![
        column(t("行", "Line"), "num", |line: &RejectedLine| line.line.into_any()),
        column(t("原因", "Reason"), "wide", |line| line.reason.clone().into_any()),
    ];
    if lines.is_empty() { nothing() } else { table(lines, &columns, None) }
}

/// Uploads numbers to the do-not-call list or a caller list, and shows the result.
#[component]
pub fn NumbersUpload(
    /// The template's columns besides the number.
    columns: Vec<String>,
    texts_title: &'static str,
    #[prop(into)] preview: Callback<(), Request<ListPreview>>,
    #[prop(into)] upload: Callback<(), Request<UploadedDoNotCall>>,
    #[prop(into)] on_uploaded: Callback<()>,
) -> impl IntoView {
    let (mutation, import) = (Mutation::new(), Import::for_numbers());
    let summary = RwSignal::new(None::<UploadedDoNotCall>);
    let upload = move |_| {
        let Some(request) = import.attach(upload.run(())) else { return };
        mutation.run(request.send(), move |uploaded| {
            toast(t("已上传", "Uploaded"));
            summary.set(Some(uploaded));
            on_uploaded.run(());
        });
    };
    move || {
        let columns = columns.clone();
        match summary.get() {
        Some(summary) => upload_summary(&summary),
        None => view! {
            <Form mutation submit=t("上传", "Upload") on_submit=upload>
                <NumbersField import mutation label=t("号码表", "Number list") columns texts_title preview/>
                {move || mutation.is_busy().then(|| import.progress(|| None))}
            </Form>
        }
        .into_any(),
    }
    }
}

fn upload_summary(summary: &UploadedDoNotCall) -> AnyView {
    let reasons = rejected_table(&summary.reasons);
    view! {
        <p class="num">{summary.added}{t(" 个新号码，", " new, ")}{summary.known}{t(" 个已存在，", " already listed, ")}{summary.duplicates}{t(" 个重复，", " duplicates, ")}{summary.rejected}{t(" 行需要检查。", " rows to check.")}</p>
        {warning_list(summary.warnings.clone())}
        {reasons}
    }
    .into_any()
}
