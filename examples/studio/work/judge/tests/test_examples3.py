def test_r3_each_lesson_is_booked_by_itself(member, make, mails):
    for name in ("Sunrise", "Sunset"):
        lesson = make("lesson", name=name)
        assert not member.get("bookings/new/").submit("Save", lesson=lesson).errors
    assert len(mails(member.user.email)) == 2


def test_r4_the_last_seat_is_given_and_no_more(owner, admin, member, make):
    lesson = make("lesson", seats=2)
    pages = [one.get("bookings/new/") for one in (owner, admin, member)]
    assert [bool(page.submit("Save", lesson=lesson).errors) for page in pages] == [False, False, True]
