CREATE TABLE teams (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), name text NOT NULL);
CREATE TABLE users (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  team uuid NOT NULL REFERENCES teams,
  role text NOT NULL CHECK (role IN ('owner', 'member')),
  email text NOT NULL UNIQUE,
  password text NOT NULL
);
CREATE TABLE sessions (hash text PRIMARY KEY, holder uuid NOT NULL REFERENCES users);
CREATE TABLE notes (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  team uuid NOT NULL REFERENCES teams,
  text text NOT NULL,
  written timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX ON notes (team, written);
