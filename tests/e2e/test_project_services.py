"""Real servers under the names that a project expects, its migrations, and its example files."""
import json
import os
import shutil
import unittest

from conda import conda_prefix
from environment_case import EnvironmentCase
from harness import git

URL = "postgresql://app:pw@db:5433/app-test"
DATABASE = {"kind": "postgres", "hosts": ["db"], "port": 5433, "user": "app", "password": "pw", "databases": ["app-test"]}
SEND = """python3 -c "import smtplib; s = smtplib.SMTP('smtp', 2525); s.login('a', 'b')
s.sendmail('a@x.test', 'b@x.test', 'Subject: Welcome')"; curl -s http://smtp:8025/api/v1/messages"""
# Redis starts much sooner than a database, and serves as one here.
MIGRATED = {"services": {"redis": {"optional": True, "migrate": "echo dump | tee README.md > new; cat steps/* | sh -e"}}}


class ProjectServicesTest(EnvironmentCase):
    def test_postgres_and_redis_answer_as_expected_also_during_the_setup(self) -> None:
        environment = {"setup": f"psql {URL} -c 'create table t as select 7 n'",
                       "services": {"db": DATABASE, "redis": {"port": 6380, "password": "it's", "hosts": ["cache"]}}}
        said = self.tried(environment, f"""psql {URL} -Atc 'select n, user from t'; redis-cli -h cache -p 6380 -a "it's" ping""")
        self.assertIn("7|app", said)
        self.assertIn("PONG", said)

    def test_postgres_sorts_as_the_projects_image_does(self) -> None:
        ask = """psql -Atc "select string_agg(n, ',' order by n) from unnest(array['Zed', 'Åsa', 'Ann Lee', 'Anna', 'adam']) n" """
        for image, options, order in (("17", "--auth=md5", "adam,Anna,Ann Lee,Åsa,Zed"), ("17-alpine", "", "Ann Lee,Anna,Zed,adam,Åsa"),
                                      ("17", "--lc-collate='sv_SE.UTF-8' --locale=C", "adam,Anna,Ann Lee,Zed,Åsa"),
                                      ("17-alpine", "--locale-provider=icu --icu-locale=en-US", "adam,Ann Lee,Anna,Åsa,Zed")):
            service = {"image": f"postgres:{image}", "environment": {"POSTGRES_INITDB_ARGS": options}}
            self.commit({"compose.yaml": json.dumps({"services": {"db": service}}), "Makefile": "test:\n\ttrue\n"})
            self.assertIn(order, self.tried({"from": "repository"}, ask))

    @unittest.skipUnless(shutil.which("mariadb-install-db"), "MariaDB is not installed")
    def test_mysql_has_its_account_and_a_fresh_database_each_time(self) -> None:
        for user in ("app", "root"):
            ask = f"""mysql -h db -P 3307 -u {user} -p"a'b" shop -Ne"""
            environment = {"services": {"mysql": {"hosts": ["db"], "port": 3307, "user": user, "password": "a'b",
                                                  "databases": ["shop"], "migrate": f"{ask} 'create table t (n int)'"}}}
            count = f"echo rows $({ask} 'insert into t values (1); select count(*) from t')"
            self.assertIn("rows 1", self.tried(environment, count))
        self.assertIn("rows 1", self.tried(environment, count))

    def test_mail_is_caught(self) -> None:
        self.variables["PATH"] = f"{os.environ['PATH']}:{conda_prefix('mailpit=1.30.1')}/bin"
        self.assertIn('"Subject":"Welcome"', self.tried({"services": {"mail": {"port": 2525, "hosts": ["smtp"]}}}, SEND))

    @unittest.skipIf(shutil.which("mailpit"), "Mailpit is installed")
    def test_a_missing_program_is_named_and_stops_only_who_demands_it(self) -> None:
        self.assertIn("install -c conda-forge mailpit", self.tried({"services": {"mail": {}}}, "true", works=False))
        optional = {"setup": "touch ~/installed", "env": {"SMTP_HOST": "localhost"}, "services": {"mail": {"optional": True}}}
        self.tried(optional, 'test -e ~/installed && test -z "$SMTP_HOST" && echo "$EZ_SERVICES_FAILED" | grep conda-forge')

    def test_migrations_that_never_worked_take_only_their_settings_away(self) -> None:
        self.commit({"steps/1": "false\n", ".env.example": "REDIS_FALLBACK=sqlite\nQUEUE=redis://localhost\n"})
        self.serve()
        alone = 'test -e ~/installed && test -z "$REDIS_URL" && test "$(cat .env)" = REDIS_FALLBACK=sqlite'
        logs = self.finished({"id": "a", "run": "echo work > work", "verify": alone}, environment=MIGRATED | {
            "setup": "touch ~/installed", "env": {"REDIS_URL": "redis://localhost"}, "files": {".env": ".env.example"}})
        self.assertIn("the migrations of the service redis failed", logs)
        self.assertRegex(self.view["verdict"]["headline"], "^Partly checked: .*, but a service was missing$")
        self.assertIn("no table", self.tried({"services": {"redis": {"migrate": "echo no table; false"}}}, "true", works=False))

    def test_a_new_migration_is_applied_and_a_broken_one_fails_the_check(self) -> None:
        self.commit({"steps/1": "redis-cli set version 1\n"})
        self.serve()
        task = {"id": "a", "run": "echo redis-cli set version 2 > steps/2", "verify": "redis-cli get version | grep 2"}
        self.assertEqual(self.finished(task, environment=MIGRATED).count("preparing an environment"), 1)
        self.assertEqual(git(self.repository, "diff", "--name-only", "HEAD", "ez/r1"), "steps/2\n")
        logs = self.finished({"id": "a", "run": "echo false > steps/2", "verify": "true"}, environment=MIGRATED, state="failed")
        self.assertIn("the migrations of the service redis failed", logs)

    def test_examples_are_copied_and_never_committed(self) -> None:
        self.commit({"example": "A=b\n", "tracked": "own\n", ".gitignore": "!wanted\n"})
        (self.repository / ".env").write_text("A=private\n")
        self.serve()
        files = dict.fromkeys((".env", "new/a [b].yml", "tracked", "wanted"), "example")
        self.finished({"id": "a", "run": "cat .env new/* tracked > seen", "verify": "grep A=b .env"},
                      environment={"files": files, "setup": "grep A=b .env"})
        self.assertEqual(git(self.repository, "diff", "--name-only", "HEAD", "ez/r1"), "seen\n")
        self.assertEqual(git(self.repository, "show", "ez/r1:seen"), "A=b\nA=b\nown\n")


if __name__ == "__main__":
    unittest.main()
