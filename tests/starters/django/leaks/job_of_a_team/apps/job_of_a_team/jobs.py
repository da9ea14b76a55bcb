from apps.kilns.models import Kiln

from apps.mail.send import send
from apps.teams.periodic import for_each_team


@for_each_team(days=1)
def digest(team):
    send(team.memberships.earliest("pk").user.email, "job_of_a_team", ", ".join(map(str, Kiln.objects.all())))
