"""An agent without a browser: feature codes, a busy lamp and pickup."""

from checks import until
from desk_phone import DeskPhone
from hearing import Sound, talk
from office import Office
from phrases import hears_phrase
from pjsua import Pjsua


def agent_signs_in_watches_a_lamp_and_picks_up(office: Office) -> None:
    colleague, phone = office.sign_in("1001"), office.phone("1003")
    assert isinstance(phone, Pjsua)
    _dial_code(phone, "*11", "signed-in")
    office.wait_for("1003", activity="ready")
    phone.watch("1001")
    phone.sees("1001", "idle")
    _dial_code(phone, "**1001", "nothing-to-pick-up")

    customer = office.call_in()
    ringing = colleague.rings()
    phone.sees("1001", "ringing")
    customer.hears(Sound.MUSIC)
    start = len(phone.frames())
    line = phone.dial("**1001").connects()
    hears_phrase(phone, "picked-up", start)
    talk(phone, customer)
    line.wait_for("is shown the customer's number", lambda one: customer.number in one.text)
    cancel = ringing.wait_for("stops ringing", lambda one: one.method == "CANCEL")
    assert "cause=200" in cancel.text, "the colleague's phone would list a missed call"
    phone.sees("1001", "idle")
    office.wait_for("1001", activity="ready")
    line.hang_up()

    records = until(lambda: list(office.api.list_cdrs()), "the call has a CDR")
    assert len(records) == 1, "a call to a code has no CDR"
    report = office.agent_report()
    totals = [(report[agent]["calls"], report[agent]["missed"]) for agent in ("1001", "1003")]
    assert totals == [(0, 0), (1, 0)], totals

    # The colleague's own unanswered call cannot be picked up, so it does not flash.
    colleague.dial(office.handset(Sound.SUPPLIER).number).connects()
    phone.sees("1001", "busy")


def _dial_code(phone: DeskPhone, code: str, phrase: str) -> None:
    start = len(phone.frames())
    phone.dial(code).connects().gets_bye()
    hears_phrase(phone, phrase, start)


SCENARIOS = ()
PJSUA_SCENARIOS = (agent_signs_in_watches_a_lamp_and_picks_up,)
