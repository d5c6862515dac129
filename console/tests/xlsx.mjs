// Reads the workbooks that the server writes: inline strings, and no skipped cells.
import { readFileSync } from "node:fs";
import { inflateRawSync } from "node:zlib";

function unzip(zip) {
  const files = {};
  let at = zip.readUInt32LE(zip.lastIndexOf("PK\x05\x06") + 16);
  while (zip.readUInt32LE(at) === 0x02014b50) {
    const [name, extra, comment] = [28, 30, 32].map((field) => zip.readUInt16LE(at + field));
    const header = zip.readUInt32LE(at + 42);
    const data = header + 30 + zip.readUInt16LE(header + 26) + zip.readUInt16LE(header + 28);
    files[zip.toString("utf8", at + 46, at + 46 + name)] = inflateRawSync(zip.subarray(data)).toString();
    at += 46 + name + extra + comment;
  }
  return files;
}

const matches = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1] ?? "");
const decode = (xml) => xml.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&amp;", "&");

/** Each sheet's rows, by sheet name. A cell is a number or a string. */
export function readXlsx(buffer) {
  const files = unzip(buffer);
  const cell = (xml) => (xml.startsWith("<v>") ? Number : decode)(xml.replace(/<[^>]*>/g, ""));
  const rows = (xml) => matches(xml, /<row>(.*?)<\/row>/gs).map((row) => matches(row, /<c\/>|<c[^>]*>(.*?)<\/c>/gs).map(cell));
  const names = matches(files["xl/workbook.xml"], /<sheet name="(.*?)"/g);
  return Object.fromEntries(names.map((name, at) => [decode(name), rows(files[`xl/worksheets/sheet${at + 1}.xml`])]));
}

/** The named columns of a sheet, without its header. */
export const columns = ([headers, ...rows], ...names) => rows.map((row) => names.map((name) => row[headers.indexOf(name)]));

/** Clicks a button, and returns the name and sheets of the file that it downloads. */
export async function downloadXlsx(button) {
  const [file] = await Promise.all([button.page().waitForEvent("download"), button.click()]);
  return { name: file.suggestedFilename(), sheets: readXlsx(readFileSync(await file.path())) };
}
