//! The user identity from an OpenID Connect provider's ID token and UserInfo response.

use serde::Deserialize;
use serde_json::Value;
use yunling_domain::error_code::PROVIDER_REFUSED;

use crate::AppError;
use crate::config::documents::Email;
use crate::config::settings::OidcProvider;

/// Limit on `sub` (OpenID Connect Core 1.0 §2).
const MAX_SUBJECT_BYTES: usize = 255;

/// The user's claims in an ID token or a UserInfo response.
#[derive(Debug, Deserialize)]
pub struct UserClaims {
    sub: Option<String>,
    email: Option<String>,
    email_verified: Option<Value>,
    /// Microsoft Entra's "email domain owner verified".
    xms_edov: Option<Value>,
}

impl UserClaims {
    /// Whether the address is verified, or `None` if no claim covers it. A denial outweighs a
    /// confirmation.
    fn verified(&self) -> Option<bool> {
        // Some providers send booleans as strings.
        let is_true = |claim: &Value| {
            claim.as_bool() == Some(true) || matches!(claim.as_str(), Some("true" | "True" | "1"))
        };
        self.email_verified.iter().chain(&self.xms_edov).map(is_true).reduce(|a, b| a && b)
    }

    fn address(&self) -> Option<String> {
        let address = self.email.as_deref()?.parse::<Email>().ok()?.to_string();
        // No provider can vouch for an agent number.
        crate::accounts::users::login_number(&address).is_none().then_some(address)
    }
}

/// The user that a valid ID token names.
#[derive(Debug)]
pub struct Identity {
    subject: String,
    email: Option<String>,
    verified: Option<bool>,
}

impl Identity {
    pub(super) fn new(claims: UserClaims) -> Result<Self, AppError> {
        let (email, verified) = (claims.address(), claims.verified());
        let is_valid = |sub: &String| {
            (1..=MAX_SUBJECT_BYTES).contains(&sub.len()) && !sub.contains(char::is_control)
        };
        let subject = claims.sub.filter(is_valid);
        let subject = subject.ok_or_else(|| provider_refused("the ID token has no valid `sub`"))?;
        Ok(Self { subject, email, verified })
    }

    /// Whether the ID token lacks claims that UserInfo may have (OpenID Connect Core 1.0 §5.4).
    pub fn is_incomplete(&self, provider: &OidcProvider) -> bool {
        self.email.is_none() || (self.verified.is_none() && !provider.trust_email)
    }

    /// Fills in the missing claims from a UserInfo response.
    ///
    /// # Errors
    /// `PROVIDER_REFUSED`: the response has another subject (OpenID Connect Core 1.0 §5.3.2).
    pub fn complete(&mut self, info: &UserClaims) -> Result<(), AppError> {
        if info.sub.as_deref() != Some(self.subject.as_str()) {
            return Err(provider_refused("UserInfo and the ID token differ in `sub`"));
        }
        // Verification applies only to the address that it came with.
        let address = info.address();
        if self.email.is_none() || self.email == address {
            self.email = address;
            if self.verified != Some(false) {
                self.verified = info.verified();
            }
        }
        Ok(())
    }

    pub(super) fn subject(&self) -> &str {
        &self.subject
    }

    pub(super) fn verified_email(&self, provider: &OidcProvider) -> Result<String, AppError> {
        let email = self.email.clone();
        let email = email.ok_or_else(|| provider_refused("the provider sent no valid `email`"))?;
        if !self.verified.unwrap_or(provider.trust_email) {
            return Err(provider_refused(&format!(
                "the provider has not verified the address {email}"
            )));
        }
        Ok(email)
    }
}

pub(super) fn provider_refused(detail: &str) -> AppError {
    AppError::new(PROVIDER_REFUSED).with_detail(detail)
}
