import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { SMTPServer } from "smtp-server";
import { beforeEach, onTestFinished, vi } from "vitest";
import { transaction } from "~/db/client.server";
import { sessions } from "~/db/schema/accounts";
import { outbox } from "~/db/schema/system";
import { env } from "~/lib/env.server";
import { runDueJobs } from "~/lib/jobs.server";
import { queueMail } from "~/lib/mail.server";
import { MAX_ATTEMPTS, sendNextMail } from "~/lib/mail-sender.server";
import { db, expect, mails, rows, runJob, signedIn, test } from "./support";

beforeEach(() => void vi.spyOn(console, "error").mockImplementation(() => {}));

async function startSmtp(port = 0) {
  const received: string[] = [];
  const smtp = new SMTPServer({
    disabledCommands: ["AUTH", "STARTTLS"],
    disableReverseLookup: true,
    onRcptTo({ address }, _, done) {
      const responseCode = { "unknown@example.org": 550, "full@example.org": 452 }[address];
      done(responseCode ? Object.assign(new Error("Refused"), { responseCode }) : undefined);
    },
    onData(stream, { envelope }, done) {
      received.push(envelope.rcptTo[0].address);
      stream.on("end", () => done()).resume();
    },
  });
  const server = smtp.listen(port, "127.0.0.1");
  await once(server, "listening");
  const address = server.address() as AddressInfo;
  env.SMTP_URL = `smtp://127.0.0.1:${address.port}`;
  const stop = () => new Promise((resolve) => server.close(resolve));
  onTestFinished(async () => void (await stop()));
  return { received, stop, port: address.port };
}

const queue = (to: string) => queueMail({ to, subject: "Hello", text: "Hello" });
const statuses = async () => (await mails()).map(({ status }) => status);

async function drain() {
  while (await sendNextMail());
}

test("mail waits out an outage, and is sent once", async () => {
  const { port, stop } = await startSmtp();
  await stop();
  await queue("ann@example.org");
  await drain();
  expect(await mails()).toMatchObject([{ status: "queued", attempts: 1 }]);
  const { received } = await startSmtp(port);
  await db.update(outbox).set({ nextAttemptAt: new Date(0) });
  await Promise.all([drain(), drain()]);
  expect(received).toEqual(["ann@example.org"]);
  expect(await statuses()).toEqual(["sent"]);
});

test("refused addresses hold up no other, and retries end", async () => {
  const { received } = await startSmtp();
  for (const name of ["unknown", "full", "ann"]) await queue(`${name}@example.org`);
  await drain();
  expect(received).toEqual(["ann@example.org"]);
  expect(await statuses()).toEqual(["failed", "queued", "sent"]);
  await db.update(outbox).set({ nextAttemptAt: new Date(0), attempts: MAX_ATTEMPTS - 1 });
  await drain();
  expect(await statuses()).toEqual(["failed", "failed", "sent"]);
});

test("mail is rolled back with its transaction", async () => {
  const failing = transaction(() => queue("ann@example.org").then(() => Promise.reject(new Error("Failed"))));
  await expect(failing).rejects.toThrow("Failed");
  expect(await mails()).toEqual([]);
});

test("a job runs once per period, and a failing one is rolled back and retried", async () => {
  const broken = vi.fn(() => queue("lost@example.org").then(() => Promise.reject(new Error("Failed"))));
  const jobs = {
    broken: { everyMinutes: 60, default: broken },
    hourly: { everyMinutes: 60, default: () => queue("ann@example.org") },
  };
  const at = (minutes: number) => runDueJobs(new Date(minutes * 60_000), jobs);
  await Promise.all([at(0), at(0)]);
  await at(10);
  expect(broken).toHaveBeenCalledTimes(2);
  expect(await mails()).toHaveLength(1);
  await at(60);
  expect(await mails()).toHaveLength(2);
});

test("the cleanup removes only expired sessions", async () => {
  await (await signedIn()).make(sessions, { expiresAt: new Date(0) });
  await runJob("cleanup");
  expect(await rows(sessions)).toHaveLength(1);
});
