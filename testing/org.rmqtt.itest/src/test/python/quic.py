"""MQTT 3.1.1 over aioquic: quic.py CASE PORT, in a folder with authority.pem, node.pem and node.key."""
import asyncio
import contextlib
import datetime
import pathlib
import random
import sys

from aioquic.asyncio import QuicConnectionProtocol
from aioquic.quic.configuration import QuicConfiguration
from aioquic.quic.connection import QuicConnection
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

PORT = int(sys.argv[2])


def text(value):
    return len(value).to_bytes(2, "big") + value.encode()


def packet(first, body):
    head, left = [first], len(body)
    while left > 127:
        head.append(left & 127 | 128)
        left >>= 7
    return bytes(head + [left]) + body


class Stream:
    def __init__(self, ends):
        self.reader, self.writer = ends

    def send(self, first, body=b""):
        self.writer.write(packet(first, body))

    async def read(self):
        first, = await self.reader.readexactly(1)
        length, shift, more = 0, 0, 128
        while more & 128:
            more, = await self.reader.readexactly(1)
            length, shift = length | (more & 127) << shift, shift + 7
        return first, await self.reader.readexactly(length)

    async def expect(self, first, body):
        got = await self.read()
        assert got == (first, body), (hex(got[0]), got[1][:40], "is not", hex(first), body[:40])

    async def connect(self, name, flags=2, present=0, will=b"", keep_alive=0):
        self.send(0x10, text("MQTT") + bytes([4, flags, 0, keep_alive]) + text(name) + will)
        await self.expect(0x20, bytes([present, 0]))

    async def subscribe(self, topic, qos):
        self.send(0x82, b"\0\1" + text(topic) + bytes([qos]))
        await self.expect(0x90, bytes([0, 1, qos]))

    async def ping(self):
        self.send(0xC0)
        await self.expect(0xD0, b"")


async def bind(quic, host):
    return (await asyncio.get_running_loop().create_datagram_endpoint(lambda: quic, local_addr=(host, 0)))[0]


@contextlib.asynccontextmanager
async def dial(alpn="mqtt", certificate=False, port=PORT):
    settings = QuicConfiguration(is_client=True, alpn_protocols=[alpn], server_name="localhost", idle_timeout=600)
    settings.load_verify_locations("authority.pem")
    if certificate:
        settings.load_cert_chain("node.pem", "node.key")
    quic = QuicConnectionProtocol(QuicConnection(configuration=settings))
    quic.socket = await bind(quic, "127.0.0.1")
    quic.connect(("127.0.0.1", port))
    await quic.wait_connected()
    yield quic, Stream(await quic.create_stream())
    quic.close()


async def refused(**how):
    with contextlib.suppress(ConnectionError, asyncio.IncompleteReadError):
        async with dial(**how) as (_, first):
            await first.connect("stranger")
            raise AssertionError("it was let in")


async def protocols():
    await refused(alpn="h3")
    # one that opens no stream holds nobody up
    async with dial(), dial("mqttv5") as (_, first):
        await first.connect("protocols")
        first.writer.write(b"\x30\xff\xff\xff\xff")
        assert await first.reader.read() == b""


async def session():
    """Connections come to the loops in turn, and each goes to the loop of the session."""
    for turn in range(4):
        async with dial() as (_, first):
            await first.connect("session", flags=0, present=min(turn, 1))
            if turn == 0:
                await first.subscribe("session", 0)
            first.send(0x30, text("session") + bytes([turn]))
            await first.expect(0x30, text("session") + bytes([turn]))


async def streams():
    async with dial() as (quic, first):
        await first.connect("streams")
        second = Stream(await quic.create_stream())
        await second.subscribe("streams/+", 2)
        third = Stream(await quic.create_stream())
        half = packet(0x34, text("streams/a") + b"\0\7m")
        third.writer.write(half[:5])
        await first.ping()
        third.writer.write(half[5:])
        await third.expect(0x50, b"\0\7")
        third.send(0x62, b"\0\7")
        await third.expect(0x70, b"\0\7")
        kind, body = await second.read()
        assert (kind, body[-1:]) == (0x34, b"m")
        second.send(0x50, body[-3:-1])
        await second.expect(0x62, body[-3:-1])
        third.writer.write_eof()
        await first.ping()


