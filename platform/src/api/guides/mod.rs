//! The guides below `/docs/guides`: the Markdown of docs/guides, which can be read in the repository
//! too, with this server's own address in its commands.

use std::fmt::Write as _;

use poem::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, LOCATION};
use poem::http::{HeaderMap, StatusCode};
use poem::web::{Data, Path};
use poem::{Response, Route, get, handler};
use pulldown_cmark::{CowStr, Event, Options, Parser, Tag, html};
use yunling_app::App;
use yunling_domain::Lang;

use super::language::language;

/// Nothing from another host, nothing inline, and nobody may frame it.
pub(super) const POLICY: &str = "default-src 'none'; style-src 'self'; script-src 'self'; \
                                 base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
/// The address that the files print.
const PRINTED_URL: &str = "http://127.0.0.1:8080";

/// A guide in one language.
struct Guide {
    name: &'static str,
    text: &'static str,
}

/// One language: its name in addresses and for itself, words of the frame, and its guides in the order
/// in which they are read.
struct Shelf {
    lang: &'static str,
    itself: &'static str,
    reference: &'static str,
    errors: &'static str,
    guides: [Guide; 5],
}

macro_rules! guide {
    ($lang:literal, $name:literal) => {
        Guide {
            name: $name,
            text: include_str!(concat!("../../../../docs/guides/", $lang, "/", $name, ".md")),
        }
    };
}

const SHELVES: [Shelf; 2] = [
    Shelf {
        lang: "zh",
        itself: "中文",
        reference: "接口文档",
        errors: "错误码",
        guides: [
            guide!("zh", "first-notice"),
            guide!("zh", "callbacks"),
            guide!("zh", "click-to-call"),
            guide!("zh", "campaigns"),
            guide!("zh", "phonekit"),
        ],
    },
    Shelf {
        lang: "en",
        itself: "English",
        reference: "API reference",
        errors: "Error codes",
        guides: [
            guide!("en", "first-notice"),
            guide!("en", "callbacks"),
            guide!("en", "click-to-call"),
            guide!("en", "campaigns"),
            guide!("en", "phonekit"),
        ],
    },
];

impl Guide {
    /// Its first line, the heading.
    fn title(&self) -> &'static str {
        self.text.lines().next().unwrap_or_default().trim_start_matches("# ")
    }
}

/// What is served below `/docs/guides`.
pub(super) fn routes() -> Route {
    Route::new().at("/", get(first)).at("/:lang/:name", get(one))
}

/// The first guide in the reader's language.
#[handler]
fn first(headers: &HeaderMap) -> Response {
    let shelf = &SHELVES[usize::from(language(headers) != Lang::Zh)];
    Response::builder()
        .status(StatusCode::SEE_OTHER)
        .header(LOCATION, format!("/docs/guides/{}/{}", shelf.lang, shelf.guides[0].name))
        .finish()
}

#[handler]
fn one(Path((lang, name)): Path<(String, String)>, app: Data<&App>) -> Response {
    let shelf = SHELVES.iter().find(|shelf| shelf.lang == lang);
    let found = shelf.and_then(|shelf| {
        Some((shelf, shelf.guides.iter().find(|guide| guide.name == name.trim_end_matches(".md"))?))
    });
    let Some((shelf, guide)) = found else {
        return StatusCode::NOT_FOUND.into();
    };
    Response::builder()
        .content_type("text/html; charset=utf-8")
        .header(CONTENT_SECURITY_POLICY, POLICY)
        .header(CACHE_CONTROL, "no-cache")
        .body(page(shelf, guide, &app.settings().public_url()))
}

fn page(shelf: &Shelf, guide: &Guide, url: &str) -> String {
    let mut links = String::new();
    for other in &shelf.guides {
        let here = if other.name == guide.name { " aria-current=\"page\"" } else { "" };
        let written = write!(links, "<a href=\"{}\"{here}>{}</a>", other.name, other.title());
        written.expect("a String takes all that is written");
    }
    let other = SHELVES.iter().find(|other| other.lang != shelf.lang).unwrap_or(shelf);
    // The text last: it may hold anything, and what comes after it would be looked for in it.
    [
        ("{lang}", shelf.lang),
        ("{title}", guide.title()),
        ("{links}", &links),
        ("{reference}", shelf.reference),
        ("{errors}", shelf.errors),
        ("{other}", other.lang),
        ("{other name}", other.itself),
        ("{name}", guide.name),
        ("{text}", &rendered(&guide.text.replace(PRINTED_URL, url))),
    ]
    .iter()
    .fold(include_str!("page.html").to_owned(), |page, (mark, text)| page.replace(mark, text))
}

fn rendered(markdown: &str) -> String {
    let events = Parser::new_ext(markdown, Options::ENABLE_TABLES).map(|event| match event {
        // In the repository a guide is a file.
        Event::Start(Tag::Link { link_type, dest_url, title, id }) => {
            let dest_url = CowStr::from(dest_url.trim_end_matches(".md").to_owned());
            Event::Start(Tag::Link { link_type, dest_url, title, id })
        }
        event => event,
    });
    let mut out = String::new();
    html::push_html(&mut out, events);
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_guide_is_a_page_with_this_servers_address() {
        for shelf in &SHELVES {
            for guide in &shelf.guides {
                let page = page(shelf, guide, "https://voice.example.com");
                assert!(page.contains(&format!("<h1>{}</h1>", guide.title())), "{}", guide.name);
                assert!(page.contains("https://voice.example.com"), "{}", guide.name);
                for left in [PRINTED_URL, "{text}", "{title}", "{other", ".md\""] {
                    assert!(!page.contains(left), "{} {}: {left}", shelf.lang, guide.name);
                }
            }
        }
    }

    /// What is pasted is the same in every language: commands, programs, answers.
    #[test]
    fn the_languages_show_the_same_code() {
        let blocks = |guide: &Guide| -> Vec<String> {
            guide.text.split("\n```").skip(1).step_by(2).map(str::to_owned).collect()
        };
        let [zh, en] = &SHELVES;
        for (zh, en) in zh.guides.iter().zip(&en.guides) {
            assert_eq!(zh.name, en.name);
            assert_eq!(blocks(zh), blocks(en), "{}", en.name);
        }
    }
}
