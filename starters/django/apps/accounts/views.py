from django.contrib import auth, messages
from django.contrib.auth.decorators import login_not_required
from django.core.exceptions import ValidationError
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_POST, require_safe

from apps.accounts.closing import close_account
from apps.accounts.forms import PasswordForm
from apps.accounts.models import User

# starter:begin billing
from apps.billing.customers import card_warning

# starter:end billing
from apps.core.http import Request


@require_safe
def overview(request: Request) -> HttpResponse:
    return render(request, "account/overview.html", {"title": "Your account"})


def close(request: Request) -> HttpResponse:
    form = PasswordForm(request.POST or None, request=request)
    if form.is_valid():
        try:
            close_account(request.user)
        except ValidationError as error:
            form.add_error(None, error)
        else:
            auth.logout(request)
            messages.success(request, "Your account is deleted.")
            return redirect("/")
    warning = (
        "This deletes your address, your password and your private records. Shared records stay, without your name."
    )
    # starter:begin billing
    warning += card_warning(request.user.memberships.all())
    # starter:end billing
    context = {"title": "Delete account", "warning": warning, "form": form, "back": "/accounts/"}
    return render(request, "generic/erase.html", context)


@login_not_required
@require_POST
def sample_sign_in(request: HttpRequest) -> HttpResponse:
    if not (user := User.sample()):
        raise Http404
    auth.login(request, user)
    return redirect("home")
