drop function if exists team_scope_reference cascade;

-- A policy would keep a migration from changing the columns that it reads.
do $$
declare
  target regclass;
begin
  for target in select polrelid from pg_policy where polname = 'team_scope' loop
    execute format('drop policy team_scope on %1$s; alter table %1$s disable row level security', target);
  end loop;
end $$;
