import { release, type Microphone } from "./microphone.js";
import { Speaker } from "./speaker.js";

const RING_MS = 1500;
const LISTEN_MS = 3000;
const SAMPLE_MS = 100;
const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

interface Listener {
  /** The microphone's level, from 0 to 100. */
  level(level: number): void;
  /** A call needs the devices. */
  isInterrupted(): boolean;
}

/** Rings the chosen speaker, then measures the chosen microphone. Returns its highest level. */
export async function testSound(ringtoneUrl: string, microphone: Microphone, listener: Listener): Promise<number> {
  const repeat = async (ms: number, action?: () => void): Promise<void> => {
    for (let elapsed = 0; elapsed < ms && !listener.isInterrupted(); elapsed += SAMPLE_MS) await sleep(SAMPLE_MS).then(action);
  };
  const speaker = new Speaker(ringtoneUrl, () => undefined);
  speaker.ring();
  await repeat(RING_MS);
  speaker.stop();

  const context = new AudioContext();
  let stream: MediaStream | undefined;
  let peak = 0;
  try {
    stream = await microphone.open();
    const analyser = Object.assign(context.createAnalyser(), { fftSize: 8192 });
    context.createMediaStreamSource(stream).connect(analyser);
    const samples = new Float32Array(analyser.fftSize);
    await repeat(LISTEN_MS, () => {
      analyser.getFloatTimeDomainData(samples);
      const level = Math.min(100, Math.round(Math.max(...samples) * 100));
      peak = Math.max(peak, level);
      listener.level(level);
    });
    return peak;
  } finally {
    release(stream);
    void context.close();
  }
}
