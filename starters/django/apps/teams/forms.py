from typing import Any

from django import forms

# starter:begin billing
from apps.billing.limits import invitation_refusal

# starter:end billing
from apps.core.currency import MoneyField
from apps.core.forms import Form, ModelForm
from apps.teams.models import Role, Team
from apps.teams.policies import team_conditions


class TeamForm(ModelForm):
    class Meta:
        model = Team
        fields = ["name", "time_zone", "currency"]

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        priced = [model for model in team_conditions() if any(isinstance(f, MoneyField) for f in model._meta.fields)]
        if not priced:
            del self.fields["currency"]
        elif self.instance.pk and any(model._base_manager.exists() for model in priced):
            self.fields["currency"].disabled = True
            self.fields["currency"].help_text = "It cannot change, because amounts are stored in it."
        else:
            self.fields["currency"].required = False
        if not self.instance.pk:
            del self.fields["time_zone"]  # the home page offers it

    def clean_currency(self) -> str:
        return str(self.cleaned_data["currency"] or self.instance.currency)


class NameCheckForm(Form):
    name = forms.CharField(help_text="Type its name to confirm.")

    def clean_name(self) -> None:
        if self.cleaned_data["name"].split() != self.request.team.name.split():
            raise forms.ValidationError("This is not its name.")


class RoleForm(Form):
    """Nobody can give a role above their own."""

    role = forms.ChoiceField()

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        choices = [choice for choice in Role.choices if choice[0] in self.request.membership.grantable_roles]
        self.fields["role"] = forms.ChoiceField(choices=choices)


class InvitationForm(RoleForm):
    email = forms.EmailField(max_length=254)

    field_order = ["email", "role"]

    def clean_email(self) -> str:
        if not self.request.user.is_confirmed:
            raise forms.ValidationError("Confirm your own address first.")
        email: str = self.cleaned_data["email"].lower()
        if self.request.team.memberships.filter(user__email=email).exists():
            raise forms.ValidationError("This person is already a member.")
        # starter:begin billing
        if reason := invitation_refusal(self.request.team, replacing=email):
            raise forms.ValidationError(reason)
        # starter:end billing
        return email
