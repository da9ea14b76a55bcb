from django.http import HttpResponse
from django.urls import path

from apps.accounts.models import User


def view(request):
    return HttpResponse(User.of(request).values_list("kiln__name"))


urlpatterns = [path("t/<team>/related/", view)]
