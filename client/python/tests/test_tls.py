"""An API key never travels in clear text to an address that is meant to use TLS."""

import os
import ssl
from pathlib import Path
from typing import Any

import pytest
from fakes import Reply, Request

import holdfast


def follower_of(url: str) -> Any:
    def respond(request: Request) -> Reply:
        status = 307 if request.headers["holdfast-redirect"] == "1" else 200
        return Reply(status, headers={"location": url, "holdfast-leader": url})

    return respond


def test_https_defaults_to_port_443(connect: Any) -> None:
    assert repr(connect("HTTPS://stock.example")).endswith("(endpoints=['stock.example:443'], tls=True)")


def test_https_means_tls_without_a_ca(connect: Any, serve: Any) -> None:
    plain = serve(Reply())
    with pytest.raises(holdfast.UnavailableError):
        connect(f"https://{plain.address}", timeout=0.3).retire("S1", "A")
    assert plain.requests == plain.probes == []


def test_neither_a_redirect_nor_a_hint_turns_tls_off(connect: Any, serve: Any) -> None:
    ca = Path(os.environ["HOLDFAST_CA"])
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(ca.with_name("tls.crt"), ca.with_name("tls.key"))
    plain = serve(Reply())
    secure = serve(follower_of(f"http://{plain.address}"), tls=context)
    client = connect(f"http://{secure.address}", ca=ca)
    assert [client.retire("S1", item) for item in "AB"] == [{}, {}]
    assert plain.requests == plain.probes == []


def test_a_client_without_tls_does_not_follow_a_hint_to_https(connect: Any, serve: Any) -> None:
    leader = serve(Reply())
    client = connect(serve(follower_of(f"https://{leader.address}")).address)
    assert [client.retire("S1", item) for item in "AB"] == [{}, {}]
    assert not leader.requests
