//! Invitations, and the endpoints that a link's recipient uses without signing in.

use poem::web::Data;
use poem_openapi::param::Path;
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::accounts::users;
use yunling_app::accounts::users::{AcceptRequest, IssuedLink};
use yunling_app::auth::ManageUsers;
use yunling_app::secrets::PlainSecret;
use yunling_store::accounts::invitations;
use yunling_store::accounts::invitations::InvitationPurpose;

use super::me::RoleName;
use super::refresh_cookie;
use super::same_origin::SameOrigin;
use super::sessions::{SignedIn, signed_in_body};
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::idempotent::{IdempotentResponse, request_key};
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::format_time;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::language::UserLanguage;
use crate::api::tags::Tags;

/// The user to invite.
#[derive(Debug, Object)]
struct NewInvitation {
    email: String,
    /// The user's role. It cannot exceed your own permissions.
    role: RoleName,
    /// A display name.
    #[oai(validator(max_length = 128))]
    name: Option<String>,
}

/// An invitation with its link.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct InvitationLink {
    /// The ID used to revoke the invitation.
    id: String,
    email: String,
    role: RoleName,
    /// The link, for the invited user only. It is returned only once.
    url: String,
    expires_at: String,
}

/// A pending invitation.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct Invitation {
    id: String,
    email: String,
    role: String,
    name: Option<String>,
    /// The creator of the invitation.
    invited_by: String,
    created_at: String,
    expires_at: String,
}

/// The account's invitations.
#[derive(Debug, Object)]
struct InvitationList {
    /// Pending invitations, newest first.
    invitations: Vec<Invitation>,
}

/// A link's token.
#[derive(Debug, Object)]
struct LinkToken {
    /// The value after `#token=` in the link.
    token: String,
}

/// The purpose of a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename_all = "snake_case")]
enum LinkPurpose {
    /// An invitation to become a user.
    Invitation,
    /// A password reset.
    PasswordReset,
}

/// Details of an invitation or password reset link.
#[derive(Debug, Object)]
struct Link {
    /// The recipient's email address.
    email: String,
    /// The account's name.
    #[oai(skip_serializing_if_is_none)]
    account: Option<String>,
    purpose: LinkPurpose,
}

/// The details submitted by a link's recipient.
#[derive(Debug, Object)]
#[oai(rename = "Acceptance")]
struct AcceptLinkBody {
    /// The value after `#token=` in the link.
    token: String,
    /// The new password, 8 to 256 characters.
    password: String,
    /// The user's display name.
    name: Option<String>,
    /// The two-factor code, if the user has two-factor authentication.
    code: Option<String>,
}

#[derive(ApiResponse)]
enum InviteResponse {
    /// The link to give to the invited user.
    #[oai(status = 201)]
    Created(Json<InvitationLink>),
}

#[derive(ApiResponse)]
enum WithdrawResponse {
    /// The invitation was revoked.
    #[oai(status = 204)]
    Withdrawn,
}

#[derive(ApiResponse)]
enum AcceptLinkResponse {
    /// The user is signed in.
    #[oai(status = 201)]
    SignedIn(
        Json<SignedIn>,
        /// The refresh token cookie.
        #[oai(header = "Set-Cookie")]
        String,
    ),
}

impl From<IssuedLink> for InvitationLink {
    fn from(link: IssuedLink) -> Self {
        Self {
            id: link.id,
            email: link.email,
            role: link.role.into(),
            url: link.url,
            expires_at: format_time(link.expires_at),
        }
    }
}

impl From<invitations::Invitation> for Invitation {
    fn from(link: invitations::Invitation) -> Self {
        Self {
            id: link.id,
            email: link.email,
            role: link.role,
            name: link.name,
            invited_by: link.invited_by,
            created_at: format_time(link.created_at),
            expires_at: format_time(link.expires_at),
        }
    }
}

pub(crate) struct InvitationsApi;

