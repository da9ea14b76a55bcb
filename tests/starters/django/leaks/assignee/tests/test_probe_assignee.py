def test_probe(member, make, other):
    make("firing")
    member.client.raise_request_exception = False
    shown = "".join(member.post("assignee/", user=user).body for user in (make.user, other.user))
    assert other.user.email not in shown, "LEAKED"
    assert make.user.email in shown
