//! RFC 7617 Basic authorization for the public API (docs/spec/RESOLUTIONS.md, "authorization"):
//! `AccountSid:AccountToken`, where an API key may replace the token.

use std::net::IpAddr;

use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use base64::{Engine as _, alphabet};
use yunling_domain::AccountId;
use yunling_domain::error_code::{
    ACCOUNT_MISMATCH, ACCOUNT_SUSPENDED, ADDRESS_NOT_ALLOWED, UNAUTHORIZED,
};

use super::{Principal, Scopes};
use crate::config::snapshot::{ConfigSnapshot, Credential, CredentialKind};
use crate::secrets::PlainSecret;
use crate::{App, AppError};

/// Valid headers are about 100 characters long.
const MAX_HEADER_BYTES: usize = 2_048;

/// Accepts missing padding, which some customers' code omits.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// An authentication failure. The public API reports all of them as `-1`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum AuthFailure {
    /// No `Authorization` header.
    #[error("the Authorization header is missing: expected Basic Base64(AccountSid:AccountToken)")]
    Missing,
    /// Not Basic, not Base64, or no colon.
    #[error("the Authorization header is not Basic Base64(AccountSid:AccountToken)")]
    Malformed,
    /// Unknown account or wrong token. The error does not reveal which.
    #[error("account and token do not match")]
    Unknown,
    /// The path names another account.
    #[error("the account in the path does not match the Authorization header")]
    OtherAccount,
    /// The API key may not be used from this address.
    #[error("the API key's allowedAddresses do not include {}", describe_address(.0))]
    AddressNotAllowed(Option<IpAddr>),
    #[error("the account is suspended")]
    Suspended,
}

fn describe_address(address: &Option<IpAddr>) -> String {
    address.map_or_else(|| "an unknown address".to_owned(), |address| address.to_string())
}

impl From<AuthFailure> for AppError {
    fn from(failure: AuthFailure) -> Self {
        let code = match failure {
            AuthFailure::Missing | AuthFailure::Malformed | AuthFailure::Unknown => UNAUTHORIZED,
            AuthFailure::OtherAccount => ACCOUNT_MISMATCH,
            AuthFailure::AddressNotAllowed(_) => ADDRESS_NOT_ALLOWED,
            AuthFailure::Suspended => ACCOUNT_SUSPENDED,
        };
        Self::new(code).with_detail(failure.to_string())
    }
}

/// Authenticates an `Authorization` header from `address` for the account in the request path.
///
/// # Errors
/// [`AuthFailure`].
pub fn authenticate_basic(
    app: &App,
    header: Option<&str>,
    path_account: &str,
    address: Option<IpAddr>,
) -> Result<Principal, AuthFailure> {
    let (user, token) = user_and_token(header.ok_or(AuthFailure::Missing)?)?;
    let config = app.config();
    let credential = app
        .keyring()
        .all_hashes(&token)
        .find_map(|hash| config.credential(&hash))
        .filter(|credential| credential.account.as_str() == user)
        .ok_or(AuthFailure::Unknown)?;
    if path_account != user {
        return Err(AuthFailure::OtherAccount);
    }
    Principal::from_credential(&config, credential, address)
}

impl Principal {
    /// Returns the principal for a credential presented from `address`. Every API calls this, so
    /// that a credential's restrictions apply to all of them.
    ///
    /// # Errors
    /// `AddressNotAllowed`; `Suspended`; `Unknown` if the account does not exist.
    pub fn from_credential(
        config: &ConfigSnapshot,
        credential: &Credential,
        address: Option<IpAddr>,
    ) -> Result<Self, AuthFailure> {
        // Checked first, so that a disallowed address learns nothing about the account.
        if !credential.allowed_addresses.allows(address) {
            return Err(AuthFailure::AddressNotAllowed(address));
        }
        let account = config.account(&credential.account).ok_or(AuthFailure::Unknown)?;
        if account.suspended {
            return Err(AuthFailure::Suspended);
        }
        let scopes = match &credential.kind {
            CredentialKind::Token => Scopes::All,
            CredentialKind::ApiKey(scopes) => Scopes::Only(scopes.clone()),
        };
        Ok(Self { account: account.id.clone(), credential: credential.id.clone(), scopes })
    }
}

/// Returns the user and token of a Basic header, or `None` if it is malformed.
pub(crate) fn parse_basic(header: &str) -> Option<(String, PlainSecret)> {
    user_and_token(header).ok()
}

/// Returns the account and credential ID of a token or API key.
pub(crate) fn find_credential(app: &App, token: &PlainSecret) -> Option<(AccountId, String)> {
    let config = app.config();
    let credential = app.keyring().all_hashes(token).find_map(|hash| config.credential(&hash))?;
    Some((credential.account.clone(), credential.id.to_string()))
}

