services:
  postgres: {user: app, password: app, databases: [app], migrate: node db/migrate.js}
env:
  DATABASE_URL: postgres://app:app@localhost:5432/app
parts:
  app: {lint: npx biome check, types: npx tsc, test: npx vitest run}
product: {run: npm run dev, ready: /health, seed: node db/seed.js}
