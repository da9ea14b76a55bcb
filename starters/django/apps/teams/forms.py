from typing import Any

from django import forms

from apps.core.forms import Form
from apps.teams.models import Role


class RoleForm(Form):
    """Nobody can give a role above their own."""

    role = forms.ChoiceField()

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        choices = [choice for choice in Role.choices if self.request.membership.at_least(choice[0])]
        self.fields["role"] = forms.ChoiceField(choices=choices)


class InvitationForm(RoleForm):
    email = forms.EmailField(max_length=254)

    field_order = ["email", "role"]

    def clean_email(self) -> str:
        email: str = self.cleaned_data["email"].lower()
        if self.request.team.memberships.filter(user__email=email).exists():
            raise forms.ValidationError("This person is already a member.")
        return email
