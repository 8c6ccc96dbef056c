namespace Hhs.Actors.Collections;

/// <summary>The access level of a logged-in user to one collection on an app's server. Source: docs/server/login.md.</summary>
public enum Access
{
    /// <summary>The user can neither read nor change the collection.</summary>
    None,

    /// <summary>The user can read the collection and its attachments.</summary>
    Read,

    /// <summary>The user can read and change the collection.</summary>
    Write,
}
