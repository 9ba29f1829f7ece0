"""usage: websocket_connect.py HOST PORT [ORIGIN]. Sends an anonymous CONNECT over WebSocket, and prints `admitted` or `refused`."""
import socket
import sys

host, port, *origin = sys.argv[1:]
CONNECT = b"\x10\x0e\x00\x04MQTT\x04\x02\x00\x3c\x00\x02ws"
ACCEPTED = b"\x82\x04\x20\x02\x00\x00"

with socket.create_connection((host, int(port)), 120) as connection:
    headers = [
        "GET /mqtt HTTP/1.1",
        f"Host: {host}:{port}",
        "Upgrade: websocket",
        "Connection: Upgrade",
        "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==",
        "Sec-WebSocket-Version: 13",
        "Sec-WebSocket-Protocol: mqtt",
        *(f"Origin: {each}" for each in origin),
    ]
    connection.sendall("\r\n".join([*headers, "", ""]).encode())
    reader = connection.makefile("rb")
    is_upgraded = b" 101 " in reader.readline()
    while reader.readline().strip():
        pass
    if is_upgraded:
        connection.sendall(bytes([0x82, 0x80 | len(CONNECT), 0, 0, 0, 0]) + CONNECT)
    print("admitted" if is_upgraded and reader.read(len(ACCEPTED)) == ACCEPTED else "refused")
