"""Webhook subscriptions and dead letters."""

from holdfast import inputs, types
from holdfast._async.base import PAGE_SIZE, AsyncBase
from holdfast._async.pages import AsyncPages
from holdfast._core.calls import Id, route, write

# A dead letter may have 256 KiB.
_DEAD_LETTER_PAGE_SIZE = 20


class AsyncSubscriptions(AsyncBase):
    async def add_subscription(
        self, body: inputs.NewSubscription, *, idempotency_key: Id | None = None
    ) -> types.SubscriptionRef:
        """Subscribes a URL to a store's webhooks, or rotates the secret of `subscriptionId`."""
        call = write("POST", "/subscriptions", body, idempotency_key, {"subscriptionId": "W"})
        return await self._send(types.SubscriptionRef, call)

    async def get_subscription(
        self, subscription_id: Id, *, with_secrets: bool = False
    ) -> types.Subscription:
        """Returns a subscription. `with_secrets` includes its signing secrets."""
        call = self._read(
            route("/subscriptions/{}", subscription_id), {"secrets": 1 if with_secrets else None}
        )
        return await self._send(types.Subscription, call)

    def subscriptions(
        self,
        *,
        store_id: Id | None = None,
        with_secrets: bool = False,
        cursor: str | int | None = None,
        page_size: int = PAGE_SIZE,
    ) -> AsyncPages[types.Subscription]:
        """Iterates over the subscriptions of one store, or of all."""
        query = {"storeId": store_id, "secrets": 1 if with_secrets else None}
        return self._pages(types.Subscription, "/subscriptions", "subscriptions", query, page_size, cursor)

    async def remove_subscription(
        self, subscription_id: Id, *, idempotency_key: Id | None = None
    ) -> types.SubscriptionRef:
        """Removes a subscription and its secrets."""
        call = write("DELETE", route("/subscriptions/{}", subscription_id), None, idempotency_key)
        return await self._send(types.SubscriptionRef, call)

    async def keep_dead_letter(
        self, body: inputs.NewDeadLetter, *, idempotency_key: Id | None = None
    ) -> types.DeadLetterRef:
        """Stores a message that could not be delivered or applied."""
        call = write("POST", "/dead-letters", body, idempotency_key, {"deadLetterId": "D"})
        return await self._send(types.DeadLetterRef, call)

    async def get_dead_letter(self, dead_letter_id: Id) -> types.DeadLetter:
        """Returns a dead letter with its original message."""
        return await self._send(types.DeadLetter, self._read(route("/dead-letters/{}", dead_letter_id)))

    def dead_letters(
        self,
        *,
        store_id: Id | None = None,
        status: str | None = None,
        cursor: str | int | None = None,
        page_size: int = _DEAD_LETTER_PAGE_SIZE,
    ) -> AsyncPages[types.DeadLetter]:
        """Iterates over the matching dead letters, oldest first."""
        query = {"storeId": store_id, "status": status}
        return self._pages(types.DeadLetter, "/dead-letters", "deadLetters", query, page_size, cursor)

    async def requeue_dead_letter(
        self, dead_letter_id: Id, *, idempotency_key: Id | None = None
    ) -> types.DeadLetterRef:
        """Marks a dead letter for replay by the sync service."""
        call = write("POST", route("/dead-letters/{}/requeue", dead_letter_id), None, idempotency_key)
        return await self._send(types.DeadLetterRef, call)

    async def remove_dead_letter(
        self, dead_letter_id: Id, *, idempotency_key: Id | None = None
    ) -> types.DeadLetterRef:
        """Discards a dead letter."""
        call = write("DELETE", route("/dead-letters/{}", dead_letter_id), None, idempotency_key)
        return await self._send(types.DeadLetterRef, call)