#[OpenApi]
impl InvitationsApi {
    /// Invite a user
    ///
    /// Returns a link where the user sets a password. If email is configured, the link is also emailed
    /// in the `Accept-Language` language (Chinese by default). The link is valid for one week and one
    /// use. A new invitation replaces the previous one. An account can have at most 1,000 users,
    /// including invited users. Requires the `users:manage` scope.
    #[oai(
        path = "/api/v1/invitations",
        method = "post",
        operation_id = "inviteUser",
        tag = "Tags::Users"
    )]
    async fn invite_user(
        &self,
        principal: ScopedPrincipal<ManageUsers>,
        language: UserLanguage,
        app: Data<&App>,
        /// Makes retries safe. A repeated request with the same key runs once and gets the same
        /// response.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        body: JsonBody<NewInvitation>,
    ) -> Result<IdempotentResponse<InviteResponse>, Problem> {
        let key = request_key(&idempotency_key, "", &body.0)?;
        let NewInvitation { email, role, name } = body.0;
        let (role, name) = (role.into(), name.as_deref());
        let link = users::invite(&app, &principal.0, &email, role, name, key).await?;
        users::mail_link(&app, &principal.0, InvitationPurpose::Invitation, &link, language.0)
            .await;
        Ok(IdempotentResponse::new(link, |link| InviteResponse::Created(Json(link.into()))))
    }

    /// List invitations
    ///
    /// Links are not returned. Requires the `users:manage` scope.
    #[oai(
        path = "/api/v1/invitations",
        method = "get",
        operation_id = "listInvitations",
        tag = "Tags::Users"
    )]
    async fn list_invitations(
        &self,
        principal: ScopedPrincipal<ManageUsers>,
        app: Data<&App>,
    ) -> Result<Json<InvitationList>, Problem> {
        let links = users::list_invitations(&app, &principal.0).await?;
        Ok(Json(InvitationList { invitations: links.into_iter().map(Invitation::from).collect() }))
    }

    /// Revoke an invitation
    ///
    /// The invitation link stops working. Requires the `users:manage` scope.
    #[oai(
        path = "/api/v1/invitations/:invitationId",
        method = "delete",
        operation_id = "withdrawInvitation",
        tag = "Tags::Users"
    )]
    async fn withdraw_invitation(
        &self,
        principal: ScopedPrincipal<ManageUsers>,
        app: Data<&App>,
        /// The invitation's `id`.
        #[oai(name = "invitationId")]
        invitation_id: Path<String>,
    ) -> Result<WithdrawResponse, Problem> {
        users::withdraw(&app, &principal.0, &invitation_id.0).await?;
        Ok(WithdrawResponse::Withdrawn)
    }

    /// Inspect a link
    ///
    /// Returns the recipient of an invitation or password reset link, without consuming the link.
    #[oai(
        path = "/api/v1/invitations/look",
        method = "post",
        operation_id = "lookAtLink",
        tag = "Tags::SignIn"
    )]
    async fn inspect_link(
        &self,
        app: Data<&App>,
        body: JsonBody<LinkToken>,
    ) -> Result<Json<Link>, Problem> {
        let details = users::inspect_link(&app, &PlainSecret::new(body.0.token)).await?;
        let purpose = match details.purpose {
            InvitationPurpose::Invitation => LinkPurpose::Invitation,
            InvitationPurpose::PasswordReset => LinkPurpose::PasswordReset,
        };
        Ok(Json(Link { email: details.email, account: details.account, purpose }))
    }

    /// Accept a link
    ///
    /// Sets the recipient's password, signs them in as `signIn` does, and consumes the link.
    #[oai(
        path = "/api/v1/invitations/accept",
        method = "post",
        operation_id = "acceptLink",
        tag = "Tags::SignIn"
    )]
    async fn accept_link(
        &self,
        origin: SameOrigin,
        app: Data<&App>,
        body: JsonBody<AcceptLinkBody>,
    ) -> Result<AcceptLinkResponse, Problem> {
        let AcceptLinkBody { token, password, name, code } = body.0;
        let (token, password) = (PlainSecret::new(token), PlainSecret::new(password));
        let acceptance = AcceptRequest { token, password, name, code };
        let session = users::accept(&app, acceptance, &origin.0).await?;
        Ok(AcceptLinkResponse::SignedIn(
            signed_in_body(&session),
            refresh_cookie::set(&app, &session),
        ))
    }
}
