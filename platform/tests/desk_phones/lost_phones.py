"""Phones that are unplugged, move or ring unattended."""

import socket
import time
from contextlib import suppress

from checks import until
from desk_phone import DeskPhone
from hearing import Sound, talk
from office import SILENCE_S, Office
from sip_trace import Message
from steps import hold, resume, take_call

#: The documented time in which a phone that died during a hold is detected.
DETECTION_S = SILENCE_S + 15
#: The ACD skips an agent for 5 s after a failed offer, whether or not the phone has gone.
SKIP_S = 6


def phone_that_replies_may_hold_indefinitely(office: Office) -> None:
    customer, line = take_call(office, office.sign_in("1001"))
    hold(line, customer)
    time.sleep(DETECTION_S)
    customer.hears(Sound.MUSIC)
    resume(line, customer)


def power_loss_during_a_hold_requeues(office: Office) -> None:
    _die_during_hold(office, "udp")


def closed_connection_during_a_hold_requeues(office: Office) -> None:
    _die_during_hold(office, "tcp")


def unplugged_phone_is_skipped_until_it_is_back(office: Office) -> None:
    phone, colleague = office.sign_in("1001"), office.sign_in("1002")
    with phone.unplug() as address:
        _serve(office, colleague)
        assert (tried := _invites(address)), "the first call did not try 1001"
        time.sleep(SKIP_S)
        _serve(office, colleague)
        assert _invites(address) <= tried, "the second call tried the unplugged phone again"
    office.wait_for("1001", isSipRegistered=False)
    phone = office.phone("1001", ip=phone.settings.ip)
    office.act("1001", "ready")
    _serve(office, phone)


def call_goes_on_to_the_agents_older_phone(office: Office) -> None:
    older, newer = office.phone("1001"), office.sign_in("1001")
    with newer.unplug() as address:
        # A direct call is offered only once, so the same offer has to reach the other phone.
        _serve(office, older, office.direct_line)
        assert (tried := _invites(address)), "the first call did not try the newer phone"
        time.sleep(SKIP_S)
        _serve(office, older)
        assert _invites(address) <= tried, "the second call tried the unplugged phone again"


def requests_follow_a_phone_to_its_new_port(office: Office) -> None:
    nat = office.nat()
    phone = office.sign_in("1001", nat=nat)
    customer, line = take_call(office, phone)
    nat.change_port()
    # One response may already have been on its way.
    before = phone.registrations()
    until(lambda: phone.registrations() > before + 1, "the phone registers from its new port")
    customer.hang_up()
    line.gets_bye()
    take_call(office, phone, voice=Sound.OTHER_CUSTOMER)


def agent_paused_for_a_missed_call_is_not_on_duty(office: Office) -> None:
    office.change_queue("support", when_nobody={"queue": "sales"}, ring_s=5)
    phone = office.sign_in("1001")
    first = office.call_in(voice=Sound.OTHER_CUSTOMER)
    phone.rings()
    office.wait_for("1001", activity="paused", pauseCause="missed")
    first.hang_up()
    office.wait_for_queue("support", waiting=0)
    office.wait_for_queue("sales", waiting=0)
    take_call(office, office.sign_in("1003"))


def agent_without_a_phone_is_not_on_duty(office: Office) -> None:
    office.change_queue("support", when_nobody={"queue": "sales"})
    office.sign_in("1001", transport="tcp").close()
    office.wait_for("1001", isSipRegistered=False)
    take_call(office, office.sign_in("1003"))


def agent_who_chose_to_pause_is_on_duty(office: Office) -> None:
    office.change_queue("support", when_nobody={"queue": "sales"})
    phone = office.sign_in("1001")
    office.act("1001", "pause")
    customer = office.call_in()
    customer.hears(Sound.MUSIC)
    office.wait_for_queue("support", waiting=1, onDuty=1)
    office.act("1001", "ready")
    phone.answer()
    talk(phone, customer)


def _die_during_hold(office: Office, transport: str) -> None:
    phone, colleague = office.sign_in("1001", transport=transport), office.sign_in("1002")
    customer, line = take_call(office, phone)
    hold(line, customer)
    office.stack.enter_context(phone.unplug())
    died_at = time.monotonic()
    offer = colleague.rings()
    assert (took_s := time.monotonic() - died_at) <= DETECTION_S, f"requeued after {took_s:.1f} s"
    customer.hears(Sound.MUSIC)
    offer.answer()
    talk(colleague, customer)
    state = office.api.get_agent_state("1001")
    assert state["activity"] != "talking" and not state.get("conversationId"), state


def _serve(office: Office, phone: DeskPhone, number: str | None = None) -> None:
    customer, line = take_call(office, phone, number)
    customer.hang_up()
    line.gets_bye()


def _invites(address: socket.socket) -> set[str]:
    """The Call-IDs of the INVITEs that have reached an unplugged phone's address."""
    call_ids = set()
    with suppress(BlockingIOError):
        while True:
            message = Message(False, address.recv(65536, socket.MSG_DONTWAIT).decode())
            if message.starts_call:
                call_ids.add(message.call_id)
    return call_ids


SCENARIOS = (
    phone_that_replies_may_hold_indefinitely,
    power_loss_during_a_hold_requeues,
    closed_connection_during_a_hold_requeues,
    unplugged_phone_is_skipped_until_it_is_back,
    call_goes_on_to_the_agents_older_phone,
    requests_follow_a_phone_to_its_new_port,
    agent_paused_for_a_missed_call_is_not_on_duty,
    agent_without_a_phone_is_not_on_duty,
    agent_who_chose_to_pause_is_on_duty,
)
