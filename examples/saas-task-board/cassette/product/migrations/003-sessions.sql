CREATE TABLE sessions (
  token_hash text PRIMARY KEY,
  member uuid NOT NULL REFERENCES users,
  csrf text NOT NULL,
  ends timestamptz NOT NULL
);

CREATE INDEX ON sessions (ends);
