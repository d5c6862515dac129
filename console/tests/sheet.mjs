// Fills in a document form (src/forms/) by its schema, and reads back what it shows.

/** Every text, number and `true` in a document, by field name. */
export const leaves = (value, path = "") => {
  if (Array.isArray(value)) return value.flatMap((item, n) => leaves(item, `${path}[${n}]`));
  if (value && typeof value === "object") return Object.entries(value).flatMap(([field, item]) => leaves(item, path ? `${path}.${field}` : field));
  return value == null || value === false ? [] : [[path, String(value)]];
};

/** What the controls hold, in the form of `leaves`. The type of a step or destination is not a value. */
export const shown = (page) => page.locator(".sheet").evaluate((form) => {
  const named = [...form.querySelectorAll("[name]")].filter((one) => one.name && !one.closest(".one-of") && one.value !== "custom");
  const values = named.map((one) => [one.name, one.type === "checkbox" ? (one.checked ? "true" : "") : one.value]);
  const ticks = [...form.querySelectorAll(".field[data-field]")].flatMap((one) =>
    [...one.querySelectorAll(":checked")].map((box, n) => [`${one.dataset.field}[${n}]`, box.value]));
  return [...values, ...ticks].filter(([, value]) => value !== "");
});

/** `Schema.field` of each list and map in a schema, at any depth. Checkboxes are not rows. */
export const repeated = (schemas, reference) => {
  const nameOf = (schema) => (schema.$ref ?? schema.allOf?.[0].$ref)?.split("/").at(-1);
  const name = nameOf(reference);
  return Object.entries(schemas[name]?.properties ?? {}).flatMap(([field, property]) => {
    const item = property.items ?? property.additionalProperties;
    const isRows = typeof item === "object" && field !== "days" && !(schemas[nameOf(item)] ?? item).enum;
    return isRows ? [`${name}.${field}`, ...repeated(schemas, item)] : repeated(schemas, property);
  });
};

/**
 * Enters `wanted`, and returns `Schema.field` of each list and map that it filled in. Each of them gets
 * an extra first row, and a last row with the first row's values. The extra row is then removed, and
 * the last row is corrected. This runs in the page, because it takes hundreds of steps.
 */
export const fill = (page, schemas, name, wanted) => page.evaluate(enterDocument, JSON.stringify([schemas, name, wanted]));

const enterDocument = async (given) => {
  const [schemas, root, wanted] = JSON.parse(given);
  const exercised = [];
  const join = (path, field) => (path ? `${path}.${field}` : field);
  const resolve = (schema) => {
    const name = (schema.$ref ?? schema.allOf?.[0].$ref)?.split("/").at(-1);
    return name ? { ...schemas[name], name } : schema;
  };
  const all = (selector) => [...document.querySelectorAll(selector)];
  const group = (path) => `[data-field="${path}"]`;
  const row = (path, n) => `${group(path)} > .items > li:nth-child(${n + 1})`;
  const addButton = (path) => `${group(path)} > header > button:not(.away)`;
  const KEY = "> .row-key :is(input, select)";
  const redraw = () => new Promise((done) => setTimeout(done));
  const find = async (selector, isReady = () => true) => {
    for (const end = Date.now() + 20_000; Date.now() < end; await redraw()) {
      const found = document.querySelector(selector);
      if (found?.checkVisibility() && isReady(found)) return found;
    }
    throw new Error(`not found, hidden or without the option: ${selector}`);
  };
  const press = async (selector) => {
    (await find(selector)).click();
    await redraw();
  };
  const enter = async (selector, value) => {
    const control = await find(selector, (one) => !one.options || [...one.options].some((option) => option.value === value));
    if (control.type === "checkbox") return control.checked === value || press(selector);
    control.value = value;
    for (const kind of ["input", "change"]) control.dispatchEvent(new Event(kind, { bubbles: true }));
    await redraw();
  };

  const list = async (path, item, rows) => {
    for (const [n, value] of [rows.at(-1), ...rows.slice(0, -1), rows[0]].entries()) {
      if (!all(row(path, n)).length) await press(addButton(path));
      await set(`${path}[${n}]`, item, value, n > 0 && n < rows.length);
    }
    await press(`${row(path, 0)} > .away`);
    await set(`${path}[${rows.length - 1}]`, item, rows.at(-1));
  };
  // Steps are numbered as they are added. They name each other, so their fields wait until all exist.
  const steps = async (path, item, named) => {
    for (let count = 0; count <= Object.keys(named).length; count++) await press(addButton(path));
    await set(`${path}.step-1`, item, Object.values(named).at(-1), false);
    await press(`${row(path, 0)} > .away`);
    for (const [key, value] of Object.entries(named)) await set(join(path, key), item, value);
  };
  const map = async (path, item, named) => {
    const rows = Object.entries(named);
    // The last row's first name is that of a demo queue, because some maps take only queues.
    const spare = path.endsWith("keys") ? "9" : "sales";
    for (const [n, [key, value]] of [rows.at(-1), ...rows.slice(0, -1), [spare, rows[0][1]]].entries()) {
      await press(addButton(path));
      await enter(`${row(path, n)} ${KEY}`, key);
      await set(join(path, key), item, value);
    }
    await press(`${row(path, 0)} > .away`);
    await enter(`${row(path, rows.length - 1)} ${KEY}`, rows.at(-1)[0]);
    await set(join(path, rows.at(-1)[0]), item, rows.at(-1)[1]);
    const keys = all(`${group(path)} > .items > li ${KEY}`).map((one) => one.value);
    if (keys.join() !== Object.keys(named).join()) throw new Error(`${path} shows the names ${keys}`);
  };

  /** Unless `isDeep`, lists and maps below `path` are left empty. */
  const set = async (path, reference, value, isDeep = true) => {
    const [schema, control] = [resolve(reference), `.sheet [name="${path}"]`];
    if (typeof value !== "object") return enter(control, value);
    if (schema.oneOf) {
      await enter(control, "custom");
      return set(path, schema.oneOf[1], value);
    }
    if (all(addButton(path)).length) await press(addButton(path));
    if (["StepDocument", "DestinationDocument"].includes(schema.name)) {
      await enter(control, Object.keys(value)[0]);
      if (!isDeep) return;
    }
    for (const [name, inner] of Object.entries(value)) {
      const [at, property] = [join(path, name), resolve(schema.properties[name])];
      const item = property.items ?? property.additionalProperties;
      const ticks = all(`.field${group(at)} input`);
      if (ticks.length) {
        for (const box of ticks) await enter(`${group(at)} [value="${box.value}"]`, inner.includes(box.value));
      } else if (typeof item !== "object") {
        await set(at, property, inner, isDeep);
      } else if (isDeep) {
        await (property.items ? list : at === "steps" ? steps : map)(at, item, inner);
        exercised.push(`${schema.name}.${name}`);
      }
    }
  };
  await set("", { $ref: root }, wanted);
  return exercised;
};
