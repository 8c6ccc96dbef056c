using System.Collections.Concurrent;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Derives the ids of a generation's objects from its name and number. Any thread may call this class.</summary>
/// <remarks>Recent results are cached, because all devices open the same shared collections, and each derivation takes a signature.</remarks>
internal sealed class GenerationIds(IGenerationHost host)
{
    private readonly ConcurrentDictionary<(string Name, long Origin, long Number), (ContentHash, ContentHash)> _cache = new();
    private int _addedCount;

    /// <summary>Returns the id of the object with the data, and that of its permissions. A space is both.</summary>
    public (ContentHash Data, ContentHash Permissions) Of(string name, NameGeneration state)
    {
        var key = (name, state.Origin, state.Number);
        if (_cache.TryGetValue(key, out var ids)) return ids;
        if (Interlocked.Increment(ref _addedCount) % Capacity == 0) _cache.Clear();
        var payloads = host.PayloadsOf(name, state.Origin, state.Number);
        return _cache[key] = (GenerationSteps.IdOf(payloads[^1]), GenerationSteps.IdOf(payloads[0]));
    }

    private const int Capacity = 4096;
}
