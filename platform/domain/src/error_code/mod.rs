//! The error codes of every API: voice, click-to-call and our own.
//!
//! Numbers, names and meanings are append-only, because customers' programs compare them. A
//! number's first two digits are its [`Area`].
//!
//! Long because it is one table.

use serde::{Serialize, Serializer};

/// The party responsible for a failure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Fault {
    /// No failure.
    #[serde(rename = "nobody")]
    None,
    /// The calling party.
    Caller,
    /// The called party: busy, unavailable or declining.
    Callee,
    /// The carrier.
    Trunk,
    /// This platform.
    Platform,
    TenantConfiguration,
    /// The program that sent the request.
    Client,
}

impl Fault {
    /// Returns the stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::None => "nobody",
            Self::Caller => "caller",
            Self::Callee => "callee",
            Self::Trunk => "trunk",
            Self::Platform => "platform",
            Self::TenantConfiguration => "tenant_configuration",
            Self::Client => "client",
        }
    }
}

/// A code's category, given by the first two digits of its number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Area {
    /// 10xxx: authentication and authorisation.
    Authorization,
    /// 11xxx: the request as a whole, before field validation.
    RequestForm,
    /// 12xxx: request fields.
    Parameter,
    /// 13xxx: audio and spoken content.
    Media,
    /// 20xxx: refused by the outbound policy.
    #[serde(rename = "gate")]
    Policy,
    /// 21xxx: refused by a limit.
    Limit,
    /// 22xxx: refused because of a conversation's state.
    Conversation,
    /// 30xxx: carriers.
    Trunk,
    /// 50xxx: this platform.
    Platform,
}

/// The voice API that returns an error. A missing field has a different status code on each.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum VoiceEndpoint {
    /// VoiceNotices and BatchVoiceNotices.
    Notice,
    /// VoiceCaptchas.
    Captcha,
}

/// One entry of the error table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ErrorCode {
    /// The five-digit `errorCode` of every API.
    pub number: u32,
    /// Stable snake_case name.
    pub name: &'static str,
    /// The `statusCode` of the voice APIs, -1 to -6. See [`Self::status_code_on`].
    pub status_code: i8,
    /// The HTTP status on our own APIs, and on the published ones if the application enables
    /// semantic statuses.
    pub http_status: u16,
    /// The Chinese message.
    pub zh: &'static str,
    /// The English message.
    pub en: &'static str,
    /// The suggested remedy, in Chinese.
    pub what_to_do_zh: &'static str,
    /// The suggested remedy, in English.
    pub what_to_do_en: &'static str,
    pub fault: Fault,
}

impl<'de> serde::Deserialize<'de> for ErrorCode {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let code = String::deserialize(deserializer)?.parse().ok().and_then(Self::by_number);
        code.copied().ok_or_else(|| serde::de::Error::custom("unknown error code"))
    }
}

impl ErrorCode {
    pub fn area(&self) -> Area {
        match self.number / 1_000 {
            10 => Area::Authorization,
            11 => Area::RequestForm,
            12 => Area::Parameter,
            13 => Area::Media,
            20 => Area::Policy,
            21 => Area::Limit,
            22 => Area::Conversation,
            30 => Area::Trunk,
            _ => Area::Platform,
        }
    }

    /// Returns the `statusCode` on one of the voice APIs. A missing field is `-4` for a notice and
    /// `-2` for a captcha, as in the published samples (docs/spec/RESOLUTIONS.md, a required field
    /// is missing).
    pub fn status_code_on(&self, endpoint: VoiceEndpoint) -> i8 {
        match endpoint {
            VoiceEndpoint::Captcha if self.number == MISSING_PARAMETER.number => -2,
            VoiceEndpoint::Captcha | VoiceEndpoint::Notice => self.status_code,
        }
    }

    pub fn by_number(number: u32) -> Option<&'static Self> {
        ALL.iter().find(|code| code.number == number)
    }

    pub fn by_name(name: &str) -> Option<&'static Self> {
        ALL.iter().find(|code| code.name == name)
    }
}

/// Serialises as the five-digit `errorCode`.
impl Serialize for ErrorCode {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{:05}", self.number))
    }
}

