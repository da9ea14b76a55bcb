import pytest
from django.db import IntegrityError, ProgrammingError, connection, transaction
from django.utils import timezone

from apps.accounts.models import User
from apps.core.currency import money
from apps.mail.send import send
from apps.teams.models import Membership, Team
from apps.teams.periodic import for_each_team
from apps.teams.scope import across_teams, in_team


def test_queries_see_one_team_unless_they_say_otherwise(make, other):
    with in_team(make.team), connection.cursor() as cursor:
        with across_teams():
            assert Team.objects.filter(pk=other.team.pk).exists()
        cursor.execute("SELECT team_id FROM teams_membership")
        assert cursor.fetchall() == [(make.team.pk,)]
        assert (Team.objects.get(), User.objects.get()) == (make.team, make.user)


def test_a_write_to_another_team_fails_and_the_scope_ends(make, other):
    with pytest.raises(ProgrammingError, match="row-level security"), transaction.atomic(), in_team(make.team):
        Membership.objects.create(team=other.team, user=make.user)
    assert other.team.memberships.count() == 1


def test_a_record_cannot_refer_to_another_teams_row_or_user(make, other):
    invitation, theirs = make("invitation"), other.one("membership")
    for write in (
        lambda: make.team.invitations.update(sender=theirs),
        lambda: make.team.invitations.create(sender=theirs),
        lambda: make.team.memberships.create(user=other.user),
    ):
        with pytest.raises(IntegrityError, match="no row of this team"), transaction.atomic(), in_team(make.team):
            write()
    with in_team(make.team):
        with across_teams():
            make.team.invitations.update(sender=theirs)
        assert make.team.invitations.filter(pk=invitation.pk).update(email="kept@example.com") == 1


def test_times_and_amounts_follow_the_team(make):
    with in_team(make("team", time_zone="Asia/Tokyo", currency="JPY")):
        assert (timezone.get_current_timezone_name(), money(5)) == ("Asia/Tokyo", "¥5")


def test_numbers_count_within_a_team_and_series(team, other):
    calls = [(team, "a"), (team, "a"), (team, "b"), (other.team, "a")]
    assert [one.next_number(series) for one, series in calls] == [1, 2, 1, 1]


def test_a_job_is_retried_only_for_the_team_that_failed(make, other, mails):
    broken = [make.team]

    @for_each_team(days=1)
    def greet(team):
        send(User.objects.get().email, "Hello", "")
        assert team not in broken

    with pytest.raises(ExceptionGroup):
        greet()
    broken.clear()
    greet()
    assert [mail.to for mail in mails()] == [other.user.email, make.user.email]
