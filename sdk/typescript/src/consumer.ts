import { messageOf } from "./errors.js";
import type { Api } from "./generated/api.js";
import type { Delivery, SettleDeliveriesBody } from "./generated/types.js";
import { outlast } from "./transport.js";

export interface ConsumeOptions {
  group?: string;
  /** Messages in the handler at once. Default: 1. */
  concurrency?: number;
  /** After so many failures a message becomes a dead letter. Default: the server's 20. */
  maxAttempts?: number;
  /** How soon a message goes to another when this process dies. Default: 30,000. */
  leaseMs?: number;
  signal?: AbortSignal;
}

export type MessageHandler = (message: Delivery) => unknown;

async function handle(api: Api, delivery: Delivery, options: ConsumeOptions, lease_ms: number, handler: MessageHandler) {
  const { tag, attempt } = delivery;
  // What could not be settled comes again; a lasting error also meets the next take, which throws it.
  const settle = (body: SettleDeliveriesBody) => api.settleDeliveries(body, {}, { repeatable: true }).catch(() => {});
  const keeper = setInterval(() => void settle({ extend: [{ tag, lease_ms }] }), lease_ms / 3);
  let verdict: SettleDeliveriesBody = { ack: [tag] };
  try {
    await handler(delivery);
  } catch (error) {
    const reason = messageOf(messageOf(error).replace(/\p{Cc}/gu, " ").slice(0, 200));
    const delay_ms = Math.min(60_000, 100 * 2 ** attempt);
    verdict = attempt >= (options.maxAttempts ?? Infinity) ? { bury: [{ tag, reason }] } : { nack: [{ tag, reason, delay_ms }] };
  }
  clearInterval(keeper);
  await settle(verdict);
}

export async function consume(api: Api, topic: string, options: ConsumeOptions, handler: MessageHandler): Promise<void> {
  const { group, signal, concurrency = 1, leaseMs = 30_000 } = options;
  const busy = new Set<Promise<unknown>>();
  try {
    while (!signal?.aborted) {
      const request = { group, max: concurrency - busy.size, wait_ms: 20_000, lease_ms: leaseMs };
      const taken = await api
        .takeDeliveries(topic, request, {}, { signal, repeatable: true })
        .catch((error) => outlast(error, signal));
      for (const delivery of taken?.deliveries ?? []) {
        const done: Promise<unknown> = handle(api, delivery, options, leaseMs, handler).then(() => busy.delete(done));
        busy.add(done);
      }
      if (busy.size >= concurrency) await Promise.race(busy);
    }
  } finally {
    await Promise.all(busy);
  }
}
