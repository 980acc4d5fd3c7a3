//! A panel in Grafana's JSON.

use serde_json::{Map, Value, json};

use crate::monitoring::panels::{Column, GREY, Kind, Panel};

/// The smallest step of a rate. Grafana takes a rate over four steps, which must hold two scrapes that are 30 s apart.
const RATE_STEP: &str = "20s";
/// The shortest time whose events a bar counts.
const BAR_STEP: &str = "10s";

pub fn datasource() -> Value {
    json!({"type": "prometheus", "uid": "${datasource}"})
}

pub fn render(panel: &Panel, id: usize, place: Value) -> Value {
    let mut rendered = json!({
        "id": id,
        "title": panel.title,
        "description": format!("{}\n\nHealthy: {}", panel.shows, panel.healthy),
        "datasource": datasource(),
        "gridPos": place,
        "targets": targets(panel),
        "fieldConfig": {
            "defaults": {
                "unit": panel.unit,
                "noValue": panel.if_empty,
                "color": {"mode": "thresholds"},
                "mappings": mappings(panel),
                "thresholds": thresholds(panel),
            },
            "overrides": [],
        },
    });
    match panel.kind {
        Kind::Stat => stat(&mut rendered),
        Kind::Lines | Kind::Stacked | Kind::Bars => chart(&mut rendered, panel),
        Kind::States => timeline(&mut rendered),
        Kind::Table { columns, sort_by, descending } => table(&mut rendered, columns, sort_by, descending),
        Kind::Matrix => matrix(&mut rendered),
        Kind::Fold => {
            return json!({"id": id, "type": "row", "title": panel.title, "gridPos": place, "collapsed": true});
        }
    }
    rendered
}

fn targets(panel: &Panel) -> Value {
    let tabular = matches!(panel.kind, Kind::Table { .. } | Kind::Matrix);
    let instant = tabular || panel.kind == Kind::Stat;
    let targets = panel.queries.iter().zip('A'..).map(|(query, letter)| {
        let expression = query.expression();
        let step = match panel.kind {
            Kind::Bars => BAR_STEP,
            _ if expression.contains("$__rate_interval") => RATE_STEP,
            _ => "",
        };
        json!({
            "refId": letter.to_string(),
            "datasource": datasource(),
            "editorMode": "code",
            "expr": expression,
            "format": if tabular { "table" } else { "time_series" },
            "interval": step,
            "legendFormat": if tabular { String::new() } else { query.legend() },
            "instant": instant,
            "range": !instant,
        })
    });
    targets.collect()
}

fn mappings(panel: &Panel) -> Value {
    let named = panel.values.iter().zip(0..).map(|(&(value, text, color), index)| {
        (value.to_owned(), json!({"text": text, "color": color, "index": index}))
    });
    let named: Map<_, _> = named.collect();
    if named.is_empty() { json!([]) } else { json!([{"type": "value", "options": named}]) }
}

fn thresholds(panel: &Panel) -> Value {
    let mut steps = panel.thresholds.to_vec();
    if panel.kind == Kind::Stat {
        // Grafana paints a tile without data in the colour of the base step.
        steps[0].0 = Some(0.0);
        steps.insert(0, (None, GREY));
    }
    let steps: Value = steps.iter().map(|(from, color)| json!({"value": from, "color": color})).collect();
    json!({"mode": "absolute", "steps": steps})
}

fn stat(rendered: &mut Value) {
    rendered["type"] = json!("stat");
    rendered["options"] = json!({
        "reduceOptions": {"calcs": ["lastNotNull"], "fields": "", "values": false},
        "orientation": "auto",
        "textMode": "value",
        "colorMode": "background_solid",
        "graphMode": "none",
        "justifyMode": "center",
        "text": {"valueSize": 30},
    });
}

fn chart(rendered: &mut Value, panel: &Panel) {
    let (style, fill, stacking) = match panel.kind {
        Kind::Bars => ("bars", 80, "normal"),
        Kind::Stacked => ("line", 60, "normal"),
        _ => ("line", 0, "none"),
    };
    rendered["type"] = json!("timeseries");
    rendered["options"] = json!({
        "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true, "calcs": []},
        "tooltip": {"mode": "single", "sort": "none"},
    });
    let defaults = &mut rendered["fieldConfig"]["defaults"];
    defaults["min"] = json!(0);
    defaults["color"] = json!({"mode": "shades", "fixedColor": panel.tint});
    defaults["custom"] = json!({
        "drawStyle": style,
        // In a stack, the line of a series without a value would cover the line below it.
        "lineWidth": if panel.kind == Kind::Lines { 2 } else { 0 },
        "fillOpacity": fill,
        // With "auto", Grafana also marks a single value between gaps, which has no line.
        "showPoints": if panel.kind == Kind::Lines { "auto" } else { "never" },
        "pointSize": 3,
        "spanNulls": false,
        "stacking": {"group": "A", "mode": stacking},
        "axisSoftMax": panel.axis_reaches,
        "thresholdsStyle": {"mode": if panel.thresholds.len() > 1 { "dashed" } else { "off" }},
    });
    if panel.unit == "short" {
        defaults["decimals"] = json!(0);
    }
    if panel.kind == Kind::Bars {
        // A bar stands at the end of its step.
        defaults["custom"]["barAlignment"] = json!(-1);
        rendered["maxDataPoints"] = json!(100);
    }
    let colors = panel.colors.iter().map(|(ending, color)| {
        let color = json!({"mode": "fixed", "fixedColor": color});
        field_override("byRegexp", &format!("/({ending})$/"), [("color", color)])
    });
    // Grafana would also write the text of the empty panel on the axis, at each tick that is not a whole number.
    let no_text = field_override("byType", "number", [("noValue", Value::Null)]);
    rendered["fieldConfig"]["overrides"] = colors.chain([no_text]).collect();
}

