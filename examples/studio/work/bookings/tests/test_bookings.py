def test_r3_a_member_books_once_and_gets_a_mail(member, make, mails):
    lesson = make("lesson", name="Sunrise")
    assert not member.get("bookings/new/").submit("Save", lesson=lesson).errors
    assert member.get("bookings/new/").submit("Save", lesson=lesson).errors
    assert [mail.subject for mail in mails(member.user.email)] == ["Booked: Sunrise"]


def test_r4_a_full_lesson_is_refused(admin, member, make):
    lesson = make("lesson", seats=1)
    assert not admin.get("bookings/new/").submit("Save", lesson=lesson).errors
    assert member.get("bookings/new/").submit("Save", lesson=lesson).errors
