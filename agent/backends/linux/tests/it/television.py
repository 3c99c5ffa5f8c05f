"""A television that answers every UPnP search on the network of the address in its argument. It is no router."""

import socket
import sys
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

KIND = "urn:schemas-upnp-org:device:MediaRenderer:1"
DESCRIPTION = f"""<?xml version="1.0"?>
<root xmlns="urn:schemas-upnp-org:device-1-0">
<device><deviceType>{KIND}</deviceType><friendlyName>Living room</friendlyName></device>
</root>""".encode()


class Description(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(DESCRIPTION)))
        self.end_headers()
        self.wfile.write(DESCRIPTION)


def main(address: str) -> None:
    searches = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    searches.bind(("", 1900))
    group = socket.inet_aton("239.255.255.250") + socket.inet_aton(address)
    searches.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, group)
    threading.Thread(target=HTTPServer((address, 8008), Description).serve_forever, daemon=True).start()
    print("listening", flush=True)
    answer = f"HTTP/1.1 200 OK\r\nST: {KIND}\r\nUSN: uuid:1::{KIND}\r\nLOCATION: http://{address}:8008/\r\n\r\n"
    while True:
        _, sender = searches.recvfrom(2048)
        searches.sendto(answer.encode(), sender)


main(sys.argv[1])
