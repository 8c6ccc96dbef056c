using Hhs.Actors.Objects;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>The query by which a feed reads one collection, and its result. Source: docs/server/feed.md.</summary>
internal static class FeedMessages
{
    /// <summary>A query for the <see cref="Page"/> that follows a cursor.</summary>
    /// <param name="Cursor">The text of a <see cref="FeedCursor"/>. If it is empty or does not fit the log, the page begins at the log's start.</param>
    public sealed record Read(string Cursor) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            FeedSource? source = target switch
            {
                { Scope.PartialData: not null } => null,
                ReplicatedRecord record => new MapFeedSource(record),
                ReplicatedLog log => new LogFeedSource(log),
                _ => null,
            };
            return source is null ? NoFeed : new FeedReader(source, at).ReadAfter(FeedCursor.Parse(Cursor));
        }
    }

    /// <summary>Like <see cref="Read"/> for a map, but each item of a device's write is a <see cref="WrittenItem"/>, even if it has not changed.</summary>
    public sealed record ReadWrites(string Cursor) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) => target is ReplicatedRecord { Scope.PartialData: null } record
            ? new FeedReader(new MapFeedSource(record) { HasWrites = true }, at).ReadAfter(FeedCursor.Parse(Cursor))
            : NoFeed;
    }

    /// <summary>A query for the text of the cursor after all stored entries.</summary>
    public sealed record GetEnd : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) => FeedCursor.At(target.Scope.Log, at).ToString();
    }

    /// <summary>The next changes of a collection.</summary>
    /// <param name="Changes">The changes, in the order of the log.</param>
    /// <param name="To">The cursor after the changes.</param>
    /// <param name="HasMore">True if more of the log follows.</param>
    public sealed record Page(IReadOnlyList<Item> Changes, FeedCursor To, bool HasMore)
    {
        /// <summary>True if the query's cursor did not fit the log.</summary>
        public bool IsReset { get; init; }

        /// <summary>True if the loaded log lacks the last entry of the query's cursor.</summary>
        public bool IsBehindCursor { get; init; }
    }

    /// <summary>A change of one item.</summary>
    /// <param name="Key">The item's key.</param>
    /// <param name="Before">The item's JSON before the change, or null if the item did not exist.</param>
    /// <param name="After">The item's JSON after the change, or null if the item was removed.</param>
    /// <param name="Author">The id of the signing key, or null in an object without permissions.</param>
    /// <param name="Time">The Unix time in milliseconds that the writer claims, or 0.</param>
    public record Item(string Key, byte[]? Before, byte[]? After, string? Author, long Time);

    /// <summary>An item with the write that a device has made to it. It is a class of its own, so that other feeds can read from older instances.</summary>
    public record WrittenItem(string Key, byte[]? Before, byte[]? After, string? Author, long Time, AuthoredWrite Write)
        : Item(Key, Before, After, Author, Time);

    /// <summary>A <see cref="WrittenItem"/> of a transaction. It is a class of its own for the same reason.</summary>
    public sealed record TransactionItem(string Key, byte[]? Before, byte[]? After, string? Author, long Time, AuthoredWrite Write)
        : WrittenItem(Key, Before, After, Author, Time, Write);

    private static readonly Reject NoFeed = new(RejectCode.InvalidOperation, "only a full copy of a map, list or log has a feed");
}
