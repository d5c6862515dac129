"""A voice agent on pipecat's Twilio transport. It echoes the caller, and needs no model.

    python echo_bot.py [PORT]

Key 1 starts a long tone, any other key interrupts it, and key 0 hands the caller over to the queue
`support`. For a real agent, replace `Echo` with speech recognition, a language model and a voice.
"""

import math
import socket
import sys
from array import array

import uvicorn
from fastapi import FastAPI, WebSocket
from pipecat.frames.frames import (
    Frame,
    InputAudioRawFrame,
    InputDTMFFrame,
    OutputAudioRawFrame,
    OutputTransportMessageUrgentFrame,
)
from pipecat.pipeline.pipeline import Pipeline
from pipecat.pipeline.worker import PipelineParams, PipelineWorker
from pipecat.processors.frame_processor import FrameDirection, FrameProcessor
from pipecat.runner.utils import parse_telephony_websocket
from pipecat.serializers.twilio import TwilioFrameSerializer
from pipecat.transports.websocket.fastapi import FastAPIWebsocketParams, FastAPIWebsocketTransport
from pipecat.workers.runner import WorkerRunner

QUEUE = "support"
RATE = 8000
TONE_SECOND = array("h", (round(8000 * math.sin(math.tau * 450 * n / RATE)) for n in range(RATE)))
TONE_S = 90

app = FastAPI()


class Echo(FrameProcessor):
    def __init__(self) -> None:
        super().__init__()
        self.keys = ""

    async def process_frame(self, frame: Frame, direction: FrameDirection) -> None:
        await super().process_frame(frame, direction)
        if isinstance(frame, InputDTMFFrame):
            await self.on_key(frame.button.value)
        elif not isinstance(frame, InputAudioRawFrame):
            await self.push_frame(frame, direction)
        elif not self.keys.endswith("1"):
            await self.say(frame.audio)

    async def say(self, audio: bytes) -> None:
        await self.push_frame(OutputAudioRawFrame(audio, RATE, 1))

    async def on_key(self, key: str) -> None:
        self.keys = (self.keys + key)[-32:]
        if key == "1":
            for _ in range(TONE_S):
                await self.say(TONE_SECOND.tobytes())
            return
        # The transport sends `clear`, which drops the audio that Yunling has queued.
        await self.broadcast_interruption()
        if key == "0":
            handover = {"to": {"queue": QUEUE}, "keep": {"keys": self.keys}}
            message = {"event": "handover", "handover": handover}
            await self.push_frame(OutputTransportMessageUrgentFrame(message))


@app.websocket("/ws")
async def stream(websocket: WebSocket) -> None:
    await websocket.accept()
    _, call = await parse_telephony_websocket(websocket)
    # With automatic hang-up, pipecat would call Twilio's REST API.
    options = TwilioFrameSerializer.InputParams(auto_hang_up=False)
    serializer = TwilioFrameSerializer(call["stream_id"], params=options)
    audio = FastAPIWebsocketParams(
        audio_in_enabled=True, audio_out_enabled=True, serializer=serializer
    )
    transport = FastAPIWebsocketTransport(websocket, audio)
    worker = PipelineWorker(
        Pipeline([transport.input(), Echo(), transport.output()]),
        params=PipelineParams(audio_in_sample_rate=RATE, audio_out_sample_rate=RATE),
        enable_rtvi=False,
        idle_timeout_secs=None,
    )

    async def on_disconnected(*_: object) -> None:
        await worker.cancel()

    transport.add_event_handler("on_client_disconnected", on_disconnected)
    runner = WorkerRunner(handle_sigint=False)
    await runner.add_workers(worker)
    await runner.run()


def main() -> None:
    listener = socket.create_server(("127.0.0.1", int(sys.argv[1]) if len(sys.argv) > 1 else 8765))
    print(f"listening on ws://127.0.0.1:{listener.getsockname()[1]}/ws", flush=True)
    uvicorn.Server(uvicorn.Config(app)).run([listener])


if __name__ == "__main__":
    main()
