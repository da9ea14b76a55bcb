services:
  postgres:
    user: app
    password: app
    databases: [app]
    # ez keeps the migrated database until an input changes.
    migrate: |
      # ez-inputs: db/
      node db/migrate.js
env:
  DATABASE_URL: postgres://app:app@localhost:5432/app
parts:
  # npx would add up to a second to each. Every further checker of tsc works through the libraries' types again.
  app:
    lint: node_modules/.bin/biome check
    types: node_modules/.bin/tsc --checkers 1
    test: node_modules/.bin/vitest run
product: {run: npm run dev, ready: /health, seed: node db/seed.js}
