from apps.kilns.models import Kiln
from django.urls import path

from apps.core.generic import List


class Search(List):
    model, columns, search = Kiln, "name", "name"

    def get_queryset(self):
        return Kiln.of(self.request) | Kiln.objects.filter(name__icontains=self.request.GET.get("q", "?"))


urlpatterns = [path("t/<team>/search/", Search.as_view())]
