//! The hotline's name and menu. Saving creates the queues, and an application if there is none.

use leptos::prelude::*;
use serde_json::{Value, json};
use yunling_console_pure::hotline::{Hotline, MAX_OPTIONS, MenuOption, Target};

use super::state::Collection;
use super::{Guide, continue_label, invalid};
use crate::api::{Failure, Request};
use crate::components::{Callout, Form, FormValues, Mutation, Tone, choice, icon, text};
use crate::lang::{is_english, t};
use crate::pages::media::application;
use crate::pages::resources::templates;
use crate::session;

/// How long a caller waits in a new queue before voicemail.
const MAX_WAIT_S: u32 = 60;
const MAX_NAME_CHARS: usize = 32;

#[derive(Clone, Copy)]
struct MenuEditor {
    hotline: RwSignal<Hotline>,
    /// Redraws the rows. Typing does not, so the field retains the focus.
    reshaped: Trigger,
}

impl MenuEditor {
    /// Changes the main menu's options, or those below its option `parent`.
    fn edit(self, parent: Option<usize>, change: &dyn Fn(&mut Vec<MenuOption>)) {
        let options = &mut self.hotline.write().options;
        match parent.map(|index| &mut options[index].target) {
            Some(Target::Menu(inner)) => change(inner),
            Some(_) => {}
            None => change(options),
        }
    }

    fn reshape(self, parent: Option<usize>, change: &dyn Fn(&mut Vec<MenuOption>)) {
        self.edit(parent, change);
        self.reshaped.notify();
    }
}

#[component]
pub(super) fn MenuStep(guide: Guide) -> impl IntoView {
    let (choices, account, mutation) =
        (guide.choices.get_untracked(), guide.account.get_untracked(), Mutation::new());
    let hotline = RwSignal::new(choices.typed.unwrap_or_else(|| {
        let [_, one_menu, _] = templates();
        Hotline { options: one_menu.options, ..Hotline::default() }
    }));
    Effect::watch(
        move || hotline.get(),
        move |typed, _, _| guide.choose(|choices| choices.typed = Some(typed.clone())),
        false,
    );
    let editor = MenuEditor { hotline, reshaped: Trigger::new() };
    let title = text("title", t("热线名称", "Hotline name"))
        .value(&hotline.read_untracked().title)
        .hint(t(
            "会在欢迎语中读出，建议包含单位名称。",
            "The welcome says it, so include your company's name.",
        ))
        .required();
    let ids: Vec<_> = account.applications.items.iter().map(|item| item.key.clone()).collect();
    let preferred = Some(choices.application)
        .filter(|id| ids.contains(id))
        .or_else(|| application::preferred(&ids));
    let applications = (ids.len() > 1).then(|| {
        choice(
            "application",
            t("应用", "Application"),
            &account.applications.options().collect::<Vec<_>>(),
        )
        .value(&preferred.unwrap_or_default())
        .hint(t("提示音保存在该应用的语音文件中。", "It stores the hotline's audio files."))
        .view(None)
    });
    let templates = templates().map(|template| {
        let apply = move |_| editor.reshape(None, &|options| options.clone_from(&template.options));
        view! { <button type="button" title=template.description on:click=apply>{template.name}</button> }
    });
    let rows = move || {
        editor.reshaped.track();
        view! { <OptionList editor parent=None options=hotline.get_untracked().options/> }
    };
    let queues = account
        .queues
        .items
        .iter()
        .map(|queue| view! { <option value=queue.title.clone()></option> })
        .collect_view();
    let summary = move || {
        let (hotline, account) = (hotline.read(), guide.account.read());
        let named = hotline.queues().into_iter().filter(|queue| !queue.is_empty());
        let (existing, new): (Vec<_>, Vec<_>) =
            named.partition(|queue| account.queues.titled(queue).is_some());
        let wait = format!(
            "{}{MAX_WAIT_S}{}",
            t("。排队超过 ", ". Callers go to voicemail after "),
            t(" 秒转留言。", " seconds.")
        );
        [
            (t("将新建队列：", "New queues: "), new, wait.as_str()),
            (t("沿用已有队列：", "Existing queues: "), existing, t("。其设置不变。", ". Their settings stay.")),
        ]
        .map(|(label, queues, note)| (!queues.is_empty()).then(|| view! { <p class="soft">{format!("{label}{}{note}", queues.join(t("、", ", ")))}</p> }))
    };
    let needs_number = (account.numbers.items.is_empty() && !session::is_operator()).then(|| {
        view! { <Callout tone=Tone::Neutral>{t("本账号还没有热线号码。号码只能由平台运营方分配，建议现在就联系；前五步不受影响。", "This account has no number yet. Only the platform operator can assign one, so ask now. The first five steps do not need it.")}</Callout> }
    });
    let on_submit = move |values: FormValues| {
        let (hotline, flow) =
            (hotline.get_untracked(), guide.choices.read_untracked().flow.clone());
        guide.save(mutation, Box::pin(save(guide, hotline, flow, values.text("application"))));
    };
    view! {
        {needs_number}
        <Form mutation submit=continue_label() on_submit>
            <div class="pair">
                <div on:input=move |event| hotline.write().title = typed(&event)>{title.view(Some(mutation))}</div>
                {applications}
            </div>
            <div class="spaced"><h3>{t("客户可以选择", "What callers can choose")}</h3><div class="stack"><span class="soft">{t("套用模板", "Templates")}</span>{templates}</div></div>
            {rows}
            <datalist id="queues">{queues}</datalist>
            <div>{summary}</div>
        </Form>
    }
}

