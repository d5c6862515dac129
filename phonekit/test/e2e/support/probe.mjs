/** Runs in the page before PhoneKit. Observes its audio, and replaces the microphone's signal with a tone if `hz` is set. */
export function installProbe({ hz, rate }) {
  if (window !== top || !navigator.mediaDevices) return;
  const [tracks, players, peers] = [[], [], []];
  const taps = new Map();
  let shared;
  let isUnplugged = false;
  const context = () => (shared ??= new AudioContext({ sampleRate: rate, latencyHint: 0.06 }));

  for (const [name, instances] of [["Audio", players], ["RTCPeerConnection", peers]]) {
    window[name] = new Proxy(window[name], { construct: (Class, args) => instances[instances.push(new Class(...args)) - 1] });
  }

  const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
  navigator.mediaDevices.getUserMedia = async (constraints) => {
    if (isUnplugged || window.probe.isMicrophoneBusy) throw new DOMException("", isUnplugged ? "NotFoundError" : "NotReadableError");
    let stream = await open(hz ? { audio: { echoCancellation: false } } : constraints);
    if (hz) {
      stream.getTracks()[0].stop();
      const tone = new OscillatorNode(context(), { frequency: hz });
      stream = tone.connect(new GainNode(context(), { gain: 0.2 })).connect(context().createMediaStreamDestination()).stream;
      tone.start();
    }
    tracks.push(...stream.getTracks());
    await window.probe.microphoneDelay;
    return stream;
  };

  const list = navigator.mediaDevices.enumerateDevices.bind(navigator.mediaDevices);
  navigator.mediaDevices.enumerateDevices = async () => (await list()).filter(({ kind }) => !isUnplugged || kind !== "audioinput");

  const audible = () => players.find((player) => player.srcObject && !player.paused && !player.muted)?.srcObject;
  const isReceived = (stream) => peers.some((peer) => peer.getReceivers().some(({ track }) => stream?.getTracks().includes(track)));

  window.probe = {
    peers,
    /** Does what a browser does when the only microphone is unplugged or plugged in. */
    plug(isPlugged) {
      isUnplugged = !isPlugged;
      for (const track of tracks.filter((track) => isUnplugged && track.readyState === "live")) {
        track.stop();
        track.dispatchEvent(new Event("ended"));
      }
      navigator.mediaDevices.dispatchEvent(new Event("devicechange"));
    },
    devices: () => ({
      microphones: tracks.filter((track) => track.readyState === "live").length,
      playing: players.filter((player) => !player.paused && !player.error).map((player) => (isReceived(player.srcObject) ? "call" : "ringtone")),
      connections: peers.filter((peer) => peer.signalingState !== "closed").length,
    }),
    /** The last half second that the page played. */
    samples() {
      const stream = audible();
      if (!stream) return [];
      if (!taps.has(stream)) {
        const source = context().createMediaStreamSource(stream);
        taps.set(stream, { source, analyser: source.connect(new AnalyserNode(context(), { fftSize: 4096 })) });
      }
      const samples = new Float32Array(4096);
      taps.get(stream).analyser.getFloatTimeDomainData(samples);
      return [...samples];
    },
    /** The next half second that the page plays. Unlike Web Audio, this needs no output device. */
    async record() {
      const stream = audible();
      if (!stream) return [];
      const recorder = new MediaRecorder(stream);
      const recorded = new Promise((resolve) => (recorder.ondataavailable = resolve));
      recorder.start();
      setTimeout(() => recorder.stop(), 500);
      const file = await (await recorded).data.arrayBuffer();
      const audio = await new OfflineAudioContext(1, 1, rate).decodeAudioData(file);
      return [...audio.getChannelData(0)];
    },
  };
}
