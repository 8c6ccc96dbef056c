using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Writes the items of a page into a map.</summary>
internal static class PageItemWriter
{
    /// <summary>Compares an item with the stored one, and writes the difference.</summary>
    public static async Task WriteAsync(ObjectHandle map, StoredItem item, bool replacesItem)
    {
        var changed = await map.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.New([item], replacesItem)).ConfigureAwait(false);
        foreach (var part in ItemBatches.For(map.View, changed)) await map.ApplyAsync(new MapMessages.Put(part)).ConfigureAwait(false);
    }

    /// <summary>Sets properties of an item in a group. Returns false if the item is missing, because a put would undo its removal.</summary>
    public static async Task<bool> TryUpdateInGroupAsync(ObjectHandle map, StoredItem changes)
    {
        var changed = await map.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.New([changes])).ConfigureAwait(false);
        if (changed is not [var item]) return true;
        var update = new GroupMapMessages.Update(item);
        return await CollectionObject.TryApplyAsync(map, update, AdditionMessages.NoSuchItem, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Returns true if <see cref="TryAddAsync"/> can write an item. A map of a group takes each item as a transaction of its own.</summary>
    public static bool CanAdd(ObjectHandle map, StoredItem item) => map.View is null && ItemFields.FitsMainField(item);

    /// <summary>Writes items with new random keys in one entry. Such items need no comparison, which is a large part of a write's cost.</summary>
    /// <param name="map">The map.</param>
    /// <param name="items">Items that pass <see cref="CanAdd"/>.</param>
    /// <returns>False if the entry was refused. <see cref="WriteAsync"/> then gives each item its own result.</returns>
    public static async Task<bool> TryAddAsync(ObjectHandle map, StoredItem[] items)
    {
        try
        {
            await map.ApplyAsync(new AddItems(items)).ConfigureAwait(false);
            return true;
        }
        catch (HhsException refused) when (refused.Why.Code != RejectCode.TimedOut)
        {
            return false;
        }
    }

    private sealed class AddItems(StoredItem[] items) : IObjectCommand
    {
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = default;
            // A partial copy needs the comparison, which checks that the key is within its part.
            if (target is not ReplicatedRecord { Scope.PartialData: null } record)
                return CommandHelpers.Refuse("the object is not a full copy of a map", out why);
            return record.Sign(RecordPayloads.Set(Array.ConvertAll(items, ItemFields.MainFieldOf)), at, author);
        }
    }
}
