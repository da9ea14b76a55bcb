"""Every route of the router, tried against its rule in tests/access/."""

import logging

import pytest

from tests.support.access import Trial
from tests.support.rules import read_rules, routes, shape
from tests.support.world import OURS, THEIRS, World, undone

ROUTES = {shape(route): route for route in routes()}
# starter:begin uploads
# A file has the rule of its record. base/test_filestore.py tries that.
ROUTES = {name: route for name, route in ROUTES.items() if not route.endswith("/stored-files/<stored>")}
# starter:end uploads
# starter:begin billing
pytestmark = pytest.mark.usefixtures("no_limits")
# starter:end billing


@pytest.fixture(scope="module")
def rules():
    return {name: rule for name, rule in read_rules().items() if name in ROUTES}


@pytest.fixture(scope="module")
def world(django_db_setup, django_db_blocker):
    logging.disable(logging.WARNING)
    with django_db_blocker.unblock(), undone():
        yield World()
    logging.disable(logging.NOTSET)


@pytest.fixture(scope="module")
def page_cache():
    return {}


@pytest.mark.parametrize("route", ROUTES.values())
def test_access(route, rules, world, page_cache):
    rule = rules.get(shape(route))
    if not rule:
        pytest.fail(f"The route has no rule. Write `{route} WHO` into a new file tests/access/AREA.txt.", False)
    if faults := Trial(world, rule, rules.values(), page_cache).run():
        pytest.fail("\n".join([f"{rule.source}: {rule.path}", *dict.fromkeys(faults)]), False)


def test_no_job_mixes_customers(world, run_jobs):
    before = world.rows()
    run_jobs()
    mixed = [row for row in world.rows() - before if OURS in row[1].lower() and THEIRS in row[1].lower()]
    # A report to somebody who is no customer may name them all.
    mixed = [(table, row) for table, row in mixed if table != "mail_queuedmail" or '"to": "zq' in row]
    assert not mixed, "A job puts one customer's text into another's record or mail."


def test_a_second_rule_for_a_route_is_an_error(tmp_path):
    (tmp_path / "a.txt").write_text("/notes/<note>/ own\n")
    (tmp_path / "b.txt").write_text("/notes/<int:pk>/ public\n")
    with pytest.raises(AssertionError, match="already has a rule"):
        read_rules(tmp_path)


def test_another_file_can_add_values_to_a_rule(tmp_path):
    (tmp_path / "a.txt").write_text("/notes/new/ + size=3 post=public\n")
    (tmp_path / "b.txt").write_text("/notes/new/ user\n")
    rule = read_rules(tmp_path)["/notes/new/"]
    assert (rule.post, rule.values["size"]) == (["user"], "3")
