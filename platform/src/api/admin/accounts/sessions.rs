//! Sign-in, session refresh and sign-out.

use poem::web::Data;
use poem_openapi::param::Path;
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::App;
use yunling_app::accounts::sign_in;
use yunling_app::accounts::sign_in::{AccountChoice, SessionTokens, SignInOutcome, SignInRequest};
use yunling_app::secrets::PlainSecret;
use yunling_domain::Lang;
use yunling_domain::error_code::CHOOSE_ACCOUNT;
use yunling_store::accounts::sessions::Session;

use super::me::Me;
use super::refresh_cookie::{self, RefreshCookie};
use super::same_origin::SameOrigin;
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::principal::UserPrincipal;
use crate::api::admin::conventions::query::format_time;
use crate::api::language::{ProblemLanguage, title};
use crate::api::tags::Tags;

/// An alias for the ID of the client's own session.
const CURRENT: &str = "current";

/// Sign-in credentials.
#[derive(Debug, Object)]
struct Credentials {
    /// The user's email address, or the agent number of a login.
    email: String,
    /// The user's password.
    password: String,
    /// The six-digit two-factor code, or a recovery code.
    code: Option<String>,
    /// The AccountSid, if the email address belongs to several accounts. The 409 response lists them.
    /// Empty for the platform itself. An agent number that several accounts have needs the AccountSid
    /// or the account's name.
    account: Option<String>,
}

/// A signed-in user.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
pub(crate) struct SignedIn {
    /// The token for `Authorization: Bearer`. Valid for ten minutes.
    access_token: String,
    /// The expiry time. Refresh the session before then.
    expires_at: String,
    me: Me,
}

/// A session.
#[derive(Debug, Object)]
#[oai(rename = "Session", rename_all = "camelCase")]
struct SessionView {
    id: String,
    created_at: String,
    /// When the session was last refreshed.
    last_used_at: String,
    /// When the session expires unless it is refreshed.
    expires_at: String,
    /// The IP address at sign-in.
    address: String,
    /// The browser's user agent.
    user_agent: String,
    /// Whether this is the current session.
    current: bool,
}

#[derive(Debug, Object)]
struct SessionList {
    /// Active sessions, newest first.
    sessions: Vec<SessionView>,
}

/// An account to choose.
#[derive(Debug, Object)]
struct Choice {
    /// The AccountSid. Empty for the platform itself.
    sid: String,
    name: String,
}

/// An error response (RFC 9457) with the accounts to choose from.
#[derive(Debug, Object)]
struct Choices {
    #[oai(rename = "type")]
    kind: String,
    title: String,
    status: u16,
    code: String,
    #[oai(rename = "errorCode")]
    error_code: String,
    /// Send one of these as `account` in the next request.
    accounts: Vec<Choice>,
}

#[derive(ApiResponse)]
enum SignInResponse {
    /// The user is signed in.
    #[oai(status = 201)]
    SignedIn(
        Json<SignedIn>,
        /// The refresh token cookie.
        #[oai(header = "Set-Cookie")]
        String,
    ),
    /// The credentials match several accounts.
    #[oai(status = 409, content_type = "application/problem+json")]
    Choose(Json<Choices>),
}

#[derive(ApiResponse)]
enum RefreshResponse {
    /// The session was refreshed.
    #[oai(status = 200)]
    Refreshed(
        Json<SignedIn>,
        /// The new refresh token, which replaces the old one.
        #[oai(header = "Set-Cookie")]
        String,
    ),
}

#[derive(ApiResponse)]
enum EndSessionResponse {
    /// The session has ended and its tokens are invalid.
    #[oai(status = 204)]
    Ended(
        /// Clears the refresh cookie if this was the browser's own session.
        #[oai(header = "Set-Cookie")]
        Option<String>,
    ),
}

pub(crate) fn signed_in_body(session: &SessionTokens) -> Json<SignedIn> {
    Json(SignedIn {
        access_token: session.access_token.clone(),
        expires_at: format_time(session.expires_at),
        me: Me::from(&session.me),
    })
}

