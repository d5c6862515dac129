//! The guide from an empty account to a hotline that has been called. It creates ordinary
//! resources, and finds them again by name, so any step can be repeated.

mod agents;
mod audio;
mod hours;
mod menu;
mod number;
mod publish;
mod state;
mod test_call;

use std::future::Future;
use std::pin::Pin;

use leptos::html;
use leptos::prelude::*;
use state::{Account, Choices};

use crate::api::Failure;
use crate::components::{Confirm, Mutation, PageHeader, error_view, icon, skeleton};
use crate::lang::t;
use crate::{router, theme};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    Menu,
    Hours,
    Audio,
    Agents,
    Publish,
    Number,
    TestCall,
}

impl Step {
    const ALL: [Self; 7] = [
        Self::Menu,
        Self::Hours,
        Self::Audio,
        Self::Agents,
        Self::Publish,
        Self::Number,
        Self::TestCall,
    ];

    fn title(self) -> &'static str {
        match self {
            Self::Menu => t("菜单与队列", "Menu and queues"),
            Self::Hours => t("工作时间", "Business hours"),
            Self::Audio => t("提示音", "Prompts"),
            Self::Agents => t("坐席", "Agents"),
            Self::Publish => t("语音导航", "Flow"),
            Self::Number => t("热线号码", "Number"),
            Self::TestCall => t("拨打测试", "Test call"),
        }
    }
}

#[derive(Clone, Copy)]
struct Guide {
    choices: RwSignal<Choices>,
    account: RwSignal<Account>,
    /// `None` until the account has been read.
    step: RwSignal<Option<Step>>,
    is_called: RwSignal<bool>,
}

impl Guide {
    fn is_done(self, step: Step) -> bool {
        let (choices, account) = (self.choices.read(), self.account.read());
        let mut queues = choices.hotline.queues().into_iter();
        match step {
            Step::Menu => {
                account.applications.get(&choices.application).is_some()
                    && queues.all(|queue| account.queues.titled(queue).is_some())
            }
            Step::Hours => choices
                .schedule
                .as_ref()
                .is_some_and(|key| key.is_empty() || account.schedules.get(key).is_some()),
            Step::Audio => {
                choices.prompts().iter().all(|prompt| account.can_play(&choices, prompt))
            }
            Step::Agents => {
                !choices.application.is_empty()
                    && queues.all(|queue| account.member_count(queue) > 0)
            }
            Step::Publish => {
                account.flows.get(&choices.flow).is_some()
                    && choices.published == choices.flow_document(&account)
            }
            Step::Number => account.number_of(&choices.flow).is_some(),
            Step::TestCall => self.is_called.get(),
        }
    }

    fn first_unfinished(self) -> Step {
        let is_skipped = |step| step == Step::Agents && self.choices.read().skips_agents;
        Step::ALL
            .into_iter()
            .find(|step| !self.is_done(*step) && !is_skipped(*step))
            .unwrap_or(Step::TestCall)
    }

    /// Does nothing once the user has left the page.
    fn choose(self, change: impl FnOnce(&mut Choices)) {
        self.choices.try_update(change);
    }

    /// Makes a step's `changes`, reads the account again and opens the first unfinished step.
    fn save(self, mutation: Mutation, changes: Pin<Box<dyn Future<Output = Result<(), Failure>>>>) {
        let saving = async move {
            // Also after a failure, which may follow some changes or be due to another user's.
            let (result, account) = (changes.await, Account::read().await);
            let read = account.map(|account| drop(self.account.try_set(account)));
            result.and(read)
        };
        mutation.run(saving, move |()| {
            if !self.step.is_disposed() {
                self.step.set(Some(untrack(|| self.first_unfinished())));
            }
        });
    }

    fn resume(self, mutation: Mutation) {
        self.save(mutation, Box::pin(async { Ok(()) }));
    }
}

/// A failure that is shown beside a field.
fn invalid(field: &str, message: &str) -> Failure {
    let mut failure = Failure::new(message, message);
    failure.problem.field = Some(field.to_owned());
    failure
}

fn continue_label() -> &'static str {
    t("保存并继续", "Save and continue")
}

