"""The HTTP client of the comparisons with other servers.

`server.Client` has TLS, but parses responses with `http.client`. That would add much to the quickest queries, which
take a quarter of a millisecond, and take CPU time from a server that needs all cores.
"""

import socket
import urllib.parse

TIMEOUT_SECONDS = 600


class Connection:
    """One HTTP/1.1 connection, which the first request opens; ends with the `with` block."""

    def __init__(self, url: str) -> None:
        parts = urllib.parse.urlsplit(url)
        self.host = parts.netloc
        self.address = (parts.hostname, parts.port or 80)
        self.stream: socket.socket | None = None
        self.received = b""

    def __enter__(self) -> "Connection":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        if self.stream:
            self.stream.close()
        self.stream, self.received = None, b""

    def request(self, method: str, path: str, headers: str = "", body: bytes | memoryview = b"") -> bytes:
        """Returns the body of the response, and raises an error unless its status is 2xx.

        Each line of `headers` ends with CR LF.
        """
        head = f"{method} {path} HTTP/1.1\r\nHost: {self.host}\r\n{headers}Content-Length: {len(body)}\r\n\r\n".encode()
        stream = self._open()
        sent = stream.sendmsg([head, body])
        if sent < len(head):
            stream.sendall(head[sent:])
            sent = len(head)
        if sent < len(head) + len(body):
            stream.sendall(body[sent - len(head) :])
        status, response = self._response()
        if status >= 300:
            raise RuntimeError(f"{self.host}{path[:100]}: {status} {response[:300]!r}")
        return response

    def _open(self) -> socket.socket:
        if not self.stream:
            self.stream = socket.create_connection(self.address, TIMEOUT_SECONDS)
            self.stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return self.stream

    def _response(self) -> tuple[int, bytes]:
        status = int(self._line().split(None, 2)[1])
        headers = {}
        while line := self._line():
            name, _, value = line.lower().partition(b":")
            headers[name] = value.strip()
        if headers.get(b"transfer-encoding") == b"chunked":
            chunks = []
            while size := int(self._line().split(b";")[0], 16):
                chunks.append(self._exactly(size))
                self._line()
            self._line()
            body = b"".join(chunks)
        else:
            body = b"" if status == 204 else self._exactly(int(headers.get(b"content-length", 0)))
        if headers.get(b"connection") == b"close":
            self.close()
        return status, body

    def _line(self) -> bytes:
        while b"\r\n" not in self.received:
            self.received += self._receive()
        line, _, self.received = self.received.partition(b"\r\n")
        return line

    def _exactly(self, size: int) -> bytes:
        parts, missing = [self.received], size - len(self.received)
        while missing > 0:
            parts.append(self._receive())
            missing -= len(parts[-1])
        data = b"".join(parts)
        self.received = data[size:]
        return data[:size]

    def _receive(self) -> bytes:
        data = self._open().recv(1 << 18)
        if not data:
            raise ConnectionError(f"{self.host} has closed the connection")
        return data
