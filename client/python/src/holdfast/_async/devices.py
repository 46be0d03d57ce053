"""The list of device enrolments."""

from holdfast import types
from holdfast._async.methods import AsyncMethods


class AsyncDevices(AsyncMethods):
    async def enrolments(self) -> list[types.Enrolment]:
        """Returns the enrolments that are not redeemed, including expired ones."""
        return (await self._send(types.EnrolmentList, self._read("/enrolments")))["enrolments"]
