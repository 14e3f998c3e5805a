"""Starts a web application on loopback and sends requests to it."""
import base64
import contextlib
import http.cookiejar
import json
import os
import signal
import socket
import subprocess
import time
import urllib.error
import urllib.request

START_TIMEOUT_SECONDS = 600


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def run(*command):
    """Returns the output of a command, which must succeed."""
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == 0, done.stdout
    return done.stdout


@contextlib.contextmanager
def serve(command, port, log):
    """Runs a server and its workers until the block ends, and waits until it accepts connections."""
    with log.open("w") as output:
        process = subprocess.Popen(command, stdout=output, stderr=subprocess.STDOUT, start_new_session=True)
    try:
        deadline = time.monotonic() + START_TIMEOUT_SECONDS
        while True:
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", port)) == 0:
                    break
            if process.poll() is not None or time.monotonic() > deadline:
                raise SystemExit(f"The server did not start: {log.read_text()}")
            time.sleep(0.2)
        yield
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


class Browser:
    """An HTTP client that keeps cookies."""

    def __init__(self, port):
        self.base = f"http://127.0.0.1:{port}"
        self.opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar())
        )

    def send(self, path, body=None, headers=None, method=None):
        """Returns the status, the text and the headers of the response, also for an error status."""
        request = urllib.request.Request(self.base + path, body and body.encode(), headers or {}, method=method)
        try:
            response = self.opener.open(request, timeout=START_TIMEOUT_SECONDS)
        except urllib.error.HTTPError as error:
            response = error
        with response:
            return response.status, response.read().decode(), response.headers


class Api:
    """A client of a JSON API that prints its responses."""

    def __init__(self, port, prefix, login=None):
        self.browser, self.prefix, self.headers = Browser(port), prefix, {"Content-Type": "application/json"}
        if login:
            self.headers["Authorization"] = "Basic " + base64.b64encode(login.encode()).decode()

    def send(self, path, method=None, **values):
        """Returns the status and the decoded body of the response."""
        status, text, headers = self.browser.send(self.prefix + path, json.dumps(values) if values else None, self.headers, method)
        assert status < 500, f"{path}: {status} {text}"
        return status, json.loads(text) if text and "json" in headers.get_content_type() else None

    def __call__(self, path, fields="", method=None, **values):
        """Sends a request, and prints the status and the values of some fields, at any depth."""
        status, result = self.send(path, method, **values)
        print(path, status, *(list(find(result, field)) for field in fields.split()))
        return result


def find(document, field):
    if isinstance(document, dict) and field in document:
        yield document[field]
    elif isinstance(document, (dict, list)):
        for child in document.values() if isinstance(document, dict) else document:
            yield from find(child, field)
