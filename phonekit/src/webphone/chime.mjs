// JavaScript, because the build script also imports it to write res/ringtone.wav.
export const RATE = 16_000;
const SECONDS = 3;
/** Start time in seconds, and frequency. @type {[number, number][]} */
const NOTES = [[0, 659], [0.16, 831], [0.32, 988], [0.8, 659], [0.96, 831], [1.12, 988]];

/** The ringtone's samples: a chime followed by a pause. @returns {Float32Array} */
export function chime() {
  return Float32Array.from({ length: RATE * SECONDS }, (_, index) => {
    let sample = 0;
    for (const [start, frequency] of NOTES) {
      const time = index / RATE - start;
      if (time > 0) sample += Math.min(1, time * 200) * Math.exp(-6 * time) * Math.sin(2 * Math.PI * frequency * time);
    }
    return sample * 0.4;
  });
}
