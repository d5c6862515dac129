"""Blind transfers, and the agents' times in a transferred call."""

import time
from typing import Any

from checks import until
from desk_phone import DeskPhone, Line
from handset import Handset
from hearing import Sound, talk
from office import Office
from steps import hold, resume, take_call

#: A BYE this soon after a failed transfer does not end the customer's call.
GRACE_S = 3
WRAP_UP_S = 2


def failed_transfer_to_a_busy_colleague_requeues(office: Office) -> None:
    phone, colleague = office.sign_in("1001"), office.sign_in("1002")
    customer, line = take_call(office, phone)
    other, _ = take_call(office, colleague, voice=Sound.OTHER_CUSTOMER)
    office.act("1001", "pause")
    _fail_transfer(line, "1002")
    line.hang_up()
    _waits_in_queue(office, customer)
    other.hang_up()
    colleague.answer()
    talk(colleague, customer)


def failed_transfer_to_a_mistyped_number_requeues(office: Office) -> None:
    phone = office.sign_in("1001")
    customer, line = take_call(office, phone)
    office.act("1001", "pause")
    _fail_transfer(line, "102")
    line.hang_up()
    _is_served_again(office, phone, customer)


def transfer_declined_after_the_agent_left_requeues(office: Office) -> None:
    phone, colleague = office.sign_in("1001"), office.phone("1003")
    customer, line = take_call(office, phone)
    office.act("1001", "pause")
    line.transfer("1003")
    line.hang_up()
    colleague.rings().press("decline")
    _is_served_again(office, phone, customer)


def hanging_up_after_a_failed_transfer_and_a_resume_ends_the_call(office: Office) -> None:
    customer, line = take_call(office, office.sign_in("1001"))
    hold(line, customer)
    _fail_transfer(line, "1002")
    line.resume()
    line.hang_up()
    customer.wait_for("ended")


def hanging_up_long_after_a_failed_transfer_ends_the_call(office: Office) -> None:
    phone = office.sign_in("1001")
    customer, line = take_call(office, phone)
    _fail_transfer(line, "1002")
    time.sleep(GRACE_S)
    talk(phone, customer)
    line.hang_up()
    customer.wait_for("ended")


def report_has_each_agents_own_times(office: Office) -> None:
    office.change_queue("support", wrap_up_s=WRAP_UP_S)
    phone, colleague = office.sign_in("1001"), office.sign_in("1002")
    # The sleeps are the least that each figure can be, and these instants give the most.
    called_at = time.monotonic()
    customer, line = take_call(office, phone)
    time.sleep(2)
    hold(line, customer)
    time.sleep(1)
    resume(line, customer)
    transferred_at = time.monotonic()
    line.transfer("1002")
    colleague.answer()
    line.ends()
    first_s = time.monotonic() - called_at
    talk(colleague, customer)
    time.sleep(6)
    customer.hang_up()
    office.wait_for("1002", activity="wrap_up")
    second_s = time.monotonic() - transferred_at
    office.wait_for("1002", activity="ready")

    def finished_report() -> dict[str, Any] | None:
        rows = office.agent_report()
        is_written = sum(row["wrapUpMs"] for row in rows.values()) > 1.5 * WRAP_UP_S * 1000
        return rows if is_written else None

    rows = until(finished_report, "the agent report has both wrap-ups")
    for agent, field, least_s, most_s in (
        ("1001", "talkMs", 2, first_s - 1),
        ("1001", "holdMs", 1, first_s - 2),
        ("1001", "wrapUpMs", WRAP_UP_S - 0.1, 1.9 * WRAP_UP_S),
        ("1002", "talkMs", 6, second_s),
        ("1002", "holdMs", 0, 0),
        ("1002", "wrapUpMs", WRAP_UP_S - 0.1, 1.9 * WRAP_UP_S),
    ):
        seconds = rows[agent][field] / 1000
        assert least_s <= seconds <= most_s, f"{field} of {agent}: not {least_s}-{most_s} s: {rows}"
    queue = office.queue_report()["support"]
    assert (queue["offered"], queue["answered"]) == (1, 1), queue
    assert abs(sum(row["talkMs"] for row in rows.values()) - queue["talkMs"]) < 100, (rows, queue)


def _fail_transfer(line: Line, user: str) -> None:
    line.transfer(user)
    assert (result := line.transfer_result()) >= 400, f"the transfer ended with {result}"


def _waits_in_queue(office: Office, customer: Handset) -> None:
    office.wait_for("1001", activity="paused")
    customer.hears(Sound.MUSIC)
    office.wait_for_queue("support", waiting=1)


def _is_served_again(office: Office, phone: DeskPhone, customer: Handset) -> None:
    _waits_in_queue(office, customer)
    office.act("1001", "ready")
    phone.answer()
    talk(phone, customer)


SCENARIOS = (
    report_has_each_agents_own_times,
    failed_transfer_to_a_busy_colleague_requeues,
    failed_transfer_to_a_mistyped_number_requeues,
    transfer_declined_after_the_agent_left_requeues,
)
#: baresip hangs up as soon as a transfer fails.
PJSUA_SCENARIOS = (
    hanging_up_after_a_failed_transfer_and_a_resume_ends_the_call,
    hanging_up_long_after_a_failed_transfer_ends_the_call,
)
