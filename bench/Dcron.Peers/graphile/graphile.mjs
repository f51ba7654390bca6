// Runs Graphile Worker for ./build.sh bench peers. Reads the line "calls PERIOD FILE", and replies once it has begun to
// schedule the calls in that file. Graphile's cron has no seconds field, so each run is enqueued ahead of its due time,
// just as Dcron arms its runs.
import { readFileSync } from "node:fs";
import { Agent, get } from "node:http";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Logger, makeWorkerUtils, run } from "graphile-worker";

const aheadSeconds = 15;
// As many concurrent requests as Dcron has slots for.
const concurrentJobs = 2000;
const agent = new Agent({ keepAlive: true, maxFreeSockets: concurrentJobs });
const db = Object.fromEntries(process.env.PEER_DATABASE.split(";").map(pair => pair.split("=")));

const call = ({ url }) => new Promise((resolve, reject) => {
  get(url, { agent, timeout: 30_000 }, response => {
    response.resume().on("end", () => response.statusCode < 300 ? resolve() : reject(new Error(`status ${response.statusCode}`)));
  }).on("error", reject);
});

const options = { connectionString: `postgres://${db.Username}:${db.Password}@${db.Host}:${db.Port}/${db.Database}`, logger: new Logger(() => () => {}) };
const utilities = await makeWorkerUtils(options);
await utilities.migrate();
await run({
  ...options,
  taskList: { call },
  preset: { worker: { concurrentJobs, pollInterval: 100, localQueue: { size: concurrentJobs + 1 }, completeJobBatchDelay: 50, failJobBatchDelay: 50 } },
});

async function enqueueForEver(period, bySecond) {
  for (let due = Math.ceil(Date.now() / 1000); ; due++) {
    await sleep(Math.max(0, (due - aheadSeconds) * 1000 - Date.now()));
    const runAt = new Date(due * 1000);
    const jobs = bySecond[due % period].map(url => ({ identifier: "call", payload: { url }, runAt, maxAttempts: 1 }));
    if (jobs.length > 0) await utilities.addJobs(jobs);
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const [, period, file] = line.split(" ");
  const bySecond = Array.from({ length: Number(period) }, () => []);
  for (const job of readFileSync(file, "utf8").trimEnd().split("\n")) {
    const [second, url] = job.split(" ");
    bySecond[Number(second)].push(url);
  }

  void enqueueForEver(Number(period), bySecond);
  console.log();
}

process.exit(0);
