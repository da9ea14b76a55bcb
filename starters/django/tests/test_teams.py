from datetime import timedelta

from django.utils import timezone

from tests.support.factory import PASSWORD


def test_a_new_user_creates_a_team_and_owns_it(visitor):
    page = visitor.get("/accounts/signup/").submit("Sign up", email="ann@example.com", password=PASSWORD)
    assert page.path == "/teams/new/"
    home = page.submit("Create team", name="Roofers")
    assert home.path.startswith("/t/roofers-") and visitor.get("/").path == home.path
    assert "ann@example.com Owner" in visitor.get(f"{home.path}members/")


def test_an_invitation_is_accepted_once(admin, visitor, team, mails):
    admin.get("members/").submit("Invite", email="Bob@example.com", role="Admin")
    [mail] = mails("bob@example.com")
    page = visitor.follow(mail).click("Sign up to accept").submit("Sign up", email="bob@example.com", password=PASSWORD)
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


def test_the_last_owner_stays(owner, member):
    members = owner.get("members/")
    assert members.click("Leave team").submit("Leave").errors
    assert members.click("Remove", within=owner.user.email).submit("Remove").errors
    assert members.click("Change role", within=owner.user.email).submit("Save", role="Admin").errors
    members.click("Change role", within=member.user.email).submit("Save", role="Owner")
    assert members.click("Leave team").submit("Leave").path == "/teams/new/"


def test_a_removed_member_loses_access(admin, member):
    admin.get("members/").click("Remove", within=member.user.email).submit("Remove")
    assert member.get().status == 404
