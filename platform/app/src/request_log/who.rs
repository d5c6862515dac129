//! Whose request it was, by what it showed. Asked once more here, so that the log needs nothing of
//! those who let requests in.

use crate::App;
use crate::accounts::browser_token;
use crate::auth::{credential_of, user_of};
use crate::secrets::Plain;
use yunling_domain::AccountId;

/// A program of an account.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Caller {
    pub(super) account: AccountId,
    /// Absent where it was not valid.
    pub(super) credential: Option<String>,
}

/// Nothing for people, for the platform's operator, and for whoever names no account of ours.
pub(super) fn made(app: &App, authorization: Option<&Plain>, path: &str) -> Option<Caller> {
    let directory = app.directory();
    // What shows a wrong token is the account's business too: its own program may do so.
    let unproven = |account: AccountId| {
        directory.account(&account)?;
        Some(Caller { account, credential: None })
    };
    let (of_path, application) = place(path);
    let Some(header) = authorization.map(Plain::expose) else {
        return of_path.and_then(unproven);
    };
    if let Some((user, token)) = user_of(header) {
        return match credential_of(app, &token).filter(|(account, _)| account.as_str() == user) {
            Some((account, credential)) => Some(Caller { account, credential: Some(credential) }),
            None => unproven(AccountId::new(user)),
        };
    }
    let token = header.trim().split_once(char::is_whitespace)?.1.trim();
    if token.starts_with(browser_token::PREFIX) {
        let (account, application) = (of_path?, application.unwrap_or_default());
        let page = browser_token::check(app, token, account.as_str(), &application).ok();
        return match page {
            Some((known, _)) => {
                Some(Caller { account, credential: Some(known.credential.to_string()) })
            }
            None => unproven(account),
        };
    }
    let (account, credential) = credential_of(app, &Plain::new(token))?;
    Some(Caller { account, credential: Some(credential) })
}

/// The account and the application that a path of the published surface names.
fn place(path: &str) -> (Option<AccountId>, Option<String>) {
    let path = path.split('?').next().unwrap_or_default();
    let mut parts = path.split('/').skip_while(|part| *part != "Accounts").skip(1);
    let account = parts.next().map(AccountId::new);
    let application = (parts.next() == Some("Applications")).then(|| parts.next()).flatten();
    (account, application.map(str::to_owned))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::fakes::{ACCOUNT, TOKEN, World};
    use base64::Engine as _;

    #[tokio::test]
    async fn programs_are_known_and_people_are_not() {
        let world = World::open().await;
        let basic = |user: &str, token: &str| {
            let text = format!("{user}:{token}");
            format!("Basic {}", base64::engine::general_purpose::STANDARD.encode(text))
        };
        let own = format!("/v1/Accounts/{ACCOUNT}/VoiceNotices?x=1");
        for (header, path, account, is_known) in [
            (Some(basic(ACCOUNT, TOKEN)), "/api/v1/calls", Some(ACCOUNT), true),
            (Some(basic(ACCOUNT, "wrong")), own.as_str(), Some(ACCOUNT), false),
            (Some(basic("nobody", TOKEN)), "/api/v1/calls", None, false),
            (None, own.as_str(), Some(ACCOUNT), false),
            (None, "/api/v1/calls", None, false),
            (Some(format!("Bearer {TOKEN}")), "/api/v1/calls", Some(ACCOUNT), true),
            (Some("Bearer eyJhbGciOi.J9.x".to_owned()), "/api/v1/calls", None, false),
        ] {
            let header = header.map(|header| Plain::new(&header));
            let found = made(&world.app, header.as_ref(), path);
            let found = found.map(|one| (one.account.to_string(), one.credential.is_some()));
            assert_eq!(found, account.map(|account| (account.to_owned(), is_known)), "{path}");
        }
        let (account, application) = place("/Accounts/a/Applications/b/ctc/Conversations?x");
        assert_eq!((account.unwrap().as_str(), application.as_deref()), ("a", Some("b")));
    }
}
