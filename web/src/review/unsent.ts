// Comments on lines as the server stores them, and how they become a message.
import { asProblem, get, path, post } from "../api/client";

export interface Remark {
  id: number;
  task: string;
  path: string;
  line: number;
  quote: string;
  text: string;
  author: string;
  created_at: string;
  sent: { run: string; by: string; at: string } | null;
  may_delete: boolean;
}

export const messageOf = (remarks: Remark[]): string => remarks.map((remark) => `${remark.path}:${remark.line}: ${remark.text}`).join("\n");

export const unsentRemarks = async (run: string): Promise<Remark[]> => (await get<{ items: Remark[] }>(path`/v1/runs/${run}/comments`)).items.filter(({ sent }) => !sent);

// It never fails, which would offer to send the message a second time.
export const markSent = (run: string, remarks: Remark[], to: string, said: string): Promise<string> =>
  post(path`/v1/runs/${run}/sent-comments`, { ids: remarks.map(({ id }) => id), to })
    .then(() => said, (error: unknown) => `${said}, but its comments are not marked as sent: ${asProblem(error).message}`);
