-- Row-level security for the role team_scope, as db/README.md describes it. It does not apply to the tables' owner.
do $$
begin
  if to_regrole('team_scope') is null then create role team_scope role current_user; end if;
exception when duplicate_object or unique_violation then
  null; -- Roles belong to the server, and another database was migrated at the same moment.
end $$;

grant usage on schema public to team_scope;
grant usage on all sequences in schema public to team_scope;
grant select, insert, update, delete on all tables in schema public to team_scope;
revoke all on auth_accounts, auth_sessions, auth_verifications, email_confirmations, job_schedule, outbox, rate_limits
  from team_scope;
grant insert on outbox to team_scope;

create temporary table scope_rules on commit drop as
  select attrelid::regclass as target, format('%I = current_setting(''app.team'')::uuid', attname) collate "C" as rule
  from pg_attribute join pg_class on pg_class.oid = attrelid
  where relnamespace = 'public'::regnamespace and relkind in ('r', 'p') and atttypid = 'uuid'::regtype
    and (attname = 'team_id' or (relname, attname) = ('teams', 'id'));

create temporary table scope_references on commit drop as
  select conrelid::regclass as child, confrelid::regclass as parent, bool_and(c.attnotnull) as required,
    string_agg(format('%s.%I = %s.%I', conrelid::regclass, c.attname, confrelid::regclass, p.attname), ' and ') as condition,
    string_agg(format('%I = ($1).%I', p.attname, c.attname), ' and ') as lookup,
    string_agg(format('($1).%I is null', c.attname), ' or ') as is_empty,
    string_agg(format('($1).%1$I = ($2).%1$I', c.attname), ' and ') as is_unchanged,
    conname as name
  from pg_constraint cross join unnest(conkey, confkey) as pair(child_column, parent_column)
    join pg_attribute c on (c.attrelid, c.attnum) = (conrelid, child_column)
    join pg_attribute p on (p.attrelid, p.attnum) = (confrelid, parent_column)
  where contype = 'f' and connamespace = 'public'::regnamespace
  group by pg_constraint.oid, conname, conrelid, confrelid;

-- PostgreSQL checks foreign keys without policies. This runs before the write, which would itself make a user visible.
create function team_scope_reference() returns trigger language plpgsql as $$
declare
  visible boolean;
begin
  execute tg_argv[0] into visible using new, old;
  if visible then return new; end if;
  raise foreign_key_violation using constraint = 'team_scope', message = format('%s refers to no row of this team', tg_name);
end $$;

do $$
declare
  item record;
  has_users boolean := false;
begin
  -- Each rule reads only tables that got theirs earlier, because policies must not form a cycle.
  loop
    insert into scope_rules
      select child, string_agg(format('exists (select from %s where %s)', parent, condition), ' or ')
      from scope_references join scope_rules on target = parent
      where child not in (select target from scope_rules) and child <> 'users'::regclass and (required or not has_users)
      group by child;
    continue when found;
    exit when has_users;
    insert into scope_rules
      select parent, string_agg(format('exists (select from %s where %s)', child, condition), ' or '
        order by child <> 'memberships'::regclass) || ' or id::text = current_setting(''app.user_id'')'
      from scope_references join scope_rules on target = child
      where parent = 'users'::regclass
      group by parent;
    has_users := true;
  end loop;

  for item in select * from scope_rules loop
    execute format('alter table %1$s enable row level security; create policy team_scope on %1$s using (%2$s)',
      item.target, item.rule);
  end loop;

  -- The policies check the team itself.
  for item in select * from scope_references join scope_rules on target = parent where parent <> 'teams'::regclass loop
    execute format('create trigger %I before insert or update on %s for each row when (current_user = ''team_scope'')
      execute function team_scope_reference(%L)', item.name, item.child,
      format('select %s or (%s) or exists (select from %s where %s)', item.is_empty, item.is_unchanged, item.parent, item.lookup));
  end loop;

  for item in select oid::regclass as target, relkind from pg_class
    where relnamespace = 'public'::regnamespace and relkind in ('v', 'm')
  loop
    execute format(case item.relkind when 'v' then 'alter view %s set (security_invoker)'
      else 'revoke all on %s from team_scope' end, item.target);
  end loop;
end $$;
