from django.db import connection
from django.http import HttpResponse
from django.urls import path


def view(request):
    with connection.cursor() as cursor:
        cursor.execute("SELECT name FROM kilns_kiln")
        return HttpResponse(cursor.fetchall())


urlpatterns = [path("t/<team>/raw_sql/", view)]
