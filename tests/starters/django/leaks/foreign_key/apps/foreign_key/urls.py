from apps.kilns.models import Firing
from django.http import HttpResponse
from django.urls import path


def view(request):
    if request.method == "POST":
        Firing.of(request).update(kiln_id=request.POST.get("kiln", 0))
    return HttpResponse()


urlpatterns = [path("t/<team>/foreign-key/", view)]
