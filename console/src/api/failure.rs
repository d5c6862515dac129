//! Why a request came to nothing.

use super::types::{Envelope, Problem};
use crate::lang::t;

/// A problem as the API told it, or that it could not be reached.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Failure {
    pub problem: Problem,
    /// The answer as it came: some problems have members of their own.
    pub body: String,
}

impl Failure {
    /// Of an answer that is none.
    pub fn of_answer(status: u16, body: &str) -> Self {
        let problem = serde_json::from_str::<Problem>(body).unwrap_or_default();
        if problem.title.is_empty() {
            // The routes under /dev explain a bad request in plain text.
            if status == 400 && !body.starts_with('<') {
                return Self::told(t("请求无效", "Invalid request"), body);
            }
            let title = t("服务器响应异常", "Unexpected server response");
            return Self::told(title, &format!("HTTP {status}"));
        }
        Self { problem, body: body.to_owned() }
    }

    /// The server was not reached.
    pub fn unreachable() -> Self {
        Self::told(
            t("无法连接服务器", "Cannot connect to the server"),
            t("请检查网络，然后重试。", "Check the network and try again."),
        )
    }

    /// What the console itself has found wrong.
    pub fn told(title: &str, detail: &str) -> Self {
        let (title, detail) = (title.to_owned(), Some(detail.to_owned()));
        let problem = Problem { title, detail, ..Problem::default() };
        Self { problem, ..Self::default() }
    }

    /// The published surface answers 200 and tells failure by its code.
    pub fn of_envelope(answer: Envelope) -> Result<Envelope, Self> {
        if answer.status_code == "0" {
            return Ok(answer);
        }
        let code = answer.error_code.unwrap_or(answer.status_code);
        Err(Self::of_call(code, &answer.statusmsg, answer.error_detail))
    }

    /// A refusal of the published API. Its fixed English `message` is used only to find the field.
    pub fn of_call(error_code: String, message: &str, detail: Option<String>) -> Self {
        let detail = detail.unwrap_or_default();
        let is_path = |text: &str| text.bytes().all(|byte| byte.is_ascii_graphic());
        let named = detail.split_once(": ").filter(|(path, _)| is_path(path));
        let path = message.strip_prefix("invalid ").or_else(|| message.strip_prefix("missing "));
        let path = path.or(named.map(|(path, _)| path));
        let problem = Problem {
            field: path.and_then(|path| path.split(['[', '.']).next()).map(str::to_owned),
            title: t("呼叫请求被拒绝", "Call request rejected").to_owned(),
            detail: Some(named.map_or(detail.as_str(), |(_, rest)| rest).to_owned()),
            error_code,
            ..Problem::default()
        };
        Self { problem, ..Self::default() }
    }

    /// The row of the table of errors, for asking which it was.
    pub fn is(&self, code: &str) -> bool {
        self.problem.code == code
    }

    /// Whether the server was not reached or could not answer: in a moment it may.
    pub fn is_passing(&self) -> bool {
        matches!(self.problem.status, 0 | 500..)
    }

    /// What to say of a form's field, if the problem is about that field.
    pub fn about(&self, field: &str) -> Option<String> {
        let named = self.problem.field.as_deref()?;
        let last = named.rsplit(['.', '/']).next().unwrap_or(named);
        let is_it = named == field || last == field || named.starts_with(&format!("{field}["));
        is_it.then(|| self.text())
    }

    /// The most exact words that there are.
    pub fn text(&self) -> String {
        self.problem
            .detail
            .clone()
            .filter(|detail| !detail.is_empty())
            .unwrap_or_else(|| self.problem.title.clone())
    }
}
