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
/// Rate our service, from key 1 (very satisfied) to key 5 (very dissatisfied).
pub const SURVEY_MENU: &str = "survey-menu";
/// Thank you for your feedback, goodbye.
pub const SURVEY_THANKS: &str = "survey-thanks";
/// The agent has signed in.
pub const SIGNED_IN: &str = "signed-in";
/// The agent has signed out.
pub const SIGNED_OUT: &str = "signed-out";
/// The agent has paused.
pub const PAUSED: &str = "paused";
/// The agent is ready for calls.
pub const READY: &str = "ready";
/// A colleague's call is being picked up.
pub const PICKED_UP: &str = "picked-up";
/// There is no call to pick up.
pub const NOTHING_TO_PICK_UP: &str = "nothing-to-pick-up";
/// A feature code was refused.
pub const NOT_POSSIBLE: &str = "not-possible";
/// Press 1 to connect the call.
pub const PRESS_TO_ACCEPT: &str = "press-to-accept";
/// Sorry, the call was interrupted and is being reconnected.
pub const APOLOGY: &str = "apology";

/// Every phrase. The default packs have them all.
pub const ALL: [&str; 29] = [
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
    SURVEY_MENU,
    SURVEY_THANKS,
    SIGNED_IN,
    SIGNED_OUT,
    PAUSED,
    READY,
    PICKED_UP,
    NOTHING_TO_PICK_UP,
    NOT_POSSIBLE,
    PRESS_TO_ACCEPT,
    APOLOGY,
];
