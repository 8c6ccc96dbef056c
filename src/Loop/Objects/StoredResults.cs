using System.Text;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>A stored cache of small results that were computed from an object's log, so that background work need not load the object.</summary>
/// <remarks>
/// A setting has three lines: the ids of the object and its dependencies, the result, and a hash of the result and the heads of those objects.
/// So a result expires by itself with any new, removed or damaged entry, also if another release has written the store.
/// </remarks>
internal sealed class StoredResults(OpenObjects objects)
{
    /// <summary>Returns the words of a result. Returns null if the object is loaded, or has changed since the result was stored.</summary>
    /// <param name="id">The object.</param>
    /// <param name="kind">The name of the result.</param>
    /// <param name="inputs">Any other values that the result depends on.</param>
    public string[]? Find(ContentHash id, string kind, string inputs = "")
    {
        if (objects.Unloaded.Find(id) is null || !objects.Journal.TryGetSetting(KeyOf(id, kind), out var stored)) return null;
        if (Encoding.UTF8.GetString(stored.Span).Split('\n') is not [var ids, var result, _]) return null;
        return stored.Span.SequenceEqual(Encode(ids, result, inputs)) ? result.Split(' ', StringSplitOptions.RemoveEmptyEntries) : null;
    }

    /// <summary>Stores a result that was just computed from a loaded object. Returns false if that is not possible now.</summary>
    public bool TryPut(ObjectDriver driver, string kind, IEnumerable<string> words, string inputs = "")
    {
        // The heads of a group never change, so its result would never expire.
        if (driver is FullCopyDriver { Group: not null }) return false;
        string key = KeyOf(driver.Id, kind), ids = string.Join(' ', driver.References.Prepend(driver.Id));
        if (objects.IsOffline || Encode(ids, string.Join(' ', words), inputs) is not { } value) return false;
        return OpenObjects.TryStore(() => objects.Settings.Put(key, value)) is null;
    }

    /// <summary>Returns the removal of all results of an object.</summary>
    public IEnumerable<(string Name, byte[]? Value)> RemovalOf(ContentHash id) =>
        objects.Journal.Settings(KeyOf(id, "")).Select(setting => (setting.Key, (byte[]?)null));

    private static string KeyOf(ContentHash id, string kind) => $"{StoreKeys.Result}{id}/{kind}";

    private byte[]? Encode(string ids, string result, string inputs)
    {
        var hashed = new StringBuilder($"{result}\n{inputs}");
        foreach (string word in ids.Split(' '))
        {
            if (!ContentHash.TryParse(word, out var id) || StoredHeadsOf(id) is not { } heads) return null;
            hashed.Append('\n').AppendJoin(' ', heads);
        }
        return Encoding.UTF8.GetBytes($"{ids}\n{result}\n{ContentHash.Of(Encoding.UTF8.GetBytes(hashed.ToString()))}");
    }

    private Position? StoredHeadsOf(ContentHash id) =>
        objects.FindOpen(id) is FullCopyDriver { IsStored: true, Local: var local } && local.Durable.Count == local.Replica.Log.Count
            ? local.Durable.Frontier
            : objects.Unloaded.Find(id)?.Heads;
}
