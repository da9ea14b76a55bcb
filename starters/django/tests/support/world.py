"""Two customers with one record of every model, and the people who try the routes."""

import copy
from contextlib import contextmanager
from dataclasses import dataclass

from django.apps import apps
from django.db import connection, transaction

# starter:begin billing
from apps.billing.plans import plans

# starter:end billing
# starter:begin teams
from apps.teams.scope import across_teams

# starter:end teams
from tests.support.browser import Browser
from tests.support.factory import Factory, product_models

OURS, THEIRS = "zqours", "zqtheirs"
BOOKKEEPING = ("queuedmail", "jobschedule")


@dataclass
class Person:
    name: str
    browser: Browser
    hidden: tuple  # marks that this person must never see
    role: str = ""

    def __post_init__(self):
        self.token = self.browser.token()


@contextmanager
def undone():
    with transaction.atomic():
        yield
        transaction.set_rollback(True)


class World:
    def __init__(self):
        self.tables = [m._meta.db_table for m in apps.get_models(True) if m._meta.app_config.name.startswith("apps.")]
        self._separate_ids()
        # A table without foreign keys belongs to no customer.
        neutral = Factory()
        self.shared = {
            name: _make(neutral, name)
            for name, model in product_models().items()
            if name not in (*BOOKKEEPING, *neutral.latest) and not any(f.is_relation for f in model._meta.fields)
        }
        before = self.rows()
        self.theirs, their_people = self._customer(THEIRS, OURS)
        self.their_rows = self.rows() - before
        self.ours, people = self._customer(OURS, THEIRS)
        stranger = neutral.new_user("stranger@example.com")
        # starter:begin teams
        self.ours.team.memberships.create(user=stranger, role="admin").end()
        # starter:end teams
        self.people = [
            *people,
            Person("a visitor", Browser(), (OURS, THEIRS)),
            Person("a former member or stranger", Browser(stranger), (OURS, THEIRS)),
            Person("another customer", their_people[0].browser, (OURS,)),
        ]
        self.twins = {
            str(record.pk): str(self.theirs.latest[name].pk)
            for name, record in self.ours.latest.items()
            if name not in self.shared
        }

    def _customer(self, mark, hidden):
        make = Factory(mark, fill_blanks=True)
        make.latest |= self.shared
        people = []
        # starter:begin teams
        people += [Person("the owner", Browser(make.user), (hidden,), "owner")]
        make.user = make.latest["user"] = make.join("member").user
        people += [Person(f"the {r}", Browser(make.join(r).user), (hidden,), r) for r in ("admin", "member")]
        # starter:end teams
        # starter:begin billing
        make("stripe_subscription", plan_name=plans()[-1].name)
        # starter:end billing
        for name in product_models():
            if name not in BOOKKEEPING:
                _make(make, name)
        return make, [*people, Person("the record's user", Browser(make.user), (hidden,), "member")]

    def _separate_ids(self):
        """Gives each table its own range of ids, so that a value in a form names one record."""
        with connection.cursor() as cursor:
            cursor.execute(
                "SELECT setval(oid, 100000 * row_number() OVER (ORDER BY oid)) FROM pg_class WHERE relkind = 'S'"
            )

    # starter:begin teams
    @contextmanager
    def without_their_team(self):
        with undone(), connection.cursor() as cursor:
            for model in product_models().values():
                if any(field.column == "team_id" for field in model._meta.local_fields):
                    cursor.execute(f'DELETE FROM "{model._meta.db_table}" WHERE team_id = %s', [self.theirs.team.pk])
            yield

    @across_teams()
    # starter:end teams
    def rows(self):
        with connection.cursor() as cursor:
            cursor.execute(" UNION ALL ".join(f"SELECT '{t}', to_jsonb(t)::text FROM \"{t}\" t" for t in self.tables))
            return set(cursor.fetchall())

    def attempt(self, person, method, path, data=None):
        """Sends one request and undoes it. The page gets the rows that the request `added` and `removed`."""
        client, before = person.browser.client, []

        def notice_writes(execute, sql, *rest):
            if not before and sql.lstrip().upper().startswith(("INSERT", "UPDATE", "DELETE", "WITH")):
                before.append(None)
                before[0] = self.rows()
            return execute(sql, *rest)

        if method == "post":
            data = {**data, "csrfmiddlewaretoken": person.token}
        cookies = copy.deepcopy(client.cookies)
        with undone():
            with connection.execute_wrapper(notice_writes):
                page = person.browser.send(method, path, data, follow=False)
            old, new = (before[0], self.rows()) if before else (set(), set())
        client.cookies = cookies
        page.added, page.removed = new - old, old - new
        return page


def _make(make, name):
    try:
        return make.one(name)
    except Exception as error:
        raise AssertionError(f"Cannot make a {name}. Add valid values to DEFAULTS in tests/factories.py.") from error
