// Stops Medusa at exact steps without test code in the module: a trigger blocks the commit of a chosen write.
import assert from "node:assert/strict";
import { eventually } from "./processes.mjs";

export async function installStalls(site) {
  await site.sql(`
    create function stall() returns trigger language plpgsql as $$ begin
      if current_setting('application_name') like tg_argv[0] and strpos(coalesce(new::text, old::text), tg_argv[1]) > 0 then
        perform pg_advisory_xact_lock_shared(1, tg_argv[2]::int);
        if tg_argv[3] = 'rollback' then raise 'rolled back by the test'; end if;
      end if;
      return null;
    end $$`);
}

let stalls = 0;

/** Stalls a `write`, such as "insert on payment", of a row that contains `text`. It ends with `outcome` once resumed. */
export async function stall(site, write, text, { server = "%", outcome = "rollback" } = {}) {
  const id = ++stalls;
  await site.sql(`select pg_advisory_lock(1, ${id})`);
  await site.sql(`create constraint trigger stall_${id} after ${write} initially deferred
                  for each row execute function stall('${server}', '${text}', '${id}', '${outcome}')`);
  const waiters = `select from pg_locks where locktype = 'advisory' and classid = 1 and objid = ${id} and not granted`;
  return {
    reached: () => eventually(async () => assert.ok((await site.sql(waiters)).length, `no ${write} of ${text}`)),
    resume: () => site.sql(`select pg_advisory_unlock(1, ${id})`),
  };
}