async def bulk():
    """More than all windows hold, on three streams at once."""
    seeded = random.Random(1)

    async def echo(stream, topic):
        bodies = [text(topic) + seeded.randbytes(seeded.choice([0, 100, 16_380, 300_000])) for _ in range(40)]
        for body in bodies:
            stream.send(0x30, body)
        for body in bodies:
            await stream.expect(0x30, body)

    async with dial() as (quic, first):
        await first.connect("bulk")
        work = []
        for topic in "abc":
            stream = Stream(await quic.create_stream())
            await stream.subscribe(topic, 0)
            work.append(echo(stream, topic))
        await asyncio.gather(*work)


async def migration():
    async with dial() as (quic, first):
        await first.connect("migration")
        for host in ["127.0.0.1", "127.0.0.2"] * 5:
            quic.socket.close()
            quic.socket = await bind(quic, host)
            if host != "127.0.0.1":
                quic.change_connection_id()
            for _ in range(3):
                await first.ping()


async def certificates():
    await refused()
    async with dial(certificate=True) as (_, first):
        await first.connect("certificates")


async def revocation():
    """The listener trusts revoking.pem, to which a list with the client's certificate is appended."""
    authority, own = (x509.load_pem_x509_certificate(pathlib.Path(name).read_bytes()) for name in ("authority.pem", "node.pem"))
    key = serialization.load_pem_private_key(pathlib.Path("authority.key").read_bytes(), None)
    now, day = datetime.datetime.now(datetime.timezone.utc), datetime.timedelta(days=1)
    entry = x509.RevokedCertificateBuilder().serial_number(own.serial_number).revocation_date(now - day).build()
    revoked = x509.CertificateRevocationListBuilder(authority.subject, now - day, now + day, [], [entry]).sign(key, hashes.SHA256())
    async with dial(certificate=True) as (_, first):
        await first.connect("revocation")
        with open("revoking.pem", "ab") as trusted:
            trusted.write(b"\n" + revoked.public_bytes(serialization.Encoding.PEM))
        assert await first.reader.read() == b""
    await refused(certificate=True)


async def vanishing():
    async with dial() as (quic, first):
        await first.connect("vanishing", flags=6, will=text("will") + text("gone"))
        quic.transmit = lambda: None


async def patient():
    """The wills of clients without Keep Alive show that the idle timeout has passed twice."""
    async with dial() as (_, first):
        await first.connect("patient", keep_alive=200)
        async with dial() as (_, watcher):
            await watcher.connect("clock", keep_alive=200)
            await watcher.subscribe("will", 0)
            for _ in range(2):
                await vanishing()
                await watcher.expect(0x30, text("will") + b"gone")
        await first.ping()


async def paused():
    """A write reveals that a client has gone, although its data is still unread."""
    async with dial() as (_, watcher):
        await watcher.connect("w")
        await watcher.subscribe("p/will", 0)
        async with dial() as (quic, first):
            await first.connect("p", flags=6, will=text("p/will") + text("gone"))
            await first.subscribe("p/in", 0)
            first.send(0x30, text("p/out") + bytes(50_000))
            for _ in range(10):
                await quic.ping()
        await quic.wait_closed()
        will = asyncio.create_task(watcher.expect(0x30, text("p/will") + b"gone"))
        while not will.done():
            watcher.send(0x30, text("p/in"))
            await asyncio.wait([will], timeout=0.5)
        await will


async def edit():
    """The listener goes to the next argument's port; who is connected stays."""
    async with dial() as (_, first):
        await first.connect("edit")
        config = pathlib.Path("config/rmqtt.toml")
        config.write_text(config.read_text().replace(f":{PORT}'", f":{sys.argv[3]}'"))
        async with dial(port=int(sys.argv[3])) as (_, other):
            await other.connect("edited")
        await first.ping()


asyncio.run(asyncio.wait_for(globals()[sys.argv[1]](), 100))
print("as expected")
