// Programs written against a released SDK keep working. tests/fixtures/README.md describes the records.
import assert from "node:assert/strict";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import { ESLint } from "eslint";
import { PACKAGE, ROOT, run } from "./support/cluster.js";

const RELEASES = ["6adace1", "0bb03c7", "dc21c3a", "4f4417c"];

for (const release of RELEASES) {
  const record = join(ROOT, "tests/fixtures", release);
  const program = join(record, "sdk_program.mts");

  describe(`release ${release}`, () => {
    test("the public API contains that of the release", async () => {
      const current = new Set((await run(PACKAGE, "node", "scripts/public-api.js")).split("\n"));
      const recorded = readFileSync(join(record, "sdk-typescript.txt"), "utf8").split("\n");
      assert.ok(recorded.includes("Client"), "the record is empty");
      assert.deepEqual(
        recorded.filter((fact) => !current.has(fact)),
        [],
      );
    });

    test("eslint accepts its program", async () => {
      const eslint = new ESLint({ cwd: PACKAGE });
      const [result] = await eslint.lintText(readFileSync(program, "utf8"), { filePath: "test/program.mts" });
      assert.deepEqual(result?.messages, []);
    });

    test("its program type-checks and runs unchanged", async (t) => {
      // Inside the package, the name holdfast-sdk resolves to the package itself.
      const directory = mkdtempSync(join(PACKAGE, "build/release-"));
      t.after(() => rmSync(directory, { recursive: true }));
      copyFileSync(program, join(directory, "program.mts"));
      const flags = ["--strict", "--skipLibCheck", "--module", "nodenext", "--lib", "es2022", "--types", "node"];
      await run(directory, join(PACKAGE, "node_modules/.bin/tsc"), ...flags, "program.mts");
      assert.equal(await run(directory, "node", "program.mjs"), "done\n");
    });
  });
}
