#include "orchestration/goal/launch_catalogue.h"

namespace ez::orchestration::goals {
namespace {

constexpr LaunchItem kLaunchItems[] = {
    {"reset", false, "A person who has forgotten their password sets a new one through a link sent by mail.",
     "Read the link from the mail catcher. The new password signs in; the old one and earlier sessions do "
     "not. A used or altered link is refused. An unknown address gets the same answer as a known one, and "
     "no mail."},
    {"payments", false,
     "Payments take effect through signed webhooks. They are tried on localstripe, not on Stripe.",
     "Pay through the product, and see the amount at localstripe and what was bought in the product. A "
     "failing card buys nothing. A subscription that is cancelled at localstripe ends in the product. An "
     "event with a wrong or missing signature gets 400 and changes nothing. An event that arrives again "
     "changes nothing, also after a later one."},
    {"settings", true, "Settings and secrets come from the environment, and .env.example lists them.",
     "Every variable that the product's sources read is in .env.example. A second instance with another "
     "PORT answers there. In production mode, without any one of its secrets, it exits with an error that "
     "names the variable."},
    {"health", true, "A health check tells whether the product can serve requests.",
     "GET /health answers 200 without a sign-in. With a database server, connect a second instance through"
     " a TCP proxy of the test, close the proxy and its connections, and expect 503."},
    {"migrations", true,
     "Data recorded with an earlier version survives the migrations, and that version's migrations are "
     "unedited.",
     "The test's writer runs the product as it is before the work, and fills every table with varied rows:"
     " through the product where it can, else by SQL. It keeps a SQL dump, the table of applied migrations"
     " included, and the SHA-256 of each migration as a further fixture in tests/releases/. The test "
     "compares the hashes, restores each dump into a database of its own, migrates twice, and finds every "
     "recorded value, where the plan moves it if it does. The product then starts on that database and "
     "serves the data that it wrote. New migrations, tables and columns are allowed. "
     "Only psql can restore the text of pg_dump."},
    {"container", true,
     "The files and the command of the Dockerfile start the product. The check does not build the image.",
     "The Dockerfile has a versioned base image, installs from the lock file and has a USER other than "
     "root. .dockerignore excludes .env and .git, and a CI job of its own runs `docker build`. Without a "
     "container engine, carry out its COPY lines and any offline build step in a temporary folder, link "
     "the installed packages, run its CMD there with its ENV and the required settings, and get a page."},
    {"readme", true,
     "The README's commands set up and start the product. Those that install, deploy or run the tests are "
     "not run.",
     "Run all blocks fenced `sh` of README.md in order with `sh -e`, in a temporary copy of the sources "
     "with the installed packages linked and a free PORT. The last one starts the product, which has to "
     "answer. Only commands that need the network or a container engine, or run the tests, are in blocks "
     "fenced `sh not-run`; the scripts and files that they name exist."},
    {"phone", true, "The pages fit a phone's width of 375 pixels.",
     "In a mobile browser context of 375 x 667, open each kind of page, signed in where needed and with "
     "long texts as data; follow links, so that later pages count too. Each has a viewport meta tag and a "
     "scrollWidth of at most 375, and no control is cut off. Save screenshots with the test's results. The"
     " builder looks at them and fixes what is unreadable."},
};

}  // namespace

std::span<const LaunchItem> launch_catalogue() { return kLaunchItems; }

}  // namespace ez::orchestration::goals
