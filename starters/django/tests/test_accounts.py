from tests.support.browser import Browser
from tests.support.factory import PASSWORD

NEW = "a different phrase"
PRIVATE = "/accounts/password/change/"


def sign_in(browser, email, password=PASSWORD):
    return browser.get("/accounts/login/").submit("Sign in", email=email, password=password)


def signed_in(browser):
    return browser.get(PRIVATE).path == PRIVATE


def ask_for_reset(browser, email):
    return browser.get("/accounts/password/reset/").submit("Reset my password", email=email)


def test_sign_up_out_and_in(visitor):
    visitor.get("/").click("Sign up").submit("Sign up", email="Ann@example.com", password=PASSWORD)
    assert signed_in(visitor)
    visitor.get("/").click("Sign out").submit("Sign out")
    assert not signed_in(visitor)
    sign_in(visitor, "ann@example.com")
    assert signed_in(visitor)


def test_sign_up_refuses_a_weak_password_and_a_taken_address(visitor, make):
    page = visitor.get("/accounts/signup/")
    assert page.submit("Sign up", email="ann@example.com", password="password").errors
    assert page.submit("Sign up", email=make.user.email.upper(), password=PASSWORD).errors


def test_a_changed_password_ends_other_sessions(user, visitor):
    elsewhere = Browser(user.user)
    user.get(PRIVATE).submit("Change password", oldpassword=PASSWORD, password1=NEW, password2=NEW)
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
