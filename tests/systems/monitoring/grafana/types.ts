// Grafana's types, for dashboards in JSON.

import type {
  Dashboard,
  DataQuery,
  FieldConfig,
  Panel,
  RowPanel,
  TableFieldOptions,
  VariableModel,
} from "@grafana/schema";
import type * as Stat from "@grafana/schema/dist/esm/raw/composable/stat/panelcfg/x/StatPanelCfg_types.gen.js";
import type * as Timeline from "@grafana/schema/dist/esm/raw/composable/statetimeline/panelcfg/x/StateTimelinePanelCfg_types.gen.js";
import type * as Table from "@grafana/schema/dist/esm/raw/composable/table/panelcfg/x/TablePanelCfg_types.gen.js";
import type * as TimeSeries from "@grafana/schema/dist/esm/raw/composable/timeseries/panelcfg/x/TimeSeriesPanelCfg_types.gen.js";

/** A type as JSON has it: an enum is one of its texts, and Grafana fills in the keys that are missing. */
type Json<T> = unknown extends T
  ? T
  : T extends string
    ? `${T}`
    : T extends (infer Item)[]
      ? Json<Item>[]
      : T extends object
        ? { [Key in keyof T]?: Json<T[Key]> }
        : T;

/** The package has no type for the queries of Prometheus. */
interface PrometheusQuery extends DataQuery {
  expr: string;
  editorMode: "code" | "builder";
  format: "table" | "time_series";
  instant: boolean;
  interval: string;
  range: boolean;
  legendFormat: string;
}

type PanelOf<Name, Options, Custom> = { type: Name } & Json<
  Omit<Panel, "type" | "options" | "fieldConfig" | "targets"> & {
    options: Options;
    fieldConfig: Omit<NonNullable<Panel["fieldConfig"]>, "defaults"> & {
      defaults: Omit<FieldConfig, "custom"> & { custom: Custom };
    };
    targets: PrometheusQuery[];
  }
>;

type CheckedPanel =
  | PanelOf<"stat", Stat.Options, Record<string, never>>
  | PanelOf<"state-timeline", Timeline.Options, Timeline.FieldConfig>
  | PanelOf<"table", Table.Options, TableFieldOptions>
  | PanelOf<"timeseries", TimeSeries.Options, TimeSeries.FieldConfig>;

type CheckedRow = { type: "row"; panels: CheckedPanel[] } & Json<Omit<RowPanel, "type" | "panels">>;

/** A dashboard whose panels have the options of their kinds. */
export type CheckedDashboard = Json<Omit<Dashboard, "panels" | "templating">> & {
  /** Grafana writes `definition` for its list of variables, but has no type for it. */
  templating: { list: Json<VariableModel & { definition: string }>[] };
  panels: (CheckedPanel | CheckedRow)[];
};

/** Each of these mistakes has to be found. */
export const mistakes: CheckedDashboard["panels"] = [
  // @ts-expect-error: an option of another kind of panel
  { type: "timeseries", options: { colorMode: "background" } },
  // @ts-expect-error: a value that the option does not have
  { type: "stat", options: { colorMode: "behind" } },
  // @ts-expect-error: a misspelt key
  { type: "timeseries", fieldConfig: { defaults: { custom: { lineWidth: 1, fillOpacty: 5 } } } },
];
