"""The conformance scenario for Holdfast's SDKs. `scripts/conformance` runs it; README.md describes it."""


class Failure(Exception):
    """The scenario could not be completed."""


class MissingTools(Exception):
    """A driver cannot run on this machine, so its language is skipped."""
