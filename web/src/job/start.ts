// Starts a job. A server that has just started answers 503 until its workers have registered.
import { asProblem, post } from "../api/client";

const RETRY_MS = 500;
const MOST_TRIES = 60;

export interface Started {
  run: string;
  notes?: string[];
}

export async function startJob(request: object, key: string): Promise<Started> {
  for (let tries = 1; ; tries++) {
    try {
      return await post("/v1/jobs", { ...request, asker: "detached", anew: true }, { "Idempotency-Key": key });
    } catch (error) {
      if (asProblem(error).status !== 503 || tries === MOST_TRIES) throw error;
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}
