//! The error type of API requests.

use super::types::{Envelope, Problem};
use crate::lang::t;

/// A problem reported by the API, or a failure to reach it.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Failure {
    pub problem: Problem,
    /// The raw response body, because some problems have extra members.
    pub body: String,
}

impl Failure {
    /// Builds a failure from an error response.
    pub fn from_response(status: u16, body: &str) -> Self {
        let problem = serde_json::from_str::<Problem>(body).unwrap_or_default();
        if problem.title.is_empty() {
            // The routes under /dev explain a bad request in plain text.
            if status == 400 && !body.starts_with('<') {
                return Self::new(t("请求无效", "Invalid request"), body);
            }
            let title = t("服务器响应异常", "Unexpected server response");
            return Self::new(title, &format!("HTTP {status}"));
        }
        Self { problem, body: body.to_owned() }
    }

    /// The server could not be reached.
    pub fn unreachable() -> Self {
        Self::new(
            t("无法连接服务器", "Cannot connect to the server"),
            t("请检查网络，然后重试。", "Check the network and try again."),
        )
    }

    /// Creates a failure that the console detected itself.
    pub fn new(title: &str, detail: &str) -> Self {
        let (title, detail) = (title.to_owned(), Some(detail.to_owned()));
        let problem = Problem { title, detail, ..Problem::default() };
        Self { problem, ..Self::default() }
    }

    /// Checks the code in an envelope of the public API, which returns HTTP 200 even on failure.
    pub fn check_envelope(envelope: Envelope) -> Result<Envelope, Self> {
        if envelope.status_code == "0" {
            return Ok(envelope);
        }
        let code = envelope.error_code.unwrap_or(envelope.status_code);
        Err(Self::from_call_error(code, &envelope.statusmsg, envelope.error_detail))
    }

    /// Builds a failure from an error of the public API. Its fixed English `message` is used only
    /// to find the field.
    pub fn from_call_error(error_code: String, message: &str, detail: Option<String>) -> Self {
        let detail = detail.unwrap_or_default();
        let is_path = |text: &str| text.bytes().all(|byte| byte.is_ascii_graphic());
        let path_and_detail = detail.split_once(": ").filter(|(path, _)| is_path(path));
        let path = message.strip_prefix("invalid ").or_else(|| message.strip_prefix("missing "));
        let path = path.or(path_and_detail.map(|(path, _)| path));
        let problem = Problem {
            field: path.and_then(|path| path.split(['[', '.']).next()).map(str::to_owned),
            title: t("呼叫请求被拒绝", "Call request rejected").to_owned(),
            detail: Some(path_and_detail.map_or(detail.as_str(), |(_, rest)| rest).to_owned()),
            error_code,
            ..Problem::default()
        };
        Self { problem, ..Self::default() }
    }

    /// Whether the problem has this error code.
    pub fn has_code(&self, code: &str) -> bool {
        self.problem.code == code
    }

    /// Whether the server was unreachable or returned a 5xx, so that a retry may succeed.
    pub fn is_transient(&self) -> bool {
        matches!(self.problem.status, 0 | 500..)
    }

    /// Returns the message for a form field, if the problem concerns that field.
    pub fn field_message(&self, field: &str) -> Option<String> {
        let problem_field = self.problem.field.as_deref()?;
        let last = problem_field.rsplit(['.', '/']).next().unwrap_or(problem_field);
        let is_match = problem_field == field
            || last == field
            || problem_field.starts_with(&format!("{field}["));
        is_match.then(|| self.message())
    }

    /// The problem's detail, or else its title.
    pub fn message(&self) -> String {
        self.problem
            .detail
            .clone()
            .filter(|detail| !detail.is_empty())
            .unwrap_or_else(|| self.problem.title.clone())
    }
}
