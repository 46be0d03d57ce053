"""Names, barcodes and kits, against the real cluster."""

import os
import uuid
from datetime import UTC, datetime
from typing import Any

import pytest
from fakes import DROP, Request

import holdfast
from holdfast.sync_service_types import StoreEvent


def unique() -> str:
    """The catalog is shared by all stores, so each test needs its own ids, words and codes."""
    return uuid.uuid4().hex


def test_an_entry_is_put_read_replaced_and_deleted(connect: Any) -> None:
    client, item_id, code = connect(), f"TEE/Köln {unique()}", f"a+b&c={unique()}"
    put = client.put_catalog_item(item_id, {"name": "Grüner Tee", "codes": [{"code": code}]})
    assert (put["name"], put["codes"], put["components"]) == ("Grüner Tee", [{"code": code, "qty": 1}], [])
    assert client.catalog_item(item_id) == put
    assert client.item_with_code(code) == holdfast.CodeMatch(put, 1)
    with pytest.raises(holdfast.ConflictError, match="code_in_use") as caught:
        client.put_catalog_item(unique(), {"codes": [{"code": code}]})
    assert caught.value.problem["itemId"] == item_id

    assert client.put_catalog_item(item_id, {})["name"] is None
    assert client.item_with_code(code) is None
    assert client.delete_catalog_item(item_id) == {"itemId": item_id}
    with pytest.raises(holdfast.NotFoundError, match="unknown_item"):
        client.catalog_item(item_id)


def test_a_gtin_is_found_in_each_form_and_a_missing_code_matches_nothing(connect: Any) -> None:
    client = connect()
    item = client.put_catalog_item("TISSUES", {"codes": [{"code": "036000291452", "qty": 12}]})
    for code in [
        "0036000291452",
        "010003600029145210LOT\x1d21X",
        "https://id.example/01/00036000291452?17=301231",
    ]:
        assert client.item_with_code(code) == holdfast.CodeMatch(item, 12)
    with pytest.raises(holdfast.InvalidRequestError, match="code must be a string"):
        client.item_with_code(None)


def test_a_search_follows_pages_and_can_select_kits(connect: Any) -> None:
    client, word = connect(), unique()
    entries: list[holdfast.types.CatalogEntry] = [
        {"name": f"Red mug {word}"},
        {"name": f"Blue mug {word}"},
        {"name": f"Gift set {word}", "components": [{"itemId": "A", "qty": 2}]},
    ]
    outcomes = client.batch({"op": "putCatalogItem", "itemId": unique(), **it} for it in entries)
    red, blue, kit = (outcome["body"] for outcome in outcomes)
    assert list(client.catalog(q=word, page_size=1)) == [red, blue, kit]
    assert list(client.catalog(q=f"{word} blu")) == [blue]
    assert list(client.catalog(q=word, kits=True)) == [kit]
    client.batch([{"op": "deleteCatalogItem", "itemId": kit["itemId"]}])
    assert list(client.catalog(q=""))[-2:] == [red, blue]


def test_a_kit_is_ordered_and_sold_as_its_components(connect: Any, store: str) -> None:
    client, kit = connect(), unique()
    client.put_catalog_item(kit, {"components": [{"itemId": "A", "qty": 3}]})
    assert client.availability({"storeIds": [store], "itemIds": [kit]})["items"][0]["total"] == 3
    [line] = client.place_order({"lines": [{"storeId": store, "itemId": kit, "qty": 2}]})["lines"]
    assert (line["itemId"], line["reserved"]) == ("A", 6)
    client.sale(store, kit, {"qty": 1})
    assert client.row(store, "A")["onHand"] == 7
    with pytest.raises(holdfast.ConflictError, match="kit_conflict"):
        client.create_sku({"storeId": store, "itemId": kit, "available": 1})


def test_a_store_event_names_its_item_by_code(connect: Any, store: str) -> None:
    client, item_id, code = connect(), unique(), unique()
    client.create_sku({"storeId": store, "itemId": item_id, "available": 20})
    client.put_catalog_item(item_id, {"codes": [{"code": code, "qty": 6}]})
    now = datetime.now(UTC).isoformat()
    events: list[StoreEvent] = [
        {"eventId": it, "occurredAt": now, "type": "SALE", "code": it, "qty": 2} for it in (code, unique())
    ]
    sync = connect(endpoints=os.environ["HOLDFAST_SYNC"])
    known, unknown = sync.request("POST", f"/stores/{store}/events", events, idempotent=True)["results"]
    assert (known["status"], unknown["problem"]["code"]) == ("APPLIED", "unknown_code")
    assert client.row(store, item_id)["onHand"] == 8


def test_a_deletion_whose_response_is_lost_succeeds_on_its_retry(
    connect: Any, serve: Any, forward: Any
) -> None:
    def lose_response(request: Request) -> str:
        assert forward(request).status == 200
        return DROP

    item_id = connect().put_catalog_item(unique(), {"name": "Mug"})["itemId"]
    proxy = serve(lose_response, forward)
    assert connect(proxy.address).delete_catalog_item(item_id) == {"itemId": item_id}
