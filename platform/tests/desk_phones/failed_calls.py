"""A person who waits for a call that fails is told so."""

import time
from itertools import pairwise

from checks import until
from desk_phone import DeskPhone, Line
from hearing import Sound
from office import Office
from steps import hold, resume, take_call


def refused_keypad_calls_play_the_busy_tone(office: Office) -> None:
    phone = office.sign_in("1001")
    for code in (486, 404, 503):
        _is_refused(office, code, phone)
        office.wait_for("1001", activity="ready")


def refused_second_line_plays_the_busy_tone(office: Office) -> None:
    phone = office.sign_in("1001")
    customer, first = take_call(office, phone)
    hold(first, customer)
    _is_refused(office, 486, phone)
    resume(first, customer)
    customer.assert_never_heard(Sound.PROGRESS_TONE)


def second_line_to_an_absent_colleague_says_so(office: Office) -> None:
    phone = office.sign_in("1001")
    customer, first = take_call(office, phone)
    hold(first, customer)
    start, dialled_at = len(phone.frames()), time.monotonic()
    second = phone.dial("1002")
    if second.final_response().status == 200:
        _hears_busy_tone(second, start, dialled_at)
    resume(first, customer)


def carriers_announcement_is_heard_before_the_failure(office: Office) -> None:
    phone = office.sign_in("1001")
    callee = office.handset(Sound.SUPPLIER, ring="early_media", early_hz=Sound.CARRIER_ANNOUNCEMENT)
    line = phone.dial(callee.number).connects()
    phone.hears(Sound.CARRIER_ANNOUNCEMENT)
    callee.refuse(404)
    line.gets_bye()
    office.wait_for("1001", activity="ready")


def _is_refused(office: Office, code: int, phone: DeskPhone) -> None:
    callee = office.handset(Sound.SUPPLIER)
    line = phone.dial(callee.number).connects()
    callee.wait_for("ringing")
    start, refused_at = len(phone.frames()), time.monotonic()
    callee.refuse(code)
    _hears_busy_tone(line, start, refused_at)


def _hears_busy_tone(line: Line, start: int, failed_at: float) -> None:
    """The busy tone is 350 ms on and 350 ms off. Ringback has the same pitch, but is 4 s off."""
    line.gets_bye()
    assert (took_s := time.monotonic() - failed_at) >= 1, f"BYE came after {took_s:.1f} s"

    def has_cadence() -> bool:
        bursts = [one for one in line.phone.bursts(Sound.PROGRESS_TONE, start) if one[1] >= 200]
        return any(
            200 <= next_at - (at + length) <= 700 for (at, length), (next_at, _) in pairwise(bursts)
        )

    until(has_cadence, f"{line.phone.name} hears the busy tone")


SCENARIOS = (
    refused_keypad_calls_play_the_busy_tone,
    refused_second_line_plays_the_busy_tone,
    second_line_to_an_absent_colleague_says_so,
    carriers_announcement_is_heard_before_the_failure,
)
