"""Makes Asterisk place calls at a steady rate, through its manager interface (AMI)."""

import argparse
import socket
import time
from typing import TextIO

MANAGER = ("127.0.10.1", 5038)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--calls", type=int, required=True)
    parser.add_argument("--cps", type=float, required=True, help="calls per second")
    parser.add_argument(
        "--chan", required=True, help="the channel; {n} is a number that ends with the call's index"
    )
    parser.add_argument("--app", default="Playback", help="the application to run on answer")
    parser.add_argument("--prompt", default="", help="the application's argument")
    parser.add_argument("--context", help="a dialplan context to run instead of the application")
    parser.add_argument("--exten", default="s", help="the extension in that context")
    parser.add_argument("--var", help="channel variables: NAME=VALUE,...")
    return parser.parse_args()


def request(manager: TextIO, action: str, fields: dict[str, str]) -> None:
    lines = "".join(f"{name}: {value}\r\n" for name, value in fields.items())
    manager.write(f"Action: {action}\r\n{lines}\r\n")
    manager.flush()
    response = list(iter(lambda: manager.readline().strip(), ""))
    if "Response: Success" not in response:
        raise SystemExit(f"{action} failed: {response}")


def main() -> None:
    options = parse_options()
    call = {"Async": "true", "CallerID": "1000"}
    if options.context:
        call |= {"Context": options.context, "Exten": options.exten, "Priority": "1"}
    else:
        call |= {"Application": options.app, "Data": options.prompt}
    if options.var:
        call["Variable"] = options.var
    with socket.create_connection(MANAGER, timeout=60) as connection:
        manager = connection.makefile("rw", newline="")
        request(manager, "Login", {"Username": "bench", "Secret": "bench", "Events": "off"})
        start = time.monotonic()
        for index in range(options.calls):
            time.sleep(max(0, start + index / options.cps - time.monotonic()))
            channel = options.chan.format(n=f"13800{index:06d}")
            request(manager, "Originate", call | {"Channel": channel})


if __name__ == "__main__":
    main()
