"""Steps that several scenarios share."""

from desk_phone import DeskPhone, Line
from handset import Handset
from hearing import Party, Sound, talk
from office import Office


def take_call(
    office: Office, phone: DeskPhone, number: str | None = None, voice: Sound = Sound.CUSTOMER
) -> tuple[Handset, Line]:
    """A customer calls in and talks to the agent with this phone."""
    customer = office.call_in(number, voice)
    line = phone.answer()
    talk(phone, customer)
    return customer, line


def hold(line: Line, other: Party) -> None:
    line.hold()
    other.hears(Sound.MUSIC)


def resume(line: Line, other: Party) -> None:
    line.resume()
    talk(line.phone, other)


def call_colleague(phone: DeskPhone, number: str, colleague: DeskPhone) -> tuple[Line, Line]:
    """Returns the caller's line and the colleague's."""
    line = phone.dial(number).connects()
    answered = colleague.answer()
    talk(phone, colleague)
    return line, answered


def call_supplier(office: Office, phone: DeskPhone) -> tuple[Handset, Line]:
    supplier = office.handset(Sound.SUPPLIER)
    line = phone.dial(supplier.number).connects()
    supplier.answer()
    talk(phone, supplier)
    return supplier, line


def hand_over(office: Office, first: Line, second: Line) -> None:
    """Agent 1001 completes an attended transfer, and is then free."""
    first.phone.join(first, second)
    assert (result := first.transfer_result()) == 200, f"the transfer ended with {result}"
    first.ends()
    second.ends()
    office.wait_for("1001", activity="ready")
