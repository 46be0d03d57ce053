"""Programs written against a released SDK keep working. tests/fixtures/README.md describes the records."""

import sys
from pathlib import Path

import pytest
from test_package import PROJECT, run


@pytest.fixture(params=["6adace1", "0bb03c7", "dc21c3a", "4f4417c"])
def record(request: pytest.FixtureRequest) -> Path:
    return PROJECT.parent.parent / "tests" / "fixtures" / request.param


def test_the_public_api_contains_that_of_the_release(record: Path) -> None:
    current = set(run(sys.executable, "tools/public_api.py").splitlines())
    recorded = (record / "sdk-python.txt").read_text().splitlines()
    assert "Client" in recorded
    assert [fact for fact in recorded if fact not in current] == []


@pytest.mark.parametrize("check", ["ruff check --config pyproject.toml", "mypy"])
def test_the_released_program_passes_static_checks(record: Path, check: str) -> None:
    run(sys.executable, "-m", *check.split(), record / "sdk_program.py")


def test_request_types_keep_their_strings_and_are_accepted() -> None:
    run(sys.executable, "-m", "mypy", "tests/typed_requests.py")


@pytest.mark.usefixtures("admin")
def test_the_released_program_runs_unchanged(record: Path) -> None:
    assert run("env", "PYTHONPATH=src", sys.executable, record / "sdk_program.py") == "done\n"
