//! The guides at `/docs/guides`: the Markdown files in docs/guides and docs/zh/guides, rendered
//! with this server's address in their commands.

use std::fmt::Write as _;

use poem::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, LOCATION};
use poem::http::{HeaderMap, StatusCode};
use poem::web::{Data, Path};
use poem::{Response, Route, get, handler};
use pulldown_cmark::{CowStr, Event, Options, Parser, Tag, html};
use yunling_app::App;
use yunling_domain::Lang;

use super::language::user_language;

/// Forbids other hosts, inline code and framing.
pub(super) const CSP: &str = "default-src 'none'; style-src 'self'; script-src 'self'; \
                                 base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
/// The server address used in the Markdown files.
const PLACEHOLDER_URL: &str = "http://127.0.0.1:8080";

/// A guide in one language.
struct Guide {
    name: &'static str,
    text: &'static str,
}

/// A language with its URL code, native name, page labels and guides in reading order.
struct Locale {
    lang: &'static str,
    native_name: &'static str,
    reference_label: &'static str,
    errors_label: &'static str,
    guides: [Guide; 5],
}

macro_rules! guide {
    ($dir:literal, $name:literal) => {
        Guide {
            name: $name,
            text: include_str!(concat!("../../../../docs/", $dir, "/", $name, ".md")),
        }
    };
}

const LOCALES: [Locale; 2] = [
    Locale {
        lang: "zh",
        native_name: "中文",
        reference_label: "接口文档",
        errors_label: "错误码",
        guides: [
            guide!("zh/guides", "first-notice"),
            guide!("zh/guides", "callbacks"),
            guide!("zh/guides", "click-to-call"),
            guide!("zh/guides", "campaigns"),
            guide!("zh/guides", "phonekit"),
        ],
    },
    Locale {
        lang: "en",
        native_name: "English",
        reference_label: "API reference",
        errors_label: "Error codes",
        guides: [
            guide!("guides", "first-notice"),
            guide!("guides", "callbacks"),
            guide!("guides", "click-to-call"),
            guide!("guides", "campaigns"),
            guide!("guides", "phonekit"),
        ],
    },
];

impl Guide {
    /// Returns the heading on the first line.
    fn title(&self) -> &'static str {
        self.text.lines().next().unwrap_or_default().trim_start_matches("# ")
    }
}

/// Returns the routes under `/docs/guides`.
pub(super) fn routes() -> Route {
    Route::new().at("/", get(redirect_to_first)).at("/:lang/:name", get(serve_guide))
}

/// Redirects to the first guide in the user's language.
#[handler]
fn redirect_to_first(headers: &HeaderMap) -> Response {
    let locale = &LOCALES[usize::from(user_language(headers) != Lang::Zh)];
    Response::builder()
        .status(StatusCode::SEE_OTHER)
        .header(LOCATION, format!("/docs/guides/{}/{}", locale.lang, locale.guides[0].name))
        .finish()
}

#[handler]
fn serve_guide(Path((lang, name)): Path<(String, String)>, app: Data<&App>) -> Response {
    let locale = LOCALES.iter().find(|locale| locale.lang == lang);
    let found = locale.and_then(|locale| {
        Some((
            locale,
            locale.guides.iter().find(|guide| guide.name == name.trim_end_matches(".md"))?,
        ))
    });
    let Some((locale, guide)) = found else {
        return StatusCode::NOT_FOUND.into();
    };
    Response::builder()
        .content_type("text/html; charset=utf-8")
        .header(CONTENT_SECURITY_POLICY, CSP)
        .header(CACHE_CONTROL, "no-cache")
        .body(page(locale, guide, &app.settings().public_url()))
}

fn page(locale: &Locale, guide: &Guide, url: &str) -> String {
    let mut links = String::new();
    for other in &locale.guides {
        let aria_current = if other.name == guide.name { " aria-current=\"page\"" } else { "" };
        let result =
            write!(links, "<a href=\"{}\"{aria_current}>{}</a>", other.name, other.title());
        result.expect("writing to a String cannot fail");
    }
    let other = LOCALES.iter().find(|other| other.lang != locale.lang).unwrap_or(locale);
    // The text goes in last, because it may contain something that looks like a placeholder.
    [
        ("{lang}", locale.lang),
        ("{title}", guide.title()),
        ("{links}", &links),
        ("{reference}", locale.reference_label),
        ("{errors}", locale.errors_label),
        ("{other}", other.lang),
        ("{other name}", other.native_name),
        ("{name}", guide.name),
        ("{text}", &render_markdown(&guide.text.replace(PLACEHOLDER_URL, url))),
    ]
    .iter()
    .fold(include_str!("page.html").to_owned(), |page, (placeholder, text)| {
        page.replace(placeholder, text)
    })
}

fn render_markdown(markdown: &str) -> String {
    let events = Parser::new_ext(markdown, Options::ENABLE_TABLES).map(|event| match event {
        // Links between guides end in `.md` so that they work in the repository.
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
        for locale in &LOCALES {
            for guide in &locale.guides {
                let page = page(locale, guide, "https://voice.example.com");
                assert!(page.contains(&format!("<h1>{}</h1>", guide.title())), "{}", guide.name);
                assert!(page.contains("https://voice.example.com"), "{}", guide.name);
                for leftover in [PLACEHOLDER_URL, "{text}", "{title}", "{other", ".md\""] {
                    assert!(!page.contains(leftover), "{} {}: {leftover}", locale.lang, guide.name);
                }
            }
        }
    }

    /// Code blocks (commands, programs and responses) are the same in every language.
    #[test]
    fn the_languages_show_the_same_code() {
        let blocks = |guide: &Guide| -> Vec<String> {
            guide.text.split("\n```").skip(1).step_by(2).map(str::to_owned).collect()
        };
        let [zh, en] = &LOCALES;
        for (zh, en) in zh.guides.iter().zip(&en.guides) {
            assert_eq!(zh.name, en.name);
            assert_eq!(blocks(zh), blocks(en), "{}", en.name);
        }
    }
}
