import { sql } from "drizzle-orm";
import { db } from "~/kit.server";

export async function loader(): Promise<Response> {
  try {
    await db.execute(sql`select 1`);
    return new Response("ok");
  } catch {
    return new Response("The database is not available.", { status: 503 });
  }
}
