# Packages are installed as package-lock.json says. Each task, check and preview has its own PostgreSQL.
services:
  postgres: {}
product:
  seed: node src/seed.js
  run: node src/server.js
  ready: /api/health
