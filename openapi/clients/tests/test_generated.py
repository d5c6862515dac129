"""Third-party tools accept the OpenAPI document, and the clients that they generate place calls."""

import importlib.resources
import json
import re
import shlex
import sys

from support import DOCUMENT, NODE_MODULES, PROGRAMS, ROOT, ClientTest, operations

#: Debian has no Jackson with java.time support, so the client uses the one inside the generator.
JAVA_LIBRARIES = [
    str(importlib.resources.files("openapi_generator_cli") / "openapi-generator.jar"),
    "/usr/share/java/geronimo-annotation-1.3-spec.jar",
]


class Generated(ClientTest):
    def assert_no_operation_skipped(self, names):
        found = {name.replace("_", "").lower() for name in names}
        ids = [operation["operationId"] for operation in operations()]
        self.assertEqual([name for name in ids if name.lower() not in found], [])

    def test_redocly_finds_no_error_and_no_invalid_example(self):
        command = [NODE_MODULES / ".bin/redocly", "lint", DOCUMENT, "--format=json"]
        report = json.loads(self.execute(*command, "--max-problems=1000"))
        self.assertEqual(report["totals"]["errors"], 0)
        self.assertEqual([one for one in report["problems"] if "example" in one["ruleId"]], [])

    def test_java(self):
        guide = (ROOT / "docs/guides/first-notice.md").read_text("utf-8").replace("\\\n", "")
        command = re.search(r"^openapi-generator-cli .*", guide, re.M)[0]
        self.execute(*shlex.split(command.replace("$YUNLING/openapi.json", f"'{DOCUMENT}'")))
        sources = list(self.folder.glob("yunling-java/src/main/**/*.java"))
        apis = "".join(file.read_text("utf-8") for file in sources if file.parent.name == "api")
        self.assert_no_operation_skipped(re.findall(r" (\w+)WithHttpInfo\(", apis))
        self.assertTrue("listCdrs(APIListCdrsRequest " in apis)

        libraries = ":".join(["classes", *JAVA_LIBRARIES])
        options = ["-proc:none", "-encoding", "UTF-8", "-cp", libraries, "-d", "classes"]
        self.execute("javac", *options, *sources, ROOT / "examples/java/PlaceCalls.java")
        numbers = ["13800110000", "13800110050", "13800110051"]
        output = self.execute("java", "-cp", libraries, "PlaceCalls", *numbers)
        self.assert_calls_placed(output, numbers)

    def test_python(self):
        self.execute("openapi-python-client", "generate", "--path", DOCUMENT)
        project = self.folder / "yunling-client"
        modules = project.glob("yunling_client/api/*/*.py")
        self.assert_no_operation_skipped(module.stem for module in modules)

        numbers = ["13800120000", "13800120050", "13800120051"]
        program = PROGRAMS / "test_generated_client.py"
        output = self.execute(sys.executable, program, *numbers, PYTHONPATH=str(project))
        self.assert_calls_placed(output, numbers)

    def test_typescript(self):
        self.execute(NODE_MODULES / ".bin/openapi-typescript", DOCUMENT, "--output", "api.mts")
        types = (self.folder / "api.mts").read_text("utf-8")
        self.assert_no_operation_skipped(re.findall(r'operations\["(\w+)"\]', types))
        command = [NODE_MODULES / ".bin/openapi-typescript", DOCUMENT, "--output", "optional.mts"]
        self.execute(*command, "--default-non-nullable=false")
        optional = (self.folder / "optional.mts").read_text("utf-8")
        self.assertTrue(types == optional, "a default makes a field required")

        (self.folder / "node_modules").symlink_to(NODE_MODULES)
        numbers = ["13800130000", "13800130050", "13800130051"]
        output = self.run_typescript("generated-client.ts", *numbers)
        self.assert_calls_placed(output, numbers)
