"""Writes or checks the packages io.holdfast.model and io.holdfast.generated."""

import argparse
import json
import os
import ssl
import sys
from pathlib import Path
from urllib.request import HTTPSHandler, ProxyHandler, Request, build_opener

import methods
from models import Json, Models

ROOT = Path(__file__).resolve().parent.parent / "sdk/src/main/java/io/holdfast"
# Only the handwritten methods refer to these.
EXTRA_RESPONSES = ("Enrolment", "Problem", "RowAt", "SnapshotHead")


def document(service: str, directory: Path | None) -> Json:
    if directory:
        return dict(json.loads((directory / f"{service}.json").read_bytes()))
    key = Path(os.environ["HOLDFAST_API_KEY_FILE"]).read_text().strip()
    url = os.environ[f"HOLDFAST_{service.upper()}"] + "/openapi.json"
    tls = HTTPSHandler(context=ssl.create_default_context(cafile=os.environ["HOLDFAST_CA"]))
    with build_opener(ProxyHandler({}), tls).open(Request(url, headers={"Authorization": f"Bearer {key}"})) as response:
        return dict(json.load(response))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="fail if a file is stale, and write nothing")
    parser.add_argument("directory", type=Path, nargs="?", help="has node.json and sync.json")
    arguments = parser.parse_args()
    try:
        node, sync = (document(it, arguments.directory) for it in ("node", "sync"))
    except (OSError, ValueError) as error:
        sys.exit(f"cannot read the OpenAPI documents: {error}")
    models = Models(sync["components"]["schemas"] | node["components"]["schemas"])
    for name in EXTRA_RESPONSES:
        models.use({"$ref": name})
    models.use({"$ref": "BatchCommand"}, is_request=True)
    models.use({"oneOf": [{"$ref": "MovementsMessage"}, {"$ref": "ResetMessage"}]}, name="WebhookMessage")
    wanted = {ROOT / name: text for name, text in (methods.files(models, node["paths"]) | models.files()).items()}
    found = {it: it.read_text("utf-8") for package in ("model", "generated") for it in ROOT.glob(f"{package}/*.java")}
    stale = sorted(it for it in wanted | found if wanted.get(it) != found.get(it))
    if arguments.check and stale:
        sys.exit(f"stale: {', '.join(it.name for it in stale)}; run scripts/sdk-java generate")
    for path in stale:
        if path in wanted:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(wanted[path], "utf-8")
        else:
            path.unlink()


if __name__ == "__main__":
    main()
