//! Texts of charts.

use super::template::{Counted, Template, t};
use super::texts;

texts! {
    /// The texts of a chart.
    pub fn chart() -> ChartText {
        as_table = "Tableau", "Table";
        as_graph = "Graphique", "Chart";
        time = "Heure", "Time";
        reading = "Mesure", "Sample";
        second = "Seconde", "Second";
        by_number = "Numéro de la mesure, de la plus ancienne à la dernière", "Number of the sample, from the oldest to the latest";
        bar = "Barre", "Bar";
        reading_number: Template<1> = t("mesure\u{a0}{0}"), t("sample\u{a0}{0}");
        lacking = "Ce serveur ne fournit pas cette mesure.", "This server does not provide this metric.";
        /// Values: last, mean, minimum and maximum, each with its unit, and the number of readings.
        summary: Counted<5> =
            Counted {
                one: t("dernière {0}, moyenne {1}, de {2} à {3} ({4} mesure)"),
                many: t("dernière {0}, moyenne {1}, de {2} à {3} ({4} mesures)"),
            },
            Counted {
                one: t("latest {0}, average {1}, from {2} to {3} ({4} sample)"),
                many: t("latest {0}, average {1}, from {2} to {3} ({4} samples)"),
            };
        /// Values: mean, minimum and maximum of the bars, and the number of bars.
        bars: Counted<4> =
            Counted {
                one: t("moyenne {0}, de {1} à {2} ({3} barre)"),
                many: t("moyenne {0}, de {1} à {2} ({3} barres)"),
            },
            Counted {
                one: t("average {0}, from {1} to {2} ({3} bar)"),
                many: t("average {0}, from {1} to {2} ({3} bars)"),
            };
        /// The text that introduces a list, such as "14:02: …".
        lead: Template<1> = t("{0}\u{a0}: "), t("{0}: ");
        /// Values: the number of displayed rows and the total number of rows.
        newest_of: Template<2> = t("Les {0} dernières lignes sur {1}."), t("Latest {0} of {1} rows.");
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Lang, speaking};
    use super::*;

    #[test]
    fn one_bar_is_not_many() {
        assert!(speaking(Lang::Fr, || chart().bars.of(1).fill(["1", "1", "1", "1"])).ends_with("(1 barre)"));
        assert!(
            speaking(Lang::En, || chart().summary.of(12).fill(["1", "1", "1", "1", "12"])).ends_with("(12 samples)")
        );
    }
}
