"""An identity provider and authentication service for the tests: issues tokens with PyJWT, and misbehaves when asked to.

Usage: identity.py PORT [CERTIFICATE KEY AUTHORITY]; with files it speaks TLS and wants a client certificate.
"""
import collections
import json
import os
import ssl
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

import jwt
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa

CURVES = {"ES256": ec.SECP256R1, "ES384": ec.SECP384R1, "ES512": ec.SECP521R1}
keys = {}
published = {}
counts = collections.Counter()
last = {}
released = threading.Event()


def key_of(kid, algorithm):
    if kid not in keys:
        if algorithm in CURVES:
            keys[kid] = ec.generate_private_key(CURVES[algorithm]())
        elif algorithm == "EdDSA":
            keys[kid] = ed25519.Ed25519PrivateKey.generate()
        else:
            keys[kid] = rsa.generate_private_key(65537, 2048)
        if kid != "foreign":
            form = jwt.algorithms.get_default_algorithms()[algorithm]
            published[kid] = dict(json.loads(form.to_jwk(keys[kid].public_key())), kid=kid)
    return keys[kid]


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *arguments):
        pass

    def say(self, body, status=200, **headers):
        data = (body if isinstance(body, str) else json.dumps(body)).encode()
        self.send_response(status)
        self.send_header("Content-Type", "text/plain" if isinstance(body, str) else "application/json")
        self.send_header("Content-Length", str(len(data)))
        for name, value in headers.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()
        self.wfile.write(data)

    def do_GET(self):
        url = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        is_json = body and "json" in self.headers.get("Content-Type", "")
        asked = json.loads(body) if is_json else dict(parse_qsl(url.query + "&" + body, keep_blank_values=True))
        getattr(self, "on_" + url.path.split("/")[-1].removesuffix(".json"))(asked)

    do_POST = do_PUT = do_GET

    def on_token(self, asked):
        algorithm, kid = asked["alg"], asked["key"]
        if algorithm == "none" or algorithm.startswith("HS"):
            self.say(jwt.encode(asked["claims"], kid or None, algorithm))
        else:
            self.say(jwt.encode(asked["claims"], key_of(kid, algorithm), algorithm, {"kid": kid}))

    def on_jwks(self, asked):
        self.say({"keys": list(published.values())})

    def on_pem(self, asked):
        form = serialization.PublicFormat[asked.get("form", "SubjectPublicKeyInfo")]
        self.say(keys[asked["key"]].public_key().public_bytes(serialization.Encoding.PEM, form).decode())

    def on_count(self, asked):
        self.say(str(counts[asked["of"]]))

    def on_last(self, asked):
        self.say(last)

    def on_release(self, asked):
        released.set()
        self.say("ok")

    def on_allow(self, asked):
        self.say("allow")

    def on_auth(self, asked):
        """The user name says what it does."""
        user = asked["username"]
        counts[user] += 1
        last.update(asked, method=self.command, agent=self.headers["User-Agent"], port=self.client_address[1])
        if user == "echo":
            self.say(json.loads(asked["password"]))
        elif user == "root":
            self.say("allow", X_Superuser=asked["password"])
        elif user == "page":
            self.say("<html>Please log in</html>")
        elif user == "redirected":
            self.say("allow", 302, Location="/allow")
        elif user == "huge":
            self.say("allow" + " " * 300_000)
        elif user == "unknown":
            self.say("allow", 404)
        elif user == "broken" or user == "flaky" and counts[user] < 3:
            self.say("allow", 500)
        elif user == "stalled":
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nallow")
            threading.Event().wait()
        elif user == "fatal":
            os._exit(1)
        else:
            if user == "held":
                released.wait()
            elif user == "slow":
                time.sleep(0.05)
            self.say("allow\n" if asked["password"] == "right" else "deny")

    def on_acl(self, asked):
        """A topic is word/milliseconds/anything."""
        counts[asked["access"] + asked["topic"]] += 1
        word, cache = asked["topic"].split("/")[:2]
        self.say(word, **({"X_Cache": cache} if cache else {}))


ThreadingHTTPServer.request_queue_size = 512
server = ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
if len(sys.argv) > 2:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(sys.argv[2], sys.argv[3])
    tls.load_verify_locations(sys.argv[4])
    tls.verify_mode = ssl.CERT_REQUIRED
    server.socket = tls.wrap_socket(server.socket, server_side=True)
threading.Thread(target=server.serve_forever, daemon=True).start()
print("ready", flush=True)
sys.stdin.read()
