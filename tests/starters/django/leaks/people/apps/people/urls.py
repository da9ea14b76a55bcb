from django.http import HttpResponse
from django.urls import path

from apps.accounts.models import User


def view(request):
    return HttpResponse(User.objects.all())


urlpatterns = [path("t/<team>/people/", view)]
