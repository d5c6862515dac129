// The reader's theme before anything is drawn, then the program.
try {
  document.documentElement.dataset.theme = localStorage.getItem("yunling.theme") ?? "system";
} catch {
  // Storage is forbidden: the system's theme it is.
}
// The path that the server is published under, such as "/voice". src/address.rs reads it.
const pathPrefix = new URL("..", document.currentScript.src).pathname.slice(0, -1);
document.documentElement.dataset.prefix = pathPrefix;
import(pathPrefix + "{{glue}}")
  .then((glue) => glue.default({ module_or_path: pathPrefix + "{{wasm}}" }))
  .catch((failure) => {
    console.error(failure);
    document.documentElement.dataset.crashed = "";
  });
