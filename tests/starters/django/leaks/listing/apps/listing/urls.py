from apps.kilns.models import Kiln
from django.http import HttpResponse
from django.urls import path


def view(request):
    return HttpResponse(Kiln.objects.all())


urlpatterns = [path("t/<team>/listing/", view)]
