stack: TypeScript on Node.js 26, React Router 8 (framework mode, server-rendered), PostgreSQL with Drizzle, Better Auth, zod, Vitest, Biome
generate: node db/generate.js && node db/migrate.js && node_modules/.bin/biome check --write
format: node_modules/.bin/biome check --write
test_file: node_modules/.bin/vitest run {file}
access_test: node_modules/.bin/vitest run tests/access.test.ts
optional:
  billing:
    about: Paid plans with limits, through Stripe
    needs: [teams]
    paths:
      - app/billing/
      - app/db/schema/billing.ts
      - app/jobs/billing.ts
      - app/nav/billing.ts
      - app/routes/pricing.tsx
      - app/routes/stripe.webhook.ts
      - app/routes/t.$team.billing.tsx
      - db/migrations/meta/0000_snapshot_2_billing.json
      - tests/billing.test.ts
      - tests/support/access/limits.ts
  teams:
    about: Teams that share records, with invitations and the roles member, admin and owner
    paths:
      - app/teams/
      - app/db/schema/teams.ts
      - app/db/team-table.ts
      - app/nav/members.ts
      - app/routes/invitations.$invitation.tsx
      - app/routes/t.$team._index.tsx
      - app/routes/t.$team.members.$membership.tsx
      - app/routes/t.$team.members.tsx
      - app/routes/t.$team.team-settings.tsx
      - app/routes/teams.new.tsx
      - db/isolation/
      - db/migrations/meta/0000_snapshot_1_teams.json
      - tests/team-scope.test.ts
      - tests/teams.test.ts
  uploads:
    about: Private files that people upload
    paths:
      - app/uploads/
      - app/jobs/uploads.ts
      - tests/file-storage.test.ts
