from django.urls import path

from apps.core import views

NAV = [(0, "Home", "home")]
urlpatterns = [
    path("", views.landing, name="landing"),
    path("terms/", views.public_page("legal/terms.html", "Terms"), name="terms"),
    path("privacy/", views.public_page("legal/privacy.html", "Privacy"), name="privacy"),
    path("health", views.health, name="health"),
    path("home/", views.home, name="home"),
    # starter:begin teams
    path("t/<team>/", views.home, name="home"),
    # starter:end teams
]
