/**
 * Stops the page in a browser that lacks the new methods of maps. They are the newest built-ins that
 * the pages use. An entry point imports this module first, since other modules use them as they load.
 */
const REFUSAL =
  "This browser is too old for this page: use Chrome 145, Firefox 144, Safari 26.2 or later.";

if (typeof Map.prototype.getOrInsertComputed !== "function") {
  const alert = document.createElement("p");
  alert.setAttribute("role", "alert");
  alert.textContent = REFUSAL;
  document.getElementById("page")!.append(alert);
  throw new Error(REFUSAL);
}
