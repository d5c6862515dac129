//! Mutates inputs by byte, number, line and token, the units of telephony and configuration
//! formats.

use fastrand::Rng;

/// Maximum steps in one mutation.
const MAX_STEPS: usize = 6;

/// Bytes that have a special meaning in some format.
const SPECIAL_BYTES: &[u8] = b"\0\r\n\t \"'<>;,:=@%\\/?&()[]{}|*#+-_.~\x7f\x80\xc3\xff";

/// Numbers at the edges of arithmetic.
const BOUNDARY_NUMBERS: [&str; 16] = [
    "0",
    "-1",
    "1",
    "00000000000001",
    "127",
    "128",
    "255",
    "256",
    "65535",
    "65536",
    "2147483648",
    "4294967296",
    "9223372036854775808",
    "18446744073709551616",
    "1e999",
    "99999999999999999999999999999999999999",
];

#[derive(Debug, Clone, Copy)]
pub struct Mutator<'a> {
    dictionary: &'a [&'a str],
    max_len: usize,
}

impl<'a> Mutator<'a> {
    /// Creates a mutator with tokens to insert and a maximum input length.
    pub const fn new(dictionary: &'a [&'a str], max_len: usize) -> Self {
        Self { dictionary, max_len }
    }

    /// Returns a mutation of one input from `pool`, possibly spliced with part of another.
    pub fn mutate(&self, pool: &[Vec<u8>], rng: &mut Rng) -> Vec<u8> {
        let mut input = rng.choice(pool).cloned().unwrap_or_default();
        for _ in 0..=rng.usize(..MAX_STEPS) {
            self.step(&mut input, pool, rng);
            input.truncate(self.max_len);
        }
        input
    }

    fn step(&self, input: &mut Vec<u8>, pool: &[Vec<u8>], rng: &mut Rng) {
        let (start, end) = random_range(input, rng);
        match rng.usize(..16) {
            0 => {
                if let Some(byte) = input.get_mut(start) {
                    *byte ^= 1 << rng.usize(..8);
                }
            }
            1 => {
                if let Some(byte) = input.get_mut(start) {
                    *byte = rng.u8(..);
                }
            }
            2 => input.insert(start, *pick(SPECIAL_BYTES, rng)),
            3 => {
                if let Some(byte) = input.get_mut(start) {
                    *byte = *pick(SPECIAL_BYTES, rng);
                }
            }
            4 => drop(input.drain(start..end)),
            5 => {
                let piece = input[start..end].to_vec();
                input.splice(start..start, piece);
            }
            6 => input.truncate(start),
            7 | 8 if !self.dictionary.is_empty() => {
                let word = pick(self.dictionary, rng).bytes();
                let replace_end = if rng.bool() { start } else { end };
                input.splice(start..replace_end, word);
            }
            9 if !pool.is_empty() => {
                let other = pick(pool, rng);
                let (from, to) = random_range(other, rng);
                input.splice(start..end, other[from..to].iter().copied());
            }
            10 => mutate_number(input, rng),
            11 | 12 => mutate_line(input, rng),
            13 => {
                // Repeats one piece many times, to expose quadratic behaviour.
                let piece = input[start..end.min(start + 16)].to_vec();
                if !piece.is_empty() {
                    let max_repeats = self.max_len.saturating_sub(input.len()) / piece.len();
                    let times = rng.usize(..=max_repeats.min(4_000));
                    input.splice(start..start, piece.repeat(times));
                }
            }
            14 => {
                let number = [0u32, 1, 0x7FFF, 0x8000, 0xFFFF, 0x7FFF_FFFF, 0x8000_0000, u32::MAX];
                let bytes = pick(&number, rng).to_be_bytes();
                let width = *pick(&[1, 2, 4], rng);
                for (slot, byte) in input.iter_mut().skip(start).zip(&bytes[4 - width..]) {
                    *slot = *byte;
                }
            }
            _ => {
                for slot in &mut input[start..end.min(start + 8)] {
                    *slot = rng.u8(..);
                }
            }
        }
    }
}

fn pick<'a, T>(items: &'a [T], rng: &mut Rng) -> &'a T {
    &items[rng.usize(..items.len())]
}

/// Picks a random range of the input, usually a short one.
fn random_range(input: &[u8], rng: &mut Rng) -> (usize, usize) {
    let start = rng.usize(..=input.len());
    let remaining = input.len() - start;
    let max_span = if rng.usize(..4) == 0 { remaining } else { remaining.min(24) };
    (start, start + rng.usize(..=max_span))
}

/// Replaces a decimal number with a boundary value.
fn mutate_number(input: &mut Vec<u8>, rng: &mut Rng) {
    let from = rng.usize(..=input.len());
    let is_digit = |byte: &u8| byte.is_ascii_digit();
    let Some(start) = input[from..].iter().position(is_digit).map(|at| from + at) else { return };
    let length = input[start..].iter().take_while(|byte| is_digit(byte)).count();
    input.splice(start..start + length, pick(&BOUNDARY_NUMBERS, rng).bytes());
}

/// Deletes, duplicates or swaps a line, or changes its line ending.
fn mutate_line(input: &mut Vec<u8>, rng: &mut Rng) {
    let mut lines: Vec<Vec<u8>> =
        input.split_inclusive(|byte| *byte == b'\n').map(<[u8]>::to_vec).collect();
    if lines.is_empty() {
        return;
    }
    let at = rng.usize(..lines.len());
    match rng.usize(..4) {
        0 => drop(lines.remove(at)),
        1 => lines.insert(at, lines[at].clone()),
        2 => {
            let to = rng.usize(..lines.len());
            lines.swap(at, to);
        }
        _ => {
            // Folds the line or changes its ending.
            let ends: [&[u8]; 4] = [b"\r\n ", b"\n", b"\r", b""];
            let line = &mut lines[at];
            let content_len = line.trim_ascii_end().len();
            line.truncate(content_len);
            line.extend_from_slice(ends[rng.usize(..ends.len())]);
        }
    }
    *input = lines.concat();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_seed_makes_the_same_inputs_and_none_is_too_long() {
        let pool = [b"one: 1\r\ntwo: 22\r\n".to_vec(), Vec::new()];
        let mutator = Mutator::new(&["three"], 64);
        let inputs = || {
            let mut rng = Rng::with_seed(5);
            (0..20_000).map(|_| mutator.mutate(&pool, &mut rng)).collect::<Vec<_>>()
        };
        let (first, second) = (inputs(), inputs());
        assert_eq!(first, second);
        assert!(first.iter().all(|input| input.len() <= 64));
        let distinct: std::collections::HashSet<_> = first.iter().collect();
        assert!(distinct.len() > 10_000, "{}", distinct.len());
        assert!(first.iter().any(|input| input.windows(5).any(|window| window == b"three")));
    }
}
