import assert from "node:assert/strict";
import { test } from "node:test";
import { prefer } from "./support/language.js";
import { filesIn, read } from "./support/repository.js";

prefer(["es"]);
const { errorText } = await import("../shared/errors.js");
const { referenceText } = await import("../shared/references.js");
const { reasonText } = await import("../shared/store-reasons.js");

test("no error code shows the cluster's English", () => {
  const codes = [...read("cluster/api/src/problem/code.rs").matchAll(/ = "(\w+)", \d/g)].map(([, code]) => code);
  assert.ok(codes.length > 100);
  for (const code of codes) assert.doesNotMatch(errorText({ code, detail: "needs model version 8" }), /model/, code);
});

test("the reasons and references that our programs write are translated", () => {
  const sources = ["commands", "replay"]
    .flatMap((folder) => filesIn(`cluster/model/src/${folder}`))
    .map(read)
    .join("");
  const written = [...sources.matchAll(/Reason::new\("([^"]+)"\)\.ok/g)].map(([, reason]) => reason);
  assert.ok(written.length > 2);
  for (const reason of [...written, "undo of RUN-1", "A was merged into B"]) assert.notEqual(reasonText(reason), reason);
  assert.equal(referenceText("Planned counts 2027-01-04"), "Conteo planificado 2027-01-04");
});
