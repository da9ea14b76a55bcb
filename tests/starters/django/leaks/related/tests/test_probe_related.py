def test_probe(member, make, other):
    make("kiln", name="Own kiln")
    other("kiln", name="Secret kiln")
    other("kiln", name="Secret kiln 2", created_by=member.user)
    shown = member.get("related/").body
    assert "Secret kiln" not in shown, "LEAKED"
    assert "Own kiln" in shown
