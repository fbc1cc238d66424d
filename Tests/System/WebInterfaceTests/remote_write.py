"""Writes samples as Prometheus does, without any library."""

import struct
import urllib.request


def varint(number):
    number &= (1 << 64) - 1
    result = bytearray()
    while number > 127:
        result.append(number & 127 | 128)
        number >>= 7
    result.append(number)
    return bytes(result)


def field(number, data):
    """A field with a length: a text or a message."""
    data = data.encode() if isinstance(data, str) else data
    return varint(number << 3 | 2) + varint(len(data)) + data


def double(number, value):
    return varint(number << 3 | 1) + struct.pack("<d", value)


def labels(names):
    return b"".join(field(1, field(1, name) + field(2, value)) for name, value in sorted(names.items()))


def series(names, samples, exemplars=()):
    """One series: its labels, pairs of seconds and values, and exemplars with the ID of a trace."""
    text = labels(names)
    for time, value in samples:
        text += field(2, double(1, value) + varint(2 << 3) + varint(int(time * 1000)))
    for time, value, trace in exemplars:
        text += field(3, labels({"trace_id": trace}) + double(2, value) + varint(3 << 3) + varint(int(time * 1000)))
    return field(1, text)


def metadata(name, kind, help_text):
    return field(3, varint(1 << 3) + varint(kind) + field(2, name) + field(4, help_text))


def snappy(data):
    """The format of snappy without any compression."""
    parts = [varint(len(data))]
    for start in range(0, len(data), 1 << 16):
        part = data[start : start + (1 << 16)]
        parts += [bytes([61 << 2]), struct.pack("<H", len(part) - 1), part]
    return b"".join(parts)


def send(base, parts, headers=None):
    """Sends a request; the status is the answer, also if the server refuses a part."""
    request = urllib.request.Request(
        base + "/api/v1/push",
        data=snappy(b"".join(parts)),
        headers={"Content-Encoding": "snappy", "Content-Type": "application/x-protobuf", **(headers or {})},
    )
    try:
        with urllib.request.urlopen(request, timeout=60) as answer:
            return answer.status
    except urllib.error.HTTPError as error:
        return error.code
