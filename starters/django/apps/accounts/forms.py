from allauth.account.adapter import get_adapter
from django import forms

from apps.core.forms import Form


class PasswordForm(Form):
    password = forms.CharField(strip=False, widget=forms.PasswordInput({"autocomplete": "current-password"}))

    def clean_password(self) -> None:
        # The adapter limits failed attempts.
        if not get_adapter().reauthenticate(self.request.user, self.cleaned_data["password"]):
            raise forms.ValidationError("This is not your password.")
