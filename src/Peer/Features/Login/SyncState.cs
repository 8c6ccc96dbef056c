using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Model.Dag;

namespace Hhs.Peer;

/// <summary>State of the connection to an app's server.</summary>
public enum SyncStatus
{
    /// <summary>The server cannot be reached, or cannot check your access now. It is tried again.</summary>
    Offline,

    /// <summary>Changes come and go.</summary>
    Online,

    /// <summary>The login has ended. Your writes stay, and sync after the next login of the same user.</summary>
    Expired,

    /// <summary>The server has another identity than before, so nothing syncs. Your data stays.</summary>
    OtherServer,
}

/// <summary>State of the sync of one collection with an app's server. Source: docs/login.md.</summary>
/// <param name="Access">What you may do now.</param>
/// <param name="Status">The connection.</param>
/// <param name="Trouble">Why it is not online; else null.</param>
/// <param name="Unsaved">Your writes and files that the server has not stored yet.</param>
/// <param name="Rejected">
/// Your writes that count nowhere, since you had lost the right. After a restore of the server, also the saved writes of others that no longer count.
/// Each is the difference of two versions.
/// </param>
public sealed record SyncState(
    Access Access, SyncStatus Status, string? Trouble, int Unsaved,
    [property: JsonConverter(typeof(RejectedWritesConverter))] IReadOnlyList<(Position Before, Position Version)> Rejected);
