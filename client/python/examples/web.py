"""Routes and escaped HTML on top of `http.server`, so that the examples need no web framework."""

import logging
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from email.message import Message
from html import escape
from http.cookies import SimpleCookie
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Self
from urllib.parse import parse_qsl

MAX_BODY_BYTES = 4 << 20


class Html(str):
    """Markup, which `html` does not escape again."""


def html(template: str, *values: object) -> Html:
    """Fills in each `{}` of a template. Every value is text, unless it is `Html`."""
    return Html(template.format(*(it if isinstance(it, Html) else escape(str(it)) for it in values)))


def each(template: str, rows: Iterable[Iterable[object]]) -> Html:
    return Html("".join(html(template + "\n", *row) for row in rows))


def button(label: str, action: str, fields: Mapping[str, object]) -> Html:
    inputs = each('<input type="hidden" name="{}" value="{}">', fields.items())
    return html('<form method="post" action="{}">{}<button>{}</button></form>', action, inputs, label)


class HttpError(Exception):
    def __init__(self, status: int, text: str) -> None:
        super().__init__(text)
        self.status = status


class Fields(dict[str, str]):
    def __missing__(self, name: str) -> str:
        raise HttpError(400, f"The request has no {name}.")

    def number(self, name: str) -> int:
        """Returns a whole number, which is 0 if the field is absent or empty."""
        text = self.get(name) or "0"
        if not (text.isdecimal() and len(text) < 10):
            raise HttpError(400, f"{name} must be a whole number of at most nine digits, not {text}.")
        return int(text)


@dataclass
class Request:
    headers: Message
    body: bytes
    fields: Fields
    """The query and the form."""
    cookies: Fields


@dataclass
class Response:
    body: str = ""
    status: int = 200
    headers: dict[str, str] = field(default_factory=dict)
    cookies: dict[str, str] = field(default_factory=dict)

    def with_cookie(self, name: str, value: str) -> Self:
        self.cookies[name] = value
        return self


def page(template: str, *values: object, status: int = 200) -> Response:
    body = html(f'<!doctype html><html lang="en"><title>Example</title>\n{template}\n', *values)
    return Response(body, status, {"content-type": "text/html; charset=utf-8", "cache-control": "no-store"})


def redirect(url: str) -> Response:
    return Response(status=303, headers={"location": url})


@contextmanager
def logged_errors() -> Iterator[None]:
    """Lets a background loop outlive an error."""
    try:
        yield
    except Exception:
        logging.exception("this will be retried")


Route = Callable[[Request], Response]


class Server(ThreadingHTTPServer):
    """Listens on loopback. `explain` may turn an exception into an `HttpError`; any other is a 503."""

    request_queue_size = 128

    def __init__(self, port: int, explain: Callable[[Exception], Exception] = lambda error: error) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.routes: dict[str, Route] = {}
        self.explain = explain

    def route(self, name: str) -> Callable[[Route], Route]:
        return lambda function: self.routes.setdefault(name, function)

    def run(self) -> None:
        print(self.url, flush=True)
        self.serve_forever()


class Handler(BaseHTTPRequestHandler):
    server: Server

    def do_GET(self) -> None:
        try:
            response = self.dispatch()
        except Exception as cause:
            if not isinstance(error := self.server.explain(cause), HttpError):
                logging.exception("%s failed", self.requestline)
                error = HttpError(503, "That did not work. Please try again.")
            response = page('<p>{}</p><a href="/">Back</a>', error, status=error.status)
        body = response.body.encode()
        self.send_response(response.status)
        for name, value in {**response.headers, "content-length": str(len(body))}.items():
            self.send_header(name, value)
        for name, value in response.cookies.items():
            cookie = SimpleCookie({name: value})[name].OutputString()
            self.send_header("set-cookie", f"{cookie}; HttpOnly; SameSite=Lax")
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self) -> None:
        self.do_GET()

    def dispatch(self) -> Response:
        length = Fields(length=self.headers.get("content-length", "")).number("length")
        if length > MAX_BODY_BYTES:
            raise HttpError(413, "The request is too large.")
        body = self.rfile.read(length)
        path, _, query = self.path.partition("?")
        if not (route := self.server.routes.get(f"{self.command} {path}")):
            raise HttpError(404, f"There is no {self.command} {path}.")
        fields = Fields(parse_qsl(query) + parse_qsl(body.decode(errors="replace")))
        cookies = Fields({name: it.value for name, it in SimpleCookie(self.headers.get("cookie")).items()})
        return route(Request(self.headers, body, fields, cookies))

    def log_message(self, format: str, *arguments: object) -> None:
        """Keeps signed URLs out of the log."""
