// The shop under test. It runs Medusa's own inventory module until the guide's settings are saved beside this file.
const { existsSync } = require("node:fs");
const { defineConfig } = require("@medusajs/framework/utils");

const modules = existsSync(`${__dirname}/guide-config.js`) ? require("./guide-config.js").modules : [];

const locking = {
  resolve: "@medusajs/medusa/locking",
  options: { providers: [{ resolve: "@medusajs/medusa/locking-postgres", id: "locking-postgres", is_default: true }] },
};

module.exports = defineConfig({
  admin: { disable: true },
  plugins: [{ resolve: "@medusajs/cloud", options: { disabled: true } }],
  projectConfig: {
    databaseUrl: process.env.DATABASE_URL,
    // The crash test stalls a dozen transactions at once.
    databaseDriverOptions: { pool: { min: 1, max: 60 }, connection: { ssl: false } },
    http: { storeCors: "", adminCors: "", authCors: "", jwtSecret: "test", cookieSecret: "test" },
  },
  modules: [
    locking,
    ...modules.map((entry) => ({ ...entry, options: JSON.parse(process.env.MODULE_OPTIONS ?? "{}") })),
  ],
});
