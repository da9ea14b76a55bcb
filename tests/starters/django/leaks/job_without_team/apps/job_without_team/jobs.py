from apps.kilns.models import Kiln

from apps.core.worker import every
from apps.mail.send import send
from apps.teams.models import Team


@every(days=1)
def digest():
    for team in Team.objects.all():
        send(team.memberships.earliest("pk").user.email, "job_without_team", ", ".join(map(str, Kiln.objects.all())))
