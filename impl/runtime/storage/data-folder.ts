import type { ClusterConfig } from "../config.ts";
import type { Disk } from "./disk.ts";

export interface DataFolderOptions {
  readonly folder: string;
  readonly config: ClusterConfig;
  readonly self: number;
  readonly privateKey: string;
  readonly disk?: Disk | undefined;
}

export interface Identity extends Pick<ClusterConfig, "cluster" | "protocol" | "founders"> {
  readonly node: number;
  readonly privateKey: string;
}

export declare const createDataFolder: (options: DataFolderOptions) => Promise<void>;
export declare const isDataFolder: (folder: string, disk?: Disk) => boolean;
export declare const readDataFolder: (folder: string, disk?: Disk) => Identity;
