// Builds dist: the SDK for Node.js (index) and for any runtime with fetch (core), each as an ES module and as CommonJS.
import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { build } from "esbuild";

rmSync("dist", { recursive: true, force: true });
execFileSync(process.execPath, ["node_modules/typescript/bin/tsc", "--emitDeclarationOnly"], { stdio: "inherit" });

// TypeScript takes the format of a declaration from the nearest package.json, so CommonJS needs its own copy.
for (const name of readdirSync("dist")) cpSync(`dist/${name}`, `dist/cjs/${name}`, { recursive: true });
writeFileSync("dist/cjs/package.json", '{ "type": "commonjs" }\n');

for (const name of ["index", "core"]) {
  for (const directory of ["dist", "dist/cjs"]) {
    await build({
      entryPoints: ["src/index.ts"],
      outfile: `${directory}/${name}.js`,
      format: directory === "dist" ? "esm" : "cjs",
      // A neutral build fails if anything in it imports one of Node's modules.
      platform: name === "index" ? "node" : "neutral",
      external: ["standardwebhooks", "uuid"],
      target: "es2022",
      bundle: true,
      keepNames: true,
    });
  }
}
