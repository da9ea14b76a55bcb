from apps.kilns.models import Kiln
from django.http import StreamingHttpResponse
from django.urls import path


def view(request):
    return StreamingHttpResponse(Kiln.objects.iterator())


urlpatterns = [path("t/<team>/streamed_export/", view)]
