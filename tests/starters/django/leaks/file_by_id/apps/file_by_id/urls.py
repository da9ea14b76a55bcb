from apps.kilns.models import Kiln
from django.http import FileResponse
from django.shortcuts import get_object_or_404
from django.urls import path


def view(request, kiln):
    return FileResponse(get_object_or_404(Kiln, pk=kiln).manual.open())


urlpatterns = [path("t/<team>/manuals/<kiln>/", view)]
