from django.urls import path

from apps.filestore import views

urlpatterns = [path("stored-files/<path:stored>", views.stored_file, name="stored_file")]
