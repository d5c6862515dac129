//! A resource as the file that `yunling apply` takes.

use leptos::prelude::*;
use yunling_console_pure::named;

use super::kinds::Kind;
use super::plan;
use super::{Resource, Written};
use crate::api::Raw;
use crate::lang::t;
use crate::part::{Load, Values, Work, area, form, save, toast, trouble, unsaved, waiting};
use crate::session;

pub fn view(kind: Kind, key: String, resource: Load<Resource>) -> AnyView {
    let (reading, text) = (Work::new(), RwSignal::new(None::<String>));
    let wanted = key.clone();
    // Read again when it has been changed.
    Effect::new(move |_| {
        if resource.get().is_some() {
            let request = kind.at::<Raw>("GET", &wanted, "").header("Accept", "application/yaml");
            reading.run(async move { request.bytes().await }, move |bytes| {
                text.set(Some(String::from_utf8_lossy(&bytes).into_owned()));
            });
        }
    });
    (move || match (text.get(), reading.failure()) {
        (_, Some(failure)) => trouble(&failure, None),
        (None, None) => waiting(),
        (Some(text), None) => editor(kind, &key, resource, &text),
    })
    .into_any()
}

fn editor(kind: Kind, key: &str, resource: Load<Resource>, text: &str) -> AnyView {
    let work = Work::new();
    let planned = RwSignal::new_local(None);
    let (key, file, taken) = (key.to_owned(), format!("{key}.yaml"), text.to_owned());
    let before = taken.clone();
    let lines = text.lines().count().clamp(12, 40) as u32;
    let fields = area("yaml", t("文件", "File"), lines).value(text).required().view(Some(work));
    let send = move |values: Values| {
        let version = resource.get_untracked().map_or(0, |resource| resource.version);
        let yaml = values.exact("yaml").replace("\r\n", "\n");
        let request = kind.at("PUT", &key, "").body(&yaml.as_str().into(), "application/yaml");
        plan::ask(work, request, version, Some((before.clone(), yaml)), planned);
    };
    let may = resource.get_untracked().is_some_and(|one| kind.may_change_one(&one));
    let inside = if may {
        unsaved(RwSignal::new(false), form(work, fields, t("预览并保存", "Review and save"), send))
    } else {
        crate::part::code(text)
    };
    view! {
        <div class="yaml">{inside}
        <button type="button" on:click=move |_| save(&file, taken.as_bytes(), "application/yaml")>{t("下载", "Download")}</button></div>
        {plan::dialog(planned, resource)}
    }
    .into_any()
}

/// A new one, which the file names itself. `done` is told what came of it.
pub fn new(kind: Kind, done: impl Fn(Written) + Copy + 'static) -> AnyView {
    let work = Work::new();
    let (list, empty) = outline(kind);
    let hint = t(
        "也可以粘贴现有配置的 YAML，再修改名称。",
        "You can also paste the YAML of an existing item and change its name.",
    );
    let field = area("yaml", t("文件", "File"), 16).value(&empty).hint(hint).required();
    let form = form(work, field.view(Some(work)), t("新建", "Create"), move |values: Values| {
        let yaml = values.exact("yaml").replace("\r\n", "\n");
        let Some(name) = named(&yaml, &list, kind.named_by) else {
            let missing = t("缺少字段：", "Missing field: ");
            return toast(&format!("{missing}{list}[0].{}", kind.named_by));
        };
        let request = kind.at::<Written>("PUT", &name, "").header("If-None-Match", "*");
        work.run(request.body(&yaml.as_str().into(), "application/yaml").send(), done);
    });
    unsaved(RwSignal::new(false), form)
}

/// In which list of a file such resources stand, and a file that has one without a name yet.
fn outline(kind: Kind) -> (String, String) {
    let name = kind.named_by;
    match kind.path {
        "trunk-documents" => ("trunks".to_owned(), format!("trunks:\n  - {name}: \n")),
        "routes" => ("routes".to_owned(), format!("routes:\n  - {name}: \n")),
        path => {
            let (list, account) = (path.replace('-', "_"), session::account().unwrap_or_default());
            let file = format!(
                "accounts:\n  - sid: \"{account}\"\n    existing: true\n    {list}:\n      - {name}: \n"
            );
            (list, file)
        }
    }
}
