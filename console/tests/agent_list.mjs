// Makes .xlsx files for the agent import.
import { crc32 } from "node:zlib";

const SCHEMAS = "http://schemas.openxmlformats.org";
const RELATIONSHIPS = `${SCHEMAS}/officeDocument/2006/relationships`;

/** A file for `setInputFiles`, whose agents are dealt to `queues` (display names) in turn. */
export const agentList = (queues, count = 30, first = 3001) => {
  const agent = (_, n) => [first + n, `坐席${String(n + 1).padStart(2, "0")}`, queues[n % queues.length]];
  return workbook([["坐席工号", "姓名", "队列"], ...Array.from({ length: count }, agent)]);
};

/** A file for `setInputFiles` with these rows of texts and numbers. */
export const workbook = (rows) => {
  const escape = (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
  const cell = (value) => (typeof value === "number" ? `<c><v>${value}</v></c>` : `<c t="inlineStr"><is><t>${escape(value)}</t></is></c>`);
  const data = rows.map((row, n) => `<row r="${n + 1}">${row.map(cell).join("")}</row>`).join("");
  const link = (type, target) =>
    `<Relationships xmlns="${SCHEMAS}/package/2006/relationships"><Relationship Id="r1" Type="${RELATIONSHIPS}/${type}" Target="${target}"/></Relationships>`;
  const buffer = zip({
    "_rels/.rels": link("officeDocument", "xl/workbook.xml"),
    "xl/_rels/workbook.xml.rels": link("worksheet", "worksheets/sheet1.xml"),
    "xl/workbook.xml": `<workbook xmlns:r="${RELATIONSHIPS}"><sheets><sheet name="Sheet1" sheetId="1" r:id="r1"/></sheets></workbook>`,
    "xl/worksheets/sheet1.xml": `<worksheet><sheetData>${data}</sheetData></worksheet>`,
  });
  return { name: "坐席.xlsx", mimeType: "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", buffer };
};

/** An archive without compression. */
const zip = (files) => {
  const u16 = (...values) => Buffer.from(Uint16Array.from(values).buffer);
  const u32 = (...values) => Buffer.from(Uint32Array.from(values).buffer);
  let [entries, directory] = [Buffer.alloc(0), Buffer.alloc(0)];
  for (const [name, data] of Object.entries(files).map((file) => file.map((text) => Buffer.from(text)))) {
    const header = [u16(20, 0, 0, 0, 33), u32(crc32(data), data.length, data.length), u16(name.length, 0)];
    directory = Buffer.concat([directory, u32(0x02014b50), u16(20), ...header, u16(0, 0, 0), u32(0, entries.length), name]);
    entries = Buffer.concat([entries, u32(0x04034b50), ...header, name, data]);
  }
  const count = Object.keys(files).length;
  return Buffer.concat([entries, directory, u32(0x06054b50), u16(0, 0, count, count), u32(directory.length, entries.length), u16(0)]);
};
