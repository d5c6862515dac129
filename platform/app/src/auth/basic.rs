//! RFC 7617 Basic authorization of the published surface (RESOLUTIONS.md, "authorization"):
//! `AccountSid:AccountToken`, where an API key may stand in the token's place.

use super::{Principal, Scopes};
use crate::config::directory::{Credential, CredentialKind, Directory};
use crate::secrets::Plain;
use crate::{App, AppError};
use base64::Engine as _;
use base64::alphabet;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use std::net::IpAddr;
use yunling_domain::AccountId;
use yunling_domain::error_code::{
    ACCOUNT_MISMATCH, ACCOUNT_SUSPENDED, ADDRESS_NOT_ALLOWED, UNAUTHORIZED,
};

/// A header may be this long; ours have about a hundred characters.
const MAX_HEADER_BYTES: usize = 2_048;

/// Base64 whose padding may be missing, as some customers' code writes it.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// Why nobody was authenticated. Every one of them is `-1` on the published surface.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum AuthFailure {
    /// No `Authorization` header.
    #[error("the Authorization header is missing: expected Basic Base64(AccountSid:AccountToken)")]
    Missing,
    /// Not Basic, not Base64, or no colon in it.
    #[error("the Authorization header is not Basic Base64(AccountSid:AccountToken)")]
    Malformed,
    /// No such account, or not its token. Which of the two is not told.
    #[error("account and token do not match")]
    Unknown,
    /// The path names another account.
    #[error("the account in the path does not match the Authorization header")]
    OtherAccount,
    /// The API key may not be used from this address.
    #[error("the API key's allowedAddresses do not include {}", seen(.0))]
    Elsewhere(Option<IpAddr>),
    /// The account is suspended.
    #[error("the account is suspended")]
    Suspended,
}

fn seen(address: &Option<IpAddr>) -> String {
    address.map_or_else(|| "an unknown address".to_owned(), |address| address.to_string())
}

impl From<AuthFailure> for AppError {
    fn from(failure: AuthFailure) -> Self {
        let code = match failure {
            AuthFailure::Missing | AuthFailure::Malformed | AuthFailure::Unknown => UNAUTHORIZED,
            AuthFailure::OtherAccount => ACCOUNT_MISMATCH,
            AuthFailure::Elsewhere(_) => ADDRESS_NOT_ALLOWED,
            AuthFailure::Suspended => ACCOUNT_SUSPENDED,
        };
        Self::new(code).with_detail(failure.to_string())
    }
}

/// Who sent this `Authorization` header from `address`, for this account of the path.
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
    let directory = app.directory();
    let credential = app
        .keyring()
        .hashes_of(&token)
        .find_map(|hash| directory.credential(&hash))
        .filter(|credential| credential.account.as_str() == user)
        .ok_or(AuthFailure::Unknown)?;
    if path_account != user {
        return Err(AuthFailure::OtherAccount);
    }
    Principal::showing(&directory, credential, address)
}

