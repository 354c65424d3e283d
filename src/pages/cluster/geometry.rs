//! The geometry of the hypercube's drawing: the positions of the nodes and the arrows between them. Pure functions.

use std::fmt::Write;

/// The radius of a node in units of the drawing.
pub const RADIUS: f64 = 24.0;
/// The margin around the nodes, which leaves room for their badges.
const MARGIN: f64 = 44.0;
/// The offset for each dimension, chosen so that in a cube of four dimensions no three nodes are on a line.
const STEPS: [(f64, f64); 4] = [(210.0, 0.0), (0.0, 190.0), (96.0, -78.0), (420.0, 46.0)];
/// The curvature of an arrow that is not an edge of the cube, as a fraction of its length. A straight arrow would
/// cross other nodes.
const BEND: f64 = 0.16;
const HEAD: f64 = 11.0;

/// Returns the number of dimensions of a cube with this number of nodes.
pub const fn dimensions(nodes: usize) -> usize {
    match nodes {
        0 | 1 => 0,
        _ => (nodes - 1).ilog2() as usize + 1,
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Point {
    pub x: f64,
    pub y: f64,
}

/// A hypercube with 2 to 16 nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cube {
    nodes: usize,
}

impl Cube {
    /// Returns `None` for a single node, and for more nodes than can be drawn.
    pub fn of(nodes: usize) -> Option<Self> {
        (2..=16).contains(&nodes).then_some(Self { nodes })
    }

    pub const fn nodes(self) -> usize {
        self.nodes
    }

    /// Returns whether the drawing consists of two cubes side by side, which do not fit on a narrow screen.
    pub const fn is_wide(self) -> bool {
        dimensions(self.nodes) > 3
    }

    /// Returns the position of the node with this number.
    pub fn place(self, number: usize) -> Point {
        // The third dimension extends upwards, so the first node has to be placed lower.
        let lift = if dimensions(self.nodes) > 2 { -STEPS[2].1 } else { 0.0 };
        let start = Point { x: MARGIN, y: MARGIN + lift };
        STEPS
            .iter()
            .enumerate()
            .filter(|(bit, _)| number >> bit & 1 == 1)
            .fold(start, |at, (_, step)| Point { x: at.x + step.0, y: at.y + step.1 })
    }

    /// Returns the width and height of the drawing.
    pub fn size(self) -> (f64, f64) {
        let places = || (0..self.nodes).map(|number| self.place(number));
        let width = places().map(|at| at.x).fold(0.0, f64::max) + MARGIN;
        (width, places().map(|at| at.y).fold(0.0, f64::max) + MARGIN)
    }

    /// Returns the edges of the cube between existing nodes.
    pub fn edges(self) -> Vec<(usize, usize)> {
        let of = |one: usize| {
            (0..dimensions(self.nodes)).map(move |bit| (one, one | 1 << bit)).filter(|(one, other)| one != other)
        };
        (0..self.nodes).flat_map(of).filter(|(_, other)| *other < self.nodes).collect()
    }

    /// Returns the path of an edge without an arrowhead.
    pub fn line(self, from: usize, to: usize) -> String {
        let (from, to) = (self.place(from), self.place(to));
        format!("M{:.1} {:.1}L{:.1} {:.1}", from.x, from.y, to.x, to.y)
    }

    /// Returns the paths of the shaft and the head of an arrow, which ends at the rim of the target node.
    pub fn arrow(self, from: usize, to: usize) -> (String, String) {
        let (start, end) = (self.place(from), self.place(to));
        let (dx, dy) = (end.x - start.x, end.y - start.y);
        let length = dx.hypot(dy).max(1.0);
        let apart = from ^ to;
        // The long edge to the other half of a four-dimensional cube would cross its own half.
        let bend = if apart.is_power_of_two() && apart < 8 { 0.0 } else { BEND * length };
        let middle =
            Point { x: (start.x + end.x) / 2.0 - dy / length * bend, y: (start.y + end.y) / 2.0 + dx / length * bend };
        let begin = towards(start, middle, RADIUS + 2.0);
        let tip = towards(end, middle, RADIUS + 2.0);
        let neck = towards(end, middle, RADIUS + HEAD);
        let mut shaft = String::new();
        // Writing to a string cannot fail.
        let _ = write!(shaft, "M{:.1} {:.1}", begin.x, begin.y);
        let _ = write!(shaft, "Q{:.1} {:.1} {:.1} {:.1}", middle.x, middle.y, neck.x, neck.y);
        let (ax, ay) = ((tip.x - neck.x) / 2.0, (tip.y - neck.y) / 2.0);
        let head = format!(
            "M{:.1} {:.1}L{:.1} {:.1} {:.1} {:.1}Z",
            tip.x,
            tip.y,
            neck.x - ay,
            neck.y + ax,
            neck.x + ay,
            neck.y - ax
        );
        (shaft, head)
    }
}

/// Returns the point at this distance from `from` on the line to `to`.
fn towards(from: Point, to: Point, distance: f64) -> Point {
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    let share = distance / dx.hypot(dy).max(1.0);
    Point { x: from.x + dx * share, y: from.y + dy * share }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cube_has_its_edges_and_as_many_dimensions_as_its_nodes_need() {
        assert_eq!([1, 2, 3, 4, 5, 8, 9, 16].map(dimensions), [0, 1, 2, 2, 3, 3, 4, 4]);
        let edges = |nodes| Cube::of(nodes).map(|cube| cube.edges().len());
        assert_eq!([2, 3, 4, 8, 16].map(edges), [Some(1), Some(2), Some(4), Some(12), Some(32)]);
        assert_eq!([0, 1, 17].map(Cube::of), [None; 3]);
    }

    #[test]
    fn no_edge_of_a_cube_runs_through_a_third_node_and_all_are_in_the_drawing() {
        let cube = Cube::of(8).unwrap();
        for (one, other) in cube.edges() {
            let (a, b) = (cube.place(one), cube.place(other));
            for third in (0..8).filter(|third| *third != one && *third != other) {
                let at = cube.place(third);
                let along = ((at.x - a.x) * (b.x - a.x) + (at.y - a.y) * (b.y - a.y))
                    / ((b.x - a.x).powi(2) + (b.y - a.y).powi(2));
                let along = along.clamp(0.0, 1.0);
                let away = (a.x + along * (b.x - a.x) - at.x).hypot(a.y + along * (b.y - a.y) - at.y);
                assert!(away > RADIUS, "{one}–{other} runs through {third}");
            }
        }
        for nodes in 2..=16 {
            let cube = Cube::of(nodes).unwrap();
            let (width, height) = cube.size();
            for number in 0..nodes {
                let at = cube.place(number);
                assert!(at.x >= MARGIN && at.x <= width - MARGIN && at.y >= MARGIN && at.y <= height - MARGIN);
                let others = (0..number).map(|other| cube.place(other));
                assert!(
                    others.into_iter().all(|other| (other.x - at.x).hypot(other.y - at.y) > 3.0 * RADIUS),
                    "{nodes}"
                );
            }
        }
    }

    #[test]
    fn an_arrow_runs_from_rim_to_rim_and_bends_unless_it_is_an_edge() {
        let cube = Cube::of(4).unwrap();
        assert_eq!(cube.line(0, 1), "M44.0 44.0L254.0 44.0");

        let (shaft, head) = cube.arrow(0, 1);
        assert_eq!([shaft, head], ["M70.0 44.0Q149.0 44.0 219.0 44.0", "M228.0 44.0L219.0 48.5 219.0 39.5Z"]);
        assert!(cube.arrow(0, 3).0.contains("Q118.6 172.6 "), "the middle of a straight line would be 149 139");
    }

    #[test]
    fn more_than_eight_nodes_need_a_wide_drawing() {
        assert_eq!([8, 9].map(|nodes| Cube::of(nodes).unwrap().is_wide()), [false, true]);
    }
}
