//! Agents' sessions, operations and live state, and calls dialled into queues.

pub mod directory;
pub mod flow_calls;
pub mod history;
mod ice_servers;
mod list_caller;
pub mod notes;
mod operate;
pub mod phone_credentials;
pub mod queue_calls;
pub mod queue_status;
pub mod session;
mod targets;

use yunling_domain::error_code;

pub use self::ice_servers::ice_servers;
pub use self::operate::{
    AgentDial, agent_ref, check_destination, check_legs, get_state, get_wallboard, is_supervisor,
    number_token, perform_operation, perform_operation_as, read_number_token,
};
use crate::ports::Centre;
use crate::{App, AppError};

fn centre(app: &App) -> Result<&dyn Centre, AppError> {
    app.centre().ok_or_else(|| {
        AppError::new(error_code::CONVERSATION_ELSEWHERE)
            .with_detail("no running node has the calls role and calls.contact_centre")
    })
}