impl Principal {
    /// Who shows this credential from `address`. Every surface asks here, so that what binds a credential
    /// binds it on all of them.
    ///
    /// # Errors
    /// `Elsewhere`, `Suspended`; `Unknown` where its account is gone.
    pub fn showing(
        directory: &Directory,
        credential: &Credential,
        address: Option<IpAddr>,
    ) -> Result<Self, AuthFailure> {
        // Told first: from there nobody learns anything of the account.
        if !credential.allowed_addresses.include(address) {
            return Err(AuthFailure::Elsewhere(address));
        }
        let account = directory.account(&credential.account).ok_or(AuthFailure::Unknown)?;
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

/// The user and the token of a Basic header; nothing where it is none.
pub(crate) fn user_of(header: &str) -> Option<(String, Plain)> {
    user_and_token(header).ok()
}

/// The token or API key that this is: its account and its name.
pub(crate) fn credential_of(app: &App, token: &Plain) -> Option<(AccountId, String)> {
    let directory = app.directory();
    let found = app.keyring().hashes_of(token).find_map(|hash| directory.credential(&hash))?;
    Some((found.account.clone(), found.id.to_string()))
}

/// Spaces are trimmed round the scheme and both halves; the scheme's case does not matter.
fn user_and_token(header: &str) -> Result<(String, Plain), AuthFailure> {
    let header = header.trim();
    if header.len() > MAX_HEADER_BYTES {
        return Err(AuthFailure::Malformed);
    }
    let (scheme, digits) = header.split_once(char::is_whitespace).ok_or(AuthFailure::Malformed)?;
    if !scheme.eq_ignore_ascii_case("basic") {
        return Err(AuthFailure::Malformed);
    }
    let bytes = BASE64.decode(digits.trim()).map_err(|_| AuthFailure::Malformed)?;
    let text = String::from_utf8(bytes).map_err(|_| AuthFailure::Malformed)?;
    let (user, token) = text.split_once(':').ok_or(AuthFailure::Malformed)?;
    Ok((user.trim().to_owned(), Plain::new(token.trim())))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::accounts;
    use crate::auth::{ManageKeys, Operator, ReadCalls, Scope, SendNotices};
    use crate::fakes::{ACCOUNT, TENANT, TOKEN, World};

    fn authenticate(world: &World, header: &str, account: &str) -> Result<Principal, AuthFailure> {
        authenticate_basic(&world.app, Some(header), account, None)
    }

    #[test]
    fn headers_are_read_as_generously_as_the_misprints_need() {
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
            let read = user_and_token(header);
            assert_eq!(read, Ok(("sid".to_owned(), Plain::new("token"))), "{header:?}");
        }
        assert_eq!(
            user_and_token(&format!("Basic {}", encode("sid:a:b"))),
            Ok(("sid".into(), Plain::new("a:b")))
        );
        let refused = [
            "",
            "Basic",
            "Basic ",
            "Bearer abc",
            "Basic ???",
            &plain,
            &format!("Basic {}", encode("sid")),
        ];
        for header in refused {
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
    async fn only_an_accounts_own_credentials_open_it() {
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
    async fn an_api_key_may_do_what_its_scopes_say_until_it_is_revoked() {
        let world = World::open().await;
        let scopes = [Scope::SendNotices].into();
        let minted =
            accounts::mint_api_key(&world.app, &world.caller(), "ci", &scopes, &[], None).await;
        let minted = minted.unwrap().outcome;
        let login = header(ACCOUNT, minted.key.expose());
        let principal = authenticate(&world, &login, ACCOUNT).unwrap();
        assert!(principal.grant::<SendNotices>().is_ok());
        let refusal = principal.grant::<ReadCalls>().unwrap_err();
        assert_eq!(refusal.code.name, "scope_missing");
        let foreign = header("other", minted.key.expose());
        assert_eq!(authenticate(&world, &foreign, "other"), Err(AuthFailure::Unknown));

        accounts::revoke_api_key(&world.app, &world.caller(), &minted.id).await.unwrap();
        assert_eq!(authenticate(&world, &login, ACCOUNT), Err(AuthFailure::Unknown));
        let other = Operator::proven("test").in_account::<ManageKeys>(AccountId::new("other"));
        let refusal = accounts::revoke_api_key(&world.app, &other, &minted.id).await.unwrap_err();
        assert_eq!(refusal.code.name, "not_found");
    }

    #[tokio::test]
    async fn a_key_works_only_from_where_it_may() {
        let world = World::open().await;
        let scopes = [Scope::SendNotices, Scope::ManageKeys].into();
        let office = ["203.0.113.0/24".to_owned()];
        let own = world.caller();
        let key = accounts::mint_api_key(&world.app, &own, "office", &scopes, &office, None).await;
        let login = header(ACCOUNT, key.unwrap().outcome.key.expose());
        let from = |address: Option<&str>| {
            let address = address.map(|address| address.parse().unwrap());
            authenticate_basic(&world.app, Some(&login), ACCOUNT, address)
        };
        let refusal = AppError::from(from(Some("198.51.100.7")).unwrap_err());
        assert_eq!(refusal.code, ADDRESS_NOT_ALLOWED);
        assert!(refusal.detail.ends_with("do not include 198.51.100.7"), "{refusal}");
        assert_eq!(from(None), Err(AuthFailure::Elsewhere(None)));

        let caller = from(Some("203.0.113.9")).unwrap().grant::<ManageKeys>().unwrap();
        let desk = ["203.0.113.9".to_owned()];
        let cases: [(&[String], bool); 3] = [(&desk, true), (&office, true), (&[], false)];
        for (addresses, is_minted) in cases {
            let minted =
                accounts::mint_api_key(&world.app, &caller, "x", &scopes, addresses, None).await;
            assert_eq!(minted.is_ok(), is_minted, "{addresses:?}");
        }
    }
}
