const RATE = 16_000;
const SECONDS = 3;
/** Start time in seconds, and frequency. @type {[number, number][]} */
const NOTES = [[0, 659], [0.16, 831], [0.32, 988], [0.8, 659], [0.96, 831], [1.12, 988]];

/** A chime followed by a pause, as a 16-bit mono WAV file. @returns {Buffer} */
export function ringtone() {
  const wav = Buffer.alloc(44 + RATE * SECONDS * 2);
  wav.write("RIFF", 0);
  wav.writeUInt32LE(wav.length - 8, 4);
  wav.write("WAVEfmt ", 8);
  wav.writeUInt32LE(16, 16);
  wav.writeUInt16LE(1, 20); // PCM
  wav.writeUInt16LE(1, 22); // Channels
  wav.writeUInt32LE(RATE, 24);
  wav.writeUInt32LE(RATE * 2, 28);
  wav.writeUInt16LE(2, 32); // Bytes per frame
  wav.writeUInt16LE(16, 34);
  wav.write("data", 36);
  wav.writeUInt32LE(wav.length - 44, 40);
  for (let index = 0; index < RATE * SECONDS; index++) {
    let sample = 0;
    for (const [start, frequency] of NOTES) {
      const time = index / RATE - start;
      if (time > 0) sample += Math.min(1, time * 200) * Math.exp(-6 * time) * Math.sin(2 * Math.PI * frequency * time);
    }
    wav.writeInt16LE(Math.round(sample * 13_000), 44 + index * 2);
  }
  return wav;
}
