#!/usr/bin/env node
// The `holdfast-medusa` command. It talks to PostgreSQL and Holdfast directly, so it works while Medusa is down.
import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { knex } from "@medusajs/framework/mikro-orm/postgresql";
import { Client } from "holdfast-sdk";
import { type Database, sql } from "../stock/database";
import { audit, dismiss } from "./audit";
import { importStock, mapLocation } from "./import";
import { repair } from "./repair";

const USAGE = `usage: holdfast-medusa COMMAND

  map LOCATION STORE   give a stock location, by name or id, its Holdfast store
  import               create the missing rows with Medusa's stock, and hold its reservations
  audit                report disagreements with Holdfast, and workflows that Medusa left half done
    --min-age-seconds N  leave out workflows that are younger (default 120)
    --json               print the findings as a JSON list
  repair               make the holds match the reservations, and deliver the outbox
  dismiss ID           forget an unfinished_adjustment, excess_return or sku_mismatch that you have dealt with

It reads DATABASE_URL, DATABASE_SCHEMA and HOLDFAST_* from the environment or from .env.
Exit codes: 0 success, 1 the audit has findings, 2 error.`;

type Command = (db: Database, client: Client) => Promise<void>;

/** Returns nothing for --help. */
function parseCommand(): Command | undefined {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      help: { type: "boolean", short: "h" },
      json: { type: "boolean" },
      "min-age-seconds": { type: "string", default: "120" },
    },
  });
  if (values.help) return undefined;
  const minAge = values["min-age-seconds"];
  if (!/^\d{1,9}$/.test(minAge)) throw new Error(`--min-age-seconds must be a whole number, got ${minAge}`);
  const [name, first = "", second = ""] = positionals;
  switch (`${name}/${positionals.length - 1}`) {
    case "map/2":
      return async (db, client) => console.log(await mapLocation(db, client, first, second));
    case "import/0":
      return (db, client) => importStock(db, client, console.log);
    case "repair/0":
      return async (db, client) => console.log(`reservations repaired: ${await repair(db, client)}`);
    case "dismiss/1":
      return (db) => dismiss(db, first);
    case "audit/0":
      return async (db, client) => {
        const findings = await audit(db, client, Number(minAge));
        const text = findings.map(({ kind, id, detail }) => `${kind} ${id}: ${detail}`).join("\n");
        console.log(values.json ? JSON.stringify(findings) : text || "no findings");
        if (findings.length > 0) process.exitCode = 1;
      };
    default:
      throw new Error(`unknown command or wrong number of arguments\n${USAGE}`);
  }
}

async function main(): Promise<void> {
  const command = parseCommand();
  if (!command) return console.log(USAGE);
  if (existsSync(".env")) process.loadEnvFile();
  const { DATABASE_URL, DATABASE_SCHEMA = "public" } = process.env;
  if (!DATABASE_URL) throw new Error("DATABASE_URL is not set: set it, or run this beside the shop's .env");
  const client = Client.fromEnv();
  const db = knex({ client: "pg", connection: DATABASE_URL, searchPath: DATABASE_SCHEMA });
  try {
    if ((await sql(db, "select where to_regclass('holdfast_shop') is not null")).length === 0) {
      throw new Error("the module's tables are missing: add it to medusa-config and run medusa db:migrate");
    }
    await command(db, client);
  } finally {
    await Promise.all([db.destroy(), client.close()]);
  }
}

main().catch((error: unknown) => {
  const causes: unknown[] = error instanceof AggregateError ? error.errors : [error];
  for (const cause of causes)
    console.error(`holdfast-medusa: ${cause instanceof Error ? cause.message : String(cause)}`);
  process.exitCode = 2;
});
