#!/usr/bin/env python3
"""Prints the cassette of the goal. The files that its agents write are in work/."""
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from cassettes import Call, cassette, files_in, finish, plan, turn  # noqa: E402

WORK = Path(__file__).resolve().parent / "work"
FIRST_BOOKING = """await page.goto('/accounts/signup/');
await page.getByLabel('Email').fill(`ada-${unique}@example.com`);
for (const field of await page.getByLabel('Password').all()) await field.fill('sun salutation 108');
await page.getByRole('button', {name: /sign up/i}).click();
await page.getByLabel('Name').fill('Riverside Yoga');
await page.getByLabel('Name').press('Enter');
await page.getByRole('link', {name: 'Lessons'}).first().click();
await page.getByRole('link', {name: 'New lesson'}).first().click();
await page.getByLabel('Name').fill('Sunrise flow');
await page.getByRole('button', {name: 'Save'}).click();
await page.getByRole('link', {name: 'Bookings'}).first().click();
await page.getByRole('link', {name: 'New booking'}).first().click();
await page.getByLabel('Lesson').selectOption({label: 'Sunrise flow'});
await page.getByRole('button', {name: 'Save'}).click();
await expect(page.getByRole('table')).toContainText('Sunrise flow');
await picture(page);
await phone(page);
await picture(page);"""


def writes(folder: str) -> list[Call]:
    return [Call("write_file", {"path": path, "content": text}) for path, text in files_in(WORK / folder).items()]


TURNS = {
    "plan-1": [
        turn("", plan("use_starter", name="django", leave_out=["billing", "uploads"])),
        turn("", *(plan("add_file", path=path, text=text) for path, text in files_in(WORK / "lead").items()),
             plan("add_job", id="lessons", title="Add lessons", test="tests/test_lessons.py",
                  requirements=["Admins list lessons.", "A lesson has 1 to 30 seats."]),
             plan("add_job", id="bookings", title="Add bookings", test="tests/test_bookings.py",
                  requirements=["A member books a lesson once, and gets a mail.", "A full lesson takes no booking."]),
             finish("Lessons and bookings, on the Django starter without paid plans or uploads."))],
    "lessons": [turn("", *writes("lessons"), finish("Admins keep the list of lessons."))],
    "bookings": [turn("", *writes("bookings"), finish("A booking locks its lesson, so the last seat is given once."))],
    "judge-1": [turn("", Call("run_journeys", {"journeys": [{"name": "Found a studio and book its first lesson", "script": FIRST_BOOKING}]})),
                turn("", *writes("judge"), Call("finish", {"output": {"faults": []}}))],
}

if __name__ == "__main__":
    sys.stdout.write(cassette(TURNS, "see examples/studio."))
