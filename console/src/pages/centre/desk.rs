//! The agent's page: PhoneKit's toolbar, in a frame that is tall enough for its panels.

use leptos::prelude::*;

use crate::components::{ButtonLink, EmptyState, PageHeader, error_view, skeleton};
use crate::lang::t;
use crate::phone::{self, Connection, phone};
use crate::session;

#[component]
pub fn DeskPage() -> impl IntoView {
    let phone = phone();
    phone.connect();
    let content = move || match phone.connection.get() {
        Connection::Off | Connection::Connecting => skeleton(),
        Connection::Failed(failure) if failure.problem.status == 404 => no_agent(),
        Connection::Failed(failure) => {
            error_view(&failure, Some(Box::new(move || phone.connect())))
        }
        Connection::Connected(_) => view! { <div class="desk"><phone::Bar/></div> }.into_any(),
    };
    let details = move || {
        let id = phone.conversation.get().filter(|_| session::has_scope("calls:read"))?;
        let to = format!("/conversations/{id}");
        Some(view! { <ButtonLink to icon="phone" label=t("通话详情", "Call details")/> })
    };
    let subtitle = t(
        "接听和拨打电话。切换到其他页面不会中断通话。",
        "Take and make calls. A call continues when you open another page.",
    );
    view! { <PageHeader title=t("工作台", "Agent desk") subtitle>{details}{crate::pages::try_it::inbound_link()}</PageHeader>{content} }
        .into_any()
}

fn no_agent() -> AnyView {
    let can_edit = session::has_scope("settings:write");
    let (title, advice) = phone::not_linked();
    let manage = can_edit.then(
        || view! { <ButtonLink to="/agents" icon="agent" label=t("管理坐席", "Manage agents")/> },
    );
    view! { <EmptyState title advice>{manage}</EmptyState> }.into_any()
}
