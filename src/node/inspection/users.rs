//! The users of the cluster with their rights.

use crate::admin::view::{UserDetailsPage, UserDetailsView, UserView};
use crate::admin::{FirstEntries, PageRange};
use crate::broker::{ClusterTables, UserRights};

pub(super) fn list(tables: &ClusterTables, part: &PageRange) -> UserDetailsPage {
    let mut first = FirstEntries::of(part);
    let mut add = |name: &str| {
        if first.admits(name) {
            first.insert(name.to_owned(), name.to_owned());
        }
    };
    tables.for_each_added_user(|name, _| add(name));
    tables.for_each_user_with_rights(add);
    let (names, next) = first.into_page();
    UserDetailsPage { users: names.iter().filter_map(|name| find(tables, name)).collect(), next }
}

pub(super) fn find(tables: &ClusterTables, name: &str) -> Option<UserDetailsView> {
    let (added, rights) = (tables.added_user(name), tables.rights_of(name));
    let UserRights { roles, is_disabled, max_connections } =
        rights.or(added.as_ref().map(|_| UserRights::default()))?;
    let (password, scram) =
        added.map_or((false, false), |user| (user.password.is_some(), user.scram.is_some()));
    Some(UserDetailsView {
        user: UserView { name: name.to_owned(), password, scram },
        roles: roles.iter().map(ToString::to_string).collect(),
        disabled: is_disabled,
        max_connections,
        unknown_roles: Vec::new(),
    })
}
