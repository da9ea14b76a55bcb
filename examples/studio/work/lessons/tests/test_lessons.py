def test_r1_an_admin_lists_a_lesson(admin, member):
    admin.get("lessons/").click("New lesson").submit("Save", name="Sunrise", seats=30)
    assert "Sunrise" in member.get("lessons/")


def test_r2_a_lesson_has_1_to_30_seats(admin):
    for seats in (0, 31):
        assert admin.get("lessons/new/").submit("Save", name="Crowd", seats=seats).errors
    assert "Crowd" not in admin.get("lessons/")
