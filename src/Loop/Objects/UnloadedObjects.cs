using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Holds an <see cref="UnloadedObject"/> for each stored object that is not loaded, except attachments.</summary>
/// <remarks>The heads are read from the store once. They stay valid, because only a loaded object gets new entries.</remarks>
internal sealed class UnloadedObjects(OpenObjects objects)
{
    private readonly Dictionary<ContentHash, UnloadedObject> _unloaded = [];
    private readonly Dictionary<ContentHash, IRequestTranslator> _translators = [];   // The only state of a driver that the store lacks.
    private bool _isRead;

    /// <summary>Returns null if the object is loaded, or if its heads are unknown. The caller must then use its driver.</summary>
    public UnloadedObject? Find(ContentHash id)
    {
        if (objects.FindOpen(id) is not null || objects.IsOffline) return null;
        if (!_isRead) ReadHeads();
        return _unloaded.GetValueOrDefault(id);
    }

    /// <summary>Takes over from a driver that has just been closed.</summary>
    public void OnUnloaded(FullCopyDriver driver)
    {
        if (driver.Machine.Translator is { } translator) _translators[driver.Id] = translator;
        var durable = driver.Local.Durable;
        var unloaded = _unloaded[driver.Id] = new(driver.Id, durable.Frontier, durable.Count, objects) { IsGroup = durable.IsGroup };
        unloaded.TakeOver(driver);
    }

    public void OnLoaded(ObjectDriver driver)
    {
        if (_translators.Remove(driver.Id, out var translator)) driver.Machine.Translator = translator;
        if (_unloaded.Remove(driver.Id, out var unloaded)) unloaded.HandOver(driver);
    }

    /// <summary>Forgets the heads of an object that is being deleted, or has lost entries.</summary>
    public void Remove(ContentHash id)
    {
        _translators.Remove(id);
        _unloaded.Remove(id);
    }

    private void ReadHeads()
    {
        var logs = GroupLogs.All(objects.Journal);
        foreach (var (id, entryCount, heads) in objects.Journal.ReplicatedObjects())
        {
            if (heads is not { Count: > 0 } || objects.IsQuiet(id) || objects.FindOpen(id) is not null) continue;
            _unloaded.TryAdd(id, new(id, heads, entryCount, objects) { IsGroup = logs.Contains(id) });
        }
        _isRead = true;
    }
}
