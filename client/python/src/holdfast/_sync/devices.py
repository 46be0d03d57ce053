# Generated from holdfast/_async/devices.py. Do not edit: run scripts/sdk-python generate.
"""The list of device enrolments."""

from holdfast import types
from holdfast._sync.methods import Methods


class Devices(Methods):
    def enrolments(self) -> list[types.Enrolment]:
        """Returns the enrolments that are not redeemed, including expired ones."""
        return (self._send(types.EnrolmentList, self._read("/enrolments")))["enrolments"]
