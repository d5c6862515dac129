"""What is known of failures."""

# Written by `cargo xtask sdk` from openapi/openapi.json: change the API, not this file.

#: By their five digits: the name, then meaning and what to do, in Chinese and in English.
ERROR_CODES = {
    "10001": (
        "unauthorized",
        {"zh": ("鉴权失败：缺少 Authorization 头，或账号与令牌不匹配", "使用 Basic 鉴权：Base64(AccountSid:AccountToken)"), "en": ("The Authorization header is missing or the credentials are invalid", "Use Basic authentication with the Base64 of AccountSid:AccountToken")},
    ),
    "10002": (
        "account_mismatch",
        {"zh": ("请求路径中的账号与鉴权账号不一致", "路径中的 AccountSid 必须与鉴权所用的账号相同"), "en": ("The account in the path does not match the credentials", "Use the same AccountSid in the path and in the Authorization header")},
    ),
    "10003": (
        "account_suspended",
        {"zh": ("账号已停用", "请联系平台运营方恢复账号"), "en": ("The account is suspended", "Ask the platform operator to reactivate the account")},
    ),
    "10004": (
        "scope_missing",
        {"zh": ("该凭证没有此操作的权限", "换用具有相应权限的密钥或账号令牌"), "en": ("The credential lacks the required scope", "Use an API key with the required scope, or the account token")},
    ),
    "10005": (
        "token_expired",
        {"zh": ("浏览器令牌已过期", "由后端重新签发令牌"), "en": ("The browser token has expired", "Create a new token from your backend")},
    ),
    "10006": (
        "origin_not_allowed",
        {"zh": ("该应用不允许来自此网页来源的请求", "在应用的 origins 中加入该来源"), "en": ("The application does not allow this origin", "Add the origin to the application's allowed origins")},
    ),
    "10007": (
        "link_invalid",
        {"zh": ("链接签名不正确", "使用话单中的完整链接，不要改动"), "en": ("The link signature is invalid", "Use the complete link from the call record, unmodified")},
    ),
    "10008": (
        "link_expired",
        {"zh": ("链接已过期", "通过接口查询录音，获取新的链接"), "en": ("The link has expired", "Get the recording through the API to obtain a new link")},
    ),
    "10009": (
        "sign_in_refused",
        {"zh": ("邮箱、密码或验证码不正确", "检查后重试；忘记密码时在登录页申请重置链接，或请管理员发送"), "en": ("Incorrect email, password or verification code", "Try again. To reset your password, use the sign-in page or ask an administrator")},
    ),
    "10010": (
        "second_factor_required",
        {"zh": ("需要两步验证码", "连同验证器应用中的六位验证码再次登录"), "en": ("A two-factor authentication code is required", "Sign in again with the six-digit code from your authenticator app")},
    ),
    "10011": (
        "too_many_sign_ins",
        {"zh": ("登录尝试过于频繁", "按 Retry-After 稍后重试"), "en": ("Too many sign-in attempts", "Retry after the delay in Retry-After")},
    ),
    "10012": (
        "choose_account",
        {"zh": ("该邮箱属于多个账号", "在 account 中指明其中一个"), "en": ("The email address belongs to several accounts", "Specify one of them in the account field")},
    ),
    "10013": (
        "session_ended",
        {"zh": ("登录已过期或已结束", "刷新令牌；仍失败时重新登录"), "en": ("The access token or session has expired or ended", "Refresh the session. If that fails, sign in again")},
    ),
    "10014": (
        "foreign_page",
        {"zh": ("已拒绝跨站请求", "请从控制台发起请求"), "en": ("Cross-site request rejected", "Send the request from the console")},
    ),
    "10015": (
        "last_admin",
        {"zh": ("账号至少需要保留一名所有者或用户管理员", "先让其他用户担任该角色"), "en": ("The account must keep an owner and a user administrator", "Assign the role to another user first")},
    ),
    "10016": (
        "invitation_invalid",
        {"zh": ("链接无效、已使用或已过期", "请管理员重新发送链接"), "en": ("The link is invalid, already used or expired", "Ask the sender for a new link")},
    ),
    "10017": (
        "provider_refused",
        {"zh": ("单点登录失败，或没有对应的用户", "重新登录；仍失败时请管理员邀请该邮箱"), "en": ("Single sign-on failed, or no user matches this identity", "Sign in again. If that fails, ask an administrator to invite your email address")},
    ),
    "10018": (
        "provider_unreachable",
        {"zh": ("无法连接单点登录服务", "稍后重试，或使用密码登录"), "en": ("The sign-in provider cannot be reached", "Try again later, or sign in with a password")},
    ),
    "10019": (
        "address_not_allowed",
        {"zh": ("该 API 密钥不允许从此 IP 地址使用", "从密钥 allowedAddresses 中的地址发起请求，或新建包含该地址的密钥"), "en": ("The API key is not allowed from this IP address", "Use one of the key's allowedAddresses, or create a key that allows this address")},
    ),
    "10020": (
        "mail_not_set_up",
        {"zh": ("平台未启用邮件发送", "请管理员创建密码重置链接"), "en": ("Email delivery is not configured", "Ask an administrator for a password reset link")},
    ),
    "11001": (
        "malformed_json",
        {"zh": ("请求体不是合法的 UTF-8 JSON 对象", "按错误详情中的位置修正 JSON"), "en": ("The request body is not a valid UTF-8 JSON object", "Fix the JSON at the position given in the error detail")},
    ),
    "11002": (
        "body_too_large",
        {"zh": ("请求体过大", "减小请求体，或拆分为多次请求"), "en": ("The request body is too large", "Reduce the body size, or split it into several requests")},
    ),
    "11003": (
        "method_not_allowed",
        {"zh": ("该路径不支持此 HTTP 方法", "按接口文档使用正确的方法"), "en": ("HTTP method not allowed", "Use the method given in the API reference")},
    ),
    "11004": (
        "unknown_path",
        {"zh": ("接口路径不存在", "按接口文档检查路径"), "en": ("Unknown API path", "Check the path against the API reference")},
    ),
    "11005": (
        "not_found",
        {"zh": ("对象不存在", "检查 ID 是否正确、是否属于该账号"), "en": ("Resource not found", "Check that the ID is correct and belongs to this account")},
    ),
    "11006": (
        "bad_idempotency_key",
        {"zh": ("Idempotency-Key 为空或超过 255 个字符", "使用 1 到 255 个字符的键"), "en": ("The Idempotency-Key is empty or longer than 255 characters", "Use a key of 1 to 255 characters")},
    ),
    "11007": (
        "idempotency_conflict",
        {"zh": ("同一 Idempotency-Key 已用于内容不同的请求", "重试时保持请求体不变，新请求使用新的键"), "en": ("The Idempotency-Key was already used for a different request", "Retry with the same body, or use a new key for a new request")},
    ),
    "11008": (
        "idempotency_in_progress",
        {"zh": ("使用同一 Idempotency-Key 的请求仍在处理", "稍后用相同的请求重试"), "en": ("A request with the same Idempotency-Key is in progress", "Retry the same request later")},
    ),
    "11009": (
        "conflict",
        {"zh": ("请求与对象的当前状态冲突", "刷新后按错误详情重试"), "en": ("The request conflicts with the current state of the resource", "Reload the resource, check the error detail and try again")},
    ),
    "11010": (
        "sip_trace_not_kept",
        {"zh": ("该会话的 SIP 消息未保留", "请平台运营方调整 sip_trace 设置，以便今后保留"), "en": ("No SIP trace was stored for this conversation", "Ask the platform operator to change the sip_trace setting for future calls")},
    ),
    "11020": (
        "many_conversations",
        {"zh": ("该请求呼叫了多个号码，有多个会话", "列出该请求的呼叫，再用其中一个的 callid 查询"), "en": ("The request has several conversations, one per number", "List the request's calls and query by callid")},
    ),
    "11030": (
        "already_exists",
        {"zh": ("同名对象已存在", "换用其他名称，或修改已有对象"), "en": ("A resource with this name already exists", "Choose another name, or update the existing resource")},
    ),
    "11031": (
        "resource_in_use",
        {"zh": ("其他配置仍在引用该对象", "先修改错误详情中列出的配置，再删除"), "en": ("The resource is in use", "Remove the references listed in the error detail, then delete it")},
    ),
    "11032": (
        "operators_setting",
        {"zh": ("该设置只能由平台运营方修改", "保持原值，或请平台运营方修改"), "en": ("Only the platform operator can change this setting", "Keep the current value, or contact the platform operator")},
    ),
    "11050": (
        "no_workers",
        {"zh": ("该数据库上尚未运行过后台作业进程", "启动一个带 workers 角色的进程（--roles workers）后重试"), "en": ("No worker process has been started on this database", "Start a process with --roles workers, then retry")},
    ),
    "12001": (
        "missing_parameter",
        {"zh": ("缺少必要参数", "补充错误详情中指出的字段"), "en": ("A required field is missing", "Add the field named in the error detail")},
    ),
    "12002": (
        "bad_parameter",
        {"zh": ("参数取值不正确", "按错误详情中的要求修正字段"), "en": ("Invalid field value", "Correct the field as described in the error detail")},
    ),
    "12003": (
        "missing_application",
        {"zh": ("缺少 appid", "填写应用的 appid"), "en": ("The appid is missing", "Provide the application's appid")},
    ),
    "12004": (
        "unknown_application",
        {"zh": ("appid 不存在或不属于该账号", "检查 appid"), "en": ("Application not found in this account", "Check the appid")},
    ),
    "12005": (
        "bad_number",
        {"zh": ("电话号码不正确", "填写手机号，或带区号的固定电话"), "en": ("Invalid phone number", "Use a mobile number, or a landline number with its area code")},
    ),
    "12006": (
        "no_valid_number",
        {"zh": ("to 中没有有效号码", "检查号码及分隔符（逗号、顿号、分号或换行）"), "en": ("`to` contains no valid number", "Check the numbers and separators (commas, semicolons or line breaks)")},
    ),
    "12007": (
        "range_not_satisfiable",
        {"zh": ("请求的字节范围超出文件长度", "按 Content-Range 中的长度请求"), "en": ("The requested byte range is beyond the end of the file", "Request a range within the length given in Content-Range")},
    ),
    "12020": (
        "unknown_reference",
        {"zh": ("配置引用了不存在的对象", "先创建被引用的对象，或改正名称"), "en": ("A referenced resource does not exist", "Create the referenced resource first, or correct the name")},
    ),
    "13001": (
        "unknown_media",
        {"zh": ("该应用下不存在此语音文件", "先上传语音文件，或改正文件名"), "en": ("Audio file not found in the application's media library", "Upload the audio file, or correct its name")},
    ),
    "13002": (
        "media_unusable",
        {"zh": ("语音文件无法播放", "按错误详情换用 WAV、MP3、M4A（AAC）、Ogg Vorbis 或 FLAC 文件"), "en": ("The audio file cannot be played", "Check the error detail and use a WAV, MP3, M4A (AAC), Ogg Vorbis or FLAC file")},
    ),
    "13003": (
        "unspeakable",
        {"zh": ("内容与其类型不符，无法播报", "按错误详情中的格式修正内容"), "en": ("The content does not match its type and cannot be spoken", "Correct the content as described in the error detail")},
    ),
    "13004": (
        "media_in_use",
        {"zh": ("语音文件正被排队中或进行中的呼叫使用", "待错误详情中列出的请求结束后再删除"), "en": ("The audio file is in use by queued or active calls", "Delete it after the requests listed in the error detail finish")},
    ),
    "13005": (
        "media_exists",
        {"zh": ("已有同名语音文件", "换用其他名称，或替换已有文件"), "en": ("An audio file with this name already exists", "Choose another name, or replace the existing file")},
    ),
    "13006": (
        "recording_deleted",
        {"zh": ("录音已超过保存期限，文件已删除", "在保存期限内下载；期限由应用的 recording_keep_days 决定"), "en": ("The recording was deleted after its retention period", "Download recordings within the retention period set by the application's recording_keep_days")},
    ),
    "13007": (
        "recording_not_ready",
        {"zh": ("录音尚未完成，或没有文件", "通话结束后再下载"), "en": ("The recording is not finished or has no file", "Download it after the call ends")},
    ),
    "13010": (
        "export_not_ready",
        {"zh": ("导出尚未完成，或没有文件", "待其 state 为 ready 后再下载"), "en": ("The export is not finished or has no file", "Download it when its state is ready")},
    ),
    "13011": (
        "export_deleted",
        {"zh": ("导出文件已超过保存期限，已删除", "重新导出，并在保存期限内下载"), "en": ("The export was deleted after its retention period", "Create a new export and download it before it expires")},
    ),
    "13012": (
        "no_cdr_url",
        {"zh": ("应用没有配置话单推送地址 cdr_url", "在应用配置中填写 cdr_url"), "en": ("The application has no CDR callback URL", "Set the application's cdr_url")},
    ),
    "13020": (
        "speech_not_set_up",
        {"zh": ("平台未启用语音合成", "请平台运营方设置 speech.url 或 speech.command，或改用语音文件"), "en": ("Text to speech is not configured", "Ask the platform operator to set speech.url or speech.command, or use an audio file")},
    ),
    "13021": (
        "text_rejected",
        {"zh": ("语音合成服务无法朗读该文本", "检查文本及其语言；若其他文本也失败，请联系平台运营方"), "en": ("The text-to-speech provider cannot speak this text", "Check the text and its language; if other texts fail too, contact the platform operator")},
    ),
    "20001": (
        "caller_id_not_owned",
        {"zh": ("from 不是该账号的号码", "使用账号名下的号码，或省略 from"), "en": ("The caller ID in `from` does not belong to the account", "Use one of the account's caller IDs, or omit `from`")},
    ),
    "20002": (
        "caller_id_not_for_application",
        {"zh": ("该应用不允许使用此显示号码", "在号码配置中为该应用开放此号码"), "en": ("The application is not allowed to use this caller ID", "Assign the caller ID to this application")},
    ),
    "20003": (
        "no_caller_id",
        {"zh": ("该应用没有可用的显示号码", "为账号配置号码并对该应用开放"), "en": ("The application has no available caller ID", "Add a caller ID to the account and assign it to this application")},
    ),
    "20004": (
        "destination_not_allowed",
        {"zh": ("不允许呼叫此类号码", "请平台运营方开通此类号码"), "en": ("Calls to this destination class are not allowed", "Ask the platform operator to enable this destination class")},
    ),
    "20005": (
        "emergency_number",
        {"zh": ("禁止呼叫紧急号码", "去掉该号码"), "en": ("Emergency numbers cannot be called", "Remove the number")},
    ),
    "20006": (
        "no_trunk",
        {"zh": ("显示号码没有配置线路", "为该号码配置至少一条线路"), "en": ("The caller ID has no trunk", "Assign at least one trunk to the caller ID")},
    ),
    "20007": (
        "route_without_trunk",
        {"zh": ("被叫号码的路由中没有该显示号码可用的线路", "换用其他显示号码，或请平台运营方调整路由"), "en": ("No trunk on the destination's route supports the caller ID", "Use another caller ID, or ask the platform operator to change the route")},
    ),
    "20008": (
        "do_not_call",
        {"zh": ("号码在该账号的免打扰名单中", "去掉该号码；如对方已同意接听，先将其移出名单"), "en": ("The number is on the account's do-not-call list", "Remove the number. If its owner has consented to calls, take it off the list first")},
    ),
    "20009": (
        "callee_at_limit",
        {"zh": ("该号码当日或本周的呼叫次数已达账号上限", "次日或下周再呼叫"), "en": ("The daily or weekly call limit for this number has been reached", "Retry the next day or week")},
    ),
    "21001": (
        "account_at_limit",
        {"zh": ("账号已达并发上限", "稍后重试，或申请提高上限"), "en": ("The account's call limit has been reached", "Try again later, or request a higher limit")},
    ),
    "21002": (
        "queue_full",
        {"zh": ("排队已满", "按 Retry-After 稍后重试"), "en": ("The call queue is full", "Retry after the delay in Retry-After")},
    ),
    "21003": (
        "queue_wait_expired",
        {"zh": ("排队等待超时，未发起呼叫", "错峰发送，或申请提高上限"), "en": ("The call timed out waiting for a line and was not placed", "Spread calls over time, or request a higher limit")},
    ),
    "21004": (
        "trunk_at_limit",
        {"zh": ("线路已达并发上限", "稍后重试，或申请增加线路"), "en": ("The trunk's call limit has been reached", "Try again later, or request more lines")},
    ),
    "21005": (
        "too_many_streams",
        {"zh": ("事件流数量已达上限", "关闭不再使用的事件流，或改为查询会话"), "en": ("Too many event streams are open", "Close unused streams, or poll the conversation instead")},
    ),
    "21010": (
        "too_many_exports",
        {"zh": ("未完成的导出或定时导出数量已达上限", "待其中一些完成后再导出，或取消不需要的"), "en": ("Too many unfinished exports or export schedules", "Wait for exports to finish, or cancel those you no longer need")},
    ),
    "21011": (
        "too_many_test_events",
        {"zh": ("上一个测试事件仍在发送", "待其完成后重试"), "en": ("Another test event is still being sent", "Wait for it to finish, then try again")},
    ),
    "21020": (
        "speech_at_limit",
        {"zh": ("账号的语音合成用量已达上限", "按 Retry-After 稍后重试，或申请提高上限"), "en": ("The account's text-to-speech limit has been reached", "Retry after the delay in Retry-After, or request a higher limit")},
    ),
    "22001": (
        "not_bridged",
        {"zh": ("双方尚未接通，不能加入第三方", "待双方接通后再加入"), "en": ("A third party cannot be added before the call is connected", "Add the third party after both parties are connected")},
    ),
    "22002": (
        "already_three",
        {"zh": ("会话已有三方", "待其中一方挂机后再加入"), "en": ("The conversation already has three parties", "Wait until one party hangs up")},
    ),
    "22003": (
        "conversation_ended",
        {"zh": ("会话已结束", "重新发起呼叫"), "en": ("The conversation has ended", "Place a new call")},
    ),
    "22004": (
        "conversation_elsewhere",
        {"zh": ("会话在其他节点上进行", "向发起该会话的节点发送请求"), "en": ("The conversation is running on another node", "Send the request to the node that accepted the call")},
    ),
    "22010": (
        "agent_signed_off",
        {"zh": ("坐席未登入", "请先登入"), "en": ("The agent is not signed in", "Sign in first")},
    ),
    "22011": (
        "agent_in_call",
        {"zh": ("坐席正在通话", "请在通话结束后重试"), "en": ("The agent is on a call", "Retry after the call ends")},
    ),
    "22012": (
        "no_call",
        {"zh": ("坐席当前没有通话", "请在通话中执行此操作"), "en": ("The agent has no call", "Use this operation during a call")},
    ),
    "22013": (
        "invalid_call_state",
        {"zh": ("当前通话状态不支持此操作", "请查看最近的呼叫事件后重试"), "en": ("The call state does not allow this operation", "Check the latest call event, then retry")},
    ),
    "22014": (
        "phone_unavailable",
        {"zh": ("坐席话机不可用", "请注册话机，或为坐席配置 pstn_number"), "en": ("The agent's phone is not available", "Register the phone, or set the agent's pstn_number")},
    ),
    "22015": (
        "target_unavailable",
        {"zh": ("目标不存在或当前不可用", "请选择其他坐席、队列或流程"), "en": ("The target does not exist or is not available", "Choose another agent, queue or flow")},
    ),
    "30001": (
        "all_trunks_down",
        {"zh": ("所有可用线路均已中断", "稍后重试；平台运营方已收到告警"), "en": ("All eligible trunks are down", "Try again later. The platform operator has been alerted")},
    ),
    "50001": (
        "overloaded",
        {"zh": ("平台繁忙", "按 Retry-After 稍后重试"), "en": ("The platform is overloaded", "Retry after the delay in Retry-After")},
    ),
    "50002": (
        "database_unavailable",
        {"zh": ("平台存储暂不可用", "稍后重试"), "en": ("The database is temporarily unavailable", "Try again later")},
    ),
    "50003": (
        "internal",
        {"zh": ("平台内部错误", "请将请求 ID 提供给平台运营方"), "en": ("Internal server error", "Give the request ID to the platform operator")},
    ),
    "50004": (
        "shutting_down",
        {"zh": ("节点正在停机", "稍后重试"), "en": ("The node is shutting down", "Try again later")},
    ),
    "50005": (
        "recording_store_unavailable",
        {"zh": ("录音存储暂不可用", "稍后重试"), "en": ("Recording storage is temporarily unavailable", "Try again later")},
    ),
    "50020": (
        "speech_unavailable",
        {"zh": ("语音合成服务故障或超时", "稍后重试；平台运营方可运行 yunling doctor 检查"), "en": ("The text-to-speech provider failed or timed out", "Try again later; the platform operator can check the provider with yunling doctor")},
    ),
}
