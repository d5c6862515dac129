//! A resource as a form.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::json;

use super::kinds::Kind;
use super::plan::{self, told};
use super::{Resource, Written, extra, flow, yaml};
use crate::address::{self, part};
use crate::lang::t;
use crate::part::{Load, Work, form, head, nothing, tabs, unsaved};
use crate::sheet::{self, Description, Sheet};

/// An existing one: a change is shown before it is made.
pub fn view(kind: Kind, resource: Load<Resource>) -> AnyView {
    let inside = move |one: Resource, description: Arc<Description>| {
        let work = Work::new();
        let may = kind.may_change_one(&one);
        let (key, version) = (one.key.clone(), one.version);
        let sheet = Sheet::new(work, description, one.document, hidden(kind, true), false);
        let secrets = extra::secrets(kind, &one.key, &one.secrets);
        let fields = view! { <fieldset class="read-only" disabled=!may>{sheet.view(kind.schema)}</fieldset> };
        let planned = RwSignal::new_local(None);
        let send = move |_| {
            let request = kind.at("PUT", &key, "").json(&sheet.document());
            plan::ask(work, request, version, None, planned);
        };
        let form = if may {
            unsaved(
                RwSignal::new(false),
                form(work, fields.into_any(), t("预览并保存", "Review and save"), send),
            )
        } else {
            fields.into_any()
        };
        view! { {form}{secrets}{plan::dialog(planned, resource)} }.into_any()
    };
    sheet::described(move |description| {
        let inside = inside.clone();
        resource.show(move |one| inside(one, description.clone()))
    })
}

/// A new one.
pub fn new(kind: Kind) -> AnyView {
    let made = RwSignal::new(None::<Written>);
    // What was filled in so far: the other tab takes the form's place.
    let typed = StoredValue::new(json!({}));
    let way_back = crate::page::setup::way_back();
    let next = move |written: &Written| {
        way_back.map_or_else(
            || format!("/{}/{}", kind.path, part(&written.resource.key)),
            str::to_owned,
        )
    };
    let done = move |written: Written| {
        if written.minted.is_empty() {
            crate::part::warn_of(&written.warnings);
            address::go(&next(&written));
        } else {
            made.set(Some(written));
        }
    };
    let fill = move |description: Arc<Description>| {
        let work = Work::new();
        // The platform names what it mints.
        let hidden = hidden(kind, kind.mints);
        let sheet = Sheet::new(work, description, typed.get_value(), hidden, true);
        on_cleanup(move || typed.set_value(sheet.document()));
        let form = form(work, sheet.view(kind.schema), t("新建", "Create"), move |_| {
            work.run(kind.create(&sheet.document()).send(), done);
        });
        unsaved(RwSignal::new(false), form)
    };
    // What the platform names has no name that a file could say.
    let ways = move || {
        if kind.mints {
            return sheet::described(fill);
        }
        tabs(kind.editors(), move |tab| match tab {
            "diagram" if kind.is_flow() => flow::new(kind, done),
            "yaml" => yaml::new(kind, done),
            _ => sheet::described(fill),
        })
    };
    let title = format!("{}{}", t("新建", "New: "), kind.one);
    view! {
        {head(&title, kind.about, nothing())}
        {move || match made.get() {
            Some(written) => told(&written, &next(&written)),
            None => ways(),
        }}
    }
    .into_any()
}

/// Fields that nobody fills in: the name of what has one, whose a sub-account is, and a user's password,
/// which is the user's own.
fn hidden(kind: Kind, has_name: bool) -> &'static str {
    match kind.path {
        "sub-accounts" => "sid parent",
        "user-documents" => "email password",
        _ if has_name => kind.named_by,
        _ => "",
    }
}
