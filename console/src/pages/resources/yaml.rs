//! Edits a resource as a `yunling apply` file.

use leptos::prelude::*;
use yunling_console_pure::resource_name;

use super::kinds::ResourceKind;
use super::{Resource, WriteResult, plan};
use crate::api::Raw;
use crate::components::{
    Form, FormValues, Load, Mutation, Unsaved, error_view, save_file, skeleton, textarea, toast,
};
use crate::lang::t;
use crate::session;

#[component]
pub fn YamlTab(kind: ResourceKind, key: String, resource: Load<Resource>) -> impl IntoView {
    let (reading, text) = (Mutation::new(), RwSignal::new(None::<String>));
    let resource_key = key.clone();
    // Reload when the resource changes.
    Effect::new(move |_| {
        if resource.get().is_some() {
            let request = kind
                .item_request::<Raw>("GET", &resource_key, "")
                .header("Accept", "application/yaml");
            reading.run(async move { request.bytes().await }, move |bytes| {
                text.set(Some(String::from_utf8_lossy(&bytes).into_owned()));
            });
        }
    });
    (move || match (text.get(), reading.failure()) {
        (_, Some(failure)) => error_view(&failure, None),
        (None, None) => skeleton(),
        (Some(text), None) => view! { <YamlEditor kind key=key.clone() resource text/> }.into_any(),
    })
    .into_any()
}

#[component]
fn YamlEditor(
    kind: ResourceKind,
    key: String,
    resource: Load<Resource>,
    text: String,
) -> impl IntoView {
    let mutation = Mutation::new();
    let pending_change = RwSignal::new_local(None);
    let (file, original) = (format!("{key}.yaml"), text.clone());
    let before = original.clone();
    let lines = text.lines().count().clamp(12, 40) as u32;
    let fields =
        textarea("yaml", t("文件", "File"), lines).value(&text).required().view(Some(mutation));
    let send = move |values: FormValues| {
        let version = resource.get_untracked().map_or(0, |resource| resource.version);
        let yaml = values.raw("yaml").replace("\r\n", "\n");
        let request =
            kind.item_request("PUT", &key, "").body(&yaml.as_str().into(), "application/yaml");
        plan::request_plan(
            mutation,
            request,
            version,
            Some((before.clone(), yaml)),
            pending_change,
        );
    };
    let can_edit = resource.get_untracked().is_some_and(|current| kind.can_edit_resource(&current));
    let content = if can_edit {
        view! { <Unsaved changed=RwSignal::new(false)><Form mutation submit=t("预览并保存", "Review and save") on_submit=send>{fields}</Form></Unsaved> }.into_any()
    } else {
        crate::components::code(&text)
    };
    view! {
        <div class="yaml">{content}
        <button type="button" on:click=move |_| save_file(&file, original.as_bytes(), "application/yaml")>{t("下载", "Download")}</button></div>
        <plan::ReviewDialog kind pending=pending_change resource/>
    }
    .into_any()
}

/// Creates a resource with the name given in the file, and passes the result to `on_created`.
#[component]
pub fn NewYaml(kind: ResourceKind, on_created: Callback<WriteResult>) -> impl IntoView {
    let mutation = Mutation::new();
    let (list, blank) = template(kind);
    let hint = t(
        "也可以粘贴现有配置的 YAML，再修改名称。",
        "You can also paste the YAML of an existing item and change its name.",
    );
    let field = textarea("yaml", t("文件", "File"), 16).value(&blank).hint(hint).required();
    let field = field.view(Some(mutation));
    let on_submit = move |values: FormValues| {
        let yaml = values.raw("yaml").replace("\r\n", "\n");
        let Some(name) = resource_name(&yaml, &list, kind.key_field) else {
            let missing = t("缺少字段：", "Missing field: ");
            return toast(&format!("{missing}{list}[0].{}", kind.key_field));
        };
        let request =
            kind.item_request::<WriteResult>("PUT", &name, "").header("If-None-Match", "*");
        mutation.run(
            request.body(&yaml.as_str().into(), "application/yaml").send(),
            move |result| {
                on_created.try_run(result);
            },
        );
    };
    view! { <Unsaved changed=RwSignal::new(false)><Form mutation submit=t("新建", "Create") on_submit>{field}</Form></Unsaved> }
}

/// Returns the name of the YAML list for this kind, and a file with one unnamed entry.
fn template(kind: ResourceKind) -> (String, String) {
    let name = kind.key_field;
    match kind.path {
        "trunk-documents" => ("trunks".to_owned(), format!("trunks:\n  - {name}: \n")),
        list @ ("routes" | "tariffs") => (list.to_owned(), format!("{list}:\n  - {name}: \n")),
        path => {
            let (list, account) = (path.replace('-', "_"), session::account().unwrap_or_default());
            let file = format!(
                "accounts:\n  - sid: \"{account}\"\n    existing: true\n    {list}:\n      - {name}: \n"
            );
            (list, file)
        }
    }
}
