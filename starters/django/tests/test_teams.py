from datetime import timedelta

import pytest
from django.utils import timezone

from apps.core.branding import declared
from apps.teams.models import Team
from tests.support.factory import PASSWORD

TEAM = declared("TEAM")
# starter:begin billing
pytestmark = pytest.mark.usefixtures("no_limits")
# starter:end billing


def test_a_new_user_creates_a_team_and_owns_it(visitor, mails):
    visitor.get("/accounts/signup/").submit("Sign up", email="ann@example.com", password=PASSWORD)
    page = visitor.follow(mails("ann@example.com")[0]).submit("Confirm")
    assert page.path == "/teams/new/"
    home = page.submit(f"Create {TEAM}", name="Roofers")
    assert home.path.startswith("/t/roofers-") and visitor.get("/").path == home.path
    assert "ann@example.com Owner" in visitor.get(f"{home.path}members/")


def test_an_invitation_is_accepted_once(admin, visitor, team, mails):
    admin.get("members/").submit("Invite", email="Bob@example.com", role="Admin")
    [mail] = mails("bob@example.com")
    visitor.follow(mail).click("Sign up to accept").submit("Sign up", email="bob@example.com", password=PASSWORD)
    page = visitor.follow(mails("bob@example.com")[-1]).submit("Confirm")
    assert page.submit("Accept").path == admin.home
    assert team.memberships.get(user__email="bob@example.com").role == "admin"
    assert visitor.follow(mail).status == 404


def test_only_the_invited_address_can_accept(make, outsider):
    assert outsider.post(f"/invitations/{make('invitation').token}/").status == 403


def test_expired_and_revoked_invitations_are_refused(make, admin, visitor):
    expired, revoked = make("invitation", created_at=timezone.now() - timedelta(days=8)), make("invitation")
    admin.get("members/").submit("Revoke", within=revoked.email)
    assert {visitor.get(f"/invitations/{one.token}/").status for one in (expired, revoked)} == {404}


def test_a_member_is_not_invited_again(admin, member):
    assert admin.get("members/").submit("Invite", email=member.user.email).errors


def test_an_admin_can_neither_make_nor_touch_an_owner(admin, team):
    owner, own = team.memberships.get(role="owner"), team.memberships.get(user=admin.user)
    assert admin.post("members/", email="bob@example.com", role="owner").errors
    assert admin.post(f"members/{own.pk}/role/", role="owner").errors
    assert admin.post(f"members/{owner.pk}/role/", role="member").status == 403
    assert admin.post(f"members/{owner.pk}/remove/").status == 403


def test_the_last_owner_stays(owner, member, team):
    members, own = owner.get("members/"), team.memberships.get(user=owner.user).pk
    assert f"Leave {TEAM}" not in members and "Remove" not in members.rows[0]
    for path in ("leave/", f"members/{own}/remove/", f"members/{own}/role/"):
        assert owner.post(path, role="admin").errors
    members.click("Change role", within=member.user.email).submit("Save", role="Owner")
    assert owner.get("members/").click(f"Leave {TEAM}").submit("Leave").path == "/teams/new/"


def test_a_removed_member_loses_access(admin, member):
    admin.get("members/").click("Remove", within=member.user.email).submit("Remove")
    assert member.get().status == 404


@pytest.mark.parametrize("action, left", [("role", ["member"]), ("remove", [])])
def test_invitations_end_with_their_senders_rights(make, owner, action, left):
    sender = make.join("owner")
    for role in ("member", "owner"):
        make.browser(sender.user).post("members/", email=f"{role}@example.com", role=role)
    owner.post(f"members/{sender.pk}/{action}/", role="admin")
    assert [one.role for one in make.team.invitations.all()] == left


def test_a_request_that_waited_for_a_removal_does_not_undo_it(make, outsider, monkeypatch):
    leaving = make.join("owner")
    invitation = make("invitation", sender=leaving, email=outsider.user.email, role="owner")
    monkeypatch.setattr(Team, "lock", lambda team: team.memberships.filter(pk=leaving.pk).delete())
    assert make.browser(leaving.user).post(f"members/{leaving.pk}/role/", role="admin").status == 404
    assert outsider.post(f"/invitations/{invitation.token}/").status == 404


def test_a_removed_member_keeps_no_invitation(make, team):
    member = make.join("member")
    make("invitation", sender=team.memberships.get(role="owner"), email=member.user.email)
    member.end()
    assert not team.invitations.exists()


def test_an_unconfirmed_address_invites_nobody(owner, mails):
    owner.user.emailaddress_set.update(verified=False)
    assert "confirms your address" in owner.post("members/", email="bob@example.com", role="member")
    assert not mails("bob@example.com")


def test_an_admin_changes_the_settings(admin, team):
    page = admin.get("team-settings/")
    assert page.submit("Save", time_zone="Mars/Olympus").errors
    page.submit("Save", name="Tilers", time_zone="Asia/Tokyo")
    team.refresh_from_db()
    assert (team.name, team.time_zone) == ("Tilers", "Asia/Tokyo")


def test_a_team_is_deleted_by_its_name(owner, team, outsider):
    page = owner.get("team-settings/delete/")
    assert page.submit(f"Delete {TEAM}", name="Another").errors
    page.submit(f"Delete {TEAM}", name=team.name)
    assert (owner.get().status, outsider.get().status) == (404, 200)
