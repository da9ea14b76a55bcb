services: {postgres: {migrate: node src/migrate.js}}
env: {DATABASE_URL: "postgres://postgres:postgres@127.0.0.1/postgres"}
parts: {app: {lint: npm run lint, test: npm test}}
product: {run: node src/server.js, ready: /health}
