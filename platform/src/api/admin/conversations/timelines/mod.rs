//! Conversation timelines, as a snapshot or a live stream.

mod live;
mod view;

use std::time::Duration;

use futures_util::stream::{BoxStream, StreamExt as _, unfold};
use poem::web::Data;
use poem::web::sse::Event;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::{EventStream, Json};
use poem_openapi::types::ToJSON as _;
use poem_openapi::{ApiResponse, OpenApi};
use yunling_app::App;
use yunling_app::auth::{Dial, ReadCalls};
use yunling_app::conversations::timeline::Entry;
use yunling_app::conversations::{hang_up, timeline};
use yunling_domain::ConversationId;

use self::live::{LiveConversation, LiveConversations};
use self::view::{ConversationTimeline, TimelineEvent};
use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::parse_page;
use crate::api::tags::Tags;

/// The keep-alive interval of an idle stream. Proxies close connections that are idle for a
/// minute.
const KEEP_ALIVE: Duration = Duration::from_secs(15);

#[derive(ApiResponse)]
enum StreamResponse {
    /// The `data` of each `timeline` event is one of the timeline's `events`. The last event is `end`,
    /// whose `detail` has a `reason`: `ended`, `token_expired` or `credential_revoked`.
    #[oai(status = 200)]
    Stream(EventStream<BoxStream<'static, TimelineEvent>>),
}

#[derive(ApiResponse)]
enum HangUpResponse {
    /// The conversation is ending or has ended.
    #[oai(status = 204)]
    NoContent,
}

pub(crate) struct TimelinesApi;

#[OpenApi]
impl TimelinesApi {
    /// Get a conversation's timeline
    ///
    /// Returns the ordered history of a queued, active or ended conversation of any type: the request,
    /// the policy decision, leg events, prompts, key presses, media quality, recordings and callback
    /// attempts. Requires the `calls:read` scope. Recordings and callbacks are included only if the
    /// credential can read them.
    #[oai(
        path = "/api/v1/conversations/:conversationId/timeline",
        method = "get",
        operation_id = "getTimeline",
        tag = "Tags::CallRecords"
    )]
    async fn get_timeline(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The ID of the conversation, one of its calls, or its request (`requestid`).
        #[oai(name = "conversationId")]
        conversation_id: Path<String>,
    ) -> Result<Json<ConversationTimeline>, Problem> {
        let timeline = timeline::get(&app, &principal.0, &conversation_id.0).await?;
        Ok(Json(ConversationTimeline::new(&app, timeline)))
    }

    /// List live conversations
    ///
    /// Returns the account's active conversations of all types on all nodes, newest first. Queued
    /// conversations are excluded. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/live-conversations",
        method = "get",
        operation_id = "listLiveConversations",
        tag = "Tags::CallRecords"
    )]
    async fn list_live_conversations(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
    ) -> Result<Json<LiveConversations>, Problem> {
        let limit = parse_page(limit.0, None)?.limit;
        let live = timeline::list_live(&app, &principal.0, limit).await?;
        let conversations = live.into_iter().map(LiveConversation::from).collect();
        Ok(Json(LiveConversations { conversations }))
    }

    /// Hang up a conversation
    ///
    /// Ends all legs of a live conversation of any type. The response does not wait for the phones.
    /// Repeating the request has no effect. Fails with `conflict` if no leg has been dialled yet.
    /// Requires the `calls:dial` and `calls:read` scopes.
    #[oai(
        path = "/api/v1/conversations/:conversationId/hang-up",
        method = "post",
        operation_id = "hangUpConversation",
        tag = "Tags::CallRecords"
    )]
    async fn hang_up_conversation(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// The conversation ID.
        #[oai(name = "conversationId")]
        conversation_id: Path<String>,
    ) -> Result<HangUpResponse, Problem> {
        hang_up(&app, &principal.0, &ConversationId::new(conversation_id.0)).await?;
        Ok(HangUpResponse::NoContent)
    }

    /// Stream a conversation's timeline
    ///
    /// Sends server-sent events: past events, live events, callback results and finally `end`. The
    /// stream is available as soon as the request is accepted. Fails with `too_many_streams` at the
    /// account's or conversation's stream limit. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/conversations/:conversationId/events",
        method = "get",
        operation_id = "followTimeline",
        tag = "Tags::CallRecords"
    )]
    async fn follow_timeline(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The ID of the conversation, one of its calls, or its request (`requestid`).
        #[oai(name = "conversationId")]
        conversation_id: Path<String>,
    ) -> Result<StreamResponse, Problem> {
        let subscription = timeline::follow(&app, principal.0, &conversation_id.0).await?;
        let events = unfold((subscription, None), |(mut subscription, started_at)| async move {
            let entry = subscription.next().await?;
            let started_at = started_at.unwrap_or(entry.at);
            Some((TimelineEvent::new(entry, started_at), (subscription, Some(started_at))))
        });
        let events = EventStream::new(events.boxed()).keep_alive(KEEP_ALIVE);
        Ok(StreamResponse::Stream(events.to_event(|event: TimelineEvent| {
            let kind = if event.kind == Entry::END { Entry::END } else { "timeline" };
            let id = event.seq.to_string();
            Event::message(event.to_json_string()).event_type(kind).id(id)
        })))
    }
}
