"""Writes or checks the Java SDK's types and methods, or the TypeScript SDK's methods."""

import argparse
import json
import os
import ssl
import sys
from pathlib import Path
from urllib.request import HTTPSHandler, ProxyHandler, Request, build_opener

import java_methods
import typescript_methods
from java_models import Models
from table import Json

CLIENT = Path(__file__).resolve().parent.parent
JAVA = CLIENT / "java/sdk/src/main/java/io/holdfast"
TYPESCRIPT = CLIENT / "typescript/src/methods.ts"
# Only the handwritten Java methods refer to these.
EXTRA_RESPONSES = ("Enrolment", "LabelLot", "Problem", "RowAt", "SnapshotHead")


def document(service: str, directory: Path | None) -> Json:
    if directory:
        return dict(json.loads((directory / f"{service}.json").read_bytes()))
    key = Path(os.environ["HOLDFAST_API_KEY_FILE"]).read_text().strip()
    url = os.environ[f"HOLDFAST_{service.upper()}"] + "/openapi.json"
    tls = HTTPSHandler(context=ssl.create_default_context(cafile=os.environ["HOLDFAST_CA"]))
    with build_opener(ProxyHandler({}), tls).open(Request(url, headers={"Authorization": f"Bearer {key}"})) as response:
        return dict(json.load(response))


def java_files(node: Json, sync: Json) -> dict[Path, str]:
    models = Models(sync["components"]["schemas"] | node["components"]["schemas"])
    for name in EXTRA_RESPONSES:
        models.use({"$ref": name})
    models.use({"$ref": "BatchCommand"}, is_request=True)
    messages = [{"$ref": name} for name in ("MovementsMessage", "ResetMessage", "OrderEventsMessage")]
    models.use({"oneOf": messages}, name="WebhookMessage")
    return {JAVA / name: text for name, text in (java_methods.files(models, node) | models.files()).items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="fail if a file is stale, and write nothing")
    parser.add_argument("language", choices=["java", "typescript"])
    parser.add_argument("directory", type=Path, nargs="?", help="has node.json and sync.json")
    arguments = parser.parse_intermixed_args()
    try:
        node, sync = (document(it, arguments.directory) for it in ("node", "sync"))
    except (OSError, ValueError) as error:
        sys.exit(f"cannot read the OpenAPI documents: {error}")
    if arguments.language == "java":
        wanted, existing = java_files(node, sync), [*JAVA.glob("model/*.java"), *JAVA.glob("generated/*.java")]
    else:
        wanted, existing = {TYPESCRIPT: typescript_methods.module(node)}, [TYPESCRIPT]
    found = {it: it.read_text("utf-8") for it in existing if it.exists()}
    stale = sorted(it for it in wanted | found if wanted.get(it) != found.get(it))
    if arguments.check and stale:
        sys.exit(f"stale: {', '.join(it.name for it in stale)}; run scripts/sdk-{arguments.language} generate")
    for path in stale:
        if path in wanted:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(wanted[path], "utf-8")
        else:
            path.unlink()


if __name__ == "__main__":
    main()