macro_rules! error_codes {
    ($($number:literal $constant:ident $name:literal $status_code:literal $status:literal $fault:ident
        $zh:literal $en:literal $do_zh:literal $do_en:literal;)+) => {
        $(
            #[doc = $en]
            pub const $constant: ErrorCode = ErrorCode {
                number: $number,
                name: $name,
                status_code: $status_code,
                http_status: $status,
                zh: $zh,
                en: $en,
                what_to_do_zh: $do_zh,
                what_to_do_en: $do_en,
                fault: Fault::$fault,
            };
        )+
        /// All error codes, ordered by number.
        pub const ALL: &[ErrorCode] = &[$($constant),+];
    };
}

error_codes! {
    // 10xxx: authentication and authorisation
    10001 UNAUTHORIZED "unauthorized" -1 401 Client
        "鉴权失败：缺少 Authorization 头，或账号与令牌不匹配"
        "The Authorization header is missing or the credentials are invalid"
        "使用 Basic 鉴权：Base64(AccountSid:AccountToken)"
        "Use Basic authentication with the Base64 of AccountSid:AccountToken";
    10002 ACCOUNT_MISMATCH "account_mismatch" -1 403 Client
        "请求路径中的账号与鉴权账号不一致"
        "The account in the path does not match the credentials"
        "路径中的 AccountSid 必须与鉴权所用的账号相同"
        "Use the same AccountSid in the path and in the Authorization header";
    10003 ACCOUNT_SUSPENDED "account_suspended" -1 403 TenantConfiguration
        "账号已停用"
        "The account is suspended"
        "请联系平台运营方恢复账号"
        "Ask the platform operator to reactivate the account";
    10004 SCOPE_MISSING "scope_missing" -1 403 Client
        "该凭证没有此操作的权限"
        "The credential lacks the required scope"
        "换用具有相应权限的密钥或账号令牌"
        "Use an API key with the required scope, or the account token";
    10005 TOKEN_EXPIRED "token_expired" -1 401 Client
        "浏览器令牌已过期"
        "The browser token has expired"
        "由后端重新签发令牌"
        "Create a new token from your backend";
    10006 ORIGIN_NOT_ALLOWED "origin_not_allowed" -1 403 TenantConfiguration
        "该应用不允许来自此网页来源的请求"
        "The application does not allow this origin"
        "在应用的 origins 中加入该来源"
        "Add the origin to the application's allowed origins";
    10007 LINK_INVALID "link_invalid" -1 403 Client
        "链接签名不正确"
        "The link signature is invalid"
        "使用话单中的完整链接，不要改动"
        "Use the complete link from the call record, unmodified";
    10008 LINK_EXPIRED "link_expired" -1 410 Client
        "链接已过期"
        "The link has expired"
        "通过接口查询录音，获取新的链接"
        "Get the recording through the API to obtain a new link";
    10009 SIGN_IN_REFUSED "sign_in_refused" -1 401 Client
        "邮箱、密码或验证码不正确"
        "Incorrect email, password or verification code"
        "检查后重试；忘记密码时在登录页申请重置链接，或请管理员发送"
        "Try again. To reset your password, use the sign-in page or ask an administrator";
    10010 SECOND_FACTOR_REQUIRED "second_factor_required" -1 401 Client
        "需要两步验证码"
        "A two-factor authentication code is required"
        "连同验证器应用中的六位验证码再次登录"
        "Sign in again with the six-digit code from your authenticator app";
    10011 TOO_MANY_SIGN_INS "too_many_sign_ins" -1 429 Client
        "登录尝试过于频繁"
        "Too many sign-in attempts"
        "按 Retry-After 稍后重试"
        "Retry after the delay in Retry-After";
    10012 CHOOSE_ACCOUNT "choose_account" -1 409 Client
        "该邮箱属于多个账号"
        "The email address belongs to several accounts"
        "在 account 中指明其中一个"
        "Specify one of them in the account field";
    10013 SESSION_ENDED "session_ended" -1 401 Client
        "登录已过期或已结束"
        "The access token or session has expired or ended"
        "刷新令牌；仍失败时重新登录"
        "Refresh the session. If that fails, sign in again";
    10014 FOREIGN_PAGE "foreign_page" -1 403 Client
        "已拒绝跨站请求"
        "Cross-site request rejected"
        "请从控制台发起请求"
        "Send the request from the console";
    10015 LAST_ADMIN "last_admin" -1 409 Client
        "账号至少需要保留一名所有者或用户管理员"
        "The account must keep an owner and a user administrator"
        "先让其他用户担任该角色"
        "Assign the role to another user first";
    10016 INVITATION_INVALID "invitation_invalid" -1 410 Client
        "链接无效、已使用或已过期"
        "The link is invalid, already used or expired"
        "请管理员重新发送链接"
        "Ask the sender for a new link";
    10017 PROVIDER_REFUSED "provider_refused" -1 401 Client
        "单点登录失败，或没有对应的用户"
        "Single sign-on failed, or no user matches this identity"
        "重新登录；仍失败时请管理员邀请该邮箱"
        "Sign in again. If that fails, ask an administrator to invite your email address";
    10018 PROVIDER_UNREACHABLE "provider_unreachable" -1 502 TenantConfiguration
        "无法连接单点登录服务"
        "The sign-in provider cannot be reached"
        "稍后重试，或使用密码登录"
        "Try again later, or sign in with a password";
    10019 ADDRESS_NOT_ALLOWED "address_not_allowed" -1 403 TenantConfiguration
        "该 API 密钥不允许从此 IP 地址使用"
        "The API key is not allowed from this IP address"
        "从密钥 allowedAddresses 中的地址发起请求，或新建包含该地址的密钥"
        "Use one of the key's allowedAddresses, or create a key that allows this address";
    10020 MAIL_NOT_SET_UP "mail_not_set_up" -1 404 Client
        "平台未启用邮件发送"
        "Email delivery is not configured"
        "请管理员创建密码重置链接"
        "Ask an administrator for a password reset link";

    // 11xxx: the request as a whole
    11001 MALFORMED_JSON "malformed_json" -2 400 Client
        "请求体不是合法的 UTF-8 JSON 对象"
        "The request body is not a valid UTF-8 JSON object"
        "按错误详情中的位置修正 JSON"
        "Fix the JSON at the position given in the error detail";
    11002 BODY_TOO_LARGE "body_too_large" -2 413 Client
        "请求体过大"
        "The request body is too large"
        "减小请求体，或拆分为多次请求"
        "Reduce the body size, or split it into several requests";
    11003 METHOD_NOT_ALLOWED "method_not_allowed" -4 405 Client
        "该路径不支持此 HTTP 方法"
        "HTTP method not allowed"
        "按接口文档使用正确的方法"
        "Use the method given in the API reference";
    11004 UNKNOWN_PATH "unknown_path" -4 404 Client
        "接口路径不存在"
        "Unknown API path"
        "按接口文档检查路径"
        "Check the path against the API reference";
    11005 NOT_FOUND "not_found" -4 404 Client
        "对象不存在"
        "Resource not found"
        "检查 ID 是否正确、是否属于该账号"
        "Check that the ID is correct and belongs to this account";
    11006 BAD_IDEMPOTENCY_KEY "bad_idempotency_key" -4 400 Client
        "Idempotency-Key 为空或超过 255 个字符"
        "The Idempotency-Key is empty or longer than 255 characters"
        "使用 1 到 255 个字符的键"
        "Use a key of 1 to 255 characters";
    11007 IDEMPOTENCY_CONFLICT "idempotency_conflict" -4 422 Client
        "同一 Idempotency-Key 已用于内容不同的请求"
        "The Idempotency-Key was already used for a different request"
        "重试时保持请求体不变，新请求使用新的键"
        "Retry with the same body, or use a new key for a new request";
    11008 IDEMPOTENCY_IN_PROGRESS "idempotency_in_progress" -4 409 Client
        "使用同一 Idempotency-Key 的请求仍在处理"
        "A request with the same Idempotency-Key is in progress"
        "稍后用相同的请求重试"
        "Retry the same request later";
    11009 CONFLICT "conflict" -4 409 Client
        "请求与对象的当前状态冲突"
        "The request conflicts with the current state of the resource"
        "刷新后按错误详情重试"
        "Reload the resource, check the error detail and try again";
    11010 SIP_TRACE_NOT_STORED "sip_trace_not_kept" -4 404 Client
        "该会话的 SIP 消息未保留"
        "No SIP trace was stored for this conversation"
        "请平台运营方调整 sip_trace 设置，以便今后保留"
        "Ask the platform operator to change the sip_trace setting for future calls";
    11020 MANY_CONVERSATIONS "many_conversations" -4 409 Client
        "该请求呼叫了多个号码，有多个会话"
        "The request has several conversations, one per number"
        "列出该请求的呼叫，再用其中一个的 callid 查询"
        "List the request's calls and query by callid";
    11030 ALREADY_EXISTS "already_exists" -4 409 Client
        "同名对象已存在"
        "A resource with this name already exists"
        "换用其他名称，或修改已有对象"
        "Choose another name, or update the existing resource";
    11031 RESOURCE_IN_USE "resource_in_use" -4 409 Client
        "其他配置仍在引用该对象"
        "The resource is in use"
        "先修改错误详情中列出的配置，再删除"
        "Remove the references listed in the error detail, then delete it";
    11032 OPERATORS_SETTING "operators_setting" -4 403 Client
        "该设置只能由平台运营方修改"
        "Only the platform operator can change this setting"
        "保持原值，或请平台运营方修改"
        "Keep the current value, or contact the platform operator";
    11050 NO_WORKERS "no_workers" -4 503 Platform
        "该数据库上尚未运行过后台作业进程"
        "No worker process has been started on this database"
        "启动一个带 workers 角色的进程（--roles workers）后重试"
        "Start a process with --roles workers, then retry";

    // 12xxx: request fields
    12001 MISSING_PARAMETER "missing_parameter" -4 400 Client
        "缺少必要参数"
        "A required field is missing"
        "补充错误详情中指出的字段"
        "Add the field named in the error detail";
    12002 BAD_PARAMETER "bad_parameter" -4 400 Client
        "参数取值不正确"
        "Invalid field value"
        "按错误详情中的要求修正字段"
        "Correct the field as described in the error detail";
    12003 MISSING_APPLICATION "missing_application" -3 400 Client
        "缺少 appid"
        "The appid is missing"
        "填写应用的 appid"
        "Provide the application's appid";
    12004 UNKNOWN_APPLICATION "unknown_application" -3 404 Client
        "appid 不存在或不属于该账号"
        "Application not found in this account"
        "检查 appid"
        "Check the appid";
    12005 BAD_NUMBER "bad_number" -4 400 Client
        "电话号码不正确"
        "Invalid phone number"
        "填写手机号，或带区号的固定电话"
        "Use a mobile number, or a landline number with its area code";
    12006 NO_VALID_NUMBER "no_valid_number" -4 400 Client
        "to 中没有有效号码"
        "`to` contains no valid number"
        "检查号码及分隔符（逗号、顿号、分号或换行）"
        "Check the numbers and separators (commas, semicolons or line breaks)";
    12007 RANGE_NOT_SATISFIABLE "range_not_satisfiable" -4 416 Client
        "请求的字节范围超出文件长度"
        "The requested byte range is beyond the end of the file"
        "按 Content-Range 中的长度请求"
        "Request a range within the length given in Content-Range";
    12020 UNKNOWN_REFERENCE "unknown_reference" -4 422 Client
        "配置引用了不存在的对象"
        "A referenced resource does not exist"
        "先创建被引用的对象，或改正名称"
        "Create the referenced resource first, or correct the name";

    // 13xxx: audio and spoken content
    13001 UNKNOWN_MEDIA "unknown_media" -4 404 Client
        "该应用下不存在此语音文件"
        "Audio file not found in the application's media library"
        "先上传语音文件，或改正文件名"
        "Upload the audio file, or correct its name";
    13002 MEDIA_UNUSABLE "media_unusable" -4 422 TenantConfiguration
        "语音文件无法播放"
        "The audio file cannot be played"
        "按错误详情换用 WAV、MP3、M4A（AAC）、Ogg Vorbis 或 FLAC 文件"
        "Check the error detail and use a WAV, MP3, M4A (AAC), Ogg Vorbis or FLAC file";
    13003 UNSPEAKABLE "unspeakable" -4 400 Client
        "内容与其类型不符，无法播报"
        "The content does not match its type and cannot be spoken"
        "按错误详情中的格式修正内容"
        "Correct the content as described in the error detail";
    13004 MEDIA_IN_USE "media_in_use" -4 409 Client
        "语音文件正被排队中或进行中的呼叫使用"
        "The audio file is in use by queued or active calls"
        "待错误详情中列出的请求结束后再删除"
        "Delete it after the requests listed in the error detail finish";
    13005 MEDIA_EXISTS "media_exists" -4 409 Client
        "已有同名语音文件"
        "An audio file with this name already exists"
        "换用其他名称，或替换已有文件"
        "Choose another name, or replace the existing file";
    13006 RECORDING_DELETED "recording_deleted" -4 410 Client
        "录音已超过保存期限，文件已删除"
        "The recording was deleted after its retention period"
        "在保存期限内下载；期限由应用的 recording_keep_days 决定"
        "Download recordings within the retention period set by the application's recording_keep_days";
    13007 RECORDING_NOT_READY "recording_not_ready" -4 404 Client
        "录音尚未完成，或没有文件"
        "The recording is not finished or has no file"
        "通话结束后再下载"
        "Download it after the call ends";
    13010 EXPORT_NOT_READY "export_not_ready" -4 409 Client
        "导出尚未完成，或没有文件"
        "The export is not finished or has no file"
        "待其 state 为 ready 后再下载"
        "Download it when its state is ready";
    13011 EXPORT_DELETED "export_deleted" -4 410 Client
        "导出文件已超过保存期限，已删除"
        "The export was deleted after its retention period"
        "重新导出，并在保存期限内下载"
        "Create a new export and download it before it expires";
    13012 NO_CDR_URL "no_cdr_url" -4 409 TenantConfiguration
        "应用没有配置话单推送地址 cdr_url"
        "The application has no CDR callback URL"
        "在应用配置中填写 cdr_url"
        "Set the application's cdr_url";
    13020 SPEECH_NOT_SET_UP "speech_not_set_up" -4 400 TenantConfiguration
        "平台未启用语音合成"
        "Text to speech is not configured"
        "请平台运营方设置 speech.url 或 speech.command，或改用语音文件"
        "Ask the platform operator to set speech.url or speech.command, or use an audio file";
    13021 TEXT_REJECTED "text_rejected" -4 422 Client
        "语音合成服务无法朗读该文本"
        "The text-to-speech provider cannot speak this text"
        "检查文本及其语言；若其他文本也失败，请联系平台运营方"
        "Check the text and its language; if other texts fail too, contact the platform operator";

    // 20xxx: refused by the outbound policy
    20001 CALLER_ID_NOT_OWNED "caller_id_not_owned" -5 403 Client
        "from 不是该账号的号码"
        "The caller ID in `from` does not belong to the account"
        "使用账号名下的号码，或省略 from"
        "Use one of the account's caller IDs, or omit `from`";
    20002 CALLER_ID_NOT_FOR_APPLICATION "caller_id_not_for_application" -5 403 TenantConfiguration
        "该应用不允许使用此显示号码"
        "The application is not allowed to use this caller ID"
        "在号码配置中为该应用开放此号码"
        "Assign the caller ID to this application";
    20003 NO_CALLER_ID "no_caller_id" -5 403 TenantConfiguration
        "该应用没有可用的显示号码"
        "The application has no available caller ID"
        "为账号配置号码并对该应用开放"
        "Add a caller ID to the account and assign it to this application";
    20004 DESTINATION_NOT_ALLOWED "destination_not_allowed" -5 403 TenantConfiguration
        "不允许呼叫此类号码"
        "Calls to this destination class are not allowed"
        "请平台运营方开通此类号码"
        "Ask the platform operator to enable this destination class";
    20005 EMERGENCY_NUMBER "emergency_number" -5 403 Client
        "禁止呼叫紧急号码"
        "Emergency numbers cannot be called"
        "去掉该号码"
        "Remove the number";
    20006 NO_TRUNK "no_trunk" -5 403 TenantConfiguration
        "显示号码没有配置线路"
        "The caller ID has no trunk"
        "为该号码配置至少一条线路"
        "Assign at least one trunk to the caller ID";
    20007 ROUTE_WITHOUT_TRUNK "route_without_trunk" -5 403 TenantConfiguration
        "被叫号码的路由中没有该显示号码可用的线路"
        "No trunk on the destination's route supports the caller ID"
        "换用其他显示号码，或请平台运营方调整路由"
        "Use another caller ID, or ask the platform operator to change the route";
    20008 DO_NOT_CALL "do_not_call" -5 403 Client
        "号码在该账号的免打扰名单中"
        "The number is on the account's do-not-call list"
        "去掉该号码；如对方已同意接听，先将其移出名单"
        "Remove the number. If its owner has consented to calls, take it off the list first";
    20009 CALLEE_AT_LIMIT "callee_at_limit" -5 429 Client
        "该号码当日或本周的呼叫次数已达账号上限"
        "The daily or weekly call limit for this number has been reached"
        "次日或下周再呼叫"
        "Retry the next day or week";
    20010 NO_RATE "no_rate" -5 403 TenantConfiguration
        "资费中没有该被叫号码的费率"
        "The account's tariff has no rate for this number"
        "请平台运营方添加费率"
        "Ask the platform operator to add a rate";
    20011 PLATFORM_DO_NOT_CALL "platform_do_not_call" -5 403 Client
        "号码在平台禁呼名单中"
        "The number is on the platform's do-not-call list"
        "去掉该号码，或联系平台运营方"
        "Remove the number, or contact the platform operator";
    20012 NUMBER_AT_LIMIT "number_at_limit" -5 429 Client
        "该号码的呼叫频次已达平台上限"
        "The platform's call limit for this number has been reached"
        "按 Retry-After 稍后重试"
        "Retry after the delay in Retry-After";
    20013 CONTENT_NOT_APPROVED "content_not_approved" -5 403 TenantConfiguration
        "播报内容尚未通过审核"
        "The content has not been approved"
        "改用已通过审核的语音文件或模板，或等待平台运营方审核"
        "Use an approved audio file or template, or wait for the platform operator's review";

    // 21xxx: refused by a limit
    21001 ACCOUNT_AT_LIMIT "account_at_limit" -5 429 TenantConfiguration
        "账号已达并发上限"
        "The account's call limit has been reached"
        "稍后重试，或申请提高上限"
        "Try again later, or request a higher limit";
    21002 QUEUE_FULL "queue_full" -5 429 TenantConfiguration
        "排队已满"
        "The call queue is full"
        "按 Retry-After 稍后重试"
        "Retry after the delay in Retry-After";
    21003 QUEUE_WAIT_EXPIRED "queue_wait_expired" -5 503 TenantConfiguration
        "排队等待超时，未发起呼叫"
        "The call timed out waiting for a line and was not placed"
        "错峰发送，或申请提高上限"
        "Spread calls over time, or request a higher limit";
    21004 TRUNK_AT_LIMIT "trunk_at_limit" -5 429 Trunk
        "线路已达并发上限"
        "The trunk's call limit has been reached"
        "稍后重试，或申请增加线路"
        "Try again later, or request more lines";
    21005 TOO_MANY_STREAMS "too_many_streams" -5 429 Client
        "事件流数量已达上限"
        "Too many event streams are open"
        "关闭不再使用的事件流，或改为查询会话"
        "Close unused streams, or poll the conversation instead";
    21010 TOO_MANY_EXPORTS "too_many_exports" -5 429 Client
        "未完成的导出或定时导出数量已达上限"
        "Too many unfinished exports or export schedules"
        "待其中一些完成后再导出，或取消不需要的"
        "Wait for exports to finish, or cancel those you no longer need";
    21011 TOO_MANY_TEST_EVENTS "too_many_test_events" -5 429 Client
        "上一个测试事件仍在发送"
        "Another test event is still being sent"
        "待其完成后重试"
        "Wait for it to finish, then try again";
    21020 SPEECH_AT_LIMIT "speech_at_limit" -5 429 TenantConfiguration
        "账号的语音合成用量已达上限"
        "The account's text-to-speech limit has been reached"
        "按 Retry-After 稍后重试，或申请提高上限"
        "Retry after the delay in Retry-After, or request a higher limit";
    21030 INSUFFICIENT_FUNDS "insufficient_funds" -5 402 TenantConfiguration
        "账号可用余额不足"
        "The account's available balance is too low"
        "请联系平台运营方充值"
        "Ask the platform operator for a top-up";
    21031 SPENDING_LIMIT "spending_limit" -5 402 TenantConfiguration
        "账号已达当日或当月消费限额"
        "The account's daily or monthly spending limit has been reached"
        "次日或次月再呼叫，或申请提高限额"
        "Retry the next day or month, or request a higher limit";

    // 22xxx: refused because of a conversation's state
    22001 NOT_BRIDGED "not_bridged" -5 409 Client
        "双方尚未接通，不能加入第三方"
        "A third party cannot be added before the call is connected"
        "待双方接通后再加入"
        "Add the third party after both parties are connected";
    22002 ALREADY_THREE "already_three" -5 409 Client
        "会话已有三方"
        "The conversation already has three parties"
        "待其中一方挂机后再加入"
        "Wait until one party hangs up";
    22003 CONVERSATION_ENDED "conversation_ended" -5 409 Client
        "会话已结束"
        "The conversation has ended"
        "重新发起呼叫"
        "Place a new call";
    22004 CONVERSATION_ELSEWHERE "conversation_elsewhere" -5 503 Platform
        "会话在其他节点上进行"
        "The conversation is running on another node"
        "向发起该会话的节点发送请求"
        "Send the request to the node that accepted the call";
    22010 AGENT_SIGNED_OFF "agent_signed_off" -5 409 Client
        "坐席未登入"
        "The agent is not signed in"
        "请先登入"
        "Sign in first";
    22011 AGENT_IN_CALL "agent_in_call" -5 409 Client
        "坐席正在通话"
        "The agent is on a call"
        "请在通话结束后重试"
        "Retry after the call ends";
    22012 NO_CALL "no_call" -5 409 Client
        "坐席当前没有通话"
        "The agent has no call"
        "请在通话中执行此操作"
        "Use this operation during a call";
    22013 INVALID_CALL_STATE "invalid_call_state" -5 409 Client
        "当前通话状态不支持此操作"
        "The call state does not allow this operation"
        "请查看最近的呼叫事件后重试"
        "Check the latest call event, then retry";
    22014 PHONE_UNAVAILABLE "phone_unavailable" -5 409 Client
        "坐席话机不可用"
        "The agent's phone is not available"
        "请注册话机，或为坐席配置 pstn_number"
        "Register the phone, or set the agent's pstn_number";
    22015 TARGET_UNAVAILABLE "target_unavailable" -5 409 Client
        "目标不存在或当前不可用"
        "The target does not exist or is not available"
        "请选择其他坐席、队列或语音导航"
        "Choose another agent, queue or flow";

    // 30xxx: carriers
    30001 ALL_TRUNKS_DOWN "all_trunks_down" -6 503 Trunk
        "所有可用线路均已中断"
        "All eligible trunks are down"
        "稍后重试；平台运营方已收到告警"
        "Try again later. The platform operator has been alerted";

    // 50xxx: this platform
    50001 OVERLOADED "overloaded" -5 503 Platform
        "平台繁忙"
        "The platform is overloaded"
        "按 Retry-After 稍后重试"
        "Retry after the delay in Retry-After";
    50002 DATABASE_UNAVAILABLE "database_unavailable" -5 503 Platform
        "平台存储暂不可用"
        "The database is temporarily unavailable"
        "稍后重试"
        "Try again later";
    50003 INTERNAL "internal" -5 500 Platform
        "平台内部错误"
        "Internal server error"
        "请将请求 ID 提供给平台运营方"
        "Give the request ID to the platform operator";
    50004 SHUTTING_DOWN "shutting_down" -5 503 Platform
        "节点正在停机"
        "The node is shutting down"
        "稍后重试"
        "Try again later";
    50005 RECORDING_STORE_UNAVAILABLE "recording_store_unavailable" -5 503 Platform
        "录音存储暂不可用"
        "Recording storage is temporarily unavailable"
        "稍后重试"
        "Try again later";
    50020 SPEECH_UNAVAILABLE "speech_unavailable" -5 503 Platform
        "语音合成服务故障或超时"
        "The text-to-speech provider failed or timed out"
        "稍后重试；平台运营方可运行 yunling doctor 检查"
        "Try again later; the platform operator can check the provider with yunling doctor";
}

/// Returns the table in the format of openapi/error-codes.json.
pub fn as_json() -> serde_json::Value {
    let rows = ALL.iter().map(|code| {
        serde_json::json!({
            "number": format!("{:05}", code.number),
            "name": code.name,
            "area": code.area(),
            "statusCode": code.status_code.to_string(),
            "httpStatus": code.http_status,
            "fault": code.fault,
            "zh": code.zh,
            "en": code.en,
            "whatToDoZh": code.what_to_do_zh,
            "whatToDoEn": code.what_to_do_en,
        })
    });
    serde_json::Value::Array(rows.collect())
}

#[cfg(test)]
mod tests;
