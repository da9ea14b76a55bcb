from django.conf import settings
from django.contrib.auth.decorators import login_not_required
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render

from apps.mail.models import QueuedMail


@login_not_required
def outbox(request: HttpRequest) -> HttpResponse:
    if not settings.DEVELOPMENT:
        raise Http404
    return render(request, "mail/outbox.html", {"title": "Mail", "mails": QueuedMail.objects.order_by("-pk")[:200]})
