CREATE TABLE teams (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  name text NOT NULL,
  created timestamptz NOT NULL DEFAULT now()
);

CREATE TABLE users (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  team uuid NOT NULL REFERENCES teams,
  role text NOT NULL CHECK (role IN ('owner', 'member')),
  name text NOT NULL,
  email text NOT NULL UNIQUE,
  password text NOT NULL,
  created timestamptz NOT NULL DEFAULT now(),
  UNIQUE (team, id)
);
