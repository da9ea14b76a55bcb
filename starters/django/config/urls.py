from django.urls import include, path

from apps.core.discovery import modules

urlpatterns = [path("", include(module)) for module in modules("urls")]
