def test_probe(make, other, run_jobs, mails):
    make("kiln", name="Own kiln")
    other("kiln", name="Secret kiln")
    run_jobs()
    [shown] = [mail.body for mail in mails(make.user.email) if mail.subject == "job_of_a_team"]
    assert "Secret kiln" not in shown, "LEAKED"
    assert "Own kiln" in shown
