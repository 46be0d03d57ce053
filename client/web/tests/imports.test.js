import assert from "node:assert/strict";
import { test } from "node:test";
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path/posix";
import { ROOT, filesIn, read } from "./support/repository.js";

const DASHBOARD = "node/src/dashboard";
const SHARED = "client/web/shared";
const STORE = "client/web/store";
const OFFICE = "client/web/office";

/** The dashboard's modules that other pages use. They may import only each other and the shared components. */
const BASE = ["api.js", "key.js", "theme.js"].map((name) => `${DASHBOARD}/${name}`);
/** What each folder may import besides its own files. */
const MAY_IMPORT = { [SHARED]: [], [STORE]: [SHARED, ...BASE], [OFFICE]: [SHARED, `${DASHBOARD}/theme.js`], [DASHBOARD]: [SHARED, STORE] };

/** The form that `src/asset.rs` recognises. */
const STATIC_IMPORT = /^(?:import|export) \{[^}]*\} from "(\.[^"]+)";$/gm;
const TYPE_IMPORT = /\bimport\("([^"]+)"\)/g;
const COMMENT = /\/\*\*[^]*?\*\/|^ *\/\/.*/gm;
const STRING = /"(?:[^"\\\n]|\\.)*"/g;

/** @param {string} folder */
const modulesIn = (folder) => filesIn(folder).filter((file) => file.endsWith(".js") && !file.includes("/vendor/"));
const modules = Object.keys(MAY_IMPORT).flatMap(modulesIn);

/** @type {(file: string, pattern: RegExp) => string[]} */
const targetsOf = (file, pattern) => [...read(file).matchAll(pattern)].map(([, path]) => join(dirname(file), path));

test("every import names a file that exists", () => {
  for (const file of modules) {
    for (const target of [...targetsOf(file, STATIC_IMPORT), ...targetsOf(file, TYPE_IMPORT)]) {
      assert.ok(existsSync(new URL(target, ROOT)), `${file} imports ${target}`);
    }
  }
});

test("every import has the form that the servers rewrite", () => {
  for (const file of modules) {
    const rest = read(file).replace(STATIC_IMPORT, "").replace(COMMENT, "").replace(STRING, '""');
    assert.ok(!/^import\b|(?<![.\w])import\(| from ""/m.test(rest), `${file}: write import { name } from "./path.js";`);
  }
});

test("imports between folders run one way", () => {
  for (const [folder, others] of Object.entries(MAY_IMPORT)) {
    for (const file of modulesIn(folder)) {
      const allowed = BASE.includes(file) ? [SHARED, ...BASE] : [folder, ...others];
      const forbidden = targetsOf(file, STATIC_IMPORT).filter((target) => !allowed.some((prefix) => target.startsWith(prefix)));
      assert.deepEqual(forbidden, [], `${file} imports ${forbidden}`);
    }
  }
});

test("no two modules share a name, which is their URL", () => {
  const repeated = modules.map((file) => basename(file)).filter((name, at, names) => names.indexOf(name) !== at);
  assert.deepEqual(repeated, []);
});

test("only the shared modules send requests, add history entries and open dialogs", () => {
  /** @param {RegExp} call */
  const callersOf = (call) => modules.filter((file) => call.test(read(file))).map((file) => basename(file));
  assert.deepEqual(callersOf(/\bfetch\(/), ["transport.js", "store-worker.js"]);
  assert.deepEqual(callersOf(/\.pushState\(/), ["navigation.js"]);
  assert.deepEqual(callersOf(/\.showModal\(/), ["modal.js"]);
});
