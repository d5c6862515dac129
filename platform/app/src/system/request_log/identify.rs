//! Attributes a request to an account. Credentials are checked again here, so that the log is
//! independent of the authentication layer.

use yunling_domain::AccountId;

use crate::App;
use crate::accounts::browser_token;
use crate::auth::{find_credential, parse_basic};
use crate::secrets::PlainSecret;

/// An account's API client.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct ApiClient {
    pub(super) account: AccountId,
    /// `None` if the credential was invalid.
    pub(super) credential: Option<String>,
}

/// Returns `None` for console users, the platform operator, and requests that name no known
/// account.
pub(super) fn identify_client(
    app: &App,
    authorization: Option<&PlainSecret>,
    path: &str,
) -> Option<ApiClient> {
    let config = app.config();
    // Requests with a wrong token are logged too, because the account's own client may have sent
    // them.
    let unauthenticated = |account: AccountId| {
        config.account(&account)?;
        Some(ApiClient { account, credential: None })
    };
    let (path_account, application) = ids_in_path(path);
    let Some(header) = authorization.map(PlainSecret::expose) else {
        return path_account.and_then(unauthenticated);
    };
    if let Some((user, token)) = parse_basic(header) {
        return match find_credential(app, &token).filter(|(account, _)| account.as_str() == user) {
            Some((account, credential)) => {
                Some(ApiClient { account, credential: Some(credential) })
            }
            None => unauthenticated(AccountId::new(user)),
        };
    }
    let token = header.trim().split_once(char::is_whitespace)?.1.trim();
    if token.starts_with(browser_token::PREFIX) {
        let (account, application) = (path_account?, application.unwrap_or_default());
        let authenticated =
            browser_token::authenticate(app, token, account.as_str(), &application).ok();
        return match authenticated {
            Some((principal, _)) => {
                Some(ApiClient { account, credential: Some(principal.credential.to_string()) })
            }
            None => unauthenticated(account),
        };
    }
    let (account, credential) = find_credential(app, &PlainSecret::new(token))?;
    Some(ApiClient { account, credential: Some(credential) })
}

/// Extracts the account and application from a path of the public API.
fn ids_in_path(path: &str) -> (Option<AccountId>, Option<String>) {
    let path = path.split('?').next().unwrap_or_default();
    let mut segments = path.split('/').skip_while(|segment| *segment != "Accounts").skip(1);
    let account = segments.next().map(AccountId::new);
    let application = (segments.next() == Some("Applications")).then(|| segments.next()).flatten();
    (account, application.map(str::to_owned))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use base64::Engine as _;

    use super::*;
    use crate::testing::fakes::{ACCOUNT, TOKEN, World};

    #[tokio::test]
    async fn identifies_api_clients_but_not_console_users() {
        let world = World::open().await;
        let basic = |user: &str, token: &str| {
            let text = format!("{user}:{token}");
            format!("Basic {}", base64::engine::general_purpose::STANDARD.encode(text))
        };
        let account_path = format!("/v1/Accounts/{ACCOUNT}/VoiceNotices?x=1");
        for (header, path, account, has_credential) in [
            (Some(basic(ACCOUNT, TOKEN)), "/api/v1/calls", Some(ACCOUNT), true),
            (Some(basic(ACCOUNT, "wrong")), account_path.as_str(), Some(ACCOUNT), false),
            (Some(basic("nobody", TOKEN)), "/api/v1/calls", None, false),
            (None, account_path.as_str(), Some(ACCOUNT), false),
            (None, "/api/v1/calls", None, false),
            (Some(format!("Bearer {TOKEN}")), "/api/v1/calls", Some(ACCOUNT), true),
            (Some("Bearer eyJhbGciOi.J9.x".to_owned()), "/api/v1/calls", None, false),
        ] {
            let header = header.map(|header| PlainSecret::new(&header));
            let found = identify_client(&world.app, header.as_ref(), path);
            let found =
                found.map(|client| (client.account.to_string(), client.credential.is_some()));
            assert_eq!(
                found,
                account.map(|account| (account.to_owned(), has_credential)),
                "{path}"
            );
        }
        let (account, application) = ids_in_path("/Accounts/a/Applications/b/ctc/Conversations?x");
        assert_eq!((account.unwrap().as_str(), application.as_deref()), ("a", Some("b")));
    }
}