/// Trims spaces around the scheme and both halves. The scheme is case-insensitive.
fn user_and_token(header: &str) -> Result<(String, PlainSecret), AuthFailure> {
    let header = header.trim();
    if header.len() > MAX_HEADER_BYTES {
        return Err(AuthFailure::Malformed);
    }
    let (scheme, encoded) = header.split_once(char::is_whitespace).ok_or(AuthFailure::Malformed)?;
    if !scheme.eq_ignore_ascii_case("basic") {
        return Err(AuthFailure::Malformed);
    }
    let bytes = BASE64.decode(encoded.trim()).map_err(|_| AuthFailure::Malformed)?;
    let text = String::from_utf8(bytes).map_err(|_| AuthFailure::Malformed)?;
    let (user, token) = text.split_once(':').ok_or(AuthFailure::Malformed)?;
    Ok((user.trim().to_owned(), PlainSecret::new(token.trim())))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::accounts;
    use crate::auth::{ManageKeys, Operator, ReadCalls, Scope, SendNotices};
    use crate::testing::fakes::{ACCOUNT, TENANT, TOKEN, World};

    fn authenticate(world: &World, header: &str, account: &str) -> Result<Principal, AuthFailure> {
        authenticate_basic(&world.app, Some(header), account, None)
    }

    #[test]
    fn parses_headers_leniently() {
        let encode = |text: &str| base64::engine::general_purpose::STANDARD.encode(text);
        let plain = encode("sid:token");
        let cases = [
            format!("Basic {plain}"),
            format!("basic {plain}"),
            format!("  BASIC   {plain}  "),
            format!("Basic {}", encode(" sid : token ")),
            format!("Basic {}", encode("sid:token ").trim_end_matches('=')),
        ];
        for header in &cases {
            let parsed = user_and_token(header);
            assert_eq!(parsed, Ok(("sid".to_owned(), PlainSecret::new("token"))), "{header:?}");
        }
        assert_eq!(
            user_and_token(&format!("Basic {}", encode("sid:a:b"))),
            Ok(("sid".into(), PlainSecret::new("a:b")))
        );
        let malformed = [
            "",
            "Basic",
            "Basic ",
            "Bearer abc",
            "Basic ???",
            &plain,
            &format!("Basic {}", encode("sid")),
        ];
        for header in malformed {
            assert_eq!(user_and_token(header), Err(AuthFailure::Malformed), "{header:?}");
        }
    }

    fn header(user: &str, token: &str) -> String {
        format!(
            "Basic {}",
            base64::engine::general_purpose::STANDARD.encode(format!("{user}:{token}"))
        )
    }

    #[tokio::test]
    async fn accepts_only_the_accounts_own_credentials() {
        let world = World::open().await;
        let token = |user: &str, token: &str, path: &str| {
            authenticate(&world, &header(user, token), path).map(|principal| principal.scopes)
        };
        assert_eq!(token(ACCOUNT, TOKEN, ACCOUNT), Ok(Scopes::All));
        assert_eq!(token(ACCOUNT, TOKEN, "other"), Err(AuthFailure::OtherAccount));
        assert_eq!(token("other", TOKEN, "other"), Err(AuthFailure::Unknown));
        assert_eq!(token(ACCOUNT, "", ACCOUNT), Err(AuthFailure::Unknown));
        assert_eq!(token("nobody", TOKEN, "nobody"), Err(AuthFailure::Unknown));
        assert_eq!(authenticate_basic(&world.app, None, ACCOUNT, None), Err(AuthFailure::Missing));

        let suspended = TENANT.replace("    name: Demo", "    name: Demo\n    status: suspended");
        world.apply(&suspended).await.unwrap();
        assert_eq!(token(ACCOUNT, TOKEN, ACCOUNT), Err(AuthFailure::Suspended));
    }

    #[tokio::test]
    async fn an_api_key_has_its_scopes_until_revoked() {
        let world = World::open().await;
        let scopes = [Scope::SendNotices].into();
        let issued =
            accounts::issue_api_key(&world.app, &world.principal(), "ci", &scopes, &[], None).await;
        let issued = issued.unwrap().outcome;
        let login = header(ACCOUNT, issued.key.expose());
        let principal = authenticate(&world, &login, ACCOUNT).unwrap();
        assert!(principal.grant::<SendNotices>().is_ok());
        let error = principal.grant::<ReadCalls>().unwrap_err();
        assert_eq!(error.code.name, "scope_missing");
        let foreign = header("other", issued.key.expose());
        assert_eq!(authenticate(&world, &foreign, "other"), Err(AuthFailure::Unknown));

        accounts::revoke_api_key(&world.app, &world.principal(), &issued.id).await.unwrap();
        assert_eq!(authenticate(&world, &login, ACCOUNT), Err(AuthFailure::Unknown));
        let other =
            Operator::authenticated("test").in_account::<ManageKeys>(AccountId::new("other"));
        let error = accounts::revoke_api_key(&world.app, &other, &issued.id).await.unwrap_err();
        assert_eq!(error.code.name, "not_found");
    }

    #[tokio::test]
    async fn a_key_works_only_from_allowed_addresses() {
        let world = World::open().await;
        let scopes = [Scope::SendNotices, Scope::ManageKeys].into();
        let office = ["203.0.113.0/24".to_owned()];
        let principal = world.principal();
        let key =
            accounts::issue_api_key(&world.app, &principal, "office", &scopes, &office, None).await;
        let login = header(ACCOUNT, key.unwrap().outcome.key.expose());
        let from = |address: Option<&str>| {
            let address = address.map(|address| address.parse().unwrap());
            authenticate_basic(&world.app, Some(&login), ACCOUNT, address)
        };
        let error = AppError::from(from(Some("198.51.100.7")).unwrap_err());
        assert_eq!(error.code, ADDRESS_NOT_ALLOWED);
        assert!(error.detail.ends_with("do not include 198.51.100.7"), "{error}");
        assert_eq!(from(None), Err(AuthFailure::AddressNotAllowed(None)));

        let office_key = from(Some("203.0.113.9")).unwrap().grant::<ManageKeys>().unwrap();
        let desk = ["203.0.113.9".to_owned()];
        let cases: [(&[String], bool); 3] = [(&desk, true), (&office, true), (&[], false)];
        for (addresses, is_issued) in cases {
            let issued =
                accounts::issue_api_key(&world.app, &office_key, "x", &scopes, addresses, None)
                    .await;
            assert_eq!(issued.is_ok(), is_issued, "{addresses:?}");
        }
    }
}
