//! The names of the phrases that every language has.

/// "Your verification code is", before a captcha.
pub const CODE_IS: &str = "code-is";
/// One minute of the call remains.
pub const ONE_MINUTE_LEFT: &str = "one-minute-left";
/// 1 confirms, 2 repeats.
pub const CONFIRM: &str = "confirm";
/// The DTMF key is not a valid choice.
pub const INVALID_CHOICE: &str = "invalid-choice";
/// All agents are busy, please wait.
pub const HOLD: &str = "hold";
/// Before a caller's position in the queue.
pub const QUEUE_BEFORE: &str = "queue-before";
/// After a caller's position in the queue.
pub const QUEUE_AFTER: &str = "queue-after";
/// The end of a call.
pub const GOODBYE: &str = "goodbye";
/// The callee does not answer.
pub const NO_ANSWER: &str = "no-answer";
/// The callee is on another call.
pub const BUSY: &str = "busy";
/// The callee's phone is switched off.
pub const UNREACHABLE: &str = "unreachable";
/// The call is being transferred.
pub const TRANSFER: &str = "transfer";
/// All agents are busy, please call again later.
pub const AGENTS_BUSY: &str = "agents-busy";
/// The call is outside business hours.
pub const CLOSED: &str = "closed";
/// We will call you back, goodbye.
pub const CALL_BACK_PROMISED: &str = "call-back-promised";
/// The demo hotline's menu: 1 for sales, 2 for support, 3 to leave a message.
pub const DEMO_MENU: &str = "demo-menu";
/// "Your position in the queue is", before a number counted from 1.
pub const QUEUE_POSITION: &str = "queue-position";
/// Please leave a message after the tone. The tone is not included.
pub const LEAVE_MESSAGE: &str = "leave-message";

/// Every phrase. The default packs have them all.
pub const ALL: [&str; 18] = [
    CODE_IS,
    ONE_MINUTE_LEFT,
    CONFIRM,
    INVALID_CHOICE,
    HOLD,
    QUEUE_BEFORE,
    QUEUE_AFTER,
    GOODBYE,
    NO_ANSWER,
    BUSY,
    UNREACHABLE,
    TRANSFER,
    AGENTS_BUSY,
    CLOSED,
    CALL_BACK_PROMISED,
    DEMO_MENU,
    QUEUE_POSITION,
    LEAVE_MESSAGE,
];
