import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { ROOT } from "./processes.mjs";

/** The code blocks under one heading of the guide. */
export function samples(heading) {
  const sections = readFileSync(join(ROOT, "docs/guides/medusa.md"), "utf8").split("\n## ");
  const section = sections.find((text) => text.startsWith(`${heading}\n`));
  return [...section.matchAll(/```\w+\n(.*?)```/gs)].map(([, code]) => code);
}

export async function configure(site) {
  const [settings, hook, middlewares, credentials] = samples("Configure");
  writeFileSync(join(site.dir, "guide-config.js"), `module.exports = { ${settings} };`);
  mkdirSync(join(site.dir, "src/workflows/hooks"), { recursive: true });
  writeFileSync(join(site.dir, "src/workflows/hooks/holdfast.js"), ts.transpile(hook, { module: "commonjs" }));
  mkdirSync(join(site.dir, "src/api"), { recursive: true });
  writeFileSync(join(site.dir, "src/api/middlewares.js"), ts.transpile(middlewares, { module: "commonjs" }));
  await site.shell(credentials);
}
