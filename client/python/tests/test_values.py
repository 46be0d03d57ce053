"""UUID and datetime arguments, empty lists and cursors, against the real cluster."""

import re
import uuid
from datetime import UTC, datetime, timedelta, timezone
from pathlib import Path
from typing import Any

import pytest

import holdfast
from holdfast._core.responses import EMPTY_LISTS


def one_unit(store: Any) -> Any:
    return {"lines": [{"storeId": store, "itemId": "A", "qty": 1}]}


def test_uuids_work_in_bodies_paths_filters_and_keys(connect: Any) -> None:
    client, store, order_id, key = connect(), uuid.uuid4(), uuid.uuid4(), uuid.uuid4()
    client.create_sku({"storeId": store, "itemId": "A", "available": 5})
    client.place_order({**one_unit(store), "orderId": order_id, "owner": key})
    assert client.get_order(order_id)["orderId"] == f"O-{order_id}"
    assert [it["orderId"] for it in client.orders(store_id=store, owner=key)] == [f"O-{order_id}"]
    assert client.set_group(store, store)["storeIds"] == [str(store)]
    assert [client.sale(store, "A", {"qty": 1}, idempotency_key=it)["onHand"] for it in (key, str(key))] == [
        4,
        4,
    ]


def test_a_uuid_names_a_run(connect: Any, store: str) -> None:
    client, run = connect(), uuid.uuid4()
    seq = client.count(store, "A", {"counted": 3, "runId": run})["lastSeq"]
    assert [it["seq"] for it in client.movements(run_id=run)] == [client.get_run(run)["lastSeq"]] == [seq]


def test_a_uuid_gets_the_prefix_of_its_record(connect: Any, store: str) -> None:
    client, own = connect(), uuid.uuid4()
    client.hold({**one_unit(store), "holdId": own})
    assert client.get_hold(own)["holdId"] == f"H-{own}"
    assert client.place_order({"fromHoldId": own, "metadata": {"orderId": own}})["metadata"] == {
        "orderId": str(own)
    }
    client.transfer({"transferId": own, "supplier": "Acme", "toStoreId": store, "itemId": "A", "qty": 1})
    assert client.cancel_transfer(own)["transferId"] == f"T-{own}"
    client.open_stocktake({"stocktakeId": own, "storeId": store})
    assert client.cancel_stocktake(own)["stocktakeId"] == f"ST-{own}"


def test_datetimes_work_in_bodies_and_filters(connect: Any, store: str) -> None:
    client, due = connect(), datetime(2099, 3, 1, 9, 0, 0, 123456, timezone(timedelta(hours=2)))
    transfer = client.transfer({"toStoreId": store, "itemId": "A", "qty": 1, "expectedAt": due})
    assert transfer["expectedAt"] == "2099-03-01T07:00:00.123Z"
    for minutes, count in [(-1, 0), (1, 1)]:
        before = due + timedelta(minutes=minutes)
        assert len(list(client.transfers(store_id=store, status="SHIPPED", expected_before=before))) == count
    today = datetime.now(UTC).date()
    assert client.report(store_id=store, first_day=today, last_day=today)["from"] == str(today)
    with pytest.raises(holdfast.InvalidRequestError, match="time zone"):
        client.sale(store, "A", {"qty": 1, "occurredAt": datetime.now()})


def test_a_datetime_beyond_the_range_of_utc_is_clamped(connect: Any, store: str) -> None:
    client = connect()
    for sent, read in [
        ("9999-12-31T23:59:59-05:00", "9999-12-31T23:59:59.999Z"),
        ("0001-01-01T00:00:00+01:00", "0001-01-01T00:00:00.000Z"),
    ]:
        for due in (sent, datetime.fromisoformat(sent)):
            transfer = client.transfer({"toStoreId": store, "itemId": "A", "qty": 1, "expectedAt": due})
            assert datetime.fromisoformat(transfer["expectedAt"]) == datetime.fromisoformat(read)


def test_absent_lists_read_as_empty(connect: Any, store: str) -> None:
    client = connect()
    seq = client.row(store, "A")["lastSeq"]
    placed = client.place_order(one_unit(store))
    [outcome] = client.batch([{"op": "placeOrder", **one_unit(store)}])
    for order in (placed, outcome["body"], next(client.orders(store_id=store))):
        assert order["refunds"] == order["fulfillments"] == order["returns"] == []
    assert client.store_status(store)["silences"] == []
    assert (
        client.availability({"itemIds": ["A"], "storeIds": [store]})["items"][0]["stores"][0]["incoming"]
        == []
    )
    assert next(client.movements(after=seq, store_id=store))["signals"] == []
    assert next(it.record for it in client.subscribe(seq, stores=store) if it.record)["signals"] == []


def test_every_list_that_is_documented_as_empty_is_completed() -> None:
    source = Path(holdfast.types.__file__).read_text()
    documented = {
        (getattr(holdfast.types, text.partition("(")[0]), name)
        for text in source.split("\nclass ")[1:]
        for name in re.findall(r"(\w+): NotRequired\[list.*\n.*Empty if there are none", text)
    }
    assert set() < documented <= {(kind, name) for kind, names in EMPTY_LISTS.items() for name in names}


def test_a_list_resumes_although_its_records_leave_the_filter(connect: Any, store: str) -> None:
    client, query = connect(), {"store_id": store, "status": "PLACED", "page_size": 2}
    ids = [client.place_order(one_unit(store))["orderId"] for _ in range(5)]
    orders = client.orders(**query)
    assert [next(orders)["orderId"] for _ in range(3)] == ids[:3]
    assert [it["orderId"] for it in connect().orders(**query, cursor=orders.cursor)] == ids[2:]
    client.cancel_order(ids[2])
    assert [it["orderId"] for it in connect().orders(**query, cursor=orders.cursor)] == ids[3:]


@pytest.mark.parametrize("name", ["orders", "holds", "movements", "history"])
def test_pages_from_cursors_make_up_the_list(connect: Any, store: str, name: str) -> None:
    client, query = connect(), {"store_id": store, "item_id": "A", "page_size": 2}
    for _ in range(5):
        # The time until a deadline would differ between the reads.
        client.place_order({**one_unit(store), "expires": False})
    method = getattr(client, name)
    pages = [method(**query).next_page()]
    while pages[-1].next is not None:
        pages.append(method(**query, cursor=pages[-1].next).next_page())
    assert len(pages) >= 3
    assert [it for page in pages for it in page.items] == list(method(**query))
