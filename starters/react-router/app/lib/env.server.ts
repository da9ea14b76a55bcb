import { existsSync } from "node:fs";

const names = [
  // .env.example explains these.
  "DATABASE_URL",
  "SECRET_KEY",
  "DOMAIN",
  "SMTP_URL",
  "MAIL_FROM",
  "OPERATOR_EMAILS",
  "SENTRY_DSN",
  // starter:begin uploads
  "UPLOAD_DIR",
  // starter:end uploads
  // starter:begin billing
  "STRIPE_SECRET_KEY",
  "STRIPE_PRICE_ID",
  "STRIPE_WEBHOOK_SECRET",
  "STRIPE_API_URL",
  "STRIPE_TAX",
  // starter:end billing
] as const;

type Name = (typeof names)[number];

export function readEnv(source: Record<string, string | undefined>) {
  const production = source.NODE_ENV !== "development" && source.NODE_ENV !== "test";
  const env = Object.fromEntries(names.map((name) => [name, source[name] ?? ""])) as Record<Name, string>;
  const required: Name[] = production ? ["DATABASE_URL", "SECRET_KEY", "DOMAIN"] : ["DATABASE_URL"];
  // starter:begin billing
  if (env.STRIPE_SECRET_KEY) required.push("STRIPE_PRICE_ID", "STRIPE_WEBHOOK_SECRET");
  // starter:end billing
  const missing = required.filter((name) => !env[name]);
  if (missing.length > 0) throw new Error(`Set ${missing.join(", ")}. See .env.example.`);
  if (production && env.SECRET_KEY.length < 32) throw new Error("SECRET_KEY needs at least 32 characters.");
  env.SECRET_KEY ||= "only-for-development-3f9c1b7e5a2d48c6";
  env.MAIL_FROM ||= `no-reply@${env.DOMAIN.split(":")[0] || "localhost"}`;
  // starter:begin uploads
  env.UPLOAD_DIR ||= "uploads";
  // starter:end uploads
  const origin = production ? `https://${env.DOMAIN}` : `http://localhost:${source.PORT ?? 3000}`;
  return {
    ...env,
    production,
    origin,
    // starter:begin billing
    prices: Object.fromEntries(Object.entries(source).filter(([name]) => name.startsWith("STRIPE_PRICE_"))),
    // starter:end billing
  };
}

if (process.env.NODE_ENV !== "test" && existsSync(".env")) process.loadEnvFile();

export const env = readEnv(process.env);
