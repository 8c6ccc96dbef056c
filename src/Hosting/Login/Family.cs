using System.Collections.Concurrent;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Types.Text;

namespace Hhs.Hosting;

/// <summary>A family of collections whose names share a prefix. Each collection is cached, because its instance keeps unawaited calls in order.</summary>
internal class Family<TCollection>(string family, HostedNode host, Func<string, TCollection> make) : IReplicatedFamily
{
    private readonly ConcurrentDictionary<string, TCollection> _made = new(StringComparer.Ordinal);

    public TCollection this[string key] => _made.TryGetValue(key, out var made) ? made : _made.GetOrAdd(key, make(NameOf(key)));

    public async Task<IReadOnlyList<string>> NamesAsync(CancellationToken cancel = default) =>
        [.. new LocalNames((await host.NodeAsync(cancel).ConfigureAwait(false)).Journal, $"{StoreKeys.Name}{family}/").All.Select(n => n.Name)];

    // A key must be in Unicode normal form, because two spellings of one key would lead to the same collection.
    private string NameOf(string key)
    {
        string name = $"{family}/{key}";
        string? why = key is "" || Accents.Composed(name) != name ? $"'{Reject.Excerpt(key)}' cannot be a key: it is empty, or not in Unicode NFC" : null;
        return (LocalNames.WhyNot(name) ?? why) is { } refusal ? throw new HhsException(new(RejectCode.InvalidOperation, refusal)) : name;
    }
}

internal sealed class Maps<T>(string family, HostedNode host, Func<string, IReplicatedMap<T>> make)
    : Family<IReplicatedMap<T>>(family, host, make), IReplicatedMaps<T> where T : notnull;

internal sealed class Lists<T>(string family, HostedNode host, Func<string, IReplicatedList<T>> make)
    : Family<IReplicatedList<T>>(family, host, make), IReplicatedLists<T> where T : notnull;

internal sealed class Logs<T>(string family, HostedNode host, Func<string, IReplicatedLog<T>> make)
    : Family<IReplicatedLog<T>>(family, host, make), IReplicatedLogs<T> where T : notnull;

internal sealed class Texts(string family, HostedNode host, INamedObjects objects) : Family<string>(family, host, name => name), IReplicatedTexts
{
    public Task<TextHandle> OpenAsync(string key, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<TextHandle>(objects, this[key], TextPayloads.Create, isPrivate: false, null, cancel);
}
