// A Medusa project with its own PostgreSQL, beside the cluster that scripts/lib/with-cluster has started.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { hash } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { Client } from "holdfast-sdk";
import pg from "pg";
import { PACKAGE, ROOT, eventually, freePort, isRunning, run, stop } from "./processes.mjs";

const MEDUSA = "node_modules/.bin/medusa";

export class Deployment {
  #cleanups = [];

  async create() {
    assert.ok(process.env.HOLDFAST_CURL, "run scripts/medusa test");
    this.holdfast = Client.fromEnv();
    this.#cleanups.push(() => this.holdfast.close());
    this.dir = this.#temporaryDirectory();
    fs.cpSync(join(PACKAGE, "test/shop"), this.dir, { recursive: true });
    fs.symlinkSync(join(PACKAGE, "node_modules"), join(this.dir, "node_modules"));
    const url = await this.#startPostgres();
    // Without the administrator's HOLDFAST_* variables, the shop has only what the guide puts in .env.
    this.env = {
      PATH: `${process.env.HOLDFAST_BIN ?? join(ROOT, "target/release")}:${process.env.PATH}`,
      DATABASE_URL: url,
      NODE_ENV: "production",
      MEDUSA_DISABLE_TELEMETRY: "true",
      XDG_CONFIG_HOME: this.dir,
      TMPDIR: this.dir,
    };
    await this.#migrate(url);
    this.db = new pg.Client(url);
    await this.db.connect();
    this.#cleanups.push(() => this.db.end());
  }

  async destroy() {
    while (this.#cleanups.length > 0) await this.#cleanups.pop()();
  }

  /** `name` identifies the process's connections in PostgreSQL. */
  async boot(name, options = {}) {
    const port = await freePort();
    const env = { ...this.env, PGAPPNAME: name, MODULE_OPTIONS: JSON.stringify(options) };
    const child = spawn("node", [MEDUSA, "start", "--host", "127.0.0.1", "--port", port], { cwd: this.dir, env });
    const server = { url: `http://127.0.0.1:${port}`, log: "", kill: () => stop(child, "SIGKILL") };
    this.#cleanups.push(server.kill);
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (server.log += text));
    await eventually(() => isRunning(child) && fetch(`${server.url}/health`), 300_000);
    assert.ok(isRunning(child), server.log);
    return server;
  }

  async sql(text, ...values) {
    return (await this.db.query(text, values)).rows;
  }

  shell(script) {
    return run("bash", ["-ec", script], { cwd: this.dir, env: { ...process.env, ...this.env } });
  }

  cli(...args) {
    return run("node_modules/.bin/holdfast-medusa", args, { cwd: this.dir, env: this.env });
  }

  async audit() {
    const { code, stdout, stderr } = await this.cli("audit", "--json", "--min-age-seconds=0").then(
      (stdout) => ({ code: 0, stdout }),
      (error) => error,
    );
    assert.notEqual(stdout, "", stderr);
    assert.equal(code, stdout.trim() === "[]" ? 0 : 1, stderr);
    return JSON.parse(stdout);
  }

  /** Waits until a sweep has emptied the outbox. */
  delivered() {
    return eventually(async () =>
      assert.deepEqual(await this.sql("select * from holdfast_outbox where delivered_at is null"), []),
    );
  }

  cluster(...args) {
    return run(join(ROOT, "scripts/cluster"), [...args, "--dir", dirname(process.env.HOLDFAST_CURL)]);
  }

  /** On hand and reserved, read from Holdfast. */
  async row({ sku }, store = "LEEDS") {
    const { onHand, reserved } = await this.holdfast.row(store, sku);
    return [onHand, reserved];
  }

  async orderCount({ sku }) {
    const query = `select distinct o.id from "order" o join order_item i on i.order_id = o.id
                   join order_line_item l on l.id = i.item_id where l.variant_sku = $1`;
    return (await this.sql(query, sku)).length;
  }

  #temporaryDirectory() {
    const dir = fs.mkdtempSync(join(tmpdir(), "holdfast-medusa-"));
    this.#cleanups.push(() => fs.rmSync(dir, { recursive: true }));
    return dir;
  }

  async #startPostgres() {
    const dir = this.#temporaryDirectory();
    const options = { cwd: dir };
    // PostgreSQL refuses to run as root.
    if (process.getuid() === 0) {
      options.uid = Number(await run("id", ["-u", "nobody"]));
      options.gid = Number(await run("id", ["-g", "nobody"]));
      fs.chownSync(dir, options.uid, options.gid);
    }
    await run("initdb", ["--no-sync", "--auth=trust", "--username=postgres", "--encoding=UTF8", dir], options);
    const port = await freePort();
    const args = ["-D", dir, "-h", "127.0.0.1", "-p", port, "-k", "", "-F", "-N", "200"];
    const server = spawn("postgres", args, { ...options, stdio: "ignore" });
    this.#cleanups.push(() => stop(server, "SIGINT"));
    const url = `postgres://postgres@127.0.0.1:${port}/postgres`;
    await eventually(() => run("pg_isready", ["-d", url]));
    return url;
  }

  /** Medusa's own migrations are slow, so their result is kept as a template until Medusa is installed again. */
  async #migrate(url) {
    const [version] = (await run("postgres", ["--version"])).match(/\d+/);
    const config = hash("sha1", fs.readFileSync(join(this.dir, "medusa-config.js")));
    const template = join(ROOT, `target/medusa/migrated-${version}-${config}.sql`);
    if (fs.existsSync(template)) return run("psql", ["-Xq1", "-v", "ON_ERROR_STOP=1", "-f", template, url]);
    await run(MEDUSA, ["db:migrate"], { cwd: this.dir, env: this.env });
    await run("pg_dump", ["-f", `${template}.${process.pid}`, url]);
    fs.renameSync(`${template}.${process.pid}`, template);
  }
}
