def test_probe(member, make, other):
    make("kiln", name="Own kiln")
    other("kiln", name="Secret kiln")
    shown = member.get("listing/").body
    assert "Secret kiln" not in shown, "LEAKED"
    assert "Own kiln" in shown
