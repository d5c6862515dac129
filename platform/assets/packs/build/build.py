"""Builds a default prompt pack. See README.md."""
import argparse
import hashlib
import io
import json
import pathlib

import numpy as np
import soundfile
from scipy.signal import resample_poly

import sound
import synthesis
import takes

PACK_RATE_HZ = 16_000
VERSION = "1.3.0"

# Chosen by ear and by a recogniser (README.md): one voice, one style row and speed for all units.
VOICES = {
    "zh": {"voice": "zm_yunxi", "unit_row": 3, "unit_speed": 0.95, "phrase_speed": 0.95},
    "en": {"voice": "af_heart", "unit_row": None, "unit_speed": 0.95, "phrase_speed": 0.95},
}
LETTER_SPEED = 0.9
GAPS_MS = {
    "zh": {"join": 0, "part": 80, "digit": 250, "item": 400},
    "en": {"join": 0, "part": 80, "digit": 250, "item": 400},
}

LETTERS = dict(zip(
    "abcdefghijklmnopqrstuvwxyz",
    "ˈA bˈi sˈi dˈi ˈi ˈɛf ʤˈi ˈAʧ ˈI ʤˈA kˈA ˈɛl ˈɛm ˈɛn ˈO pˈi kjˈu ˈɑɹ ˈɛs tˈi jˈu vˈi "
    "dˈʌbəlju ˈɛks wˈI zˈi".split(),
))

# Said by phonemes: as plain text they would be read as a word.
PHONEMES = {"en": {"am": "ˈA ˈɛm", "pm": "pˈi ˈɛm"}, "zh": {}}

# Vowels at the start of an utterance get a false onset (A is heard as "lay"): these are said three
# times, and the last one is kept.
REPEATED = {"en": {"letter-a", "am"}, "zh": set()}

# The voices run through a menu's options, so a bar marks a pause.
PAUSE_MARK = "| "
PAUSE_MS = 250
PHRASES = {
    "zh": {
        "code-is": "您的验证码是",
        "one-minute-left": "本次通话时长还剩一分钟",
        "confirm": "确认请按一，重听请按二",
        "invalid-choice": "您的输入有误，请重新输入",
        "hold": "坐席正忙，请稍候",
        "queue-before": "您前面还有",
        "queue-after": "位用户在等待",
        "goodbye": "感谢您的来电，再见",
        "no-answer": "您拨打的电话暂时无人接听",
        "busy": "您拨打的用户正忙，请稍后再拨",
        "unreachable": "您拨打的电话已关机",
        "transfer": "正在为您转接，请稍候",
        "agents-busy": "坐席全忙，请您稍后再拨",
        "closed": "现在是非工作时间，请您在工作时间来电",
        "call-back-promised": "我们会尽快给您回电，再见",
        "demo-menu": "欢迎致电。销售咨询请按一，技术支持请按二，留言请按三",
        "queue-position": "您当前的排队位置是",
        "leave-message": "请在提示音后留言",
        "survey-menu": "请对本次服务进行评价。| 非常满意请按一，| 满意请按二，| "
        "一般请按三，| 不满意请按四，| 非常不满意请按五",
        "survey-thanks": "感谢您的评价，再见",
        "signed-in": "签入成功，您已上线",
        "signed-out": "签出成功，您已下线",
        "paused": "您已暂停接听来电",
        "ready": "您已空闲，可以接听来电",
        "picked-up": "正在为您接入同事的来电",
        "nothing-to-pick-up": "当前没有可以接听的来电",
        "not-possible": "当前无法完成此操作",
        "press-to-accept": "接通电话请按一",
        "apology": "抱歉，通话中断，正在为您重新接通",
    },
    "en": {
        "code-is": "Your verification code is:",
        "one-minute-left": "This call has one minute left.",
        "confirm": "To confirm, press one. To listen again, press two.",
        "invalid-choice": "That is not a valid choice.",
        "hold": "All agents are busy. Please hold.",
        "queue-before": "You are number",
        "queue-after": "in the queue.",
        "goodbye": "Thank you for calling. Goodbye.",
        "no-answer": "The person you are calling does not answer.",
        "busy": "The person you are calling is on another call.",
        "unreachable": "The phone you are calling is switched off.",
        "transfer": "Please hold while we transfer your call.",
        "agents-busy": "All agents are busy. Please call again later.",
        "closed": "We are closed now. Please call during business hours.",
        "call-back-promised": "We will call you back. Goodbye.",
        "demo-menu": "Welcome. For sales, press one. For support, press two. "
        "To leave a message, press three.",
        "queue-position": "Your position in the queue is:",
        "leave-message": "Please leave a message after the tone.",
        "survey-menu": "Please rate our service. | Press one for very satisfied. | "
        "Two for satisfied. | Three for neutral. | Four for dissatisfied. | "
        "Or five for very dissatisfied.",
        "survey-thanks": "Thank you for your feedback. Goodbye.",
        "signed-in": "You are now signed in.",
        "signed-out": "You are now signed out.",
        "paused": "Your calls are paused.",
        "ready": "You are ready for calls.",
        "picked-up": "Picking up the call.",
        "nothing-to-pick-up": "There is no call to pick up.",
        "not-possible": "That is not possible right now.",
        "press-to-accept": "Press one to connect the call.",
        "apology": "Sorry, we were cut off. | Reconnecting you now.",
    },
}


