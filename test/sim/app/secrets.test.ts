/** All credentials here are made up. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { createMasker } from "../../../checks/sim/secrets/mask-text.ts";
import { project } from "../modules/project.ts";
import { call, serving } from "./apps.ts";

describe("envFile", () => {
  const TEXT = 'A=1\n  \nB=2\nC= \nD: 4\nexport E="two\\nlines" # note\n';

  it.for<[string, Buffer]>([
    ["blank lines and values", Buffer.from(TEXT)],
    ["a byte-order mark and CRLF", Buffer.from(`\uFEFF${TEXT.replaceAll("\n", "\r\n")}`)],
    ["UTF-16", Buffer.from(`\uFEFF${TEXT}`, "utf16le")],
    ["a comment in Latin-1", Buffer.from(`# café\n${TEXT}`, "latin1")],
  ])("keeps every variable of a file with %s", async ([, bytes]) => {
    const folder = project({ "main.cjs": serving("process.env") });
    writeFileSync(join(folder, ".env"), bytes);
    const { result } = await call(folder, () => ({ envFile: ".env" }));
    expect(result).toEqual({ A: "1", B: "2", C: "", D: "4", E: "two\nlines" });
  });
});

describe("the rule for credentials", () => {
  const masked = (line: string, text: string): string => {
    const [name = "", value = ""] = line.split(/=(.*)/s);
    return createMasker(
      [[name, value]],
      ["shop-service"],
    )(text).replaceAll(`[masked:${name}]`, "#");
  };

  it.for<[string, string, string]>([
    ["API_KEY=made-up-value", "GET /a?k=made-up-value&b=1", "GET /a?k=#&b=1"],
    ["clientSecret=made up/value+1", "made%20up%2Fvalue%2B1 made+up%2Fvalue%2B1", "# #"],
    ["PGPASSWORD=made\"up'value", "made\\\"up'value made\"up''value", "# #"],
    ["TOKEN=made-up-value", `Basic ${btoa("an:made-up-value")}`, "Basic YW46#Q=="],
    ["TOKEN=made-up-value", "'made-up-v…' made-up... a … up-value", "'#…' #... a … #"],
    ["API_KEYS=first-made-up,second-made-up", "/second-made-up", "/#"],
    ["DATABASE_URL=postgres://me:made%40up-value@db/x", "me at db: made@up-value", "me at db: #"],
    [
      "FEED=https://a.test/?lang=portuguese&sig=made-up-value",
      "portuguese made-up-value",
      "portuguese #",
    ],
    ["STORE=AccountName=ourshop1;AccountKey=made-up-value", "ourshop1 made-up-value", "ourshop1 #"],
    [
      "CHAT_URL=https://a.test/services/mADEuPmADEuPmADEuP",
      "/services/mADEuPmADEuPmADEuP",
      "/services/#",
    ],
    ["PAYMENTS=xx_0made1up2made3up4made5", "/xx_0made1up2made3up4made5/a", "/#/a"],
    ["DBPASS=made-up-value", "/made-up-value", "/#"],
    ["AUTH_HEADER=Bearer made-up-value", "/made-up-value", "/#"],
    ["WEATHER=made-up-value", "/?appid=made-up-value", "/?appid=#"],
    [
      "CHAT_WEBHOOK=https://a.test/made-up-made-up-value?wait=1",
      "/made-up-made-up-value?wait=1",
      "/#?wait=1",
    ],
    ["TOKEN=made-up-1", "<Buffer 6d 61 64 65 2d 75 70 2d 31>", "<Buffer #>"],
    [
      "API_KEYS=first-made-up,second-made-up",
      "first-made-up second-made-up first-made-up",
      "# [masked:API_KEYS:2] #",
    ],
    ["REDIS_CACHE_KEY=Made+Up9/Val2=", "/Made+Up9/Val2=", "/#"],
    ["API_KEYS=first-made-up,second-made-up", "first-made-up first-ma…", "# #…"],
    ["WEATHER=made-up-value", "/?app_id=made-up...", "/?app_id=#..."],
    [
      "TABLE=accounts",
      "WHERE key = 'accounts' /?token=accounts",
      "WHERE key = 'accounts' /?token=#",
    ],
    ["DB_PASS=abc", "/abc?password=abc AUTH abc", "/abc?password=# AUTH #"],
    [
      "DB_PASSWORD=postgres",
      "postgres://postgres:postgres@postgres",
      "postgres://postgres:#@postgres",
    ],
    ["DB_PASSWORD=shop-service", "shop-service: /?key=shop-service", "shop-service: /?key=#"],
  ])("masks %s in %s", ([line, text, expected]) => {
    expect(masked(line, text)).toBe(expected);
  });

  it.for([
    "NODE_ENV=production",
    "AWS_REGION=eu-central-1",
    "AUTH_URL=https://login.example.test/authorize",
    "TOKEN_TTL=86400000",
    "KEY_PREFIX=sessions:",
    "KEYCLOAK_REALM=customers",
    "AUTHOR=the-shop-team",
    "PWD=/home/ann/shop",
    "GIT_SHA=0a1b2c3d4e5f6a7b8c9d0e1f",
    "AUTH_TABLE=accounts",
    "SORT_KEY=created_at",
    "JWT_EXPIRES_IN=30 minutes",
    "PAY_URL=https://a.test/createPaymentIntent",
    "DATABASE_URL=postgres://db/MyShop_development",
    "PLAN=Basic subscription",
    "API_KEY=",
  ])("leaves %s readable", (line) => {
    expect(masked(line, line)).toBe(line);
  });
});

describe("a report", () => {
  const KEY = "zqzq-made-up-value";
  const VARIABLES = `API_KEY=${KEY}\nREGION=eu-central-1\n`;
  const NOTIFY = serving(`(console.log(env.API_KEY), Promise.all(["", "x".repeat(60)].map((path) =>
    fetch(\`https://api.test/\${path}?region=\${env.REGION}&k=\${env.API_KEY}\`))))`);

  it.for<[string, string, string, object]>([
    ["envFile", "settings", "process.env", { envFile: "settings" }],
    [
      "the application's own loader",
      "settings",
      '(process.loadEnvFile("settings"), process.env)',
      {},
    ],
    [
      "a file that never reaches process.env",
      ".env.local",
      'require("util").parseEnv(require("fs").readFileSync(".env.local", "utf8"))',
      {},
    ],
  ])("hides a key from %s, and still replays", async ([, file, env, options]) => {
    const folder = project({ [file]: VARIABLES, "main.cjs": `const env = ${env}; ${NOTIFY}` });
    const subject = world((w) => {
      const requests = new Map<string, { token: string }>();
      w.service("api.test", (request) => {
        if (JSON.stringify(request).includes(KEY))
          requests.set(KEY + requests.size, { token: KEY });
        return { status: 200 };
      });
      w.app(join(folder, "main.cjs"), options).client("ann", (client) => client.get("/"));
      w.always("once", () => requests.size < 2);
    });

    const report = await simulate(subject);
    expect(report.property).toBe("once");
    expect(JSON.stringify(report)).toContain("/?region=eu-central-1&k=[masked:API_KEY]");
    expect(JSON.stringify(report)).toContain("[masked:API_KEY]...");
    expect(JSON.stringify(report)).not.toContain("zqzq");
    const replayed = await simulate(subject, { replay: report.schedule!.token });
    expect(replayed.counterexample).toEqual(report.counterexample);
  });

  it("hides a key in the error of an application that does not start", async () => {
    const folder = project({ "main.cjs": "throw new Error(`bad key ${process.env.API_KEY}`);" });
    const report = await call(folder, () => ({ env: { API_KEY: KEY } }));
    expect(report.result).toContain("bad key [masked:API_KEY]");
    expect(JSON.stringify(report)).not.toContain("zqzq");
  });
});
