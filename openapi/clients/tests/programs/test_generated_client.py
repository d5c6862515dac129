"""Places a notification and a click-to-call with the client from openapi-python-client."""

import base64
import importlib
import os
import pkgutil
import sys

import yunling_client
from yunling_client.api.click_to_call import create_conversation
from yunling_client.api.voice_notices import create_voice_notice
from yunling_client.models import (
    ContentType,
    NewConversationClick2Call,
    NewConversationClick2CallAction,
    NoticeContent,
    NoticeRequest,
)

for module in pkgutil.walk_packages(yunling_client.__path__, "yunling_client."):
    importlib.import_module(module.name)

to, caller, callee = sys.argv[1:]
account, application = os.environ["YUNLING_ACCOUNT"], os.environ["YUNLING_APPLICATION"]
token = base64.b64encode(f"{account}:{os.environ['YUNLING_TOKEN']}".encode()).decode()
client = yunling_client.AuthenticatedClient(os.environ["YUNLING_URL"], token, prefix="Basic")

contents = [NoticeContent(type_=ContentType.DIGITS, content="123")]
notice = NoticeRequest(appid=application, to=to, contents=contents, times=1, userdata="订单 42")
sent = create_voice_notice.sync(account, client=client, body=notice)
assert sent.status_code == "0", sent

action = NewConversationClick2CallAction.CLICK2CALL
call = NewConversationClick2Call(action=action, caller=caller, callee=callee, max_duration=60)
started = create_conversation.sync(account, application, client=client, body=call)
assert started.status_code == "00000", started
print(sent.callid, started.conversation_sid)
