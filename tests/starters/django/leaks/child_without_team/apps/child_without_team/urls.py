from apps.kilns.models import Reading
from django.http import HttpResponse
from django.urls import path


def view(request):
    return HttpResponse(Reading.objects.values_list("note"))


urlpatterns = [path("t/<team>/child_without_team/", view)]
