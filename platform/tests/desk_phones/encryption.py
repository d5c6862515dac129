"""SRTP between the node and a phone."""

from hearing import talk
from office import Office
from steps import call_colleague, hand_over, hold, resume, take_call


def an_encrypted_call_is_held_and_handed_to_a_plain_phone(office: Office) -> None:
    office.change_agent("1001", srtp="required")
    office.change_agent("1003", srtp="optional")
    office.change_queue("support", title='售后"A"')
    phone, colleague = office.sign_in("1001", requires_srtp=True), office.phone("1003")
    customer, first = take_call(office, phone)
    caller = first.invite.header("From")
    assert caller.startswith(rf'"售后\"A\" {customer.number}" <sip:{customer.number}@'), caller
    hold(first, customer)
    resume(first, customer)
    hold(first, customer)
    second, _ = call_colleague(phone, "1003", colleague)
    hand_over(office, first, second)
    talk(colleague, customer)
    descriptions = [one.body for one in phone.trace.messages() if "m=audio" in one.body]
    assert all("RTP/SAVP" in sdp and "a=crypto:" in sdp for sdp in descriptions), descriptions


SCENARIOS = (an_encrypted_call_is_held_and_handed_to_a_plain_phone,)
