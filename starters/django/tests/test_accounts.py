import pytest
from django.core.management import CommandError, call_command

from tests.support.browser import Browser
from tests.support.factory import PASSWORD

NEW = "a different phrase"
PRIVATE = "/accounts/"


def sign_in(browser, email, password=PASSWORD):
    return browser.get("/accounts/login/").submit("Sign in", email=email, password=password)


def signed_in(browser):
    return browser.get(PRIVATE).path == PRIVATE


def ask_for_reset(browser, email):
    return browser.get("/accounts/password/reset/").submit("Reset my password", email=email)


def test_sign_up_out_and_in(visitor, mails):
    visitor.get("/").click("Sign up").submit("Sign up", email="Ann@example.com", password=PASSWORD)
    sign_in(visitor, "ann@example.com")
    assert not signed_in(visitor)
    visitor.follow(mails("ann@example.com")[0]).submit("Confirm")
    assert signed_in(visitor)
    visitor.get("/").click("Sign out").submit("Sign out")
    assert not signed_in(visitor)
    sign_in(visitor, "ann@example.com")
    assert signed_in(visitor)


def test_sign_up_refuses_a_weak_password_and_a_taken_address(visitor, make, mails):
    page = visitor.get("/accounts/signup/")
    assert page.submit("Sign up", email="ann@example.com", password="password").errors
    page.submit("Sign up", email=make.user.email.upper(), password=NEW)
    assert "already exists" in mails(make.user.email)[-1].body
    assert sign_in(visitor, make.user.email, NEW).errors


def test_a_changed_password_ends_other_sessions(user, visitor):
    elsewhere = Browser(user.user)
    user.get(PRIVATE).click("Change password").submit(
        "Change password", oldpassword=PASSWORD, password1=NEW, password2=NEW
    )
    assert signed_in(user) and not signed_in(elsewhere)
    assert not sign_in(visitor, user.user.email, NEW).errors


def test_a_reset_link_works_once_and_ends_old_sessions(user, visitor, mails):
    ask_for_reset(visitor, user.user.email)
    [mail] = mails(user.user.email)
    visitor.follow(mail).submit("Change password", password1=NEW, password2=NEW)
    assert not signed_in(user)
    assert "link was invalid" in Browser().follow(mail)
    assert not sign_in(visitor, user.user.email, NEW).errors


def test_an_unknown_address_gets_the_same_answer(visitor, make, mails):
    assert ask_for_reset(visitor, "nobody@example.com").text == ask_for_reset(visitor, make.user.email).text
    assert not mails("nobody@example.com")


def test_failed_sign_ins_are_limited_by_account(make):
    for number in range(5):
        sign_in(Browser(REMOTE_ADDR=f"192.0.2.{number}"), make.user.email, "wrong")
    assert "Too many" in sign_in(Browser(), make.user.email)


def test_failed_sign_ins_are_limited_by_the_address_that_the_proxy_saw(make, settings):
    settings.ALLAUTH_TRUSTED_PROXY_COUNT = 1
    for number in range(10):
        sign_in(Browser(HTTP_X_FORWARDED_FOR=f"10.0.0.{number}, 192.0.2.1"), f"{number}@example.com")
    assert "Too many" in sign_in(Browser(HTTP_X_FORWARDED_FOR="192.0.2.1"), make.user.email)
    assert not sign_in(Browser(HTTP_X_FORWARDED_FOR="192.0.2.2"), make.user.email).errors


def test_a_new_address_counts_once_it_is_confirmed(make, visitor, mails):
    sign_in(visitor, old := make.user.email)
    page = visitor.get("/accounts/").click("Change email").submit("Change email", email="new@example.com")
    page.submit("Confirm", password=PASSWORD)
    assert old in visitor.get("/accounts/")
    visitor.follow(mails("new@example.com")[0]).submit("Confirm")
    assert "new@example.com" in visitor.get("/accounts/") and "new@example.com" in mails(old)[-1].body
    assert sign_in(Browser(), old).errors


def test_an_account_is_deleted_with_its_password(make, user):
    page, elsewhere = user.get("/accounts/").click("Delete account"), Browser(user.user)
    assert page.submit("Delete account", password="wrong").errors
    # starter:begin teams
    assert "needs an owner" in page.submit("Delete account", password=PASSWORD)
    make.join("owner")
    # starter:end teams
    assert not page.submit("Delete account", password=PASSWORD).errors
    assert not signed_in(elsewhere) and sign_in(Browser(), user.user.email).errors
    assert not type(user.user).objects.filter(email=user.user.email).exists()


def test_an_operator_finds_customers(user, other, settings):
    settings.OPERATOR_EMAILS = [user.user.email]
    [row] = user.get("/operator/").submit("Search", q=other.user.email).rows
    assert other.user.email in row


def test_the_sample_account_is_for_development_only(visitor, settings):
    call_command("seed")
    assert visitor.get("/accounts/login/").submit("Try it with sample data").status == 200 and signed_in(visitor)
    settings.DEVELOPMENT = False
    assert Browser().post("/dev/sign-in").status == 404
    with pytest.raises(CommandError):
        call_command("seed")
