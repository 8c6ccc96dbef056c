using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;

namespace Hhs.Replicas;

/// <summary>Copies the items of a map, list or log into another one, and skips the items that an earlier attempt has copied.</summary>
/// <remarks>
/// A copied map item is recognized by its key. Items of logs and sequences have no key, so each copy is written with a nonce that is
/// derived from the source item.
/// </remarks>
internal sealed class ItemCopier(ObjectHandle from, ObjectHandle to, string typeId)
{
    private readonly HashSet<string> _copied = new(StringComparer.Ordinal);

    /// <summary>Checks that the items can be copied into the target, and finds the items that are already copied.</summary>
    /// <exception cref="HhsException">The items cannot be copied, or this device cannot read one of the two objects.</exception>
    public static async Task<ItemCopier> BeginAsync(string name, ObjectHandle from, ObjectHandle to, CancellationToken cancel)
    {
        var sourceStatus = await from.StatusAsync(cancel).ConfigureAwait(false);
        string type = await to.AskAsync<string>(new ObjectMessages.GetTypeId(), null, cancel).ConfigureAwait(false);
        Require(sourceStatus.Part is null, "it is a partial copy");
        Require(sourceStatus.TypeId == type, $"it is {TypeTitles.Of(sourceStatus.InvitedTypeId)}, and the invitation is to {TypeTitles.Of(type)}");
        bool isMap = type == RecordType.Id
            && (!await from.AskAsync<bool>(new MapMessages.HasFields(), null, cancel).ConfigureAwait(false)
                || await from.AskAsync<bool>(new ListMessages.HasOrder(), null, cancel).ConfigureAwait(false));
        Require(isMap || type is LogType.Id or SequenceType.Id, "it is not a map, list or log");
        Require(!sourceStatus.IsPrivate
            || (await to.StatusAsync(cancel).ConfigureAwait(false)).IsPrivate, "it is private, and the joined object is not private");
        var copier = new ItemCopier(from, to, type);
        if (isMap) return copier;
        await foreach (var page in to.LogAsync(cancel).Select(entry => entry.Hash).Chunk(ItemsPerChunk).WithCancellation(cancel).ConfigureAwait(false))
        {
            var operations = await to.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations(page), null, cancel).ConfigureAwait(false);
            copier._copied.UnionWith(operations.Select(operation => (operation as Literal.Map)?.Text(GuardedObject.Nonce)).OfType<string>());
        }
        return copier;

        void Require(bool condition, string reason)
        {
            if (!condition)
                throw new HhsException(new(RejectCode.InvalidOperation, $"the items of '{name}' cannot be copied into the joined object: {reason}"));
        }
    }

    /// <summary>Copies the remaining items in their order, after the target's existing items.</summary>
    /// <param name="cancel">
    /// Takes effect only between two writes. If a write were still in progress after the cancellation, a new attempt could copy its items again.
    /// </param>
    public Task CopyAsync(CancellationToken cancel) => typeId == RecordType.Id ? CopyItemsAsync(cancel) : CopyValuesAsync(cancel);

    private async Task CopyItemsAsync(CancellationToken cancel)
    {
        var items = await ItemsAsync(from, new ListMessages.Get(), cancel).ConfigureAwait(false);
        bool isList = await from.AskAsync<bool>(new ListMessages.HasOrder(), null, cancel).ConfigureAwait(false);
        foreach (var chunk in items.Where(item => _copied.Add(item.Key)).Chunk(ItemsPerChunk))
        {
            var existing = await ItemsAsync(to, new MapMessages.Get([.. chunk.Select(item => item.Key)]), cancel).ConfigureAwait(false);
            var missingQuery = new MapMessages.New([.. chunk.ExceptBy(existing.Select(item => item.Key), item => item.Key)]);
            if (await ItemsAsync(to, missingQuery, cancel).ConfigureAwait(false) is not { Count: > 0 } added) continue;
            List<IObjectCommand> writes = [];
            if (isList && !await to.AskAsync<bool>(new ListMessages.HasOrder(), null, cancel).ConfigureAwait(false)) writes.Add(new ListMessages.Begin());
            if (isList) writes.Add(new ListMessages.Insert(int.MaxValue, [.. added.Select(item => item.Key)]));
            writes.AddRange(added.SelectMany(item => ItemBatches.Of([item])).Select(part => new MapMessages.Put(part)));
            await to.ApplyAllAsync(writes, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private async Task CopyValuesAsync(CancellationToken cancel)
    {
        var values = (Literal.Array)(await from.AskAsync<PlainValue>(new ObjectMessages.GetValue(), null, cancel).ConfigureAwait(false)).Value!;
        var (writes, occurrences) = (new List<IObjectCommand>(), new Dictionary<Literal, int>());
        foreach (var value in values.Items.ToArray())
        {
            // Number the occurrences of equal values, so that each gets a different nonce and is copied.
            int number = occurrences[value] = occurrences.GetValueOrDefault(value) + 1;
            string nonce = CanonicalJson.Hash(new Literal.Array(from.Id.ToString(), value, number)).ToString()[..NonceLength];
            IObjectCommand add = typeId == LogType.Id ? new LogMessages.Append(value) : new ObjectMessages.Do("insert", -1, value);
            if (_copied.Add(nonce)) writes.Add(new ObjectMessages.Marked(nonce, add));
        }
        foreach (var chunk in writes.Chunk(ItemsPerChunk))
        {
            cancel.ThrowIfCancellationRequested();
            await to.ApplyAllAsync(chunk, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private static Task<IReadOnlyList<StoredItem>> ItemsAsync(ObjectHandle map, IObjectQuery query, CancellationToken cancel) =>
        map.AskAsync<IReadOnlyList<StoredItem>>(query, null, cancel);

    private const int ItemsPerChunk = 256;
    private const int NonceLength = 20;   // 20 characters of Base64 are 120 bits.
}
