from django.urls import path

from apps.billing import views
from apps.core.views import public_page

NAV = [(910, "Billing", "billing")]
urlpatterns = [
    path("t/<team>/billing/", views.billing, name="billing"),
    path("t/<team>/billing/checkout/", views.checkout, name="billing_checkout"),
    path("t/<team>/billing/portal/", views.portal, name="billing_portal"),
    path("t/<team>/billing/pretend/", views.pretend, name="billing_pretend"),
    path("t/<team>/billing/return/", views.returned, name="billing_return"),
    path("pricing/", public_page("billing/pricing.html", "Pricing"), name="pricing"),
    path("stripe/webhook", views.webhook, name="stripe_webhook"),
]
