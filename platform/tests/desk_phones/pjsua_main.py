"""The process of one pjsua2 phone. It takes key presses over UDP and logs to standard output."""

import ctypes
import json
import select
import socket
import sys
from typing import Any

import pjsua2 as pj

OPTIONS = json.loads(sys.argv[1])
UNBUFFERED = 2


class Call(pj.Call):
    def onCallMediaState(self, _: Any) -> None:  # noqa: N802
        # `media` points into `info`, which must outlive it.
        info = self.getInfo()
        for media in info.media:
            if media.status == pj.PJSUA_CALL_MEDIA_ACTIVE:
                audio = self.getAudioMedia(media.index)
                microphone.startTransmit(audio)
                audio.startTransmit(earpiece)


class Account(pj.Account):
    def onIncomingCall(self, event: Any) -> None:  # noqa: N802
        calls.append(Call(self, event.callId))
        calls[-1].answer(with_status(180))


def with_status(status: int) -> Any:
    options = pj.CallOpParam(True)
    options.statusCode = status
    options.opt.videoCount = 0
    return options


def find(call_id: str) -> Call:
    live = (call for call in calls if call.isActive())
    return next(call for call in live if call.getInfo().callIdString == call_id)


def watch(uri: str) -> None:
    config = pj.BuddyConfig()
    config.uri, config.subscribe = f"<{uri}>", False
    buddies.append(pj.Buddy())
    buddies[-1].create(account, config)
    # Only the C API has dialog events.
    library = ctypes.CDLL(sys.modules["pjsua2._pjsua2"].__file__)
    library.pjsua_buddy_subscribe_dlg_event(buddies[-1].getId(), 1)


def press(key: str, call_id: str, argument: str) -> None:
    options = with_status(0)
    match key:
        case "dial":
            calls.append(Call(account))
            calls[-1].makeCall(argument, options)
        case "answer":
            find(call_id).answer(with_status(200))
        case "decline":
            find(call_id).hangup(with_status(603))
        case "forward":
            contact = pj.SipHeader()
            contact.hName, contact.hValue = "Contact", f"<{argument}>"
            options.statusCode = 302
            options.txOption.headers.append(contact)
            find(call_id).hangup(options)
        case "hold":
            find(call_id).setHold(options)
        case "resume":
            options.opt.flag = pj.PJSUA_CALL_UNHOLD
            find(call_id).reinvite(options)
        case "hang_up":
            find(call_id).hangup(options)
        case "digit":
            find(call_id).dialDtmf(argument)
        case "transfer":
            find(call_id).xfer(argument, options)
        case "join":
            find(call_id).xferReplaces(find(argument), options)
        case "watch":
            watch(argument)
        case _:
            raise ValueError(f"unknown key {key}")


def start_endpoint() -> None:
    config = pj.EpConfig()
    # Callbacks run on this thread, so they need no locks.
    config.uaConfig.threadCnt = 0
    config.logConfig.level = config.logConfig.consoleLevel = 4
    config.medConfig.clockRate = 8000
    config.medConfig.ecTailLen = 0
    # Voice activity detection would take a steady tone for noise.
    config.medConfig.noVad = True
    config.medConfig.sndAutoCloseTime = -1
    endpoint.libCreate()
    endpoint.libInit(config)
    transport = pj.TransportConfig()
    transport.boundAddress, transport.port = OPTIONS["ip"], OPTIONS["sip_port"]
    kind = {"udp": pj.PJSIP_TRANSPORT_UDP, "tcp": pj.PJSIP_TRANSPORT_TCP}[OPTIONS["transport"]]
    endpoint.transportCreate(kind, transport)
    endpoint.libStart()
    endpoint.audDevManager().setNullDev()
    # A longer offer would make pjsip switch from UDP to TCP.
    codecs = endpoint.codecEnum2()
    for codec in codecs:
        endpoint.codecSetPriority(codec.codecId, int(codec.codecId.startswith("PCM")))


def register() -> None:
    config = pj.AccountConfig()
    config.idUri = f"<{OPTIONS['id']}>"
    config.regConfig.registrarUri = f"sip:{OPTIONS['server']};transport={OPTIONS['transport']}"
    if OPTIONS["registers_often"]:
        config.regConfig.timeoutSec, config.regConfig.delayBeforeRefreshSec = 60, 55
    credentials = pj.AuthCredInfo("digest", "*", OPTIONS["user"], 0, OPTIONS["password"])
    config.sipConfig.authCreds.append(credentials)
    config.mediaConfig.transportConfig.boundAddress = OPTIONS["ip"]
    if OPTIONS["requires_srtp"]:
        config.mediaConfig.srtpUse = pj.PJMEDIA_SRTP_MANDATORY
        config.mediaConfig.srtpSecureSignaling = 0
        # Offering every suite would make pjsip switch from UDP to TCP.
        suite = pj.SrtpCrypto()
        suite.name = "AES_CM_128_HMAC_SHA1_80"
        config.mediaConfig.srtpOpt.cryptos.append(suite)
    account.create(config)


if __name__ == "__main__":
    # The test reads SIP messages from the log as they happen.
    libc = ctypes.CDLL(None)
    libc.setvbuf(ctypes.c_void_p.in_dll(libc, "stdout"), None, UNBUFFERED, 0)
    control = socket.socket(type=socket.SOCK_DGRAM)
    control.bind((OPTIONS["ip"], OPTIONS["control_port"]))
    calls: list[Call] = []
    buddies: list[Any] = []
    endpoint = pj.Endpoint()
    start_endpoint()
    microphone, earpiece = pj.AudioMediaPlayer(), pj.AudioMediaRecorder()
    microphone.createPlayer(OPTIONS["microphone"])
    earpiece.createRecorder(OPTIONS["earpiece"])
    # The null device's silence pushes the end of a call through the recorder's buffer.
    endpoint.audDevManager().getCaptureDevMedia().startTransmit(earpiece)
    account = Account()
    register()
    while True:
        endpoint.libHandleEvents(20)
        if select.select([control], [], [], 0)[0]:
            press(*json.loads(control.recv(4096)))
