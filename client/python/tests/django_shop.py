"""A Django application for test_frameworks.py, whose view uses both Holdfast and a database."""

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.db import connection
from django.http import HttpRequest, JsonResponse
from django.urls import path

import holdfast

settings.configure(
    ROOT_URLCONF=__name__,
    ALLOWED_HOSTS=["127.0.0.1"],
    DEBUG_PROPAGATE_EXCEPTIONS=True,
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
)
client = holdfast.Client.from_env()
client.who_am_i()


def through_database(value: int) -> JsonResponse:
    with connection.cursor() as cursor:
        cursor.execute("SELECT %s", [value])
        return JsonResponse({"value": cursor.fetchone()[0]})


def sell(_request: HttpRequest, store: str) -> JsonResponse:
    return through_database(client.sale(store, "A", {"qty": 1})["onHand"])


def await_sold_out(_request: HttpRequest, store: str) -> JsonResponse:
    with client.subscribe(stores=store, signals="OUT_OF_STOCK") as feed:
        client.receive(store, "A", {"qty": 1})
        return through_database(next(it.record["onHand"] for it in feed if it.record))


urlpatterns = [path("sell/<store>", sell), path("await-sold-out/<store>", await_sold_out)]
application = get_wsgi_application()
