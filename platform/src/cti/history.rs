//! The requests `history` and `customerHistory`.

use serde_json::{Value, json};
use yunling_app::AppError;
use yunling_app::centre::agents::history::{History, PastCall, VisibleNumbers};
use yunling_domain::ConversationId;
use yunling_domain::centre::operation::Params;
use yunling_store::{Cursor, PageRequest};

use super::reads::Reader;
use crate::calls::centre::records::call_data;

const DEFAULT_PAGE_SIZE: u32 = 20;
const MAX_PAGE_SIZE: u32 = 50;
const MAX_PARAM_BYTES: usize = 256;

impl Reader {
    pub(super) async fn own_calls(&self, params: Params<'_>) -> Result<Value, AppError> {
        let limit = params.integer("limit", 1, MAX_PAGE_SIZE)?.unwrap_or(DEFAULT_PAGE_SIZE);
        let after = params.text("cursor", MAX_PARAM_BYTES)?.as_deref().map(Cursor::decode);
        let page = PageRequest { after: after.transpose()?, limit };
        let calls = self.history().own_calls(params.flag("missed")?, &page).await?;
        Ok(json!({
            "calls": self.call_list(&calls.rows),
            "nextCursor": calls.next.map(|cursor| cursor.encode()).unwrap_or_default(),
        }))
    }

    pub(super) async fn customer_calls(&self, params: Params<'_>) -> Result<Value, AppError> {
        let id = params.text("conversationSid", MAX_PARAM_BYTES)?.map(ConversationId::new);
        let found = self.history().customer_calls(id.as_ref()).await?;
        Ok(json!({
            "conversationSid": found.conversation,
            "notes": json!(found.notes).to_string(),
            "calls": self.call_list(&found.calls),
        }))
    }

    fn history(&self) -> History<'_> {
        let numbers = VisibleNumbers::for_page(self.tokenises_numbers);
        History { app: &self.centres.app, agent: self.agent.clone(), numbers }
    }

    fn call_list(&self, calls: &[PastCall]) -> String {
        calls.iter().map(|call| call_data(call, &self.agent)).collect::<Value>().to_string()
    }
}
