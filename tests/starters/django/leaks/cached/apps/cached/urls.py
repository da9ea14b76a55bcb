from apps.kilns.models import Kiln
from django.core.cache import cache
from django.http import HttpResponse
from django.urls import path


def view(request):
    return HttpResponse(cache.get_or_set("kilns", lambda: list(Kiln.of(request))))


urlpatterns = [path("t/<team>/cached/", view)]
