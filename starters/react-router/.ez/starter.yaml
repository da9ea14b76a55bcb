stack: TypeScript, React Router 7 (framework mode, server-rendered), PostgreSQL with Drizzle, Better Auth, zod, Vitest, Biome
# drizzle-kit exits with 0 even if it fails, so a second run has to find nothing left to do.
generate: npx drizzle-kit generate && npx drizzle-kit generate | grep "No schema changes" && node db/migrate.js && npx biome check --write
format: npx biome check --write
test_file: npx vitest run {file}
access_test: npx vitest run tests/access.test.ts
optional:
  billing:
    about: A paid plan through Stripe
    needs: [teams]
    paths:
      - app/billing/
      - app/db/schema/billing.ts
      - app/nav/billing.ts
      - app/routes/stripe.webhook.ts
      - app/routes/t.$team.billing.tsx
      - db/migrations/meta/0000_snapshot_2_billing.json
      - tests/billing.test.ts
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
      - app/routes/teams.new.tsx
      - db/migrations/meta/0000_snapshot_1_teams.json
      - tests/teams.test.ts
