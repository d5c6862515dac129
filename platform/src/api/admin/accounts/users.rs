//! The users of an account.

use poem::web::Data;
use poem_openapi::param::Path;
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::accounts::users;
use yunling_app::accounts::users::{UserState, UserUpdate, UserView};
use yunling_app::auth::ManageUsers;
use yunling_store::accounts::invitations::InvitationPurpose;

use super::me::RoleName;
use super::user_email::UserEmail;
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::idempotent::IdempotentResponse;
use crate::api::admin::conventions::principal::{OperatorPrincipal, ScopedPrincipal};
use crate::api::admin::conventions::query::format_time;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::language::UserLanguage;
use crate::api::tags::Tags;

/// A user's status.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "UserState", rename_all = "snake_case")]
enum StateName {
    /// The user can sign in.
    Active,
    /// The user has not set a password yet.
    Invited,
    /// The user cannot sign in.
    Disabled,
}

impl From<UserState> for StateName {
    fn from(state: UserState) -> Self {
        match state {
            UserState::Active => Self::Active,
            UserState::Invited => Self::Invited,
            UserState::Disabled => Self::Disabled,
        }
    }
}

/// A user.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct User {
    email: String,
    name: Option<String>,
    role: RoleName,
    state: StateName,
    /// Whether two-factor authentication is on.
    second_factor: bool,
    last_sign_in_at: Option<String>,
    /// `console`, or `file:NAME` if a resource document defines the user.
    managed_by: String,
}

/// The account's users.
#[derive(Debug, Object)]
struct UserList {
    /// Sorted by email address, including invited users.
    users: Vec<User>,
}

/// The fields to update. Omitted fields are unchanged.
#[derive(Debug, Object)]
struct UserChange {
    /// The display name. An empty string clears it.
    #[oai(validator(max_length = 128))]
    name: Option<String>,
    role: Option<RoleName>,
    /// Whether sign-in is disabled. Disabling a user ends their sessions.
    disabled: Option<bool>,
}

/// A password reset link.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct PasswordReset {
    /// The link, for this user only. It is returned only once.
    url: String,
    expires_at: String,
}

#[derive(ApiResponse)]
enum Done {
    /// The change was saved.
    #[oai(status = 204)]
    Done,
}

#[derive(ApiResponse)]
enum ResetResponse {
    /// The link to give to the user.
    #[oai(status = 201)]
    Created(Json<PasswordReset>),
}

impl From<UserView> for User {
    fn from(user: UserView) -> Self {
        Self {
            email: user.email,
            name: user.name,
            role: user.role.into(),
            state: user.state.into(),
            second_factor: user.second_factor,
            last_sign_in_at: user.last_sign_in_at.map(format_time),
            managed_by: user.managed_by,
        }
    }
}

pub(crate) struct UsersApi;

#[OpenApi]
impl UsersApi {
    /// List users
    ///
    /// Returns all users. An account can have at most 1,000, including invited users. Requires the
    /// `users:manage` scope.
    #[oai(path = "/api/v1/users", method = "get", operation_id = "listUsers", tag = "Tags::Users")]
    async fn list_users(
        &self,
        principal: ScopedPrincipal<ManageUsers>,
        app: Data<&App>,
    ) -> Result<Json<UserList>, Problem> {
        let users = users::list(&app, &principal.0).await?;
        Ok(Json(UserList { users: users.into_iter().map(User::from).collect() }))
    }

    /// Update a user
    ///
    /// Changes apply immediately, including to open sessions. You cannot grant permissions that you
    /// lack, or demote the last owner. Requires the `users:manage` scope.
    #[oai(
        path = "/api/v1/users/:email",
        method = "patch",
        operation_id = "changeUser",
        tag = "Tags::Users"
    )]
    async fn change_user(
        &self,
        principal: ScopedPrincipal<ManageUsers>,
        app: Data<&App>,
        /// The user's email address.
        email: Path<UserEmail>,
        body: JsonBody<UserChange>,
    ) -> Result<Done, Problem> {
        let UserChange { name, role, disabled } = body.0;
        let update = UserUpdate { name, role: role.map(Into::into), disabled };
        users::change(&app, &principal.0, &email.0.0, update).await?;
        Ok(Done::Done)
    }

    /// Delete a user
    ///
    /// The user's sessions end immediately. A user defined in a resource document can be disabled here,
    /// but not deleted. Requires the `users:manage` scope.
    #[oai(
        path = "/api/v1/users/:email",
        method = "delete",
        operation_id = "removeUser",
        tag = "Tags::Users"
    )]
    async fn remove_user(
        &self,
        principal: ScopedPrincipal<ManageUsers>,
        app: Data<&App>,
        /// The user's email address.
        email: Path<UserEmail>,
    ) -> Result<Done, Problem> {
        users::remove(&app, &principal.0, &email.0.0).await?;
        Ok(Done::Done)
    }

    /// Reset a user's two-factor authentication
    ///
    /// Use this when a user has lost their authenticator. They sign in with only their password until
    /// they set it up again. Requires the `users:manage` scope.
    #[oai(
        path = "/api/v1/users/:email/second-factor",
        method = "delete",
        operation_id = "removeUserSecondFactor",
        tag = "Tags::Users"
    )]
    async fn remove_user_second_factor(
        &self,
        principal: ScopedPrincipal<ManageUsers>,
        app: Data<&App>,
        /// The user's email address.
        email: Path<UserEmail>,
    ) -> Result<Done, Problem> {
        users::remove_second_factor(&app, &principal.0, &email.0.0).await?;
        Ok(Done::Done)
    }

    /// Reset an operator's two-factor authentication
    ///
    /// Use this when an operator has lost their authenticator; operators belong to no account that
    /// could manage them. They sign in with only their password until they set it up again. For
    /// platform operators only.
    #[oai(
        path = "/api/v1/operators/:email/second-factor",
        method = "delete",
        operation_id = "removeOperatorSecondFactor",
        tag = "Tags::Users"
    )]
    async fn remove_operator_second_factor(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The operator's email address.
        email: Path<UserEmail>,
    ) -> Result<Done, Problem> {
        users::remove_operators_second_factor(&app, &operator.0, &email.0.0).await?;
        Ok(Done::Done)
    }

    /// Create a password reset link
    ///
    /// The link is valid for one day and one use. If email is configured, the link is also emailed in
    /// the `Accept-Language` language (Chinese by default). Otherwise, give it to the user yourself.
    /// Requires the `users:manage` scope.
    #[oai(
        path = "/api/v1/users/:email/password-reset",
        method = "post",
        operation_id = "resetUserPassword",
        tag = "Tags::Users"
    )]
    async fn reset_user_password(
        &self,
        principal: ScopedPrincipal<ManageUsers>,
        language: UserLanguage,
        app: Data<&App>,
        /// The user's email address.
        email: Path<UserEmail>,
        /// Makes retries safe. A repeated request with the same key runs once and gets the same
        /// response.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
    ) -> Result<IdempotentResponse<ResetResponse>, Problem> {
        let key = idempotency_key.for_body(email.0.0.as_bytes())?;
        let link = users::reset_password(&app, &principal.0, &email.0.0, key).await?;
        users::mail_link(&app, &principal.0, InvitationPurpose::PasswordReset, &link, language.0)
            .await;
        Ok(IdempotentResponse::new(link, |link| {
            let expires_at = format_time(link.expires_at);
            ResetResponse::Created(Json(PasswordReset { url: link.url, expires_at }))
        }))
    }
}