fn typed(event: &web_sys::Event) -> String {
    event_target_value(event).trim().to_owned()
}

#[component]
fn OptionList(
    editor: MenuEditor,
    parent: Option<usize>,
    options: Vec<MenuOption>,
) -> impl IntoView {
    let (is_only, is_full) = (options.len() == 1, options.len() >= MAX_OPTIONS);
    let rows = options
        .into_iter()
        .enumerate()
        .map(|(index, option)| view! { <OptionRow editor parent index option is_only/> });
    let add = move |_| editor.reshape(parent, &|options| options.push(MenuOption::new("")));
    let label = if parent.is_some() {
        t("添加下级选项", "Add submenu option")
    } else {
        t("添加选项", "Add option")
    };
    view! {
        <div class="menu-options">
            {rows.collect_view()}
            <button type="button" class="ghost" disabled=is_full on:click=add>{icon("plus")}{label}</button>
        </div>
    }
    .into_any()
}

#[component]
fn OptionRow(
    editor: MenuEditor,
    parent: Option<usize>,
    index: usize,
    option: MenuOption,
    is_only: bool,
) -> impl IntoView {
    let key = match parent {
        Some(parent) => format!("{}{}-{}", t("按 ", "Key "), parent + 1, index + 1),
        None if is_only && !matches!(option.target, Target::Menu(_)) => {
            t("免按键", "No key").to_owned()
        }
        None => format!("{}{}", t("按 ", "Key "), index + 1),
    };
    let set_label =
        move |event| editor.edit(parent, &|options| options[index].label = typed(&event));
    let set_queue = move |event| {
        editor.edit(parent, &|options| options[index].target = Target::Queue(typed(&event)))
    };
    let set_target = move |event| {
        editor.reshape(parent, &|options| {
            options[index].target = match typed(&event).as_str() {
                "voicemail" => Target::Voicemail,
                "menu" => Target::Menu(vec![MenuOption::new(""); 2]),
                _ => Target::Queue(String::new()),
            };
        });
    };
    let remove = move |_| editor.reshape(parent, &|options| drop(options.remove(index)));
    let (target, queue, submenu) = match option.target {
        Target::Queue(queue) => ("queue", Some(queue), None),
        Target::Voicemail => ("voicemail", None, None),
        Target::Menu(options) => ("menu", None, Some(options)),
    };
    let targets = [("queue", t("人工队列", "A queue")), ("voicemail", t("留言", "Voicemail"))]
        .into_iter()
        .chain(parent.is_none().then_some(("menu", t("下级菜单", "A submenu"))))
        .map(|(value, label)| view! { <option value=value prop:selected=value == target>{label}</option> });
    let queue = queue.map(|queue| {
        view! { <label>{t("队列", "Queue")}<input type="text" list="queues" maxlength=MAX_NAME_CHARS placeholder=t("与选项同名", "Same as the option") prop:value=queue on:input=set_queue/></label> }
    });
    view! {
        <div role="group" aria-label=key.clone()>
            <strong>{key.clone()}</strong>
            <label>{t("选项名称", "Option")}<input type="text" required pattern=r".*\S.*" maxlength=MAX_NAME_CHARS prop:value=option.label on:input=set_label/></label>
            <label>{t("转到", "Goes to")}<select on:change=set_target>{targets.collect_view()}</select></label>
            {queue}
            <button type="button" class="ghost" aria-label=t("移除", "Remove") disabled=is_only on:click=remove>{icon("cross")}</button>
        </div>
        {submenu.map(|options| view! { <OptionList editor parent=Some(index) options/> })}
    }
    .into_any()
}

async fn save(
    guide: Guide,
    hotline: Hotline,
    flow: String,
    application: String,
) -> Result<(), Failure> {
    if !(1..=MAX_NAME_CHARS).contains(&hotline.title.chars().count()) {
        return Err(invalid(
            "title",
            &format!(
                "{}{MAX_NAME_CHARS}{}",
                t("请填写 1 到 ", "Enter 1 to "),
                t(" 个字。", " characters.")
            ),
        ));
    }
    if Collection::read("flows")
        .await?
        .titled(&hotline.title)
        .is_some_and(|other| other.key != flow)
    {
        return Err(invalid(
            "title",
            t(
                "已有同名的语音导航，请换一个名称。",
                "A flow already has this name. Choose another.",
            ),
        ));
    }
    let applications = Collection::read("applications").await?;
    let application = match applications.get(&application).or(applications.items.first()) {
        Some(existing) => existing.key.clone(),
        None => {
            let request = Request::<Value>::to("POST", "/api/v1/applications");
            let created = request.json(&json!({ "name": hotline.title })).send().await?;
            created["resource"]["key"].as_str().unwrap_or_default().to_owned()
        }
    };
    application::remember(&application);
    for title in hotline.queues() {
        let queues = Collection::read("queues").await?;
        if queues.titled(title).is_none() {
            let key = queues.free_key(title);
            let queue = json!({ "name": key, "title": title, "application": application, "max_wait_s": MAX_WAIT_S });
            queues.put(&key, &queue).await?;
        }
    }
    guide.choose(|choices| {
        // Once there is audio, switching the console's language must not change the scripts.
        let is_english =
            if choices.audio.is_empty() { is_english() } else { choices.hotline.is_english };
        (choices.hotline, choices.application) = (Hotline { is_english, ..hotline }, application);
    });
    Ok(())
}
