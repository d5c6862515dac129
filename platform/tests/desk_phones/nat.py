"""A NAT router for one phone's SIP over UDP. Media does not pass through it."""

import select
import socket
import threading

from desk_phone import SIP_PORT


class Nat:
    """The phone uses `address` as its server. The node sees it at another port of the same IP."""

    def __init__(self, ip: str, node_ip: str) -> None:
        self.address = f"{ip}:{SIP_PORT}"
        self._ip, self._node = ip, (node_ip, SIP_PORT)
        self._inside, self._outside = self._bind(SIP_PORT), self._bind(0)
        self._old: list[socket.socket] = []
        self._is_closed = threading.Event()
        self._thread = threading.Thread(target=self._relay, daemon=True)
        self._thread.start()

    def change_port(self) -> None:
        """Forgets the mapping. Packets to the old port are dropped."""
        self._old.append(self._outside)
        self._outside = self._bind(0)

    def close(self) -> None:
        self._is_closed.set()
        self._thread.join()
        for udp in (self._inside, self._outside, *self._old):
            udp.close()

    def _bind(self, port: int) -> socket.socket:
        udp = socket.socket(type=socket.SOCK_DGRAM)
        udp.bind((self._ip, port))
        return udp

    def _relay(self) -> None:
        node, phone = f"{self._node[0]}:{SIP_PORT}".encode(), None
        while not self._is_closed.is_set():
            for udp in select.select([self._inside, self._outside], [], [], 0.05)[0]:
                data, source = udp.recvfrom(65536)
                if udp is self._inside:
                    phone = source
                    self._outside.sendto(data, self._node)
                elif phone:
                    # The node's Contact would let requests within a call bypass the router.
                    self._inside.sendto(data.replace(node, self.address.encode()), phone)
