"""A Zigbee stick on the network that hears no device. It answers as an OpenThread radio: Spinel in HDLC frames.

It listens on the given port until its standard input ends.
"""

import re
import socketserver
import sys
import threading

FLAG = b"\x7e"
RESET, GET, VALUE_IS = 1, 2, 6
LAST_STATUS, PROTOCOL_VERSION, FIRMWARE = 0, 1, 2
STATUS_OK, STATUS_RESET = 0, 114
# A single small number will do for every other property.
VALUES = {PROTOCOL_VERSION: bytes([4, 3]), FIRMWARE: b"TESTBED\0"}


def answer(request: bytes) -> bytes:
    header, command = request[:2]
    if command == RESET:
        return bytes([0x80, VALUE_IS, LAST_STATUS, STATUS_RESET])
    if command == GET:
        return bytes([header, VALUE_IS]) + request[2:] + VALUES.get(request[2], b"\3")
    return bytes([header, VALUE_IS, LAST_STATUS, STATUS_OK])


def checksum(data: bytes) -> bytes:
    value = 0xFFFF
    for byte in data:
        value ^= byte
        for _ in range(8):
            value = value >> 1 ^ (0x8408 if value & 1 else 0)
    return (value ^ 0xFFFF).to_bytes(2, "little")


def encode(data: bytes) -> bytes:
    escaped = re.sub(b"[\x7e\x7d\x11\x13\xf8]", lambda match: bytes([0x7D, match[0][0] ^ 0x20]), data + checksum(data))
    return FLAG + escaped + FLAG


def decode(frame: bytes) -> bytes:
    return re.sub(b"(?s)\x7d(.)", lambda match: bytes([match[1][0] ^ 0x20]), frame)[:-2]


class Connection(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        rest = b""
        while received := self.request.recv(4096):
            *frames, rest = (rest + received).split(FLAG)
            for frame in filter(None, frames):
                self.request.sendall(encode(answer(decode(frame))))


if __name__ == "__main__":
    server = socketserver.ThreadingTCPServer(("", int(sys.argv[1])), Connection)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()
    print("listening", flush=True)
    sys.stdin.read()
