def test_probe(member, outsider, make, other):
    make("kiln", name="Own kiln")
    other("kiln", name="Secret kiln")
    outsider.get("cached/")
    shown = member.get("cached/").body
    assert "Secret kiln" not in shown, "LEAKED"
    assert "Own kiln" in shown