/// `status-history` draws a box for each sample, and refuses ranges with more samples than it has room for.
fn timeline(rendered: &mut Value) {
    rendered["type"] = json!("state-timeline");
    // A step, and so the shortest state, is a few pixels wide.
    rendered["maxDataPoints"] = json!(200);
    rendered["options"] = json!({
        "mergeValues": true,
        "alignValue": "center",
        "perPage": 12,
        "rowHeight": 0.9,
        "showValue": "never",
        "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
        "tooltip": {"mode": "single", "sort": "none"},
    });
    let defaults = &mut rendered["fieldConfig"]["defaults"];
    // With thresholds, the timeline shows their ranges ("2+") in place of the names of the values.
    defaults["color"] = json!({"mode": "fixed", "fixedColor": "transparent"});
    defaults["custom"] = json!({"fillOpacity": 100, "lineWidth": 0});
    // The legend would name a gap with this text.
    defaults.as_object_mut().expect("an object").remove("noValue");
}

fn table(rendered: &mut Value, columns: &[Column], sort_by: &str, descending: bool) {
    rendered["type"] = json!("table");
    rendered["options"] = json!({"showHeader": true, "cellHeight": "sm"});
    // This is the resolution of a subquery over the time range.
    rendered["maxDataPoints"] = json!(5000);
    rendered["fieldConfig"]["defaults"]["custom"] = json!({"align": "left", "minWidth": 70});
    let numbers = columns.iter().filter(|column| column.unit.is_some());
    let numbers: Value =
        numbers.map(|it| json!({"targetField": it.field, "destinationType": "number"})).collect();
    let fields: Value = columns.iter().map(|column| column.field).collect();
    let places: Map<_, _> =
        columns.iter().zip(0..).map(|(it, place)| (it.field.into(), json!(place))).collect();
    let titles: Map<_, _> = columns.iter().map(|it| (it.field.into(), json!(it.title))).collect();
    rendered["transformations"] = json!([
        {"id": "convertFieldType", "options": {"conversions": numbers}},
        {"id": "sortBy", "options": {"sort": [{"field": sort_by, "desc": descending}]}},
        {"id": "filterFieldsByName", "options": {"include": {"names": fields}}},
        {"id": "organize", "options": {"indexByName": places, "renameByName": titles}},
    ]);
    let overrides = columns.iter().map(|column| {
        // An empty cell would have the text of the empty table.
        let mut properties = vec![("unit", json!(column.unit.unwrap_or("string"))), ("noValue", json!("–"))];
        properties.extend(column.width.map(|width| ("custom.width", json!(width))));
        properties.extend(column.colored.then(|| ("custom.cellOptions", json!({"type": "color-text"}))));
        field_override("byName", column.title, properties)
    });
    rendered["fieldConfig"]["overrides"] = overrides.collect();
}

fn matrix(rendered: &mut Value) {
    rendered["type"] = json!("table");
    rendered["options"] = json!({"showHeader": true, "cellHeight": "sm"});
    rendered["transformations"] = json!([
        {"id": "sortBy", "options": {"sort": [{"field": "_order"}]}},
        {
            "id": "groupingToMatrix",
            "options": {"rowField": "row", "columnField": "column", "valueField": "Value", "emptyValue": "null"},
        },
    ]);
    let defaults = &mut rendered["fieldConfig"]["defaults"];
    defaults["thresholds"]["steps"] = json!([{"value": null, "color": "transparent"}]);
    defaults["custom"] = json!({"align": "center", "minWidth": 50, "cellOptions": {"type": "color-background", "mode": "basic"}});
    let names = [
        ("displayName", json!("from \\ to")),
        ("unit", json!("string")),
        ("mappings", json!([])),
        ("custom.align", json!("left")),
        ("custom.minWidth", json!(130)),
        ("custom.cellOptions", json!({"type": "auto"})),
    ];
    rendered["fieldConfig"]["overrides"] = json!([
        field_override("byType", "number", [("noValue", json!("?"))]),
        field_override("byType", "string", names),
    ]);
}

fn field_override<'a>(
    matcher: &str,
    matched: &str,
    properties: impl IntoIterator<Item = (&'a str, Value)>,
) -> Value {
    let properties: Value =
        properties.into_iter().map(|(id, value)| json!({"id": id, "value": value})).collect();
    json!({"matcher": {"id": matcher, "options": matched}, "properties": properties})
}
