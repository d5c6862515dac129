/** Runs in the page before PhoneKit. Observes its audio, and replaces the microphone's signal with a tone if `hz` is set. */
export function installProbe({ hz, rate }) {
  if (window !== top || !navigator.mediaDevices) return;
  const [tracks, players, peers] = [[], [], []];
  const taps = new Map();
  let shared;
  const context = () => (shared ??= new AudioContext({ sampleRate: rate, latencyHint: 0.06 }));

  for (const [name, instances] of [["Audio", players], ["RTCPeerConnection", peers]]) {
    window[name] = new Proxy(window[name], { construct: (Class, args) => instances[instances.push(new Class(...args)) - 1] });
  }

  const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
  navigator.mediaDevices.getUserMedia = async (constraints) => {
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

  window.probe = {
    peers,
    devices: () => ({
      microphones: tracks.filter((track) => track.readyState === "live").length,
      playing: players.filter((player) => !player.paused && !player.error).map((player) => (player.srcObject ? "call" : "ringtone")),
      connections: peers.filter((peer) => peer.signalingState !== "closed").length,
    }),
    /** The last half second that the page played. */
    samples() {
      const stream = players.find((player) => player.srcObject && !player.paused && !player.muted)?.srcObject;
      if (!stream) return [];
      if (!taps.has(stream)) {
        const source = context().createMediaStreamSource(stream);
        taps.set(stream, { source, analyser: source.connect(new AnalyserNode(context(), { fftSize: 4096 })) });
      }
      const samples = new Float32Array(4096);
      taps.get(stream).analyser.getFloatTimeDomainData(samples);
      return [...samples];
    },
  };
}
