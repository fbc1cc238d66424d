"""Starts real servers on free ports, and ends them."""

import contextlib
import http.server
import os
import pathlib
import random
import re
import shutil
import socket
import subprocess
import threading
import time
import urllib.error
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[3]
BUILD = pathlib.Path(os.environ.get("ENGRAM_BIN_DIR", ROOT / ".build/debug"))
# The full browser lays out a window for each context even without a screen, and has crashed in fontconfig.
CHROMIUM = shutil.which("chromium-headless-shell") or shutil.which("chromium")
LISTENING = re.compile(r"listening.*127\.0\.0\.1:(\d+)\D")


def free_port(count=1):
    """The first of some free ports in a row, for servers that have to know their ports before they start.

    The ports are below those that the system hands out, so no client or server on port 0 takes one meanwhile.
    """
    while True:
        first = random.randrange(12_000, 32_000)
        with contextlib.suppress(OSError):
            for port in range(first, first + count):
                socket.create_server(("127.0.0.1", port)).close()
            return first


def wait_for(condition, what, seconds=60):
    """Looks again and again; a busy machine needs time."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        if result := condition():
            return result
        time.sleep(0.05)
    raise AssertionError(f"{what}: not within {seconds} s")


def is_reached(url):
    """Whether a server answers, if only to refuse."""
    try:
        urllib.request.urlopen(url, timeout=5).close()
    except urllib.error.HTTPError:
        return True
    except OSError:
        return False
    return True


def answers(url):
    try:
        with urllib.request.urlopen(url, timeout=5) as answer:
            return answer.status == 200
    except OSError:
        return False


def environment():
    """Engram refuses variables that it does not know, such as those for tests."""
    return {name: value for name, value in os.environ.items() if not name.startswith(("ENGRAM_BIN", "ENGRAM_TEST"))}


class Program:
    """A process that ends with the tests."""

    def __init__(self, command, log):
        with open(log, "a") as output:
            self.process = subprocess.Popen(
                [str(word) for word in command],
                stdout=output,
                stderr=subprocess.STDOUT,
                cwd=log.parent,
                env=environment(),
            )

    def stop(self):
        self.process.kill()
        self.process.wait()


class Engram:
    """`engram` with its data in a folder. The system chooses the port, which stays the same after a restart."""

    def __init__(self, folder, *arguments, port=0):
        self.folder = pathlib.Path(folder)
        self.folder.mkdir(parents=True, exist_ok=True)
        self.port = port
        self.arguments = arguments
        self.start()

    def start(self):
        command = [
            BUILD / "engram",
            "--http-listen",
            f"127.0.0.1:{self.port}",
            "--data-directory",
            self.folder / "data",
        ]
        self.program = Program([*command, *self.arguments], self.folder / "log")
        try:
            self.port = self.port or int(self.wait_for(lambda: LISTENING.search(self.log()))[1])
            self.base = f"http://127.0.0.1:{self.port}"
            self.wait_for(lambda: answers(self.base + "/ready"))
        except BaseException:
            self.stop()
            raise

    def wait_for(self, condition):
        """Fails at once if the process has ended."""

        def check():
            assert self.program.process.poll() is None, f"engram has ended: {self.log()}"
            return condition()

        return wait_for(check, f"engram: {self.folder / 'log'}")

    def log(self):
        return (self.folder / "log").read_text(errors="replace")

    def stop(self):
        self.program.stop()


def prometheus(folder, lines):
    """A Prometheus that scrapes itself each second, with further lines in its configuration."""
    port = free_port()
    text = "global: {scrape_interval: 1s}\nscrape_configs:\n"
    text += f"  - job_name: prometheus\n    static_configs: [{{targets: ['127.0.0.1:{port}']}}]\n"
    (folder / "prometheus.yml").write_text(text + lines)
    return Program(
        [
            shutil.which("prometheus"),
            f"--config.file={folder}/prometheus.yml",
            f"--storage.tsdb.path={folder}/prometheus",
            f"--web.listen-address=127.0.0.1:{port}",
        ],
        folder / "prometheus.log",
    )


def nginx(folder, upstream, directives=""):
    """An nginx that has the server below `/metrics/`, with its default settings and the further directives."""
    port = free_port()
    folder.mkdir(exist_ok=True)
    paths = "".join(
        f"{name}_temp_path {folder}/{name};" for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    )
    (folder / "nginx.conf").write_text(
        f"daemon off; master_process off; pid {folder}/pid; error_log stderr; events {{}}\n"
        f"http {{ access_log off; {paths} server {{ listen 127.0.0.1:{port};\n"
        f"location /metrics/ {{ proxy_pass {upstream}/; {directives} }} }} }}\n"
    )
    program = Program([shutil.which("nginx"), "-e", "stderr", "-c", folder / "nginx.conf"], folder / "nginx.log")
    base = f"http://127.0.0.1:{port}/metrics"
    wait_for(lambda: is_reached(base + "/live"), "nginx")
    return program, base


class TracePage(http.server.BaseHTTPRequestHandler):
    """Stands for a tracing system; keeps what browsers send."""

    requests = []

    def do_GET(self):
        self.requests.append((self.path, self.headers.get("Referer")))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"a trace")

    def log_message(self, *_):
        pass


def trace_server():
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), TracePage)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server
