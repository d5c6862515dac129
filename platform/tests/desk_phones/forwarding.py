"""A phone's forward key, which answers 302. baresip 1.0 has none, so 1001 always uses pjsua2."""

from checks import until
from desk_phone import DeskPhone
from hearing import Sound, talk
from office import Office
from pjsua import Pjsua


def direct_call_is_forwarded_to_a_colleague(office: Office) -> None:
    phone, colleague = office.sign_in("1001", model=Pjsua), office.sign_in("1002")
    customer = office.call_in(office.direct_line)
    _forward(phone, "1002")
    assert (shown := colleague.answer().invite.user("From")) == customer.number, shown
    talk(colleague, customer)
    office.wait_for("1001", activity="ready")


def internal_call_is_forwarded_to_a_queue(office: Office) -> None:
    phone = office.sign_in("1001", model=Pjsua)
    caller, colleague = office.phone("1002"), office.sign_in("1003")
    caller.dial("1001").connects()
    _forward(phone, "sales")
    colleague.answer()
    talk(colleague, caller)


def forwarded_queue_offer_goes_to_the_next_agent(office: Office) -> None:
    phone = office.sign_in("1001", model=Pjsua)
    colleague, target = office.sign_in("1002"), office.sign_in("1003")
    customer = office.call_in()
    _forward(phone, "1003")
    colleague.answer()
    talk(colleague, customer)
    assert not target.calls_received(), "the queue offer followed the forward"


def direct_call_is_forwarded_to_a_mobile(office: Office) -> None:
    phone, mobile = office.sign_in("1001"), office.handset(Sound.SUPPLIER)
    customer = office.call_in(office.direct_line)
    _forward(phone, mobile.number)
    mobile.answer()
    talk(mobile, customer)


def forward_obeys_the_outbound_policy(office: Office) -> None:
    phone = office.sign_in("1001")
    abroad = office.handset(Sound.SUPPLIER, number="00442079460000")
    customer = office.call_in(office.direct_line)
    _forward(phone, abroad.number)
    customer.wait_for("ended")
    assert not abroad.phone.status(), "the application may not dial abroad"
    (record,) = until(lambda: list(office.api.list_cdrs()), "the call has a CDR")
    reasons = {leg["to"]: leg["hangupReason"] for leg in record["cdrs"]}
    assert reasons.get(abroad.number) == "refused", reasons


def forwarding_loop_ends(office: Office) -> None:
    phones = {"1002": office.sign_in("1001"), "1001": office.sign_in("1002")}
    customer = office.call_in(office.direct_line)
    forwards = dict.fromkeys(phones, 0)

    def has_ended() -> bool:
        for target, phone in phones.items():
            if phone.calls_received() > forwards[target]:
                forwards[target] += 1
                _forward(phone, target)
        return customer.phone.status().get("state") == "ended"

    until(has_ended, "the caller is released")
    assert min(forwards.values()) >= 1 and sum(forwards.values()) <= 21, forwards
    office.wait_for("1001", activity="ready")
    office.wait_for("1002", activity="ready")


def _forward(phone: DeskPhone, user: str) -> None:
    line = phone.rings()
    line.press("forward", phone.settings.uri(user))
    line.wait_for("forwards", lambda one: one.status == 302 and one.user("Contact") == user)


SCENARIOS = (
    direct_call_is_forwarded_to_a_colleague,
    internal_call_is_forwarded_to_a_queue,
    forwarded_queue_offer_goes_to_the_next_agent,
)
PJSUA_SCENARIOS = (
    direct_call_is_forwarded_to_a_mobile,
    forward_obeys_the_outbound_policy,
    forwarding_loop_ends,
)