fn choices(accounts: Vec<AccountChoice>, lang: Lang) -> Choices {
    let code = CHOOSE_ACCOUNT;
    let choice = |candidate: AccountChoice| Choice {
        sid: candidate.account.to_string(),
        name: candidate.name,
    };
    Choices {
        kind: format!("/docs/errors#{}", code.name),
        title: title(code, lang).to_owned(),
        status: code.http_status,
        code: code.name.to_owned(),
        error_code: format!("{:05}", code.number),
        accounts: accounts.into_iter().map(choice).collect(),
    }
}

fn session_view(session: Session, current: &str) -> SessionView {
    SessionView {
        current: session.id == current,
        created_at: format_time(session.created_at),
        last_used_at: format_time(session.refreshed_at),
        expires_at: format_time(session.expires_at),
        address: session.address,
        user_agent: session.user_agent,
        id: session.id,
    }
}

pub(crate) struct SessionsApi;

#[OpenApi]
impl SessionsApi {
    /// Sign in
    ///
    /// Authenticates with email and password. Returns an access token for the `Authorization` header
    /// and sets a refresh cookie. An error does not reveal which credential was wrong.
    #[oai(
        path = "/api/v1/sessions",
        method = "post",
        operation_id = "signIn",
        tag = "Tags::SignIn"
    )]
    async fn sign_in(
        &self,
        origin: SameOrigin,
        app: Data<&App>,
        lang: ProblemLanguage,
        body: JsonBody<Credentials>,
    ) -> Result<SignInResponse, Problem> {
        let Credentials { email, password, code, account } = body.0;
        let request = SignInRequest { email, password: PlainSecret::new(password), code, account };
        Ok(match sign_in::with_password(&app, &request, &origin.0).await? {
            SignInOutcome::SignedIn(session) => SignInResponse::SignedIn(
                signed_in_body(&session),
                refresh_cookie::set(&app, &session),
            ),
            SignInOutcome::ChooseAccount(accounts) => {
                SignInResponse::Choose(Json(choices(accounts, lang.0)))
            }
        })
    }

    /// Refresh the session
    ///
    /// Exchanges the refresh cookie for a new access token and a new cookie. Reusing a cookie that
    /// another client has used ends the session.
    #[oai(
        path = "/api/v1/sessions/refresh",
        method = "post",
        operation_id = "refreshSession",
        tag = "Tags::SignIn"
    )]
    async fn refresh_session(
        &self,
        _origin: SameOrigin,
        cookie: RefreshCookie,
        app: Data<&App>,
    ) -> Result<RefreshResponse, Problem> {
        let session = sign_in::refresh(&app, &cookie.0).await?;
        Ok(RefreshResponse::Refreshed(
            signed_in_body(&session),
            refresh_cookie::set(&app, &session),
        ))
    }

    /// List your sessions
    ///
    /// Returns the current user's sessions. A user can have at most 100; a further sign-in ends the
    /// oldest.
    #[oai(
        path = "/api/v1/sessions",
        method = "get",
        operation_id = "listSessions",
        tag = "Tags::SignIn"
    )]
    async fn list_sessions(
        &self,
        principal: UserPrincipal,
        app: Data<&App>,
    ) -> Result<Json<SessionList>, Problem> {
        let sessions = sign_in::list_sessions(&app, &principal.0).await?.into_iter();
        let sessions =
            sessions.map(|session| session_view(session, &principal.0.session)).collect();
        Ok(Json(SessionList { sessions }))
    }

    /// Sign out
    ///
    /// Ends one of the current user's sessions immediately.
    #[oai(
        path = "/api/v1/sessions/:sessionId",
        method = "delete",
        operation_id = "endSession",
        tag = "Tags::SignIn"
    )]
    async fn end_session(
        &self,
        principal: UserPrincipal,
        app: Data<&App>,
        /// The session's `id`, or `current` for the current session.
        #[oai(name = "sessionId")]
        session_id: Path<String>,
    ) -> Result<EndSessionResponse, Problem> {
        let current = &*principal.0.session;
        let id = if session_id.0 == CURRENT { current } else { &session_id.0 };
        sign_in::end_session(&app, &principal.0, id).await?;
        Ok(EndSessionResponse::Ended((id == current).then(|| refresh_cookie::clear(&app))))
    }
}