#[component]
pub fn HotlinePage() -> impl IntoView {
    let guide = Guide {
        choices: RwSignal::new(Choices::restore()),
        account: RwSignal::default(),
        step: RwSignal::new(None),
        is_called: RwSignal::new(false),
    };
    let (loading, storage_key) = (Mutation::new(), Choices::storage_key());
    guide.resume(loading);
    Effect::new(move |_| {
        theme::save_pref(
            &storage_key,
            &serde_json::to_string(&*guide.choices.read()).unwrap_or_default(),
        );
    });
    let content = move || match (guide.step.get(), loading.failure()) {
        (Some(step), _) => view! { <StepPanel guide step/> }.into_any(),
        (None, Some(failure)) => {
            error_view(&failure, Some(Box::new(move || guide.resume(loading))))
        }
        (None, None) => skeleton(),
    };
    let has_begun = Memo::new(move |_| !guide.choices.read().application.is_empty());
    let restart = move || {
        let message = t(
            "向导将从头开始。已创建的队列、坐席和语音导航都会保留。",
            "The guide starts again. The queues, agents and flows that it created stay.",
        );
        let on_confirm = move |_, _| {
            guide.choices.set(Choices::default());
            guide.is_called.set(false);
            guide.step.set(Some(Step::Menu));
        };
        has_begun.get().then(
            || view! { <Confirm label=t("开通另一条热线", "Set up another") message on_confirm/> },
        )
    };
    let subtitle = t(
        "从菜单到第一通来电。可以随时离开，用这个浏览器回来即可继续。",
        "From a menu to the first call. You can leave and continue later in this browser.",
    );
    view! {
        <PageHeader title=t("开通热线", "Set up a hotline") subtitle>{restart}</PageHeader>
        <div class="guide"><StepList guide/>{content}</div>
    }
}

#[component]
fn StepList(guide: Guide) -> impl IntoView {
    let last_available = Memo::new(move |_| guide.step.get().map(|_| guide.first_unfinished()));
    let items = Step::ALL.map(|step| {
        let is_done = Memo::new(move |_| guide.is_done(step));
        let mark = move || match is_done.get() {
            true => view! { {icon("check")}<span class="sr-only">{t("已完成", "Done")}</span> }.into_any(),
            false => (step as usize + 1).into_any(),
        };
        let open = move |_| {
            if guide.step.get_untracked() != Some(step) && router::confirm_leave() {
                guide.step.set(Some(step));
            }
        };
        let is_locked = move || Some(step) > last_available.get();
        view! {
            <li>
                <button type="button" class="ghost" class:done=move || is_done.get() disabled=is_locked
                    aria-current=move || (guide.step.get() == Some(step)).then_some("step") on:click=open>
                    <i>{mark}</i>{step.title()}
                </button>
            </li>
        }
    });
    view! { <ol class="guide-steps" aria-label=t("步骤", "Steps")>{items}</ol> }
}

#[component]
fn StepPanel(guide: Guide, step: Step) -> impl IntoView {
    let content = match step {
        Step::Menu => view! { <menu::MenuStep guide/> }.into_any(),
        Step::Hours => view! { <hours::HoursStep guide/> }.into_any(),
        Step::Audio => view! { <audio::AudioStep guide/> }.into_any(),
        Step::Agents => view! { <agents::AgentsStep guide/> }.into_any(),
        Step::Publish => view! { <publish::PublishStep guide/> }.into_any(),
        Step::Number => view! { <number::NumberStep guide/> }.into_any(),
        Step::TestCall => view! { <test_call::TestCallStep guide/> }.into_any(),
    };
    let heading = NodeRef::<html::H2>::new();
    Effect::new(move |_| drop(heading.get().map(|heading| heading.focus())));
    // The second half of a double click could submit the step that has just appeared.
    let ignore_repeat = |click: web_sys::MouseEvent| {
        if click.detail() > 1
            && event_target::<web_sys::Element>(&click).matches("[type=submit]") == Ok(true)
        {
            click.prevent_default();
        }
    };
    view! { <section class="panel" on:click=ignore_repeat><h2 tabindex="-1" node_ref=heading>{step.title()}</h2>{content}</section> }
}
