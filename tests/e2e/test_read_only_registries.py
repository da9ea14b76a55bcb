"""A sandbox reads from the hosts of an ecosystem, and sends them nothing. A stand-in is the worker's only way out."""
import json
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from fronts import program
from harness import Sandbox, Server, ez

PUT = """void main() throws Exception {
  var request = java.net.http.HttpRequest.newBuilder(URI.create("https://repo.maven.apache.org/a"))
      .PUT(java.net.http.HttpRequest.BodyPublishers.ofString("private")).build();
  IO.println("java " + java.net.http.HttpClient.newHttpClient().send(request, java.net.http.HttpResponse.BodyHandlers.discarding()).statusCode());
}"""
STATUS = "curl -sS -o /dev/null -w '%{http_code} '"


class Outside(BaseHTTPRequestHandler):
    def answer(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", "0")))
        self.server.seen.append((self.command, self.path, {name.lower(): value for name, value in self.headers.items()}, body))
        self.send_response(502 if self.command == "CONNECT" else 404 if "missing" in self.path else 206 if "Range" in self.headers else 200)
        self.send_header("ETag", '"one"')
        if "unsized" not in self.path:
            self.send_header("Content-Length", "7")
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(b"package")

    do_GET = do_HEAD = do_PUT = do_POST = do_CONNECT = answer

    def log_message(self, *_):
        pass


class ReadOnlyRegistriesTest(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        outside = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Outside))
        self.seen = outside.seen = []
        threading.Thread(target=outside.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(outside.shutdown)
        way_out = f"http://127.0.0.1:{outside.server_port}"
        variables = [f"HTTPS_PROXY={way_out}", f"https_proxy={way_out}", "NO_PROXY=127.0.0.1", "EZ_INTERNAL_HOSTS="]
        self.server = Server(self.box.data, agents=1, wrapper=["env", *variables]).start()
        self.addCleanup(self.server.stop)

    def printed_by(self, script, network, **more):
        task = {"id": "a", "run": script, "sandbox": {"network": network}, "retry": {"max_attempts": 1}, "on_failure": "fail", **more}
        self.server.register(json.dumps({"name": "asks", "tasks": [task]}))
        run = self.server.start_run("asks")
        state = self.server.wait_for_run(run)["state"]
        log = ez("logs", run, "a", data=self.box.data).stdout
        self.assertEqual(state, "succeeded", log)
        return log

    def test_answers_arrive_as_they_are_and_requests_lose_what_reading_does_not_need(self):
        log = self.printed_by(f"""at=http://deb.debian.org
            curl -sS -H 'Authorization: private' -H 'X-Note: private' -H "Accept: $(printf 'private%.0s' {{1..99}})" -A private $at/a; echo
            curl -sS $at/unsized; echo
            curl -sSI $at/a; {STATUS} -r 0-6 $at/a; {STATUS} $at/missing""", ["debian"])
        self.assertRegex(log, r'(?s)package\npackage\n.*ETag: "one".*Content-Length: 7.*206 404')
        self.assertEqual([method for method, *_ in self.seen], ["GET", "GET", "HEAD", "GET", "GET"])
        self.assertNotIn("private", str(self.seen))

    def test_nothing_is_uploaded_by_any_method_or_client(self):
        program("java")
        log = self.printed_by(f"""
            for method in PUT POST PATCH DELETE GET; do {STATUS} -X $method -d private https://registry.npmjs.org/a; done
            {STATUS} -d private https://github.com/a/b.git/git-receive-pack; {STATUS} -d private http://registry.npmjs.org/a
            echo '{PUT}' > Put.java; java Put.java""", ["npm", "maven"])
        self.assertRegex(log, r"(?s)may only read from registry.npmjs.org.*java 405")
        self.assertEqual((log.count("405 "), self.seen), (7, []))

    def test_a_host_that_the_task_names_and_an_ecosystem_with_a_secret_take_an_upload(self):
        upload = "curl -sS -X PUT -d release -H 'Authorization: mine' http://registry.npmjs.org/a"
        self.printed_by(upload, ["npm", "registry.npmjs.org"])
        self.server.call("POST", "/v1/secrets/token", {"value": "made-up-token"})
        self.printed_by(upload, ["npm"], secrets=["token"])
        self.assertEqual([(method, headers["authorization"], body) for method, _, headers, body in self.seen], [("PUT", "mine", b"release")] * 2)


if __name__ == "__main__":
    unittest.main()
