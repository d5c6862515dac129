"""A TCP relay that can cut a node off from PostgreSQL."""

import socket
import threading
from contextlib import suppress


class Relay:
    def __init__(self, listen: tuple[str, int], target: tuple[str, int]) -> None:
        self.address = f"{listen[0]}:{listen[1]}"
        self._target = target
        self._listener = socket.create_server(listen)
        self._is_open = threading.Event()
        self._is_open.set()
        self._last_statement: bytes | None = None
        threading.Thread(target=self._accept, daemon=True).start()

    def cut(self) -> None:
        """Holds all data back, like a failed network. Neither side sees its connection close."""
        self._is_open.clear()

    def cut_after(self, statement: bytes) -> None:
        """Cuts as soon as this text has passed, which leaves its transaction open."""
        self._last_statement = statement

    def restore(self) -> None:
        self._last_statement = None
        self._is_open.set()

    def close(self) -> None:
        self.restore()
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                threading.Thread(target=self._serve, args=(client,), daemon=True).start()

    def _serve(self, client: socket.socket) -> None:
        self._is_open.wait()
        with suppress(OSError), client, socket.create_connection(self._target) as server:
            back = threading.Thread(target=self._copy, args=(server, client), daemon=True)
            back.start()
            self._copy(client, server)
            back.join()

    def _copy(self, source: socket.socket, sink: socket.socket) -> None:
        with suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(65536):
                self._is_open.wait()
                if self._last_statement and self._last_statement in data:
                    self.cut()
                sink.sendall(data)
        self._is_open.wait()
        with suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)
