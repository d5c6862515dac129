//! A form or filter field with its label, hint and API error. The DOM holds the input;
//! [`super::FormValues`] reads it.

use leptos::prelude::*;

use super::Mutation;
use crate::lang::t;
use crate::{names, router};

#[derive(Debug, Clone)]
pub struct Field {
    /// The field's name in the API.
    pub name: &'static str,
    label: &'static str,
    hint: &'static str,
    placeholder: &'static str,
    kind: Kind,
    value: String,
    required: bool,
    read_only: bool,
    autocomplete: &'static str,
    bound_to_query: bool,
}

#[derive(Debug, Clone)]
enum Kind {
    /// `<input type=…>`
    Input(&'static str),
    TextArea(u32),
    Checkbox,
    /// Values with their labels.
    Choice(Signal<Vec<(String, String)>>),
}

fn field(name: &'static str, label: &'static str, kind: Kind) -> Field {
    let value = String::new();
    let (hint, placeholder, autocomplete) = ("", "", "off");
    Field {
        name,
        label,
        hint,
        placeholder,
        kind,
        value,
        required: false,
        read_only: false,
        autocomplete,
        bound_to_query: false,
    }
}

/// A single-line text field.
pub fn text(name: &'static str, label: &'static str) -> Field {
    field(name, label, Kind::Input("text"))
}

/// A password or a token.
pub fn secret(name: &'static str, label: &'static str) -> Field {
    field(name, label, Kind::Input("password")).autocomplete("current-password")
}

/// A whole number.
pub fn number(name: &'static str, label: &'static str) -> Field {
    field(name, label, Kind::Input("number"))
}

/// A date and time; convert its value with [`crate::time::from_input`].
pub fn datetime(name: &'static str, label: &'static str) -> Field {
    field(name, label, Kind::Input("datetime-local"))
}

pub fn date(name: &'static str, label: &'static str) -> Field {
    field(name, label, Kind::Input("date"))
}

pub fn file(name: &'static str, label: &'static str) -> Field {
    field(name, label, Kind::Input("file"))
}

pub fn textarea(name: &'static str, label: &'static str, lines: u32) -> Field {
    field(name, label, Kind::TextArea(lines))
}

pub fn checkbox(name: &'static str, label: &'static str) -> Field {
    field(name, label, Kind::Checkbox)
}

/// A drop-down of values with their labels. In a filter row, the first option means "all".
pub fn choice(name: &'static str, label: &'static str, options: &[(&str, &str)]) -> Field {
    let options = options
        .iter()
        .map(|(value, option_label)| ((*value).to_owned(), (*option_label).to_owned()));
    field(name, label, Kind::Choice(Signal::stored(options.collect())))
}

/// A drop-down whose options arrive later or change.
pub fn choice_from(
    name: &'static str,
    label: &'static str,
    options: Signal<Vec<(String, String)>>,
) -> Field {
    field(name, label, Kind::Choice(options))
}

/// A filter that offers "all" and the resources of a kind, by display name.
pub fn choice_of(name: &'static str, label: &'static str, kind: names::Kind) -> Field {
    let options = move || {
        let mut options = names::options(kind);
        if kind == names::Kind::Agent {
            // Two agents can have the same name.
            for (number, name) in options.iter_mut().filter(|(number, name)| number != name) {
                *name = format!("{name} ({number})");
            }
        }
        options.insert(0, (String::new(), t("全部", "All").to_owned()));
        // A link can name a resource that has been deleted.
        let selected = router::query_param(name);
        if options.iter().all(|(key, _)| *key != selected) {
            options.push((selected.clone(), selected));
        }
        options
    };
    field(name, label, Kind::Choice(Memo::new(move |_| options()).into()))
}

impl Field {
    /// Sets the help text below the field.
    pub fn hint(self, hint: &'static str) -> Self {
        Self { hint, ..self }
    }

    pub fn placeholder(self, placeholder: &'static str) -> Self {
        Self { placeholder, ..self }
    }

    /// Sets the initial value; `true` checks a checkbox.
    pub fn value(self, value: &str) -> Self {
        Self { value: value.to_owned(), ..self }
    }

    pub fn required(self) -> Self {
        Self { required: true, ..self }
    }

    pub fn read_only(self) -> Self {
        Self { read_only: true, ..self }
    }

    /// Sets the HTML `autocomplete` attribute.
    pub fn autocomplete(self, autocomplete: &'static str) -> Self {
        Self { autocomplete, ..self }
    }

    /// Keeps the value equal to the URL's query parameter of the same name.
    pub(super) fn bound_to_query(self) -> Self {
        Self { bound_to_query: true, ..self }
    }

    /// Renders the field, with any error that `mutation` has for it below.
    pub fn view(self, mutation: Option<Mutation>) -> AnyView {
        let Self {
            name,
            label,
            hint,
            placeholder: placeholder_text,
            kind,
            value,
            required,
            read_only,
            autocomplete: autofill,
            bound_to_query,
        } = self;
        let value =
            Signal::derive(
                move || if bound_to_query { router::query_param(name) } else { value.clone() },
            );
        let error =
            Signal::derive(move || mutation.and_then(|mutation| mutation.field_error(name)));
        let invalid = move || error.read().is_some().then_some("true");
        let id = format!("{}-{name}", if bound_to_query { "filter" } else { "field" });
        let description_id = format!("{id}-says");
        let control = match kind {
            Kind::Checkbox => {
                return view! {
                    <label class="field check">
                        <input type="checkbox" name=name prop:checked=move || *value.read() == "true"/>
                        <span>{label}</span><small>{hint}</small>
                    </label>
                }
                .into_any();
            }
            Kind::Input("file") => view! {
                <input type="file" id=id.clone() name=name required=required aria-describedby=description_id.clone() aria-invalid=invalid/>
            }
            .into_any(),
            Kind::Input(kind) => {
                view! {
                    <input type=kind id=id.clone() name=name required=required placeholder=placeholder_text readonly=read_only autocomplete=autofill
                        spellcheck="false" aria-describedby=description_id.clone() aria-invalid=invalid prop:value=move || value.get()/>
                }
                .into_any()
            }
            Kind::TextArea(lines) => view! {
                <textarea id=id.clone() name=name required=required placeholder=placeholder_text rows=lines spellcheck="false"
                    aria-describedby=description_id.clone() aria-invalid=invalid prop:value=move || value.get()></textarea>
            }
            .into_any(),
            Kind::Choice(options) => {
                let option = move |(option, option_label): (String, String)| {
                    let option_value = option.clone();
                    view! { <option value=option prop:selected=move || *value.read() == option_value>{option_label}</option> }.into_any()
                };
                let options = move || options.get().into_iter().map(option).collect_view();
                view! {
                    <select id=id.clone() name=name aria-describedby=description_id.clone() aria-invalid=invalid>{options}</select>
                }
                .into_any()
            }
        };
        let help = move || match error.get() {
            Some(error) => view! { <small class="wrong" role="alert">{error}</small> }.into_any(),
            None => view! { <small>{hint}</small> }.into_any(),
        };
        view! {
            <div class="field">
                <label for=id class:required=required>{label}</label>
                {control}
                <div id=description_id>{help}</div>
            </div>
        }
        .into_any()
    }
}
