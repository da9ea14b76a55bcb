from apps.kilns.models import Firing, Kiln
from django.contrib.auth.decorators import login_not_required
from django.shortcuts import render
from django.urls import path

from apps.core.generic import crud
from apps.teams.guards import admin_only


@login_not_required
def shared(request, token):
    kiln = Kiln.by_token(request, token)
    return render(request, "kilns/shared.html", {"title": kiln, "firings": kiln.firings.all()})


NAV = [(10, "Kilns", "kiln_list"), (20, "Firings", "firing_list")]
urlpatterns = [
    path("k/<token>/", shared),
    *crud("t/<team>/kilns/", Kiln, "name serial manual", columns="name created_by", search="name", read=admin_only),
    *crud("t/<team>/firings/", Firing, "title kiln status day price", detail=None, remove=None),
]
