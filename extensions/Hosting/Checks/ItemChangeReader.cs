using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Converts the writes to a map, list or log into <see cref="Change{T}"/>.</summary>
internal sealed class ItemChangeReader<T>(ItemSerializer<T> serializer, bool isList, CheckOptions options) : IChangeReader where T : notnull
{
    private readonly StrictItemReader<T> _items = new(serializer, options.AllowUnknownProperties);

    public Type ChangeType => typeof(Change<T>);

    public bool IsOncePerWrite => options.OncePerWrite;

    public IWritePreview CreatePreview() => new CollectionPreview(isList) { IsOncePerWrite = IsOncePerWrite };

    public string? Read(IProposedChange proposed, string name, string userId, out object? change)
    {
        change = null;
        var item = (StoredItemChange)proposed;
        if (_items.Read(item, out var before, out var after) is { } reason) return reason;
        var read = new Change<T>(name, item.Key, userId, before, after)
        {
            IsAdded = item.Before is null,
            IsRemoved = item.After is null,
            IsMerged = item.IsMerged,
            IsInTransaction = item.IsInTransaction,
        };
        change = item.Write?.AddTo(read) ?? read;
        return null;
    }

    public object WithPending(object change, IEnumerable<object> approved) => (Change<T>)change with { Pending = approved.Cast<Change<T>>().ToArray() };
}
