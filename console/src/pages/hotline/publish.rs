//! Shows the flow that the choices add up to, and saves it.

use leptos::prelude::*;

use super::Guide;
use crate::components::{Callout, Form, Mutation, Tone};
use crate::lang::t;
use crate::pages::resources::Diagram;
use crate::router;
use crate::shell::Features;

#[component]
pub(super) fn PublishStep(guide: Guide) -> impl IntoView {
    let mutation = Mutation::new();
    let document = Memo::new(move |_| guide.choices.read().flow_document(&guide.account.read()));
    let warning = move || {
        let (choices, account) = (guide.choices.read(), guide.account.read());
        let stored = &account.flows.get(&choices.flow)?.document;
        (*stored != choices.published && *stored != *document.read()).then(|| {
            view! { <Callout tone=Tone::Warn>{t("这个语音导航在向导之外修改过。再次发布会覆盖那些修改，之后可在它的“版本”中回滚。", "This flow was edited outside the guide. Publishing replaces those edits; its Versions tab can restore them.")}</Callout> }
        })
    };
    let has_review = Features::current().has_review;
    let on_submit = move |_| {
        let flows = guide.account.read_untracked().flows.clone();
        // Stored before the request, so that a repeat after a lost response finds the same flow.
        guide.choose(|choices| {
            if choices.flow.is_empty() {
                choices.flow = flows.free_key(&choices.hotline.title);
            }
        });
        let document = document.get_untracked();
        let changes = async move {
            flows.put(document["name"].as_str().unwrap_or_default(), &document).await?;
            guide.choose(|choices| choices.published = document);
            Ok(())
        };
        guide.save(mutation, Box::pin(changes));
    };
    view! {
        <p class="soft">{t("来电将按下图处理。发布后，可以在“语音导航”中继续调整。", "Calls will follow this diagram. Once it is published, you can refine it under IVR flows.")}</p>
        {warning}
        <Show when=move || has_review.get()>
            <Callout tone=Tone::Warn>
                {t("提示语通过平台运营方审核后，来电才能听到。", "Callers hear the prompts only once the platform operator approves them. ")}
                <a href=router::href("/content-reviews")>{t("查看审核状态", "View review status")}</a>
            </Callout>
        </Show>
        <Form mutation submit=t("发布并继续", "Publish and continue") on_submit><Diagram document/></Form>
    }
}
