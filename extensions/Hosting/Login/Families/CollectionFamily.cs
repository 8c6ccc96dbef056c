using System.Collections.Concurrent;
using Akka.Actor;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>A set of collections whose names share a prefix.</summary>
/// <remarks>
/// The same key always returns the same instance. An app can make several calls without awaiting them, and they stay in order only on one instance.
/// </remarks>
internal class CollectionFamily<TCollection>(string family, HostedNode host, Func<string, TCollection> create)
    : IReplicatedFamily, INoSerializationVerificationNeeded
{
    private readonly ConcurrentDictionary<string, TCollection> _collections = new(StringComparer.Ordinal);

    public TCollection this[string key] => _collections.TryGetValue(key, out var cached) ? cached : _collections.GetOrAdd(key, create(NameOf(key)));

    public async Task<IReadOnlyList<string>> NamesAsync(CancellationToken cancel = default) =>
        new LocalNames((await host.NodeAsync(cancel).ConfigureAwait(false)).Journal, $"{StoreKeys.Name}{family}/").All.Select(n => n.Name).ToArray();

    public async Task DeleteAsync(string key, CancellationToken cancel = default)
    {
        cancel.ThrowIfCancellationRequested();
        await host.Served.DeleteAsync(NameOf(key), cancel).WaitAsync(cancel).ConfigureAwait(false);
    }

    public async Task ForgetHistoryAsync(string key, CancellationToken cancel = default)
    {
        cancel.ThrowIfCancellationRequested();
        await host.Served.ForgetHistoryAsync(NameOf(key), cancel).WaitAsync(cancel).ConfigureAwait(false);
    }

    public async Task<string> CursorAsync(string key, CancellationToken cancel = default)
    {
        var node = await host.NodeAsync(cancel).ConfigureAwait(false);
        while (await host.Served.FindAsync(NameOf(key)).WaitAsync(cancel).ConfigureAwait(false) is { Id: { } id })
        {
            try
            {
                return await new ObjectHandle(node.Runtime.Client, id).AskAsync<string>(new FeedMessages.GetEnd(), null, cancel).ConfigureAwait(false);
            }
            catch (HhsException refused) when (refused.Why == FrozenObjects.Refusal)
            {
                // The name has just got another object.
            }
        }
        return "";
    }

    /// <summary>Returns a collection only for its serializer. Nothing is stored for a collection until it is used.</summary>
    protected TCollection Unopened() => create(family);

    protected FamilyFeed<T> FeedOf<T>(Func<string, byte[], T> deserialize) where T : notnull => new(family, host, deserialize);

    // Returns the collection name for a key. The key must be in Unicode normal form (NFC).
    // Otherwise two different key strings could name the same stored collection.
    private string NameOf(string key)
    {
        string name = $"{family}/{ArgumentChecks.NotNull(key)}";
        string? why = key is "" || NameNormalizer.Composed(name) != name
            ? $"'{Reject.Excerpt(key)}' cannot be a key: it is empty, or not in Unicode NFC"
            : null;
        return (LocalNames.WhyInvalid(name) ?? why) is { } refusal ? throw new HhsException(new(RejectCode.InvalidOperation, refusal)) : name;
    }
}

internal sealed class MapFamily<T>(string family, HostedNode host, Func<string, ReplicatedMap<T>> create)
    : CollectionFamily<IReplicatedMap<T>>(family, host, create), IReplicatedMaps<T> where T : notnull
{
    public IAsyncEnumerable<FeedBatch<T>> FeedAsync(IReadOnlyDictionary<string, string> cursors, CancellationToken cancel = default)
    {
        var format = ((ReplicatedMap<T>)Unopened()).Format;
        return FeedOf((key, json) => format.Read(new StoredItem(key, json))).ReadAsync(cursors, cancel);
    }
}

internal sealed class ListFamily<T>(string family, HostedNode host, Func<string, ReplicatedList<T>> create)
    : CollectionFamily<IReplicatedList<T>>(family, host, create), IReplicatedLists<T> where T : notnull
{
    public IAsyncEnumerable<FeedBatch<T>> FeedAsync(IReadOnlyDictionary<string, string> cursors, CancellationToken cancel = default)
    {
        var format = ((ReplicatedMap<T>)Unopened().Items).Format;
        return FeedOf((key, json) => format.Read(new StoredItem(key, json))).ReadAsync(cursors, cancel);
    }
}

internal sealed class LogFamily<T>(string family, HostedNode host, Func<string, ReplicatedLog<T>> create)
    : CollectionFamily<IReplicatedLog<T>>(family, host, create), IReplicatedLogs<T> where T : notnull
{
    public IAsyncEnumerable<FeedBatch<T>> FeedAsync(IReadOnlyDictionary<string, string> cursors, CancellationToken cancel = default)
    {
        var format = ((ReplicatedLog<T>)Unopened()).Format;
        return FeedOf((_, json) => format.Read(LiteralReader.ReadTrusted(json))).ReadAsync(cursors, cancel);
    }
}

internal sealed class TextFamily(string family, HostedNode host, INamedObjects objects) : CollectionFamily<string>(family, host, name => name), IReplicatedTexts
{
    public Task<TextHandle> OpenAsync(string key, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<TextHandle>(objects, this[key], TextPayloads.Create, isPrivate: false, cancel);
}
