"""Lint, types and generated files; and the guide's examples, run from an installed wheel."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

PROJECT = Path(__file__).parent.parent
DOCS = Path(os.environ.get("HOLDFAST_RELEASE_DOCS", PROJECT.parent.parent / "docs"))
GUIDE = DOCS / "guides" / "python-sdk.md"


def run(*command: str | Path, cwd: Path = PROJECT) -> str:
    environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    result = subprocess.run(command, cwd=cwd, env=environment, capture_output=True, text=True, timeout=300)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


@pytest.mark.parametrize(
    "check", ["ruff check", "ruff format --check", "mypy", "mypy tests/typed_requests.py"]
)
def test_static_checks(check: str) -> None:
    run(sys.executable, "-m", *check.split())


def test_generated_files_are_current() -> None:
    run(sys.executable, "tools/generate.py", "--check")


def test_the_guide_runs_from_an_installed_wheel(tmp_path: Path) -> None:
    python = tmp_path / "venv" / "bin" / "python"
    run(sys.executable, "-m", "hatchling", "build", "--target=wheel", f"--directory={tmp_path}")
    [wheel] = tmp_path.glob("holdfast_sdk-*.whl")
    run(sys.executable, "-m", "venv", "--without-pip", tmp_path / "venv")
    offline = ["--no-index", f"--find-links={sys.prefix}/wheels", "--no-compile"]
    run(sys.executable, "-m", "pip", "--python", python, "install", *offline, wheel)
    assert list(tmp_path.glob("venv/lib/*/site-packages/holdfast/py.typed"))

    guide = GUIDE.read_text()
    examples = re.findall(r"```python\n(.*?)```\n\n```text\n(.*?)```", guide, re.DOTALL)
    assert len(examples) == guide.count("```python") > 0
    for number, (source, output) in enumerate(examples):
        path = tmp_path / f"example_{number}.py"
        path.write_text(source)
        assert run(python, path, cwd=tmp_path) == output
    run(sys.executable, "-m", "mypy", "src", *tmp_path.glob("example_*.py"))
