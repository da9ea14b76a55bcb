"""The page on which the product's operators see its customers. It changes nothing."""

from datetime import timedelta
from typing import Any

from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.views.decorators.http import require_safe

from apps.accounts.models import User

# starter:begin billing
from apps.billing.models import StripeSubscription

# starter:end billing
from apps.core.http import Request, guard
from apps.mail.models import QueuedMail


@guard(lambda request: request.user.is_operator)
@require_safe
def customers(request: Request) -> HttpResponse:
    users, text = User.objects.filter(is_active=True), request.GET.get("q", "").replace("\0", "").strip()
    figures: dict[str, Any] = {
        "Accounts": users.count(),
        "New in 30 days": users.filter(date_joined__gte=timezone.now() - timedelta(days=30)).count(),
        # starter:begin billing
        "Subscriptions": StripeSubscription.objects.filter(status__in=StripeSubscription.ENTITLED).count(),
        "Failed payments": StripeSubscription.objects.filter(status__in=StripeSubscription.FAILED).count(),
        # starter:end billing
        "Undelivered mail": QueuedMail.objects.filter(sent_at=None, attempts__gt=0).count(),
    }
    found = users.filter(email__icontains=text)
    # starter:begin teams
    found = (found | users.filter(memberships__team__name__icontains=text)).distinct()
    found = found.prefetch_related("memberships__team")
    # starter:end teams
    # starter:begin billing
    found = found.prefetch_related("memberships__team__stripe_subscriptions")
    # starter:end billing
    page = Paginator(found.order_by("-pk"), 50).get_page(request.GET.get("page"))
    return render(request, "account/operator.html", {"title": "Customers", "figures": figures, "page_obj": page})
