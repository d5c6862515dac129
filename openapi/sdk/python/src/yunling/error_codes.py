"""What is known of failures."""

# Written by `cargo xtask sdk` from openapi/openapi.json: change the API, not this file.

#: By their five digits: the name, then meaning and what to do, in Chinese and in English.
ERROR_CODES = {
    "10001": (
        "unauthorized",
        {"zh": ("鉴权失败：缺少 Authorization 头，或账号与令牌不匹配", "使用 Basic 鉴权：Base64(AccountSid:AccountToken)"), "en": ("The Authorization header is missing, or account and token do not match", "Send Basic authorization: Base64 of AccountSid:AccountToken")},
    ),
    "10002": (
        "account_mismatch",
        {"zh": ("请求路径中的账号与鉴权账号不一致", "路径中的 AccountSid 必须与鉴权所用的账号相同"), "en": ("The account in the path is not the one that was authorized", "Use the same AccountSid in the path and in the authorization")},
    ),
    "10003": (
        "account_suspended",
        {"zh": ("账号已停用", "请联系平台运营方恢复账号"), "en": ("The account is suspended", "Ask the operator of the platform to reinstate the account")},
    ),
    "10004": (
        "scope_missing",
        {"zh": ("该凭证没有此操作的权限", "换用具有相应权限的密钥或账号令牌"), "en": ("The credential does not have the scope that this operation needs", "Use an API key with that scope, or the account token")},
    ),
    "10005": (
        "token_expired",
        {"zh": ("浏览器令牌已过期", "由后端重新签发令牌"), "en": ("The browser token has expired", "Have your back end mint another one")},
    ),
    "10006": (
        "origin_not_allowed",
        {"zh": ("该应用不允许来自此网页来源的请求", "在应用的 origins 中加入该来源"), "en": ("The application takes no requests from pages of this origin", "Add the origin to the application's origins")},
    ),
    "10007": (
        "link_invalid",
        {"zh": ("链接签名不正确", "使用话单中的完整链接，不要改动"), "en": ("The link's signature does not fit it", "Use the whole link of the call record, unchanged")},
    ),
    "10008": (
        "link_expired",
        {"zh": ("链接已过期", "通过接口查询录音，获取新的链接"), "en": ("The link has expired", "Read the recording by the API: it has a fresh link")},
    ),
    "10009": (
        "sign_in_refused",
        {"zh": ("邮箱、密码或验证码不正确", "检查后重试；忘记密码时在登录页申请重置链接，或请管理员发送"), "en": ("E-mail, password or code is not right", "Check them and try again; who forgot the password asks for a link to set another on the sign-in page, or an admin")},
    ),
    "10010": (
        "second_factor_required",
        {"zh": ("需要两步验证码", "连同验证器应用中的六位验证码再次登录"), "en": ("The account's second factor is needed", "Sign in again with the six digits of the authenticator app as code")},
    ),
    "10011": (
        "too_many_sign_ins",
        {"zh": ("登录尝试过于频繁", "按 Retry-After 稍后重试"), "en": ("There were too many attempts to sign in", "Try again after the time in Retry-After")},
    ),
    "10012": (
        "choose_account",
        {"zh": ("该邮箱属于多个账号", "在 account 中指明其中一个"), "en": ("The address is a user of several accounts", "Name one of them in account")},
    ),
    "10013": (
        "session_ended",
        {"zh": ("登录已过期或已结束", "刷新令牌；仍失败时重新登录"), "en": ("The access token has expired, or the session is over", "Refresh the session; where that fails too, sign in again")},
    ),
    "10014": (
        "foreign_page",
        {"zh": ("请求来自其他网站的页面", "从控制台自身的页面发起请求"), "en": ("The request comes from a page of another site", "Send it from the console's own pages")},
    ),
    "10015": (
        "last_admin",
        {"zh": ("账号至少需要保留一名所有者或用户管理员", "先让其他用户担任该角色"), "en": ("The account would be left without an owner, or without anybody who manages its users", "Give somebody else that role first")},
    ),
    "10016": (
        "invitation_invalid",
        {"zh": ("链接无效、已使用或已过期", "请管理员重新发送链接"), "en": ("The link is not valid, was used, or has expired", "Ask whoever sent it for another one")},
    ),
    "10017": (
        "provider_refused",
        {"zh": ("单点登录未能确认身份", "重新登录；仍失败时请管理员邀请该邮箱"), "en": ("The sign-in provider did not say who this is, or it is nobody here", "Sign in again; where that fails too, have an admin invite the address")},
    ),
    "10018": (
        "provider_unreachable",
        {"zh": ("无法连接单点登录服务", "稍后重试，或使用密码登录"), "en": ("The sign-in provider cannot be reached", "Try again later, or sign in with a password")},
    ),
    "10019": (
        "address_not_allowed",
        {"zh": ("该 API 密钥不允许从此地址使用", "从密钥 allowedAddresses 中的地址发起请求，或新建包含该地址的密钥"), "en": ("The API key may not be used from this address", "Send the request from one of the key's allowedAddresses, or mint a key that has the address")},
    ),
    "10020": (
        "mail_not_set_up",
        {"zh": ("平台未启用邮件发送", "请管理员创建设置新密码的链接"), "en": ("The platform sends no mail", "Ask an admin for a link to set another password")},
    ),
    "11001": (
        "malformed_json",
        {"zh": ("请求体不是合法的 UTF-8 JSON 对象", "按错误详情中的位置修正 JSON"), "en": ("The body is not a JSON object in UTF-8", "Correct the JSON at the place that the detail names")},
    ),
    "11002": (
        "body_too_large",
        {"zh": ("请求体过大", "减小请求体，或拆分为多次请求"), "en": ("The body is too large", "Send a smaller body, or several requests")},
    ),
    "11003": (
        "method_not_allowed",
        {"zh": ("该路径不支持此 HTTP 方法", "按接口文档使用正确的方法"), "en": ("The path does not take this HTTP method", "Use the method that the interface names")},
    ),
    "11004": (
        "unknown_path",
        {"zh": ("没有这个接口路径", "按接口文档检查路径"), "en": ("There is no such path", "Check the path against the interface")},
    ),
    "11005": (
        "not_found",
        {"zh": ("对象不存在", "检查标识是否正确、是否属于该账号"), "en": ("There is no such object", "Check the identifier, and that it belongs to this account")},
    ),
    "11006": (
        "bad_idempotency_key",
        {"zh": ("Idempotency-Key 为空或超过 255 个字符", "使用 1 到 255 个字符的键"), "en": ("The Idempotency-Key is empty or longer than 255 characters", "Use a key of 1 to 255 characters")},
    ),
    "11007": (
        "idempotency_conflict",
        {"zh": ("同一 Idempotency-Key 已用于内容不同的请求", "重试时保持请求体不变，新请求使用新的键"), "en": ("The same Idempotency-Key was used with another request", "Repeat the request unchanged, or take a new key for a new request")},
    ),
    "11008": (
        "idempotency_in_progress",
        {"zh": ("使用同一 Idempotency-Key 的请求仍在处理", "稍后用相同的请求重试"), "en": ("A request with the same Idempotency-Key is still being handled", "Repeat the same request a little later")},
    ),
    "11009": (
        "conflict",
        {"zh": ("对象已被他人修改", "重新读取对象后再修改"), "en": ("The object was changed by somebody else", "Read the object again and repeat the change")},
    ),
    "11010": (
        "sip_trace_not_kept",
        {"zh": ("该会话的 SIP 消息未保留", "请平台运营方调整 sip_trace 设置，以便今后保留"), "en": ("The SIP messages of this conversation were not kept", "Ask the operator to have the setting sip_trace keep those of later calls")},
    ),
    "11020": (
        "many_conversations",
        {"zh": ("该请求呼叫了多个号码，有多个会话", "列出该请求的呼叫，再用其中一个的 callid 查询"), "en": ("The request calls many numbers and has a conversation for each", "List the request's calls, and ask with the callid of one of them")},
    ),
    "11030": (
        "already_exists",
        {"zh": ("同名对象已存在", "换用其他名称；要替换则去掉 If-None-Match"), "en": ("There is an object of this name already", "Take another name; to replace the object, leave If-None-Match out")},
    ),
    "11031": (
        "resource_in_use",
        {"zh": ("其他配置仍在引用该对象", "先修改错误详情中列出的配置，再删除"), "en": ("Other settings refer to this object", "Change what the detail names first, then delete it")},
    ),
    "11032": (
        "operators_setting",
        {"zh": ("该设置只能由平台运营方修改", "保持原值，或请平台运营方修改"), "en": ("Only the operator of the platform changes this setting", "Leave it as it is, or ask the operator")},
    ),
    "11050": (
        "no_workers",
        {"zh": ("该数据库上尚未运行过后台作业进程", "启动一个带 workers 角色的进程（--roles workers）后重试"), "en": ("No process with the role workers has been started on this database yet", "Start a process with the role workers (--roles workers), then try again")},
    ),
    "12001": (
        "missing_parameter",
        {"zh": ("缺少必要参数", "补充错误详情中指出的字段"), "en": ("A required field is missing", "Add the field that the detail names")},
    ),
    "12002": (
        "bad_parameter",
        {"zh": ("参数取值不正确", "按错误详情中的要求修正字段"), "en": ("A field has a value that is not taken", "Correct the field as the detail says")},
    ),
    "12003": (
        "missing_application",
        {"zh": ("缺少 appid", "填写应用的编号 appid"), "en": ("The appid is missing", "Give the application's appid")},
    ),
    "12004": (
        "unknown_application",
        {"zh": ("appid 不存在或不属于该账号", "检查 appid"), "en": ("The account has no application with this appid", "Check the appid")},
    ),
    "12005": (
        "bad_number",
        {"zh": ("电话号码不正确", "填写手机号，或带区号的固定电话"), "en": ("A telephone number is not well-formed", "Give a mobile number, or a landline with its area code")},
    ),
    "12006": (
        "no_valid_number",
        {"zh": ("to 中没有一个有效号码", "检查号码及分隔符（逗号、顿号、分号或换行）"), "en": ("None of the numbers in `to` is well-formed", "Check the numbers and the separators (commas, semicolons or line ends)")},
    ),
    "12007": (
        "range_not_satisfiable",
        {"zh": ("请求的字节范围超出文件长度", "按 Content-Range 中的长度请求"), "en": ("The range of bytes that was asked for lies beyond the file's end", "Ask within the length that Content-Range gives")},
    ),
    "12020": (
        "unknown_reference",
        {"zh": ("配置引用了不存在的对象", "先创建被引用的对象，或改正名称"), "en": ("A document refers to something that is not there", "Make what it refers to first, or correct the name")},
    ),
    "13001": (
        "unknown_media",
        {"zh": ("应用的媒体库中没有这个语音文件", "先上传语音文件，或改正文件名"), "en": ("The application's media library has no voice file of this name", "Add the file to the media library, or correct its name")},
    ),
    "13002": (
        "media_unusable",
        {"zh": ("语音文件无法播放", "按错误详情换用 WAV、MP3、M4A（AAC）、Ogg Vorbis 或 FLAC 文件"), "en": ("The voice file cannot be played", "Use a WAV, MP3, M4A (AAC), Ogg Vorbis or FLAC file, as the detail says")},
    ),
    "13003": (
        "unspeakable",
        {"zh": ("内容与其类型不符，无法播报", "按错误详情中的格式修正内容"), "en": ("A content does not fit its type and cannot be spoken", "Correct the content as the detail says")},
    ),
    "13004": (
        "media_in_use",
        {"zh": ("语音文件正被等待或进行中的呼叫使用", "待错误详情中列出的请求结束后再删除"), "en": ("The voice file is played by calls that wait or run", "Delete it when the requests that the detail names are over")},
    ),
    "13005": (
        "media_exists",
        {"zh": ("媒体库中已有同名语音文件", "换用其他名称；要替换则去掉 If-None-Match"), "en": ("The media library has a voice file of this name already", "Take another name; to replace the file, leave If-None-Match out")},
    ),
    "13006": (
        "recording_deleted",
        {"zh": ("录音已超过保存期限，文件已删除", "在保存期限内下载；期限由应用的 recording_keep_days 决定"), "en": ("The recording's file was deleted when its time was over", "Download recordings in time; the application's recording_keep_days says how long they are kept")},
    ),
    "13007": (
        "recording_not_ready",
        {"zh": ("录音尚未完成，或没有文件", "通话结束后再下载"), "en": ("The recording is still being made, or there is no file of it", "Download it when the call is over")},
    ),
    "13010": (
        "export_not_ready",
        {"zh": ("导出尚未完成，或没有文件", "待其 state 为 ready 后再下载"), "en": ("The export is not finished, or there is no file of it", "Download it when its state is ready")},
    ),
    "13011": (
        "export_deleted",
        {"zh": ("导出文件已超过保存期限，已删除", "重新导出，并在保存期限内下载"), "en": ("The export's file was deleted when its time was over", "Order it again, and download it in time")},
    ),
    "13012": (
        "no_cdr_url",
        {"zh": ("应用没有配置话单推送地址 cdr_url", "在应用配置中填写 cdr_url"), "en": ("The application has no cdr_url to push call records to", "Give the application a cdr_url")},
    ),
    "20001": (
        "caller_id_not_owned",
        {"zh": ("from 不是该账号的号码", "使用账号名下的号码，或省略 from"), "en": ("The caller ID in `from` does not belong to the account", "Use a number of the account, or leave `from` out")},
    ),
    "20002": (
        "caller_id_not_for_application",
        {"zh": ("该应用不允许使用此显号", "在号码配置中为该应用开放此号码"), "en": ("The application may not show this caller ID", "Open the caller ID for this application")},
    ),
    "20003": (
        "no_caller_id",
        {"zh": ("该应用没有可用的显号", "为账号配置号码并对该应用开放"), "en": ("The application has no caller ID that it may show", "Give the account a caller ID and open it for this application")},
    ),
    "20004": (
        "destination_not_allowed",
        {"zh": ("不允许呼叫此类号码", "申请开通该类目的号码"), "en": ("Calls to numbers of this class are not open", "Ask the operator to open this class of destinations")},
    ),
    "20005": (
        "emergency_number",
        {"zh": ("紧急号码一律不呼叫", "去掉该号码"), "en": ("Emergency numbers are never called", "Remove the number")},
    ),
    "20006": (
        "no_trunk",
        {"zh": ("显号没有配置线路", "为该号码配置至少一条线路"), "en": ("The caller ID has no trunk", "Give the caller ID at least one trunk")},
    ),
    "20007": (
        "route_without_trunk",
        {"zh": ("被叫号码的路由中没有该显号可用的线路", "换用其他显号，或请平台运营方调整路由"), "en": ("The route of the number called has no trunk that carries the caller ID", "Use another caller ID, or ask the operator to change the route")},
    ),
    "20008": (
        "do_not_call",
        {"zh": ("号码在该账号的免打扰名单中", "去掉该号码；如对方已同意接听，先将其移出名单"), "en": ("The number is on the account's do-not-call list", "Remove the number; if its owner agrees to be called, take it off the list first")},
    ),
    "20009": (
        "callee_at_limit",
        {"zh": ("该号码当日或本周的呼叫次数已达账号上限", "次日或下周再呼叫"), "en": ("The number has had as many calls as the account allows for a day or a week", "Call it the next day or week")},
    ),
    "21001": (
        "account_at_limit",
        {"zh": ("账号已达并发上限", "稍后重试，或申请提高上限"), "en": ("The account is at its limit of calls", "Try again later, or ask for a higher limit")},
    ),
    "21002": (
        "queue_full",
        {"zh": ("排队已满", "按 Retry-After 稍后重试"), "en": ("The queue of waiting calls is full", "Try again after the time in Retry-After")},
    ),
    "21003": (
        "queue_wait_expired",
        {"zh": ("排队等待超时，未发起呼叫", "错峰发送，或申请提高上限"), "en": ("The call waited too long for a free line and was not placed", "Spread the calls over time, or ask for a higher limit")},
    ),
    "21004": (
        "trunk_at_limit",
        {"zh": ("线路已达并发上限", "稍后重试，或申请增加线路"), "en": ("The trunk is at its limit of calls", "Try again later, or ask for more lines")},
    ),
    "21005": (
        "too_many_streams",
        {"zh": ("事件流数量已达上限", "关闭不再使用的事件流，或改为查询会话"), "en": ("Too many event streams are open", "Close streams that nobody reads, or read the conversation instead")},
    ),
    "21010": (
        "too_many_exports",
        {"zh": ("未完成的导出或定时导出数量已达上限", "待其中一些完成后再导出，或取消不需要的"), "en": ("Too many exports wait or run, or the account has too many schedules", "Wait until some are finished, or cancel those that nobody needs")},
    ),
    "22001": (
        "not_bridged",
        {"zh": ("双方尚未接通，不能加入第三方", "待双方接通后再加入"), "en": ("The two parties are not connected yet: nobody can be added", "Add the third party when the two are connected")},
    ),
    "22002": (
        "already_three",
        {"zh": ("会话已有三方", "待其中一方挂机后再加入"), "en": ("The conversation has three parties already", "Add somebody when one of them has left")},
    ),
    "22003": (
        "conversation_ended",
        {"zh": ("会话已结束", "重新发起呼叫"), "en": ("The conversation is over", "Make a new call")},
    ),
    "22004": (
        "conversation_elsewhere",
        {"zh": ("会话在其他节点上进行", "向发起该会话的节点发送请求"), "en": ("The conversation runs on another node", "Send the request to the node that took the call")},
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
        {"zh": ("所有可用线路均已中断", "稍后重试；平台运营方已收到告警"), "en": ("Every trunk that may be used is down", "Try again later; the operator has been alerted")},
    ),
    "50001": (
        "overloaded",
        {"zh": ("平台繁忙", "按 Retry-After 稍后重试"), "en": ("The platform is overloaded", "Try again after the time in Retry-After")},
    ),
    "50002": (
        "database_unavailable",
        {"zh": ("平台存储暂不可用", "稍后重试"), "en": ("The platform's database cannot be used at the moment", "Try again later")},
    ),
    "50003": (
        "internal",
        {"zh": ("平台内部错误", "请将请求编号告知平台运营方"), "en": ("A fault inside the platform", "Tell the operator the request id")},
    ),
    "50004": (
        "shutting_down",
        {"zh": ("节点正在停机", "稍后重试"), "en": ("The node is shutting down", "Try again later")},
    ),
    "50005": (
        "recording_store_unavailable",
        {"zh": ("录音存储暂不可用", "稍后重试"), "en": ("The store of recordings cannot be read at the moment", "Try again later")},
    ),
}
