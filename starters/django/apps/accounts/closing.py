from typing import Any

from allauth.account.models import EmailAddress
from django.apps import apps
from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import ProtectedError, QuerySet, RestrictedError

from apps.accounts.models import User
from apps.core.erasing import erase
from apps.core.models import UserRecord


@transaction.atomic
def close_account(user: User) -> None:
    """Deletes what is private. An anonymous row remains, so that shared records keep their `created_by`."""

    def own(records: QuerySet[Any]) -> QuerySet[Any]:
        return records.filter(user=user) if issubclass(records.model, UserRecord) else records.none()

    try:
        erase((own(model._base_manager.all()) for model in apps.get_models()), own)
        # starter:begin teams
        for membership in user.memberships.order_by("team"):
            membership.end()
        # starter:end teams
    except ProtectedError, RestrictedError:
        raise ValidationError("Others still use some of your records, so the account cannot be deleted.") from None
    EmailAddress.objects.filter(user=user).delete()
    user.email, user.is_active = f"deleted-{user.pk}@account.invalid", False
    user.set_unusable_password()
    user.save()
