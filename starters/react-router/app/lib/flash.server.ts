import { createCookie } from "react-router";
import { env } from "./env.server";

const cookie = createCookie("flash", {
  httpOnly: true,
  sameSite: "lax",
  secure: env.production,
  secrets: [env.SECRET_KEY],
});

// Browsers drop a cookie that is larger than 4 KB.
export const flashCookie = (message: string): Promise<string> => cookie.serialize(message.slice(0, 500));

export async function takeFlash(request: Request): Promise<{ flash: string | null; headers: HeadersInit }> {
  const flash: string | null = await cookie.parse(request.headers.get("Cookie"));
  return { flash, headers: flash ? { "Set-Cookie": await cookie.serialize("", { maxAge: 0 }) } : {} };
}