def speak_take(voice: synthesis.Synthesiser, take: takes.Take) -> np.ndarray:
    speaker = voice.in_voice(take.voice) if take.voice else voice
    samples = speaker.say_phonemes(take.phonemes, take.speed, take.style_row)
    if take.onset is None:
        return samples
    consonant, vowel = (
        sound.levelled(sound.trimmed(part, synthesis.RATE_HZ), synthesis.RATE_HZ)
        for part in (speak_take(voice, take.onset), samples)
    )
    return takes.spliced(consonant, vowel, synthesis.RATE_HZ)


def speak_unit(voice, lang, settings, token, text):
    if token in takes.TAKES[lang]:
        return speak_take(voice, takes.TAKES[lang][token])
    speed, row = settings["unit_speed"], settings["unit_row"]
    phonemes = PHONEMES[lang].get(token)
    if token.startswith("letter-"):
        phonemes, speed = phonemes or LETTERS[token[-1]], LETTER_SPEED
    elif phonemes is None:
        phonemes = voice.phonemes(text)
    if token in REPEATED[lang]:
        return sound.last_word(
            voice.say_phonemes(". ".join([phonemes] * 3) + ".", speed, row), synthesis.RATE_HZ
        )
    return voice.say_phonemes(phonemes + ".", speed, row)


def speak_phrase(voice: synthesis.Synthesiser, text: str, speed: float) -> np.ndarray:
    parts = [voice.say(part, speed) for part in text.split(PAUSE_MARK)]
    if len(parts) == 1:
        return parts[0]
    pause = (0, PAUSE_MS * synthesis.RATE_HZ // 1000)
    return np.concatenate([np.pad(sound.trimmed(part, synthesis.RATE_HZ), pause) for part in parts])


def write_wav(folder, file, samples_24k):
    samples = sound.levelled(
        sound.trimmed(samples_24k, synthesis.RATE_HZ), synthesis.RATE_HZ
    )
    samples = resample_poly(samples, PACK_RATE_HZ, synthesis.RATE_HZ)
    wav = io.BytesIO()
    soundfile.write(wav, np.clip(samples, -1, 1), PACK_RATE_HZ, "PCM_16", format="WAV")
    path = folder / file
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(wav.getvalue())
    return {
        "file": file,
        "ms": len(samples) * 1000 // PACK_RATE_HZ,
        "sha256": hashlib.sha256(wav.getvalue()).hexdigest(),
    }


def main():
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("lang", choices=sorted(VOICES))
    arguments.add_argument("script", type=pathlib.Path, help="token TAB text, a line a unit")
    arguments.add_argument("folder", type=pathlib.Path, help="the pack's folder")
    arguments.add_argument("--node-modules", default="node_modules")
    arguments.add_argument("--only", nargs="+", help="record only these tokens and phrases")
    options = arguments.parse_args()
    lang, settings = options.lang, VOICES[options.lang]
    voice = synthesis.Synthesiser(lang, settings["voice"], options.node_modules)

    units, phrases = {}, {}
    if options.only:
        kept = json.loads((options.folder / "manifest.json").read_text("utf-8"))
        units, phrases = kept["units"], kept["phrases"]
    for line in options.script.read_text("utf-8").splitlines():
        token, text = line.split("\t")
        if options.only and token not in options.only:
            continue
        samples = speak_unit(voice, lang, settings, token, text)
        units[token] = {"text": text} | write_wav(options.folder, f"units/{token}.wav", samples)
    full_stop = "。" if lang == "zh" else ""
    for name, text in PHRASES[lang].items():
        if options.only and name not in options.only:
            continue
        samples = speak_phrase(voice, text + full_stop, settings["phrase_speed"])
        recording = write_wav(options.folder, f"phrases/{name}.wav", samples)
        phrases[name] = {"text": text.replace(PAUSE_MARK, "")} | recording

    manifest = {
        "format": 1,
        "id": f"default-{lang}",
        "version": VERSION,
        "lang": lang,
        "grammar": 1,
        "voice": f"Kokoro-82M {settings['voice']}" + (", am_michael" if lang == "zh" else ""),
        "licence": "Apache-2.0",
        "attribution": "Kokoro-82M by hexgrad (Apache-2.0), ONNX; voices from kokoro-js "
        "(Apache-2.0)",
        "origin": "synthetic speech, made by packs/build/build.py",
        "gaps_ms": GAPS_MS[lang],
        "units": units,
        "phrases": phrases,
    }
    text = json.dumps(manifest, ensure_ascii=False, indent=1)
    (options.folder / "manifest.json").write_text(text + "\n", "utf-8")
    print(f"{lang}: {len(units)} units, {len(phrases)} phrases")


if __name__ == "__main__":
    main()
