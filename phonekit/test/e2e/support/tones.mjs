// Each party sends its own tone, so the tones in its ear show whom it hears.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "./wait.mjs";

export const TONES = { customer: 1300, outside: 2900, 1001: 1700, 1002: 2100, 1003: 2500 };
/** Any sound other than a party's tone. */
export const MUSIC = { name: "music" };
export const RATE = 8000;
const BLOCK = 160;
const AUDIBLE = 0.02;
/** The simulated carrier flushes a recording every 512 ms. */
const WINDOW_MS = 600;

/** Goertzel's algorithm. */
function amplitude(block, hz) {
  const factor = 2 * Math.cos((2 * Math.PI * hz) / RATE);
  let [last, before] = [0, 0];
  for (const sample of block) [last, before] = [sample + factor * last - before, last];
  return (2 * Math.sqrt(last ** 2 + before ** 2 - factor * last * before)) / block.length;
}

function soundsIn(samples) {
  const blocks = Array.from({ length: samples.length / BLOCK }, (_, index) => samples.slice(index * BLOCK, (index + 1) * BLOCK));
  const isCommon = (test) => blocks.filter(test).length > blocks.length / 3;
  const tones = Object.keys(TONES).filter((name) => isCommon((block) => amplitude(block, TONES[name]) > AUDIBLE));
  return tones.length === 0 && isCommon((block) => Math.max(...block) > AUDIBLE) ? [MUSIC.name] : tones.sort();
}

/** Each row is a listener and everything that it hears. All rows must hold together, twice in a row. */
export async function hears(...rows) {
  const expected = rows.map(([listener, ...sources]) => `${listener.name} hears ${sources.map(({ name }) => name).sort()}`);
  await eventually(async () => {
    for (let round = 0; round < 2; round++) {
      const window = sleep(WINDOW_MS);
      const heard = rows.map(async ([listener]) => `${listener.name} hears ${soundsIn(await listener.record(window))}`);
      assert.deepEqual(await Promise.all(heard), expected);
    }
  });
}

export const hearEachOther = (...parties) => hears(...parties.map((party) => [party, ...parties.filter((other) => other !== party)]));
