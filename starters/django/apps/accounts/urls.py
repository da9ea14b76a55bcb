from allauth.account import views
from django.urls import path, re_path

from apps.accounts.operators import customers
from apps.accounts.views import close, overview, sample_sign_in

urlpatterns = [
    path("accounts/", overview, name="account_overview"),
    path("accounts/delete/", close, name="account_close"),
    path("operator/", customers, name="operator"),
    path("dev/sign-in", sample_sign_in, name="dev_sign_in"),
    # The pages of django-allauth that the product uses
    path("accounts/email/", views.email, name="account_email"),
    path("accounts/confirm-email/", views.email_verification_sent, name="account_email_verification_sent"),
    path("accounts/confirm-email/<key>/", views.confirm_email, name="account_confirm_email"),
    path("accounts/reauthenticate/", views.reauthenticate, name="account_reauthenticate"),
    path("accounts/signup/", views.signup, name="account_signup"),
    path("accounts/login/", views.login, name="account_login"),
    path("accounts/logout/", views.logout, name="account_logout"),
    path("accounts/inactive/", views.account_inactive, name="account_inactive"),
    path("accounts/password/change/", views.password_change, name="account_change_password"),
    path("accounts/password/reset/", views.password_reset, name="account_reset_password"),
    path("accounts/password/reset/", views.password_reset, name="account_set_password"),
    path("accounts/password/reset/done/", views.password_reset_done, name="account_reset_password_done"),
    path(
        "accounts/password/reset/key/done/",
        views.password_reset_from_key_done,
        name="account_reset_password_from_key_done",
    ),
    re_path(
        r"^accounts/password/reset/key/(?P<uidb36>[0-9A-Za-z]+)-(?P<key>.+)/$",
        views.password_reset_from_key,
        name="account_reset_password_from_key",
    ),
]
