//! The signed-in user.

use poem::web::Data;
use poem_openapi::payload::Json;
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::accounts::sign_in;
use yunling_app::config::documents::Role;

use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::UserPrincipal;
use crate::api::tags::Tags;

/// A user role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "Role", rename_all = "snake_case")]
pub(crate) enum RoleName {
    /// Runs the platform.
    Operator,
    /// Full access to the account and its sub-accounts.
    Owner,
    /// Full access to the account, except sub-accounts.
    Admin,
    /// Reads calls, recordings, callbacks and settings.
    Analyst,
    /// An analyst who can also place calls and see all numbers.
    Supervisor,
    /// Places calls.
    Agent,
}

impl From<Role> for RoleName {
    fn from(role: Role) -> Self {
        match role {
            Role::Operator => Self::Operator,
            Role::Owner => Self::Owner,
            Role::Admin => Self::Admin,
            Role::Analyst => Self::Analyst,
            Role::Supervisor => Self::Supervisor,
            Role::Agent => Self::Agent,
        }
    }
}

impl From<RoleName> for Role {
    fn from(role: RoleName) -> Self {
        match role {
            RoleName::Operator => Self::Operator,
            RoleName::Owner => Self::Owner,
            RoleName::Admin => Self::Admin,
            RoleName::Analyst => Self::Analyst,
            RoleName::Supervisor => Self::Supervisor,
            RoleName::Agent => Self::Agent,
        }
    }
}

/// An account's name.
#[derive(Debug, Object)]
struct AccountName {
    sid: String,
    name: String,
}

/// A signed-in user.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(crate) struct Me {
    email: String,
    name: Option<String>,
    role: RoleName,
    /// Whether two-factor authentication is on.
    second_factor: bool,
    /// The user's account. Absent for operators, who select one with `Yunling-Account`.
    account: Option<AccountName>,
    /// The time zone of the 14-digit timestamps in call records, such as `Asia/Shanghai`.
    zone: String,
    /// The user's scopes in the account.
    scopes: Vec<String>,
}

impl From<&sign_in::Me> for Me {
    fn from(me: &sign_in::Me) -> Self {
        let account = me.account.clone();
        Self {
            email: me.email.clone(),
            name: me.name.clone(),
            role: me.role.into(),
            second_factor: me.second_factor,
            account: account.map(|(sid, name)| AccountName { sid: sid.to_string(), name }),
            zone: me.zone.to_owned(),
            scopes: me.scopes.iter().map(ToString::to_string).collect(),
        }
    }
}

pub(crate) struct MeApi;

#[OpenApi]
impl MeApi {
    /// Get the current user
    ///
    /// Returns the signed-in user with their current role and scopes.
    #[oai(path = "/api/v1/me", method = "get", operation_id = "getMe", tag = "Tags::SignIn")]
    async fn get_me(&self, principal: UserPrincipal, app: Data<&App>) -> Result<Json<Me>, Problem> {
        Ok(Json(Me::from(&sign_in::get_profile(&app, &principal.0).await?)))
    }
}
