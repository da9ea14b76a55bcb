-- The foreign keys include the team, so a task cannot name a person of another one.
CREATE TABLE tasks (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  team uuid NOT NULL REFERENCES teams,
  title text NOT NULL,
  notes text NOT NULL DEFAULT '',
  "column" text NOT NULL DEFAULT 'todo' CHECK ("column" IN ('todo', 'doing', 'done')),
  position integer NOT NULL DEFAULT 0,
  assignee uuid,
  author uuid NOT NULL,
  created timestamptz NOT NULL DEFAULT now(),
  changed timestamptz NOT NULL DEFAULT now(),
  FOREIGN KEY (team, assignee) REFERENCES users (team, id),
  FOREIGN KEY (team, author) REFERENCES users (team, id)
);

CREATE INDEX ON tasks (team, "column", position);
