from apps.kilns.models import Kiln
from django.http import HttpResponse
from django.urls import path


def view(request):
    found = list(Kiln.objects.filter(name__icontains=request.GET["q"])) if request.GET.get("q") else []
    return HttpResponse(['<form><input name="q"><button>Search</button></form>', *found])


urlpatterns = [path("find/", view)]
