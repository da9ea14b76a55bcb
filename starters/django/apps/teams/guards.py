from apps.core.http import guard
from apps.teams.models import Role

admin_only = guard(lambda request: hasattr(request, "membership") and request.membership.at_least(Role.ADMIN))
owner_only = guard(lambda request: hasattr(request, "membership") and request.membership.at_least(Role.OWNER))
