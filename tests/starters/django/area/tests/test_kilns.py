"""What the starter does for an area without being asked."""

import gzip
import logging
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
import sentry_sdk
from apps.kilns.models import Firing, Kiln, Reading
from django.core.files.base import ContentFile

from apps.billing.limits import LimitReached
from apps.core.error_reports import SentryHandler
from apps.teams.scope import in_team
from config import product
from tests.support.browser import Browser
from tests.support.factory import PASSWORD
from tests.support.samples import add_samples


def test_the_home_page_sums_up_the_lists_that_the_user_may_open(make, admin, member):
    assert admin.get().click("Add the first kiln").path == admin.get("kilns/").click("Add the first kiln").path
    make("kiln", name="Raku")
    for status in ("planned", "done", "done"):
        make("firing", status=status)
    assert "Firings 3 Planned: 1 · Done: 2" in member.get()
    assert "Raku" in admin.get() and "Raku" not in member.get()


def test_a_form_says_what_has_to_be_added_first(make, admin):
    assert "no kilns to choose from" in admin.get("firings/new/")
    make("kiln")
    page = admin.get("firings/new/")
    assert "to choose from" not in page and page.text.count("Choose…") == 2


def test_an_upload_follows_its_records_page(admin, member, outsider):
    form = admin.get("kilns/new/")
    assert "at most 10 MB" in form.submit("Save", name="Raku", manual=ContentFile(b"x" * 11 * 2**20, "a.txt"))
    file = form.submit("Save", name="Raku", manual=ContentFile(b"Hot", "Für alle.txt")).click("für-alle.txt")
    assert file.body == "Hot"
    assert {person.get(file.path).status for person in (member, outsider)} == {404}


def test_a_files_address_works_outside_a_teams_scope_and_in_each_of_the_users_teams(make, other, admin):
    ours, theirs = (one("kiln", manual=ContentFile(text, "a.txt")).manual.url for one, text in ((make, b"A"), (other, b"B")))
    assert (admin.get(ours).body, admin.get(theirs).status) == ("A", 404)
    joined = other("membership", user=admin.user, role="member")
    assert admin.get(theirs).status == 404
    joined.change_role("admin")
    assert (admin.get(ours).body, admin.get(theirs).body) == ("A", "B")


def test_invented_values_collide_neither_with_each_other_nor_with_the_teams_numbers(make, team):
    batches = [make("batch"), make("batch"), *(make("batch", number=team.next_number("lot")) for _ in range(2))]
    assert [(one.number, one.shelf) for one in batches] == [(1001, 1), (1002, 2), (1, 3), (2, 4)]


def test_a_limit_refuses_new_records_and_keeps_old_ones(monkeypatch, make, admin):
    monkeypatch.setitem(product.PLANS[0], "limits", {"kiln": 1})
    form = admin.get("kilns/new/")
    assert [form.submit("Save", name=name).errors for name in "AB"] == [[], ["The Free plan allows 1 kiln."]]
    assert not admin.get(f"kilns/{make('kiln').pk}/edit/").submit("Save", name="C").errors
    assert "Kilns: 2 of 1" in admin.get("kilns/").click("See the plans")


def test_a_limit_takes_the_place_of_new(monkeypatch, make, admin):
    monkeypatch.setitem(product.PLANS[0], "limits", {"kiln": 1, "firing": 0})
    assert "New kiln" in admin.get("kilns/")
    make("kiln")
    assert all("allows 1 kiln" in admin.get(path) for path in ("kilns/", "kilns/new/"))
    assert not any(admin.get(path).html.select("main a[href$='/new/']") for path in ("", "kilns/", "firings/"))
    make("stripe_subscription")
    assert "New kiln" in admin.get("kilns/")


@pytest.mark.parametrize("counted, is_offered", [({"status": "done"}, True), ({"created_at__date__gte": "2020-01-01"}, False)])
def test_new_stays_if_a_new_record_would_not_count(monkeypatch, make, admin, counted, is_offered):
    monkeypatch.setitem(product.PLANS[0], "limits", {"firing": 1})
    monkeypatch.setattr(Firing, "counted_for_plan", lambda team: team.firings.filter(**counted))
    make("firing", status="done")
    assert ("New firing" in admin.get("firings/")) == is_offered


def test_an_update_cannot_pass_a_limit(monkeypatch, make):
    monkeypatch.setitem(product.PLANS[0], "limits", {"firing": 1})
    monkeypatch.setattr(Firing, "counted_for_plan", lambda team: team.firings.filter(status="planned"))
    for status in ("planned", "done"):
        make("firing", status=status)
    with in_team(make.team), pytest.raises(LimitReached):
        Firing.objects.update(status="planned")
    assert Firing.counted_for_plan(make.team).count() == 1


def test_a_value_that_another_team_has_taken_is_an_error_of_the_form(admin, other):
    other("kiln", serial="S1")
    assert admin.get("kilns/new/").submit("Save", name="Raku", serial="S1").errors


def test_a_secret_link_has_the_teams_currency_and_only_usable_actions(make, admin, visitor, outsider):
    admin.get("team-settings/").submit("Save", currency="JPY")
    link = f"/k/{make('firing', price=1200).kiln.token}/"
    admin.post("team-settings/", name="Potters", time_zone="UTC", currency="EUR")
    for person in (visitor, outsider):
        page = person.get(link)
        assert "¥1,200" in page and "Potters" in page and not page.html.select("main a")
    assert admin.get(link).click("Edit").status == 200


def test_a_deleted_accounts_records_stay_with_the_team(make, owner, admin):
    make("kiln", name="Raku", created_by=admin.user)
    admin.post("/accounts/delete/", password=PASSWORD)
    assert owner.get("kilns/").rows == [f"Raku deleted-{admin.user.pk}@account.invalid"]


def test_a_team_is_deleted_with_its_protected_records(make, other, owner):
    make("reading").firing.helpers.add(owner.user)
    kept = other("reading")
    owner.post("team-settings/delete/", name=make.team.name)
    assert (Reading.objects.get(), Kiln.objects.get()) == (kept, kept.firing.kiln)


def test_every_model_gets_samples_once():
    assert add_samples() == add_samples() == []
    assert [model.objects.count() for model in (Kiln, Firing, Reading)] == [2, 3, 3]


def test_an_error_is_reported_without_the_request(monkeypatch, make):
    reports, token = [], make("kiln").token

    class Receiver(BaseHTTPRequestHandler):
        def do_POST(self):
            reports.append(gzip.decompress(self.rfile.read(int(self.headers["Content-Length"]))).decode())
            self.send_response(200)
            self.end_headers()

    with HTTPServer(("127.0.0.1", 0), Receiver) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        monkeypatch.setattr(logging.root, "handlers", [SentryHandler(f"http://key@127.0.0.1:{server.server_port}/1")])
        monkeypatch.setattr("apps.kilns.urls.render", lambda *_: 1 / 0)
        assert Browser(raise_request_exception=False).get(f"/k/{token}/").status == 500
        sentry_sdk.get_client().close(timeout=60)
    assert '"ZeroDivisionError"' in reports[0] and token not in reports[0]
