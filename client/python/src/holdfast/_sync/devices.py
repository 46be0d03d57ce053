# Generated from holdfast/_async/devices.py. Do not edit: run scripts/sdk-python generate.
"""The enrolment of store devices, which exchange a one-time code for an API key."""

from holdfast import inputs, types
from holdfast._core.calls import Call, Id, encode, route, write
from holdfast._sync.base import Base


class Devices(Base):
    def create_enrolment(self, body: inputs.NewEnrolment) -> types.EnrolmentCode:
        """Returns a code that one device can redeem within 15 minutes. It replaces an unredeemed one."""
        # The cluster keeps only the code's hash, so a retry must create a code and not replay the response.
        return self._send(types.EnrolmentCode, Call("POST", "/enrolments", encode(body), is_write=True))

    def enrolments(self) -> list[types.Enrolment]:
        """Returns the enrolments that are not redeemed, including expired ones."""
        return (self._send(types.EnrolmentList, self._read("/enrolments")))["enrolments"]

    def redeem_enrolment(self, code: str, secret: str) -> types.EnrolledDevice:
        """Makes `secret` an API key with the `stock` role in the code's store. It needs no credentials.

        Get the secret from `new_device_secret`, and store it first. The same pair can be sent again.
        """
        call = Call("POST", "/enrolments/redeem", encode({"code": code, "secret": secret}), is_write=True)
        return self._send(types.EnrolledDevice, call)

    def revoke_key(self, name: str, *, idempotency_key: Id | None = None) -> types.MadeApiKey:
        """Revokes an enrolment, an enrolled device or any other API key."""
        call = write("DELETE", route("/keys/{}", name), None, idempotency_key)
        return self._send(types.MadeApiKey, call)
