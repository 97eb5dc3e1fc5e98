/** Detects that the code which runs may not be the code that was hashed. */
import { isPath } from "../../io/loaders/load-model.ts";
import { changeTimeOf, wasSavedSinceStart } from "../../io/modules/module-files.ts";
import { readEngine, readSources, type Sources } from "../../io/modules/source-digest.ts";

export interface Snapshot {
  readonly sources: Sources;
  /** Whether no file of the model or the engine was touched since it could have been loaded. */
  readonly isCurrent: () => boolean;
}

/**
 * @param name the path of a model that has not been loaded yet, or the name of a catalogue model.
 */
export const snapshotOf = (name: string): Snapshot => {
  const sources = readSources(name);
  const isUntouched = watchFiles([...sources.files.keys()], !isPath(name));
  const isEngineUntouched = (engineWatch ??= watchFiles([...readEngine().files], true));
  // Reading again also finds an import that a new file or a changed link leads elsewhere.
  const isCurrent = (): boolean =>
    readSources(name).digest === sources.digest && isUntouched() && isEngineUntouched();
  return { sources, isCurrent };
};

let engineWatch: (() => boolean) | undefined;

/**
 * Watches the times of files. Unlike the content, they also show an edit that was undone after a
 * worker had loaded the file.
 * @param areLoaded whether the files may have been loaded at any time since the process started.
 */
const watchFiles = (files: readonly string[], areLoaded: boolean): (() => boolean) => {
  const times = files.map(changeTimeOf);
  const wasTouched = areLoaded && files.some(wasSavedSinceStart);
  return () => !wasTouched && files.every((file, at) => changeTimeOf(file) === times[at]);
};
