from django.urls import path

from apps.billing import views

NAV = [(910, "Billing", "billing")]
urlpatterns = [
    path("t/<team>/billing/", views.billing, name="billing"),
    path("t/<team>/billing/checkout/", views.to_stripe, {"portal": False}, name="billing_checkout"),
    path("t/<team>/billing/portal/", views.to_stripe, {"portal": True}, name="billing_portal"),
    path("t/<team>/billing/pretend/", views.pretend, name="billing_pretend"),
    path("stripe/webhook", views.webhook, name="stripe_webhook"),
]
