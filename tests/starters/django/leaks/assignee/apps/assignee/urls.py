from apps.kilns.models import Firing
from django.http import HttpResponse
from django.urls import path


def view(request):
    helpers = Firing.of(request).first().helpers
    if "user" in request.POST:
        helpers.add(request.POST["user"])
    return HttpResponse(" ".join(user.email for user in helpers.all()))


urlpatterns = [path("t/<team>/assignee/", view)]
