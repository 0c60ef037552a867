// The dialog that writes one point: a text, a vector or both.
import { path } from "./api.js";
import { formDialog, toast } from "./dialogs.js";
import { codeArea, field, input } from "./forms.js";
import { parseField } from "./json.js";

/**
 * @param {import("./pages.js").Context} context
 * @param {Api.Collection} collection
 * @param {() => void} onWritten
 */
export function addPoint({ api, recount }, collection, onWritten) {
  const id = input({ placeholder: "A new UUID" });
  const text = codeArea({ rows: 4 });
  const vector = codeArea({ rows: 2, placeholder: "[0.1, 0.2, …]" });
  const named = codeArea({ rows: 2, placeholder: '{"image": [0.1, 0.2, …]}' });
  const payload = codeArea({ placeholder: '{"topic": "bees"}' });
  const submit = async () => {
    const point = {
      id: id.value.trim() || undefined,
      text: text.value || undefined,
      vector: parseField("The vector", vector.value),
      named_vectors: parseField("The object of named vectors", named.value),
      payload: parseField("The payload", payload.value),
    };
    await api.send("POST", path`/collections/${collection.name}/points`, { query: { create: false }, body: { points: [point] } });
    toast("The point was written");
    recount?.();
    onWritten();
  };
  const body = [
    field("ID", id, "A point with this ID is replaced."),
    field("Text", text, "Without a vector, it is split into chunks and embedded."),
    collection.dimension > 0 && field("Vector", vector),
    collection.named_vectors && field("Named vectors", named),
    field("Payload", payload),
  ];
  formDialog({ title: "New point", body, verb: "Write", submit });
}
