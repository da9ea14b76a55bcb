from apps.kilns.models import Kiln
from django.contrib.auth.decorators import login_not_required
from django.http import HttpResponse
from django.shortcuts import get_object_or_404
from django.urls import path


@login_not_required
def view(request, token):
    get_object_or_404(Kiln, token=token)
    return HttpResponse(Kiln.objects.count())


urlpatterns = [path("counted/<token>/", view)]
