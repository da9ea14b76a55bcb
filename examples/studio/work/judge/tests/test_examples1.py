def test_r1_only_admins_list_lessons(admin, member):
    assert admin.get("lessons/new/").status == 200
    assert member.get("lessons/new/").status == 403


def test_r1_a_name_is_shown_as_typed(member, make):
    assert "YIN" not in member.get(f"lessons/{make('lesson', name='yIN').pk}/")


def test_r2_an_edit_keeps_the_limits(admin, make):
    page = admin.get(f"lessons/{make('lesson', seats=5).pk}/edit/")
    assert page.submit("Save", seats=31).errors
    assert not page.submit("Save", seats=1).errors
