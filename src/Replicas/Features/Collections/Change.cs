using System.ComponentModel;

namespace Hhs.Actors.Collections;

/// <summary>A change of one item in a map, list or log, as a check or a feed on the app's server receives it.</summary>
/// <remarks>Moving an item of a list is a change with equal <see cref="Before"/> and <see cref="After"/>.</remarks>
/// <param name="Name">The collection's whole name, such as <c>jobs/a</c>.</param>
/// <param name="Key">The item's key. In a log, it is the id of the item's entry.</param>
/// <param name="UserId">The id of the user who made the change. Null for the server's own writes, and if the user is unknown.</param>
/// <param name="Before">The item before the change. Null, or the default of a value type, if the change adds the item.</param>
/// <param name="After">The item after the change. Null, or the default of a value type, if the change removes the item.</param>
public sealed record Change<T>(string Name, string Key, string? UserId, T? Before, T? After) where T : notnull
{
    /// <summary>True if there is no item in <see cref="Before"/>. Use it for a value type, which cannot be null.</summary>
    [DefaultValue(null)]   // Otherwise Akka's JSON serializer omits false, and the copy gets the initial value.
    public bool IsAdded { get; init; } = Before is null;

    /// <summary>True if there is no item in <see cref="After"/>. Use it for a value type, which cannot be null.</summary>
    [DefaultValue(null)]
    public bool IsRemoved { get; init; } = After is null;

    /// <summary>
    /// In a check, true for the second call about a write that meets concurrent writes. <see cref="After"/> is then the merged item,
    /// which can have values from other users or from the server. The first call showed the user's own values. It is false in a feed.
    /// </summary>
    public bool IsMerged { get; init; }

    /// <summary>In a check, the changes of other items in the same write that have passed so far. It is empty in a feed.</summary>
    /// <remarks>The collection does not show them yet. So a rule about several items, such as a unique name, must look here too.</remarks>
    public IReadOnlyList<Change<T>> Pending { get; init => field = value ?? []; } = [];

    /// <summary>With <c>CheckOptions.OncePerWrite</c>, the id of a device's write, which stays the same when the device repeats it. Otherwise null.</summary>
    /// <remarks>
    /// One write can change several items, so a change is identified by this id with <see cref="Name"/>, <see cref="UserId"/> and <see cref="Key"/>.
    /// The id has ten ASCII characters, and is case-sensitive. A modified client can reuse one.
    /// </remarks>
    public string? WriteId { get; init; }

    /// <summary>With a <see cref="WriteId"/>, the properties that the write has set. An addition has all properties, and a removal has none.</summary>
    public IReadOnlyList<WrittenProperty> Written { get; init => field = value ?? []; } = [];

    /// <summary>
    /// With a <see cref="WriteId"/>, true if the author has changed an item that she saw, even if the server has removed it since.
    /// It is false for an addition and for a removal.
    /// </summary>
    public bool IsEdit { get; init; }

    /// <summary>With a <see cref="WriteId"/>, true if the author has removed an item that she saw. A modified client can remove any key.</summary>
    internal bool RemovesSeenItem { get; init; }

    /// <summary>True if the write is a transaction, whose items are saved or rejected together.</summary>
    internal bool IsInTransaction { get; init; }

    /// <summary>In a feed, the time of the write by the writer's clock, which proves nothing. Null if it is missing or in the future.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>
    /// In a feed, the reason why the written item does not fit <typeparamref name="T"/>; otherwise null.
    /// Such an item counts as removed until a later change repairs it.
    /// </summary>
    public string? Problem { get; init; }
}
