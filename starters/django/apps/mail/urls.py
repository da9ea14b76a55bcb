from django.urls import path

from apps.mail import views

urlpatterns = [path("dev/mail", views.outbox, name="dev_mail")]
