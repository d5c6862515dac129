"""A phone's second line, and who hears music during each kind of hold."""

from desk_phone import Line
from handset import Handset
from hearing import Sound, talk
from office import Office
from steps import call_colleague, call_supplier, hand_over, hold, resume, take_call


def ending_the_customers_line_keeps_the_held_second_line(office: Office) -> None:
    customer, first = _hold_customer(office)
    supplier, second = call_supplier(office, first.phone)
    second.hold()
    resume(first, customer)
    first.hang_up()
    customer.wait_for("ended")
    resume(second, supplier)
    _end_second_line(office, second, supplier, customer)


def second_line_continues_after_the_customer_hangs_up(office: Office) -> None:
    customer, first = _hold_customer(office)
    supplier, second = call_supplier(office, first.phone)
    customer.hang_up()
    first.gets_bye()
    talk(second.phone, supplier)
    _end_second_line(office, second, supplier, customer)


def second_line_calls_a_queue(office: Office) -> None:
    colleague = office.sign_in("1003")
    customer, first = _hold_customer(office)
    second, _ = call_colleague(first.phone, "sales", colleague)
    customer.hears(Sound.MUSIC)
    customer.assert_never_heard(colleague.voice)
    hand_over(office, first, second)
    talk(colleague, customer)


def second_line_calls_a_flow(office: Office) -> None:
    colleague = office.sign_in("1003")
    customer, first = _hold_customer(office)
    second = first.phone.dial("menu").connects()
    first.phone.hears(Sound.MENU)
    second.press("digit", "1")
    colleague.answer()
    talk(first.phone, colleague)
    customer.hears(Sound.MUSIC)
    hand_over(office, first, second)
    talk(colleague, customer)
    customer.assert_never_heard(Sound.MENU)


def customer_takes_the_second_lines_place_in_a_queue(office: Office) -> None:
    colleague = office.phone("1003")
    customer, first = _hold_customer(office)
    second = first.phone.dial("sales").connects()
    first.phone.hears(Sound.MUSIC)
    later = office.call_in(office.sales_line, Sound.OTHER_CUSTOMER)
    office.wait_for_queue("sales", waiting=2)
    hand_over(office, first, second)
    customer.hears(Sound.MUSIC)
    office.wait_for_queue("sales", waiting=2)
    office.act("1003", "login")
    colleague.answer()
    talk(colleague, customer)
    later.hears(Sound.MUSIC)
    office.wait_for_queue("sales", waiting=1)


def each_held_line_hears_music(office: Office) -> None:
    colleague = office.sign_in("1002")
    customer, first = _hold_customer(office)
    second, _ = call_colleague(first.phone, "1002", colleague)
    hold(second, colleague)
    customer.hears(Sound.MUSIC)
    resume(first, customer)
    colleague.hears(Sound.MUSIC)
    hold(first, customer)
    resume(second, colleague)
    customer.assert_never_heard(colleague.voice)
    colleague.assert_never_heard(customer.voice)


def agent_hears_music_while_the_consulted_colleague_holds(office: Office) -> None:
    colleague = office.sign_in("1002")
    customer, first = _hold_customer(office)
    _, consulted = call_colleague(first.phone, "1002", colleague)
    hold(consulted, first.phone)
    resume(consulted, first.phone)
    customer.hears(Sound.MUSIC)


def either_side_of_an_internal_call_holds_with_music(office: Office) -> None:
    phone, colleague = office.sign_in("1001"), office.sign_in("1002")
    placed, answered = call_colleague(phone, "1002", colleague)
    for line, other in ((answered, phone), (placed, colleague)):
        hold(line, other)
        resume(line, other)


def consultation_shows_the_agent_and_then_the_customer(office: Office) -> None:
    customer, consulted = _consult_and_transfer(office, office.hotline)
    consulted.wait_for(
        "is told the customer's number",
        lambda one: (
            one.text.startswith(("UPDATE ", "INVITE "))
            and one.user("P-Asserted-Identity") == customer.number
        ),
    )
    talk(consulted.phone, customer)


def transfer_does_not_show_a_masked_number(office: Office) -> None:
    customer, consulted = _consult_and_transfer(office, office.masked_line)
    customer.hang_up()
    consulted.gets_bye()
    leaks = [one.text for one in consulted.messages() if customer.number in one.text]
    assert not leaks, leaks


def _hold_customer(office: Office, number: str | None = None) -> tuple[Handset, Line]:
    customer, line = take_call(office, office.sign_in("1001"), number)
    hold(line, customer)
    return customer, line


def _end_second_line(office: Office, line: Line, supplier: Handset, customer: Handset) -> None:
    office.wait_for("1001", activity="talking")
    line.hang_up()
    supplier.wait_for("ended")
    office.wait_for("1001", activity="ready")
    customer.assert_never_heard(supplier.voice)
    supplier.assert_never_heard(customer.voice)


def _consult_and_transfer(office: Office, number: str) -> tuple[Handset, Line]:
    colleague = office.sign_in("1002")
    customer, first = _hold_customer(office, number)
    second, consulted = call_colleague(first.phone, "1002", colleague)
    assert consulted.invite.user("From") == "1001", f"1002 got {consulted.invite}"
    assert consulted.invite.user("P-Asserted-Identity") in ("", "1001"), str(consulted.invite)
    # Most phones hold the consultation before they transfer.
    second.hold()
    hand_over(office, first, second)
    talk(colleague, customer)
    return customer, consulted


SCENARIOS = (
    each_held_line_hears_music,
    ending_the_customers_line_keeps_the_held_second_line,
    second_line_continues_after_the_customer_hangs_up,
    second_line_calls_a_queue,
    second_line_calls_a_flow,
    customer_takes_the_second_lines_place_in_a_queue,
    agent_hears_music_while_the_consulted_colleague_holds,
    either_side_of_an_internal_call_holds_with_music,
    consultation_shows_the_agent_and_then_the_customer,
    transfer_does_not_show_a_masked_number,
)
