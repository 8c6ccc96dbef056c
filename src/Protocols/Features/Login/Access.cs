namespace Hhs.Actors.Collections;

/// <summary>Right of a logged-in user in one collection of an app's server. Source: docs/login.md.</summary>
public enum Access
{
    /// <summary>The user gets nothing of it.</summary>
    None,

    /// <summary>The user reads it, with its attachments.</summary>
    Read,

    /// <summary>The user reads and changes it.</summary>
    Write,
}
