def test_probe(member, make, other):
    shown = member.get("people/").body
    assert other.user.email not in shown, "LEAKED"
    assert make.user.email in shown
