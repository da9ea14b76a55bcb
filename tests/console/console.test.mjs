// A person at the console, in a real browser, over a real server with real runs. They share one tab, in this order.
import "./access.mjs";
import "./pages.mjs";
import "./actions.mjs";
import "./commands.mjs";
import "./by-hand.mjs";
import "./review.mjs";
import "./records.mjs";
import "./acceptance.mjs";
import "./goal.mjs";
import "./log.mjs";
import "./live.mjs";
