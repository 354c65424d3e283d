//! A connection to the database that is opened again if the browser has closed it.
//!
//! Safari ends the connections of pages in the background, above all on iOS, and tells the page only when it uses one
//! (<https://bugs.webkit.org/show_bug.cgi?id=197050>, <https://bugs.webkit.org/show_bug.cgi?id=277615>). Every browser closes
//! them when the user deletes the site's data.

use std::cell::RefCell;
use std::rc::Rc;

use idb::{Database, Error};

/// A connection, which is opened with the first use.
#[derive(Debug, Default)]
pub struct Connection(RefCell<Option<Rc<Database>>>);

impl Connection {
    /// Runs `work`, which must be repeatable. If it fails, it runs once more with a new connection.
    ///
    /// # Errors
    /// Returns the error of the second attempt, for example because the browser stores nothing in a private window.
    pub async fn run<T>(&self, work: impl AsyncFn(&Database) -> Result<T, Error>) -> Result<T, Error> {
        let open = self.0.borrow().clone();
        if let Some(database) = open
            && let Ok(done) = work(&database).await
        {
            return Ok(done);
        }
        let database = Rc::new(super::database::open().await?);
        if let Some(lost) = self.0.replace(Some(Rc::clone(&database))) {
            lost.close();
        }
        work(&database).await
    }
}
