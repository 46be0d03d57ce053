import * as fs from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { samples } from "../support/guide.mjs";
import { ROOT } from "../support/processes.mjs";

export async function installTests(site) {
  await test("the guide's production build installs with an empty npm cache and no checkout", async () => {
    // Medusa itself resolves from the parent directory, so npm installs only the two packages and what they need.
    const [shop, checkout] = ["new-shop", "holdfast"].map((name) => join(site.dir, name));
    fs.cpSync(join(ROOT, "client/medusa/test/shop/medusa-config.js"), join(shop, "medusa-config.js"));
    // Medusa's command only checks that this dependency is declared, and npm omits it in production.
    const devDependencies = { "@medusajs/medusa": "file:vendor/omitted" };
    fs.mkdirSync(join(shop, "vendor/omitted"), { recursive: true });
    fs.writeFileSync(join(shop, "vendor/omitted/package.json"), "{}");
    fs.writeFileSync(join(shop, "package.json"), JSON.stringify({ devDependencies }));
    const compilerOptions = { allowJs: true, noResolve: true, types: [], outDir: ".medusa/server" };
    fs.writeFileSync(join(shop, "tsconfig.json"), JSON.stringify({ compilerOptions }));
    // The real script is running this test, and has packed the packages already.
    fs.mkdirSync(join(checkout, "scripts"), { recursive: true });
    fs.writeFileSync(join(checkout, "scripts/medusa"), "#!/bin/sh\n", { mode: 0o755 });
    fs.symlinkSync(join(ROOT, "target"), join(checkout, "target"));

    const inShop = "cd new-shop; export npm_config_legacy_peer_deps=true npm_config_audit=false";
    await site.shell(`${inShop}\n${samples("Install")[0]}`);
    fs.rmSync(checkout, { recursive: true });
    await site.shell(`${inShop} npm_config_cache="$PWD/../empty-cache"\n${samples("Build for production")[0]}`);
    for (const name of ["holdfast-sdk", "holdfast-medusa"]) {
      fs.accessSync(join(shop, ".medusa/server/node_modules", name, "dist/index.js"));
    }
  });
}
