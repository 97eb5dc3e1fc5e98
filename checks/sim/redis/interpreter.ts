/** A Lua interpreter whose values are copied to and from JavaScript. */
import { loadFengari } from "./fengari.cjs";
import { numberText } from "./printf.ts";

/** `undefined` is nil, and `null` is `cjson.null`. Strings hold one byte per character. */
export type LuaValue = undefined | null | boolean | number | string | Table;
export type Table = ReadonlyMap<LuaValue, LuaValue>;

/** A function that Lua can call. It must not throw, unless the search is to end. */
export type Native = (...args: LuaValue[]) => LuaValue;

export const isTable = (value: LuaValue): value is Table => value instanceof Map;

export const tableOf = (items: readonly LuaValue[]): Table =>
  new Map(items.map((item, at) => [at + 1, item]));

/** Tables may be cyclic, so what is nested more deeply is not copied. */
const MAX_DEPTH = 100;

const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "latin1"));

export class LuaInterpreter {
  readonly #lua = loadFengari(numberText);
  readonly #state = this.#lua.luaL_newstate();
  readonly #main: number;

  /** @param program is given the natives, and returns the function that `call` calls. */
  constructor(program: string, natives: readonly Native[]) {
    const [lua, state] = [this.#lua, this.#state];
    for (const [name, open] of Object.entries(lua.libraries))
      lua.luaL_requiref(state, bytesOf(name), open, 1);
    lua.luaL_loadbuffer(state, bytesOf(program), program.length, bytesOf("=redis"));
    lua.luaL_checkstack(state, natives.length, null);
    for (const native of natives)
      lua.lua_pushjsfunction(state, () => {
        const length = lua.lua_gettop(state);
        this.#push(native(...Array.from({ length }, (_, at) => this.#read(at + 1))));
        return 1;
      });
    this.#invoke(natives.length);
    this.#main = lua.luaL_ref(state, lua.LUA_REGISTRYINDEX);
  }

  call(...args: LuaValue[]): LuaValue {
    const [lua, state] = [this.#lua, this.#state];
    lua.lua_settop(state, 0);
    lua.lua_rawgeti(state, lua.LUA_REGISTRYINDEX, this.#main);
    for (const arg of args) this.#push(arg);
    this.#invoke(args.length);
    return this.#read(1);
  }

  #invoke(args: number): void {
    if (this.#lua.lua_pcall(this.#state, args, 1, 0) === 0) return;
    throw new Error(`Lua failed: ${JSON.stringify(this.#read(-1))}`);
  }

  #push(value: LuaValue): void {
    const [lua, state] = [this.#lua, this.#state];
    lua.luaL_checkstack(state, 1, null);
    if (value === undefined) return lua.lua_pushnil(state);
    if (value === null) return lua.lua_pushlightuserdata(state, null);
    if (typeof value === "boolean") return lua.lua_pushboolean(state, value);
    if (typeof value === "number") return lua.lua_pushnumber(state, value);
    if (typeof value === "string") return lua.lua_pushstring(state, bytesOf(value));
    lua.lua_newtable(state);
    for (const [key, item] of value) {
      this.#push(key);
      this.#push(item);
      lua.lua_rawset(state, -3);
    }
  }

  /** A function is read as nil. */
  #read(index: number, depth = 0): LuaValue {
    const [lua, state] = [this.#lua, this.#state];
    const type = lua.lua_type(state, index);
    if (type === lua.LUA_TLIGHTUSERDATA) return null;
    if (type === lua.LUA_TBOOLEAN) return lua.lua_toboolean(state, index);
    if (type === lua.LUA_TNUMBER) return lua.lua_tonumber(state, index);
    if (type === lua.LUA_TSTRING)
      return Buffer.from(lua.lua_tolstring(state, index)).toString("latin1");
    if (type !== lua.LUA_TTABLE || depth > MAX_DEPTH) return undefined;
    const [table, top] = [new Map<LuaValue, LuaValue>(), lua.lua_gettop(state)];
    lua.luaL_checkstack(state, 2, null);
    for (lua.lua_pushnil(state); lua.lua_next(state, index); lua.lua_settop(state, top + 1))
      table.set(this.#read(top + 1, depth + 1), this.#read(top + 2, depth + 1));
    return table;
  }
}
